/**
 * Reads, writes and compares baselines. A *baseline* is a sorted summary of a report, saved as a file that users
 * commit, so that later runs can detect regressions. Each check has a state: `fine`, `slower`, `broken` (requests fail,
 * as expected), `weak` (a weak spot was found) or `unclear` (inconclusive). Pure.
 */
import { z } from 'zod';
import { OrreryError } from '#protocol/errors.ts';
import { decodeText, detectEncoding } from '../../records/file-encoding.ts';
import { exceeds, TOLERANCES } from '../../statistics.ts';
import type { WeaknessKind } from '../claims/claim.ts';
import { isWeaknessKind } from '../claims/claims.ts';
import {
  connectionKey,
  edgeFilter,
  edgeText,
  isService,
  normalizeEdge,
  serviceSubject,
  type ServiceEdge,
} from '../edge.ts';
import { maxOf } from '../facts/calls.ts';
import { isFailing, type OperationResult } from '../facts/operations.ts';
import { isRare } from '../facts/traffic-pattern.ts';
import { formatRoundedMs, message, type ResilienceMessage } from '../message.ts';
import { FAULT_NAMES, type FaultName } from '../recording/events.ts';
import type { Cell, CellState } from './cell.ts';
import { cellsOf, requestsOf, sortRetested, whyNotFixed, type Fix, type Unconfirmed } from './comparison.ts';
import { FIRST_FAULTS, isStoreLink } from './coverage.ts';
import { checksOf, REPORT_VERSION, type ResilienceReport } from './report.ts';

const STATES = ['fine', 'slower', 'broken', 'weak', 'unclear'] as const satisfies readonly CellState[];
const entrySchema = z.object({
  state: z.enum(STATES),
  weaknesses: z.array(z.string()).default([]),
  /** Latency that the fault added to the slowest operation, ms. */
  addedMs: z.number().nullable().default(null),
  /** The top of its range within that run: for a slow request, or for the one with the most calls. */
  addedUpToMs: z.number().optional(),
  /** The caller's timeout. */
  givesUpAfterMs: z.number().nullable().default(null),
  recoveredMs: z.number().nullable().default(null),
  /** For a check in which some requests failed or that found a weak spot: the operations that still worked. */
  unaffected: z.array(z.string()).optional(),
  /** For a weak spot: the requests that showed it. Only a run that sends them again can call it fixed. */
  requests: z.array(z.string()).optional(),
  /** By kind of weak spot, what else it took to show it. */
  shownBy: z
    .record(
      z.string(),
      z.object({
        connections: z.number().exactOptional(),
        outageMs: z.number().exactOptional(),
        earlierFaults: z.array(z.enum(FAULT_NAMES)).exactOptional(),
      }),
    )
    .optional(),
});
type BaselineEntry = z.infer<typeof entrySchema>;
const entries = z.record(z.string(), z.partialRecord(z.enum(FAULT_NAMES), entrySchema));
/** `services` is missing in the baselines of earlier releases, which know only the first faults and weak spots. */
const baselineFile = z.object({
  resilience: z.literal(REPORT_VERSION),
  connections: entries,
  services: entries.optional(),
  /** The requests that Orrery sent, masked. Missing in the baselines of earlier releases. */
  requests: z.array(z.string()).optional(),
});
export type Baseline = z.infer<typeof baselineFile>;

/** The weak spots that earlier releases found, each with the faults under which they did. */
const isFirstKind = (kind: WeaknessKind, fault: FaultName): boolean =>
  FIRST_FAULTS.includes(fault) &&
  (kind === 'no-timeout'
    ? fault === 'hung'
    : !['crashes', 'false-success', 'repeated-write', 'pool-leak'].includes(kind));

/** Whether the release that wrote the baseline could have found this weak spot. The audit came with `requests`. */
function knows({ services, requests }: Baseline, kind: WeaknessKind, fault: FaultName): boolean {
  if (services === undefined) return isFirstKind(kind, fault);
  return requests !== undefined || !(fault === 'kill' || kind === 'lost-work' || kind === 'partial-write');
}

const isConclusive = ({ state }: Cell): boolean => state !== 'unclear';
const keyOf = (edge: ServiceEdge): string => (isService(edge) ? edge.from : connectionKey(edge));

