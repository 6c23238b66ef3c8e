/** Links a service's calls to the requests that it was serving, with the linker of request tracing. Pure. */
import { hasFailed } from '../../project/requests.ts';
import type { Call as TracedCall } from '../../requests/call.ts';
import { linkCalls } from '../../requests/link-calls.ts';
import type { Call } from '../recording/events.ts';
import { indexAt } from '../recording/timeline.ts';
import { nameOf } from './calls.ts';

/** Only this many calls are linked at once, which bounds the time that a retry storm or a busy service costs. */
export const LINKED_CALLS_MAX = 1_500;

/** The request during which a call was made. It is only a candidate unless the call's role allows a parent. */
export type Link = { parent: Call; isTraced: boolean };

/** Both lists come from the service's own tap, so their times are on one clock. */
export function linkService(inbound: readonly Call[], outbound: readonly Call[], nowMs: number): Map<Call, Link> {
  if (inbound.length === 0) return new Map();
  const calls = [...inbound, ...outbound];
  const traced = calls.map((call, id): TracedCall => {
    const { startMs, protocol, outcome, trace, isW3cTrace } = call;
    const endMs = outcome === 'sent' ? startMs : Math.min(call.endMs ?? nowMs, nowMs);
    return {
      id,
      ...(id < inbound.length ? { from: 'client', to: 'service' } : { from: 'service', to: 'callee' }),
      kind: `${call.to} ${nameOf(call)}`,
      sentMs: startMs,
      receivedMs: startMs,
      readyMs: startMs,
      returnedMs: endMs,
      repliedMs: endMs,
      trace: trace === undefined ? null : String(trace),
      ...(isW3cTrace && { isW3cTrace }),
      protocol,
      hasFailed: hasFailed(call),
      isWaiting: endMs === nowMs,
    };
  });
  const enclosing = ({ startMs, endMs }: Call): Call | undefined =>
    inbound
      .slice(0, indexAt(inbound, startMs))
      .findLast((request) => (request.endMs ?? Infinity) >= (endMs ?? startMs));
  const links = new Map<Call, Link>();
  for (const { call, parent, certainty } of linkCalls(traced)) {
    const child = calls[call];
    if (child === undefined || call < inbound.length) continue;
    // The linker leaves a call that fits no request well without a parent. That does not make it background work.
    const request = calls[parent ?? -1] ?? (certainty === 'doubtful' ? enclosing(child) : undefined);
    if (request !== undefined) links.set(child, { parent: request, isTraced: certainty === 'read' });
  }
  return links;
}

/** The two ends' times of one request differ by less than this. */
const TWIN_WINDOW_MS = 1_000;

/** Returns a function that finds a request among `others`, which the other end of its connection reported. */
export function twinsIn(others: readonly Call[]): (call: Call) => Call | undefined {
  const keyOf = ({ from, port, callerPort, command }: Call): string => `${from} ${callerPort} ${port} ${command}`;
  const byConnection = Map.groupBy(others, keyOf);
  return (call) => {
    const candidates = byConnection.get(keyOf(call)) ?? [];
    const index = indexAt(candidates, call.startMs);
    const distanceMs = (other: Call): number => Math.abs(other.startMs - call.startMs);
    return candidates
      .slice(Math.max(0, index - 1), index + 1)
      .filter((other) => distanceMs(other) < TWIN_WINDOW_MS)
      .toSorted((a, b) => distanceMs(a) - distanceMs(b))[0];
  };
}
