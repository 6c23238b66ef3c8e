/**
 * Compares a run with a *legacy* baseline: one that was written when Orrery still followed links, and that does not
 * record its requests. Whether links were followed for it is unknown, so they are assumed if the site has any.
 *
 * The run sends only requests that the baseline's run certainly sent too. A weak spot, a failure or added latency that
 * this subset shows would then have been in the baseline, so each is a regression. What is missing from the subset, or is
 * aggregated over all requests, proves nothing, and is listed instead. Pure.
 */
import { LEGACY_HEALTH_PATHS } from '../../workload/found-requests.ts';
import { connectionKey, isService, normalizeEdge } from '../edge.ts';
import { isIdle } from '../facts/traffic-pattern.ts';
import { message } from '../message.ts';
import { FAULT_NAMES, type FaultName } from '../recording/events.ts';
import { compareWithBaseline, type Baseline, type BaselineComparison, type BaselineDifference } from './baseline.ts';
import { requestsOf } from '../result/comparison.ts';
import { hasUnfollowedLinks } from '../result/discovery-notes.ts';
import { outcomeOf } from './outcome.ts';
import { checksOf, type ResilienceReport } from '../result/report.ts';
import { englishText } from '../texts/texts.ts';

type Entries = Baseline['connections'];
type Entry = NonNullable<Entries[string][FaultName]>;

/** A baseline without `services` is older still: its release sent no request unasked. */
export const isLegacy = ({ services, requests }: Baseline): boolean => services !== undefined && requests === undefined;

const entriesOf = ({ connections, services }: Baseline) =>
  Object.entries({ ...connections, ...services }).flatMap(([edge, faults]) =>
    FAULT_NAMES.flatMap((fault) => (faults[fault] === undefined ? [] : { edge, fault, entry: faults[fault] })),
  );

/** The health paths that the baseline mentions, and that its run therefore sent. */
export function healthPathsOf(baseline: Baseline): string[] {
  const names = entriesOf(baseline).flatMap(({ entry }) => [...(entry.requests ?? []), ...(entry.unaffected ?? [])]);
  return LEGACY_HEALTH_PATHS.filter((path) => names.some((name) => name.endsWith(` GET ${path}`)));
}

export type LikeForLike = {
  comparison: BaselineComparison;
  /** The entries that need the baseline's links to be compared. They do not affect `outcome`. */
  needsRequests: BaselineDifference[];
  outcome: ReturnType<typeof outcomeOf>;
};

/** Compares with any baseline. It is strict unless the baseline is legacy and the run left links out. */
export function compareLikeForLike(baseline: Baseline, report: ResilienceReport): LikeForLike {
  const strict = compareWithBaseline(baseline, report);
  if (!isLegacy(baseline) || !hasUnfollowedLinks(report))
    return { comparison: strict, needsRequests: [], outcome: outcomeOf(report, strict) };
  const { worse } = compareWithBaseline(withoutAggregates(baseline, report), report);
  const { failing = [], unreached = [] } = Object.groupBy(strict.notCompared, ({ said }) =>
    said.text === 'resilience.untested.failing' ? 'failing' : 'unreached',
  );
  const unlike = new Map(
    [
      ...entriesOf(baseline).flatMap(({ edge, fault, entry }) => {
        const names = lostRequests(report, edge, fault, entry).join(', ');
        return names === '' ? [] : { edge, fault, said: message('resilience.discovery.not-resent', { names }) };
      }),
      ...strict.worse.map((one) => ({
        ...one,
        said: message('resilience.discovery.mix', { change: englishText(one.said) }),
      })),
      ...unreached,
    ].map((one) => [keyOf(one), one]),
  );
  for (const one of [...worse, ...failing]) unlike.delete(keyOf(one));
  const comparison = { ...strict, worse, notCompared: failing };
  const outcome = outcomeOf(report, comparison);
  const isExcused = outcome === 'inconclusive' && failing.length === 0 && isOnlyReachedByLinks(report);
  return { comparison, needsRequests: [...unlike.values()], outcome: isExcused ? 'done' : outcome };
}

const keyOf = ({ edge, fault }: BaselineDifference): string => `${normalizeEdge(edge)} ${fault}`;

/** Whether the run saw the whole project, and none of the selected connections carried traffic. */
const isOnlyReachedByLinks = ({ rows, end, unobserved = [] }: ResilienceReport): boolean =>
  end !== 'stopped' && unobserved.length === 0 && rows.every(({ traffic }) => traffic !== undefined && isIdle(traffic));

const cellOf = (report: ResilienceReport, key: string, fault: FaultName) =>
  checksOf(report).find(
    ({ edge, cell }) =>
      cell.fault === fault && normalizeEdge(isService(edge) ? edge.from : connectionKey(edge)) === normalizeEdge(key),
  )?.cell;

/** If the entry has a weak spot that this run does not show: those of its requests that were not sent again. */
function lostRequests(report: ResilienceReport, key: string, fault: FaultName, entry: Entry): string[] {
  const cell = cellOf(report, key, fault);
  if (cell === undefined || entry.weaknesses.every((kind) => cell.weaknesses.some((one) => one.kind === kind)))
    return [];
  return (entry.requests ?? []).filter((request) => !requestsOf(cell).includes(request));
}

/** Removes from the baseline what fewer requests can make worse without any change to the project. */
function withoutAggregates(baseline: Baseline, report: ResilienceReport): Baseline {
  const relax = (key: string, fault: FaultName, entry: Entry | undefined): Entry | undefined => {
    const cell = cellOf(report, key, fault);
    if (cell === undefined || entry === undefined || entry.requests?.join() === requestsOf(cell).join()) return entry;
    // A link's weak spot, such as a crash, may have hidden any other. A health check lies only if *most* requests fail.
    const mayHaveHidden = lostRequests(report, key, fault, entry).length > 0;
    const unknown = mayHaveHidden ? cell.weaknesses.map(({ kind }) => kind) : ['health-check-lies'];
    // The timeout is a median over all calls, and fewer requests take longer to use up a pool's dead connections.
    return { ...entry, weaknesses: [...entry.weaknesses, ...unknown], givesUpAfterMs: null, recoveredMs: null };
  };
  const relaxAll = (entries: Entries = {}): Entries =>
    Object.fromEntries(
      Object.entries(entries).map(([key, faults]) => [
        key,
        Object.fromEntries(FAULT_NAMES.map((fault) => [fault, relax(key, fault, faults[fault])])),
      ]),
    );
  return { ...baseline, connections: relaxAll(baseline.connections), services: relaxAll(baseline.services) };
}
