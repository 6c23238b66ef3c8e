/** Whether a connection, and the operations that use it, work again after a fault. Pure. */
import { hasFailed } from '../../project/requests.ts';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { exceeds, median, TOLERANCES } from '../../../shared/statistics.ts';
import { connectionKey } from '../edge.ts';
import type { Call } from '../recording/events.ts';
import type { MessageBatch, MessageFlow, TimeRange, Timeline } from '../recording/timeline.ts';
import {
  elapsedMs,
  isBlockingRead,
  isBroker,
  isHousekeeping,
  isInFlightAt,
  maxOf,
  nameOf,
  REPORTED_WITHIN_MS,
  UNKNOWN_COMMAND,
} from './calls.ts';
import type { Normal } from './normal.ts';
import { requestsOf } from './operations.ts';
import { isIdle, isRare, type Flow } from './traffic-pattern.ts';
import { operationKey, type Origin, type Usage } from './usage.ts';

/** Just after a fault begins or ends, a message may be counted late, or go to a socket that has closed meanwhile. */
export const TRANSITION_MS = 1_500;
/** Traffic must be normal for this long, or for this many requests, which use each connection of a usual pool. */
const [STEADY_MS, STEADY_REQUESTS] = [2_000, 10];
/** After a relapse it must be normal for longer, or a wait for any good moment would pass a caller that fails often. */
const STEADY_AFTER_RELAPSE_MS = 6_000;
/** A request that has ended is reported within this time. */
const ENDED_LAG_MS = 750;
/** Latency is given this long to return to normal. A busy machine slows everything down, so it never fails a check. */
const BACKLOG_MS = 8_000;

export type Recovery = {
  /** Time from the end of the fault until every kind of traffic worked again; null while one does not. */
  recoveredMs: number | null;
  /** The kinds of traffic that do not work. */
  missing: Flow[];
  /** The service at which calls succeed now, if that is another replica than the callee. */
  replica: string | null;
  /** The operations that do not work as before. */
  abnormal: Origin[];
  /** The calls that succeeded, and the messages that arrived. None on an idle connection. */
  witnesses: (Call | MessageBatch)[];
  /** Whether all traffic is as before. */
  isSteady: boolean;
};

/** Whether the caller waits for messages on this connection, so that it must reconnect without a request to make it. */
const isSubscription = (timeline: Timeline, usage: Usage): boolean =>
  timeline.connections.get(connectionKey(usage))?.hasPushed === true ||
  isBroker(usage.protocol) ||
  usage.longPolls.size > 0;

export function recoveryOf(timeline: Timeline, normal: Normal, usage: Usage, after: TimeRange): Recovery {
  const { traffic } = usage;
  const successes = successfulCalls(timeline, normal, usage, after);
  const timeOf = (flow: Flow): number | null => {
    if (flow !== 'calls') return resumedAfterMs(timeline, usage, flow, after);
    const [first] = successes;
    // One early success does not show that the caller goes on. Ends count, because a slow call began long ago.
    const sinceMs = isRare(traffic)
      ? after.startMs
      : Math.max(after.startMs, after.endMs - windowMs(traffic) - ENDED_LAG_MS);
    return first === undefined || !successes.some(({ endMs }) => (endMs ?? 0) >= sinceMs)
      ? null
      : Math.max(0, (first.endMs ?? 0) - after.startMs);
  };
  const { flows } = traffic;
  const timesMs = flows.map(timeOf);
  const missing = flows.filter((_, index) => timesMs[index] === null);
  if (!hasResubscribed(timeline, usage, after)) missing.push('pushed');
  const replica = successes.find(({ to }) => to !== usage.to)?.to ?? null;
  // Background calls that failed over to another replica no longer appear on this connection.
  const watched = usage.origins.filter(({ from }) => replica === null || from !== usage.from);
  const isSampled = hasFlawlessSample(timeline, normal, usage, after);
  const abnormal = watched.filter((origin) => !isNormalAgain(timeline, normal, origin, after, isSampled));
  const recoveredMs = missing.length > 0 ? null : maxOf(timesMs.map((ms) => ms ?? 0));
  const witnesses = flows.flatMap<Call | MessageBatch>((flow) =>
    flow === 'calls' ? successes : timeline.messages(usage, flow, after),
  );
  return {
    recoveredMs,
    missing,
    replica,
    abnormal,
    witnesses,
    isSteady: missing.length === 0 && abnormal.length === 0,
  };
}

const windowMs = ({ intervalMs }: { intervalMs: number | null }): number =>
  Math.max(STEADY_MS, 1.5 * (intervalMs ?? 0));

/** The calls that succeeded after the fault, at the callee or else at a replica that took its place. */
function successfulCalls(timeline: Timeline, normal: Normal, usage: Usage, after: TimeRange): Call[] {
  // A client that only connects and pings has not recovered, unless it never does anything else.
  const succeeded = timeline
    .outbound(usage.from, after)
    .filter((call) => call.outcome === 'answered' && !(usage.hasRealCalls && isHousekeeping(call)))
    .filter((call) => !isRare(usage.traffic) || !normal.fails(call));
  const atCallee = succeeded.filter(({ to, port }) => to === usage.to && port === usage.port);
  if (atCallee.length > 0) return atCallee;
  // Reads that always went to a replica do not count. Without a command, only the port shows the kind of service.
  return succeeded.filter(
    (call) =>
      call.to !== OUTSIDE &&
      call.to !== usage.to &&
      call.protocol === usage.protocol &&
      usage.roles.has(nameOf(call)) &&
      normal.usage(call)?.roles.has(nameOf(call)) !== true &&
      (call.command !== null || call.port === usage.port),
  );
}

