import { describe, expect, test } from 'vitest';
import { bucketOf } from '#algorithms/histogram.ts';
import {
  groupOf,
  historyOf,
  keyedHistograms,
  stepFor,
  tierFor,
  TIERS,
  type LatencyQuery,
  type LatencyRow,
} from './latency-history.ts';

const QUERY: LatencyQuery = { fromMs: 0, toMs: 60_000, quantiles: [0.5, 0.95, 1], by: 'series', group: null };
const row = (part: Partial<LatencyRow>, ...valuesMs: number[]): LatencyRow => ({
  startMs: 0,
  series: 'task-sync',
  kind: 'echo',
  node: 'master',
  counts: [...Map.groupBy(valuesMs, (ms) => bucketOf(ms * 1_000))]
    .map(([bucket, list]): [number, number] => [bucket, list.length])
    .sort((a, b) => a[0] - b[0]),
  ...part,
});
const near = (ms: number) => expect.closeTo(ms, -Math.log10(ms * 0.02));

describe('resolutions', () => {
  test('picks the finest tier that covers the time range', () => {
    expect(tierFor(5 * 60_000)).toBe(TIERS[0]);
    expect(tierFor(3 * 3_600_000)).toBe(TIERS[1]);
    expect(tierFor(24 * 3_600_000)).toBe(TIERS[2]);
    expect(tierFor(365 * 86_400_000)).toBe(TIERS[3]);
  });
  test('the step is a whole number of windows, and limits the number of points', () => {
    expect(stepFor(300_000, TIERS[0])).toBe(2_000);
    expect(stepFor(1_800_000, TIERS[0])).toBe(6_000);
  });
});

describe('querying rows', () => {
  const rows = [
    row({ startMs: 0 }, 1, 1, 1, 1, 1, 1, 1, 1, 1, 100),
    row({ startMs: 2_000 }, 200),
    row({ startMs: 2_000, kind: 'work' }, 50),
    row({ startMs: 2_000, node: 'worker-1' }, 40),
    row({ startMs: 2_000, node: 'worker-2' }, 2),
    row({ startMs: 0, series: 'record-put', kind: '', node: 'headnode' }, 7),
    row({ startMs: 0, series: 'record-put', kind: '', node: 'datanode-1' }, 5),
  ];

  test('windows are merged before a percentile is computed', () => {
    const { points } = historyOf(rows, { ...QUERY, group: 'task-sync' }, 4_000);
    expect(points).toHaveLength(1);
    // The latencies are nine times 1 ms, then 50, 100 and 200 ms. Averaging the windows' medians would give far more
    // than 1 ms.
    expect(points[0]).toMatchObject({ atMs: 0, count: 12, values: [near(1), near(200), near(200)] });
    expect(points[0]?.heat.reduce((sum, [, count]) => sum + count, 0)).toBe(12);
  });
  test('without a group, counts every end-to-end request once', () => {
    const { points } = historyOf(rows, QUERY, 2_000);
    expect(points.map(({ atMs, count }) => [atMs, count])).toEqual([
      [0, 11],
      [2_000, 2],
    ]);
  });
  test('groups by series, kind, role and node', () => {
    const counts = (by: LatencyQuery['by']) =>
      historyOf(rows, { ...QUERY, by }, 2_000).groups.map(({ group, count }) => [group, count]);
    expect(counts('series')).toEqual([
      ['task-sync', 12],
      ['record-put', 1],
    ]);
    expect(counts('kind')).toEqual([
      ['echo', 11],
      ['work', 1],
    ]);
    expect(counts('role')).toEqual([
      ['master', 12],
      ['worker', 2],
      ['datanode', 1],
      ['headnode', 1],
    ]);
    expect(counts('node').map(([node]) => node)).toEqual(['master', 'datanode-1', 'headnode', 'worker-1', 'worker-2']);
  });
  test("record requests that the master forwards are grouped under the master's role and their own series", () => {
    expect(groupOf({ series: 'record-get', kind: '', node: 'master' }, 'role')).toBe('master');
    expect(groupOf({ series: 'record-get', kind: '', node: 'master' }, 'series')).toBe('record-get');
  });
});

test("a monitor's histograms are keyed by the monitor or by the node that they describe", () => {
  const latencies = [{ series: 'task-sync' as const, kind: 'echo', buckets: [[1, 2]] as [number, number][] }];
  const nodeLatencies = [
    { series: 'record-put' as const, node: 'datanode-1', buckets: [[3, 4]] as [number, number][] },
  ];
  expect(keyedHistograms({ latencies, nodeLatencies }, 'master')).toEqual([
    { key: { series: 'task-sync', kind: 'echo', node: 'master' }, buckets: [[1, 2]] },
    { key: { series: 'record-put', kind: '', node: 'datanode-1' }, buckets: [[3, 4]] },
  ]);
});
