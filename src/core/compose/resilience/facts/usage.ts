/** How a connection is used in normal operation: by which operations, requests and jobs. Pure. */
import type { TapProtocol } from '#protocol/tap.ts';
import { hasFailed } from '../../project/requests.ts';
import { median } from '../../../shared/statistics.ts';
import { connectionKey, type ServiceEdge } from '../edge.ts';
import type { Call } from '../recording/events.ts';
import { indexAt, type TimeRange, type Timeline } from '../recording/timeline.ts';
import type { CallTrees } from './call-trees.ts';
import { elapsedMs, isBlockingRead, isHousekeeping, maxOf, nameOf, UNKNOWN_COMMAND } from './calls.ts';
import type { Role } from './roles.ts';
import { intervalOf, isIdle, isRare, patternOf, type Flow, type TrafficPattern } from './traffic-pattern.ts';

/** An *operation*, which is a kind of root request such as `GET /orders`, with its use of one connection. Stored. */
export type Origin = {
  name: string;
  from: string;
  to: string;
  /** Fraction of the operation's requests that use the connection, 0 to 1. A cache may serve the others. */
  share: number;
  /** Mean number of calls on the connection per request that uses it. */
  calls: number;
  /** The most calls that one request made. Missing from reports that earlier releases stored. */
  mostCalls?: number;
};

/** A kind of request to the caller that uses the connection. */
export type Parent = {
  /** The calls on this connection of each request that made some. */
  samples: Call[][];
};

export type Usage = ServiceEdge & {
  protocol: TapProtocol;
  traffic: TrafficPattern;
  /** The interval of pushed messages that are too rare for `traffic`: null if they did not repeat, absent if none came. */
  subscriptionMs?: number | null;
  /** The most frequent first. The caller's own background work comes last. */
  origins: Origin[];
  /** By the name of the request. */
  parents: ReadonlyMap<string, Parent>;
  /** By the name of the call. */
  roles: ReadonlyMap<string, Role>;
  /** Commands that wait for a long time without a fault. */
  longPolls: ReadonlySet<string>;
  /** The services through which the operations reach the callee, and the callee. */
  services: ReadonlySet<string>;
  calls: readonly Call[];
  /** Whether its regular traffic has calls that are known to be no pings. A query at the start is not regular. */
  hasRealCalls: boolean;
  failureRatio: number;
  /** Whether the client holds on to its connections, and so has a reconnect logic that can give up. */
  isKeptOpen: boolean;
};

/** A smaller fraction of an operation's requests, or a single one among frequent traffic, is a wrong link. */
const MIN_SHARE = 0.05;
const LONG_POLL_MS = 5_000;
/** A connection that lives this long is not opened for a single request. */
const KEPT_OPEN_MS = 3_000;

export const operationKey = ({ from, to, name }: Pick<Origin, 'from' | 'to' | 'name'>): string =>
  `${from}→${to} ${name}`;
export const keyOfCall = (call: Call): string => operationKey({ from: call.from, to: call.to, name: nameOf(call) });

/** The traffic of a connection in the range; null if it had none, or only streams that never end. */
export function trafficOf(timeline: Timeline, edge: ServiceEdge, range: TimeRange) {
  const calls = timeline.calls(edge, range);
  const timesOf = (items: readonly { startMs: number }[]): number[] => items.map(({ startMs }) => startMs);
  // A MongoDB driver polls its server all the time, whether or not the application uses it.
  const isUsed = calls.some((call) => call.endMs !== null && !(call.protocol === 'mongodb' && isHousekeeping(call)));
  const timesByFlow = new Map<Flow, number[]>([
    ['calls', isUsed ? timesOf(calls) : []],
    ['sent', timesOf(timeline.messages(edge, 'sent', range))],
    ['pushed', timesOf(timeline.messages(edge, 'pushed', range))],
  ]);
  if ([...timesByFlow.values()].every(({ length }) => length === 0)) return null;
  const traffic = patternOf(timesByFlow, range);
  const pushedMs = traffic.flows.includes('pushed') ? [] : (timesByFlow.get('pushed') ?? []);
  return {
    traffic,
    ...(pushedMs.length > 0 && { subscriptionMs: intervalOf(pushedMs, range) }),
    failureRatio: calls.filter(hasFailed).length / Math.max(1, calls.length),
  };
}

