/** Claim: every request, and every job, either retries a failed call only a few times or backs off. */
import { median } from '../../../shared/statistics.ts';
import { edgeOf } from '../edge.ts';
import { backoffsMs, isAttempt } from '../facts/caller-timing.ts';
import { elapsedMs, hasFailedBy, isInFlightAt, latestEnd, maxOf, nameOf } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { mostJobCallsWithin, typicalCount, widthOf } from '../facts/usage.ts';
import { message } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { holds, inconclusive, notApplicable, violated, type Claim } from './claim.ts';
import { faultWitnesses } from './exposure.ts';

/** Clients with a retry limit usually make at most this many attempts. */
const MAX_ATTEMPTS = 5;
/** A shorter backoff floods a service that is recovering. */
const MIN_BACKOFF_MS = 100;
/** In a tight loop every gap is below the first limit, and one is below the second. A busy machine stretches some. */
const [LOOP_GAP_MS, LOOP_SHORTEST_GAP_MS] = [250, 50];

/** After this long, the jobs that have piled up can make many attempts together, although each of them backs off. */
const BACKLOG_AFTER_MS = 5_000;

const LINKED_ATTEMPTS = 400;

/** More than `MAX_ATTEMPTS` attempts of one request or job. `backoffMs` is an upper bound on their mean gap, if there is one. */
type Series = { parent?: Call; calls: Call[]; backoffMs: number };

export const retryStorm: Claim = {
  kind: 'retry-storm',
  faults: ['hung', 'refused'],
  neverWaits: ['hung', 'refused'],
  evaluate(facts) {
    const { edge, during } = facts;
    const failed = facts.calls.filter((call) => isAttempt(call) && hasFailedBy(call, during.endMs));
    if (failed.length === 0 && facts.calls.some((call) => isInFlightAt(call, during.endMs)))
      return notApplicable('the calls wait, so none could be retried');
    if (failed.length <= MAX_ATTEMPTS) return holds(faultWitnesses(facts));
    const series = [...requestSeries(facts, failed), ...jobSeries(facts, failed)];
    const storm = series.find(({ backoffMs }) => backoffMs < MIN_BACKOFF_MS);
    if (storm !== undefined) {
      const spanMs = (storm.calls.at(-1)?.endMs ?? 0) - (storm.calls[0]?.startMs ?? 0);
      const perS = Math.round((storm.calls.length * 1_000) / Math.max(1_000, spanMs));
      const key = storm.parent === undefined ? 'resilience.weak.retry-storm' : 'resilience.weak.retry-storm.request';
      const description = message(key, { ...edgeOf(edge), perS, count: storm.calls.length });
      const examples = [...(storm.parent ? [storm.parent] : []), ...storm.calls.slice(0, MAX_ATTEMPTS + 1)];
      return violated(description, 'connection', examples, { topic: 'retry-storm' });
    }
    // Waiting for the CPU looks like a backoff.
    return facts.isStarved && series.length > 0 ? inconclusive(message('resilience.said.too-busy')) : holds(failed);
  },
  texts: {
    'resilience.title.retry-storm': ['Retry storm', 'Tempête de tentatives', 'Tormenta de reintentos'],
    'resilience.kind.retry-storm': ['retries without backoff', 'réessaie sans backoff', 'reintenta sin backoff'],
    'resilience.weak.retry-storm': [
      '{from} retries {to} {perS} times a second, without backoff',
      '{from} réessaie {to} {perS} fois par seconde, sans backoff',
      '{from} reintenta con {to} {perS} veces por segundo, sin backoff',
    ],
    'resilience.remedy.retry-storm': [
      'Retry with exponential backoff and jitter, and limit the attempts for each request.',
      'Réessayez avec un backoff exponentiel et du jitter, et limitez les tentatives pour chaque requête.',
      'Reintente con backoff exponencial y jitter, y limite los intentos de cada petición.',
    ],
    'resilience.weak.retry-storm.request': [
      '{from} tries {to} {count} times for one request, without backoff',
      '{from} essaie {to} {count} fois pour une seule requête, sans backoff',
      '{from} intenta con {to} {count} veces para una sola petición, sin backoff',
    ],
  },
};

/**
 * The attempts that the caller's jobs may make while these calls last: a few for each call that they normally begin in
 * such a time. Ten queues that are polled together fail together.
 */
function allowedForJobs({ usage, normal }: CheckFacts, calls: readonly Call[]): number {
  const spanMs = (calls.at(-1)?.startMs ?? 0) - (calls[0]?.startMs ?? 0) + 1;
  const most = mostJobCallsWithin(usage, spanMs);
  return MAX_ATTEMPTS * most * Math.max(1, spanMs / (normal.range.endMs - normal.range.startMs));
}

