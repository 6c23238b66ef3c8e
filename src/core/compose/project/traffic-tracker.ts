/**
 * Aggregates the reports of the taps (the packet capture sidecar of each container) into a project's connections. A
 * report lists flows. A flow is the traffic with one peer address on one server port. If both ends of a connection have
 * a tap, both report it, and only the callee's report is counted.
 */
import type { Buckets } from '#algorithms/histogram.ts';
import { heartbeatsAfter, heartbeatsAt, type ObservedHeartbeats } from '../../shared/services/heartbeats.ts';
import { NO_HISTORY, ratesAt, windowAt, withSlice, type History, type Slice } from './traffic-rates.ts';
import { MACHINE } from '#protocol/tap.ts';
import type { TapFlow, TapPurpose, TapReport } from '#protocol/tap.ts';
import { OUTSIDE, type Connection, type AddressBook } from '../../shared/services/traffic.ts';

/** A connection is dropped after this long without traffic or open sockets, unless it `isLasting`. */
const IDLE_EXPIRY_MS = 300_000;
const EPHEMERAL_PORTS_FROM = 32_768;

/** A connection's accumulated state. `flow` is its latest report, and the three counts are totals. */
type Tracked = {
  from: string;
  to: string;
  flow: TapFlow;
  requests: number;
  pushed: number;
  failed: number;
  /** Open sockets that were counted as a request when they opened, and have not carried one yet. */
  unusedSockets: number;
  history: History;
  /** When the connection was first reported, and when it last had traffic or an open socket. */
  firstMs: number;
  lastMs: number;
  client: string | undefined;
  lastPushedAtMs: number | undefined;
  purpose: TapPurpose;
  /** The last heartbeats seen. Kept after they stop, so that they can be reported as missing. */
  heartbeats: ObservedHeartbeats | null;
  /**
   * Set if the caller only forwards requests that it receives. Such requests are not heartbeats, even if they arrive at
   * regular intervals. Only the caller's tap can detect this.
   */
  isRelayed: boolean;
  /**
   * Set only if the caller connects through a published port, as a container on the host's network does. The callee
   * counts such calls as external. The value is the callee's count of external requests when this connection first
   * appeared.
   */
  outsideBefore: number | null;
};

/**
 * All tracked connections of a project. `sinceMs` is the time of the first report. Rates are never averaged over time
 * before it.
 */
export type Traffic = { readonly connections: ReadonlyMap<string, Tracked>; readonly sinceMs: number | null };
export const NO_TRAFFIC: Traffic = { connections: new Map(), sinceMs: null };

/** The latency histogram of one connection in one report. */
export type ReportedLatency = { from: string; to: string; buckets: Buckets };

export type KnownNodes = {
  nodeAt: AddressBook;
  /** The node behind a published port, and the node's own port. */
  publishedAt(port: number, transport: 'tcp' | 'udp'): { node: string; port: number } | null;
  /** Whether the node has its own tap (packet capture sidecar), which counts its inbound requests. */
  isTapped(node: string): boolean;
  /** Whether the node has an address that recently belonged to another node. */
  hasReusedAddress(node: string): boolean;
  /** Whether the address has ever belonged to another node. */
  hasChangedOwner(address: string): boolean;
  /** Whether this is an old address of a node that now has a different one. */
  isFormer(address: string): boolean;
};

const keyOf = (from: string, to: string, { transport, port }: TapFlow) => `${from}→${to}:${port}/${transport}`;
const failuresOf = ({ errors, refused, reset }: TapFlow) => errors + refused + reset;
/**
 * Counts the requests in a flow, including refused connections. If the protocol does not reveal requests, each new
 * connection counts as one. A socket's first request may arrive in a later report, and must not count again.
 */
const requestsOf = ({ requests, opened, refused, pushed }: TapFlow, unusedSockets: number) =>
  Math.max(requests - Math.min(unusedSockets, requests - pushed), opened) + refused;

/** `open` comes from the last scan of the socket table, which may lack the sockets that this report has opened. */
const unusedSocketsAfter = ({ requests, opened, open }: TapFlow, unusedSockets: number): number =>
  Math.max(0, Math.min(open, unusedSockets) + opened - requests);

const isCallerSilent = ({ opened, refused, requestBytes }: TapFlow): boolean => opened + refused + requestBytes === 0;

/** Extracts a flow's counts from one report, as the input for rates and latencies. */
const sliceOf = (flow: TapFlow, { sampledOneIn, missed }: TapReport, atMs: number, unusedSockets: number): Slice => ({
  atMs,
  requests: requestsOf(flow, unusedSockets),
  pushed: flow.pushed,
  failed: failuresOf(flow),
  unclear: flow.unclear,
  sampledOneIn,
  missed,
  bytes: flow.requestBytes + flow.responseBytes,
  latency: flow.latency,
  commands: flow.commands,
});

/**
 * Marks the connection if its caller only forwards requests that it receives. Only the caller's tap can detect this, so
 * `flow` must come from the caller.
 */
