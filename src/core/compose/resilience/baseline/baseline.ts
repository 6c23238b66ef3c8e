/**
 * Reads, writes and compares baselines. A *baseline* is a sorted summary of a report, saved as a file that users
 * commit, so that later runs can detect regressions. Each check has a state: `fine`, `slower`, `broken` (requests fail,
 * as expected), `weak` (a weak spot was found) or `unclear` (inconclusive). Pure.
 */
import { z } from 'zod';
import { OrreryError } from '#protocol/errors.ts';
import { CLAIMS, isWeaknessKind, WEAKNESS_KINDS } from '../claims/claims.ts';
import {
  connectionKey,
  edgeFilter,
  edgeText,
  isService,
  normalizeEdge,
  serviceSubject,
  type ServiceEdge,
} from '../edge.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { FAULT_NAMES, type AnyFault, type FaultName } from '../recording/events.ts';
import { entrySchema, findRegression, toEntry, type BaselineEntry } from './baseline-entry.ts';
import type { Cell, Weakness } from '../claims/cell.ts';
import { cellsOf, sortRetested, whyNotFixed } from '../result/comparison.ts';
import type { Fix, Unconfirmed } from '../result/fix.ts';
import { isStoreLink } from '../result/coverage.ts';
import { checksOf, REPORT_VERSION, type ResilienceReport } from '../result/report.ts';
import { compareWrites, writeEntries, writeEntriesOf } from './write-entries.ts';
import { certainFindingsOf, writesWithoutVerdict } from '../result/open-results.ts';
import { WRITE_FAULTS } from '../recording/experiment-events.ts';
import { unreachedChecksOf } from '../result/unreached.ts';
import { dueOf } from './rotation.ts';

/**
 * Raised by a release that finds more in an unchanged project. A baseline of an earlier revision cannot tell such a
 * finding from a regression, so what is worse makes the run inconclusive.
 */
const REVISION = 5;

const entries = z.record(z.string(), z.partialRecord(z.enum(FAULT_NAMES), entrySchema));
/** `services` is missing in the baselines of earlier releases, which know only the first faults and weak spots. */
const baselineFile = z.object({
  resilience: z.literal(REPORT_VERSION),
  revision: z.number().optional(),
  connections: entries,
  services: entries.optional(),
  /** The requests that Orrery sent, masked. Missing in the baselines of earlier releases. */
  requests: z.array(z.string()).optional(),
  /** Set if it was written in a sandbox. */
  writes: writeEntries.optional(),
  /** The writes that had no verdict. */
  untested: z.array(z.string()).optional(),
  /** By write, the faults with which the next run begins, because a run with a time limit has not reached them. */
  due: z.record(z.string(), z.array(z.enum(WRITE_FAULTS))).optional(),
  /** Why single findings were accepted. Their weak spots are among the entries. */
  accepted: z.array(z.object({ id: z.string(), finding: z.string(), reason: z.string() })).optional(),
});
export type Baseline = z.infer<typeof baselineFile>;

export const isOlder = ({ revision = 0 }: Baseline): boolean => revision < REVISION;

const kindsOf = (some: readonly Weakness[]): string => [...new Set(some.map(({ kind }) => kind))].toSorted().join(', ');
const isConclusive = ({ state }: Cell): boolean => state !== 'unclear';
const keyOf = (edge: ServiceEdge): string => (isService(edge) ? edge.from : connectionKey(edge));

/** Builds a baseline from a report. Inconclusive checks are left out, because they have no result to compare with. */
export function baselineOf(report: ResilienceReport): Baseline {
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
    revision: REVISION,
    connections: sectionOf(false),
    ...(report.services && { services: sectionOf(true) }),
    requests: (report.requests ?? []).map(({ request }) => request).toSorted(),
    ...(report.writes && { writes: writeEntriesOf(report.writes), untested: writesWithoutVerdict(report).toSorted() }),
    ...dueOf(unreachedChecksOf(report)),
  };
}

