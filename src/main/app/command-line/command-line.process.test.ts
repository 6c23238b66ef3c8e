/** Exit codes, signals and pipes of the command line. The commands themselves are tested in command-line.test.ts. */
import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { FakeClusterOptions } from './command-line.testing.ts';

type Running = { child: ChildProcessByStdio<null, Readable, Readable>; out: () => string; err: () => string };
type Ended = { code: number | null; out: string; err: string };

let home = '';
let running: Running[] = [];
beforeEach(() => {
  home = mkdtempSync(path.join(os.tmpdir(), 'orrery-cli-'));
  running = [];
});
afterEach(async () => {
  for (const { child } of running) {
    if (child.exitCode === null && child.signalCode === null) {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
  }
  rmSync(home, { recursive: true, force: true });
});

function start(args: string[], cluster: FakeClusterOptions = {}): Running {
  const child = spawn(process.execPath, [path.join(import.meta.dirname, 'orrery.testing.ts'), ...args], {
    env: { ...process.env, ORRERY_HOME: home, FAKE_CLUSTER: JSON.stringify(cluster) },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let out = '';
  let err = '';
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => (out += chunk));
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => (err += chunk));
  const started = { child, out: () => out, err: () => err };
  running.push(started);
  return started;
}

async function ended({ child, out, err }: Running): Promise<Ended> {
  const [code] = (await once(child, 'close')) as [number | null];
  return { code, out: out(), err: err() };
}

/** Waits until the command has printed a whole line. */
async function line(of: Running, stream: 'out' | 'err' = 'out', expected = /\n/): Promise<void> {
  const source = stream === 'out' ? of.child.stdout : of.child.stderr;
  while (!expected.test(of[stream]())) await once(source, 'data');
}

test('bad usage: exit 2, an error code on stderr, nothing on stdout', { tags: ['quick'] }, async () => {
  expect(await ended(start(['fly']))).toEqual({
    code: 2,
    out: '',
    err: expect.stringMatching(/^bad-usage: Unknown command 'fly'.* — See --help\.\n$/),
  });
});

test('survives a closed stdout, and finishes its cleanup despite further signals', async () => {
  const up = start(['up', '--json', '--workers', '1'], { removalMs: 400 });
  up.child.stdout.destroy();
  await line(up, 'err', /starting the nodes/);
  const ps = start(['ps', '--json']);
  expect((await ended(ps)).code).toBe(0);
  const end = ended(up);
  for (const signal of ['SIGINT', 'SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    up.child.kill(signal);
    // Real time: spreads the signals over the shutdown. The outcome is the same whenever they arrive.
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  expect((await end).code).toBe(0);
  expect(existsSync(path.join(home, 'panel.json'))).toBe(false);
});

/** Runs a program in a terminal, closes the terminal when all nodes are ready, and exits as the program does. */
const CLOSED_TERMINAL = `
import os, pty, sys
pid, terminal = pty.fork()
if pid == 0: os.execv(sys.argv[1], sys.argv[1:])
said = b''
while b'nodes ready' not in said: said += os.read(terminal, 4096)
os.close(terminal)
sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))`;

test('cleans up and exits with 0 when its terminal closes', { tags: ['python'] }, async () => {
  const command = [process.execPath, path.join(import.meta.dirname, 'orrery.testing.ts'), 'up'];
  const env = { ...process.env, ORRERY_HOME: home, FAKE_CLUSTER: '{}' };
  const child = spawn('python3', ['-c', CLOSED_TERMINAL, ...command], { env, stdio: 'ignore' });
  expect(await once(child, 'close')).toEqual([0, null]);
  expect(existsSync(path.join(home, 'panel.json'))).toBe(false);
});
