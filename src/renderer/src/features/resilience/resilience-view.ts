/** Pure functions that derive the content of the Resilience page from a report and the running project. */
import type { EdgeCount } from '#protocol/stream.ts';
import type { NodeSnapshot } from '#core/state/cluster-snapshot.ts';
import { OUTSIDE } from '#core/compose/traffic.ts';
import type { Cell } from '#core/resilience/report/cell.ts';
import type { FaultName } from '#core/resilience/recording/events.ts';
import type { ResilienceMessage } from '#core/resilience/message.ts';
import { FAULTS } from '#core/resilience/planning/faults.ts';
import { OBSERVED_MS } from '#core/resilience/planning/progress.ts';
import { edgeText } from '#core/resilience/edge.ts';
import { type ResilienceReport, type ConnectionRow, type Untested } from '#core/resilience/report/report.ts';
import { fixed, formatMs } from '#core/format.ts';
import { t, type MessageKey } from '../../messages/i18n.ts';

/**
 * Returns the connections between services that a resilience run would test, such as `web → store`. All replicas of a
 * service count as one service.
 */
export function connectionsOf(
  edges: readonly Pick<EdgeCount, 'from' | 'to'>[],
  nodes: readonly Pick<NodeSnapshot, 'node' | 'service'>[],
): string[] {
  const services = new Map(nodes.map(({ node, service }) => [node, service?.service || node]));
  const pairs = edges.flatMap((edge) => {
    const [from, to] = [services.get(edge.from) ?? edge.from, services.get(edge.to) ?? edge.to];
    return from === OUTSIDE || to === OUTSIDE || from === to ? [] : edgeText({ from, to });
  });
  return [...new Set(pairs)].toSorted();
}

/**
 * A row of the connection table. `row` holds the results, and `untested` the reason why the report skipped the
 * connection. Both are null if the connection is not in the report.
 */
export type ShownRow = { edge: string; row: ConnectionRow | null; untested: Untested | null };

/**
 * Returns the table's rows, tested connections first. Untested connections to hosts outside the project are omitted,
 * because the user cannot select them. The report's summary lists them instead.
 */
export function shownRows(
  report: Pick<ResilienceReport, 'rows' | 'untested'> | null,
  connections: readonly string[],
): ShownRow[] {
  const { rows = [], untested = [] } = report ?? {};
  const listed = new Set([...rows, ...untested].map(edgeText));
  return [
    ...rows.map((row) => ({ edge: edgeText(row), row, untested: null })),
    ...untested.flatMap((entry) => (entry.to === OUTSIDE ? [] : { edge: edgeText(entry), row: null, untested: entry })),
    ...connections.flatMap((edge) => (listed.has(edge) ? [] : { edge, row: null, untested: null })),
  ];
}

/** Estimated duration of a resilience run, in minutes. */
export const reportMinutes = (connections: number, faults: readonly FaultName[]): number =>
  Math.max(
    1,
    Math.round((OBSERVED_MS + connections * faults.reduce((sum, fault) => sum + FAULTS[fault].typicalMs, 0)) / 60_000),
  );

/** The catalogue has every key of a report, but claims add theirs at run time, so the type checker cannot know that. */
export const translate = ({ text, values }: ResilienceMessage): string => t(text as MessageKey, values);

/**
 * Whether a report note concerns one of the requests that the user entered. The page shows these notes in the Requests
 * section.
 */
export const isAboutRequests = ({ text }: ResilienceMessage): boolean =>
  text.startsWith('resilience.preflight.') || text === 'resilience.note.unreached';

/**
 * Returns the caller's timeout, retry and recovery behaviour as label-value pairs. Omits values that this fault cannot
 * measure; for example, only a hung dependency reveals the timeout.
 */
export function callerBehaviourOf({ fault, patience, recoveredMs, weaknesses }: Cell): [name: string, value: string][] {
  if (patience === null || fault === 'slow') return [];
  // `givesUpAfterMs` is the timeout (null if none was seen), and `pauseMs` is the backoff.
  const { givesUpAfterMs, longestWaitMs, attempts, pauseMs } = patience;
  // Show "no recovery" only if the check found that weakness. A missing recovery time alone may just mean that the
  // caller has sent no requests since the fault.
  const noRecovery = weaknesses.some(({ kind }) => kind === 'no-recovery') ? t('resilience.no-recovery') : null;
  const timeoutText = (): string =>
    givesUpAfterMs === null ? t('resilience.no-timeout', { time: formatMs(longestWaitMs) }) : formatMs(givesUpAfterMs);
  // `attempts` is a mean, so below 1.5 it rounds to a single attempt. The backoff is then hidden, because `pauseMs` is
  // just the time until the next request.
  const doesNotRetry = attempts !== null && attempts < 1.5;
  const properties: [MessageKey, string | null][] = [
    ['resilience.timeout', fault === 'hung' ? timeoutText() : null],
    ['resilience.attempts', attempts === null ? null : fixed(attempts, 1)],
    ['resilience.pause', pauseMs === null || doesNotRetry ? null : formatMs(pauseMs)],
    ['resilience.recovery', recoveredMs === null ? noRecovery : formatMs(recoveredMs)],
  ];
  return properties.flatMap(([name, value]) => (value === null ? [] : [[t(name), value]]));
}
