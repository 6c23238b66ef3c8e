import { expect, test } from 'vitest';
import type { LatencyRow } from '#core/shared/latency/latency-history.ts';
import type { Store } from '../store/store.ts';
import { createLatencyService } from './latency-service.ts';

test('stores latencies even if storing traces fails, so that they do not pile up', async () => {
  const stored: LatencyRow[] = [];
  const request = async (table: string, _: string, rows: LatencyRow[]) => {
    if (table === 'traces') throw new Error('the disk is full');
    stored.push(...rows);
  };
  const keeper = createLatencyService({ request: request as Store['request'] });
  const sample = { atMs: 0, intervalMs: 250, beats: [], suspicions: [], edges: [], traces: [], gauges: {} };
  const latencies = [{ series: 'task-sync' as const, buckets: [[3, 1]] as [number, number][] }];
  keeper.note({ trace: 't' } as Parameters<typeof keeper.note>[0]);
  keeper.take({ monitor: 'master', receivedAtMs: 4_000, sample: { ...sample, latencies } });
  await keeper.close();
  expect(stored).toMatchObject([{ startMs: 4_000, counts: [[3, 1]] }]);
});
