/**
 * Presents Docker on several machines as one engine. Each node runs on the host named in its `NodeRef`, and reaches the
 * other nodes by name on an overlay network. An unreachable host does not fail the engine: its nodes are omitted from
 * the list, and calls for them fail with host-unavailable.
 */
import path from 'node:path';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { PortName } from '#protocol/roles.ts';
import { createClusterFiles } from '../supervisor/cluster-files.ts';
import { homeIn } from '../../shared/home.ts';
import { DockerEngine, type DockerEngineOptions } from '../../shared/engine/docker/docker-engine.ts';
import type { DockerProjects } from '../../shared/engine/docker/docker-engine-projects.ts';
import type { DockerTerminals } from '../../shared/engine/docker/docker-engine-terminals.ts';
import type {
  ClusterRef,
  ContainerEngine,
  EngineEvent,
  EngineNode,
  Leftovers,
  LogLine,
  LogOptions,
  NodeRef,
  NodeSpec,
  NodeStats,
  PrepareProgress,
  PublishedNode,
} from '../../shared/engine/engine.ts';
import type { EngineTime } from '../../shared/engine/engine-time.ts';
import { EventQueue } from '../../shared/engine/event-queue.ts';
import type { FleetHost } from './fleet-host.ts';
import { FleetHosts } from './fleet-hosts.ts';
import { pause } from '../../shared/engine/concurrency.ts';
import type { TapHost } from '../../shared/engine/tap-host.ts';

const LIST_LIMIT_MS = 3_000;
const RECONNECT_MS = 1_000;

/**
 * Creates one engine that combines the local Docker engine in `options` with the remote hosts listed in the data
 * folder.
 */
export function fleetOf(options: DockerEngineOptions): ContainerEngine {
  const home = new DockerEngine(options);
  const tag = async () => (await home.prepare(() => undefined)) ?? '';
  const file = path.join(options.home, 'hosts.json');
  const files = createClusterFiles(homeIn(options.home).clusters);
  const clusters = () => files.all().map(({ cluster }) => cluster);
  return new FleetEngine(home, new FleetHosts({ file, docker: options, tag, clusters }));
}

export class FleetEngine implements ContainerEngine {
  readonly kind: ContainerEngine['kind'];
  readonly environment?: Record<string, string>;
  readonly hosts: FleetHosts;
  readonly projects?: DockerProjects;
  readonly helpers?: NonNullable<ContainerEngine['helpers']>;
  readonly terminals?: DockerTerminals;
  readonly taps?: TapHost;
  readonly storeClients?: NonNullable<ContainerEngine['storeClients']>;
  readonly time?: EngineTime;
  readonly prepareFunction?: NonNullable<ContainerEngine['prepareFunction']>;
  /** The engine on the panel's own machine. */
  readonly #home: ContainerEngine;
  /** Cluster removals to complete when an unreachable host recovers. */
  readonly #pendingRemovals = new Map<string, { keepVolumes: boolean }>();

  constructor(home: ContainerEngine, hosts: FleetHosts) {
    this.#home = home;
    this.kind = home.kind;
    this.hosts = hosts;
    const { environment, projects, terminals, taps, storeClients, helpers, time, prepareFunction } = home;
    Object.assign(this, { environment, projects, terminals, taps, storeClients, helpers, time, prepareFunction });
    hosts.onBack = (host) => this.#completeRemovals(host);
  }

  info() {
    return this.#home.info();
  }

  /** Builds the image and copies it to the hosts. A host on which that fails is marked unavailable. */
  async prepare(onProgress: (progress: PrepareProgress) => void): Promise<string | null> {
    const image = await this.#home.prepare(onProgress);
    await Promise.all(
      this.hosts.all.map((host) =>
        host
          .call((engine) => engine.prepare(onProgress))
          .catch((error: unknown) => host.markLost(toOrreryError(error).message)),
      ),
    );
    return image;
  }

  image() {
    return this.#home.image();
  }

