/**
 * Latency history: histograms per time window, series, kind and node, stored at several resolutions, and the queries
 * over them. Percentiles come from merged histograms, never from averaged percentiles.
 */
import type { LatencySeries, MonitorSample } from '#protocol/stream.ts';
import type { Monitor } from '../state/node-names.ts';
import { mergeAll, populationOf, quantileMs, type Counts } from '../load/latency-counts.ts';
import { heatRowOfBucket } from '../load/load-series.ts';

/**
 * Identifies a histogram. `node` is the node on which the time was spent, or `master`, `headnode` or `project` for
 * end-to-end latency. `kind` is the task kind, or empty.
 */
export type LatencyKey = { series: LatencySeries; kind: string; node: string };
export type LatencyRow = LatencyKey & { startMs: number; counts: Counts };

/** The resolutions at which histograms are stored, finest first. Each has a window length and a retention time. */
export const TIERS = [
  { windowMs: 2_000, keptMs: 30 * 60_000 },
  { windowMs: 20_000, keptMs: 4 * 3_600_000 },
  { windowMs: 180_000, keptMs: 36 * 3_600_000 },
  { windowMs: 1_800_000, keptMs: 30 * 86_400_000 },
] as const;
export type Tier = (typeof TIERS)[number];

export const GROUPINGS = ['series', 'kind', 'role', 'node'] as const;
export type Grouping = (typeof GROUPINGS)[number];

export type LatencyQuery = {
  fromMs: number;
  toMs: number;
  quantiles: number[];
  by: Grouping;
  /** The group to plot; null: end-to-end latency of all requests. */
  group: string | null;
};

/** `values`: the latency in ms at each requested quantile, or null if there were no requests. */
export type LatencyGroup = { group: string; count: number; values: (number | null)[] };
/**
 * One point of the latency chart. `heat` gives the number of requests in each row of the latency heat map (see
 * load-series.ts).
 */
export type LatencyPoint = {
  atMs: number;
  count: number;
  values: (number | null)[];
  heat: [row: number, count: number][];
};
export type LatencyHistory = {
  stepMs: number;
  /** Chart points in time order. Intervals without requests are omitted. */
  points: LatencyPoint[];
  /** Groups over the whole span, those with the most requests first. */
  groups: LatencyGroup[];
};

const POINTS_MAX = 400;

/** Returns the finest resolution whose data is kept for at least `spanMs`. */
export function tierFor(spanMs: number): Tier {
  return TIERS.find(({ keptMs }) => spanMs <= keptMs) ?? TIERS[TIERS.length - 1] ?? TIERS[0];
}

/** Returns the time per chart point: the smallest multiple of `windowMs` that gives at most POINTS_MAX points. */
export function stepFor(spanMs: number, { windowMs }: Tier): number {
  return Math.max(1, Math.ceil(spanMs / windowMs / POINTS_MAX)) * windowMs;
}

/** Rounds `fromMs` up to the next chart point, for a chart that ends at `toMs`. */
export function firstStepAfter(fromMs: number, toMs: number): number {
  const spanMs = Math.max(0, toMs - fromMs);
  const stepMs = stepFor(spanMs, tierFor(spanMs));
  return Math.min(toMs, Math.ceil(fromMs / stepMs) * stepMs);
}

/** Returns all latency histograms in a monitor's periodic sample, each with the key under which it is stored. */
export function keyedHistograms(
  sample: Pick<MonitorSample, 'latencies' | 'nodeLatencies'>,
  monitor: Monitor | 'project',
) {
  const endToEnd = sample.latencies.map((batch) => ({ ...batch, node: monitor }));
  return [...endToEnd, ...(sample.nodeLatencies ?? [])].map(({ series, kind = '', node, buckets }) => ({
    key: { series, kind, node } satisfies LatencyKey,
    buckets,
  }));
}

const isTask = (series: LatencySeries): boolean => series.startsWith('task-');
const isEndToEnd = ({ node }: LatencyKey): boolean => node === 'master' || node === 'headnode' || node === 'project';

/**
 * Returns the group to which a histogram row belongs when grouping by `by`. Returns null if it belongs to none, or if
 * including it would count a request twice.
 */
export function groupOf(row: LatencyKey, by: Grouping): string | null {
  switch (by) {
    case 'series':
      return isEndToEnd(row) ? row.series : null;
    case 'kind':
      return isEndToEnd(row) && row.kind !== '' ? row.kind : null;
    case 'node':
      return row.node;
    case 'role':
      if (isEndToEnd(row)) return row.node;
      if (row.series === 'connection') return null;
      return isTask(row.series) ? 'worker' : 'datanode';
  }
}

/** Builds the chart points and the per-group statistics from rows of a single resolution. */
export function historyOf(rows: readonly LatencyRow[], query: LatencyQuery, stepMs: number): LatencyHistory {
  const { by, group: plottedGroup, quantiles } = query;
  const groups = Map.groupBy(rows, (row) => groupOf(row, by));
  const plottedRows = plottedGroup === null ? rows.filter(isEndToEnd) : (groups.get(plottedGroup) ?? []);
  const windows = Map.groupBy(plottedRows, ({ startMs }) => Math.floor(startMs / stepMs) * stepMs);
  const groupStats = [...groups].flatMap(([group, groupRows]) =>
    group === null ? [] : { group, ...statsOf(mergedCounts(groupRows), quantiles) },
  );
  return {
    stepMs,
    points: [...windows]
      .sort(([a], [b]) => a - b)
      .map(([atMs, groupRows]) => {
        const counts = mergedCounts(groupRows);
        return { atMs, ...statsOf(counts, quantiles), heat: heatOf(counts) };
      }),
    groups: groupStats.sort((a, b) => b.count - a.count || (a.group < b.group ? -1 : 1)),
  };
}

const mergedCounts = (rows: readonly LatencyRow[]): Counts => mergeAll(rows.map(({ counts }) => counts));

function statsOf(counts: Counts, quantiles: readonly number[]) {
  const population = populationOf([counts]);
  return { count: population.succeeded, values: quantiles.map((q) => quantileMs(population, q)) };
}

function heatOf(counts: Counts): [row: number, count: number][] {
  const heat = new Map<number, number>();
  for (const [bucket, count] of counts) {
    const row = heatRowOfBucket(bucket);
    heat.set(row, (heat.get(row) ?? 0) + count);
  }
  return [...heat];
}
