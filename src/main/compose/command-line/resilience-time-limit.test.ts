import { expect, test } from 'vitest';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { limitTime } from './resilience-time-limit.ts';

const ports = { onSignal: () => undefined } as unknown as CommandPorts;

test('the limit stops every step, also one that begins after it', async () => {
  const limit = limitTime(ports, '1s');
  expect(limit.isReached()).toBe(false);
  const stopped = () => new Promise((stop) => limit.ports.onSignal(stop));
  expect([await stopped(), await stopped(), limit.isReached()]).toEqual(['SIGINT', 'SIGINT', true]);
});

test.each([
  ['100s', 90_000],
  ['10m', 585_000],
])('%s leaves time to delete the copy', (text, workMs) => {
  const startMs = Date.now();
  const { stopsAtMs } = limitTime(ports, text);
  expect([stopsAtMs >= startMs + workMs, stopsAtMs <= Date.now() + workMs]).toEqual([true, true]);
});

test.each(['10ms', '25h'])('%s is bad usage', (text) => {
  expect(() => limitTime(ports, text)).toThrow('between 1s and 24h');
});
