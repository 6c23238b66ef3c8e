/**
 * Counts a caller's *overdue* calls: those that still wait at the end of a fault, for longer than any common timeout. Pure.
 *
 * An overdue call alone does not prove a missing timeout, because some clients time out but leave the socket open. The
 * caller's own inbound (upstream) requests tell the two apart: a blocked caller does not respond to them.
 */
import type { ObservedRequest } from '../compose/requests.ts';
import { elapsedMs, isInFlightAt, type Evidence } from './evidence.ts';
import { callsDuringFault, isBackgroundConnection, upstreamRequestsOf } from './upstream.ts';

/** A call that has waited this long is overdue. The value is just above 30 s, the longest common client timeout. */
export const OVERDUE_AFTER_MS = 33_000;

export type OverdueCalls = {
  /** Calls made for an inbound request that is also still without a response: the caller is blocked. */
  blocking: number;
  /** Calls whose inbound request already has a response: the caller moved on, and only left the socket open. */
  abandoned: number;
  /**
   * Calls not made for any inbound request, such as those of a queue worker. The traffic does not show whether the
   * caller is blocked.
   */
  background: number;
};

export function countOverdueCalls(evidence: Evidence): OverdueCalls {
  const { endMs } = evidence.during;
  const gotNoResponse = (request: ObservedRequest): boolean =>
    isInFlightAt(request, endMs) || request.outcome === 'gave-up';
  const counts = { blocking: 0, abandoned: 0, background: 0 };
  for (const call of callsDuringFault(evidence)) {
    if (!isInFlightAt(call, endMs) || elapsedMs(call, endMs) < OVERDUE_AFTER_MS) continue;
    const upstream = upstreamRequestsOf(call, evidence);
    if (upstream.some(gotNoResponse)) counts.blocking += 1;
    // An inbound request that completed while a background job was waiting does not show that the job moved on.
    else if (upstream.length === 0 || isBackgroundConnection(evidence)) counts.background += 1;
    else counts.abandoned += 1;
  }
  return counts;
}
