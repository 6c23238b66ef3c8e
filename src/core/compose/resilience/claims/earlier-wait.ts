/** A proxy waits for an application whose database hangs. That shows the proxy's lack of a timeout before its own check. Pure. */
import { elapsedMs, maxOf, nameOf } from '../facts/calls.ts';
import type { CheckFacts, EarlierWait } from '../facts/check-facts.ts';
import { callsToEnd, openCalls } from '../facts/waiting-calls.ts';
import type { Call } from '../recording/events.ts';

/** A call that has waited this long has no timeout. The value is just above 30 s, the longest common one. */
export const OVERDUE_MS = 33_000;
/** How long a caller that is known to lack a timeout is watched while it waits. */
export const SHORT_WAIT_MS = 8_000;

const blockingCalls = (facts: CheckFacts): Call[] =>
  openCalls(facts, callsToEnd(facts)).flatMap(({ call, state }) => (state === 'blocking' ? call : []));

/**
 * The calls that were overdue in the hang of another connection. Null unless a slow callee and a hung one are the same to the
 * caller: heartbeats and probes tell them apart, and its own health check may fail only after a while.
 */
export function overdueUpstream(facts: CheckFacts): EarlierWait | null {
  const { usage, timeline, edge, during } = facts;
  const isBlind = /^(?:http|fastcgi)$/.test(usage.protocol) && ![...usage.roles.values()].includes('background');
  if (!isBlind || timeline.services.get(edge.from)?.hasHealthCheck) return null;
  const overdue = blockingCalls(facts).filter((call) => elapsedMs(call, during.endMs) >= OVERDUE_MS);
  const waitMs = maxOf(overdue.map((call) => elapsedMs(call, during.endMs)));
  return overdue.length > 0 ? { names: new Set(overdue.map(nameOf)), waitMs } : null;
}

/** A call that blocks a request now, and is of a kind that was overdue earlier. */
export function waitingAgain(facts: CheckFacts): Call | undefined {
  const { fault, earlierWait, during } = facts;
  if (fault !== 'hung' || earlierWait === undefined) return undefined;
  return blockingCalls(facts).find(
    (call) => earlierWait.names.has(nameOf(call)) && elapsedMs(call, during.endMs) >= SHORT_WAIT_MS,
  );
}
