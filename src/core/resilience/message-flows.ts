/**
 * Evaluates traffic without responses: publishes, deliveries to consumers, subscriptions, event streams and WebSockets.
 * There is no latency or status to compare, so the questions are whether messages keep flowing during a fault, and
 * whether they flow again after it. Pure.
 */
import { hasFailed } from '../compose/requests.ts';
import type { Assessment } from './check.ts';
import { isOnEdge, startedIn, startedMs, type Evidence, type MessageBatch, type TimeRange } from './evidence.ts';
import { message, type ResilienceMessage } from './messages.ts';
import { phrases } from './phrases.ts';
import { isRare, nextRequestWithinMs, type Flow } from './traffic-pattern.ts';

/**
 * Messages within this time after a fault begins or ends are ignored. Just after it begins, a message may have been
 * sent earlier and counted late. Just after it ends, a message that the fault held back may be going to a socket that
 * has since closed.
 */
const TRANSITION_MS = 1_500;
/** Minimum number of missing messages to report. A smaller shortfall may be due to error in the measured rate. */
const MIN_MISSING = 3;
/** A consumer is expected to receive a message within this time after its producers resume. */
const DELIVERY_MS = 5_000;

/** Extra wait before a connection counts as unused, so that a call made at the last moment has time to be reported. */
const UNUSED_MARGIN_MS = 2_000;

const batchesIn = ({ messages }: Evidence, { startMs, endMs }: TimeRange): MessageBatch[] =>
  messages.filter(({ atMs }) => atMs >= startMs && atMs <= endMs);

const flowIn = (evidence: Evidence, flow: Flow, range: TimeRange): MessageBatch[] =>
  batchesIn(evidence, range).filter((batch) => batch.flow === flow && isOnEdge(evidence.edge, batch));

const afterTransition = ({ startMs, endMs }: TimeRange): TimeRange => ({ startMs: startMs + TRANSITION_MS, endMs });

/**
 * Returns the direction of messages that the check evaluates: `pushed` (callee to caller) if there are any, otherwise
 * `sent`. A consumer is thus evaluated by its deliveries rather than its acknowledgements.
 */
const mainFlow = ({ traffic }: Evidence): Flow => (traffic.flows.includes('pushed') ? 'pushed' : 'sent');

/**
 * Whether messages still flowed near the end of the fault. Earlier messages are not enough, because they may only have
 * filled a buffer.
 */
export function flowsDuringFault(evidence: Evidence): boolean {
  const { during, traffic } = evidence;
  const { startMs, endMs } = afterTransition(during);
  const lastPartMs = isRare(traffic) ? Infinity : TRANSITION_MS + 2 * (traffic.intervalMs ?? 0);
  return flowIn(evidence, mainFlow(evidence), { startMs: Math.max(startMs, endMs - lastPartMs), endMs }).length > 0;
}

/**
 * Time from the end of the fault to the first message in the direction `flow`. Null until the recovery is confirmed by
 * messages that arrive at least `TRANSITION_MS` after the fault ends.
 */
export function resumedAfterMs(evidence: Evidence, flow: Flow): number | null {
  const { after, traffic } = evidence;
  const confirmations = flowIn(evidence, flow, afterTransition(after)).length;
  if (confirmations < (isRare(traffic) ? 1 : 2)) return null;
  return Math.min(...flowIn(evidence, flow, after).map(({ atMs }) => atMs)) - after.startMs;
}

/**
 * Assesses a fault by whether the connection's messages kept flowing. Stopped messages are expected during a fault, so
 * they are not a weak spot.
 */
export function assessMessages(evidence: Evidence): Assessment {
  return flowsDuringFault(evidence)
    ? { impact: 'fine', observations: [message('resilience.said.messages-continue')], findings: [] }
    : { impact: 'broken', observations: [message('resilience.said.messages-stop')], findings: [] };
}

/**
 * Reports how many messages a producer failed to send since the fault began, compared with its normal rate. Missing
 * messages mean that the producer drops or skips them during an outage. Pushed messages are not compared, because taps
 * count them by packet, and one packet can carry several messages of a backlog.
 */
export function describeMissingMessages(evidence: Evidence): ResilienceMessage[] {
  const { before, during, after, traffic } = evidence;
  if (isRare(traffic) || mainFlow(evidence) === 'pushed') return [];
  const countIn = (range: TimeRange): number =>
    flowIn(evidence, mainFlow(evidence), range).reduce((sum, { count }) => sum + count, 0);
  const expected = (countIn(before) * (after.endMs - during.startMs)) / (before.endMs - before.startMs);
  const missing = Math.round(expected - countIn({ startMs: during.startMs, endMs: after.endMs }));
  // Report a shortfall only if at least a third of the expected messages are missing. The normal rate is measured over
  // just a few seconds, so a smaller shortfall may be measurement error.
  const isShort = missing >= MIN_MISSING && missing >= expected / 3;
  return isShort ? [message('resilience.said.messages-missing', { count: missing })] : [];
}

/**
 * Whether the caller consumes from a broker whose producers have sent nothing since the fault. The caller then has
 * nothing to consume, so its lack of traffic is not a weak spot.
 */
export function hasIdleProducers(evidence: Evidence): boolean {
  const { edge, before, after, requests } = evidence;
  const isProducingTo = (broker: string, range: TimeRange): boolean =>
    [
      ...batchesIn(evidence, range).filter(({ flow }) => flow === 'sent'),
      ...startedIn(requests, range).filter((request) => !hasFailed(request)),
    ].some(({ from, to }) => to === broker && from !== edge.from);
  const deliveries = batchesIn(evidence, before).filter(({ flow, from }) => flow === 'pushed' && from === edge.from);
  const earlyEnough = { startMs: after.startMs, endMs: after.endMs - DELIVERY_MS };
  return [...new Set(deliveries.map(({ to }) => to))].some(
    (broker) => isProducingTo(broker, before) && !isProducingTo(broker, earlyEnough),
  );
}

/** Time of the first message or request on the connection during the fault; null if there was none. */
export function firstMessageMs(evidence: Evidence): number | null {
  const { edge, during, requests } = evidence;
  const timesMs = [
    ...batchesIn(evidence, during).flatMap((batch) => (isOnEdge(edge, batch) ? batch.atMs : [])),
    ...startedIn(requests, during).flatMap((request) => (isOnEdge(edge, request) ? startedMs(request) : [])),
  ];
  return timesMs.length === 0 ? null : timesMs.reduce((a, b) => Math.min(a, b));
}

/**
 * Whether a connection with rare traffic has been unused for longer than its normal request interval. If so, there is
 * no point in waiting longer.
 */
export const hasStayedUnused = (evidence: Evidence): boolean =>
  isRare(evidence.traffic) &&
  firstMessageMs(evidence) === null &&
  evidence.during.endMs - evidence.during.startMs > nextRequestWithinMs(evidence.traffic) + UNUSED_MARGIN_MS;

/**
 * Returns why a check of one-way messages is inconclusive, or null if there is enough evidence. There must have been
 * messages before the fault. With rare traffic, there must also have been one during the fault.
 */
export function missingMessageEvidence(evidence: Evidence): ResilienceMessage | null {
  const { before, traffic } = evidence;
  const wasFlowing = flowIn(evidence, mainFlow(evidence), before).length > 0;
  // If messages are normally frequent, silence during the fault shows that the fault had an effect. With rare traffic,
  // there may just have been nothing to send.
  const wasExposed = firstMessageMs(evidence) !== null || !isRare(traffic);
  return wasFlowing && wasExposed ? null : phrases.connectionUnused;
}
