/**
 * Detects retry storms: many retries without backoff. Pure.
 *
 * - For a caller that serves inbound requests, a storm is many attempts per call with short gaps between them. The
 *   inbound requests must also end too soon to include a backoff.
 * - For a caller with too few inbound requests, such as a worker, attempts cannot be counted (`attempts` is null). A
 *   storm is then a series of failed calls that follow each other almost at once.
 */
import { hasFailed, type ObservedRequest } from '../compose/requests.ts';
import type { Finding } from './check.ts';
import {
  elapsedMs,
  endedMs,
  inFlightIn,
  isOnEdge,
  startedIn,
  startedMs,
  type Evidence,
  type TimeRange,
} from './evidence.ts';
import { message } from './messages.ts';
import { hitDeadConnection, type CallerTiming } from './timeouts.ts';

/**
 * Clients with a retry limit usually make at most this many attempts per request. More attempts suggest unlimited
 * retries.
 */
const MAX_ATTEMPTS = 5;
/** Fewer attempts per second than this cannot flood a service, however they are spaced. */
const MIN_STORM_PER_S = 5;
/** Minimum acceptable backoff between attempts. A shorter one floods a recovering service. */
const MIN_BACKOFF_MS = 100;
/**
 * A series of retries is a tight loop if every gap is below `LOOP_GAP_MAX_MS` and at least one is below
 * `LOOP_GAP_SHORTEST_MS`. Two limits are needed because a busy machine stretches some of the gaps.
 */
const LOOP_GAP_MAX_MS = 250;
const LOOP_GAP_SHORTEST_MS = 50;
/** A worker is examined for a tight retry loop only if its call rate exceeds this multiple of its normal rate. */
const MAX_RATE_FACTOR = 1.5;
/**
 * Backoff is checked over several time windows that all start when the fault begins. These values are the window
 * lengths, as fractions of the fault's duration. Short windows are needed because a retry storm is clearest at the
 * start, before it saturates the caller's CPU.
 */
const WINDOW_FRACTIONS = [1 / 16, 1 / 8, 1 / 4, 1 / 2, 1];

export function findRetryStorm(evidence: Evidence, { attempts, backoffMs, callsPerS: perS }: CallerTiming): Finding[] {
  const { edge } = evidence;
  if (perS < MIN_STORM_PER_S) return [];
  const isStorm =
    attempts === null
      ? retriesInTightLoop(evidence, perS)
      : attempts > MAX_ATTEMPTS && (backoffMs ?? 0) < MIN_BACKOFF_MS && !hasTimeForBackoff(evidence);
  if (!isStorm) return [];
  return [
    { kind: 'retry-storm', description: message('resilience.weak.retry-storm', { ...edge, perS: Math.round(perS) }) },
  ];
}

/**
 * Whether the caller seems to back off before each retry. Any extra time that inbound requests spend in the caller
 * during the fault is assumed to be backoff. The gaps between attempts cannot be used, because requests run
 * concurrently: ten requests that each back off for 500 ms produce an attempt every 50 ms.
 */
function hasTimeForBackoff({ edge, before, during, requests }: Evidence): boolean {
  const calls = requests.filter((request) => isOnEdge(edge, request));
  const upstream = requests.filter(({ to }) => to === edge.from);
  const callsPerRequest = startedIn(calls, before).length / startedIn(upstream, before).length;
  // Time that inbound requests spend in the caller itself, excluding their calls on this connection.
  const selfTimeMs = (range: TimeRange): number => totalInFlightMs(upstream, range) - totalInFlightMs(calls, range);
  const normalSelfTimeRatio = selfTimeMs(before) / (before.endMs - before.startMs);
  return WINDOW_FRACTIONS.every((fraction) => {
    const lengthMs = fraction * (during.endMs - during.startMs);
    const span = { startMs: during.startMs, endMs: during.startMs + lengthMs };
    // Retries are the calls in this window minus the calls that its inbound requests would normally cause. A few
    // retries are harmless. With more, estimate the backoff as the extra time spent in the caller, divided by the
    // number of retries.
    const retries = startedIn(calls, span).length - callsPerRequest * startedIn(upstream, span).length;
    return retries <= MAX_ATTEMPTS || (selfTimeMs(span) - normalSelfTimeRatio * lengthMs) / retries >= MIN_BACKOFF_MS;
  });
}

const totalInFlightMs = (requests: readonly ObservedRequest[], range: TimeRange): number =>
  inFlightIn(requests, range).reduce(
    (sum, request) => sum + elapsedMs(request, range.endMs) - elapsedMs(request, range.startMs),
    0,
  );

/**
 * Whether the caller retries failed calls much sooner than it normally repeats them. Used for callers without enough
 * inbound requests to count attempts, such as workers.
 */
function retriesInTightLoop({ edge, before, during, requests }: Evidence, perS: number): boolean {
  const callsIn = (range: TimeRange): ObservedRequest[] =>
    startedIn(requests, range).filter((request) => isOnEdge(edge, request) && !hitDeadConnection(request));
  const normalPerS = (callsIn(before).length * 1_000) / Math.max(1, before.endMs - before.startMs);
  if (perS <= MAX_RATE_FACTOR * normalPerS) return false;
  // In a tight retry loop, each gap is also shorter than half of the normal interval between calls (1,000 ms /
  // `normalPerS`).
  const maxGapMs = Math.min(LOOP_GAP_MAX_MS, 500 / Math.max(1, normalPerS));
  const calls = callsIn(during).toSorted((a, b) => startedMs(a) - startedMs(b));
  // `streak` counts consecutive calls that each began within `maxGapMs` after the previous call failed.
  let streak = 0;
  let shortestGapMs = Infinity;
  for (const [index, call] of calls.entries()) {
    const previous = calls[index - 1];
    const gapMs = previous !== undefined && hasFailed(previous) ? startedMs(call) - (endedMs(previous) ?? 0) : Infinity;
    streak = gapMs < maxGapMs ? streak + 1 : 0;
    shortestGapMs = streak === 0 ? Infinity : Math.min(shortestGapMs, gapMs);
    if (streak > MAX_ATTEMPTS && shortestGapMs < LOOP_GAP_SHORTEST_MS) return true;
  }
  return false;
}
