/** Decides whether a project is in a *steady state*: whether its traffic is as it was before the first fault. Pure. */
import { OUTSIDE } from '../compose/traffic.ts';
import { hasFailed, type ObservedRequest } from '../compose/requests.ts';
import { exceeds, median, type Tolerance } from '../statistics.ts';
import {
  connectionKey,
  elapsedMs,
  failureRatio,
  isBlockingRead,
  isInFlightAt,
  isOnEdge,
  startedMs,
  type MessageBatch,
  type ServiceEdge,
  type TimeRange,
} from './evidence.ts';
import { callsToReplacement } from './failover.ts';
import { FAILURE_RATIO_TOLERANCE, namesOf } from './operations.ts';
import { commonStatus, healthyStatuses, withStatusChecked } from './status.ts';
import { longestPauseMs } from './traffic-pattern.ts';

export type TrafficSample = { range: TimeRange; requests: ObservedRequest[]; messages: MessageBatch[] };

/** Silence on a connection is abnormal once it lasts this many times the connection's longest normal gap. */
const PAUSE_FACTOR = 1.5;

const medianMs = (requests: readonly ObservedRequest[], { endMs }: TimeRange): number =>
  median(requests.flatMap((request) => (isBlockingRead(request) ? [] : elapsedMs(request, endMs)))) ?? 0;

/** A command needs this many requests, both normally and now, to be judged on its own. */
const MIN_COMMAND_REQUESTS = 2;
/** A request in flight is stuck once it exceeds the command's longest normal latency by this much. */
const STUCK_TOLERANCE: Tolerance = { factor: 5, marginMs: 2_000 };

/**
 * Whether a command that always worked no longer does. One dead endpoint among many moves neither the connection's
 * failure ratio nor its median enough.
 */
function hasDeadCommand(
  before: readonly ObservedRequest[],
  now: readonly ObservedRequest[],
  range: TimeRange,
): boolean {
  const normalByCommand = Map.groupBy(before, ({ command }) => command);
  return [...Map.groupBy(now, ({ command }) => command)].some(([command, requests]) => {
    const normal = normalByCommand.get(command) ?? [];
    const hasSamples = Math.min(normal.length, requests.length) >= MIN_COMMAND_REQUESTS;
    if (!hasSamples || normal.some((one) => hasFailed(one) || isBlockingRead(one))) return false;
    if (requests.some((one) => !hasFailed(one) && !isInFlightAt(one, range.endMs))) return false;
    const longestMs = normal.reduce((ms, one) => Math.max(ms, elapsedMs(one, range.endMs)), 0);
    return requests.some((one) => hasFailed(one) || exceeds(elapsedMs(one, range.endMs), longestMs, STUCK_TOLERANCE));
  });
}

/** Holds a recording of normal traffic, and compares later traffic with it. */
export class NormalTraffic {
  readonly #sample: TrafficSample;
  readonly #statuses: ReturnType<typeof healthyStatuses>;

  constructor(sample: TrafficSample) {
    this.#sample = sample;
    this.#statuses = healthyStatuses(sample.requests);
  }

  /** Returns the requests, with the outcome `error` for each response whose status differs from the normal one. */
  withStatusesChecked(requests: readonly ObservedRequest[]): ObservedRequest[] {
    return requests.map((request) => withStatusChecked(request, this.#statuses));
  }

  /** Returns the connections that fail more often, are slower, or have fallen silent, compared with normal traffic. */
  abnormalIn(current: TrafficSample, tolerance: Tolerance): ServiceEdge[] {
    const normal = this.#sample;
    // Whether `current` is long enough to expect any traffic in it. `timesMs` are the times of the requests or messages
    // in the normal sample.
    const isTrafficDue = (timesMs: number[]): boolean =>
      PAUSE_FACTOR * longestPauseMs(timesMs, normal.range) <= current.range.endMs - current.range.startMs;
    const currentCalls = Map.groupBy(this.withStatusesChecked(current.requests), connectionKey);
    const degraded = groupsOf(this.withStatusesChecked(normal.requests), connectionKey).filter(([edge, before]) => {
      const now = currentCalls.get(connectionKey(edge)) ?? [];
      // A connection without calls is normal if the period is too short to expect one. A connection with calls is
      // normal if its failure ratio and latency have not risen.
      const isNormal =
        now.length === 0
          ? !isTrafficDue(before.map(startedMs))
          : failureRatio(now) <= failureRatio(before) + FAILURE_RATIO_TOLERANCE &&
            !exceeds(medianMs(now, current.range), medianMs(before, normal.range), tolerance) &&
            !hasDeadCommand(before, now, current.range);
      // A caller that has failed over to another replica counts as normal.
      return !isNormal && callsToReplacement(edge, normal.requests, current.requests).length === 0;
    });
    // One-way messages have neither latency nor status. They are abnormal only if none arrived in a period that is long
    // enough to expect one.
    const silentFlows = groupsOf(normal.messages, (batch) => `${connectionKey(batch)} ${batch.flow}`).filter(
      ([first, before]) =>
        isTrafficDue(before.map(({ atMs }) => atMs)) &&
        !current.messages.some((batch) => isOnEdge(first, batch) && batch.flow === first.flow),
    );
    return [...degraded, ...silentFlows].map(([{ from, to, port }]) => ({ from, to, port }));
  }

  /**
   * Names the external requests that used to succeed but are now redirected or denied; null if there are none. This
   * indicates a lost login session, which no restart can restore.
   */
  describeLostLogins(current: TrafficSample): string | null {
    const inbound = this.#sample.requests.filter(({ from }) => from === OUTSIDE);
    const lost = groupsOf(inbound, (one) => `${connectionKey(one)} ${one.command}`).flatMap(([first, requests]) => {
      const now = current.requests.filter((one) => isOnEdge(first, one) && one.command === first.command);
      const [before, during] = [commonStatus(requests), commonStatus(now)];
      const isLost = before !== null && before < 300 && during !== null && [302, 303, 307, 401, 403].includes(during);
      return isLost ? [{ name: first.command ?? first.protocol, status: { before, during } }] : [];
    });
    return lost.length === 0 ? null : namesOf(lost);
  }
}

/** Groups items by key, and returns each group with its first item. */
const groupsOf = <Item>(items: readonly Item[], keyOf: (item: Item) => string): [Item, Item[]][] =>
  [...Map.groupBy(items, keyOf).values()].flatMap((group) => (group[0] === undefined ? [] : [[group[0], group]]));
