/** Exports a run as CSV, one row per second. */
import type { LoadRun } from './load-run.ts';
import { pointsOf, type LoadPoint } from './load-series.ts';

const QUANTILES = { p50: 0.5, p90: 0.9, p95: 0.95, p99: 0.99, p999: 0.999 };

const COLUMNS: Record<string, (point: LoadPoint) => number | null> = {
  second: ({ second }) => second,
  at_unix_ms: ({ atMs }) => Math.round(atMs),
  offered: ({ offered }) => offered,
  sent: ({ sent }) => sent,
  not_sent: ({ notSent }) => notSent,
  ok: ({ ok }) => ok,
  errors: ({ errors }) => errors,
  in_flight: ({ inFlight }) => inFlight,
  workers_ready: ({ ready }) => ready,
};

export function reportCsv(run: LoadRun): string {
  const latencies = ['intended', 'service'].flatMap((view) => Object.keys(QUANTILES).map((q) => `${view}_${q}_ms`));
  const points = pointsOf(run.seconds, { quantiles: Object.values(QUANTILES) });
  const lines = points.map((point) => [
    ...Object.values(COLUMNS).map((read) => read(point)),
    ...point.intended,
    ...point.service,
  ]);
  // `join` writes null as an empty cell.
  return [[...Object.keys(COLUMNS), ...latencies], ...lines].map((cells) => `${cells.join(',')}\n`).join('');
}
