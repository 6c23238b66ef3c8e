/** Compares a run with the one before it: what was fixed, and which results still stand. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { isAboutLeftWrites, raceKey } from '../legacy/stored-results.ts';
import { DATA_KINDS, type WeaknessKind } from '../weakness-kind.ts';
import { connectionKey, isOnEdge, serviceSubject, type ServiceEdge } from '../edge.ts';
import { formatRoundedMs, message, type ResilienceMessage } from '../message.ts';
import { FAULT_NAMES, type FaultName } from '../recording/events.ts';
import { isInconclusive, type Cell, type Conditions, type Weakness } from '../claims/cell.ts';
import type { Fix, Unconfirmed } from './fix.ts';
import { checksOf, connectionFaultsOf, weaknessesOf, weakSpotKey, type ResilienceReport } from './report.ts';
import { knownWrites, retestedWrites, stillOpen, withRetests } from './write-retest.ts';

export type WeakSpot = { edge: ServiceEdge; kind: WeaknessKind };

/** A retest must reach this fraction of the connections that showed a weak spot. Their number varies a little. */
const MIN_CONNECTIONS_RATIO = 0.8;
/** Its outage may be shorter by a third, or by this much. */
const [MIN_OUTAGE_RATIO, OUTAGE_MARGIN_MS] = [2 / 3, 3_000];

/** The requests from outside that met the check's fault. Runs may send different ones. */
export const requestsOf = ({ operations }: Cell): string[] =>
  operations.flatMap((one) => (one.from === OUTSIDE ? `${one.to} ${one.name}` : [])).toSorted();

const conditionsOf = (cell: Cell, { shownBy }: Weakness): Conditions => ({ requests: requestsOf(cell), ...shownBy });

export const cellsOf = (report: ResilienceReport, edge: ServiceEdge): Cell[] =>
  checksOf(report).flatMap((check) => (isOnEdge(check.edge, edge) ? check.cell : []));

/**
 * Why `cell` does not show the fix of a weak spot; null if it does. Its claim must hold, under the conditions that showed
 * it. `siblings` are all checks of the same run on the same connection.
 */
export function whyNotFixed(
  cell: Cell,
  siblings: readonly Cell[],
  kind: WeaknessKind,
  shownBy: Conditions,
): ResilienceMessage | null {
  if (DATA_KINDS.some((one) => one === kind)) return message('resilience.unconfirmed.data');
  if (shownBy.isByChance) return message('resilience.unconfirmed.chance');
  if (isInconclusive(cell)) return cell.said[0] ?? message('resilience.baseline.unclear');
  const requests = (shownBy.requests ?? []).filter((request) => !requestsOf(cell).includes(request));
  if (requests.length > 0) return message('resilience.unconfirmed.requests', { names: requests.join(', ') });
  const faults = (shownBy.earlierFaults ?? []).filter((fault) => !siblings.some((one) => one.fault === fault));
  if (faults.length > 0) return message('resilience.unconfirmed.faults', { names: faults.join(', ') });
  const { connections = 0, outageMs = 0 } = cell.exposure ?? {};
  if (connections < Math.round(MIN_CONNECTIONS_RATIO * (shownBy.connections ?? 0)))
    return message('resilience.unconfirmed.connections', { now: connections, before: shownBy.connections ?? 0 });
  const beforeMs = shownBy.outageMs ?? 0;
  if (outageMs < Math.min(MIN_OUTAGE_RATIO * beforeMs, beforeMs - OUTAGE_MARGIN_MS))
    return message('resilience.unconfirmed.outage', {
      now: formatRoundedMs(outageMs),
      before: formatRoundedMs(beforeMs),
    });
  if (cell.held?.includes(kind)) return null;
  const unseen = cell.unseen?.find((one) => one.kind === kind);
  return unseen?.reason ?? message(`resilience.unconfirmed.${cell.weaknesses.length > 0 ? 'hidden' : 'untested'}`);
}

export const fixOf = (edge: ServiceEdge, cell: Cell, kind: WeaknessKind): Fix => ({
  edge,
  fault: cell.fault,
  was: message(`resilience.kind.${kind}`),
  now: cell.ruledOut?.[kind] ?? cell.said[0] ?? message('resilience.said.copes'),
});

/** Whether any fault shows this kind of weak spot on the connection or service. */
const isShown = (report: ResilienceReport, edge: ServiceEdge, kind: WeaknessKind): boolean =>
  weaknessesOf(report).some((weakness) => weakSpotKey(weakness) === weakSpotKey({ edge, kind }));

