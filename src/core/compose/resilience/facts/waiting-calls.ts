/**
 * Sorts the calls that met a hang by how they ended, or by what waits for them. Pure.
 *
 * A call that is still open need not block anything, because some clients time out and leave the socket open.
 */
import { median } from '../../../shared/statistics.ts';
import { isOnEdge } from '../edge.ts';
import type { Call } from '../recording/events.ts';
import { timedOutCalls } from './caller-timing.ts';
import {
  elapsedMs,
  hasResponse,
  isBlockingRead,
  isHousekeeping,
  isInFlightAt,
  latestEnd,
  nameOf,
  REPORTED_WITHIN_MS,
} from './calls.ts';
import type { CheckFacts } from './check-facts.ts';
import { isRare } from './traffic-pattern.ts';
import { keyOfCall } from './usage.ts';

/**
 * - `blocking`: a request waits for it, or did until its client gave up. `stuck`: a job waits for it.
 * - `abandoned`: the caller has demonstrably moved on: it responded to the request, or its job ran again.
 */
export type OpenCall = { call: Call; state: 'blocking' | 'stuck' | 'abandoned' | 'unknown' };

/** A timeout is too long if the call outlasts all of the caller's own clients by this much. */
export const OUTLAST_MS = 5_000;
/** Servers such as gunicorn kill a worker after 30 s. Their timer can start a few seconds before the call. */
export const WORKER_KILL_MS = 26_000;
/** A worker closes its calls up to this long before its process has ended. */
const WORKER_EXIT_MS = 2_000;

/** Whether something of the caller's may wait for the call. */
function matters({ usage }: CheckFacts, call: Call): boolean {
  // A read of an empty queue waits without any fault.
  if (isBlockingRead(call)) return !isRare(usage.traffic);
  // A driver's own probes block no request, unlike a ping that precedes each query.
  return !isHousekeeping(call) || usage.parents.size === 0 || usage.roles.get(nameOf(call)) === 'request';
}

/** What began under the fault, and whose end a tap has missed: before the fault ended (`early`), or as it did (`late`). */
function lostUnderFault({ timeline, during, trial }: CheckFacts, when: 'early' | 'late'): Call[] {
  return timeline.lost.flatMap(({ call, lastSeenMs }) => {
    const isEarly = lastSeenMs < during.endMs - REPORTED_WITHIN_MS;
    return call.startMs >= trial.atMs && call.startMs < during.endMs && isEarly === (when === 'early') ? call : [];
  });
}

/** The calls on the connection that a tap lost track of. */
export const lostCalls = (facts: CheckFacts, when: 'early' | 'late'): Call[] =>
  lostUnderFault(facts, when).filter(
    (call) =>
      isOnEdge(facts.edge, call) &&
      call.seenBy === 'caller' &&
      matters(facts, call) &&
      !facts.usage.longPolls.has(nameOf(call)),
  );

/** The requests that use the connection, and that a tap lost track of before the fault ended. */
export const lostRequests = (facts: CheckFacts): Call[] =>
  lostUnderFault(facts, 'early').filter((call) => call.to === facts.edge.from && facts.usage.parents.has(nameOf(call)));

/** The calls that a timeout should end. One that a tap lost as the fault ended was in flight until then. */
export const callsToEnd = (facts: CheckFacts): Call[] =>
  [...facts.calls.filter((call) => matters(facts, call)), ...lostCalls(facts, 'late')]
    .filter(({ startMs }) => startMs <= facts.during.endMs - REPORTED_WITHIN_MS)
    .toSorted((a, b) => a.startMs - b.startMs);

/** `latestEnd` of the requests with this outcome. */
const latestEndBy = ({ requests, during }: CheckFacts, outcome: Call['outcome']): ((atMs: number) => number) =>
  latestEnd(
    requests.filter((request) => request.outcome === outcome),
    during.endMs,
  );

/** Whether one of the caller's forked workers ended with the call. A limit that was set lower counts as a timeout. */
export const endedWithWorker = ({ timeline, edge }: CheckFacts, call: Call): boolean =>
  elapsedMs(call) >= WORKER_KILL_MS &&
  timeline.workerLists.some(
    ({ service, ended, sinceMs, atMs }) =>
      service === edge.from && ended > 0 && (call.endMs ?? 0) >= sinceMs - WORKER_EXIT_MS && (call.endMs ?? 0) <= atMs,
  );

/**
 * The calls that the caller closed. `killed`: only the end of its worker did that. `outlasting`: its clients had left
 * long before. `timely`: all others.
 */
