/** What a report tested and what it did not. A check is one fault on one connection or service. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { LONG_OUTAGE_MS } from '../claims/exposure.ts';
import { edgeText, HOST, isOnEdge, isService, type ServiceEdge } from '../edge.ts';
import { hasVerdict, type WriteCell } from '../experiments/model/write-row.ts';
import { isStoredCount } from '../legacy/migrate-recording.ts';
import { formatRoundedMs, message, type ResilienceMessage } from '../message.ts';
import { CONNECTION_FAULTS, type AnyFault, type FaultName } from '../recording/events.ts';
import { meetsFewWrites, WRITE_FAULTS } from '../recording/experiment-events.ts';
import { isInconclusive, unseenIn } from '../claims/cell.ts';
import { causesOf } from './causes.ts';
import { unconfirmedIn } from './comparison.ts';
import { checksOf, connectionFaultsOf, faultsOf, weaknessesOf, type ResilienceReport } from './report.ts';
import { writeFindingsOf } from './write-findings.ts';
import type { Untested } from '../planning/plan.ts';
import { englishText, joinMessages } from '../texts/texts.ts';
import type { Finding } from './finding.ts';
import { unreachedChecksOf, type WriteCheck } from './unreached.ts';

/**
 * How many checks the report covers. `checks` is the total: one for each known connection or caller, and each fault
 * that applies to it. Each check either
 * got a verdict (`judged`), was planned but got none (`inconclusive`), or was never planned (`skipped`).
 */
export type Coverage = {
  checks: number;
  judged: number;
  inconclusive: number;
  skipped: number;
  skippedFaults: AnyFault[];
};

/** Whether the connection is internal to a replicated store: replication or health checks. */
export const isStoreLink = ({ reason }: Untested): boolean => reason === 'replication' || reason === 'monitoring';
/**
 * If a store has more internal connections than this, the report names its members instead of listing each connection.
 * A six-node Sentinel deployment has 17.
 */
const MAX_LISTED_LINKS = 3;

/** The faults of the releases whose reports and baselines have no `services`. */
export const FIRST_FAULTS: readonly FaultName[] = ['slow', 'hung', 'refused', 'restarted'];

export function coverageOf(report: ResilienceReport): Coverage {
  const { rows, services, faults, untested = [] } = report;
  const known =
    services === undefined
      ? FIRST_FAULTS
      : [...connectionFaultsOf(rows), ...faultsOf(services.find(({ isKilled }) => isKilled) ?? {})];
  const perConnection = CONNECTION_FAULTS.filter((fault) => known.includes(fault));
  // Connections within a replicated store are not application calls, so they do not count as skipped checks.
  const gaps = untested.filter((link) => !isStoreLink(link));
  const whole = rows.filter((row) => !gaps.some((gap) => isOnEdge(gap, row)));
  const excluded = gaps.flatMap(({ from, reason }) => (reason === 'excluded' && from !== HOST ? from : []));
  const callers = services === undefined ? [] : [...services.map(({ service }) => service), ...excluded];
  // What a sandbox has tried on each write is not missing from the connections.
  const checks = [
    ...whole.flatMap((row) => row.faults ?? perConnection),
    ...gaps.flatMap(() => perConnection),
    ...[...new Set(callers)].flatMap((name) => faultsOf(services?.find(({ service }) => service === name) ?? {})),
  ].filter((fault) => faults.includes(fault) || !report.sandbox?.faults.some((tried) => tried === fault)).length;
  // Planned checks that never ran count as inconclusive. Merged runs did not plan every combination of their choices.
  const combinations = [
    ...rows.flatMap((row) => row.faults ?? perConnection),
    ...(services ?? []).flatMap(faultsOf),
  ].filter((fault) => faults.includes(fault)).length;
  const planned = report.isMerged ? checksOf(report).length : combinations;
  const judged = checksOf(report).filter(({ cell }) => !isInconclusive(cell)).length;
  const tried: readonly string[] = [...faults, ...(report.sandbox?.faults ?? [])];
  const offered = new Set([...known, ...(report.writes ? WRITE_FAULTS : [])]);
  const skippedFaults = [...offered].filter((fault) => !tried.includes(fault));
  const ofWrites = writeChecksOf(report);
  const unclear = ofWrites.filter(({ state }) => state === 'unclear').length;
  return {
    checks: checks + ofWrites.length,
    judged: judged + ofWrites.length - unclear,
    inconclusive: planned - judged + unclear,
    skipped: checks - planned,
    skippedFaults,
  };
}

const writeChecksOf = ({ writes = [] }: ResilienceReport): WriteCell[] =>
  writes.flatMap(({ cells }) => cells.filter(({ state }) => state !== 'none'));