function noteRelaying(connections: Map<string, Tracked>, key: string, flow: TapFlow): void {
  const tracked = connections.get(key);
  const isRelayed = flow.beat === 'relayed';
  if (tracked !== undefined && flow.requests > 0)
    connections.set(key, { ...tracked, isRelayed, heartbeats: isRelayed ? null : tracked.heartbeats });
}

/**
 * Whether a flow may belong to the container that previously had this IP address. Containers can swap addresses when
 * they restart. Such a flow must not create a connection.
 */
function mayBeOfPreviousOwner(flow: TapFlow, to: string, { hasReusedAddress, hasChangedOwner }: KnownNodes): boolean {
  // Calls that got no response may have been meant for the previous owner of the callee's address.
  if (hasReusedAddress(to) && flow.responseBytes === 0) return true;
  // An idle inbound socket may be a leftover from the previous owner of the caller's address.
  return flow.direction === 'in' && hasChangedOwner(flow.peer) && isCallerSilent(flow);
}

/** Applies a report from the tap at `node`. Returns the updated traffic and the report's latency histograms. */
export function withReport(
  traffic: Traffic,
  { node, report, nowMs }: { node: string; report: TapReport; nowMs: number },
  known: KnownNodes,
): { traffic: Traffic; fresh: ReportedLatency[] } {
  const { nodeAt, publishedAt, isTapped, isFormer } = known;
  const connections = new Map(traffic.connections);
  const fresh: ReportedLatency[] = [];
  const seen = new Set<string>();
  for (const reported of report.flows) {
    // A call to the host machine may reach a project node through a published port.
    const isToMachine = reported.direction === 'out' && reported.peer === MACHINE;
    const published = isToMachine ? publishedAt(reported.port, reported.transport) : null;
    const flow = published === null ? reported : { ...reported, port: published.port };
    const peer = published?.node ?? nodeAt(flow.peer);
    // Skip outbound traffic if the receiver's tap also reports it, so that it is not counted twice. Multicast is always
    // skipped, because every group member reports it. From a skipped flow, record only whether the caller forwards
    // requests.
    const isReportedByReceiver = flow.group !== null || (published === null && peer !== null && isTapped(peer));
    if (flow.direction === 'out' && isReportedByReceiver) {
      noteRelaying(connections, keyOf(node, peer ?? OUTSIDE, flow), flow);
      continue;
    }
    const [from, to] = flow.direction === 'in' ? [peer ?? OUTSIDE, node] : [node, peer ?? OUTSIDE];
    if (from === to) continue;
    // External DNS lookups are not application traffic.
    if (flow.protocol === 'dns' && to === OUTSIDE) continue;
    const key = keyOf(from, to, flow);
    const before = connections.get(key);
    if (before === undefined && mayBeOfPreviousOwner(flow, to, known)) continue;
    const unusedSockets = before?.unusedSockets ?? 0;
    const slice = sliceOf(flow, report, nowMs, unusedSockets);
    // Count one-way messages to a node's former address as failed. They are lost without any error.
    if (flow.direction === 'out' && flow.responseBytes === 0 && isFormer(flow.peer))
      slice.failed = Math.max(slice.failed, slice.requests);
    // All outside addresses are merged into one connection, so a report can contain the same connection several times.
    const isAlreadyInReport = seen.has(key) && before !== undefined;
    seen.add(key);
    const canHaveHeartbeats = from !== OUTSIDE && to !== OUTSIDE && before?.isRelayed !== true;
    const isActive = slice.requests + slice.bytes + flow.open > 0;
    connections.set(key, {
      from,
      to,
      flow: isAlreadyInReport
        ? { ...flow, open: flow.open + before.flow.open, waiting: flow.waiting + before.flow.waiting }
        : flow,
      requests: (before?.requests ?? 0) + slice.requests,
      pushed: (before?.pushed ?? 0) + slice.pushed,
      failed: (before?.failed ?? 0) + slice.failed,
      unusedSockets: unusedSocketsAfter(flow, unusedSockets),
      history: withSlice(before?.history ?? NO_HISTORY, slice),
      firstMs: before?.firstMs ?? nowMs,
      client: flow.client ?? before?.client,
      heartbeats: canHaveHeartbeats ? heartbeatsAfter(before?.heartbeats ?? null, flow.beat, report, nowMs) : null,
      purpose: flow.purpose ?? before?.purpose ?? 'calls',
      lastPushedAtMs: flow.pushed > 0 ? nowMs : before?.lastPushedAtMs,
      isRelayed: flow.beat === 'relayed' || before?.isRelayed === true,
      outsideBefore:
        published === null ? null : (before?.outsideBefore ?? connections.get(keyOf(OUTSIDE, to, flow))?.requests ?? 0),
      lastMs: isActive ? nowMs : (before?.lastMs ?? nowMs),
    });
    if (flow.latency.length > 0) fresh.push({ from, to, buckets: flow.latency });
  }
  for (const [key, tracked] of connections)
    if (tracked.lastMs < nowMs - IDLE_EXPIRY_MS && !isLasting(tracked)) connections.delete(key);
  return { traffic: { connections, sinceMs: traffic.sinceMs ?? nowMs }, fresh };
}

