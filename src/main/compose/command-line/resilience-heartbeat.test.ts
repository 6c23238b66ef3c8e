import os from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { Heartbeat } from './resilience-heartbeat.ts';

function start(waitsForUser: boolean, loadPerCore = 0) {
  const load = vi.spyOn(os, 'loadavg').mockReturnValue([loadPerCore * os.availableParallelism()]);
  onTestFinished(() => load.mockRestore());
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  const ports = { stderr: (text: string) => void lines.push(text), confirm: null } as CommandPorts;
  return { lines, heartbeat: new Heartbeat(ports, waitsForUser) };
}

test('speaks after ten silent seconds, with the time that is left', () => {
  const { lines, heartbeat } = start(false);
  vi.advanceTimersByTime(9_000);
  heartbeat.ports.stderr('copied');
  const trial = { edge: 'POST /orders', fault: 'cut' } as const;
  heartbeat.follow({ step: 'trying', trial, done: 1, of: 4, leftMs: 40_000 }, Infinity);
  vi.advanceTimersByTime(10_000);
  heartbeat[Symbol.dispose]();
  vi.advanceTimersByTime(60_000);
  expect(lines).toEqual([
    'copied',
    '  still working on POST /orders, cut; 1 of 4 checks done (19 s so far, about 30 s left)\n',
  ]);
});

test('does not interrupt a user who is clicking through the application', () => {
  const { lines } = start(true);
  vi.advanceTimersByTime(60_000);
  expect(lines).toEqual([]);
});

test('says once that the machine is overloaded', () => {
  const { lines } = start(false, 20);
  vi.advanceTimersByTime(60_000);
  expect(lines.filter((line) => line.includes('overloaded'))).toHaveLength(1);
});
