/** Measures how a caller behaves while a connection is faulty: its timeout, its attempts and its backoff. Pure. */
import { median } from '../../../shared/statistics.ts';
import type { Call } from '../recording/events.ts';
import { elapsedMs, hasFailedBy, isHousekeeping, isLogin, maxOf, nameOf } from './calls.ts';
import type { CheckFacts } from './check-facts.ts';
import { typicalCount } from './usage.ts';

/** Stored as `patience`. */
export type CallerTiming = {
  /** Number of calls that were in flight during the fault. */
  requests: number;
  /** The caller's timeout; null if no call timed out. */
  givesUpAfterMs: number | null;
  /** Logins count only if there was no other call: one that never ends would hide what the queries do. */
  longestWaitMs: number;
  /** Mean number of attempts per call; null for a caller without inbound requests. */
  attempts: number | null;
  /** Median time from a failed call to the next call. */
  pauseMs: number | null;
  /** The longest such time. Missing from reports that earlier releases stored. */
  longestPauseMs?: number;
  /** New calls per second. */
  perS: number;
};

/** Calls that end within this time of each other were closed together, by one timeout or by the caller's exit. */
const TOGETHER_MS = 25;

/** A call on a pooled connection that turned out to be dead is no attempt: clients try the rest of their pool at once. */
export const isAttempt = ({ outcome }: Call): boolean => outcome !== 'reset';

/** The calls whose own timeout ended them. One that expires often closes younger calls too, which are left out. */
export function timedOutCalls({ calls, during, exits }: CheckFacts): Call[] {
  const closed = calls.filter((call) => call.outcome === 'gave-up' && hasFailedBy(call, during.endMs));
  // A driver's handshakes and probes have timeouts of their own.
  const hasRealCalls = calls.some((call) => !isHousekeeping(call));
  const byEnd = closed
    .filter((call) => !(hasRealCalls && isHousekeeping(call)))
    .toSorted((a, b) => (a.endMs ?? 0) - (b.endMs ?? 0));
  const oldest: Call[] = [];
  for (const call of byEnd) {
    const previous = oldest.at(-1);
    const isAtExit = exits.some(({ atMs }) => Math.abs(atMs - (call.endMs ?? 0)) < 1_000);
    const gapMs = (call.endMs ?? 0) - (previous?.endMs ?? -Infinity);
    if (previous === undefined || gapMs > (isAtExit ? 1_000 : TOGETHER_MS)) oldest.push(call);
    else if (call.startMs < previous.startMs) oldest[oldest.length - 1] = call;
  }
  return oldest;
}

/** The time from each failed call to the start of the next one. `calls` is sorted by start. */
export function backoffsMs(calls: readonly Call[], untilMs: number): number[] {
  return calls.flatMap((call, index) => {
    const gapMs = (calls[index + 1]?.startMs ?? -Infinity) - (call.endMs ?? Infinity);
    return hasFailedBy(call, untilMs) && gapMs >= 0 ? gapMs : [];
  });
}

/** Null if the caller made no call during the fault. */
export function callerTiming(facts: CheckFacts): CallerTiming | null {
  const { calls, during, requests, usage } = facts;
  if (calls.length === 0) return null;
  const attempts = calls.filter((call) => call.startMs >= during.startMs && isAttempt(call));
  const forRequests = attempts.filter((call) => facts.roleOf(call) !== 'background' && !isHousekeeping(call));
  const queries = calls.filter((call) => !isLogin(call));
  const begun = requests.filter(({ startMs }) => startMs >= during.startMs);
  const expected = [...Map.groupBy(begun, nameOf)].reduce(
    (sum, [name, { length }]) => sum + length * typicalCount(usage.parents.get(name)),
    0,
  );
  return {
    requests: calls.length,
    givesUpAfterMs: median(timedOutCalls(facts).map((call) => elapsedMs(call))),
    longestWaitMs: maxOf(
      (queries.length > 0 ? queries : calls).map((call) => elapsedMs(call, during.endMs)),
      (facts.fault === 'hung' && facts.earlierWait?.waitMs) || 0,
    ),
    attempts: expected === 0 ? null : forRequests.length / expected,
    pauseMs: median(backoffsMs(attempts, during.endMs)),
    longestPauseMs: maxOf(backoffsMs(attempts, during.endMs)),
    perS: (attempts.length * 1_000) / Math.max(1, facts.faultMs),
  };
}