export const textOf = (baseline: Baseline): string => `${JSON.stringify(baseline, null, 2)}\n`;
export const baselineText = (report: ResilienceReport): string => textOf(baselineOf(report));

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
    value = JSON.parse(new TextDecoder().decode(bytes));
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
export type BaselineDifference = { edge: string; fault: AnyFault; said: ResilienceMessage };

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
  /** Number of baseline entries that the run did not reach before it was stopped. */
  unreached: number;
  /**
   * Checks that are new since the baseline and found no weak spot. New checks with a weak spot are listed in `worse`, or in
   * `notCompared` if the baseline is outdated.
   */
  added: BaselineDifference[];
  /** The writes without a verdict that the baseline does not know. */
  untested: string[];
  /** The number of findings that are open, whether the baseline has them or not. */
  open: number;
  /** Weak spots of the baseline that are gone. */
  fixed: Fix[];
  /** Those that this run neither shows nor shows to be fixed. */
  unconfirmed: Unconfirmed[];
  /** Whether the baseline has an earlier revision, and so cannot tell a regression until it is written again. */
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

/** Whether the baseline already has this weak spot. */
function isListed(baseline: Baseline, edge: ServiceEdge, fault: FaultName, { kind }: Weakness): boolean {
  // A more harmful weak spot that supersedes this one has hidden it.
  const hiding = CLAIMS.filter(
    (claim) => claim.supersedes?.includes(kind) && WEAKNESS_KINDS.indexOf(claim.kind) < WEAKNESS_KINDS.indexOf(kind),
  );
  const kinds = [kind, ...hiding.map((claim) => claim.kind)];
  const entryOf = entriesOf(baseline);
  const own = entryOf(edge, fault);
  // A check that could not decide the claim leaves it to the other faults on the connection.
  const deciding = own === undefined || own.unseen?.includes(kind) ? FAULT_NAMES : [fault];
  return deciding.some((name) => kinds.some((one) => entryOf(edge, name)?.weaknesses.includes(one)));
}

function subjectOf(key: string): ServiceEdge {
  const [, from = '', to, port] = /^(.*?)(?:→(.*?)(?::(\d+))?)?$/.exec(normalizeEdge(key)) ?? [];
  return to === undefined ? serviceSubject(from) : { from, to, port: Number(port ?? -1) };
}

/** An outdated baseline may have reported a weak spot under another name, or one that never was a defect. */
function retestBaseline(baseline: Baseline, report: ResilienceReport) {
  const entryOf = entriesOf(baseline);
  const retested = checksOf(report).flatMap(({ edge, cell }) => {
    const before = entryOf(edge, cell.fault);
    const { requests, weaknesses = [], shownBy } = before ?? {};
    if (requests === undefined || isOlder(baseline)) return [];
    return weaknesses.filter(isWeaknessKind).map((kind) => {
      const reason = whyNotFixed(cell, cellsOf(report, edge), kind, { ...shownBy?.[kind], requests });
      return { edge, cell, kind, reason };
    });
  });
  return sortRetested(report, retested);
}

export function compareWithBaseline(baseline: Baseline, report: ResilienceReport): BaselineComparison {
  const result = compareStrictly(baseline, report);
  if (!isOlder(baseline)) return result;
  return { ...result, worse: [], notCompared: [...result.worse, ...result.notCompared], isOutdated: true };
}

/** Unlike a baseline, an earlier run accepts nothing. A check that it left out may have had the same weak spot. */
export function compareRuns(earlier: Baseline, report: ResilienceReport): BaselineComparison {
  const result = compareWithBaseline(earlier, report);
  const { worse = [], unknown = [] } = Object.groupBy(result.worse, ({ edge, fault }) =>
    fault in { ...earlier.connections[edge], ...earlier.services?.[edge], ...earlier.writes?.[edge]?.faults }
      ? 'worse'
      : 'unknown',
  );
  const said = message('resilience.baseline.not-run');
  return { ...result, worse, notCompared: [...unknown.map((one) => ({ ...one, said })), ...result.notCompared] };
}