/** As in "13 of 14 writes tested on a copy of gitea". Outages alone test no write by itself. */
function writesTested({ writes, project, sandbox }: ResilienceReport): ResilienceMessage[] {
  if (sandbox?.faults.length === 0) return [];
  const tested = writes?.filter(({ cells }) => cells.some(hasVerdict)).length;
  return [
    ...(writes ? [message('resilience.write.headline', { tested: tested ?? 0, count: writes.length, project })] : []),
    ...(sandbox?.shard ? [message('resilience.write.shard', sandbox.shard)] : []),
  ];
}

type TranslateMessage = (said: ResilienceMessage) => string;

/** Counts the findings, as in "2 weak spots, 1 to review; 7 checks ran, 1 of them inconclusive; 8 left out". */
export const headlineOf = (
  report: ResilienceReport,
  translate: TranslateMessage = englishText,
  open?: number,
): string => headlineText(report.end, headlineParts(report, open), translate);

export const headlineText = (
  end: ResilienceReport['end'],
  parts: readonly ResilienceMessage[],
  translate: TranslateMessage,
): string =>
  translate(message('resilience.headline.end', { end: end ?? 'complete', text: joinMessages(parts, translate) }));

/** The counts of a migrated recording have no verdict, so its headline must not stand for them. `open` counts the findings of earlier runs. */
export function headlineParts(report: ResilienceReport, open = untestedFindingsOf(report).length): ResilienceMessage[] {
  const [count, unconfirmed] = [report.notes.filter(isStoredCount).length, unconfirmedIn(report).length];
  return [
    ...(unconfirmed === 0 ? [] : [message('resilience.headline.unconfirmed', { count: unconfirmed })]),
    ...(open === 0 ? [] : [message('resilience.headline.open', { count: open })]),
    ...verdictParts(report, open > 0),
    ...(count === 0 ? [] : [message('resilience.counted.headline', { count })]),
  ];
}

/** The findings of earlier runs that this one neither shows again nor shows to be fixed. */
export function untestedFindingsOf({ writes, sandbox }: ResilienceReport): Finding[] {
  const shown = new Set(writeFindingsOf(writes).map(({ key }) => key));
  return writeFindingsOf(sandbox?.earlier).filter(({ key }) => !shown.has(key));
}

/** An outage counts once, because it is not known how many writes it would have met. */
function unbegunChecksOf(report: ResilienceReport): number {
  const hasCell = ({ request, fault }: WriteCheck): boolean =>
    report.writes?.some((row) => row.request === request && row.cells.some((cell) => cell.fault === fault)) === true;
  const unbegun = unreachedChecksOf(report).filter((check) => !hasCell(check));
  return new Set(unbegun.map(({ request, fault }) => (meetsFewWrites(fault) ? fault : `${request} ${fault}`))).size;
}

function verdictParts(report: ResilienceReport, hasOpen: boolean): ResilienceMessage[] {
  const { checks, judged, skipped } = coverageOf(report);
  const [causes, ran, planned] = [
    [...writeFindingsOf(report.writes), ...causesOf(report)],
    checksOf(report).length + writeChecksOf(report).length,
    checks - skipped + unbegunChecksOf(report),
  ];
  const writes = writesTested(report);
  if (judged === 0 && writes.length > 0) return writes;
  if (judged === 0) return [message('resilience.summary.nothing', { checks: planned || checks })];
  const count = causes.filter(({ isToReview }) => !isToReview).length;
  const reviewed = (report.writes ?? []).filter(({ cells }) => cells.some(({ state }) => state === 'review'));
  const review = causes.length - count + reviewed.length;
  return [
    message(
      `resilience.headline.${count > 0 ? 'found' : causes.length > 0 ? 'review' : hasOpen ? 'no-other' : 'found'}`,
      { count, review },
    ),
    ...writes,
    message('resilience.headline.ran', {
      ran,
      planned,
      unfinished: planned - ran,
      inconclusive: ran - judged,
      skipped,
    }),
  ];
}

/** The start of `summary` in the JSON, which scripts may parse. It counts the entries of `weaknesses`. */
function countsOf(report: ResilienceReport): string {
  const { checks, judged, inconclusive } = coverageOf(report);
  const count = weaknessesOf(report).length + writeFindingsOf(report.writes).length;
  const kind = judged === 0 && count === 0 ? 'nothing' : count === 0 ? 'none' : count === 1 ? 'one' : 'many';
  const tail = inconclusive === 0 || judged === 0 ? [] : [message('resilience.summary.inconclusive', { inconclusive })];
  return joinMessages([message(`resilience.summary.${kind}`, { count, judged, checks }), ...tail]);
}

