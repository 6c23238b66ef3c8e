/** Finds what can differ between two runs of an unchanged project, so that a baseline allows for it. Pure. */
import { hasFailed } from '../../project/requests.ts';
import type { TimeRange, Timeline } from '../recording/timeline.ts';
import { hasResponse, isHousekeeping, nameOf } from './calls.ts';
import type { CheckFacts } from './check-facts.ts';
import { isFailing, type OperationResult } from './operations.ts';
import type { Usage } from './usage.ts';
import { isWriteRequest } from './writes.ts';

/** Later requests may skip the call because a circuit breaker has opened. */
const FIRST_REQUESTS = 5;
/** One call may be linked to the wrong request. */
const MIN_CALLING_REQUESTS = 2;
const FINAL_MS = 10_000;

/**
 * The check's operations, with `isCached` on the reads that worked without a call while a write failed. Nothing
 * invalidates a cache then, so such a read works or fails by what the cache held when the fault began.
 */
export function withCachedReads(facts: CheckFacts): OperationResult[] {
  const results = facts.operations.map(({ result }) => result);
  if (!results.some((one) => isWriteRequest(one.name) && isFailing(one))) return results;
  return results.map((result) =>
    !isWriteRequest(result.name) && !isFailing(result) && skipsCalls(facts, result.name)
      ? { ...result, isCached: true }
      : result,
  );
}

function skipsCalls(facts: CheckFacts, name: string): boolean {
  const first = facts.requests
    .filter((request) => nameOf(request) === name && request.startMs >= facts.during.startMs)
    .slice(0, FIRST_REQUESTS);
  const calls = facts.calls.filter(({ startMs }) => first.some(({ endMs }) => startMs <= (endMs ?? Infinity)));
  const parents = new Set([...facts.link(calls).values()].map(({ parent }) => parent));
  const calling = first.filter((request) => parents.has(request));
  return calling.length < Math.min(first.length, MIN_CALLING_REQUESTS);
}

/**
 * The calls per request at the end of a run that restarted the caller; null otherwise. A restart can change them for
 * good, for example by emptying a local cache in front of a shared one, and the next run begins in that state.
 */
export function callsAfterRestart(timeline: Timeline, usage: Usage, run: TimeRange): number | null {
  const startedMs = timeline.startedMs(usage.from);
  if (startedMs < run.startMs) return null;
  const served = timeline
    .inbound(usage.from, { ...run, startMs: Math.max(startedMs, run.endMs - FINAL_MS) })
    .filter((request) => usage.parents.has(nameOf(request)) && hasResponse(request) && !hasFailed(request));
  // The first half may still be warming up.
  const warm = served.slice(Math.floor(served.length / 2));
  const [first, last] = [warm[0], warm.at(-1)];
  if (first === undefined || last === undefined) return null;
  const calls = timeline
    .calls(usage, { startMs: first.startMs, endMs: last.endMs ?? run.endMs })
    .filter((call) => !isHousekeeping(call) && usage.roles.get(nameOf(call)) !== 'background');
  return calls.length / warm.length;
}