export function closedCalls(facts: CheckFacts): Record<'timely' | 'killed' | 'outlasting', Call[]> {
  const { requests, during } = facts;
  const closed = timedOutCalls(facts);
  const clientsEndMs = latestEnd(requests, during.endMs);
  const [gaveUpMs, resetMs] = [latestEndBy(facts, 'gave-up'), latestEndBy(facts, 'reset')];
  // A proxy whose timeout expires in mid-response can only reset its client. Its other clients get an error page.
  const resetsAtTimeout =
    closed.some(({ isStalled }) => isStalled) &&
    requests.some((one) => hasResponse(one) && !isInFlightAt(one, during.endMs) && elapsedMs(one) >= WORKER_KILL_MS);
  const groups = Object.groupBy(closed, (call) => {
    const { startMs, endMs } = call;
    if (facts.roleOf(call) === 'background') return 'timely';
    if (endedWithWorker(facts, call)) return 'killed';
    if (elapsedMs(call) >= WORKER_KILL_MS && resetMs(startMs) > startMs && !resetsAtTimeout) return 'killed';
    return gaveUpMs(startMs) > startMs && (endMs ?? 0) - clientsEndMs(startMs) >= OUTLAST_MS ? 'outlasting' : 'timely';
  });
  return { timely: [], killed: [], outlasting: [], ...groups };
}

/** Those of `calls` that were in flight at the end of the fault. */
export function openCalls(facts: CheckFacts, calls: readonly Call[]): OpenCall[] {
  const { during, requests, usage } = facts;
  const [closed, unawaited] = [timedOutCalls(facts), unawaitedHalves(facts, calls)];
  const open = calls.filter((call) => isInFlightAt(call, during.endMs));
  const [clientsEndMs, gaveUpMs] = [latestEnd(requests, during.endMs), latestEndBy(facts, 'gave-up')];
  const [openByName, movedOn] = [Map.groupBy(open, nameOf), jobsMovedOn(facts, calls)];
  // A connect timeout always closes its socket, so a login says nothing about other calls.
  const closesCalls = closed.some((call) => usage.roles.has(nameOf(call)));
  return open.map((call): OpenCall => {
    const [role, { startMs }] = [facts.roleOf(call), call];
    if (unawaited.has(call)) return { call, state: 'abandoned' };
    if (role === 'background') return { call, state: movedOn.has(call) ? 'abandoned' : 'stuck' };
    if (clientsEndMs(startMs) === Infinity || gaveUpMs(startMs) > startMs) return { call, state: 'blocking' };
    // A client that closes the calls that time out has no timeout on one that stays open, unless it leaves many so.
    const isTypical = !closesCalls || (openByName.get(nameOf(call))?.length ?? 0) > 2;
    if (role === 'request' && isTypical && clientsEndMs(startMs) > startMs) return { call, state: 'abandoned' };
    return { call, state: closed.length > 0 ? 'stuck' : 'unknown' };
  });
}

/**
 * The calls whose response stalled halfway without holding anything up. A client may need only the status, and a proxy
 * that has passed the first half on leaves the wait to its own client.
 */
function unawaitedHalves(facts: CheckFacts, calls: readonly Call[]): Set<Call> {
  const { requests, during } = facts;
  const unanswered = requests.filter(
    (one) => !one.isStalled && (isInFlightAt(one, during.endMs) || one.outcome === 'gave-up'),
  );
  const waitsUntilMs = latestEnd(unanswered, during.endMs);
  const lastByName = new Map(calls.map((call) => [nameOf(call), call]));
  const isAwaited = (call: Call): boolean =>
    facts.roleOf(call) === 'background'
      ? lastByName.get(nameOf(call)) === call
      : waitsUntilMs(call.startMs) > call.startMs;
  // Half of a database's response is of no use to any client.
  return new Set(
    calls.filter((call) => call.isStalled && /^(?:http2?|fastcgi|tls)$/.test(call.protocol) && !isAwaited(call)),
  );
}

/**
 * The calls for which a job waited before it made the next one. Calls that pile up at their normal rate show only a
 * timer, not a timeout.
 */
function jobsMovedOn({ normal }: CheckFacts, calls: readonly Call[]): Set<Call> {
  const gapsOf = (some: readonly Call[]): number[] =>
    some.slice(1).map(({ startMs }, index) => startMs - (some[index]?.startMs ?? 0));
  const isPause = (gapMs: number, usualMs: number): boolean => gapMs > 1.5 * usualMs + 250;
  const paced = [...Map.groupBy(calls, nameOf).values()].filter((group) => {
    const kind = group[0] && normal.kind(keyOfCall(group[0]));
    const [gapsMs, longestMs] = [gapsOf(group), kind?.intervalMs ?? Infinity];
    // A busy machine stretches the longest normal gap, but not the typical one between two runs of the job.
    const periodMs = median(gapsOf(kind?.requests ?? []).filter((gapMs) => gapMs > longestMs / 3)) ?? Infinity;
    const isPaced = gapsMs.length >= 2 && isPause(median(gapsMs) ?? 0, periodMs);
    const [firstMs = 0, ...laterMs] = gapsMs.filter((gapMs) => isPause(gapMs, isPaced ? periodMs : longestMs));
    // One pause may be chance, or end with the call of a health check. A timeout repeats it, or a backoff doubles it.
    return laterMs.some((gapMs) => gapMs >= firstMs / 2 && gapMs <= 2.25 * firstMs);
  });
  return new Set(paced.flat());
}
