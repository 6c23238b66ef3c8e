/**
 * One running cluster, from when it is started or taken over from a crashed panel until it stops. Connects the
 * observer, the planner and the action executor.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { FaultResponse, NodeFaultCommand } from '#protocol/faults.ts';
import { OrreryError } from '#protocol/errors.ts';
import type { AutoscalerSnapshot } from '#protocol/autoscaler.ts';
import type { MonitorSample } from '#protocol/stream.ts';
import { isComplete } from '#core/cluster/reconcile/adoption.ts';
import { isDown, isTombstoned } from '#core/shared/state/cluster-snapshot.ts';
import {
  courseEndpoints,
  courseHttpPort,
  coursePublished,
  type CoursePort,
} from '#core/cluster/course/course-ports.ts';
import { desiredNode, hasHeadnode } from '#core/cluster/reconcile/desired.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import { monitorOf, type Monitor } from '#core/shared/state/node-names.ts';
import { plan, type PlanTimings } from '#core/cluster/reconcile/plan.ts';
import type { ContainerEngine, NodeRef } from '../../shared/engine/engine.ts';
import { Pools } from '../functions/pool/pools.ts';
import { MonitorClient } from '../nodes/monitor-client.ts';
import { handleHostCall } from '../nodes/host-call.ts';
import { postJson, type ControlEndpoint, type Endpoints } from '../../shared/system/node-http.ts';
import type { Journal } from '../../shared/store/journal.ts';
import { followAutoscaler } from './node-requests.ts';
import { createControlLoop } from './control-loop.ts';
import type { ClusterState } from './cluster-state.ts';
import { watchEngine } from './engine-watch.ts';
import { HostAddresses } from './host-addresses.ts';
import { inPanelTime } from './monitor-times.ts';
import { publishedPorts, type NodeSettings } from './node-spec.ts';
import { Observer } from './observer.ts';
import type { PanelClock } from '../../shared/panel-clock.ts';
import { ActionExecutor } from './action-executor.ts';
import { checkCoursePorts, type PortPool } from './port-pool.ts';
import { ExternalJournal } from './external-journal.ts';
import type { SampleHub } from '../../shared/system/samples.ts';

/** How long `halt` waits for actions that are still in flight. */
const HALT_WAIT_MS = 15_000;
/** Time between SIGTERM and SIGKILL. A node's graceful shutdown takes at most 10 s. */
const STOP_GRACE_MS = 12_000;

const MONITORS = ['master', 'headnode'] as const;

export type SessionOptions = {
  state: ClusterState;
  engine: ContainerEngine;
  journal: Journal;
  clock: PanelClock;
  ports: PortPool;
  samples: SampleHub;
  settings: NodeSettings;
  timings: PlanTimings;
};

export class ClusterSession {
  readonly state: ClusterState;
  readonly engine: ContainerEngine;
  readonly observer: Observer;
  readonly pools: Pools;
  /** The autoscaler's state, as last reported by the master. */
  autoscaler: AutoscalerSnapshot | null = null;
  readonly #options: SessionOptions;
  #didLastSaveFail = false;
  readonly #addresses = new HostAddresses(() => this.control('master'));
  readonly #loop: ReturnType<typeof createControlLoop>;
  readonly #executor: ActionExecutor;
  readonly #watch: ReturnType<typeof watchEngine>;
  readonly #externals: ExternalJournal;
  readonly #unsubscribeHosts: (() => void) | undefined;
  #monitors: Record<Monitor, MonitorClient>;

