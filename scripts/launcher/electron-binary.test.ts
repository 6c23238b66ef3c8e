import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { electronEnvironment, electronPath, windowObstacle } from './electron-binary.mjs';

let modules = '';
let folder = '';
beforeEach(() => {
  modules = mkdtempSync(path.join(os.tmpdir(), 'orrery-electron-'));
  folder = path.join(modules, 'electron');
  mkdirSync(path.join(folder, 'dist'), { recursive: true });
  writeFileSync(path.join(folder, 'package.json'), JSON.stringify({ version: '45.4.1' }));
});
afterEach(() => rmSync(modules, { recursive: true }));

function install(version: string): void {
  writeFileSync(path.join(folder, 'path.txt'), 'electron');
  writeFileSync(path.join(folder, 'dist', 'version'), `v${version}\n`);
  writeFileSync(path.join(folder, 'dist', 'electron'), '');
}

test('the binary is found when it has the required version', () => {
  install('45.4.1');
  expect(electronPath(modules)).toBe(path.join(folder, 'dist', 'electron'));
});

test.each([
  ['nothing is installed', () => {}],
  ['an older version is', () => install('44.0.0')],
  ['the executable is missing', () => (install('45.4.1'), rmSync(path.join(folder, 'dist', 'electron')))],
])('the binary is not found when %s', (_, arrange) => {
  arrange();
  expect(electronPath(modules)).toBeNull();
});

test.each([
  [{ DISPLAY: ':0' }, 'linux', 1000, null],
  [{ WAYLAND_DISPLAY: 'wayland-0' }, 'linux', 1000, null],
  [{}, 'linux', 1000, 'There is no screen here'],
  [{ DISPLAY: ':0' }, 'linux', 0, 'Electron does not run as root'],
  [{}, 'darwin', 501, null],
  [{}, 'win32', undefined, null],
])('with %j on %s as user %s, the reason why no window can open is: %s', (env, platform, userId, expected) => {
  expect(windowObstacle(env, platform, userId)).toBe(expected);
});

test("Electron does not inherit an editor's ELECTRON_RUN_AS_NODE", () => {
  const env = electronEnvironment({ ELECTRON_RUN_AS_NODE: '1', PATH: '/bin' });
  expect(env).toEqual({ PATH: '/bin', ORRERY_NODE_BINARY: process.execPath });
});
