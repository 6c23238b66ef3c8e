/** Session of an open Compose project: records container changes in the journal and executes actions on containers. */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { TapListener } from '#protocol/tap.ts';
import type { LogPush, NodeOutcome } from '#contract/contract.ts';
import { containerEvents, nodeNames, withoutReplaced, type ProjectContainer } from '#core/shared/services/container.ts';
import { neededServices } from '#core/shared/services/dependencies.ts';
import { isStranded, joins, lostNetworks } from '#core/compose/project/namespaces.ts';
import type { ProjectInfo, ServicePort } from '#core/shared/services/project.ts';
import { UNKNOWN_EXIT_CODE } from '#core/shared/state/exit-cause.ts';
import type { Actor } from '#core/shared/state/journal.ts';
import type { PanelClock } from '../../shared/panel-clock.ts';
import type { SampleHub } from '../../shared/system/samples.ts';
import type { ContainerAction, DockerProjects } from '../../shared/engine/docker/docker-engine-projects.ts';
import type { ContainerEngine, LogOptions } from '../../shared/engine/engine.ts';
import { Latest } from '../../shared/latest.ts';
import type { ContainerStatsSource } from '../../shared/system/usage.ts';
import { StoreMonitor } from '../store-client/store-monitor.ts';
import type { Journal } from '../../shared/store/journal.ts';
import { ProjectStores } from '../store-client/project-stores.ts';
import { attachTap } from '../tap/tap.ts';
import { requestEventFor, isStart, outcomesOf } from './container-actions.ts';
import { FaultLock } from '../../shared/store/project-lock.ts';
import { ProjectTaps } from './project-taps.ts';
import { logsOfRuns } from './run-logs.ts';
import { hooksOfProject, type HookOptions, type ServiceHooks } from './service-hooks.ts';
import { hostPortsOf, tapTargetOf } from './tap-target.ts';

/** Interval at which the containers are polled, in case an engine event was missed. */
const RESYNC_MS = 5_000;
const RETRY_MS = 1_000;
/** Maximum delay between traffic and the tap report that contains it. */
const REPORTED_WITHIN_MS = 2_000;

export type ProjectSessionOptions = {
  project: ProjectInfo;
  engine: ContainerEngine;
  docker: DockerProjects;
  journal: Journal;
  clock: PanelClock;
  samples: SampleHub;
};

export class ProjectSession {
  readonly project: ProjectInfo;
  /** The name in the containers' labels. */
  readonly composeName: string;
  readonly engine: ContainerEngine;
  readonly docker: DockerProjects;
  readonly taps: ProjectTaps;
  readonly storeMonitor: StoreMonitor;
  readonly faultLock: FaultLock;
  readonly hooks: ServiceHooks;
  readonly stores: ProjectStores = new ProjectStores(this);
  readonly #options: ProjectSessionOptions;
  readonly #openedAtMs: number;
  readonly #closing = new AbortController();
  readonly #containersByNode = new Map<string, ProjectContainer>();
  /** Kills and stops that were requested through Orrery and whose exit has not been seen yet, by node. */
  readonly #requestedExits = new Map<string, 'kill' | 'stop'>();
  /** Who requested each stop that is in progress, by node. */
  readonly #stopsInProgress = new Map<string, Actor>();
  /** Host ports that each host-network container listens on, by node. */
  readonly #listening = new Map<string, ServicePort[]>();
  readonly #latestContainers = new Latest<ReadonlyMap<string, ProjectContainer>>(this.#containersByNode);
  #areTapsEnabled = false;
  /** Services that other services depend on. They get their taps early, before the whole project is up. */
  readonly #dependencies = new Set<string>();
  /** Start time of each node's last run that got a tap or was reported as not measured. Avoids duplicate reports. */
  readonly #accountedRuns = new Map<string, number>();
  #refreshing: Promise<void> | null = null;
  #needsRefresh = false;
  #isEngineLost = false;

