/**
 * Turns reports from the engine and the monitors into journal events and per-node state. Also updates the desired state
 * when a node exits, and marks nodes for restart if they went down with their engine or host. The observer never acts
 * on nodes; only the control loop does.
 */
import type { StreamLine } from '#protocol/stream.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { wasLaunchIncomplete } from '#core/cluster/reconcile/adoption.ts';
import { afterExit, desiredNode, withIntent, type Intent } from '#core/cluster/reconcile/desired.ts';
import { exitCause, UNKNOWN_EXIT_CODE } from '#core/shared/state/exit-cause.ts';
import { monitorOf, type Monitor, HOME_HOST } from '#core/shared/state/node-names.ts';
import type { SupervisorEvent } from '#core/cluster/reconcile/node-notes.ts';
import type { EngineEvent, EngineNode } from '../../shared/engine/engine.ts';
import type { Journal } from '../../shared/store/journal.ts';
import type { ClusterState } from './cluster-state.ts';
import type { PanelClock } from '../../shared/panel-clock.ts';

/**
 * If a node exits and its engine becomes unreachable within this time, the engine's shutdown is assumed to have stopped
 * the node. Docker stops its containers before it exits, with a grace period of 10 s.
 */
const ENGINE_STOP_MS = 15_000;

/** Maps a node's desired state to the kind of exit that was requested for the node. */
const REQUESTED_EXIT: Partial<Record<Intent, 'stop' | 'remove' | 'kill'>> = {
  stopped: 'stop',
  restarting: 'stop',
  removed: 'remove',
  draining: 'remove',
  killed: 'kill',
};

/**
 * A host's key in `Observer.#versions`, which also holds node names. Node names contain no spaces, so the keys cannot
 * collide.
 */
const hostKey = (host: string) => `host ${host}`;

type ObservedJournal = Pick<Journal, 'snapshot' | 'record'>;
type Exit = { exitCode: number; outOfMemory: boolean; atMs: number };

export class Observer {
  readonly #state: ClusterState;
  readonly #journal: ObservedJournal;
  readonly #clock: PanelClock;
  /** When this observer was created. A node launched earlier was launched by a previous session or panel. */
  readonly #createdAtMs: number;
  /**
   * Timestamp of each node's latest exit. Exit events with this timestamp or an earlier one are ignored as stale. If
   * the clock is set back, a real exit may be ignored too; the engine's next node list then reveals it.
   */
  readonly #lastExitMs = new Map<string, number>();
  readonly #exitedUnexpectedly = new Set<string>();
  /** Hosts that have just recovered: they were unreachable, but responded when the engine last listed its nodes. */
  #recoveredHosts: ReadonlySet<string> = new Set();
  /**
   * A change counter per node and host, incremented by engine events and by the panel's actions. If a counter changes
   * while the engine is listing its nodes, that list is stale for the node or host.
   */
  readonly #versions = new Map<string, number>();

  constructor(state: ClusterState, journal: ObservedJournal, clock: PanelClock) {
    this.#state = state;
    this.#journal = journal;
    this.#clock = clock;
    this.#createdAtMs = clock.nowMs();
  }

