/** Runs with a time limit take turns: a baseline lists the checks that are due, and the next run begins with those. Pure. */
import type { Covered } from '../experiments/model/write-row.ts';
import { WRITE_FAULTS, type WriteFault } from '../recording/experiment-events.ts';
import type { ResilienceReport } from '../result/report.ts';
import { unreachedChecksOf, type WriteCheck } from '../result/unreached.ts';
import type { Baseline, BaselineComparison } from './baseline.ts';
import { writeEntriesOf } from './write-entries.ts';

const dueIn = ({ due = {} }: Baseline, request: string): WriteFault[] =>
  (Object.hasOwn(due, request) && due[request]) || [];

export function dueOf(checks: readonly WriteCheck[]): Pick<Baseline, 'due'> {
  const byRequest = [...Map.groupBy(checks, ({ request }) => request)].toSorted(([a], [b]) => (a < b ? -1 : 1));
  const faultsIn = (own: WriteCheck[]): WriteFault[] =>
    WRITE_FAULTS.filter((fault) => own.some((check) => check.fault === fault));
  return checks.length === 0
    ? {}
    : { due: Object.fromEntries(byRequest.map(([request, own]) => [request, faultsIn(own)])) };
}

export function coveredBy(baseline: Baseline): Covered {
  const { writes = {}, untested = [], due = {} } = baseline;
  const entryOf = (request: string): Covered[string] => ({
    ...(Object.hasOwn(writes, request) && { changes: writes[request]?.changes ?? [] }),
    faults: WRITE_FAULTS.filter((fault) => !dueIn(baseline, request).includes(fault)),
  });
  return Object.fromEntries(
    [...Object.keys({ ...writes, ...due }), ...untested].map((request) => [request, entryOf(request)]),
  );
}

/**
 * The baseline after a run with a time limit. It gains the checks that have passed for the first time, and accepts no weak spot.
 * A check that has got worse stays due, so that the next run fails too.
 */
export function rotated(baseline: Baseline, report: ResilienceReport, { worse }: BaselineComparison): Baseline {
  const { due: _, ...next } = structuredClone(baseline);
  for (const [request, { changes, faults }] of Object.entries(writeEntriesOf(report.writes ?? [])))
    for (const fault of WRITE_FAULTS.filter((name) => faults[name]?.length === 0))
      ((next.writes ??= {})[request] ??= { changes, faults: {} }).faults[fault] ??= [];
  const unreached = unreachedChecksOf(report);
  const known = coveredBy(baseline);
  const left = unreached.filter(
    ({ request, fault }) => !Object.hasOwn(known, request) || dueIn(baseline, request).includes(fault),
  );
  const failed = (report.writes ?? []).flatMap(({ request, cells }) =>
    cells.flatMap(({ fault }) =>
      worse.some((check) => check.edge === request && check.fault === fault) ? { request, fault } : [],
    ),
  );
  return { ...next, ...dueOf([...(left.length > 0 ? left : unreached), ...failed]) };
}
