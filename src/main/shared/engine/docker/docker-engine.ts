/** The Docker adapter: runs nodes as containers on any engine with a Docker-compatible API. */
import path from 'node:path';
import type Docker from 'dockerode';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import { containerPort, type PortName } from '#protocol/roles.ts';
import { dockerEnvironment, type DockerCandidate } from './docker-discovery.ts';
import { connectDocker, type DockerClient } from './docker-engine-client.ts';
import type { ImageSource } from './docker-engine-copy.ts';
import { DockerImages } from './docker-images.ts';
import type { BuildWatch, FunctionImage, FunctionRecipe } from '../function-image.ts';
import { dockerInfo, type DockerInfo } from './docker-engine-info.ts';
import { createOptions, endOf, hasVolume, nodeOfContainer, specHash, stateOf } from './docker-engine-nodes.ts';
import { DockerObjects } from './docker-engine-objects.ts';
import { dockerEvents, dockerLogs, dockerStats, untilAborted, untilEnded } from './docker-engine-streams.ts';
import { CANNOT_PAUSE, DockerProjects } from './docker-engine-projects.ts';
import { DockerStoreClients } from './docker-engine-store-clients.ts';
import { DockerTaps } from './docker-engine-taps.ts';
import { DockerTerminals } from './docker-engine-terminals.ts';
import { takenPortError } from './docker-port-conflict.ts';
import { ReportedExits } from './docker-events.ts';
import { dockerError, nullIfUnknown } from './docker-errors.ts';
import type {
  ClusterRef,
  ContainerEngine,
  EngineEvent,
  EngineInfo,
  ImageState,
  EngineNode,
  EngineNodeState,
  Leftovers,
  LogLine,
  LogOptions,
  NodeRef,
  NodeSpec,
  NodeStats,
  PrepareProgress,
} from '../engine.ts';
import { findDockerfilesFolder } from '../../own-files.ts';
import {
  checkName,
  checkNode,
  checkPort,
  clusterLabels,
  containerName,
  keyOf,
  LABEL_PREFIX,
  labelKeys,
  networkName,
  nodeLabels,
  type LabelKeys,
} from '../engine-names.ts';
import type { EngineTime } from '../engine-time.ts';
import { Semaphore, KeyedMutex } from '../concurrency.ts';

/**
 * Maximum concurrent requests to start a container. The engine handles starts one at a time, so more requests would
 * only add load.
 */
const CONCURRENT_STARTS_MAX = 6;
const START_LIMIT_MS = 120_000;
const STOP_LIMIT_MS = 30_000;

export type DockerEngineOptions = {
  /** The data folder (ORRERY_HOME), which holds the caches. */
  home: string;
  /** The folder with one `<role>.mjs` bundle per role (out/containers). */
  bundlesFolder: string;
  /** The engine, as discoverDocker() found it. */
  candidate: DockerCandidate;
  /** Prefix of the label keys; defaults to `dev.orrery`. Tests override it to isolate themselves from real clusters. */
  labelPrefix?: string;
  /** The containers/ folder with the Dockerfiles. By default it is looked up beside the program. */
  recipesFolder?: string;
  /** Set for a remote host, which copies the node image from this source instead of building it. */
  imageFrom?: ImageSource;
};

export class DockerEngine implements ContainerEngine {
  readonly kind = 'docker';
  readonly environment: Record<string, string>;
  readonly projects: DockerProjects;
  readonly taps: DockerTaps;
  readonly storeClients: DockerStoreClients;
  readonly terminals: DockerTerminals;
  readonly helpers: NonNullable<ContainerEngine['helpers']>;
  readonly time: EngineTime;
  #options: DockerEngineOptions;
  #images: DockerImages;
  #keys: LabelKeys;
  #client: DockerClient;
  #objects: DockerObjects;
  /** Cache of start times by container id. The engine's container list does not include them. */
  #startedAtMs = new Map<string, number>();
  /** Cached engine info: the image platform and the supported resource limits. */
  #info: Promise<DockerInfo> | null = null;
  #exits = new ReportedExits();
  #mutex = new KeyedMutex();
  #starts = new Semaphore(CONCURRENT_STARTS_MAX);