  engineEvent(event: EngineEvent): void {
    if (event.cluster !== this.#state.file.cluster || this.#state.isStray(event)) return;
    this.invalidate(event.node);
    const node = this.#node(event.node);
    if (node === undefined) return;
    switch (event.type) {
      case 'started':
        return this.#started(node, event.atMs, event.machine);
      case 'exited': {
        // Stale event from the previous incarnation.
        if (event.atMs <= (this.#lastExitMs.get(event.node) ?? -Infinity)) return;
        const isDuringOutage = this.#state.engineLost || this.#isOnSilentHost(node);
        return this.#exited(node, event, isDuringOutage);
      }
      case 'paused':
      case 'unpaused':
        return this.#paused(node, event.type === 'paused', event.atMs);
      case 'removed':
        return this.#containerRemoved(node);
    }
  }

  /**
   * Marks a node as changed, so that any node list already requested from the engine is ignored for this node.
   * Otherwise a list that arrives just after a relaunch could still show the node as exited.
   */
  invalidate(node: string): void {
    this.#versions.set(node, (this.#versions.get(node) ?? 0) + 1);
  }

  /**
   * Copies the change counters. Call it before requesting the engine's list of nodes, and pass the result to
   * `engineList` with that list.
   */
  listMark(): ReadonlyMap<string, number> {
    return new Map(this.#versions);
  }

  /**
   * Reconciles the snapshot with the engine's list of nodes. Skips nodes that changed while the list was being fetched,
   * because their entries may be stale.
   * @param mark the result of `listMark` from just before the list was requested
   * @param afterLoss true after an engine outage; nodes that exited during the outage are then restarted
   */
  engineList(list: readonly EngineNode[], mark: ReadonlyMap<string, number>, afterLoss: boolean): void {
    const clusterNodes = list.filter((node) => node.cluster === this.#state.file.cluster);
    const listed = new Map(clusterNodes.filter((node) => !this.#state.isStray(node)).map((node) => [node.node, node]));
    for (const node of this.#journal.snapshot().nodes) {
      // Skip nodes on an unreachable host, because their state is unknown.
      if (this.#isOnSilentHost(node)) continue;
      const isUnchanged = this.#versions.get(node.node) === mark.get(node.node);
      if (!isUnchanged || this.#state.notes(node.node).busy) continue;
      const isAfterOutage = afterLoss || this.#state.isOnHostOf(this.#recoveredHosts, node);
      this.#reconcileNode(node, listed.get(node.node), isAfterOutage);
    }
    this.#state.strays = new Set(clusterNodes.filter((node) => this.#state.isStray(node)).map((node) => node.node));
  }

  /** Records that a host of a multi-host cluster has become unreachable. */
  hostLost(host: string, reason: string): void {
    // A node list requested before the host was lost may still arrive. Invalidate it, so that it cannot mark the host
    // as reachable again.
    this.invalidate(hostKey(host));
    if (this.#state.silentHosts.has(host)) return;
    this.#state.silentHosts = new Set([...this.#state.silentHosts, host]);
    this.#restoreStoppedByEngine(host);
    this.#journal.record({ type: 'host-lost', host, reason });
  }

  /**
   * Updates which hosts are reachable after the engine has listed its nodes. `silent` holds the hosts that did not
   * respond to that request.
   */
  hostsSilent(
    silent: ReadonlySet<string>,
    mark: ReadonlyMap<string, number>,
    reasonOf: (host: string) => string,
  ): void {
    for (const host of silent) this.hostLost(host, reasonOf(host));
    const isBack = (host: string) => !silent.has(host) && this.#versions.get(hostKey(host)) === mark.get(hostKey(host));
    this.#recoveredHosts = new Set([...this.#state.silentHosts].filter(isBack));
    this.#state.silentHosts = new Set([...this.#state.silentHosts].filter((host) => !isBack(host)));
    for (const host of this.#recoveredHosts) this.#journal.record({ type: 'host-back', host });
  }

  engineLost(reason: string): void {
    if (this.#state.engineLost) return;
    this.#state.engineLost = true;
    this.#restoreStoppedByEngine(HOME_HOST);
    this.#journal.record({ type: 'engine-lost', reason });
  }

  /**
   * Schedules a restart of nodes that exited just before their engine became unreachable, on the assumption that the
   * engine's shutdown stopped them.
   */
  #restoreStoppedByEngine(lostHost: string): void {
    const sinceMs = this.#clock.nowMs() - ENGINE_STOP_MS;
    for (const { node, intent, host = HOME_HOST } of this.#state.desired.nodes) {
      if (host !== lostHost) continue;
      const exitedAtMs = this.#state.notes(node).exitedAtMs ?? 0;
      // The intent `killed` keeps a worker or datanode down. It is set both after a requested kill and after an
      // unexpected exit, and only the second case is restarted here.
      const isDownUnexpectedly = intent === 'killed' && this.#exitedUnexpectedly.has(node);
      if (isDownUnexpectedly && exitedAtMs >= sinceMs)
        this.#state.setDesired(withIntent(this.#state.desired, node, 'running'));
    }
  }

  engineBack(): void {
    if (!this.#state.engineLost) return;
    this.#state.engineLost = false;
    this.#journal.record({ type: 'engine-back' });
  }

  monitorHello(monitor: Monitor, incarnation: number): void {
    this.#journal.record({ type: 'monitor-connected', monitor, incarnation });
    // The monitor may have missed node exits while it was disconnected, so send the exits again.
    for (const node of this.#journal.snapshot().nodes) {
      if (monitorOf(node.role) === monitor && node.engineState === 'exited') this.note(node.node, 'monitor-connected');
    }
    this.#noteReady();
  }

  monitorLost(monitor: Monitor, reason: string): void {
    if (this.#journal.snapshot().monitors[monitor]) this.#journal.record({ type: 'monitor-lost', monitor, reason });
  }

  monitorLine(monitor: Monitor, line: Extract<StreamLine, { kind: 'picture' | 'event' }>): void {
    if (line.kind === 'picture') {
      const members = line.members.map(({ node, role, health, incarnation, leaving, external }) => ({
        node,
        health,
        incarnation,
        ...(leaving && { leaving }),
        ...(external !== undefined && { role, external }),
      }));
      const { views, store } = line;
      this.#journal.record({ type: 'monitor-picture', monitor, members, views, ...(store && { store }) });
    } else this.#journal.record({ type: 'monitor-event', monitor, hlc: line.hlc, event: line.event }, line.hlc);
    this.#noteReady();
  }

  /** Records the exit of a node that was killed before it had a container. */
  killedBeforeLaunch(node: string): void {
    this.#recordExit(node, 'killed', { exitCode: 137, outOfMemory: false, atMs: this.#clock.nowMs() });
    this.note(node, { exited: { wasRequested: true, livedMs: 0 } });
  }

  note(node: string, event: SupervisorEvent): void {
    this.#state.note(node, event, this.#clock.nowMs());
  }

  #node(node: string): NodeSnapshot | undefined {
    return this.#journal.snapshot().nodes.find((candidate) => candidate.node === node);
  }

  #isOnSilentHost(node: NodeSnapshot): boolean {
    return this.#state.isOnHostOf(this.#state.silentHosts, node);
  }

  #started(node: NodeSnapshot, atMs: number, host: string | undefined): void {
    if (node.engineState === 'running' || node.engineState === 'paused') return;
    this.#journal.record({ type: 'node-started', node: node.node, atMs, ...(host !== undefined && { host }) });
    this.note(node.node, 'started');
    this.#noteReady();
  }

  /**
   * Records a node's exit and updates its desired state. Does nothing if the node is already down. With `keepDesired`,
   * a node that should be running keeps that desired state, so it is launched again.
   */
  #exited(node: NodeSnapshot, exit: Exit, keepDesired: boolean): void {
    if (node.engineState === 'exited' || node.engineState === 'none') return;
    const { desired } = this.#state;
    const intent = desiredNode(desired, node.node)?.intent;
    const request = this.#requestedExit(node, intent);
    const livedMs = node.launchedAtMs === null ? 0 : this.#clock.nowMs() - node.launchedAtMs;
    this.#recordExit(node.node, exitCause({ ...exit, request }), exit);
    this.note(node.node, { exited: { wasRequested: request !== null, livedMs } });
    if (keepDesired && intent === 'running') return;
    if (request === null && intent === 'running') this.#exitedUnexpectedly.add(node.node);
    else this.#exitedUnexpectedly.delete(node.node);
    this.#state.setDesired(afterExit(desired, node.node, exit.exitCode));
  }

  /** The kind of exit that was requested for a node; null if its exit is unexpected. */
  #requestedExit(node: NodeSnapshot, intent: Intent | undefined): 'stop' | 'remove' | 'kill' | null {
    if (this.#state.stopping) return 'stop';
    const byIntent = intent === undefined ? undefined : REQUESTED_EXIT[intent];
    if (byIntent !== undefined) return byIntent;
    // `node.asked` is a pending request: it is recorded in the journal, but has not taken effect yet.
    return node.asked?.what === 'kill' ? 'kill' : null;
  }

  #recordExit(node: string, cause: ReturnType<typeof exitCause>, { exitCode, atMs }: Exit): void {
    this.#journal.record({ type: 'node-exited', node, cause, exitCode, atMs });
    this.#lastExitMs.set(node, atMs);
  }

  #paused(node: NodeSnapshot, paused: boolean, atMs: number): void {
    if ((node.engineState === 'paused') === paused) return;
    this.#journal.record({ type: 'node-paused', node: node.node, paused, atMs });
  }

  #containerRemoved(node: NodeSnapshot): void {
    if (this.#state.notes(node.node).busy) return;
    const exit = { exitCode: UNKNOWN_EXIT_CODE, outOfMemory: false, atMs: this.#clock.nowMs() };
    this.#exited(node, exit, this.#isOnSilentHost(node));
  }

  /** Records the events that were missed for a node. `listed` is undefined if the engine has no container for it. */
  #reconcileNode(node: NodeSnapshot, listed: EngineNode | undefined, afterLoss: boolean): void {
    const nowMs = this.#clock.nowMs();
    // If a panel crash interrupted a node's launch, keep the node in the desired state, so that it is launched again.
    const wasLaunchInterrupted = wasLaunchIncomplete(node, this.#createdAtMs);
    switch (listed?.state) {
      case 'running':
      case 'paused':
        if (node.engineState === 'exited' || node.engineState === 'none')
          this.#journal.record({ type: 'node-launched', node: node.node, role: node.role });
        // Look the node up again before each step, because every recorded event changes the snapshot.
        this.#started(this.#node(node.node) ?? node, listed.startedAtMs ?? nowMs, listed.machine);
        return this.#paused(this.#node(node.node) ?? node, listed.state === 'paused', nowMs);
      case 'exited':
      case undefined:
        // The previous panel died during a restart, after the node had exited. Complete the restart.
        if (node.engineState === 'exited' && desiredNode(this.#state.desired, node.node)?.intent === 'restarting')
          this.#state.setDesired(afterExit(this.#state.desired, node.node));
        return this.#exited(
          node,
          { exitCode: listed?.exitCode ?? UNKNOWN_EXIT_CODE, outOfMemory: listed?.outOfMemory ?? false, atMs: nowMs },
          afterLoss || wasLaunchInterrupted,
        );
      case 'created':
        // The previous panel died after creating the container but before starting it. Keep the node in the desired
        // state, so that it is launched again.
        if (node.launchedAtMs !== null && node.launchedAtMs < this.#createdAtMs)
          this.#exited(node, { exitCode: UNKNOWN_EXIT_CODE, outOfMemory: false, atMs: nowMs }, true);
    }
  }

  /**
   * Records `node-ready` once per launch. A worker or datanode is ready when its monitor reports so; the master or
   * headnode is ready when the panel connects to it.
   */
  #noteReady(): void {
    for (const node of this.#journal.snapshot().nodes) {
      const isReportedReady = node.monitorState === 'ready' || node.monitorState === 'standby';
      const isAlive = node.engineState === 'launched' || node.engineState === 'running';
      const isAlreadyRecorded = node.readyTookMs !== null;
      if (!isReportedReady || !isAlive || isAlreadyRecorded || node.launchedAtMs === null) continue;
      const tookMs = Math.max(0, this.#clock.nowMs() - node.launchedAtMs);
      this.#journal.record({ type: 'node-ready', node: node.node, tookMs });
      this.note(node.node, 'ready');
    }
  }
}
