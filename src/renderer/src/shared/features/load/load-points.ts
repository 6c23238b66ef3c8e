/** Memoised chart points of a run, downsampled for long runs. */
import type { LoadSecond } from '#core/shared/load/load-second.ts';
import {
  grouped,
  heatOf,
  pointOf,
  secondsPerPoint,
  wholeSeconds,
  type HeatColumn,
  type LoadPoint,
} from '#core/shared/load/load-series.ts';
import { QUANTILES } from '../../parts/QuantileButtons.tsx';
import type { PlotRange } from '../../ui/plot.ts';

export const POINTS_MAX = 600;

const quantiles = QUANTILES.map(({ q }) => q);

type Group = readonly LoadSecond[];
/**
 * Chart data computed for each group of per-second rows, keyed by the group's first row. Rows are immutable, so an
 * entry is valid while the group holds the same row objects.
 */
const cache = new WeakMap<LoadSecond, { group: Group; made: Map<string, unknown> }>();

/**
 * Splits the per-second rows into one group per chart point and applies `compute` to each group. Results are cached
 * under `name`.
 */
function mapGroups<T>(rows: Group, name: string, compute: (group: Group) => T): T[] {
  return grouped(rows, stepOf(rows)).flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    let entry = cache.get(first);
    if (entry?.group.length !== group.length || entry.group.some((row, index) => row !== group[index])) {
      entry = { group, made: new Map() };
      cache.set(first, entry);
    }
    if (!entry.made.has(name)) entry.made.set(name, compute(group));
    return entry.made.get(name) as T;
  });
}

/** Returns how many seconds each chart point covers, so that a chart has at most `POINTS_MAX` points. */
export const stepOf = (rows: Group): number => secondsPerPoint(rows.length, POINTS_MAX);

/** One point per second, or per several seconds in long runs. A non-empty `worker` selects that worker's latencies. */
export function cachedPoints(rows: Group, worker = ''): LoadPoint[] {
  return mapGroups(wholeSeconds(rows), `points ${worker}`, (group) =>
    pointOf(worker === '' ? group : group.map((row) => ofWorker(row, worker)), quantiles),
  );
}

export const cachedHeat = (rows: Group, field: 'intended' | 'service'): HeatColumn[] =>
  mapGroups(rows, `heat ${field}`, (group) => heatOf(group, field));

/** Restricts a row to one worker's responses. */
const ofWorker = (row: LoadSecond, worker: string): LoadSecond => ({
  ...row,
  intended: row.workers[worker] ?? [],
  service: [],
});

/** The periods in which the failed requests were due, which is also where their latencies would be drawn. */
export function failingPeriods(rows: Group): PlotRange[] {
  const step = stepOf(rows);
  const periods: PlotRange[] = [];
  for (const { second } of rows.filter(({ failed }) => failed > 0)) {
    const last = periods.at(-1);
    // Gaps narrower than a chart point are closed, which bounds the number of periods.
    if (last !== undefined && second - last.to < step) last.to = second + 1;
    else periods.push({ from: second, to: second + step });
  }
  return periods;
}