/** Builds a baseline from a report. Inconclusive checks are left out, because they have no result to compare with. */
function baselineOf(report: ResilienceReport): Baseline {
  const sectionOf = (ofServices: boolean) => {
    const checks = checksOf(report).filter(({ edge, cell }) => isService(edge) === ofServices && isConclusive(cell));
    const groups = [...Map.groupBy(checks, ({ edge }) => keyOf(edge))].toSorted(([a], [b]) => (a < b ? -1 : 1));
    return Object.fromEntries(
      groups.map(([key, group]) => [
        key,
        Object.fromEntries(group.map(({ edge, cell }) => [cell.fault, toEntry(report, edge, cell)])),
      ]),
    );
  };
  return {
    resilience: REPORT_VERSION,
    connections: sectionOf(false),
    ...(report.services && { services: sectionOf(true) }),
    requests: (report.requests ?? []).map(({ request }) => request).toSorted(),
  };
}

export const baselineText = (report: ResilienceReport): string => `${JSON.stringify(baselineOf(report), null, 2)}\n`;

/** Maximum size of a baseline file, enough for about 1,000 connections. */
export const BASELINE_BYTES_MAX = 1024 * 1024;

/** Throws `bad-usage` if the file is too large to be a baseline. */
export function checkBaselineSize(bytes: number, file: string): void {
  if (bytes > BASELINE_BYTES_MAX)
    throw new OrreryError('bad-usage', { reason: `${file} is larger than 1 MiB, the limit for a baseline` });
}

/** Throws `bad-usage` for a file that is not a baseline, or has another version. */
export function readBaseline(bytes: Uint8Array, file: string): Baseline {
  const invalid = (reason: string) => new OrreryError('bad-usage', { reason: `${file} is not a baseline: ${reason}` });
  let value: unknown;
  try {
    value = JSON.parse(decodeText(bytes, detectEncoding(bytes).encoding));
  } catch (error) {
    throw invalid(error instanceof Error ? error.message : 'it is not JSON');
  }
  const version = (value as { resilience?: unknown } | null)?.resilience;
  if (typeof version === 'number' && version !== REPORT_VERSION)
    throw invalid(`it has version ${version}, and this Orrery reads version ${REPORT_VERSION}`);
  const parsed = baselineFile.safeParse(value);
  if (!parsed.success) throw invalid(`${parsed.error.issues[0]?.path.join('.')}: ${parsed.error.issues[0]?.message}`);
  return parsed.data;
}

/**
 * One check (one fault on one connection) that differs from the baseline. `edge` names the connection with its port,
 * and `said` describes the difference.
 */
export type BaselineDifference = { edge: string; fault: FaultName; said: ResilienceMessage };

export type BaselineComparison = {
  /** Number of checks that have a verdict in both the baseline and the report. */
  compared: number;
  worse: BaselineDifference[];
  /** Entries of the baseline for which this run has no verdict. */
  notCompared: BaselineDifference[];
  /**
   * Number of baseline entries that were excluded: either the user did not select their fault or connection, or the
   * connection is between members of a replicated store.
   */
  excluded: number;
  /**
   * Checks that are new since the baseline and found no weak spot. New checks with a weak spot are listed in `worse`, unless
   * the baseline predates that kind of check.
   */
  added: BaselineDifference[];
  /** Weak spots of the baseline that are gone. */
  fixed: Fix[];
  /** Those that this run neither shows nor shows to be fixed. */
  unconfirmed: Unconfirmed[];
  /** Whether the baseline predates some of this run's faults or weak spots, and so should be written again. */
  isOutdated: boolean;
};

function entriesOf({
  connections,
  services,
}: Baseline): (edge: ServiceEdge, fault: FaultName) => BaselineEntry | undefined {
  const saved = Object.entries({ ...connections, ...services });
  const byKey = new Map(saved.map(([key, faults]) => [normalizeEdge(key), faults]));
  return (edge, fault) => byKey.get(normalizeEdge(keyOf(edge)))?.[fault];
}

/** An entry without `requests` is too old to tell whether this run repeats it. */
function retestBaseline(baseline: Baseline, report: ResilienceReport) {
  const entryOf = entriesOf(baseline);
  const retested = checksOf(report).flatMap(({ edge, cell }) => {
    const { requests, weaknesses = [], shownBy } = entryOf(edge, cell.fault) ?? {};
    if (requests === undefined) return [];
    return weaknesses.filter(isWeaknessKind).map((kind) => {
      const reason = whyNotFixed(cell, cellsOf(report, edge), kind, { ...shownBy?.[kind], requests });
      return { edge, cell, kind, reason };
    });
  });
  return sortRetested(report, retested);
}