/**
 * Whether a connection is part of the project's design, however rarely it is used, like a registration at startup. One
 * that only ever failed may have been misdirected, and ephemeral ports would pile up.
 */
const isLasting = ({ from, to, flow, purpose, requests, failed }: Tracked): boolean =>
  from !== OUTSIDE && to !== OUTSIDE && purpose === 'calls' && requests > failed && flow.port < EPHEMERAL_PORTS_FROM;

/** Drops the connections of a removed node. */
export function withoutNode(traffic: Traffic, node: string): Traffic {
  const remaining = [...traffic.connections].filter(([, { from, to }]) => from !== node && to !== node);
  return { ...traffic, connections: new Map(remaining) };
}

/**
 * Drops connections whose peer seemed to be outside the project but turned out to be one of its nodes. This happens
 * when a new container makes calls before Orrery knows its address.
 */
export function withoutKnown(traffic: Traffic, nodeAt: AddressBook): Traffic {
  const isOutsidePeer = ({ from, to }: Tracked) => from === OUTSIDE || to === OUTSIDE;
  const remaining = [...traffic.connections].filter(
    ([, candidate]) => !isOutsidePeer(candidate) || nodeAt(candidate.flow.peer) === null,
  );
  return { ...traffic, connections: new Map(remaining) };
}

/**
 * Drops the connections that were wrongly attributed to the node `former`. This happens when a new container takes over
 * that node's `address` and has traffic before Orrery notices. `startedAtMs` is the new container's start time.
 */
export function withoutMisattributed(
  traffic: Traffic,
  former: string,
  address: string,
  startedAtMs = Infinity,
): Traffic {
  const isMistaken = ({ from, to, flow, requests, failed, firstMs }: Tracked): boolean => {
    if (flow.peer !== address) return false;
    // Outbound calls to the address are misattributed if all of them failed. Inbound calls from the address are
    // misattributed if they began after the new container started.
    if (flow.direction === 'out') return to === former && requests === failed;
    return from === former && firstMs >= startedAtMs;
  };
  return {
    ...traffic,
    connections: new Map([...traffic.connections].filter(([, candidate]) => !isMistaken(candidate))),
  };
}

/** Drops the connections from outside the project whose caller has one of these addresses. */
export function withoutCallers(traffic: Traffic, addresses: readonly string[]): Traffic {
  const remaining = [...traffic.connections].filter(
    ([, { from, flow }]) => from !== OUTSIDE || !addresses.includes(flow.peer),
  );
  return { ...traffic, connections: new Map(remaining) };
}

/** All connections with their current metrics, in a stable order. */
export function connectionsOf({ connections, sinceMs }: Traffic, nowMs: number): Connection[] {
  const all = [...connections.values()];
  return [...connections]
    .filter(([, connection]) => !duplicatesPublishedCalls(connection, all))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, tracked]): Connection => {
      const { from, to, flow, requests, pushed, failed, history, heartbeats, purpose, lastPushedAtMs, client } =
        tracked;
      const hasRecentReport = windowAt(history, nowMs).length > 0;
      return {
        from,
        to,
        port: flow.port,
        transport: flow.transport,
        protocol: flow.protocol,
        purpose,
        open: hasRecentReport ? flow.open : 0,
        waiting: hasRecentReport ? flow.waiting : 0,
        requests,
        pushed,
        failed,
        ...ratesAt(history, nowMs, nowMs - (sinceMs ?? nowMs)),
        ...(lastPushedAtMs !== undefined && { lastPushedAtMs }),
        ...(client !== undefined && { client }),
        group: flow.group,
        heartbeats: heartbeats && heartbeatsAt(heartbeats, nowMs),
      };
    });
}

/** Tolerance for comparing the caller's and the callee's request counts. Within it, they count as the same traffic. */
const SKEW = { requests: 3, ratio: 0.1 } as const;

/**
 * Whether this connection only seems to come from outside the project. That is the case if all its calls come from
 * project containers that use a published port. Such a connection is hidden, because those calls are already shown as
 * connections from the containers.
 */
function duplicatesPublishedCalls({ from, to, flow, requests }: Tracked, all: readonly Tracked[]): boolean {
  if (from !== OUTSIDE) return false;
  const matching = all.filter(
    (candidate) =>
      candidate.outsideBefore !== null &&
      candidate.to === to &&
      candidate.flow.port === flow.port &&
      candidate.flow.transport === flow.transport,
  );
  if (matching.length === 0) return false;
  const before = Math.min(...matching.map(({ outsideBefore }) => outsideBefore ?? 0));
  const explained = matching.reduce((sum, candidate) => sum + candidate.requests, before);
  return requests - explained <= Math.max(SKEW.requests, requests * SKEW.ratio);
}
