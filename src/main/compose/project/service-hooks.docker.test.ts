/** Lifecycle hooks on the real runtime, compared with Compose. */
import { spawn } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { Client } from '#contract/contract.ts';
import { createLeaseHolder } from '../../shared/faults/pause-lease.ts';
import { openProject } from './opened-project.testing.ts';
import { docker } from '../tap/tapped-project.testing.ts';
import { findComposeTool } from './compose-tool.ts';

const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-hooks-'));
const name = path.basename(home).toLowerCase();
const folder = path.join(home, name);
const log = path.join(folder, 'log');
const failing = path.join(folder, 'failing');

const script = (code: string): string[] => [
  '/usr/local/bin/node',
  '-e',
  `const log = (...words) => fs.appendFileSync('/shared/log', words.join(' ') + ';'); ${code}`,
];
const app = {
  image: '${ORRERY_IMAGE}',
  entrypoint: script("process.on('SIGTERM', () => process.exit(log('signal'))); log('up'); setInterval(Date, 1e9)"),
  volumes: ['.:/shared'],
  restart: 'always',
  pre_stop: [
    { command: ['no-such-program'] },
    { command: script("log('drain'); process.exit(Number(fs.existsSync('/shared/failing')))") },
  ],
  post_start: [
    // A hook and the program start concurrently.
    { command: script("while (!fs.readFileSync('/shared/log', 'utf8').endsWith('up;'));") },
    {
      command: script('log(process.getuid(), process.cwd(), process.env.PRICE)'),
      user: '1234',
      working_dir: '/shared',
      environment: { PRICE: '$$5' },
    },
  ],
};
const [STOP, START] = ['drain;signal;', 'up;1234 /shared $5;'];

let close: () => Promise<void>;
let client: Client;

beforeAll(async () => {
  mkdirSync(folder);
  writeFileSync(path.join(folder, 'compose.yaml'), JSON.stringify({ services: { app } }));
  writeFileSync(log, '');
  chmodSync(log, 0o666);
  ({ client, close } = await openProject(home, folder));
});
afterAll(async () => {
  await close();
  rmSync(home, { recursive: true, force: true });
});

const logged = (): string => readFileSync(log, 'utf8');
async function loggedBy(action: () => Promise<unknown>): Promise<string> {
  writeFileSync(log, '');
  await action();
  return logged();
}
const restart = (kills: boolean) => client.call('faults.inject', { kind: 'restart', nodes: ['app'], kills });

test('a restart does what Compose does, and one that kills skips only the stop', async () => {
  const tool = await findComposeTool();
  const byCompose = () => tool.run({ folder, files: [] }, ['restart'], { env: { ORRERY_IMAGE: 'unused' } });
  expect(await loggedBy(() => restart(false))).toBe(STOP + START);
  expect(await loggedBy(() => restart(true))).toBe(START);
  expect(await loggedBy(byCompose)).toBe(STOP + START);
});

test('a failing pre_stop hook prevents a stop, and is undone by a restart', async () => {
  writeFileSync(failing, '');
  onTestFinished(() => rmSync(failing));
  const failure = { code: 'hook-failed', details: { hook: 'pre_stop', node: 'app', exitCode: 1 } };
  const stop = () => client.call('faults.inject', { kind: 'stop', nodes: ['app'] });
  expect(await loggedBy(() => expect(stop()).rejects.toMatchObject(failure))).toBe('drain;');
  expect(await loggedBy(() => expect(restart(false)).rejects.toMatchObject(failure))).toBe(STOP + START);
});

test('the watchdog runs the post_start hooks of a container that it starts', async () => {
  const dying = spawn(process.execPath, ['-e', 'setInterval(Date, 1e9)']);
  onTestFinished(() => void dying.kill());
  const id = await docker('inspect', '--format', '{{.Id}}', `${name}-app-1`);
  const stopped = { panelPid: dying.pid ?? 0, project: name, containers: [id] };
  const leases = createLeaseHolder(home);
  await leases.hold('restart', { engine: 'docker', home: path.join(home, 'panel'), nodes: [], stopped });
  leases.setEnd('restart', Date.now() + 600_000);
  await docker('stop', id);
  writeFileSync(log, '');
  dying.kill('SIGKILL');
  await expect.poll(logged).toBe(START);
});
