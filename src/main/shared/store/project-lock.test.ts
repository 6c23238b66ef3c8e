import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Journal } from './journal.ts';
import { FaultLock, lockForFaults, lockForRun, type LockedProject } from './project-lock.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-lock-test-'));
  for (const name of ['TMPDIR', 'TEMP']) vi.stubEnv(name, folder);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

const opened = (run: string, name = 'shop'): LockedProject => ({
  run,
  project: { name, folder: null, before: 'running' },
  engine: { name: 'docker', title: 'Docker' },
});

test('a run is rejected until the faults of all other processes have ended', () => {
  for (const release of [lockForFaults(opened('window')), lockForFaults(opened('scenario'))]) {
    expect(() => lockForRun(opened('command'))).toThrow('A fault that another Orrery injected into shop');
    release();
  }
  lockForRun(opened('command'))();
});

test('a run excludes other runs and foreign faults, but not its own faults or other projects', () => {
  const release = lockForRun(opened('command'));
  for (const lock of [lockForRun, lockForFaults])
    expect(() => lock(opened('window'))).toThrow('A resilience or failover test of shop is already running');
  lockForFaults(opened('command'))();
  lockForRun(opened('window', 'blog'))();
  release();
  lockForFaults(opened('window'))();
});

test('only other processes are blocked, and only while the run lasts', () => {
  const lockOf = (run: string) =>
    new FaultLock({ onEvent: () => () => undefined, snapshot: () => opened(run) } as unknown as Journal);
  const release = lockForRun(opened('command'));
  expect([lockOf('window').isBlocked(), lockOf('command').isBlocked()]).toEqual([true, false]);
  release();
  expect(lockOf('window').isBlocked()).toBe(false);
});