  constructor(options: DockerEngineOptions) {
    this.#options = options;
    const { home, bundlesFolder, labelPrefix = LABEL_PREFIX, recipesFolder = findDockerfilesFolder() } = options;
    this.#keys = labelKeys(labelPrefix);
    this.environment = dockerEnvironment(options.candidate);
    this.#client = connectDocker(options.candidate.target);
    this.time = this.#client.time;
    const cacheFolder = path.join(home, 'cache');
    const platform = () => this.#info ?? this.#fetchInfo();
    const imageOptions = { client: this.#client, platform, labelPrefix, bundlesFolder, recipesFolder, cacheFolder };
    this.#images = new DockerImages(imageOptions, options.imageFrom);
    this.projects = new DockerProjects(this.#client, () => this.#hasControlGroups());
    this.terminals = new DockerTerminals(this.#client);
    this.#objects = new DockerObjects(this.#client, this.#keys, options.imageFrom !== undefined);
    const image = () => this.#images.obtain(null);
    // Helper containers are labelled as members of the pseudo-cluster `taps`.
    this.helpers = { client: this.#client, image, labels: { [this.#keys.cluster]: 'taps' } };
    this.taps = new DockerTaps({ ...this.helpers, hasControlGroups: () => this.#hasControlGroups() });
    this.storeClients = new DockerStoreClients(this.helpers);
  }

  async info(): Promise<EngineInfo> {
    return (await this.#fetchInfo()).engine;
  }

  async #hasControlGroups(): Promise<boolean> {
    return !(await (this.#info ?? this.#fetchInfo())).engine.lacksControlGroups;
  }

  #fetchInfo(): Promise<DockerInfo> {
    const info = dockerInfo(this.#client, this.#options.candidate);
    this.#info = info;
    info.catch(() => (this.#info = null));
    return info;
  }

  prepare(onProgress: (progress: PrepareProgress) => void): Promise<string> {
    return this.#images.prepare(onProgress);
  }

  readonly prepareFunction = (recipe: FunctionRecipe, watch: BuildWatch): Promise<FunctionImage> =>
    this.#images.prepareFunction(recipe, watch);

  async createCluster(cluster: ClusterRef, { spansHosts } = { spansHosts: false }): Promise<void> {
    const { docker, call } = this.#client;
    const Name = networkName(cluster.cluster);
    await this.#mutex.run(Name, async () => {
      if ((await this.#objects.networks({ cluster: cluster.cluster })).length > 0) return;
      const Labels = clusterLabels(this.#keys, cluster);
      const Driver = spansHosts ? 'overlay' : 'bridge';
      await call(docker.createNetwork({ Name, Driver, Attachable: spansHosts, CheckDuplicate: true, Labels }));
    });
  }

  async address(node: NodeRef, port: PortName): Promise<string> {
    return Promise.resolve(`${checkPort(node, port).node}:${containerPort(node.role, port)}`);
  }

  async launch(spec: NodeSpec): Promise<void> {
    checkNode(spec);
    const { name = null } = spec.function ?? {};
    const image = await this.#images.obtain(name);
    try {
      await this.#mutex.run(keyOf(spec), () => this.#launch(spec, image));
    } catch (error) {
      if (name !== null || !/no such image/i.test(String(toOrreryError(error).details['reason']))) throw error;
      // Another program removed the image: rebuild it.
      const rebuiltImage = await this.prepare(() => undefined);
      await this.#mutex.run(keyOf(spec), () => this.#launch(spec, rebuiltImage));
    }
  }

  async #launch(spec: NodeSpec, image: string): Promise<void> {
    const { docker, call } = this.#client;
    if (await this.#reuse(spec, image)) return;
    await this.#makeVolume(spec);
    const { engine } = await (this.#info ?? this.#fetchInfo());
    const options = createOptions(spec, image, this.#keys, engine);
    await this.#start(await call(docker.createContainer(options), { limitMs: START_LIMIT_MS }), spec);
  }

  /**
   * Starts the node's existing container if it matches the spec; otherwise removes it.
   * @returns whether the node is now running
   */
  async #reuse(spec: NodeSpec, image: string): Promise<boolean> {
    const existing = await this.#find(spec).catch(nullIfUnknown);
    if (existing === null) return false;
    const { container, state, startedAtMs, labels } = existing;
    if (state === 'running' || state === 'paused') {
      const isExitReported = this.#exits.codeOf(spec, startedAtMs) !== null;
      if (!isExitReported) return true;
      // An event already reported this node's exit, but the engine is still tearing its container down. Wait for that
      // to finish.
      await untilEnded(this.#client, container, spec.node);
    }
    if (labels[this.#keys.spec] === specHash(spec, image)) {
      await this.#start(container, spec);
      return true;
    }
    await this.#client.call(container.remove({ force: true }), { node: spec.node });
    return false;
  }

  async #start(container: Docker.Container, { node, publish = {} }: NodeSpec): Promise<void> {
    try {
      await this.#starts.run(() => this.#client.call(container.start(), { node, limitMs: START_LIMIT_MS }));
      // Drop the cached start time, because a concurrent `list()` may have cached the previous run's start time.
      this.#startedAtMs.delete(container.id);
    } catch (error) {
      // Remove a container that failed to start, so that a retry starts clean.
      if (dockerError(error).code !== 'engine-unavailable')
        await container.remove({ force: true }).catch(() => undefined);
      throw (await takenPortError(error, Object.values(publish))) ?? error;
    }
  }

  async #makeVolume(spec: NodeSpec): Promise<void> {
    if (!hasVolume(spec)) return;
    const { docker, call } = this.#client;
    const Name = containerName(spec);
    await call(docker.createVolume({ Name, Labels: nodeLabels(this.#keys, spec) }));
    // `createVolume` also succeeds if the volume already exists, so check that it belongs to this cluster.
    const { Labels: labels } = await call(docker.getVolume(Name).inspect());
    if (labels?.[this.#keys.cluster] !== spec.cluster) {
      throw new OrreryError('engine-failed', { reason: `volume ${Name} already exists and was not created by Orrery` });
    }
  }

  async kill(node: NodeRef): Promise<void> {
    await this.#actUnless(node, ['exited', 'created'], (container) => container.kill({ signal: 'SIGKILL' }));
  }

  async stop(node: NodeRef, graceMs: number): Promise<void> {
    const t = Math.ceil(graceMs / 1_000);
    const limitMs = t * 1_000 + STOP_LIMIT_MS;
    await this.#actUnless(node, ['exited', 'created'], (container) => container.stop({ t }), limitMs);
  }

  async pause(node: NodeRef): Promise<void> {
    await this.#actUnless(node, ['paused'], async (container) => {
      if (!(await this.#hasControlGroups())) throw new OrreryError('engine-failed', { reason: CANNOT_PAUSE });
      await container.pause();
    });
  }

  async unpause(node: NodeRef): Promise<void> {
    await this.#actUnless(node, ['running'], (container) => container.unpause());
  }

  async remove(node: NodeRef, { keepVolume }: { keepVolume: boolean }): Promise<void> {
    const selection = { cluster: checkNode(node).cluster, node: node.node };
    await this.#mutex.run(keyOf(node), async () => {
      await this.#objects.removeContainers(selection);
      if (!keepVolume) await this.#objects.removeVolumes(selection);
    });
  }

  async *logs(node: NodeRef, options: LogOptions): AsyncGenerator<LogLine> {
    yield* dockerLogs(this.#client, (await this.#find(node)).container, node.node, options);
  }

  async *stats(node: NodeRef, signal: AbortSignal): AsyncGenerator<NodeStats> {
    if (!(await this.#hasControlGroups())) return untilAborted(signal);
    yield* dockerStats(this.#client, (await this.#find(node)).container, node.node, signal);
  }

  async *events(signal: AbortSignal, onListening?: () => void): AsyncGenerator<EngineEvent> {
    try {
      for await (const event of dockerEvents(this.#client, this.#keys, signal, onListening)) {
        this.#exits.note(event);
        // The engine's virtual machine may have just resumed from sleep.
        if (!this.time.receive(event.atMs, Date.now())) await this.#client.syncClock();
        yield { ...event, atMs: this.time.toPanel(event.atMs) };
      }
    } finally {
      this.#exits.clear();
    }
  }

  async list(): Promise<EngineNode[]> {
    await this.#client.syncClock();
    const containers = await this.#objects.containers({});
    const nodes = containers.flatMap((container) => nodeOfContainer(container, this.#keys) ?? []);
    const listedIds = new Set(nodes.map(({ id }) => id));
    for (const id of this.#startedAtMs.keys()) if (!listedIds.has(id)) this.#startedAtMs.delete(id);
    return Promise.all(
      nodes.map(async ({ id, ...listed }) => {
        const node = await this.#inspect(id, listed);
        // The container list shows exits late. If an event has already reported the exit, trust the event.
        const exitCode = node.state === 'created' ? null : this.#exits.codeOf(node, node.startedAtMs);
        const startedAtMs = node.startedAtMs === null ? null : this.time.pin(node.startedAtMs);
        return { ...node, startedAtMs, ...(exitCode !== null && { state: 'exited' as const, exitCode }) };
      }),
    );
  }

  /**
   * Inspects a node's container to get its start time and its current state; the state in the container list lags
   * slightly. The start time is cached while the node runs, to save further inspect calls.
   */
  async #inspect(id: string, node: EngineNode): Promise<EngineNode> {
    // Skip a container that has not started yet, because inspecting it blocks while it starts.
    if (node.state === 'created') return node;
    const cached = this.#startedAtMs.get(id);
    if (cached !== undefined && node.state !== 'exited') return { ...node, startedAtMs: cached };
    try {
      const { State } = await this.#client.call(this.#client.docker.getContainer(id).inspect());
      const startedAtMs = Date.parse(State.StartedAt);
      const state = stateOf(State.Status);
      // The container has never started: Docker reports that as a start time in the year 1.
      if (Number.isNaN(startedAtMs) || startedAtMs <= 0) return node;
      if (state === 'exited') this.#startedAtMs.delete(id);
      else this.#startedAtMs.set(id, startedAtMs);
      return { ...node, startedAtMs, state, ...endOf(State) };
    } catch (error) {
      if (dockerError(error).code === 'engine-unavailable') throw error;
      return node;
    }
  }

  image(): Promise<ImageState> {
    return this.#images.state();
  }

  async removeCluster(cluster: string, { keepVolumes }: { keepVolumes: boolean }): Promise<void> {
    await this.#objects.removeAll({ cluster: checkName('cluster', cluster) }, { keepVolumes });
  }

  leftovers(cluster?: string): Promise<Leftovers> {
    return this.#objects.count(cluster === undefined ? {} : { cluster });
  }

  volumeBytes = (): Promise<Map<string, number>> => this.#objects.volumeBytes();

  async clean(clusters?: readonly string[]): Promise<Leftovers> {
    const selections = clusters?.map((cluster) => ({ cluster })) ?? [{}];
    const removed: Leftovers = { nodes: 0, networks: 0, volumes: 0 };
    for (const selection of selections) {
      const { nodes, networks, volumes } = await this.#objects.removeAll(selection, { keepVolumes: false });
      removed.nodes += nodes;
      removed.networks += networks;
      removed.volumes += volumes;
    }
    return { ...removed, images: await this.#images.removeUnused() };
  }

  close(): Promise<void> {
    this.#client.close();
    return Promise.resolve();
  }

  /** Finds the node's container, checking its labels as well as its name. Throws unknown-node. */
  async #find(node: NodeRef) {
    const { docker, call } = this.#client;
    const { Id, State, Config } = await call(docker.getContainer(containerName(node)).inspect(), { node: node.node });
    // Some engines return null if there are no labels.
    const labels = Config.Labels ?? {};
    if (labels[this.#keys.cluster] !== node.cluster || labels[this.#keys.node] !== node.node)
      throw new OrreryError('unknown-node', { node: node.node });
    const startedAtMs = Date.parse(State.StartedAt);
    return { container: docker.getContainer(Id), state: stateOf(State.Status), startedAtMs, labels };
  }

  /** Runs an action idempotently: an error is ignored if the node is already in one of the given states. */
  async #actUnless(
    node: NodeRef,
    acceptedStates: EngineNodeState[],
    action: (container: Docker.Container) => Promise<unknown>,
    limitMs?: number,
  ): Promise<void> {
    const options = { node: node.node, limitMs };
    const { container } = await this.#find(node);
    try {
      await this.#client.call(action(container), options);
    } catch (error) {
      if (dockerError(error).code !== 'engine-failed') throw error;
      const { state } = await this.#find(node);
      if (acceptedStates.includes(state)) return;
      if (state !== 'paused') throw error;
      // Unpause the container and retry, because Podman cannot stop or kill a paused container.
      await this.#client.call(container.unpause(), options);
      await this.#client.call(action(container), options);
    } finally {
      // Drop the cached start time, so that the next `list()` inspects this container again.
      this.#startedAtMs.delete(container.id);
    }
  }
}