/** The checks that show a weak spot. */
export const checksShowing = (report: ResilienceReport, weakSpot: WeakSpot) =>
  checksOf(report).flatMap(({ edge, cell }) =>
    cell.weaknesses.flatMap((weakness) =>
      weakSpotKey({ edge, kind: weakness.kind }) === weakSpotKey(weakSpot) ? { edge, cell, weakness } : [],
    ),
  );

/** What a retest of these weak spots runs: every check that showed them, and the faults that led up to those. */
export function checksToRepeat(
  report: ResilienceReport,
  weakSpots: readonly WeakSpot[],
): { edges: ServiceEdge[]; faults: FaultName[] } {
  const checks = weakSpots.flatMap((weakSpot) => checksShowing(report, weakSpot));
  const faults = checks.flatMap(({ cell, weakness }) => [cell.fault, ...(weakness.shownBy?.earlierFaults ?? [])]);
  // A timeout alone leaves a frozen replica in rotation.
  const replicated = report.rows.filter((row) => row.faults?.includes('frozen'));
  if (checks.some(({ edge, cell }) => cell.fault === 'hung' && replicated.some((row) => isOnEdge(edge, row))))
    faults.push('frozen');
  return { edges: checks.map(({ edge }) => edge), faults: FAULT_NAMES.filter((fault) => faults.includes(fault)) };
}

/** The earlier weak spots that no check of a run shows, split by whether every check confirms their fix. */
export function sortRetested(
  report: ResilienceReport,
  retested: readonly (WeakSpot & { cell: Cell; reason: ResilienceMessage | null })[],
): { fixed: Fix[]; unconfirmed: Unconfirmed[] } {
  const gone = retested.filter(({ edge, kind }) => !isShown(report, edge, kind));
  const doubtful = new Set(gone.filter(({ reason }) => reason !== null).map(weakSpotKey));
  return {
    fixed: gone.flatMap((one) => (doubtful.has(weakSpotKey(one)) ? [] : fixOf(one.edge, one.cell, one.kind))),
    unconfirmed: gone.flatMap(({ edge, cell, kind, reason }) =>
      reason === null ? [] : { edge, fault: cell.fault, was: message(`resilience.kind.${kind}`), reason },
    ),
  };
}

const retestedIn = (report: ResilienceReport) =>
  sortRetested(
    report,
    checksOf(report).flatMap(({ edge, cell }) => [
      ...(cell.fixed ?? []).flatMap(({ kind, race }) => (race ? [] : { edge, cell, kind, reason: null })),
      ...(cell.unconfirmed ?? []).map((one) => ({ edge, cell, ...one })),
    ]),
  );

/** One check of `twice` holds the races of several writes, so each has a fix of its own. */
const fixedRacesIn = (report: ResilienceReport): Fix[] =>
  checksOf(report).flatMap(({ edge, cell }) =>
    (cell.fixed ?? [])
      .filter((fixed) => fixed.race && !weaknessesOf(report).some((one) => raceKey(one) === raceKey(fixed)))
      .map(({ race, label }) => {
        const fix = fixOf(edge, cell, 'race');
        const now = cell.said.find(({ values }) => values?.['request'] === race?.request);
        return { ...fix, was: label ?? fix.was, now: now ?? fix.now };
      }),
  );

export const fixesOf = (report: ResilienceReport): Fix[] => [
  ...retestedWrites(report.writes).fixed,
  ...fixedRacesIn(report),
  ...retestedIn(report).fixed,
];
export const unconfirmedIn = (report: ResilienceReport): Unconfirmed[] => [
  ...retestedWrites(report.writes).unconfirmed,
  ...retestedIn(report).unconfirmed,
];

/** The weak spots of `before` that `now` lacks, each with the reason why it is not fixed, or null. */
const retest = (before: Cell, now: Cell, siblings: readonly Cell[]) =>
  before.weaknesses
    .filter(
      (weakness) => !now.weaknesses.some((one) => one.kind === weakness.kind && raceKey(one) === raceKey(weakness)),
    )
    .map((weakness) => ({
      weakness,
      // Earlier releases also found stale caches under traffic, as a `wrong-response`.
      reason:
        weakness.said.text === 'resilience.weak.wrong-response.stale'
          ? message('resilience.unconfirmed.data')
          : whyNotFixed(now, siblings, weakness.kind, conditionsOf(before, weakness)),
    }));

const isOfEverything = ({ end, only = [], faults, rows, sandbox }: ResilienceReport): boolean =>
  end === 'complete' &&
  only.length === 0 &&
  FAULT_NAMES.filter((fault) => fault !== 'frozen' || connectionFaultsOf(rows).includes(fault)).every((fault) =>
    [...faults, ...(sandbox?.faults ?? [])].includes(fault),
  );

