/**
 * Recognizes calls that the caller closed (outcome `gave-up`) too late to count as a working timeout. Pure.
 *
 * There are two cases:
 * 1. The call outlasted its upstream requests: the caller's own clients had given up long before.
 * 2. The call was closed only because the application server killed the stuck process that made it.
 */
import type { ObservedRequest } from '../compose/requests.ts';
import { median } from '../statistics.ts';
import { elapsedMs, endedMs, type Evidence } from './evidence.ts';
import { callsDuringFault, upstreamRequestsOf } from './upstream.ts';

/** A call outlasts an upstream request if it waited at least this much longer. */
const OUTLAST_MARGIN_MS = 5_000;
/**
 * A call that waited this long may have ended because its process was killed. Application servers such as gunicorn kill
 * a process that has been unresponsive for 30 s. This limit is a little lower, because the server's timer can start a
 * few seconds before the call.
 */
const MIN_WAIT_BEFORE_KILL_MS = 26_000;
/** All sockets of a killed process close within this time of each other. */
const CLOSE_WINDOW_MS = 500;

export const endedTooLate = (call: ObservedRequest, evidence: Evidence): boolean =>
  call.outcome === 'gave-up' &&
  call.endedUs !== null &&
  (outlastsUpstream(call, evidence) || endedByProcessKill(call, evidence));

/**
 * Counts the calls that ended too late. If the caller has a timeout, calls that ended at about that timeout are not
 * counted: the timeout worked, and only their clients were impatient.
 */
export function countLateCalls(evidence: Evidence, timeoutMs: number | null): number {
  const minWaitMs = timeoutMs === null ? 0 : timeoutMs + OUTLAST_MARGIN_MS;
  return callsDuringFault(evidence).filter(
    (call) => endedTooLate(call, evidence) && elapsedMs(call, evidence.during.endMs) >= minWaitMs,
  ).length;
}

/** Whether every client that was waiting on this call gave up long before the call ended. */
function outlastsUpstream(call: ObservedRequest, evidence: Evidence): boolean {
  const upstream = upstreamRequestsOf(call, evidence);
  const waitMs = (request: ObservedRequest): number => elapsedMs(request, evidence.during.endMs);
  return (
    upstream.length > 0 &&
    upstream.every((request) => request.outcome === 'gave-up' && waitMs(call) - waitMs(request) >= OUTLAST_MARGIN_MS)
  );
}

/**
 * Whether the call was closed because its process was killed. A kill closes all sockets of the process, so this looks
 * for an upstream request that was reset before the call closed, or just after.
 */
function endedByProcessKill(call: ObservedRequest, evidence: Evidence): boolean {
  const closedMs = endedMs(call);
  if (closedMs === null || elapsedMs(call, evidence.during.endMs) < MIN_WAIT_BEFORE_KILL_MS) return false;
  return upstreamRequestsOf(call, evidence).some(
    (request) => request.outcome === 'reset' && (endedMs(request) ?? Infinity) - closedMs < CLOSE_WINDOW_MS,
  );
}

/**
 * Estimates the timeout of the caller's own clients. Uses the median wait of the clients that timed out long before the
 * caller did. Null if there were no such clients.
 */
export function upstreamTimeoutMs(evidence: Evidence): number | null {
  const upstream = callsDuringFault(evidence)
    .filter((call) => call.outcome === 'gave-up' && outlastsUpstream(call, evidence))
    .flatMap((call) => upstreamRequestsOf(call, evidence));
  return median(upstream.map((request) => elapsedMs(request, evidence.during.endMs)));
}