export function compareWithBaseline(baseline: Baseline, report: ResilienceReport): BaselineComparison {
  const result: BaselineComparison = {
    compared: 0,
    worse: [],
    notCompared: [],
    excluded: 0,
    added: [],
    ...retestBaseline(baseline, report),
    isOutdated: false,
  };
  const saved = Object.entries({ ...baseline.connections, ...baseline.services });
  const entryOf = entriesOf(baseline);
  for (const { edge, cell } of checksOf(report).filter((check) => isConclusive(check.cell))) {
    const check = { edge: keyOf(edge), fault: cell.fault };
    const before = entryOf(edge, cell.fault);
    const hasVerdict = before !== undefined && (before.state !== 'unclear' || before.weaknesses.length > 0);
    const unknown = cell.weaknesses.filter(({ kind }) => !knows(baseline, kind, cell.fault));
    const known = { ...cell, weaknesses: cell.weaknesses.filter((weakness) => !unknown.includes(weakness)) };
    const said = findRegression(before ?? NO_ENTRY, known, toEntry(report, edge, known));
    result.isOutdated ||= unknown.length > 0 || (baseline.services === undefined && !FIRST_FAULTS.includes(cell.fault));
    if (hasVerdict) result.compared += 1;
    if (said !== null) result.worse.push({ ...check, said });
    else if (unknown.length > 0)
      result.added.push({
        ...check,
        said: message('resilience.baseline.new-kind', { kinds: unknown.map(({ kind }) => kind).join(', ') }),
      });
    else if (!hasVerdict) result.added.push({ ...check, said: message('resilience.baseline.added') });
  }
  const isSelected = edgeFilter(report.only ?? []);
  // Links within a replicated store are not tested, but baselines from earlier releases contain them.
  const storeLinks = new Set(
    (report.untested ?? []).filter(isStoreLink).map((link) => normalizeEdge(connectionKey(link))),
  );
  for (const [key, faults] of saved) {
    const [, from = '', to, port] = /^(.*?)(?:→(.*?)(?::(\d+))?)?$/.exec(normalizeEdge(key)) ?? [];
    const subject = to === undefined ? serviceSubject(from) : { from, to, port: Number(port ?? -1) };
    for (const fault of FAULT_NAMES.filter((name) => faults[name] !== undefined)) {
      const said = whyNotCompared(report, normalizeEdge(key), fault);
      if (!report.faults.includes(fault) || !isSelected(subject) || storeLinks.has(normalizeEdge(key)))
        result.excluded += 1;
      else if (said !== null) result.notCompared.push({ edge: key, fault, said });
    }
  }
  return result;
}

/** Explains why this run has no verdict for the check; null if it has one. */
function whyNotCompared(report: ResilienceReport, key: string, fault: FaultName): ResilienceMessage | null {
  const isSame = (other: ServiceEdge): boolean => normalizeEdge(keyOf(other)) === key;
  if (checksOf(report).some(({ edge, cell }) => isSame(edge) && cell.fault === fault && isConclusive(cell)))
    return null;
  const reason = report.untested?.find(isSame)?.reason;
  if (reason !== undefined) return message(`resilience.untested.${reason}`);
  const subjects = [...report.rows, ...(report.services ?? []).map(({ service }) => serviceSubject(service))];
  return message(subjects.some(isSame) ? 'resilience.baseline.unclear' : 'resilience.baseline.gone');
}

/** Summarizes a comparison, such as "Nothing is worse than base.json; checks compared: 4; could not be compared: 2". */
export function describeComparison(
  { compared, worse, notCompared, excluded, added, unconfirmed, isOutdated }: BaselineComparison,
  file: string,
): ResilienceMessage[] {
  const kind = worse.length > 0 ? 'worse' : compared === 0 ? 'nothing' : 'same';
  const counts = { 'not-compared': notCompared.length, excluded, new: added.length };
  return [
    message(`resilience.comparison.${kind}`, { file, compared, count: worse.length }),
    ...(['not-compared', 'excluded', 'new'] as const).flatMap((name) =>
      counts[name] === 0 ? [] : message(`resilience.comparison.${name}`, { count: counts[name] }),
    ),
    ...unconfirmed.flatMap(({ edge, fault, reason }) => [
      message('resilience.comparison.unconfirmed', { edge: edgeText(edge), fault }),
      reason,
    ]),
    ...(isOutdated ? [message('resilience.comparison.outdated')] : []),
  ];
}

