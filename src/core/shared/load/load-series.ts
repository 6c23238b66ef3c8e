/** Turns a run into chart points: one per second, or per several seconds in a long run. */
import { bucketUpperUs } from '#algorithms/histogram.ts';
import { populationOf, quantileMs } from './latency-counts.ts';
import { errorsIn, type LoadSecond, total } from './load-second.ts';

/** One chart point. Counts are per second. Latencies are in ms, or null if there was no successful response. */
export type LoadPoint = {
  second: number;
  atMs: number;
  offered: number;
  sent: number;
  ok: number;
  errors: number;
  /** Errors per second, by kind. */
  kinds: Record<string, number>;
  notSent: number;
  inFlight: number;
  ready: number | null;
  /**
   * One latency per requested quantile. `intended` is measured from the scheduled time, `service` from the send time.
   */
  intended: (number | null)[];
  service: (number | null)[];
};

/**
 * Returns how many seconds each chart point must cover to give at most `pointsMax` points. It is a power of two, so
 * that it rarely changes as the run grows.
 */
export function secondsPerPoint(seconds: number, pointsMax: number): number {
  return 2 ** Math.max(0, Math.ceil(Math.log2(seconds / pointsMax)));
}

/** Length of the prefix of `rows` for which `holds` is true, by binary search. */
export function countWhile(rows: readonly LoadSecond[], holds: (row: LoadSecond) => boolean): number {
  let from = 0;
  let to = rows.length;
  while (from < to) {
    const middle = Math.floor((from + to) / 2);
    const row = rows[middle];
    if (row !== undefined && holds(row)) from = middle + 1;
    else to = middle;
  }
  return from;
}

/** Converts wall-clock time to run time in seconds, clamped to the first row. */
export function secondAt(rows: readonly LoadSecond[], atMs: number): number {
  const row = rows[countWhile(rows, (candidate) => candidate.atMs <= atMs) - 1];
  return row === undefined ? (rows[0]?.second ?? 0) : row.second + Math.min(1, (atMs - row.atMs) / 1_000);
}

/** A second counts as whole if it was observed for at least this long. */
const WHOLE_MS = 900;

/** Drops a partial last second, which would look like a drop in throughput on a chart. */
export function wholeSeconds(rows: readonly LoadSecond[]): readonly LoadSecond[] {
  const last = rows.at(-1);
  return rows.length > 1 && last !== undefined && last.watchedMs < WHOLE_MS ? rows.slice(0, -1) : rows;
}

/** Points in time order. A second without measurements has no point, so that the chart shows a gap. */
export function pointsOf(
  rows: readonly LoadSecond[],
  options: { quantiles: readonly number[]; step?: number },
): LoadPoint[] {
  return grouped(rows, options.step ?? 1).map((group) => pointOf(group, options.quantiles));
}

export function grouped(rows: readonly LoadSecond[], step: number): LoadSecond[][] {
  const groups = Map.groupBy(rows, ({ second }) => Math.floor(second / step));
  return [...groups].sort((a, b) => a[0] - b[0]).map(([, group]) => group);
}

export function pointOf(group: readonly LoadSecond[], quantiles: readonly number[]): LoadPoint {
  const [first] = group;
  const mean = (field: Parameters<typeof total>[1]) => total(group, field) / group.length;
  const kinds = Object.entries(errorsIn(group)).map(([kind, times]): [string, number] => [kind, times / group.length]);
  const quantilesOf = (field: 'intended' | 'service') => {
    const population = populationOf(group.map((row) => row[field]));
    return quantiles.map((q) => quantileMs(population, q));
  };
  return {
    second: first?.second ?? 0,
    atMs: first?.atMs ?? 0,
    offered: mean('offered'),
    sent: mean('sent'),
    ok: mean('ok'),
    errors: kinds.reduce((sum, [, times]) => sum + times, 0),
    kinds: Object.fromEntries(kinds),
    notSent: mean('notSent'),
    inFlight: Math.max(...group.map((row) => row.inFlight)),
    ready: group.findLast((row) => row.ready !== null)?.ready ?? null,
    intended: quantilesOf('intended'),
    service: quantilesOf('service'),
  };
}

/** One heat map column: request counts per logarithmic latency band. */
export type HeatColumn = { second: number; cells: number[] };

/** The heat map's logarithmic scale starts at 0.128 ms. An octave is a doubling of latency, and has this many rows. */
const HEAT_PER_OCTAVE = 3;
const HEAT_OCTAVES = 18;
export const HEAT_ROWS = HEAT_PER_OCTAVE * HEAT_OCTAVES;
const HEAT_LOW_US = 128;

/** The fractional heat map row of a latency in ms, for positioning marks and lines. */
export const heatRowOf = (ms: number): number =>
  Math.min(HEAT_ROWS, Math.max(0, Math.log2((ms * 1_000) / HEAT_LOW_US) * HEAT_PER_OCTAVE));

/** The latency in ms at which a heat map row begins. */
export const heatRowMs = (row: number): number => (HEAT_LOW_US * 2 ** (row / HEAT_PER_OCTAVE)) / 1_000;

export const heatRowOfBucket = (bucket: number): number =>
  Math.min(HEAT_ROWS - 1, Math.floor(heatRowOf(bucketUpperUs(bucket) / 1_000)));

export function heatOf(group: readonly LoadSecond[], field: 'intended' | 'service'): HeatColumn {
  const cells = Array.from({ length: HEAT_ROWS }, () => 0);
  for (const second of group)
    for (const [bucket, count] of second[field]) {
      const row = heatRowOfBucket(bucket);
      cells[row] = (cells[row] ?? 0) + count;
    }
  return { second: group[0]?.second ?? 0, cells };
}
