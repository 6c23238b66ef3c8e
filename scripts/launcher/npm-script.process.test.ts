import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

const root = path.resolve(import.meta.dirname, '../..');
const UP = ['up', '--engine', 'process', '--workers', '1', '--datanodes', '1', '--json'];
/** dash, the `sh` of Debian and Ubuntu, neither replaces itself with its last command nor forwards signals. */
const NPM = ['run', '--silent', '--script-shell=dash', 'orrery', '--', ...UP];

let home = '';
beforeEach(() => void (home = mkdtempSync(path.join(os.tmpdir(), 'orrery-signal-'))));
afterEach(() => rmSync(home, { recursive: true, force: true }));

type Cluster = { child: ChildProcess; pid: number; health: string; closed: Promise<unknown> };

/** Starts a cluster in a process group of its own and waits until it is ready. */
async function start(program: string, args: string[]): Promise<Cluster> {
  const env = { ...process.env, ORRERY_HOME: home };
  const child = spawn(program, args, { cwd: root, env, detached: true, stdio: ['pipe', 'pipe', 'ignore'] });
  // Orrery holds the pipe, so this waits for it even when npm exits first.
  const closed = once(child, 'close');
  const [line] = (await once(child.stdout, 'data')) as [Buffer];
  const { endpoints } = JSON.parse(String(line)) as { endpoints: { master: string } };
  return { child, pid: Number(child.pid), health: `${endpoints.master}/health`, closed };
}

async function expectRemoved({ health, closed }: Cluster): Promise<void> {
  await closed;
  expect(existsSync(path.join(home, 'panel.json'))).toBe(false);
  for (const folder of ['processes', 'volumes', 'clusters']) expect(readdirSync(path.join(home, folder))).toEqual([]);
  await expect(fetch(health)).rejects.toThrow('fetch failed');
}

test.each([
  ['SIGINT', 'npm', 0],
  ['SIGTERM', 'npm', 0],
  ['SIGKILL', 'npm', null],
  ['SIGINT', 'the process group', 0],
])('%s to %s removes the cluster, and the exit code is %s', async (signal, target, code) => {
  const cluster = await start('npm', NPM);
  process.kill(target === 'npm' ? cluster.pid : -cluster.pid, signal);
  await expectRemoved(cluster);
  expect(cluster.child.exitCode).toBe(code);
});

test('started in the background without npm, Orrery outlives its shell', async () => {
  const cluster = await start('dash', [
    '-c',
    'nohup "$0" "$@" & read line',
    process.execPath,
    'scripts/orrery.mjs',
    ...UP,
  ]);
  cluster.child.stdin?.end();
  await once(cluster.child, 'exit');
  const env = { ...process.env, ORRERY_HOME: home };
  const worker = spawn(process.execPath, ['scripts/orrery.mjs', 'spawn', 'worker'], {
    cwd: root,
    env,
    stdio: 'ignore',
  });
  expect(await once(worker, 'exit')).toEqual([0, null]);
  process.kill((JSON.parse(readFileSync(path.join(home, 'panel.json'), 'utf8')) as { pid: number }).pid);
  await expectRemoved(cluster);
});
