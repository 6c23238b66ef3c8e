/**
 * Executes the planner's actions against the engine and the monitors (master and headnode), and records the outcomes in
 * the journal. Also keeps notes on each node (see `#note`). They tell the planner whether an action is in flight and
 * when to retry.
 */
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { Role } from '#protocol/roles.ts';
import { exhaustive } from '#protocol/step.ts';
import { courseHostPorts } from '#core/cluster/course/course-ports.ts';
import { desiredNode, withoutDesiredNode, withSpawned, withHost, withIntent } from '#core/cluster/reconcile/desired.ts';
import { type Monitor, HOME_HOST } from '#core/shared/state/node-names.ts';
import type { SupervisorEvent } from '#core/cluster/reconcile/node-notes.ts';
import { hostFor } from '#core/cluster/reconcile/placement.ts';
import type { Action } from '#core/cluster/reconcile/plan.ts';
import { lastLines } from '../../shared/engine/last-lines.ts';
import { Semaphore } from '../../shared/engine/concurrency.ts';
import type { Pools } from '../functions/pool/pools.ts';
import type { MonitorClient } from '../nodes/monitor-client.ts';
import { nodeSpec } from './node-spec.ts';
import { isSoonFree } from './port-pool.ts';
import type { SessionOptions } from './session.ts';

/** Maximum concurrent launches: enough to keep the engine busy without overloading it. */
const LAUNCHES_MAX = 32;
/** Time between SIGTERM and SIGKILL. A node's graceful shutdown takes at most 10 s. */
const STOP_GRACE_MS = 12_000;
const PORT_CHANGES_MAX = 5;
/** How long a restarting master or headnode waits for its previous port to be freed before it moves to another port. */
const PREVIOUS_PORT_WAIT_MS = 10_000;
/** Number of log lines included in the report of a crash loop. */
const LINES_SHOWN = 5;

export type ActionExecutorOptions = Pick<SessionOptions, 'state' | 'journal' | 'engine' | 'clock' | 'settings'> & {
  pools: Pools;
  monitor(monitor: Monitor): MonitorClient;
  /** Gives the master or headnode a new host port. Called when another program has taken its published port. */
  reassignPort(monitor: Monitor): Promise<void>;
  onEngineLost(reason: string): void;
  /** Called when an action on a node has finished, which makes earlier observations of that node stale. */
  onActed(node: string): void;
  /** Schedules a reconciliation. */
  wake(): void;
};

export class ActionExecutor {
  readonly #options: ActionExecutorOptions;
  readonly #launches = new Semaphore(LAUNCHES_MAX);
  /**
   * Resolves once the master and the headnode are launched. Other nodes wait for this promise, because they must
   * register with the master or the headnode.
   */
  #monitorsLaunched: Promise<unknown> = Promise.resolve();
  readonly #inFlight = new Set<Promise<void>>();

  constructor(options: ActionExecutorOptions) {
    this.#options = options;
  }

  /** Starts an action in the background. Never throws: a failure is recorded in the journal. */
  execute(action: Action): void {
    const done = this.#dispatch(action).catch((error: unknown) => this.#recordFailure(action, error));
    this.#inFlight.add(done);
    const settled = () => {
      this.#inFlight.delete(done);
      this.#options.wake();
    };
    done.then(settled, settled);
  }

  /** Resolves when no action is in flight. */
  async idle(): Promise<void> {
    while (this.#inFlight.size > 0) await Promise.all(this.#inFlight);
  }

  async #dispatch(action: Action): Promise<void> {
    switch (action.kind) {
      case 'launch':
        return this.#whileBusy(action.node, (role) => this.#launchMonitorsFirst(action.node, role));
      case 'kill':
      case 'stop':
        return this.#whileBusy(action.node, (role) => this.#terminate(action, role));
      case 'remove':
        return this.#whileBusy(action.node, (role) => this.#remove(action.node, role));
      case 'drain':
        return this.#drain(action.node);
      case 'replace':
        return this.#replace(action.node);
      case 'remove-stray':
        return this.#removeStray(action.node);
      case 'forward-engine-event':
        return this.#forward(action);
      case 'report-not-ready':
        return this.#reportNotReady(action);
      case 'report-crashes':
        return this.#reportCrashes(action);
      default:
        return exhaustive(action);
    }
  }