function requestSeries(facts: CheckFacts, failed: readonly Call[]): Series[] {
  const { requests, usage, normal } = facts;
  const allowedFor = (request: Call): number => {
    const usual = usage.parents.get(nameOf(request));
    // A request that fails stops at its first calls. One that falls back goes on, and tries each of its usual calls.
    const tried = request.outcome === 'answered' && !normal.fails(request) ? typicalCount(usual) : widthOf(usual);
    return Math.max(MAX_ATTEMPTS * Math.max(1, tried), 2 * typicalCount(usual));
  };
  // Linking is costly, so it is spent on the densest stretch of attempts, where a storm would be.
  const spanMs = (index: number): number =>
    (failed[index + LINKED_ATTEMPTS]?.startMs ?? Infinity) - (failed[index]?.startMs ?? 0);
  const densest = failed.reduce((best, _, index) => (spanMs(index) < spanMs(best) ? index : best), 0);
  const links = facts.link(failed.slice(densest, densest + LINKED_ATTEMPTS), requests);
  return [...Map.groupBy(failed, (call) => links.get(call)?.parent)].flatMap(([parent, calls]): Series[] => {
    if (parent === undefined) return [];
    if (calls.length <= allowedFor(parent)) return [];
    // Links can be wrong when requests overlap. So share all attempts in this span among all requests in it: whichever
    // made them, one cannot have backed off for longer.
    const [startMs, endMs] = [calls[0]?.startMs ?? 0, calls.at(-1)?.endMs ?? 0];
    const attempts = failed.filter((call) => call.startMs >= startMs && call.startMs <= endMs);
    const overlapMs = (one: Call): number =>
      Math.max(0, Math.min(one.endMs ?? endMs, endMs) - Math.max(one.startMs, startMs));
    const sumMs = (some: readonly Call[]): number => some.reduce((sum, one) => sum + overlapMs(one), 0);
    const allowances = requests.filter((request) => overlapMs(request) > 0).map(allowedFor);
    const concurrent = allowances.length;
    const ofJobs = allowedForJobs(facts, calls);
    const isSurplus = attempts.length > allowances.reduce((sum, count) => sum + count, ofJobs);
    if (!isSurplus && calls.length <= maxOf(allowances) + MAX_ATTEMPTS * concurrent + ofJobs)
      return [{ parent, calls, backoffMs: Infinity }];
    return [
      { parent, calls, backoffMs: (sumMs(requests) - sumMs(attempts)) / Math.max(1, attempts.length - concurrent) },
    ];
  });
}

/** Whether a backoff that began small grows steadily, and has left the range of a tight loop. */
function isGrowing(gapsMs: readonly number[]): boolean {
  const third = Math.ceil(gapsMs.length / 3);
  const [first, middle, last] = [gapsMs.slice(0, third), gapsMs.slice(third, -third), gapsMs.slice(-third)];
  const [firstMs, middleMs, lastMs] = [median(first) ?? 0, median(middle) ?? 0, median(last) ?? 0];
  return (
    middleMs >= 1.5 * firstMs &&
    lastMs >= 1.2 * middleMs &&
    lastMs <= 3 * middleMs &&
    Math.min(...last) >= LOOP_SHORTEST_GAP_MS
  );
}

/** A job's retries follow each other much sooner than its calls normally do. */
function jobSeries(facts: CheckFacts, failed: readonly Call[]): Series[] {
  const { usage, normal, during, requests } = facts;
  const requestsEndMs = latestEnd(requests, during.endMs);
  const own = failed.filter(
    (call) => facts.roleOf(call) === 'background' || requestsEndMs(call.startMs) < call.startMs,
  );
  if (isGrowing(backoffsMs(own, during.endMs))) return [];
  const normalCount = usage.calls.filter((call) => facts.roleOf(call) !== 'request').length;
  const normalPerS = (normalCount * 1_000) / (normal.range.endMs - normal.range.startMs);
  const maxGapMs = Math.min(LOOP_GAP_MS, 500 / Math.max(1, normalPerS));
  const loops: Call[][] = [];
  for (const call of own) {
    const gapMs = call.startMs - (loops.at(-1)?.at(-1)?.endMs ?? -Infinity);
    // Calls that wait for their timeout flood nothing, however soon the next one follows.
    if (gapMs < maxGapMs && elapsedMs(call) < LOOP_GAP_MS) loops.at(-1)?.push(call);
    else loops.push([call]);
  }
  // A job that normally sends its calls in bursts is not retrying when such a burst fails.
  const isFaster = (own.length * 1_000) / facts.faultMs > 1.5 * normalPerS;
  const backlogSinceMs = (own[0]?.startMs ?? 0) + BACKLOG_AFTER_MS;
  const areTooMany = (calls: readonly Call[]): boolean => {
    const [firstMs = 0, lastMs = 0] = [calls[0]?.startMs, calls.at(-1)?.startMs];
    const backlog = (normalPerS * Math.max(0, lastMs - backlogSinceMs)) / 1_000;
    const ofBacklog = backlog * Math.max(1, (lastMs - firstMs) / LOOP_GAP_MS);
    return calls.length > Math.max(MAX_ATTEMPTS + 1, allowedForJobs(facts, calls) + ofBacklog);
  };
  return (isFaster ? loops : []).flatMap((calls) => {
    const early = calls.filter(({ startMs }) => startMs <= backlogSinceMs);
    const gapsMs = backoffsMs(calls, during.endMs);
    const isTight = gapsMs.some((ms) => ms < LOOP_SHORTEST_GAP_MS);
    return gapsMs.length > MAX_ATTEMPTS && (areTooMany(early) || areTooMany(calls))
      ? { calls, backoffMs: isTight ? (median(gapsMs) ?? 0) : MIN_BACKOFF_MS }
      : [];
  });
}
