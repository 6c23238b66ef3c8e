import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { bucketOf } from '#algorithms/histogram.ts';
import type { LatencyRow } from '#core/shared/latency/latency-history.ts';
import { openDatabase, type Db } from './database.ts';
import { latencyTable } from './latency-table.ts';

const HOUR_MS = 3_600_000;
const NOW_MS = 1_800_000_000_000;
let folder: string;
let db: Db;

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'orrery-latency-'));
  db = openDatabase(path.join(folder, 'journal.db'), NOW_MS).db;
});
afterEach(() => {
  db.close();
  rmSync(folder, { recursive: true });
});

const row = (startMs: number, valueMs: number, count = 1, node = 'master'): LatencyRow => ({
  startMs,
  series: 'task-sync',
  kind: 'echo',
  node,
  counts: [[bucketOf(valueMs * 1_000), count]],
});
const query = (spanMs: number, toMs = NOW_MS) => ({
  fromMs: toMs - spanMs,
  toMs,
  quantiles: [0.5, 0.99],
  by: 'series' as const,
  group: null,
});

test('rows for the same window are summed, at every resolution', () => {
  const table = latencyTable(db);
  table.add([row(NOW_MS - 10_000, 4, 98)]);
  table.add([row(NOW_MS - 10_000, 400, 2)]);
  for (const spanMs of [60_000, 3 * HOUR_MS, 24 * HOUR_MS, 7 * 24 * HOUR_MS]) {
    const { points, groups } = table.read(query(spanMs));
    expect(points).toHaveLength(1);
    expect(points[0]?.count).toBe(100);
    expect(groups[0]?.values.map((ms) => Math.round(ms ?? 0))).toEqual([4, expect.closeTo(400, -1)]);
  }
});

test('old rows are trimmed from the fine resolutions and kept in the coarse ones', () => {
  const table = latencyTable(db);
  table.add([row(NOW_MS - 2 * HOUR_MS, 5), row(NOW_MS - 48 * HOUR_MS, 5)]);
  table.trim(NOW_MS);
  expect(table.read(query(10 * 60_000, NOW_MS - 2 * HOUR_MS + 60_000))).toMatchObject({
    stepMs: 20_000,
    points: [{ count: 1 }],
  });
  expect(table.read(query(3 * HOUR_MS)).points).toHaveLength(1);
  expect(table.read(query(24 * HOUR_MS, NOW_MS - 40 * HOUR_MS))).toMatchObject({ stepMs: 1_800_000, points: [{}] });
  expect(table.read(query(7 * 24 * HOUR_MS)).points).toHaveLength(2);
});

test('a query falls back to a coarser resolution where the fine rows were pruned', () => {
  const table = latencyTable(db);
  const minutesAgo = (minutes: number) => NOW_MS - minutes * 60_000;
  table.add([25, 10, 1].map((minutes) => row(minutesAgo(minutes), 5)));
  // Simulates pruning of the finest resolution at its row limit.
  db.prepare('DELETE FROM latencies WHERE window_ms = 2000 AND start_ms < ?').run(minutesAgo(5));
  expect(table.read(query(30 * 60_000)).points).toHaveLength(3);
  expect(table.read(query(60_000, minutesAgo(9.5))).points).toHaveLength(1);
  expect(table.read(query(4 * 60_000))).toMatchObject({ stepMs: 2_000, points: [{ count: 1 }] });
});

test('a range without measurements is empty', () => {
  expect(latencyTable(db).read(query(60_000))).toMatchObject({ points: [], groups: [] });
});