  constructor(options: ProjectSessionOptions) {
    const { project, engine, docker, journal, clock, samples } = options;
    const host = engine.taps;
    this.#options = options;
    // Containers that started before `#openedAtMs` count as already running. Use 0 if Orrery starts the project itself:
    // then none counts as already running, even if it starts before this session is created.
    this.#openedAtMs = project.before === 'running' ? clock.nowMs() : 0;
    [this.project, this.composeName] = [project, project.copy ?? project.name];
    this.engine = engine;
    this.docker = docker;
    this.storeMonitor = new StoreMonitor(this, journal);
    this.hooks = hooksOfProject({ engine, docker }, this.composeName);
    this.faultLock = new FaultLock(journal);
    this.taps = new ProjectTaps({
      attach: host
        ? (container) => attachTap({ host, container })
        : () => Promise.reject(new Error('this runtime cannot observe traffic')),
      nowMs: () => clock.nowMs(),
      hasFinished: (node) => {
        const container = this.#containersByNode.get(node);
        return container?.state === 'exited' && container.exitCode === 0 && !container.alwaysRestarts;
      },
      onMeasuring: (node, measuring) => {
        const container = this.#containersByNode.get(node);
        if (container === undefined) return;
        if (measuring.state === 'on') this.#accountedRuns.set(node, container.startedAtMs);
        journal.record({ type: 'service-measuring', node, measuring });
      },
      onSample: (push) => samples.push(push),
      onEvent: (body) => journal.record(body),
      onListeners: (node, listeners) => this.#updateListeningPorts(node, listeners),
    });
  }

  /** Starts watching the project's containers. Resolves once all of them are recorded in the journal. */
  async open(): Promise<void> {
    const listening = Promise.withResolvers<void>();
    this.#watch(listening.resolve).catch(() => undefined);
    await listening.promise;
    await this.refresh();
  }

