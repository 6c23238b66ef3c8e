/**
 * Manages one tap (a traffic observer) per running container of the open project, and aggregates the taps' reports
 * into periodic samples.
 *
 * Taps report peers by IP address, and Docker reuses addresses. Traffic is attributed to nodes by these rules:
 * 1. An address belongs to the last node that had it, even after that node stops, because clients may keep calling it.
 *    It is released when another node takes it or the node is removed.
 * 2. When an address changes owner, connections to the previous owner are discarded if all their requests failed.
 *    Those were probably early calls to the new owner.
 * 3. For ADDRESS_REUSE_MS after that, a new connection to the new owner is ignored until it carries a response. The
 *    caller may still be trying to reach the previous owner.
 * 4. A connection from the new owner counts only once it has traffic: an idle socket may be the previous owner's.
 */
import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { merge } from '#algorithms/histogram.ts';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import { edgesOf, reachablePortsIn, withoutPeers } from '#core/compose/project/tap-reports.ts';
import type { TapFaultState, TapFlow, TapListener, TapReport, TapRuleCounts } from '#protocol/tap.ts';
import { entryLatencies } from '#core/compose/project/entry-requests.ts';
import { heartbeatEvents } from '#core/shared/services/heartbeats.ts';
import { ServedRequests } from '#core/compose/project/served-requests.ts';
import { lookupEvents, NO_LOOKUPS } from '#core/compose/project/lookups.ts';
import type { Measuring } from '#core/shared/services/project.ts';
import { plainLines, errorLine } from '#core/shared/services/tool-output.ts';
import type { Connection } from '#core/shared/services/traffic.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import type { SamplePush } from '#contract/contract.ts';
import {
  connectionsOf,
  NO_TRAFFIC,
  withoutCallers,
  withoutKnown,
  withoutMisattributed,
  withoutNode,
  withReport,
} from '#core/compose/project/traffic-tracker.ts';
import { Semaphore } from '../../shared/engine/concurrency.ts';
import type { Tap } from '../tap/tap.ts';
import { LoopbackWatch } from './loopback-watch.ts';
import type { TapTarget } from './tap-target.ts';
import { RequestFeed, type RequestListener, type RequestSubscription } from '../requests/request-feed.ts';

export type ProjectTapsOptions = {
  /**
   * Starts a tap for the container with this id. If `container` is null, starts the loopback tap that all host-network
   * containers share.
   */
  attach(container: string | null): Promise<Tap>;
  nowMs(): number;
  /** Whether the node's container ran to completion: it exited with code 0 and is not set to restart. */
  hasFinished(node: string): boolean;
  onMeasuring(node: string, measuring: Measuring): void;
  onSample(push: SamplePush): void;
  onEvent(heartbeatChanges: JournalBody): void;
  /** Reports the ports that a host-network container listens on. */
  onListeners(node: string, listeners: readonly TapListener[]): void;
};

const SAMPLE_MS = 250;
/** Maximum time that a project's start waits for the taps of its dependencies. */
const START_LIMIT_MS = 20_000;
/**
 * After an IP address moves to another node, callers may still be trying to reach its previous owner for this long
 * (rule 3 in the file header).
 */
const ADDRESS_REUSE_MS = 60_000;
/** Timeout for counting a tap's fault rules. Long enough for the tap to start first on a busy machine. */
const RULES_TIMEOUT_MS = 20_000;
/** Maximum number of taps that start concurrently. A start is CPU-intensive and would slow down the project. */
const CONCURRENT_STARTS_MAX = 3;

/** A tap that is starting or running. `place` is its container, and `ended` aborts when the tap is detached. */
type AttachedTap = { place: TapTarget; tap: Promise<Tap>; ended: AbortController };

export class ProjectTaps {
  readonly #options: ProjectTapsOptions;
  readonly #attached = new Map<string, AttachedTap>();
  /**
   * Maps a peer's IP address or container id to the last node that had it (rule 1 in the file header). Ids are needed
   * for host-network containers, which have no separate address. The loopback tap reports those by id.
   */
  readonly #nodeByAddressOrId = new Map<string, string>();
  /** Maps a published host port, such as `8080/tcp`, to the node and container port behind it. */
  readonly #nodeByPublishedPort = new Map<string, { node: string; port: number }>();
  /** When each node last took over an IP address from another node (rule 3 in the file header). */
  readonly #addressInheritedAtMs = new Map<string, number>();
  /** IP addresses that have belonged to more than one node (rule 4 in the file header). */
  readonly #reassignedAddresses = new Set<string>();
  /** Addresses of the database client containers that Orrery runs in the project's network. Their traffic is hidden. */
  readonly ignoredAddresses = new Set<string>();
  /** Set while the outside is blocked. Calls to other addresses are hidden, because their failures are Orrery's doing. */
  reachable: readonly string[] | null = null;
  readonly served = new ServedRequests();
  readonly #flowListeners = new Set<(node: string, flows: readonly TapFlow[]) => void>();
  readonly #listeningPorts = new Map<string, readonly number[]>();
  readonly #faults = new Map<string, TapFaultState[]>();
  /** Nodes with a working tap. */
  readonly #tappedNodes = new Set<string>();
  readonly #requests = new RequestFeed();
  readonly #loopback: LoopbackWatch;
  readonly #startSemaphore = new Semaphore(CONCURRENT_STARTS_MAX);
  #traffic = NO_TRAFFIC;
  /** Connections whose heartbeats stopped. */
  #missingHeartbeats: ReadonlySet<string> = new Set();
  #lookups = NO_LOOKUPS;
  /** Nodes already reported as unreachable because they listen only on 127.0.0.1. */
  readonly #unreachable = new Set<string>();
  #failedHosts: { node: string; host: string }[] = [];
  #latencies: NonNullable<SamplePush['sample']['nodeLatencies']> = [];
  #timer: NodeJS.Timeout;

