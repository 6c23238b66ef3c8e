/** Whether a service is seen not to work. Orrery restarts none without such a symptom, and slowness is none. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { Call, RepairReason } from '../recording/events.ts';
import type { TimeRange, Timeline } from '../recording/timeline.ts';
import { elapsedMs, hasResponse, isFailedConnect, isInFlightAt, maxOf } from './calls.ts';
import type { Normal } from './normal.ts';
import { lateAfterMs } from './operations.ts';
import { intervalOf, isRare } from './traffic-pattern.ts';
import { keyOfCall, type Usage } from './usage.ts';

/** Traffic that ended longer ago says nothing about the present state. */
const RECENT_MS = 8_000;
/** A request that began longer ago is not looked at. */
const OLDEST_MS = 45_000;
/** On a busy machine, an application can take this long to listen. */
export const STARTING_MS = 150_000;

/**
 * Whether a running service does not listen yet, or has only just begun to. The connects that failed meanwhile are no
 * symptom, and a restart would only set it back.
 */
export function isStarting(timeline: Timeline, service: string, nowMs: number): boolean {
  const startMs = timeline.startedMs(service);
  const hasExited = timeline.exits.some((exit) => exit.service === service && exit.atMs > startMs);
  if (nowMs - startMs > STARTING_MS || hasExited) return false;
  const requests = timeline.inbound(service, { startMs, endMs: nowMs });
  const listensMs = requests.filter(hasResponse).reduce((firstMs, one) => Math.min(firstMs, one.startMs), Infinity);
  return requests.some(
    (one) => isFailedConnect(one) && one.startMs < listensMs && (one.endMs ?? nowMs) >= nowMs - RECENT_MS,
  );
}

/**
 * Whether the frequent requests that others than Orrery sent from outside have ended. A service that falls silent then
 * may just have no work. Requests that fail or hang have not ended.
 */
export function haveClientsLeft(timeline: Timeline, normal: Normal, nowMs: number): boolean {
  // Writes are sent only to a copy, which has no other clients. Their steps would look like one, and pause with them.
  if (timeline.responses.writers.length > 0) return false;
  const requestsIn = (range: TimeRange): Call[] =>
    normal.usages
      .flatMap((usage) => (usage.from === OUTSIDE ? timeline.calls(usage, range) : []))
      .filter(({ own }) => own === undefined);
  const startsMs = requestsIn(normal.range).map(({ startMs }) => startMs);
  if (isRare({ intervalMs: intervalOf(startsMs, normal.range) })) return false;
  return !requestsIn({ startMs: normal.range.endMs, endMs: nowMs }).some((one) => isInFlightAt(one, nowMs - RECENT_MS));
}

export function symptomOf(timeline: Timeline, normal: Normal, service: string, nowMs: number): RepairReason | null {
  if (timeline.staysDown(service)) return 'down';
  const range = { startMs: nowMs - OLDEST_MS, endMs: nowMs };
  const regular = normal.usages.filter(
    ({ from, to, traffic, failureRatio }) =>
      from !== to && to !== OUTSIDE && normal.isRegular(traffic) && failureRatio <= 0.5,
  );
  // Calls to an address that the service no longer has are the caller's failure.
  const arrived = (usage: Usage): Call[] => timeline.calls(usage, range).filter(({ isAstray }) => !isAstray);
  if (regular.some((usage) => usage.to === service && areFailing(normal, arrived(usage), nowMs))) return 'requests';
  const isBroken = (usage: Usage): boolean =>
    areFailing(normal, timeline.calls(usage, range), nowMs) ||
    (!isRare(usage.traffic) && hasStopped(timeline, usage, range) && !haveClientsLeft(timeline, normal, nowMs));
  return regular.some((usage) => usage.from === service && isBroken(usage)) ? 'calls' : null;
}

/** Whether recent requests fail more than normal, or wait far longer than those that succeed. */
function areFailing(normal: Normal, requests: readonly Call[], nowMs: number): boolean {
  return [...Map.groupBy(requests, keyOfCall)].some(([key, group]) => {
    const kind = normal.kind(key);
    const recentMs = Math.max(RECENT_MS, kind && normal.isRegular(kind) ? 2 * (kind.intervalMs ?? 0) : 0);
    const ended = group.filter(({ endMs }) => endMs !== null && endMs >= nowMs - recentMs);
    const served = ended.filter((request) => !normal.fails(request));
    const limitMs = Math.max(
      RECENT_MS,
      lateAfterMs(kind?.longestMs ?? 0),
      2 * maxOf(served.map((request) => elapsedMs(request))),
    );
    const hanging = group.filter((request) => isInFlightAt(request, nowMs) && elapsedMs(request, nowMs) > limitMs);
    return hanging.length > served.length || normal.failsMore(key, ended.length - served.length, ended.length);
  });
}

/** Whether a job, a subscription or a stream of messages is silent. Requests that succeed without a call need none. */
function hasStopped(timeline: Timeline, usage: Usage, range: TimeRange): boolean {
  const recent = { ...range, startMs: range.endMs - RECENT_MS };
  const isForRequests = usage.parents.size > 0 && usage.origins.every(({ from }) => from !== usage.from);
  return usage.traffic.flows.some((flow) =>
    flow === 'calls'
      ? !isForRequests && !timeline.calls(usage, range).some((call) => isInFlightAt(call, recent.startMs))
      : timeline.messages(usage, flow, recent).length === 0,
  );
}