  async createCluster(cluster: ClusterRef, options?: { spansHosts: boolean }): Promise<void> {
    // The cluster is starting again, so cancel any removal that is still waiting for an unreachable host. Nodes left
    // from the earlier run will appear in `list()` instead.
    this.#pendingRemovals.delete(cluster.cluster);
    if (options?.spansHosts === true) await this.hosts.recreateSwarmIfMoved();
    return this.#home.createCluster(cluster, options);
  }

  address(node: PublishedNode, port: PortName) {
    return this.#home.address(node, port);
  }

  async launch(spec: NodeSpec): Promise<void> {
    if (Object.keys(spec.publish ?? {}).length > 0 && this.hosts.of(spec) !== null)
      throw new OrreryError('host-unfit', {
        host: spec.host ?? '',
        reason: `${spec.node} publishes ports on this machine, so it has to run here`,
      });
    await this.#onHostOf(spec, (engine) => engine.launch(spec));
  }

  kill(node: NodeRef) {
    return this.#onHostOf(node, (engine) => engine.kill(node));
  }
  stop(node: NodeRef, graceMs: number) {
    return this.#onHostOf(node, (engine) => engine.stop(node, graceMs));
  }
  pause(node: NodeRef) {
    return this.#onHostOf(node, (engine) => engine.pause(node));
  }
  unpause(node: NodeRef) {
    return this.#onHostOf(node, (engine) => engine.unpause(node));
  }
  remove(node: NodeRef, options: { keepVolume: boolean }) {
    return this.#onHostOf(node, (engine) => engine.remove(node, options));
  }

  logs(node: NodeRef, options: LogOptions): AsyncGenerator<LogLine> {
    return this.#streamFromHostOf(node, (engine) => engine.logs(node, options));
  }
  stats(node: NodeRef, signal: AbortSignal): AsyncGenerator<NodeStats> {
    return this.#streamFromHostOf(node, (engine) => engine.stats(node, signal));
  }

