/** Pure functions that derive the content of the Resilience page from a report and the running project. */
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import type { Cell } from '#core/compose/resilience/claims/cell.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import { connectionKey, type ServiceEdge } from '#core/compose/resilience/edge.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { fixed, formatMs } from '#core/shared/format.ts';
import { resilienceTexts } from '#core/compose/resilience/texts/texts.ts';
import { t, type MessageKey } from '../messages/i18n.ts';

/** A port from here up is a client's: the capture missed the start of an inbound connection. */
const FIRST_EPHEMERAL_PORT = 32_768;

type Node = Pick<NodeSnapshot, 'node' | 'service'>;

/** The service of a container. Any other name is returned as it is. */
export const serviceIn = (nodes: readonly Node[], name: string): string =>
  nodes.find(({ node }) => node === name)?.service?.service || name;

/** The connections between services that a run would test. All replicas of a service count as one. */
export function connectionsOf<Edge extends ServiceEdge>(edges: readonly Edge[], nodes: readonly Node[]): Edge[] {
  const internal = edges
    .map((edge) => ({ ...edge, from: serviceIn(nodes, edge.from), to: serviceIn(nodes, edge.to) }))
    .filter(({ from, to }) => from !== OUTSIDE && to !== OUTSIDE && from !== to)
    .toSorted((a, b) => connectionKey(a).localeCompare(connectionKey(b), 'en'));
  return [...new Map(internal.map((edge) => [connectionKey(edge), edge])).values()];
}

/** The connections that leave the project, such as `api → (outside):443`. A run tests only those that are named. */
export function thirdPartiesOf(connections: readonly ServiceEdge[], nodes: readonly Node[]): string[] {
  const leaving = connections.filter(({ to, port }) => to === OUTSIDE && port < FIRST_EPHEMERAL_PORT);
  return [...new Set(leaving.map((edge) => connectionKey({ ...edge, from: serviceIn(nodes, edge.from) })))].toSorted();
}

/** The requests of a report as text for the input; null if one has parts that a report does not store. */
export function requestsOf(report: Pick<ResilienceReport, 'requests'> | null): string | null {
  const checks = report?.requests ?? [];
  const isWhole = checks.every(({ request, isRedacted }) => !isRedacted && request.startsWith('GET '));
  return isWhole ? checks.map(({ request }) => request).join('\n') : null;
}

/** A report brings its own texts; any other key is one of the window. */
export const translate = ({ text, values }: ResilienceMessage): string =>
  t(resilienceTexts[text] ?? (text as MessageKey), values);

/** Whether a report note warns about one of the requests that the user entered. */
export const isAboutRequests = ({ text }: ResilienceMessage): boolean =>
  /^resilience\.(?:preflight\.|note\.unreached$|audit\.(?:unmarked|not-found|no-destination|uneven|not-read)$)/.test(
    text,
  );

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
