/**
 * Records another release's responses to the calls in containers/cluster/contracts. Usage: `node
 * scripts/generate/record-responses.ts <folder with that release, packages installed> <commit>`
 */
import { globSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { playCalls } from '#containers/cluster/contracts/responses.testing.ts';
import { CALLS, type Release } from '#containers/cluster/contracts/calls.testing.ts';
import { IMAGE_PROGRAMS } from '#protocol/roles.ts';

const [folder, given] = process.argv.slice(2);
const commit = (Object.keys(CALLS) as Release[]).find((release) => release === given);
if (folder === undefined || commit === undefined) throw new Error('name the folder and the commit');
const programs = await mkdtemp(path.join(tmpdir(), 'orrery-programs-'));
for (const role of IMAGE_PROGRAMS) {
  // The depth of a program's folder depends on the release, and early releases lack some programs.
  const [source] = globSync(`containers/**/${role}/main.ts`, { cwd: folder });
  if (source === undefined) continue;
  const main = path.resolve(folder, source);
  await writeFile(path.join(programs, `${role}.mjs`), `import ${JSON.stringify(main)};\n`);
}
process.env['ORRERY_TEST_PROGRAMS'] = programs;
try {
  const answers = await playCalls(commit);
  const lines = answers.map((answer) => JSON.stringify(answer));
  await writeFile(`containers/cluster/contracts/${commit}.json`, `[\n${lines.join(',\n')}\n]\n`);
} finally {
  await rm(programs, { recursive: true });
}