  async list(silentHosts = new Set<string>()): Promise<EngineNode[]> {
    const remote = this.hosts.all.map(async (host): Promise<EngineNode[]> => {
      try {
        const nodes = await host.call((engine) => engine.list(), LIST_LIMIT_MS);
        return nodes.map((node) => ({ ...node, host: host.name }));
      } catch (error) {
        if (toOrreryError(error).code !== 'host-unavailable') throw error;
        silentHosts.add(host.name);
        // Probe in the background, so that this host does not delay the list.
        host.probe().catch(() => undefined);
        return [];
      }
    });
    return (await Promise.all([this.#home.list(), ...remote])).flat();
  }

  /** Merges the events of the local engine and of every remote host, including hosts that are added later. */
  async *events(signal: AbortSignal, onListening?: () => void): AsyncGenerator<EngineEvent> {
    const queue = new EventQueue<EngineEvent>();
    const ending = new AbortController();
    const until = AbortSignal.any([signal, ending.signal]);
    const followRemote = (host: FleetHost) => followHost(host, queue, until);
    const localSubscription = Promise.withResolvers<void>();
    const followLocal = async () => {
      for await (const event of this.#home.events(until, localSubscription.resolve)) queue.push(event);
    };
    // When the local engine's stream ends or fails, so does the merged stream. When a remote host's stream ends, it
    // reconnects instead.
    followLocal().then(
      () => queue.end(),
      (error: unknown) => queue.fail(toOrreryError(error)),
    );
    // Call `onListening` once the local engine has subscribed and every remote host has made its first attempt to
    // subscribe.
    const subscriptions = [localSubscription.promise, ...this.hosts.all.map(followRemote)];
    const unsubscribe = this.hosts.onAdded(followRemote);
    if (onListening !== undefined) Promise.all(subscriptions).then(onListening, () => undefined);
    try {
      yield* queue.read(signal);
    } finally {
      unsubscribe();
      ending.abort();
    }
  }

  async removeCluster(cluster: string, options: { keepVolumes: boolean }): Promise<void> {
    const remote = await Promise.all(
      this.hosts.all.map((host) =>
        host.call((engine) => engine.removeCluster(cluster, options)).catch(ignoreUnavailable),
      ),
    );
    if (remote.includes('away')) this.#pendingRemovals.set(cluster, options);
    await this.#home.removeCluster(cluster, options);
  }

  async leftovers(cluster?: string): Promise<Leftovers> {
    const count = (engine: ContainerEngine) => engine.leftovers(cluster);
    const remote = this.hosts.all.map((host) => host.call(count, LIST_LIMIT_MS).catch(ignoreUnavailable));
    return sum((await Promise.all([count(this.#home), ...remote])).filter((counts) => counts !== 'away'));
  }

  async volumeBytes(): Promise<Map<string, number>> {
    const remote = this.hosts.all.map((host) => host.call((engine) => engine.volumeBytes()).catch(ignoreUnavailable));
    const total = new Map<string, number>();
    for (const sizes of await Promise.all([this.#home.volumeBytes(), ...remote]))
      if (sizes !== 'away') for (const [cluster, bytes] of sizes) total.set(cluster, (total.get(cluster) ?? 0) + bytes);
    return total;
  }

  async clean(clusters?: readonly string[]): Promise<Leftovers> {
    // Clean the remote hosts first. The local engine removes the shared overlay networks, which works only after all
    // containers have left them.
    const remote = await Promise.all(
      this.hosts.all.map((host) => host.call((engine) => engine.clean(clusters)).catch(ignoreUnavailable)),
    );
    return sum([await this.#home.clean(clusters), ...remote.filter((counts) => counts !== 'away')]);
  }

  async close(): Promise<void> {
    await Promise.all([this.#home.close(), this.hosts.close()]);
  }

  #onHostOf<T>(node: NodeRef, work: (engine: ContainerEngine) => Promise<T>): Promise<T> {
    const host = this.hosts.of(node);
    return host === null ? work(this.#home) : host.call(work);
  }

  async *#streamFromHostOf<T>(node: NodeRef, open: (engine: ContainerEngine) => AsyncIterable<T>): AsyncGenerator<T> {
    const host = this.hosts.of(node);
    try {
      yield* open(host?.engine ?? this.#home);
    } catch (error) {
      throw host?.failure(error) ?? error;
    }
  }

  /** Completes the cluster removals that a host missed while it was unreachable. */
  async #completeRemovals(host: FleetHost): Promise<void> {
    // Iterate over a copy, because this method may run for another host at the same time and delete entries.
    for (const [cluster, options] of new Map(this.#pendingRemovals)) {
      await host.call((engine) => engine.removeCluster(cluster, options));
      // Remove the cluster from the local engine last, because that also removes the overlay network. Postpone it until
      // every host is reachable.
      if (this.hosts.all.some(({ trouble }) => trouble !== null)) continue;
      await this.#home.removeCluster(cluster, options);
      this.#pendingRemovals.delete(cluster);
    }
  }
}

/**
 * Follows a host's events, reconnecting as needed. Resolves after the first attempt to subscribe, successful or not.
 */
function followHost(host: FleetHost, queue: EventQueue<EngineEvent>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const listen = async () => {
      while (!signal.aborted) {
        try {
          // An empty call, which throws unless the host is reachable and still has the expected engine.
          await host.call(() => Promise.resolve());
          for await (const event of host.engine.events(signal, resolve)) queue.push({ ...event, host: host.name });
          if (!signal.aborted) host.markLost('its events ended');
        } catch (error) {
          // Called for its side effect: it marks the host as lost if its engine is unavailable.
          host.failure(error);
        }
        resolve();
        await pause(RECONNECT_MS, signal);
      }
      resolve();
    };
    listen().catch(() => undefined);
  });
}

/** A `catch` handler that returns `away` in place of the result of an unreachable host, and rethrows other errors. */
function ignoreUnavailable(error: unknown): 'away' {
  if (toOrreryError(error).code === 'host-unavailable') return 'away';
  throw error;
}

function sum(all: Leftovers[]): Leftovers {
  const total: Leftovers = { nodes: 0, networks: 0, volumes: 0 };
  for (const { nodes, networks, volumes, images } of all) {
    total.nodes += nodes;
    total.networks += networks;
    total.volumes += volumes;
    if (images !== undefined) total.images = (total.images ?? 0) + images;
  }
  return total;
}
