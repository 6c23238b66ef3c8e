import { expect, test } from 'vitest';
import { runVirtually } from '#core/shared/load/virtual-run.testing.ts';
import { cachedPoints, failingPeriods, POINTS_MAX } from './load-points.ts';

test('in a downsampled run, only the points whose rows changed are recomputed', () => {
  const loop = { kind: 'open', rate: 2, shape: { kind: 'constant' } } as const;
  const { seconds } = runVirtually({ loop, durationMs: 2 * POINTS_MAX * 1_000 }, (atMs) => ({ doneMs: atMs + 5 }));
  const before = cachedPoints(seconds);
  const changed = seconds.map((row) => (row.second === 7 ? { ...row, ok: row.ok + 10 } : row));
  const after = cachedPoints(changed);
  expect(after.flatMap((point, at) => (point === before[at] ? [] : [point.second]))).toEqual([6]);
});

test('timeouts are shown in the seconds in which their requests were due', () => {
  const hangs = (atMs: number) => [2, 3, 6].includes(Math.floor(atMs / 1_000));
  const plan = {
    loop: { kind: 'open', rate: 10, shape: { kind: 'constant' } },
    durationMs: 9_000,
    timeoutMs: 2_000,
  } as const;
  const { seconds } = runVirtually(plan, (atMs) => ({ doneMs: hangs(atMs) ? Infinity : atMs + 1 }));
  expect(failingPeriods(seconds)).toEqual([
    { from: 2, to: 4 },
    { from: 6, to: 7 },
  ]);
});
