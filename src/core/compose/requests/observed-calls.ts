/**
 * Each request is observed twice, at the caller and at the callee. This module merges the two reports into one call.
 * Pure.
 *
 * In a report, `askedUs` and `sentUs` are the times of the request's first and last byte, and `endedUs` is null while
 * it is in flight.
 */
import { hasFailed, type ObservedRequest } from '../project/requests.ts';
import type { Call } from './call.ts';

/** If their clocks agree, the caller's and the callee's timestamps of one request differ by less than this. */
const MATCH_WINDOW_MS = 1_000;

/**
 * Returns one call per request. One-way messages (outcome `sent`) are skipped.
 * @param untilMs when the requests in flight were last observed
 */
export function observedCalls(requests: readonly ObservedRequest[], untilMs = latestTimeMs(requests)): Call[] {
  const newest = new Map(requests.map((request) => [requestKey(request), request]));
  const withResponses = [...newest.values()].filter(({ outcome }) => outcome !== 'sent');
  const calls: Call[] = [];
  const add = (caller: ObservedRequest, callee: ObservedRequest) =>
    calls.push(callOf(calls.length, { caller, callee, untilMs }));
  for (const reports of Map.groupBy(withResponses, connectionOf).values()) {
    const [byCaller = [], byCallee = []] = (['caller', 'callee'] as const).map((end) =>
      withPacketPositions(reports.filter(({ seenBy }) => seenBy === end)),
    );
    // Pair the caller's reports with the callee's. If their clocks agree, match them by time. Otherwise match them by
    // position, since both ends see the requests in the same order.
    const isSameClock = byCaller.some((report) => byCallee.some((other) => isSameRequest(report, other)));
    const partners = byCaller.map((report, index) => {
      if (!isSameClock) return byCallee[index];
      const other = nearestTo(report, byCallee);
      // Pair two reports only if each is the other's nearest match, because either end may have missed a request.
      return other !== undefined && nearestTo(other, byCaller) === report ? other : undefined;
    });
    // If only one end reported a request, use that report for both ends.
    for (const [index, report] of byCaller.entries()) add(report.request, (partners[index] ?? report).request);
    const paired = new Set(partners);
    for (const report of byCallee) if (!paired.has(report)) add(report.request, report.request);
  }
  return calls;
}

const connectionOf = ({ from, callerPort, to, port }: ObservedRequest): string => `${from}:${callerPort}→${to}:${port}`;

/**
 * Identifies a request as seen from one end. A request in flight is reported repeatedly under the same key, and the
 * newest report counts.
 */
export const requestKey = (request: ObservedRequest): string =>
  `${request.seenBy} ${connectionOf(request)} ${request.askedUs}`;

/** A request with the time of its packet and its position within that packet. */
type PacketRequest = { request: ObservedRequest; packetUs: number; position: number };

/**
 * Sorts requests by time, and finds each request's position within its packet. One packet can hold several pipelined
 * requests. The packet capture sets their timestamps one microsecond apart.
 */
function withPacketPositions(requests: readonly ObservedRequest[]): PacketRequest[] {
  let [packetUs, lastUs] = [0, 0];
  return requests
    .toSorted((a, b) => a.askedUs - b.askedUs)
    .map((request) => {
      const { askedUs } = request;
      if (askedUs !== lastUs + 1) packetUs = askedUs;
      lastUs = askedUs;
      return { request, packetUs, position: askedUs - packetUs };
    });
}

const isSameRequest = (report: PacketRequest, other: PacketRequest): boolean =>
  other.request.command === report.request.command &&
  other.position === report.position &&
  Math.abs(other.packetUs - report.packetUs) < MATCH_WINDOW_MS * 1_000;

/** The matching request that is closest in time. `others` is sorted by time. */
function nearestTo(report: PacketRequest, others: readonly PacketRequest[]): PacketRequest | undefined {
  let nearest: PacketRequest | undefined;
  const distanceUs = ({ packetUs }: PacketRequest): number => Math.abs(packetUs - report.packetUs);
  for (const other of others) {
    if (other.packetUs > report.packetUs + MATCH_WINDOW_MS * 1_000) break;
    if (isSameRequest(report, other) && (nearest === undefined || distanceUs(other) < distanceUs(nearest)))
      nearest = other;
  }
  return nearest;
}

/** Whether the connection could not be established, so that no request was sent. */
const isFailedConnect = ({ outcome }: ObservedRequest): boolean => outcome === 'refused' || outcome === 'unanswered';

const latestTimeMs = (requests: readonly ObservedRequest[]): number =>
  requests.reduce((last, { sentUs, endedUs }) => Math.max(last, endedUs ?? sentUs), 0) / 1_000;

function callOf(
  id: number,
  { caller, callee, untilMs }: { caller: ObservedRequest; callee: ObservedRequest; untilMs: number },
): Call {
  const returnedMs = caller.endedUs === null ? untilMs : caller.endedUs / 1_000;
  const { trace, isW3cTrace } = caller.trace === null ? callee : caller;
  return {
    id,
    from: caller.from,
    to: caller.to,
    kind: caller.command ?? (isFailedConnect(caller) ? `connect :${caller.port}` : caller.protocol),
    ...(caller.statement !== undefined && { statement: caller.statement }),
    sentMs: caller.askedUs / 1_000,
    returnedMs,
    receivedMs: callee.askedUs / 1_000,
    readyMs: callee.sentUs / 1_000,
    repliedMs: callee.endedUs === null ? Math.max(returnedMs, callee.askedUs / 1_000) : callee.endedUs / 1_000,
    trace,
    ...(isW3cTrace && { isW3cTrace }),
    protocol: caller.protocol,
    hasFailed: hasFailed(caller),
    isWaiting: caller.outcome === 'waiting',
  };
}