  constructor(options: ProjectTapsOptions) {
    this.#options = options;
    this.#loopback = new LoopbackWatch({
      attach: async () => {
        const tap = await options.attach(null);
        this.#requests.add(tap);
        return tap;
      },
      onReport: (node, report) => {
        this.#applyReport(node, report);
        options.onListeners(node, report.listeners ?? []);
      },
      onMeasuring: (node, error) =>
        options.onMeasuring(node, error === null ? { state: 'on' } : { state: 'off', reason: reasonOf(error) }),
    });
    this.#timer = setInterval(() => this.#emitSample(), SAMPLE_MS);
  }

  get connections(): Connection[] {
    return connectionsOf(this.#traffic, this.#options.nowMs()).map((connection) => {
      const { heartbeats, from, to } = connection;
      const sender = heartbeats?.from === 'callee' ? to : from;
      // Drop the heartbeat if its sender has run to completion, so that it is not reported as missing.
      return heartbeats !== null && this.#options.hasFinished(sender)
        ? { ...connection, heartbeats: null }
        : connection;
    });
  }

  /** Streams individual requests in batches, a few times a second, until stopped. */
  watchRequests(listener: RequestListener): RequestSubscription {
    return this.#requests.subscribe(listener);
  }

  /** Passes on the flows of each report, until the returned function is called. */
  watchFlows(listener: (node: string, flows: readonly TapFlow[]) => void): () => void {
    this.#flowListeners.add(listener);
    return () => this.#flowListeners.delete(listener);
  }

  /** The addresses that these nodes have or had (rule 1 in the file header). */
  addressesOf(nodes: readonly string[]): string[] {
    return [...this.#nodeByAddressOrId].flatMap(([address, node]) =>
      isIP(address) && nodes.includes(node) ? address : [],
    );
  }

  /** A node's tap, or null if none is attached. Rejects, for example with `tap-refused`, if it failed to start. */
  tapOf(node: string): Promise<Tap> | null {
    return this.#attached.get(node)?.tap ?? null;
  }

  /** The TCP ports on which other containers can reach the node; null until its tap has reported. */
  listeningPorts(node: string): readonly number[] | null {
    return this.#listeningPorts.get(node) ?? null;
  }

  /**
   * Hides all calls from these addresses, including calls that were already recorded. An address is shown again once a
   * project container takes it.
   */
  ignoreAddresses(addresses: readonly string[]): void {
    for (const address of addresses) this.ignoredAddresses.add(address);
    this.#traffic = withoutCallers(this.#traffic, addresses);
  }

  /** The state of fault `id` in the latest report from the node's tap. */
  faultState(node: string, id: string): TapFaultState | undefined {
    return this.#faults.get(node)?.find((fault) => fault.id === id);
  }

  /** Counts the fault rules in each tapped node's network namespace. `rules` is null if the tap does not respond. */
  ruleCounts(): Promise<{ node: string; rules: TapRuleCounts | null }[]> {
    const timeout = delay(RULES_TIMEOUT_MS, null, { ref: false });
    const counts = [...this.#attached].map(async ([node, { tap }]) => {
      const counting = tap.then(
        (started) => started.countRules().catch(() => null),
        // A tap that never started has installed no rules.
        () => undefined,
      );
      const rules = await Promise.race([counting, timeout]);
      return rules === undefined ? [] : [{ node, rules }];
    });
    return Promise.all(counts).then((perNode) => perNode.flat());
  }

  /**
   * Records which node owns each address and published port. Call it on every container refresh, even before taps are
   * attached. If a change of owner were missed, calls meant for the previous owner would be attributed to the new one.
   */
  updateAddresses(targets: readonly TapTarget[]): void {
    for (const { node, ports, hostNetwork } of targets)
      for (const { host, protocol, container } of hostNetwork ? [] : ports)
        this.#nodeByPublishedPort.set(`${host}/${protocol}`, { node, port: container });
    for (const { node, id, addresses, startedAtMs } of targets)
      for (const address of [id, ...addresses]) {
        const previousOwner = this.#nodeAt(address) ?? node;
        if (previousOwner !== node) {
          this.#addressInheritedAtMs.set(node, this.#options.nowMs());
          this.#traffic = withoutMisattributed(this.#traffic, previousOwner, address, startedAtMs);
          this.#reassignedAddresses.add(address);
        }
        if (this.ignoredAddresses.delete(address)) this.#reassignedAddresses.add(address);
        this.#nodeByAddressOrId.set(address, node);
      }
    this.#traffic = withoutKnown(this.#traffic, (address) => this.#nodeAt(address));
  }

  /** Resolves when all requested taps have started or failed, on timeout, or when `signal` aborts. */
  async waitUntilStarted(signal: AbortSignal): Promise<void> {
    const starting = Promise.allSettled([...this.#attached.values()].map(({ tap }) => tap));
    await Promise.race([starting, delay(START_LIMIT_MS, undefined, { ref: false, signal }).catch(() => undefined)]);
  }

  /** Reconciles the taps with the running containers: attaches missing ones and detaches stale ones. */
  reconcile(targets: readonly TapTarget[]): void {
    this.updateAddresses(targets);
    const [hostNetworkTargets, isolatedTargets] = [true, false].map((usesHostNetwork) =>
      targets.filter(({ hostNetwork }) => hostNetwork === usesHostNetwork),
    );
    this.#loopback.reconcile(hostNetworkTargets ?? []);
    const desired = new Map(isolatedTargets?.map((target) => [target.node, target]));
    for (const [node, attached] of this.#attached) {
      const target = desired.get(node);
      if (target?.id === attached.place.id && target.startedAtMs === attached.place.startedAtMs)
        attached.place = target;
      else this.#detach(node, attached);
    }
    for (const target of desired.values()) if (!this.#attached.has(target.node)) this.#attach(target);
  }

  /** Drops a removed node's addresses and connections. */
  forget(node: string): void {
    for (const [address, owner] of this.#nodeByAddressOrId) if (owner === node) this.#nodeByAddressOrId.delete(address);
    for (const [port, owner] of this.#nodeByPublishedPort)
      if (owner.node === node) this.#nodeByPublishedPort.delete(port);
    this.#addressInheritedAtMs.delete(node);
    this.#traffic = withoutNode(this.#traffic, node);
  }

  /** Removes all taps, without affecting the project's own connections. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    const taps = [...this.#attached.values()];
    for (const [node, attached] of this.#attached) this.#detach(node, attached, false);
    await Promise.all(
      [...taps.map(async ({ tap }) => (await tap).close()), this.#loopback.close()].map((closing) =>
        closing.catch(() => undefined),
      ),
    );
  }

  #attach(place: TapTarget): void {
    const { attach, onMeasuring } = this.#options;
    const { node } = place;
    const ended = new AbortController();
    const start = () => {
      // Skip the start if the container exited, or the project was closed, while this start was queued.
      if (ended.signal.aborted) throw new OrreryError('container-gone', { container: node });
      return attach(place.id);
    };
    const attached: AttachedTap = { place, tap: this.#startSemaphore.run(async () => start()), ended };
    this.#attached.set(node, attached);
    this.#readReports(node, attached).catch((error: unknown) => {
      // Do not report a tap failure if the container has exited. The node's state already shows the exit.
      if (attached.ended.signal.aborted || toOrreryError(error).code === 'container-gone') return;
      onMeasuring(node, { state: 'off', reason: reasonOf(error) });
    });
  }

  async #readReports(node: string, { tap: attaching, ended: { signal } }: AttachedTap): Promise<void> {
    const tap = await attaching;
    if (signal.aborted) return;
    this.#tappedNodes.add(node);
    this.#options.onMeasuring(node, { state: 'on' });
    this.#requests.add(tap);
    const addresses = { nodeAt: this.#nodeAt.bind(this), isFormer: this.#isStaleAddress.bind(this) };
    try {
      for await (const unfiltered of tap.reports(new AbortController().signal)) {
        const own = withoutPeers(unfiltered, (one) => one.direction === 'in' && this.ignoredAddresses.has(one.peer));
        for (const listener of this.#flowListeners) listener(node, own.flows);
        const report = withoutPeers(
          own,
          (one) => one.direction === 'out' && this.reachable?.includes(one.peer) === false,
        );
        // A detached tap still reports the last requests of its container.
        this.#requests.publish(node, report, addresses);
        if (signal.aborted) continue;
        this.#faults.set(node, report.faults);
        this.#reportUnreachable(node, unfiltered);
        this.#applyReport(node, report);
      }
    } finally {
      this.#requests.delete(tap);
    }
  }

  /** Reports a common mistake: a server bound to 127.0.0.1 works locally but is unreachable in a container. */
  #reportUnreachable(node: string, { flows, ownPorts = [] }: TapReport): void {
    const isRefused = ({ direction, port, refused }: TapFlow) =>
      direction === 'in' && refused > 0 && ownPorts.includes(port);
    const port = flows.find(isRefused)?.port;
    if (port === undefined || this.#unreachable.has(node)) return;
    this.#unreachable.add(node);
    const reason = `listens on 127.0.0.1 only, so others cannot reach its port ${port}; let it listen on 0.0.0.0`;
    this.#options.onEvent({ type: 'node-failed', node, code: 'unreachable', reason });
  }

  #nodeAt(address: string): string | null {
    return this.#nodeByAddressOrId.get(address) ?? null;
  }

  /** Whether `address` is the former address of a running node that now has a different one. */
  #isStaleAddress(address: string): boolean {
    const target = this.#attached.get(this.#nodeAt(address) ?? '')?.place;
    return target !== undefined && target.id !== address && !target.addresses.includes(address);
  }

  /** Merges a report into the traffic state, and buffers its latencies for the next sample. */
  #applyReport(node: string, report: TapReport): void {
    this.#listeningPorts.set(node, reachablePortsIn(report));
    // A node counts as tapped only once its tap is running. Until then, requests to the node are counted by its
    // callers' taps.
    const isTapped = (other: string) => this.#tappedNodes.has(other);
    const nodeAt = (address: string) => this.#nodeAt(address);
    const nowMs = this.#options.nowMs();
    const hasReusedAddress = (other: string) =>
      nowMs - (this.#addressInheritedAtMs.get(other) ?? -Infinity) < ADDRESS_REUSE_MS;
    const publishedAt = (port: number, transport: string) =>
      this.#nodeByPublishedPort.get(`${port}/${transport}`) ?? null;
    const hasChangedOwner = (address: string) => this.#reassignedAddresses.has(address);
    const isFormer = (address: string) => this.#isStaleAddress(address);
    const knownNodes = { nodeAt, publishedAt, isTapped, hasReusedAddress, hasChangedOwner, isFormer };
    const { traffic, fresh } = withReport(this.#traffic, { node, report, nowMs }, knownNodes);
    this.#traffic = traffic;
    this.served.add(node, report, nodeAt, nowMs);
    this.#failedHosts.push(...report.failedHosts.map((host) => ({ node, host })));
    // `fresh` holds the latency histograms that this report added, one per connection.
    for (const { from, to, buckets } of fresh)
      this.#latencies.push({ series: 'connection', node: `${from}→${to}`, buckets: buckets.map(([a, b]) => [a, b]) });
  }

  #detach(node: string, attached: AttachedTap, close = true): void {
    attached.ended.abort();
    this.#attached.delete(node);
    this.#tappedNodes.delete(node);
    this.#faults.delete(node);
    this.#listeningPorts.delete(node);
    this.#unreachable.delete(node);
    // Ignore errors from closing, because the tap may already have exited together with its container.
    if (close) attached.tap.then((tap) => tap.close()).catch(() => undefined);
  }

  /** Emits heartbeat and DNS lookup events, and one sample with the current connections and buffered latencies. */
  #emitSample(): void {
    const atMs = this.#options.nowMs();
    const connections = this.connections;
    const { missing, events } = heartbeatEvents(this.#missingHeartbeats, connections);
    this.#missingHeartbeats = missing;
    const { lookups, events: lookupChanges } = lookupEvents(this.#lookups, this.#failedHosts.splice(0), atMs);
    this.#lookups = lookups;
    for (const body of [...events, ...lookupChanges]) this.#options.onEvent(body);
    const nodeLatencies = this.#latencies;
    this.#latencies = [];
    const edges = connections.flatMap(edgesOf);
    const buckets = entryLatencies(connections, nodeLatencies).reduce<[number, number][]>(
      (all, one) => merge(all, one.buckets),
      [],
    );
    const latencies = buckets.length === 0 ? [] : [{ series: 'connection' as const, buckets }];
    const emptyFields = { beats: [], suspicions: [], traces: [], gauges: {} };
    const sample = { atMs, intervalMs: SAMPLE_MS, edges, latencies, nodeLatencies, ...emptyFields };
    this.#options.onSample({ monitor: 'project', receivedAtMs: atMs, sample, connections });
  }
}

/** A one-line explanation, for the user, of why a tap failed. */
function reasonOf(error: unknown): string {
  const { code, message, details } = toOrreryError(error);
  return errorLine(plainLines(code === 'tap-refused' ? String(details['reason']) : message)) ?? 'unknown';
}
