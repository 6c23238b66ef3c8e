/** Folders with the names that Compose gives them. A unit test holds Orrery to them, and a Docker test Compose. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import type { ProjectLocation } from './compose-tool.ts';
import type { ProjectName } from './project-name.ts';

type Texts = Record<string, string>;
type NameCase = ProjectName & { files: Texts; env?: Texts };

const named = (name: string): Texts => ({ 'compose.yaml': `name: ${name}` });
const DOT_ENV = '\uFEFF# A comment\r\nexport A=one # more\r\nB="${A}-two"\r\nC=\'$A\'\r\nEMPTY=\r\n';

export const NAME_CASES: NameCase[] = [
  { name: 'myapp2', source: 'folder', files: {} },
  { name: 'shopv2', source: 'files', files: named('Shop.v2') },
  { name: 'cr', source: 'files', files: { 'compose.yaml': 'x-a: 1\rname: cr' } },
  { name: 'later', source: 'files', files: { ...named('first'), 'compose.override.yaml': 'name: later' } },
  { name: 'dot', source: 'files', files: { ...named('file'), '.env': 'COMPOSE_PROJECT_NAME=dot' } },
  { name: 'listed', source: 'files', files: { '.env': 'COMPOSE_FILE=b.yaml', 'b.yaml': 'name: listed' } },
  {
    name: 'one-two_a_one_x__y',
    source: 'files',
    files: { ...named('${B}_${C}_${UNSET:-${A}}_${EMPTY:-x}_${EMPTY-x}_${A:+y}'), '.env': DOT_ENV },
  },
  { name: 'a-new', source: 'environment', files: { ...named('a-$V'), '.env': 'V=old' }, env: { V: 'new' } },
  {
    name: 'shell',
    source: 'environment',
    files: { ...named('file'), '.env': 'COMPOSE_PROJECT_NAME=dot' },
    env: { COMPOSE_PROJECT_NAME: 'shell' },
  },
];

/** Writes the files into a temporary folder, and gives each Compose file a service. */
export function writeProject(files: Texts): ProjectLocation {
  const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-name-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const folder = path.join(home, '_My App 2');
  mkdirSync(folder);
  for (const [file, text] of Object.entries({ 'compose.yaml': '', ...files }))
    writeFileSync(path.join(folder, file), file === '.env' ? text : `${text}\nservices: { a: { image: a } }\n`);
  return { folder, files: [] };
}
