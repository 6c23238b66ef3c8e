/** Measures how each cluster event during a load run affected latency and errors. */
import { quantileMs } from '#core/shared/load/latency-counts.ts';
import type { LoadMark, LoadRun } from '#core/shared/load/load-run.ts';
import { total, type LoadSecond } from '#core/shared/load/load-second.ts';
import { countWhile, secondAt } from '#core/shared/load/load-series.ts';
import { headline } from '#core/shared/load/load-summary.ts';
import { incidentsOf } from '#core/shared/state/incidents.ts';

/**
 * The impact of one cluster event on a load run. `beforeMs` and `afterMs` are the p95 latencies of the requests
 * scheduled in the windows before and after the event, and Infinity if that falls among the failed ones. `failed` counts the failed requests in the window after it.
 */
export type EventImpact = {
  mark: LoadMark;
  second: number;
  beforeMs: number | null;
  afterMs: number | null;
  failed: number;
};

type Run = Pick<LoadRun, 'plan' | 'seconds' | 'marks'>;

/** Length of the windows before and after an event, in seconds. */
const WINDOW_S = 10;

function impactsOf({ plan, seconds, marks }: Run): EventImpact[] {
  const p95 = (rows: readonly LoadSecond[]): number | null => {
    const completed = headline(rows, plan);
    const ms = quantileMs(completed, 0.95);
    // The requests that are still in flight are the slow ones, so the p95 of the others would flatter.
    const worstCase = { ...completed, failed: total(rows, 'offered') - completed.succeeded };
    return ms === Infinity || quantileMs(worstCase, 0.95) !== Infinity ? ms : null;
  };
  return marks.map((mark) => {
    const second = secondAt(seconds, mark.atMs);
    const indexAt = (end: number) => countWhile(seconds, (row) => row.second < end);
    const rowsBetween = (from: number, to: number) => seconds.slice(indexAt(from), indexAt(to));
    const at = Math.floor(second);
    const after = rowsBetween(at, at + WINDOW_S);
    return {
      mark,
      second,
      beforeMs: p95(rowsBetween(at - WINDOW_S, at)),
      afterMs: p95(after),
      failed: after.reduce((sum, row) => sum + row.failed, 0),
    };
  });
}

/**
 * Returns one row per incident (a cause and the events that follow from it). A row holds the impact of the incident's
 * first event, and `related` counts the remaining events. Only the first `rowsMax` incidents are listed.
 */
export function incidentImpacts(
  run: Run,
  rowsMax: number,
): { rows: (EventImpact & { related: number })[]; omitted: number } {
  const incidents = incidentsOf(run.marks.map((mark) => ({ ...mark, hlc: '' })));
  const listed = incidents.slice(0, rowsMax);
  const rows = listed.flatMap(({ events }) =>
    impactsOf({ ...run, marks: events.slice(0, 1) }).map((impact) => ({ ...impact, related: events.length - 1 })),
  );
  return { rows, omitted: incidents.length - listed.length };
}
