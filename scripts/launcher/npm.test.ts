import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { npmCommand } from './npm.mjs';

const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery Program Files '));
const script = path.join(folder, 'node_modules', 'npm', 'bin', 'npm-cli.js');
mkdirSync(path.dirname(script), { recursive: true });
writeFileSync(script, '');
afterAll(() => rmSync(folder, { recursive: true }));

const besideNpm = path.join(folder, 'node.exe');
const elsewhere = path.join(folder, 'other', 'node.exe');

test.each([
  ['next to Node', besideNpm, {}],
  ['on the PATH', elsewhere, { PATH: `;${os.tmpdir()};${folder}` }],
  ['named by npm', elsewhere, { npm_execpath: script }],
  ['next to Node, under Yarn', besideNpm, { npm_execpath: 'yarn.js' }],
])("on Windows Node runs npm's script, never npm.cmd: %s", (_, execPath, env) => {
  expect(npmCommand(['ci'], { platform: 'win32', execPath, env })).toEqual({ program: execPath, args: [script, 'ci'] });
});

test('npm stays on its own Node when Orrery has moved to another', () => {
  const env = { npm_execpath: script, npm_node_execpath: besideNpm };
  expect(npmCommand([], { platform: 'linux', execPath: elsewhere, env }).program).toBe(besideNpm);
});

test('a missing npm is reported by name', () => {
  expect(() => npmCommand([], { platform: 'win32', execPath: elsewhere, env: {} })).toThrow('npm was not found');
});

test('other systems take npm from the PATH', () => {
  expect(npmCommand(['ci'], { platform: 'linux', execPath: elsewhere, env: {} }).program).toBe('npm');
});
