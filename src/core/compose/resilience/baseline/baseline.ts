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
import { entrySchema, findRegression, raceOf, toEntry, type BaselineEntry } from './baseline-entry.ts';
import type { Cell, Weakness } from '../claims/cell.ts';
import { cellsOf, sortRetested, whyNotFixed } from '../result/comparison.ts';
import type { Fix, Unconfirmed } from '../result/fix.ts';
import { isStoreLink } from '../result/coverage.ts';
import { checksOf, REPORT_VERSION, type ResilienceReport } from '../result/report.ts';
import { changedDestinations, pinnedDestination } from '../audit/pinned.ts';
import { destinationsOf, destinationsToPin } from '../audit/summary.ts';
import { compareWrites, writeEntries, writeEntriesOf } from './write-entries.ts';

/**
 * Raised by a release that finds more in an unchanged project. A baseline of an earlier revision cannot tell such a
 * finding from a regression, so what is worse is listed, and does not fail the run.
 */
const REVISION = 3;

const entries = z.record(z.string(), z.partialRecord(z.enum(FAULT_NAMES), entrySchema));
/** `services` is missing in the baselines of earlier releases, which know only the first faults and weak spots. */
const baselineFile = z.object({
  resilience: z.literal(REPORT_VERSION),
  revision: z.number().optional(),
  connections: entries,
  services: entries.optional(),
  /** The requests that Orrery sent, masked. Missing in the baselines of earlier releases. */
  requests: z.array(z.string()).optional(),
  /** Where the audited writes landed. */
  destinations: z.array(pinnedDestination).optional(),
  /** Set if it was written in a sandbox. */
  writes: writeEntries.optional(),
});
export type Baseline = z.infer<typeof baselineFile>;

const isOlder = ({ revision = 0 }: Baseline): boolean => revision < REVISION;

const kindsOf = (some: readonly Weakness[]): string => [...new Set(some.map(({ kind }) => kind))].toSorted().join(', ');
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
    revision: REVISION,
    connections: sectionOf(false),
    ...(report.services && { services: sectionOf(true) }),
    requests: (report.requests ?? []).map(({ request }) => request).toSorted(),
    ...(report.audit && { destinations: destinationsToPin(report.audit) }),
    ...(report.writes && { writes: writeEntriesOf(report.writes) }),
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
  /**
   * Checks that are new since the baseline and found no weak spot. New checks with a weak spot are listed in `worse`, unless
   * the baseline is outdated.
   */
  added: BaselineDifference[];
  /** Weak spots of the baseline that are gone. */
  fixed: Fix[];
  /** Those that this run neither shows nor shows to be fixed. */
  unconfirmed: Unconfirmed[];
  /** Whether the baseline has an earlier revision, and so guards against nothing until it is written again. */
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

const unevenIn = ({ destinations = [] }: Weakness['shownBy'] = {}): string[] =>
  destinations.flatMap(({ request, name, isUneven }) => (isUneven ? `${request} ${name}` : []));

/** Whether the baseline already has this weak spot. */
function isListed(baseline: Baseline, edge: ServiceEdge, fault: FaultName, weakness: Weakness): boolean {
  const { kind, said, shownBy } = weakness;
  // What goes wrong without a fault belongs to no particular check, so any entry may list that kind in those places.
  if (said.text.startsWith('resilience.weak.unfaulted.')) {
    const known = Object.values({ ...baseline.connections, ...baseline.services })
      .flatMap((faults) => Object.values(faults))
      .flatMap((entry) => unevenIn(entry.shownBy?.[kind]));
    const places = [...known, ...unevenIn({ destinations: baseline.destinations ?? [] })];
    return known.length > 0 && unevenIn(shownBy).every((place) => places.includes(place));
  }
  // A write that is not atomic is torn by whichever fault happens to fall between its steps.
  if (kind === 'partial-write')
    return Object.entries({ ...baseline.connections, ...baseline.services })
      .filter(([key]) => subjectOf(key).from === edge.from)
      .some(([, faults]) => Object.values(faults).some(({ weaknesses }) => weaknesses.includes(kind)));
  // A more harmful weak spot that supersedes this one has hidden it.
  const hiding = CLAIMS.slice(0, WEAKNESS_KINDS.indexOf(kind)).filter(({ supersedes }) => supersedes?.includes(kind));
  const kinds = [kind, ...hiding.map((claim) => claim.kind)];
  const entryOf = entriesOf(baseline);
  const own = entryOf(edge, fault);
  // One check holds the races of all of a service's writes.
  if (own?.races !== undefined && raceOf(weakness).some((race) => !own.races?.includes(race))) return false;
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

/** A destination that has gone or changed is reported at the first check that counted writes. */
function compareDestinations(
  baseline: Baseline,
  report: ResilienceReport,
): Pick<BaselineComparison, 'worse' | 'notCompared'> {
  const [{ audit }, checks] = [report, checksOf(report)];
  const check = checks.find(({ cell }) => cell.counted !== undefined) ?? checks[0];
  if (audit === undefined || check === undefined) return { worse: [], notCompared: [] };
  const expected = (baseline.destinations ?? []).filter(({ request, name }) =>
    audit.requests.some(
      (sent) =>
        sent.request === request && !sent.rejected.some(({ key, reason }) => key === name && reason === 'ignored'),
    ),
  );
  const { read = [], unread = [] } = Object.groupBy(expected, ({ name }) =>
    audit.unread.some((one) => name.startsWith(`${one.store}: ${one.name ?? ''}`)) ? 'unread' : 'read',
  );
  const differences = (pinned: typeof expected): BaselineDifference[] =>
    changedDestinations(pinned, destinationsOf(audit)).map((said) => ({
      edge: keyOf(check.edge),
      fault: check.cell.fault,
      said,
    }));
  return { worse: differences(read), notCompared: differences(unread) };
}

export function compareWithBaseline(baseline: Baseline, report: ResilienceReport): BaselineComparison {
  const result = compareStrictly(baseline, report);
  if (!isOlder(baseline)) return result;
  return { ...result, worse: [], added: [...result.worse, ...result.added], isOutdated: true };
}

function compareStrictly(baseline: Baseline, report: ResilienceReport): BaselineComparison {
  const [writes, destinations] = [compareWrites(baseline.writes, report), compareDestinations(baseline, report)];
  const { fixed, unconfirmed } = retestBaseline(baseline, report);
  const result: BaselineComparison = {
    ...writes,
    worse: [...writes.worse, ...destinations.worse],
    notCompared: [...writes.notCompared, ...destinations.notCompared],
    fixed: [...writes.fixed, ...fixed],
    unconfirmed: [...writes.unconfirmed, ...unconfirmed],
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
