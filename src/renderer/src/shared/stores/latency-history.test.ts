import { expect, test } from 'vitest';
import { bucketOf } from '#algorithms/histogram.ts';
import type { LatencyBatch } from '#protocol/stream.ts';
import { createOverallLatency, WINDOW_MS } from './latency-history.ts';

const batch = (series: LatencyBatch['series'], ms: number, count: number): LatencyBatch => ({
  series,
  buckets: [[bucketOf(ms * 1_000), count]],
});

test('the overall line counts every series and takes its p95 from all of them together', () => {
  const history = createOverallLatency();
  history.add({ atMs: 10_000, latencies: [batch('task-sync', 1, 90)] });
  history.add({ atMs: 11_500, latencies: [batch('record-put', 40, 10)] });
  history.add({ atMs: 12_000, latencies: [] });
  const [point] = history.overall(10_000, 10_000 + WINDOW_MS);
  expect(point?.perSecond).toBe(50);
  expect(point?.p95Ms).toBeGreaterThan(39);
});

test('a window without requests has a null p95, not zero', () => {
  const history = createOverallLatency();
  history.add({ atMs: 10_000, latencies: [batch('task-sync', 1, 1)] });
  history.add({ atMs: 10_000 + 3 * WINDOW_MS, latencies: [] });
  const line = history.overall(10_000, 10_000 + 3 * WINDOW_MS);
  expect(line.map((point) => point.p95Ms === null)).toEqual([false, true, true]);
});

test('a window is omitted until a sample arrives at or after its end', () => {
  const history = createOverallLatency();
  history.add({ atMs: 10_000, latencies: [batch('task-sync', 1, 1)] });
  expect(history.overall(10_000, 10_000 + WINDOW_MS - 1)).toEqual([]);
  expect(history.overall(10_000, 10_000 + 2 * WINDOW_MS)).toEqual([]);
  history.add({ atMs: 10_000 + WINDOW_MS, latencies: [] });
  expect(history.overall(10_000, 10_000 + 2 * WINDOW_MS)).toHaveLength(1);
});

test('backfill adds history before the first live sample, and does not overwrite live data', () => {
  const history = createOverallLatency();
  history.add({ atMs: 10_000, latencies: [batch('task-sync', 1, 10)] });
  history.add({ atMs: 12_000, latencies: [] });
  history.backfill([
    { startMs: 6_000, perSecond: 7, p95Ms: 3 },
    { startMs: 10_000, perSecond: 99, p95Ms: 99 },
  ]);
  expect(history.overall(4_000, 12_000).map(({ perSecond }) => perSecond)).toEqual([null, 7, 0, 5]);
});

test('backfill fills a gap between live samples', () => {
  const history = createOverallLatency();
  for (const atMs of [10_000, 14_000, 16_000]) history.add({ atMs, latencies: [batch('task-sync', 1, 10)] });
  history.backfill([{ startMs: 12_000, perSecond: 7, p95Ms: 3 }]);
  expect(history.overall(10_000, 16_000).map(({ perSecond }) => perSecond)).toEqual([5, 7, 5]);
});