/** The connections, services and faults that were left out: one text for each reason. */
function gapsOf(report: ResilienceReport, translate: TranslateMessage): { text: string; edges: Untested[] }[] {
  const listOf = (edges: Untested[]): string => {
    if (edges.length <= MAX_LISTED_LINKS || !edges.every(isStoreLink))
      return edges.map((edge) => edgeLabel(report, edge)).join(', ');
    const names = [...new Set(edges.flatMap(({ from, to }) => [from, to]))].toSorted().join(', ');
    return translate(message('resilience.summary.links', { count: edges.length, names }));
  };
  // The traffic that a stopped run has not reached leaves no trace of its faults.
  const skipped = report.end === 'stopped' && report.sandbox && report.faults.length === 0 ? 'unreached' : 'faults';
  const lists = { silent: report.silent ?? [], [skipped]: coverageOf(report).skippedFaults };
  return [
    ...[...Map.groupBy(report.untested ?? [], ({ reason }) => reason)].map(([reason, edges]) => ({
      text: `${listOf(edges)} (${translate(message(`resilience.untested.${reason}`))})`,
      edges,
    })),
    ...Object.entries(lists).flatMap(([kind, names]) =>
      names.length === 0
        ? []
        : { text: translate(message(`resilience.summary.${kind}`, { names: names.join(', ') })), edges: [] },
    ),
  ];
}

const notTested = (list: string, translate: TranslateMessage): string =>
  translate(message('resilience.summary.untested', { list }));

const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** The connections that passed a short outage. Their clients may still give up during a long one. */
function shortOutages(report: ResilienceReport, translate: TranslateMessage): string[] {
  const short = checksOf(report).flatMap(({ edge, cell: { fault, held = [], exposure } }) =>
    fault === 'refused' && held.includes('no-recovery') && exposure && exposure.outageMs < LONG_OUTAGE_MS
      ? `${edgeLabel(report, edge)} (${formatRoundedMs(exposure.outageMs)})`
      : [],
  );
  return short.length === 0 ? [] : [translate(message('resilience.summary.outages', { names: short.join(', ') }))];
}

/** The command-line option that would test these connections, as a further sentence. */
function optionHint([first]: readonly Untested[]): string {
  const hints: Partial<Record<Untested['reason'], string>> = {
    rare: '. Name a request that reaches it with --request',
    host: `. Name a request to that program, such as --request "GET localhost:3000/"`,
    external: `. Test one with --only "${first?.from} -> outside:${first?.port}"`,
  };
  return (first && hints[first.reason]) ?? '';
}

/** What was left out: a line for each reason, and one for short outages. The defaults are for a terminal. */
export function untestedLines(
  report: ResilienceReport,
  translate: TranslateMessage = englishText,
  hintFor: typeof optionHint = optionHint,
): string[] {
  const gaps = gapsOf(report, translate).map(({ text, edges }) => text + hintFor(edges));
  return [...gaps, ...shortOutages(report, translate)].map((text) => capitalize(notTested(text, translate)));
}

/** The notes that `untestedLines` does not repeat. */
export const notesOf = ({ notes }: ResilienceReport): ResilienceMessage[] =>
  notes.filter(({ text }) => text !== 'resilience.note.silent');

/** What the checks could not see: a line for each reason, with the checks to which it applies. */
export function unseenLines(report: ResilienceReport, translate: TranslateMessage = englishText): string[] {
  const all = checksOf(report).flatMap(({ edge, cell }) =>
    unseenIn(cell).map((reason) => ({
      reason: translate(reason),
      subject: edgeLabel(report, edge),
      fault: cell.fault,
    })),
  );
  return [...Map.groupBy(all, ({ reason }) => reason)].map(([reason, checks]) => {
    const subjects = [...Map.groupBy(checks, ({ subject }) => subject)].map(
      ([subject, own]) => `${subject}: ${own.map(({ fault }) => fault).join(', ')}`,
    );
    return `${capitalize(reason)} (${subjects.join('; ')})`;
  });
}

export function summaryOf(report: ResilienceReport): string {
  const gaps = gapsOf(report, englishText).map(({ text }) => text);
  return [countsOf(report), ...(gaps.length === 0 ? [] : [notTested(gaps.join(', '), englishText)])].join('; ');
}

/** Names a connection, adding the port where the service names alone are ambiguous. */
export function edgeLabel({ rows, untested = [] }: ResilienceReport, edge: ServiceEdge): string {
  if (isService(edge)) return edge.from;
  const samePair = [...rows, ...untested].filter(
    (other) => edgeText(other) === edgeText(edge) && other.port !== edge.port,
  );
  return samePair.length > 0 || edge.to === OUTSIDE ? `${edgeText(edge)}:${edge.port}` : edgeText(edge);
}