  constructor(options: SessionOptions) {
    const { state, engine, journal, clock } = options;
    const readyTimeoutMs = options.timings.readyTimeoutMs + (engine.launchLimitMs ?? 0);
    const timings = { ...options.timings, readyTimeoutMs };
    this.#options = options;
    this.state = state;
    this.engine = engine;
    this.observer = new Observer(state, journal, clock);
    this.pools = new Pools(this, journal);
    this.#externals = new ExternalJournal((body) => journal.record(body), clock.monotonicMs);
    this.#monitors = { master: this.#monitorClient('master'), headnode: this.#monitorClient('headnode') };
    const wake = () => this.#loop.wake();
    const onLost = (reason: string) => {
      this.observer.engineLost(reason);
      wake();
    };
    this.#executor = new ActionExecutor({
      ...options,
      pools: this.pools,
      monitor: (monitor) => this.#monitors[monitor],
      reassignPort: (monitor) => this.#assignNewPort(monitor),
      onEngineLost: onLost,
      onActed: (node) => this.observer.invalidate(node),
      wake,
    });
    this.#loop = createControlLoop({
      plan: () => {
        this.pools.reconcile();
        this.#noteClusterReady();
        const snapshot = journal.snapshot();
        if (state.file.storeExists !== true && snapshot.views.length > 0) state.change({ storeExists: true });
        const result = plan(state.desired, state.observed(snapshot), clock.nowMs(), timings);
        this.#save();
        return result;
      },
      execute: (action) => this.#executor.execute(action),
      nowMs: () => clock.nowMs(),
    });
    this.#watch = this.#watchEngine(onLost);
    this.#unsubscribeHosts = engine.hosts?.onLost(({ name, trouble }) => {
      this.observer.hostLost(name, trouble ?? '');
      wake();
    });
  }

  /** Base URLs for users and for the panel's own requests. */
  get endpoints(): Endpoints {
    const { ports } = this.state.file;
    return { master: `http://127.0.0.1:${ports.master}`, headnode: `http://127.0.0.1:${ports.headnode}` };
  }

  /** A monitor's base URL, with the secret for its control endpoints. */
  control(monitor: Monitor): ControlEndpoint {
    return { base: this.endpoints[monitor], secret: this.state.file.secret };
  }

  /** Like `control`, but throws `node-down` for a dead monitor, whose port may refuse or accept a connection. */
  liveControl(monitor: Monitor): ControlEndpoint {
    const isDead = this.#options.journal.snapshot().nodes.some((node) => node.node === monitor && isTombstoned(node));
    if (isDead) throw new OrreryError('node-down', { node: monitor });
    return this.control(monitor);
  }

  /** A journal event that announces the current endpoints. */
  get endpointsEvent(): JournalBody {
    const course = courseEndpoints(this.state.file.coursePorts);
    return { type: 'cluster-endpoints', ...this.endpoints, course };
  }

  /**
   * Publishes the fixed ports of exactly the `requested` courses. A container's published ports cannot be changed, so
   * each affected node is stopped and relaunched with the same volume. Throws `port-taken`, `conflict`, `node-busy`.
   */
  async setCoursePorts(requested: CoursePort[]): Promise<void> {
    const { state, engine } = this;
    const { journal, ports } = this.#options;
    const before = state.file;
    // Reject the change while the master or headnode is busy, because a launch in flight would still use the old ports.
    const busy = MONITORS.find((node) => state.notes(node).busy);
    if (busy !== undefined) throw new OrreryError('node-busy', { reason: `The ${busy} is being started or stopped` });
    await checkCoursePorts(ports, requested, before.coursePorts);
    state.change({ coursePorts: requested });
    // The HTTP port that a requested course requires for the master. If it is null, the port comes from the pool.
    const fixedMasterPort = courseHttpPort(requested);
    if (fixedMasterPort !== courseHttpPort(before.coursePorts)) {
      await this.#movePort('master', fixedMasterPort);
      ports.give(before.ports.master);
    }
    this.#save();
    journal.record(this.endpointsEvent);
    const hasNewPorts = (node: Monitor) =>
      before.ports[node] !== state.file.ports[node] ||
      !isDeepStrictEqual(coursePublished(before.coursePorts, node), coursePublished(requested, node));
    const { nodes } = journal.snapshot();
    const isUp = (monitor: Monitor) => !nodes.some((entry) => entry.node === monitor && isDown(entry));
    const toRestart = MONITORS.filter((node) => hasNewPorts(node) && isUp(node));
    // Stopping is enough, because the control loop relaunches a monitor that has exited. `node` is passed twice because
    // a monitor's name is also its role.
    await Promise.all(toRestart.map((node) => engine.stop(state.ref(node, node), STOP_GRACE_MS)));
    this.wake();
  }

  /**
   * Allows or revokes browser requests from `origin`, and returns all allowed origins. Rejects if sending the new list
   * to the master or headnode fails.
   */
  async allowOrigin(origin: string, isAllowed: boolean): Promise<string[]> {
    const { state } = this;
    const others = (state.file.allowedOrigins ?? []).filter((known) => known !== origin);
    const origins = isAllowed ? [...others, origin] : others;
    state.change({ allowedOrigins: origins });
    state.save();
    await Promise.all(MONITORS.map((monitor) => postJson(this.control(monitor), '/control/origins', { origins })));
    return origins;
  }

  /**
   * Restores the published ports after a takeover, if they ended with the previous panel. A node whose port has been
   * taken meanwhile is stopped, because its relaunch finds another one.
   */
  async republish(): Promise<void> {
    const { state, engine } = this;
    const { nodes } = this.#options.journal.snapshot();
    const monitors = MONITORS.filter((monitor) => !nodes.some((entry) => entry.node === monitor && isDown(entry)));
    await Promise.allSettled(
      monitors.map(async (monitor) => {
        const ref = state.ref(monitor, monitor);
        const published = engine.publish?.({ ...ref, publish: publishedPorts(state.file, monitor) });
        await published?.catch(() => engine.stop(ref, STOP_GRACE_MS));
      }),
    );
  }

  /** Whether the autoscaler sizes the pool of a function, or that of the workers without one. */
  isScaled(pool: string | undefined): boolean {
    return this.autoscaler?.settings.enabled === true && this.autoscaler.settings.function === pool;
  }

  /** Schedules a reconciliation. */
  wake(): void {
    this.#loop.wake();
  }

  /** Resolves after the first listing of the engine's nodes, or as soon as the engine turns out to be unreachable. */
  get firstListing(): Promise<void> {
    return this.#watch.first;
  }

  /** The reference that identifies a node to the engine. Throws `unknown-node`. */
  ref(node: string): NodeRef {
    const known = desiredNode(this.state.desired, node);
    if (known === undefined) throw new OrreryError('unknown-node', { node });
    return this.state.ref(node, known.role);
  }

  /**
   * Sends a fault command to a node through the master or headnode that monitors it. Rejects with `unknown-node`,
   * `unreachable`, `starting`.
   */
  sendFaultCommand(node: string, command: NodeFaultCommand): Promise<FaultResponse> {
    const { role } = this.ref(node);
    // The master and the headnode have no monitor, so they receive their own commands.
    const receiver = monitorOf(role) ?? (role === 'master' ? 'master' : 'headnode');
    return this.#monitors[receiver].sendFaultCommand(node, command);
  }

  /**
   * Stops reconciling and waits for actions in flight, with a timeout because the engine may hang. The engine's events
   * are still recorded until `close`.
   */
  async halt(): Promise<void> {
    this.#loop.stop();
    this.#disconnectMonitors();
    await Promise.race([this.#executor.idle(), delay(HALT_WAIT_MS, undefined, { ref: false })]);
  }

  /** Stops the session's loops and streams, and leaves the cluster as it is. */
  close(): void {
    this.#loop.stop();
    this.#disconnectMonitors();
    this.#watch.close();
    this.#unsubscribeHosts?.();
    // Do not save during a stop. `Clusters` updates or deletes the cluster file when it stops a cluster, and saving
    // here would undo that.
    if (!this.state.stopping) this.state.save();
  }

  /**
   * Saves the cluster file; called on every reconciliation. Records a journal event only when saving starts to fail and
   * when it works again.
   */
  #save(): void {
    const saveError = this.state.save();
    const hasFailed = saveError !== null;
    if (hasFailed === this.#didLastSaveFail) return;
    this.#didLastSaveFail = hasFailed;
    const { journal } = this.#options;
    if (saveError === null) journal.record({ type: 'journal-back' });
    else journal.record({ type: 'journal-trouble', code: 'home-unwritable', reason: saveError });
  }

  #disconnectMonitors(): void {
    this.pools.close();
    for (const client of Object.values(this.#monitors)) client.disconnect('the panel has let go');
    this.#externals.flush();
  }

  #watchEngine(onLost: (reason: string) => void) {
    const { state, observer } = this;
    return watchEngine(this.engine, {
      onEvent: (event) => {
        observer.engineEvent(event);
        this.#followMonitors();
        this.wake();
      },
      list: async (signal) => {
        const mark = observer.listMark();
        const silentHosts = new Set<string>();
        const nodes = await this.engine.list(silentHosts);
        if (signal.aborted) return;
        const afterLoss = state.engineLost;
        observer.engineBack();
        observer.hostsSilent(silentHosts, mark, (host) => this.engine.hosts?.get(host).trouble ?? 'it is not ready');
        observer.engineList(nodes, mark, afterLoss);
        this.#followMonitors();
        if (this.#monitors.master.connected) this.#addresses.send();
        this.wake();
      },
      onLost,
    });
  }

  /**
   * Keeps an event stream open to the master and to the headnode while each is running, and closes the stream when that
   * node exits.
   */
  #followMonitors(): void {
    if (this.state.stopping) return;
    for (const node of this.#options.journal.snapshot().nodes) {
      if (node.node !== 'master' && node.node !== 'headnode') continue;
      if (node.engineState === 'running') this.#monitors[node.node].open();
      else if (node.engineState === 'exited') this.#monitors[node.node].disconnect('its container ended');
    }
  }

  #monitorClient(monitor: Monitor): MonitorClient {
    const { state } = this.#options;
    return new MonitorClient(
      { monitor, ...this.control(monitor) },
      {
        onHello: (hello) => {
          this.observer.monitorHello(monitor, hello.incarnation);
          const { allowedOrigins: origins = [] } = state.file;
          // Resend the allowed CORS origins, because a restarted monitor has lost them. If this call fails, it is
          // repeated when the monitor reconnects.
          if (origins.length > 0)
            postJson(this.control(monitor), '/control/origins', { origins }).catch(() => undefined);
          if (monitor === 'master') this.#addresses.resend();
          if (monitor === 'master') this.pools.announce().catch(() => undefined);
          this.wake();
        },
        onLine: (rawLine) => {
          const line = inPanelTime(rawLine, this.engine.time);
          if (line.kind === 'sample') return this.#handleSample(monitor, line.sample);
          // The master asks the panel to call a webhook worker on this machine's loopback interface.
          if (line.kind === 'host-call') {
            handleHostCall(this.control(monitor), line.call).catch(() => undefined);
            return;
          }
          this.observer.monitorLine(monitor, line);
          this.wake();
        },
        onLost: (reason) => {
          this.observer.monitorLost(monitor, reason);
          this.wake();
        },
      },
    );
  }

  #handleSample(monitor: Monitor, sample: MonitorSample): void {
    const { journal, samples, clock } = this.#options;
    this.#externals.take(sample);
    samples.push({ monitor, receivedAtMs: clock.nowMs(), sample });
    if (sample.autoscaler === undefined) return;
    this.autoscaler = sample.autoscaler;
    followAutoscaler({ session: this, journal }, sample.autoscaler, clock.nowMs());
  }

  async #assignNewPort(monitor: Monitor): Promise<void> {
    // The old port is not returned to the pool, because another program uses it.
    await this.#movePort(monitor, null);
    this.#save();
    this.#options.journal.record(this.endpointsEvent);
  }

  /** Moves a monitor's HTTP port to `to`, or to any free port if null. Takes effect at its next launch. */
  async #movePort(monitor: Monitor, to: number | null): Promise<void> {
    const { state } = this;
    const port = to ?? (await this.#options.ports.take());
    state.change({ ports: { ...state.file.ports, [monitor]: port } });
    this.#monitors[monitor].disconnect('its port changes');
    this.#monitors = { ...this.#monitors, [monitor]: this.#monitorClient(monitor) };
  }

  /** Records `cluster-ready` once the monitors are connected and every desired node is up. */
  #noteClusterReady(): void {
    const { journal, clock } = this.#options;
    const { phase, nodes, monitors, startingSinceMs, engineLost } = journal.snapshot();
    const areConnected = monitors.master && (monitors.headnode || !hasHeadnode(this.state.desired));
    if (phase !== 'starting' || !areConnected || engineLost !== null) return;
    if (!isComplete(this.state.desired, nodes)) return;
    journal.record({ type: 'cluster-ready', tookMs: clock.nowMs() - (startingSinceMs ?? clock.nowMs()) });
  }
}