export function usageOf(timeline: Timeline, trees: CallTrees, edge: ServiceEdge, observed: TimeRange): Usage {
  const key = connectionKey(edge);
  const [linked, range] = [trees.calls.get(key) ?? [], trees.ranges.get(key) ?? observed];
  const { traffic, ...figures } = trafficOf(timeline, edge, observed) ?? {
    traffic: { flows: [], intervalMs: null },
    failureRatio: 0,
  };
  const minCount = isRare(traffic) ? 1 : 2;
  const paths = linked.map((call) => trees.pathOf(call));
  const origins = isIdle(traffic) ? [] : originsOf(timeline, paths, range, minCount);
  const originKeys = new Set(origins.map(operationKey));
  const calls = timeline.calls(edge, observed);
  // Calls without a name cannot be told apart, except in HTTP/2, where they are streams that predate the capture.
  const isLongPoll = (call: Call): boolean =>
    (call.command !== null || call.protocol === 'http2') &&
    !isBlockingRead(call) &&
    elapsedMs(call, observed.endMs) >= LONG_POLL_MS;
  const realMs = calls.flatMap((call) =>
    isHousekeeping(call) || call.command === UNKNOWN_COMMAND ? [] : call.startMs,
  );
  const onPaths = paths.filter((path) => originKeys.has(keyOfCall(path.at(-1) as Call))).flat();
  const protocol = linked.at(-1)?.protocol ?? timeline.connections.get(key)?.protocol ?? 'tcp';
  return {
    ...edge,
    ...figures,
    protocol,
    traffic,
    origins,
    parents: parentsOf(timeline.inbound(edge.from, range), linked, trees, minCount),
    roles: trees.roles.get(key) ?? new Map(),
    longPolls: new Set(calls.filter(isLongPoll).map(nameOf)),
    services: new Set([edge.from, edge.to, ...onPaths.map(({ to }) => to)]),
    calls: linked,
    hasRealCalls: isRare(traffic) ? realMs.length > 0 : !isRare({ intervalMs: intervalOf(realMs, observed) }),
    // An HTTP/1 client replaces a connection at its next request, unless it holds a stream or a long poll.
    isKeptOpen:
      protocol === 'http'
        ? timeline.connections.get(key)?.hasPushed === true || calls.some(isLongPoll)
        : protocol !== 'udp' && hasLastingSocket(timeline, edge, observed),
  };
}

function hasLastingSocket(timeline: Timeline, edge: ServiceEdge, observed: TimeRange): boolean {
  const sockets = Map.groupBy(timeline.seen(edge, observed, 'caller'), ({ callerPort }) => callerPort);
  return (
    observed.endMs - (timeline.openedMs(edge) ?? Infinity) >= KEPT_OPEN_MS ||
    [...sockets.values()].some((calls) => (calls.at(-1)?.startMs ?? 0) - (calls[0]?.startMs ?? 0) >= KEPT_OPEN_MS)
  );
}

function originsOf(timeline: Timeline, paths: readonly Call[][], range: TimeRange, minCount: number): Origin[] {
  // A one-way message has neither a latency nor a result, so it is no operation.
  const rooted = paths.map((path) => ({ root: path.at(-1) as Call, isOwn: path.length === 1 }));
  const groups = Map.groupBy(
    rooted.filter(({ root }) => root.outcome !== 'sent'),
    ({ root }) => keyOfCall(root),
  );
  const candidates = [...groups.values()].flatMap((group) => {
    const { root, isOwn } = group[0] as (typeof group)[number];
    const [name, count] = [nameOf(root), new Set(group.map((one) => one.root)).size];
    const total = timeline.between(root, range).filter((call) => nameOf(call) === name).length;
    // A call that usually has a parent only looks like a root now and then, when it ends after that parent.
    const parentless = isOwn ? 0.5 : MIN_SHARE;
    if (count < Math.max(minCount, parentless * total)) return [];
    const origin = {
      name,
      from: root.from,
      to: root.to,
      share: Math.min(1, count / total),
      calls: group.length / count,
      mostCalls: maxOf([...Map.groupBy(group, (one) => one.root).values()].map(({ length }) => length)),
    };
    return { origin, root, count, isOwn };
  });
  const real = candidates.filter(({ root }) => !isHousekeeping(root));
  return (real.length > 0 ? real : candidates)
    .toSorted((a, b) => Number(a.isOwn) - Number(b.isOwn) || b.count - a.count)
    .map(({ origin }) => origin);
}

function parentsOf(inbound: readonly Call[], calls: readonly Call[], trees: CallTrees, minCount: number) {
  const children = Map.groupBy(calls, (call) => trees.parentOf(call));
  const parents = new Map<string, Parent>();
  for (const [name, requests] of Map.groupBy(inbound, nameOf)) {
    const samples = requests.flatMap((request) => (children.has(request) ? [children.get(request) ?? []] : []));
    if (samples.length >= Math.max(minCount, MIN_SHARE * requests.length)) parents.set(name, { samples });
  }
  return parents;
}

/** The typical number of calls in a request. */
export const typicalCount = (parent: Parent | undefined): number =>
  median(parent?.samples.map((calls) => calls.length) ?? []) ?? 0;

/** The largest number of calls that one request had in flight at once. */
export const widthOf = (parent: Parent | undefined): number =>
  maxOf(
    (parent?.samples.slice(-10) ?? []).map((calls) => {
      const firstEndMs = calls[0]?.endMs ?? 0;
      return calls.filter(({ startMs }) => startMs <= firstEndMs).length;
    }),
    1,
  );

/** In Redis, a job is taken by a command of the consumer's own. What is only published there is stored nowhere. */
export const takesJobs = ({ protocol, calls, roles }: Usage): boolean =>
  protocol !== 'redis' ||
  calls.some(
    (call) =>
      isBlockingRead(call) ||
      (roles.get(nameOf(call)) !== 'request' && /^(?:[LRSZ]POP|LMOVE|EVAL|FCALL)/.test(nameOf(call))),
  );

/** The most background calls that began within any span of this length in normal operation. */
export function mostJobCallsWithin({ calls, roles }: Usage, spanMs: number): number {
  const usual = calls.filter((call) => roles.get(nameOf(call)) === 'background');
  return maxOf(usual.map(({ startMs }, index) => indexAt(usual, startMs + spanMs) - index));
}