const NO_ENTRY: BaselineEntry = entrySchema.parse({ state: 'unclear' });

/** Describes the first way in which the check is worse than `before`; null if it is not worse. */
function findRegression(before: BaselineEntry, cell: Cell, after: BaselineEntry): ResilienceMessage | null {
  const newKinds = after.weaknesses.filter((kind) => !before.weaknesses.includes(kind));
  if (newKinds.length > 0) return message('resilience.worse.weak', { kinds: newKinds.join(', ') });
  const isWorking = ({ state }: BaselineEntry): boolean => state === 'fine' || state === 'slower';
  const hasNewFailure = operationsIn(cell, isFailing).some((operation) => before.unaffected?.includes(operation));
  if (hasNewFailure || (isWorking(before) && after.state === 'broken' && cell.fault !== 'cut'))
    return message('resilience.worse.fails');
  for (const field of ['addedMs', 'givesUpAfterMs', 'recoveredMs'] as const) {
    // The baseline stores no added latency for a check that was `fine`, so compare with 0.
    const previous = field === 'addedMs' && before.state === 'fine' ? 0 : before[field];
    const current = after[field];
    // A median jumps if an operation has a fast and a slow path, so it is compared with the top of the earlier range.
    const highest = field === 'addedMs' ? (before.addedUpToMs ?? previous) : previous;
    if (previous !== null && current !== null && exceeds(current, highest ?? previous, TOLERANCES.regression))
      return message(`resilience.worse.${field}`, { now: formatRoundedMs(current), before: formatRoundedMs(previous) });
  }
  return null;
}

/** A slower operation still works, for example by falling back after a timeout. */
const stillWorks = ({ state }: OperationResult): boolean => state === 'same' || state === 'slower';

/** Names the selected operations, such as `(outside) → web GET /orders`. */
const operationsIn = ({ operations }: Cell, isSelected: (operation: OperationResult) => boolean): string[] =>
  operations
    .filter(isSelected)
    .map(({ from, to, name }) => `${from} → ${to} ${name}`)
    .toSorted();

/** The top of the range of an operation's added latency. Each call in a row adds the same delay. */
function addedUpToMs({ beforeMs, duringMs, highMs = 0, calls, mostCalls = calls }: OperationResult): number {
  if (beforeMs === null || duringMs === null) return 0;
  return Math.round(Math.max(highMs - beforeMs, ((duringMs - beforeMs) * mostCalls) / calls || 0));
}

function toEntry({ rows }: ResilienceReport, edge: ServiceEdge, cell: Cell): BaselineEntry {
  const traffic = rows.find((row) => connectionKey(row) === connectionKey(edge))?.traffic;
  const { state, weaknesses, operations, patience, recoveredMs } = cell;
  const added = operations.flatMap(({ beforeMs, duringMs }) =>
    beforeMs === null || duringMs === null ? [] : [Math.round(duringMs - beforeMs)],
  );
  const isSlower = state === 'slower' && added.length > 0;
  const upToMs = maxOf(operations.map(addedUpToMs));
  const shownBy = weaknesses.flatMap((one) => (one.shownBy ? [[one.kind, one.shownBy] as const] : []));
  const rounded = (ms: number | null | undefined): number | null =>
    ms === null || ms === undefined ? null : Math.round(ms);
  const unaffected =
    FIRST_FAULTS.includes(cell.fault) && (state === 'broken' || state === 'weak') ? operationsIn(cell, stillWorks) : [];
  return {
    state,
    weaknesses: weaknesses.map(({ kind }) => kind).toSorted(),
    addedMs: isSlower ? Math.max(...added) : null,
    ...(isSlower && upToMs > Math.max(...added) && { addedUpToMs: upToMs }),
    givesUpAfterMs: rounded(patience?.givesUpAfterMs),
    // Omit the recovery time for rare traffic. It is mostly the wait for the next request, and differs from run to run.
    recoveredMs: isService(edge) || (traffic !== undefined && isRare(traffic)) ? null : rounded(recoveredMs),
    ...(unaffected.length > 0 && { unaffected }),
    ...(state === 'weak' && { requests: requestsOf(cell) }),
    ...(shownBy.length > 0 && { shownBy: Object.fromEntries(shownBy) }),
  };
}