  /** Runs `work` with the node marked as busy. Does nothing if the node has left the desired state. */
  async #whileBusy(node: string, work: (role: Role) => Promise<void>): Promise<void> {
    const role = desiredNode(this.#options.state.desired, node)?.role;
    if (role === undefined) return;
    this.#note(node, 'action-begun');
    try {
      await work(role);
      this.#note(node, 'action-done');
    } finally {
      this.#note(node, 'action-over');
      this.#options.onActed(node);
    }
  }

  #note(node: string, event: SupervisorEvent): void {
    this.#options.state.note(node, event, this.#options.clock.nowMs());
  }

  async #launchMonitorsFirst(node: string, role: Role): Promise<void> {
    const launch = () => this.#launches.run(() => this.#launch(node, role));
    if (role !== 'master' && role !== 'headnode') return this.#monitorsLaunched.then(launch);
    const launched = launch();
    this.#monitorsLaunched = Promise.allSettled([this.#monitorsLaunched, launched]);
    return launched;
  }

  async #launch(node: string, role: Role): Promise<void> {
    const { state, journal } = this.#options;
    try {
      if (state.stopping) return;
      this.#note(node, 'launching');
      const host = this.#assignHost(node, role);
      journal.record({ type: 'node-launched', node, role, ...(host !== undefined && { host }) });
      if (role === 'master' || role === 'headnode') await this.#launchPublished(role);
      else await this.#launchOnce(node, role);
    } catch (error) {
      this.#note(node, 'launch-failed');
      throw error;
    }
  }

  /**
   * Returns the host on which to launch a node, or undefined in a single-host cluster. A newly chosen host is saved
   * before the launch. Pinned nodes and nodes on the panel's machine (HOME_HOST) never move.
   */
  #assignHost(node: string, role: Role): string | undefined {
    const { state, engine } = this.#options;
    const { spansHosts } = state.file;
    const { host: currentHost, isPinned } = desiredNode(state.desired, node) ?? {};
    const neverMoves = isPinned === true || currentHost === HOME_HOST;
    const needsNoHost = currentHost === undefined && spansHosts !== true;
    if (neverMoves || needsNoHost) return currentHost;
    const hosts = spansHosts === true ? engine.hosts : undefined;
    const reachableHosts = hosts?.ready ?? [];
    // A worker stays on its host while that host is reachable. Any other node stays until its host is removed.
    const mayStayOn = role === 'worker' ? reachableHosts : (hosts?.all.map(({ name }) => name) ?? []);
    if (currentHost !== undefined && mayStayOn.includes(currentHost)) return currentHost;
    const host = hostFor(role, state.desired, reachableHosts);
    state.setDesired(withHost(state.desired, node, host));
    state.save();
    return host;
  }

  /** Replaces a worker that was lost with its host: adds a new worker to the desired state and removes the old one. */
  #replace(node: string): void {
    const { state, journal } = this.#options;
    const pool = desiredNode(state.desired, node)?.function;
    const { desired, nodes } = withSpawned(state.desired, 'worker', 1, undefined, pool);
    const held = pool === undefined ? {} : { function: pool };
    for (const next of nodes)
      journal.record({ type: 'node-wanted', node: next, role: 'worker', by: 'supervisor', ...held });
    journal.record({ type: 'node-remove-asked', node, by: 'supervisor' });
    state.setDesired(withIntent(desired, node, 'removed'));
  }

  async #launchOnce(node: string, role: Role): Promise<void> {
    const { state, engine, settings, pools } = this.#options;
    await engine.launch(await pools.equip(await nodeSpec(engine, state.file, state.ref(node, role), settings)));
  }

  /**
   * Launches the master or headnode, which publish a port on this machine. If another program has taken that port, the
   * node moves to a new one. If clients may already know the old port, the launch first waits for it to be freed. A
   * move does not affect other nodes, because they use the internal address.
   */
  async #launchPublished(role: Monitor): Promise<void> {
    const { state, journal } = this.#options;
    for (let portChanges = 0; ; portChanges++) {
      try {
        this.#options.monitor(role).open();
        return await this.#launchOnce(role, role);
      } catch (error) {
        const { code, details } = toOrreryError(error);
        // Students' programs connect to fixed port numbers (course ports). A conflict on such a port cannot be solved
        // by choosing another port.
        const isCoursePort = courseHostPorts(state.file.coursePorts).includes(Number(details['port']));
        const canChangePort = code === 'port-taken' && !isCoursePort && portChanges < PORT_CHANGES_MAX;
        if (!canChangePort) throw error;
        const mayHaveClients = portChanges === 0 && journal.snapshot().phase === 'running';
        if (mayHaveClients && (await isSoonFree(Number(details['port']), PREVIOUS_PORT_WAIT_MS))) continue;
        await this.#options.reassignPort(role);
      }
    }
  }

  /**
   * Stops or kills a node. The `end-sent` note keeps the planner from repeating the action before the exit is observed.
   */
  async #terminate({ kind, node }: Action, role: Role): Promise<void> {
    const { state, engine } = this.#options;
    if (kind === 'stop') await engine.stop(state.ref(node, role), STOP_GRACE_MS);
    else await engine.kill(state.ref(node, role));
    this.#note(node, 'end-sent');
  }

  async #remove(node: string, role: Role): Promise<void> {
    const { state, journal, engine } = this.#options;
    await engine.remove(state.ref(node, role), { keepVolume: false });
    state.setDesired(withoutDesiredNode(state.desired, node));
    journal.record({ type: 'node-removed', node });
  }

  /** Removes a container that does not match the desired state. Keeps its volume if the node is still desired. */
  async #removeStray(node: string): Promise<void> {
    const { state, engine } = this.#options;
    state.strays.delete(node);
    const keepVolume = desiredNode(state.desired, node) !== undefined;
    const stray = (await engine.list()).find((known) => known.node === node && state.isStray(known));
    if (stray !== undefined) await engine.remove(stray, { keepVolume });
  }

  async #drain(node: string): Promise<void> {
    const role = desiredNode(this.#options.state.desired, node)?.role;
    this.#note(node, 'drain-sent');
    try {
      await this.#options.monitor(role === 'datanode' ? 'headnode' : 'master').drain(node);
    } catch {
      this.#note(node, 'drain-refused');
    }
  }

  /**
   * Notifies the master or headnode that one of its nodes exited or started. This is best effort: its failure detector
   * would also notice an exit, only later.
   */
  async #forward(action: Extract<Action, { kind: 'forward-engine-event' }>): Promise<void> {
    // Convert to the engine's clock, because the monitor compares this time with the node's start time.
    const atMs = this.#options.engine.time?.toEngine(action.atMs) ?? action.atMs;
    this.#note(action.node, 'notification-begun');
    try {
      await this.#options.monitor(action.monitor).sendEngineEvent(action.node, action.type, atMs);
    } catch {
      // Ignore the failure: the event is sent again when the monitor reconnects.
    } finally {
      this.#note(action.node, 'notification-over');
    }
  }

  #reportNotReady({ node, awaited, waitedMs }: Extract<Action, { kind: 'report-not-ready' }>): void {
    this.#note(node, 'not-ready-reported');
    this.#options.journal.record({ type: 'node-not-ready', node, awaited, waitedMs });
  }

  async #reportCrashes({ node, times }: Extract<Action, { kind: 'report-crashes' }>): Promise<void> {
    const { state, journal, engine } = this.#options;
    this.#note(node, 'not-ready-reported');
    const role = desiredNode(state.desired, node)?.role;
    if (role === undefined) return;
    const tombstone = journal.snapshot().nodes.find((snapshot) => snapshot.node === node)?.tombstone;
    const log = await lastLines(LINES_SHOWN, (options) => engine.logs(state.ref(node, role), options)).catch(() => []);
    const details = {
      node,
      times,
      exitCode: tombstone?.exitCode ?? 'unknown',
      log: log.length === 0 ? 'none.' : log.join(' ⏎ '),
    };
    const { code, message } = new OrreryError('node-crashes', details);
    journal.record({ type: 'node-failed', node, code, reason: message, details });
  }

  #recordFailure({ kind, node }: Action, cause: unknown): void {
    const { state, journal } = this.#options;
    const error = toOrreryError(cause, node);
    if (desiredNode(state.desired, node) !== undefined) {
      // `action-refused` delays the next action with a backoff. Skip it for a failed launch, because launches have
      // their own backoff.
      if (kind !== 'launch') this.#note(node, 'action-refused');
      journal.record({ type: 'node-failed', node, code: error.code, reason: error.message, details: error.details });
    }
    if (error.code === 'engine-unavailable') this.#options.onEngineLost(String(error.details['reason']));
  }
}
