/**
 * Relates the calls on the connection under test to the caller's own inbound requests. Pure.
 *
 * In `browser → web → db`, with the fault on `web → db`, web is the *caller* and each of its queries is a *call*. The
 * *upstream requests* of a call are the browser's requests that web was serving when it made the call.
 */
import type { ObservedRequest } from '../compose/requests.ts';
import { hasFailedBy, inFlightIn, isInFlightAt, isOnEdge, startedMs, type Evidence } from './evidence.ts';

/**
 * Returns the calls that were in flight on the connection during the fault. Calls that began before the fault are
 * included, because a caller may be stuck in such a call and make no other. Long polls are included only if they fail,
 * because waiting is normal for them.
 */
export const callsDuringFault = ({ edge, during, requests, longPolls }: Evidence): ObservedRequest[] =>
  inFlightIn(requests, during).filter(
    (call) => isOnEdge(edge, call) && (longPolls?.has(call.command) !== true || hasFailedBy(call, during.endMs)),
  );

/** Whether the caller uses the connection only for work that it starts itself, such as a scheduled job. */
export const isBackgroundConnection = ({ edge, origins }: Evidence): boolean =>
  origins.length > 0 && origins.every(({ from }) => from === edge.from);

export const upstreamRequestsOf = (call: ObservedRequest, { edge, requests }: Evidence): ObservedRequest[] =>
  requests.filter(
    (request) =>
      request.to === edge.from && startedMs(request) <= startedMs(call) && isInFlightAt(request, startedMs(call)),
  );
