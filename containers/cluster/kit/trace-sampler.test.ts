import { expect, test } from 'vitest';
import { bucketOf } from '../../shared/algorithms/histogram.ts';
import { createRandom } from '../../shared/algorithms/seeded-random.ts';
import type { SamplingReason, TracePart } from '../../shared/protocol/traces.ts';
import { TraceSampler } from './trace-sampler.ts';

const part = (because: SamplingReason, durationMs: number): TracePart => ({
  trace: 'a'.repeat(32),
  part: 'b'.repeat(16),
  series: 'task-sync',
  subject: 't',
  atMs: 0,
  durationMs,
  outcome: 'ok',
  because,
  spans: [],
});
const choose = (sampler: TraceSampler, durationMs: number, how: 'failed' | 'asked' | 'well' = 'well') =>
  sampler.choose('task-sync', durationMs, how === 'failed', how === 'asked');
const spread = (count: number) => [
  {
    series: 'task-sync' as const,
    buckets: Array.from({ length: 100 }, (_, ms): [number, number] => [bucketOf((ms + 1) * 1_000), count]),
  },
];

test('failed and client-requested traces are kept, up to a limit per interval', () => {
  const sampler = new TraceSampler(() => 1);
  for (let n = 0; n < 30; n++) if (choose(sampler, 1, 'failed') === 'error') sampler.keep(part('error', 1));
  expect(choose(sampler, 1, 'asked')).toBe('asked');
  expect(sampler.take([])).toHaveLength(10);
  expect(choose(sampler, 1, 'failed')).toBe('error');
});

test('failed traces are still kept after client-requested ones reach their limit', () => {
  const sampler = new TraceSampler(() => 1);
  for (let n = 0; n < 30; n++) if (choose(sampler, 1, 'asked') === 'asked') sampler.keep(part('asked', 1));
  expect(sampler.choose('task-sync', 1, true, true)).toBe('error');
  expect(sampler.choose('task-sync', 1, false, true)).toBeNull();
});

test('a trace is slow if it exceeds the recent p95 of its series; none is slow without data', () => {
  const sampler = new TraceSampler(() => 1);
  expect(choose(sampler, 10_000)).toBeNull();
  sampler.take(spread(1));
  expect(choose(sampler, 94)).toBeNull();
  expect(choose(sampler, 97)).toBe('slow');
  // The cluster slows down: the former outlier is now typical.
  for (let n = 0; n < 200; n++) sampler.take([{ series: 'task-sync', buckets: [[bucketOf(500_000), 20]] }]);
  expect(choose(sampler, 97)).toBeNull();
});

test('the slowest traces are kept when too many are slow', () => {
  const sampler = new TraceSampler(() => 1);
  sampler.take(spread(1));
  for (let ms = 101; ms <= 140; ms++) if (choose(sampler, ms) === 'slow') sampler.keep(part('slow', ms));
  const kept = sampler.take([]).map(({ durationMs }) => durationMs);
  expect(kept.sort((a, b) => a - b)).toEqual([131, 132, 133, 134, 135, 136, 137, 138, 139, 140]);
});

test('about one in a hundred other traces is kept', () => {
  const sampler = new TraceSampler(createRandom('traces').next);
  let chosen = 0;
  for (let n = 0; n < 20_000; n++) if (choose(sampler, 1) !== null) chosen++;
  expect(chosen).toBeGreaterThan(140);
  expect(chosen).toBeLessThan(260);
});

test('under light traffic, a slow request is kept and a typical one is not', () => {
  const sampler = new TraceSampler(() => 1);
  // One request a second, for a minute.
  for (let n = 0; n < 240; n++)
    sampler.take(n % 4 === 0 ? [{ series: 'task-sync', buckets: [[bucketOf(1_000 * (40 + (n % 40))), 1]] }] : []);
  expect([choose(sampler, 475), choose(sampler, 60)]).toEqual(['slow', null]);
});
