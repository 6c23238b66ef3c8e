import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';

const run = promisify(execFile);
const ROOT = path.resolve(import.meta.dirname, '../..');
const FOLDERS = ['src', 'containers', 'docs', 'examples', 'scripts', 'out'];

test('`npm run dev` hot-reloads a component and a style sheet', { tags: ['chromium', 'namespaces'] }, async () => {
  // Work on a copy, because the test edits source files. Preserve modification times, so that no rebuild is needed.
  const copy = mkdtempSync(path.join(os.tmpdir(), 'orrery-dev-'));
  onTestFinished(() => rmSync(copy, { recursive: true }));
  const files = readdirSync(ROOT).filter((name) => /\.(json|ts)$/.test(name));
  await run('cp', ['-Rp', ...FOLDERS, ...files, copy], { cwd: ROOT });
  symlinkSync(path.join(ROOT, 'node_modules'), path.join(copy, 'node_modules'));

  // Use a separate network namespace: Chromium aborts a page load whenever another test makes Docker add an
  // interface.
  const isolated = ['--user', '--map-root-user', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
  const driver = [process.execPath, path.join(import.meta.dirname, 'hot-reload.ts'), copy];
  const { stdout } = await run('unshare', [...isolated, ...driver], { env: { ...process.env, NODE_ENV: undefined } });
  expect(stdout).toBe('updated in place\n');
  expect(readdirSync(path.join(copy, 'home/processes')), 'nodes left after SIGTERM').toEqual([]);
});
