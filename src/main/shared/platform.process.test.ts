import { once } from 'node:events';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { interruptTree, spawnTree } from './platform.ts';

test('an interrupt also terminates the child processes of a program', async () => {
  const child = "console.log('running'); setInterval(Date, 1e9)";
  // Without `detached`, Node on Windows would end the child together with its parent in any case.
  const options = "{ stdio: 'inherit', detached: process.platform === 'win32' }";
  const parent = `child_process.spawn(process.execPath, ['-e', ${JSON.stringify(child)}], ${options})`;
  const tree = spawnTree(process.execPath, ['-e', parent], {});
  await once(tree.stdout, 'data');
  interruptTree(tree);
  // The child has the same pipes, so they close only when it has exited.
  const [code] = await once(tree, 'close');
  expect(code).not.toBe(0);
});

test('a program in the working directory is not found by its bare name', async () => {
  const project = mkdtempSync(path.join(os.tmpdir(), 'orrery-project-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  copyFileSync(process.execPath, path.join(project, `orrery-tool${path.extname(process.execPath)}`));
  const started = spawnTree('orrery-tool', ['--version'], { cwd: project });
  await expect(once(started, 'exit')).rejects.toMatchObject({ code: 'ENOENT' });
  const inPath = spawnTree('orrery-tool', ['--version'], { env: { PATH: project } });
  expect(await once(inPath, 'exit')).toEqual([0, null]);
});