function resumedAfterMs(timeline: Timeline, usage: Usage, flow: MessageFlow, after: TimeRange): number | null {
  const batches = timeline.messages(usage, flow, after);
  const sinceMs = Math.max(
    after.startMs + TRANSITION_MS,
    isRare(usage.traffic) ? 0 : after.endMs - 2 * windowMs(usage.traffic),
  );
  const confirmations = batches.filter(({ startMs }) => startMs >= sinceMs).length;
  return confirmations < (isRare(usage.traffic) ? 1 : 2) ? null : (batches[0]?.startMs ?? 0) - after.startMs;
}

/** Whether a subscription with few messages, or none, exists again. True if the connection has no such subscription. */
function hasResubscribed(timeline: Timeline, usage: Usage, after: TimeRange): boolean {
  if (isIdle(usage.traffic) && isSubscription(timeline, usage))
    return after.endMs - after.startMs > STEADY_MS && timeline.connections.get(connectionKey(usage))?.isOpen === true;
  if (usage.subscriptionMs === undefined) return true;
  const confirmed = { ...after, startMs: after.startMs + TRANSITION_MS };
  return (
    timeline.messages(usage, 'pushed', confirmed).length > 0 ||
    timeline
      .seen(usage, after, 'caller')
      .some((call) => /subscribe|^listen|consume/i.test(nameOf(call)) && !hasFailed(call))
  );
}

/** Whether enough requests from outside have used the connection since the fault, and none has failed or is waiting. */
function hasFlawlessSample(timeline: Timeline, normal: Normal, { origins }: Usage, after: TimeRange): boolean {
  const samples = origins
    .filter(({ from }) => from === OUTSIDE)
    .map((origin) => ({ share: origin.share, requests: requestsOf(timeline, origin, after) }));
  return (
    after.endMs - after.startMs >= REPORTED_WITHIN_MS &&
    samples.reduce((sum, { share, requests }) => sum + share * requests.length, 0) >= STEADY_REQUESTS &&
    samples.every(({ requests }) => requests.every((one) => !isInFlightAt(one, after.endMs) && !normal.fails(one)))
  );
}

/** Whether the operation's latest requests succeed as they did before the fault. Rare operations are not waited for. */
function isNormalAgain(
  timeline: Timeline,
  normal: Normal,
  origin: Origin,
  after: TimeRange,
  isSampled: boolean,
): boolean {
  const key = operationKey(origin);
  const kind = normal.kind(key);
  if (kind === undefined || !normal.isRegular(kind) || kind.failed * 2 > kind.requests.length) return true;
  // A prepared statement gains or loses its name when its connection is replaced.
  const all = timeline.between(origin, after);
  const isNameUnsure = origin.name === UNKNOWN_COMMAND || all.some(({ command }) => command === UNKNOWN_COMMAND);
  const requests = isNameUnsure ? all : requestsOf(timeline, origin, after);
  const succeeds = (request: Call): boolean => !isInFlightAt(request, after.endMs) && !normal.fails(request);
  // On a slow machine, a request is not stuck while others take about as long and succeed.
  const slowestMs = maxOf(requests.filter(succeeds).map((request) => elapsedMs(request)));
  const stuckMs = Math.max(5 * kind.longestMs + STEADY_MS, 1.5 * slowestMs);
  const isStuck = (request: Call): boolean =>
    isInFlightAt(request, after.endMs) && elapsedMs(request, after.endMs) > stuckMs;
  const isBad = (request: Call): boolean => isStuck(request) || normal.fails(request);
  const firstSuccessMs = requests.find(succeeds)?.startMs ?? Infinity;
  const hasRelapsed = kind.failed === 0 && requests.some((one) => one.startMs > firstSuccessMs && isBad(one));
  const spanMs = Math.max(hasRelapsed ? STEADY_AFTER_RELAPSE_MS : 0, windowMs(kind), 2 * kind.longestMs) + ENDED_LAG_MS;
  if (!isSampled && after.endMs - after.startMs < Math.min(spanMs, BACKLOG_MS)) return false;
  const sinceMs = after.endMs - spanMs;
  // Requests that take longer than the span count by their end.
  const isSlow = !requests.some((request) => request.startMs >= sinceMs && succeeds(request));
  const latest = requests.filter(({ startMs, endMs }) => (isSlow ? (endMs ?? Infinity) : startMs) >= sinceMs);
  const served = latest.filter(succeeds);
  if (served.length === 0 || normal.failsMore(key, latest.filter(isBad).length, latest.length)) return false;
  const latencyMs = median(served.flatMap((request) => (isBlockingRead(request) ? [] : elapsedMs(request)))) ?? 0;
  return after.endMs - firstSuccessMs > BACKLOG_MS || !exceeds(latencyMs, kind.medianMs, TOLERANCES.notSettled);
}