function compareStrictly(baseline: Baseline, report: ResilienceReport): BaselineComparison {
  const writes = compareWrites(baseline.writes, report);
  const { fixed, unconfirmed } = retestBaseline(baseline, report);
  const result: BaselineComparison = {
    ...writes,
    worse: [...writes.worse],
    notCompared: [...writes.notCompared],
    fixed: [...writes.fixed, ...fixed],
    unconfirmed: [...writes.unconfirmed, ...unconfirmed],
    untested: writesWithoutVerdict(report).filter(
      (one) => !baseline.writes?.[one] && !baseline.untested?.includes(one),
    ),
    open: certainFindingsOf(report).length,
    isOutdated: false,
  };
  const saved = Object.entries({ ...baseline.connections, ...baseline.services });
  const entryOf = entriesOf(baseline);
  for (const { edge, cell } of checksOf(report).filter((check) => isConclusive(check.cell))) {
    const check = { edge: keyOf(edge), fault: cell.fault };
    const before = entryOf(edge, cell.fault);
    const hasVerdict = before !== undefined && (before.state !== 'unclear' || before.weaknesses.length > 0);
    const fresh = cell.weaknesses.filter((one) => !isListed(baseline, edge, cell.fault, one));
    const said =
      fresh.length > 0
        ? message('resilience.worse.weak', { kinds: kindsOf(fresh) })
        : before === undefined
          ? null
          : findRegression(before, cell, toEntry(report, edge, cell));
    if (hasVerdict) result.compared += 1;
    if (said !== null) result.worse.push({ ...check, said });
    else if (!hasVerdict) result.added.push({ ...check, said: message('resilience.baseline.added') });
  }
  const isTried = (key: string, fault: FaultName): boolean =>
    checksOf(report).some(({ edge, cell }) => normalizeEdge(keyOf(edge)) === key && cell.fault === fault);
  const isSelected = edgeFilter(report.only ?? []);
  // A connection may have become a link within a replicated store, which is not tested.
  const storeLinks = new Set(
    (report.untested ?? []).filter(isStoreLink).map((link) => normalizeEdge(connectionKey(link))),
  );
  for (const [key, faults] of saved) {
    const subject = subjectOf(key);
    for (const fault of FAULT_NAMES.filter((name) => faults[name] !== undefined)) {
      const said = whyNotCompared(report, normalizeEdge(key), fault);
      if (!report.faults.includes(fault) || !isSelected(subject) || storeLinks.has(normalizeEdge(key)))
        result.excluded += 1;
      else if (said !== null && report.end === 'stopped' && !isTried(normalizeEdge(key), fault)) result.unreached += 1;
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
  { compared, worse, notCompared, excluded, unreached, added, unconfirmed, open, isOutdated }: BaselineComparison,
  file: string,
): ResilienceMessage[] {
  const kind = worse.length > 0 ? 'worse' : compared === 0 ? 'nothing' : open > 0 ? 'open' : 'same';
  const counts = { 'not-compared': notCompared.length, unreached, excluded, new: added.length };
  return [
    message(`resilience.comparison.${kind}`, { file, compared, count: worse.length, open }),
    ...(['not-compared', 'unreached', 'excluded', 'new'] as const).flatMap((name) =>
      counts[name] === 0 ? [] : message(`resilience.comparison.${name}`, { count: counts[name] }),
    ),
    ...unconfirmed.flatMap(({ edge, fault, reason }) => [
      message('resilience.comparison.unconfirmed', { edge: edgeText(edge), fault }),
      reason,
    ]),
    ...(isOutdated ? [message('resilience.comparison.outdated')] : []),
  ];
}
