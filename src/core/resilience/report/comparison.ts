/** Compares a run with the one before it: what was fixed, and which results still stand. Pure. */
import { OUTSIDE } from '../../compose/traffic.ts';
import { connectionKey, isOnEdge, serviceSubject, type ServiceEdge } from '../edge.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { FAULT_NAMES, type FaultName } from '../recording/events.ts';
import { isInconclusive, type Cell, type Weakness } from './cell.ts';
import { checksOf, weaknessesOf, weakSpotKey, type ResilienceReport } from './report.ts';

/** A weak spot that is gone. `now` is what the check says instead. */
export type Fix = { edge: ServiceEdge; fault: FaultName; was: ResilienceMessage; now: ResilienceMessage };

/** Whether the check shows that it no longer has this kind of weak spot. Another weak spot could hide it. */
export const isFixed = (cell: Cell, kind: string): boolean =>
  !isInconclusive(cell) && cell.weaknesses.every((weakness) => weakness.kind !== kind && !hides(weakness, kind));

const hides = ({ kind }: Weakness, other: string): boolean =>
  ['caller-ends', 'crashes', 'pool-leak', 'no-recovery'].includes(kind) ||
  (kind === 'no-timeout' && other !== 'no-recovery');

/** The requests from outside that met the check's fault. Runs may send different ones. */
export const requestsOf = ({ operations }: Cell): string[] =>
  operations.flatMap((one) => (one.from === OUTSIDE ? `${one.to} ${one.name}` : [])).toSorted();

/** Whether the check has a verdict on all of these requests. */
export const covers = (cell: Cell, requests: readonly string[]): boolean =>
  !isInconclusive(cell) && requests.every((request) => requestsOf(cell).includes(request));

const repeats = (before: Cell, now: Cell): boolean => covers(now, requestsOf(before));

export const fixOf = (edge: ServiceEdge, cell: Cell, kind: string): Fix => ({
  edge,
  fault: cell.fault,
  was: message(`resilience.kind.${kind}`),
  now: cell.ruledOut?.[kind] ?? cell.said[0] ?? message('resilience.said.copes'),
});

/** Whether any fault shows this kind of weak spot on the connection or service. */
export const isShown = (report: ResilienceReport, edge: ServiceEdge, kind: string): boolean =>
  weaknessesOf(report).some((weakness) => weakSpotKey(weakness) === weakSpotKey({ edge, kind }));

export const fixesOf = (report: ResilienceReport): Fix[] =>
  checksOf(report).flatMap(({ edge, cell }) =>
    (cell.fixed ?? []).flatMap(({ kind }) => (isShown(report, edge, kind) ? [] : fixOf(edge, cell, kind))),
  );

/** Marks the cells of `next` whose weak spots in `previous` are gone. */
export function withFixes(previous: ResilienceReport | null, next: ResilienceReport): ResilienceReport {
  const earlier = previous?.project === next.project ? checksOf(previous) : [];
  const mark = (edge: ServiceEdge, cells: Cell[]): Cell[] =>
    cells.map((cell) => {
      const before = earlier.find((one) => isOnEdge(one.edge, edge) && one.cell.fault === cell.fault)?.cell;
      const fixed = before?.weaknesses.filter(({ kind }) => repeats(before, cell) && isFixed(cell, kind)) ?? [];
      return fixed.length === 0 ? cell : { ...cell, fixed };
    });
  return {
    ...next,
    rows: next.rows.map((row) => ({ ...row, cells: mark(row, row.cells) })),
    services: (next.services ?? []).map((row) => ({ ...row, cells: mark(serviceSubject(row.service), row.cells) })),
  };
}

/**
 * Adds the results of `previous` that `next` did not renew; each cell has its own time. A weak spot stays until its
 * check is repeated. A run of everything starts afresh.
 */
export function mergeReports(previous: ResilienceReport | null, next: ResilienceReport): ResilienceReport {
  const isComplete =
    next.end === 'complete' &&
    (next.only ?? []).length === 0 &&
    FAULT_NAMES.every((fault) => next.faults.includes(fault));
  if (previous?.project !== next.project || isComplete) return next;
  const mergeCells = (old: Cell[] = [], fresh: Cell[] = []): Cell[] =>
    FAULT_NAMES.flatMap((fault) => {
      const [before, now] = [old, fresh].map((cells) => cells.find((cell) => cell.fault === fault));
      const isKept =
        before !== undefined &&
        (now === undefined || (before.state === 'weak' && now.state !== 'weak' && !repeats(before, now)));
      return isKept ? { atMs: previous.startedAtMs, ...before } : (now ?? []);
    });
  const merge = <Row extends { cells: Cell[] }>(old: Row[], fresh: Row[], keyOf: (row: Row) => string): Row[] =>
    [...new Map([...old, ...fresh].map((row) => [keyOf(row), row])).values()].map((row) => {
      const [before, now] = [old, fresh].map((rows) => rows.find((other) => keyOf(other) === keyOf(row)));
      return { ...row, cells: mergeCells(before?.cells, now?.cells) };
    });
  const rows = merge(previous.rows, next.rows, connectionKey);
  const isListed = (edge: ServiceEdge): boolean => rows.some((row) => isOnEdge(row, edge));
  const earlierReason = (edge: ServiceEdge) => previous.untested?.find((one) => isOnEdge(one, edge));
  return {
    ...next,
    isMerged: true,
    faults: FAULT_NAMES.filter((fault) => previous.faults.includes(fault) || next.faults.includes(fault)),
    only:
      (previous.only ?? []).length === 0 || (next.only ?? []).length === 0
        ? []
        : [...new Set([...(previous.only ?? []), ...(next.only ?? [])])],
    rows,
    services: merge(previous.services ?? [], next.services ?? [], ({ service }) => service),
    untested: (next.untested ?? []).flatMap((one) =>
      one.reason === 'excluded' ? (earlierReason(one) ?? (isListed(one) ? [] : one)) : one,
    ),
    callers: [
      ...new Map(
        [...(previous.callers ?? []), ...(next.callers ?? [])].map((one) => [connectionKey(one), one]),
      ).values(),
    ],
  };
}
