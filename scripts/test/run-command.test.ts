import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { WAIT_TIMEOUT_MS } from './timeouts.ts';

/** Runs a Node program through `runCommand` in a separate process, which must exit by itself. */
function run(program: string, options: { limitMs?: number; graceMs?: number } = {}) {
  const script = `
    const { runCommand } = await import(${JSON.stringify(new URL('run-command.mjs', import.meta.url).href)});
    const options = { ...${JSON.stringify(options)}, onLine: console.log };
    console.log('code', await runCommand(process.execPath, ['-e', ${JSON.stringify(program)}], options));`;
  const { stdout, signal } = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
    encoding: 'utf8',
    timeout: WAIT_TIMEOUT_MS,
  });
  expect(signal).toBe(null);
  return stdout;
}

test('a finished command returns its exit code and all its output', () => {
  expect(run('console.log("one"); console.error("two"); process.exitCode = 3')).toMatch(
    /^(?=[^]*one\n)(?=[^]*two\n)[^]*code 3\n$/,
  );
  expect(run('')).toBe('code 0\n');
});

test('a command whose leftover child keeps stdout open fails instead of hanging', () => {
  const leave = `
    const { spawn } = require('node:child_process');
    const left = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'inherit', detached: true });
    console.log('left', left.pid);
    left.unref();`;
  const output = run(leave, { graceMs: 200 });
  process.kill(Number(/left (\d+)/.exec(output)?.[1]));
  expect(output).toContain('has ended, but a process that it started has not');
  expect(output).toMatch(/code 1\n$/);
});

test.each([
  ['a command that never ends is stopped and fails', ''],
  ['also when it ignores the request to end', 'process.on("SIGTERM", () => {});'],
])('%s', (_, first) => {
  const output = run(`${first} setInterval(() => {}, 1000)`, { limitMs: 1_000, graceMs: 200 });
  expect(output).toContain('has not ended within 1 s and is stopped');
  expect(output).toMatch(/code 1\n$/);
});