/** Marks the cells of `next` with the weak spots of `previous` that are fixed, and with those that may not be. */
export function withFixes(previous: ResilienceReport | null, next: ResilienceReport): ResilienceReport {
  const mark = (edge: ServiceEdge, cells: Cell[]): Cell[] =>
    cells.map((cell) => {
      const old = previous?.project === next.project ? cellsOf(previous, edge) : [];
      const results = old.flatMap((before) => (before.fault === cell.fault ? retest(before, cell, cells) : []));
      const fixed = results.flatMap(({ weakness, reason }) => (reason === null ? weakness : []));
      const unconfirmed = results.flatMap(({ weakness: { kind }, reason }) =>
        reason === null ? [] : { kind, reason },
      );
      const weaknesses = cell.weaknesses.map((one) =>
        previous?.project === next.project && isShown(previous, edge, one.kind)
          ? { ...one, isKnown: true as const }
          : one,
      );
      return {
        ...cell,
        weaknesses,
        ...(fixed.length > 0 && { fixed }),
        ...(unconfirmed.length > 0 && { unconfirmed }),
      };
    });
  const known = previous?.project === next.project ? knownWrites(previous) : [];
  const writes = withRetests(known, next.writes ?? []);
  // The weak spot of a route that no longer exists could never be fixed.
  const earlier = stillOpen(known, writes).filter(
    (old) => !isOfEverything(next) || writes.some(({ request }) => request === old.request),
  );
  return {
    ...next,
    ...(next.writes && { writes }),
    ...(next.sandbox && { sandbox: { ...next.sandbox, earlier } }),
    rows: next.rows.map((row) => ({ ...row, cells: mark(row, row.cells) })),
    services: (next.services ?? []).map((row) => ({ ...row, cells: mark(serviceSubject(row.service), row.cells) })),
  };
}

/** The newer cell of each fault, with the older one's weak spots that are not shown to be fixed. */
const mergeCells = (old: readonly Cell[], fresh: readonly Cell[], oldMs: number): Cell[] =>
  FAULT_NAMES.flatMap((fault): Cell | [] => {
    const [before, now] = [old, fresh].map((cells) => cells.find((cell) => cell.fault === fault));
    if (before === undefined) return now ?? [];
    if (now === undefined) return { atMs: oldMs, ...before };
    const kept = retest(before, now, fresh).flatMap(({ weakness, reason }) =>
      reason === null ? [] : { ...weakness, shownBy: conditionsOf(before, weakness) },
    );
    if (kept.length === 0) return now;
    const base = now.state === 'weak' ? now : { atMs: oldMs, ...before, ...(now.fixed && { fixed: now.fixed }) };
    return { ...base, weaknesses: [...now.weaknesses, ...kept] };
  });

/** The earlier warnings about the user's requests, except those about a request or a matter that `next` has checked again. */
const keptWarnings = (previous: ResilienceReport, next: ResilienceReport): ResilienceMessage[] =>
  previous.notes.filter(({ text, values = {} }) => {
    // The writes of an earlier run are still in the user's data.
    if (isAboutLeftWrites({ text })) return true;
    if (!text.startsWith('resilience.preflight.') && text !== 'resilience.note.unreached') return false;
    return values['request'] === undefined
      ? !next.notes.some((note) => note.text === text)
      : !next.requests?.some(({ request }) => request === values['request']);
  });

/**
 * Adds the results of `previous` that `next` did not renew; each cell has its own time. A weak spot stays until it is
 * shown to be fixed. A run of everything starts afresh.
 */
export function mergeReports(previous: ResilienceReport | null, next: ResilienceReport): ResilienceReport {
  if (previous?.project !== next.project || isOfEverything(next)) return next;
  const merge = <Row extends { cells: Cell[] }>(old: Row[], fresh: Row[], keyOf: (row: Row) => string): Row[] =>
    [...new Map([...old, ...fresh].map((row) => [keyOf(row), row])).values()].map((row) => {
      const [before, now] = [old, fresh].map((rows) => rows.find((other) => keyOf(other) === keyOf(row)));
      return { ...row, cells: mergeCells(before?.cells ?? [], now?.cells ?? [], previous.startedAtMs) };
    });
  const rows = merge(previous.rows, next.rows, connectionKey);
  const isListed = (edge: ServiceEdge): boolean => rows.some((row) => isOnEdge(row, edge));
  const earlierReason = (edge: ServiceEdge) => previous.untested?.find((one) => isOnEdge(one, edge));
  return {
    ...next,
    isMerged: true,
    notes: [...keptWarnings(previous, next), ...next.notes],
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
