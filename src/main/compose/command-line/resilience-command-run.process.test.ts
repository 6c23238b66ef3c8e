import { expect, test } from 'vitest';
import { runCommand } from './resilience-command-run.ts';

const node = (script: string): string => `"${process.execPath}" -e "${script}"`;

test('returns the exit code and the end of the output', async () => {
  const { signal } = new AbortController();
  const failing = await runCommand(
    node('for (let n = 1; n <= 30; n++) console.error(String(n)); process.exitCode = 7'),
    signal,
  );
  expect(failing.failure).toBe('ended with exit code 7');
  expect(failing.output.split('\n').map(Number)).toEqual(Array.from({ length: 20 }, (_, index) => 11 + index));
  expect(await runCommand(node("console.log('ok')"), signal)).toEqual({ failure: null, output: 'ok' });
});

test('stops the command when the run is stopped', async () => {
  const stop = new AbortController();
  const running = runCommand(node("require('node:net').createServer().listen(0, '127.0.0.1')"), stop.signal);
  stop.abort();
  expect((await running).failure).toBe('was stopped');
});