  /** Taps all running and future containers. Called once the project is up, because taps would slow its start. */
  async measure(): Promise<void> {
    if (this.#areTapsEnabled) return;
    this.#areTapsEnabled = true;
    await this.refresh();
  }

  /** Attaches taps to the dependencies that are already running, before their dependents start. */
  async measureDependencies(signal: AbortSignal): Promise<void> {
    await this.refresh();
    for (const { container } of this.containers)
      if (container.state !== 'created') this.#dependencies.add(container.service);
    await this.refresh();
    await this.taps.waitUntilStarted(signal);
  }

  /** Brings the journal up to date with the engine. Never rejects. */
  refresh(): Promise<void> {
    this.#needsRefresh = true;
    this.#refreshing ??= this.#refreshLoop().finally(() => {
      this.#refreshing = null;
    });
    return this.#refreshing;
  }

  get containers(): { node: string; container: ProjectContainer }[] {
    return [...this.#containersByNode].map(([node, container]) => ({ node, container }));
  }

  /** Returns the node's container as it was last seen. Throws `unknown-node`. */
  container(node: string): ProjectContainer {
    const container = this.#containersByNode.get(node);
    if (container === undefined) throw new OrreryError('unknown-node', { node });
    return container;
  }

  find(node: string): ProjectContainer | undefined {
    return this.#containersByNode.get(node);
  }

  /** Applies an action to containers. Resolves with one outcome per node once all are done. */
  act(nodes: readonly string[], action: ContainerAction, by: Actor, options?: HookOptions): Promise<NodeOutcome[]> {
    return this.each(nodes, (node) => this.do(node, action, by, options), isStart(action));
  }

  /**
   * Runs `work` for all nodes concurrently; each gets its own outcome.
   * @param ownersFirst if a container shares another container's namespace, handle that other container first.
   *   Starting containers requires this order.
   */
  async each(
    nodes: readonly string[],
    work: (node: string) => Promise<void>,
    ownersFirst = true,
  ): Promise<NodeOutcome[]> {
    const outcomes = await outcomesOf(nodes, work, (node) => (ownersFirst ? this.#ownersOf(node) : []));
    await this.refresh();
    return outcomes;
  }

  /** Applies an action to one container. Throws `unknown-node`, `hook-failed` and the engine's errors. */
  async do(node: string, action: ContainerAction, by: Actor, options?: HookOptions): Promise<void> {
    const container = this.container(node);
    this.#recordRequest(node, action, by);
    if (action === 'stop') this.#stopsInProgress.set(node, by);
    try {
      await this.hooks.act(node, container, action, options).finally(() => this.#stopsInProgress.delete(node));
    } catch (error) {
      this.#requestedExits.delete(node);
      const hasStarted = isStart(action) && toOrreryError(error).code === 'hook-failed';
      if (hasStarted) await this.#restartNamespaceMembers(node, by);
      throw error;
    }
    if (isStart(action)) await this.#restartNamespaceMembers(node, by);
  }

  #recordRequest(node: string, action: ContainerAction, by: Actor): void {
    const requestEvent = requestEventFor(node, action, by);
    if (requestEvent !== null) this.#options.journal.record(requestEvent);
    if (action === 'kill' || action === 'stop') this.#requestedExits.set(node, action);
  }

  /** Restarts containers that share a namespace of the restarted `owner`. They would otherwise stay in the old one. */
  async #restartNamespaceMembers(owner: string, by: Actor): Promise<void> {
    const members = this.containers.filter(({ node }) => this.#ownersOf(node).includes(owner));
    if (members.length === 0) return;
    await this.refresh();
    for (const { node } of members) {
      const member = this.find(node);
      if (member === undefined || !isStranded(member, this.container(owner))) continue;
      await this.do(node, member.state === 'exited' ? 'start' : 'restart', by);
    }
  }

  /** The nodes whose namespaces this node's container shares. */
  #ownersOf(node: string): string[] {
    const member = this.find(node);
    return this.containers.flatMap((one) => (member !== undefined && joins(member, one.container) ? one.node : []));
  }

  /** Pauses or resumes all containers. */
  async pauseAll(paused: boolean, by: Actor): Promise<null> {
    const [from, action] = paused ? (['running', 'pause'] as const) : (['paused', 'unpause'] as const);
    const nodes = this.containers.filter(({ container }) => container.state === from).map(({ node }) => node);
    await this.act(nodes, action, by);
    return null;
  }

  /** Runs the health checks of all running containers that have one. */
  async checkHealth(): Promise<{ node: string; isHealthy: boolean }[]> {
    const running = this.containers.filter(({ container: { state } }) => state === 'running');
    const checked = await Promise.all(
      running.map(async ({ node, container: { id } }) => ({
        node,
        isHealthy: await this.docker.checkHealth(node, id),
      })),
    );
    return checked.flatMap(({ node, isHealthy }) => (isHealthy === null ? [] : { node, isHealthy }));
  }

  /** Streams the node's log, across restarts of its container. Throws `unknown-node`. */
  logs(node: string, options: LogOptions): AsyncGenerator<LogPush> {
    const signal = AbortSignal.any([options.signal, this.#closing.signal]);
    return logsOfRuns({ docker: this.docker, latestContainers: this.#latestContainers }, node, this.container(node), {
      ...options,
      signal,
    });
  }

  /** The running containers, each with a source of resource statistics. */
  get running(): ContainerStatsSource[] {
    return this.containers
      .filter(({ container: { state } }) => state === 'running')
      .map(({ node, container: { id, startedAtMs } }) => ({
        key: `${id}/${startedAtMs}`,
        node,
        stats: (signal) => this.docker.stats(node, id, signal),
      }));
  }

  /** Stops watching the project and removes all taps. The project's containers keep their current state. */
  async close(): Promise<void> {
    this.#closing.abort();
    this.faultLock.close();
    this.storeMonitor.close();
    await this.stores.close();
    await this.#refreshing;
    await this.taps.close();
  }

  async #watch(onListening: () => void): Promise<void> {
    const { signal } = this.#closing;
    const timer = setInterval(() => this.#refreshInBackground(), RESYNC_MS);
    signal.addEventListener('abort', () => clearInterval(timer));
    while (!signal.aborted) {
      try {
        await this.docker.watch(
          this.composeName,
          signal,
          (startedId) => this.#refreshInBackground(startedId),
          onListening,
        );
      } catch (cause) {
        this.#engineLost(cause);
      }
      // Unblock `open` even if the watch failed before it was listening.
      onListening();
      await delay(RETRY_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  /** A short job may exit, and so lose its address, before a whole listing has reached it. */
  #refreshInBackground(startedId?: string): void {
    for (const { node } of this.containers.filter(({ container }) => container.id === startedId))
      this.docker
        .container(this.container(node).id)
        .then((container) => container?.addresses[0] && this.taps.updateAddresses([tapTargetOf({ node, container })]))
        .catch(() => undefined);
    this.refresh().catch(() => undefined);
  }

  async #refreshLoop(): Promise<void> {
    while (this.#needsRefresh && !this.#closing.signal.aborted) {
      this.#needsRefresh = false;
      try {
        this.taps.ignoreAddresses(await this.docker.storeClientAddresses(this.project.name));
        const containers = await this.hooks.withGracePeriods(await this.docker.containers(this.composeName));
        if (this.#closing.signal.aborted) return;
        if (this.#isEngineLost) this.#options.journal.record({ type: 'engine-back' });
        this.#isEngineLost = false;
        this.#applyListing(withoutReplaced(containers));
        this.#latestContainers.set(this.#containersByNode);
        this.stores.containersChanged();
        if (this.#areTapsEnabled) this.storeMonitor.containersChanged();
      } catch (cause) {
        this.#engineLost(cause);
      }
    }
  }

  #engineLost(cause: unknown): void {
    if (this.#isEngineLost || this.#closing.signal.aborted) return;
    this.#isEngineLost = true;
    const error = toOrreryError(cause, 'Orrery');
    this.#options.journal.record({ type: 'engine-lost', reason: String(error.details['reason'] ?? error.message) });
  }

  /** Treats a host-network container's listening ports as published, since Docker does not report them. */
  #updateListeningPorts(node: string, listeners: readonly TapListener[]): void {
    const ports = hostPortsOf(listeners);
    if (JSON.stringify(ports) === JSON.stringify(this.#listening.get(node) ?? [])) return;
    this.#listening.set(node, ports);
    this.#refreshInBackground();
  }

  /** Diffs a new container listing against the last one, records the changes in the journal, and updates the taps. */
  #applyListing(listed: readonly ProjectContainer[]): void {
    const { journal, clock } = this.#options;
    const nowMs = clock.nowMs();
    const names = nodeNames(listed);
    const containers = listed.map((container) => {
      const ports = container.facts.hostNetwork ? this.#listening.get(names.get(container.id) ?? '') : undefined;
      return ports === undefined ? container : { ...container, facts: { ...container.facts, ports } };
    });
    const present = new Set(names.values());
    for (const [node, container] of this.#containersByNode) {
      if (present.has(node)) continue;
      if (container.state === 'running' || container.state === 'paused')
        journal.record({ type: 'node-exited', node, cause: 'removed', exitCode: UNKNOWN_EXIT_CODE, atMs: nowMs });
      journal.record({ type: 'node-removed', node });
      this.#containersByNode.delete(node);
      this.taps.forget(node);
    }
    for (const container of containers) {
      const node = names.get(container.id) ?? container.containerName;
      const before = this.#containersByNode.get(node) ?? null;
      const requestedExit = this.#requestedExits.get(node) ?? null;
      const events = containerEvents(node, before, container, requestedExit, nowMs, this.#openedAtMs);
      this.#containersByNode.set(node, container);
      for (const body of events) journal.record(body);
      if (events.some(({ type }) => type === 'node-exited')) this.#requestedExits.delete(node);
      // If a `pre_stop` hook ends the program, the restart policy starts it again, and the stop ends that run too.
      const by = events.some(({ type }) => type === 'node-started') ? this.#stopsInProgress.get(node) : undefined;
      if (by !== undefined) this.#recordRequest(node, 'stop', by);
      // `networkOf` is the id of the container whose network namespace this one shares. Only that owner gets a tap.
      const networkOwner = names.get(container.networkOf ?? '');
      if (networkOwner !== undefined && events.some(({ type }) => type === 'node-started')) {
        const reason = `it shares the network of ${networkOwner}, which shows its connections`;
        journal.record({ type: 'service-measuring', node, measuring: { state: 'off', reason } });
      }
    }
    for (const body of lostNetworks(this.#containersByNode, journal.snapshot().nodes)) journal.record(body);
    this.#reconcileTaps(containers, names);
    if (this.#areTapsEnabled) this.#reportUnmeasured(nowMs);
  }

  /** Attaches taps to live containers with their own network. Before `measure` is called, only dependencies get one. */
  #reconcileTaps(containers: readonly ProjectContainer[], nodeById: ReadonlyMap<string, string>): void {
    const tappable = this.containers.filter(
      ({ container: { state, networkOf } }) =>
        (state === 'running' || state === 'paused') && !nodeById.has(networkOf ?? ''),
    );
    const tapTargets = tappable.map(tapTargetOf);
    this.taps.updateAddresses(tapTargets);
    for (const service of neededServices(containers.map(({ facts }) => facts))) this.#dependencies.add(service);
    const isDependency = ({ node }: { node: string }) =>
      this.#dependencies.has(this.#containersByNode.get(node)?.service ?? '');
    this.taps.reconcile(this.#areTapsEnabled ? tapTargets : tapTargets.filter(isDependency));
  }

  /** Marks a container as not measured if it exited before its tap started and no other tap saw its traffic. */
  #reportUnmeasured(nowMs: number): void {
    for (const [node, container] of this.#containersByNode) {
      const { state, startedAtMs, finishedAtMs } = container;
      const mayStillBeReported = nowMs - finishedAtMs < REPORTED_WITHIN_MS;
      if (state !== 'exited' || startedAtMs < this.#openedAtMs || mayStillBeReported) continue;
      if (this.#accountedRuns.get(node) === startedAtMs) continue;
      this.#accountedRuns.set(node, startedAtMs);
      if (this.taps.connections.some(({ from, to }) => from === node || to === node)) continue;
      const reason = 'it ended before its connections could be seen; start it again to see them';
      this.#options.journal.record({ type: 'service-measuring', node, measuring: { state: 'off', reason } });
    }
  }
}
