/**
 * Cluster lifecycle: start, stop, and adoption, which means taking over a cluster that a crashed panel left running.
 * One cluster runs at a time, managed by a `ClusterSession`. A cluster's name decides what happens to its data: a named
 * cluster keeps its volumes and its cluster file when it stops (it is then a *kept* cluster), and an unnamed one loses
 * both. Unless the user consented to deletion (`disposable`), an unnamed cluster with data gets a name before it stops.
 */
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { ClusterOptions, ProgressState } from '#contract/contract.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { mayClusterStillRun, missingEvents } from '#core/cluster/reconcile/adoption.ts';
import { hasHeadnode } from '#core/cluster/reconcile/desired.ts';
import type { Actor } from '#core/shared/state/journal.ts';
import type { PlanTimings } from '#core/cluster/reconcile/plan.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { settleAll } from '../../shared/engine/concurrency.ts';
import type { Journal } from '../../shared/store/journal.ts';
import { engineOf, storeSetting, type ClusterFile, type ClusterFiles, type EngineChoice } from './cluster-files.ts';
import { ClusterState } from './cluster-state.ts';
import { Latest } from '../../shared/latest.ts';
import type { DetachedCluster } from '../../shared/system/open-system.ts';
import { probeForData, retain, withdrawConsent, type StopReason } from './data-retention.ts';
import { KeptClusters } from './kept-clusters.ts';
import {
  chooseEngine,
  isOnOtherEngine,
  matchesOptions,
  createNetwork,
  newFile,
  reportLostVolumes,
  startingEvent,
  type StartOptions,
} from './new-cluster.ts';
import { reportNodeProgress } from './node-progress.ts';
import type { NodeSettings } from './node-spec.ts';
import type { PanelClock } from '../../shared/panel-clock.ts';
import { PendingPreset } from './pending-preset.ts';
import type { PortPool } from './port-pool.ts';
import { removeCluster, type Removal } from './remove-cluster.ts';
import type { SampleHub } from '../../shared/system/samples.ts';
import { ClusterSession } from './session.ts';

/** Counts of the nodes, networks and volumes that remain after a removal. */
type Left = NonNullable<ClusterSnapshot['left']>;

export type ClustersOptions = {
  /** Returns the chosen engine. Rejects with `engine-unavailable` if it is not available. */
  engineFor(choice: EngineChoice): Promise<ContainerEngine>;
  journal: Journal;
  files: ClusterFiles;
  clock: PanelClock;
  ports: PortPool;
  samples: SampleHub;
  settings(): Promise<NodeSettings>;
  timings: PlanTimings;
  /** Called while the nodes still respond, before a cluster is stopped or detached. */
  beforeLeaving(): Promise<void>;
};

const STOP_RETRY_MS = 1_000;

export class Clusters {
  readonly progress = new Latest<ProgressState>(null);
  readonly kept: KeptClusters;
  /** Hosts that were unreachable when the last cluster was removed, and still hold its resources. */
  silentHosts: readonly string[] = [];
  readonly #options: ClustersOptions;
  #session: ClusterSession | null = null;
  /**
   * The session of a running cluster that was taken over from a crashed panel. The next `start` call clears this field.
   */
  #adopted: ClusterSession | null = null;
  /** The start in progress, if any. A stop cancels it by setting `cancelled`. */
  #starting: { cancelled: boolean; done: Promise<unknown> } | null = null;
  #stopping: Promise<Removal> | null = null;
  /** Whether the current cluster's master has ever been reachable, and so may have accepted tasks. */
  #hadMaster = false;
  readonly #preset = new PendingPreset(() => this.#session);
  /** The engine requested for this panel's first cluster. Later starts that request `auto` reuse it, unless it is Kubernetes. */
  #firstChoice: EngineChoice | null = null;

  constructor(options: ClustersOptions) {
    this.#options = options;
    this.kept = new KeptClusters(options);
    options.journal.onEvent(({ body }) => {
      if (body.type === 'monitor-event' && body.event.type === 'stop-requested') this.#stopOnClientRequest();
      if (body.type === 'monitor-connected' && body.monitor === 'master') {
        this.#hadMaster = true;
        this.#preset.send();
      }
      this.#reportNodeProgress();
    });
  }

  /** The session of the running cluster. Throws `no-cluster` if there is none or it is stopping. */
  get session(): ClusterSession {
    if (this.#session === null || this.#session.state.stopping) throw new OrreryError('no-cluster');
    return this.#session;
  }

  /** Waits for a start or a stop in progress. Resolves with the session of the running cluster, if any. */
  async settled(): Promise<ClusterSession | null> {
    await Promise.allSettled([this.#starting?.done, this.#stopping]);
    return this.#session?.state.stopping === false ? this.#session : null;
  }

  /** The engine on which a cluster with these options would start. */
  engineFor(options: ClusterOptions, keptFile?: ClusterFile): Promise<ContainerEngine> {
    return this.#options.engineFor(chooseEngine(options, keptFile, this.#firstChoice ?? 'auto'));
  }

  /** File of the running cluster; null when there is none. */
  get file(): ClusterFile | null {
    return this.#session?.state.file ?? null;
  }

  /**
   * Starts a cluster. Resolves once its nodes are being launched, without waiting for readiness; on failure, cleans up
   * and rejects. If a cluster was just adopted from a crashed panel and matches `options`, returns that cluster
   * instead.
   */
  async start(options: StartOptions, actor: Actor): Promise<{ cluster: string }> {
    const adopted = this.#adopted;
    this.#adopted = null;
    const isAdoptedRunning = adopted !== null && adopted === this.#session;
    if (isAdoptedRunning && options.disposable === undefined) withdrawConsent(adopted.state);
    if (isAdoptedRunning && matchesOptions(adopted.state.file, options)) {
      this.#preset.settings = options.master ?? {};
      this.#preset.send();
      return { cluster: adopted.state.file.cluster };
    }
    if (this.#session !== null || this.#starting !== null || this.#stopping !== null)
      throw new OrreryError('cluster-running');
    const starting = { cancelled: false, done: Promise.resolve() as Promise<unknown> };
    this.#starting = starting;
    const result = this.kept.exclusively(options.name, () => this.#start(options, actor, starting));
    starting.done = result.catch(() => null);
    try {
      return await result;
    } catch (error) {
      const { code, error: reason, todo } = toOrreryError(error, 'Orrery').toBody();
      if (!starting.cancelled) this.#options.journal.record({ type: 'cluster-not-started', code, reason, todo });
      throw error;
    } finally {
      this.#starting = null;
      this.progress.set(null);
      this.#reportNodeProgress();
    }
  }

  /**
   * Removes the nodes, and resolves with counts of the remaining resources.
   * @param keepAs the user's choice: a name keeps the volumes, null deletes them. If undefined, any data is kept.
   */
  async stop(keepAs: string | null | undefined): Promise<Left> {
    return (await this.#stopOnce(keepAs, 'stop')).left;
  }

  /**
   * Recovers after a panel crash. Each cluster whose file is marked as running is adopted if any of its nodes is alive,
   * and removed otherwise. Clusters without a file in this data folder belong to another panel and are not touched.
   */
  async adopt(): Promise<void> {
    for (const file of this.#options.files.all().filter(({ running }) => running)) {
      const engine = await this.#options.engineFor(engineOf(file)).catch(() => null);
      const info = (await engine?.info().catch(() => null)) ?? null;
      // Skip the cluster if its engine is unavailable, or if it is stored on a different engine. The next panel start
      // tries again.
      if (engine !== null && !isOnOtherEngine(file, info?.id)) await this.#adoptOrRemove(file, engine);
    }
  }

  /** Stops the cluster because Orrery is exiting. Returns counts of the resources it failed to remove, or null. */
  async end(keepAs: string | null | undefined): Promise<Left | null> {
    if (this.#session === null && this.#starting === null) return null;
    if (this.#adopted !== null && this.#adopted === this.#session && this.file?.disposable === 'on-exit')
      withdrawConsent(this.#adopted.state);
    const { left, isComplete } = await this.#stopOnce(keepAs, 'exit');
    return isComplete ? null : left;
  }

  /**
   * Detaches from the running cluster and leaves it running, so that a Compose project can be shown instead. Returns
   * null if no cluster is running. A cluster that is starting or stopping is stopped, not detached.
   */
  async detach(): Promise<DetachedCluster | null> {
    if (this.#starting !== null || this.#stopping !== null) await this.stop(undefined).catch(ignoreNoCluster);
    await this.#options.beforeLeaving();
    const session = this.#session;
    if (session === null) return null;
    const { engine, state } = session;
    const hadMaster = this.#hadMaster;
    await session.halt();
    this.abandon();
    return {
      resume: () => this.#takeOver(state.file, engine),
      end: async () => {
        const file = await this.#retain(state.file, 'stop', () => probeForData(state.file, hadMaster));
        await this.#removeResources(file, engine, false);
      },
    };
  }

  /** Leaves the cluster running without a panel, as a crash would. */
  abandon(): void {
    this.#session?.close();
    this.#session = null;
  }

  async #start(options: StartOptions, actor: Actor, starting: { cancelled: boolean }): Promise<{ cluster: string }> {
    const { journal, files, ports } = this.#options;
    this.progress.set({ step: 'engine', done: 0, total: null });
    const keptFile = options.name === null ? undefined : files.all().find((file) => file.name === options.name);
    if (!options.isMasterOnly) this.#firstChoice ??= options.engine === 'kubernetes' ? 'auto' : options.engine;
    const engine = await this.engineFor(options, keptFile);
    const { target } = engine;
    const text = target && `using context ${target.context}, namespace ${target.namespace}`;
    if (text !== undefined) this.progress.set({ step: 'engine', done: 0, total: null, text });
    const { title, file, volumes } = await newFile(options, engine, keptFile, ports);
    const { cluster } = file;
    this.#preset.settings = options.master ?? {};
    this.#hadMaster = false;
    try {
      files.save(file);
      this.kept.clearInterrupted();
      journal.record(startingEvent(file, title, false));
      if (keptFile !== undefined) reportLostVolumes(keptFile, volumes, journal);
      for (const { node, role } of file.desired.nodes) journal.record({ type: 'node-wanted', node, role, by: actor });
      await settleAll([
        engine.prepare((progress) => this.progress.set(progress)),
        createNetwork(engine, file, keptFile !== undefined),
      ]);
      if (starting.cancelled) throw new OrreryError('no-cluster');
      await this.#open(file, engine, starting);
      return { cluster };
    } catch (error) {
      await this.#session?.halt();
      this.abandon();
      // Clean up the failed start. A kept cluster keeps its volumes. A new cluster has no data yet, so clear its name,
      // which deletes its volumes too.
      await this.#removeResources(keptFile === undefined ? { ...file, name: null } : file, engine).catch(() => null);
      throw error;
    }
  }

  async #open(file: ClusterFile, engine: ContainerEngine, starting?: { cancelled: boolean }): Promise<void> {
    const { journal, files, clock, ports, samples, timings } = this.#options;
    const settings = { ...(await this.#options.settings()), ...storeSetting(file) };
    if (starting?.cancelled === true) throw new OrreryError('no-cluster');
    const state = new ClusterState(file, files);
    const session = new ClusterSession({ state, engine, journal, clock, ports, samples, settings, timings });
    this.#session = session;
    journal.record(session.endpointsEvent);
    await session.firstListing;
  }

  #stopOnce(keepAs: string | null | undefined, stopReason: StopReason): Promise<Removal> {
    return this.#stopping ?? this.#asStopping(this.#stop(keepAs, stopReason));
  }

  #asStopping(stop: Promise<Removal>): Promise<Removal> {
    return (this.#stopping = stop.finally(() => (this.#stopping = null)));
  }

  async #stop(keepAs: string | null | undefined, stopReason: StopReason): Promise<Removal> {
    const { journal } = this.#options;
    if (this.#starting !== null) {
      this.#starting.cancelled = true;
      await this.#starting.done;
    }
    const session = this.#session;
    if (session === null) {
      // Stopping an already stopped cluster succeeds, as when a cancelled start has cleaned up after itself.
      if (journal.snapshot().phase !== 'stopped') throw new OrreryError('no-cluster');
      return { left: { nodes: 0, networks: 0, volumes: 0 }, isComplete: true, silentHosts: [] };
    }
    const { state } = session;
    if (keepAs !== undefined) this.#checkName(keepAs, state.file.cluster);
    await this.#options.beforeLeaving();
    const { name, interrupted } =
      keepAs === undefined
        ? await this.#retain(state.file, stopReason, () => probeForData(state.file, this.#hadMaster))
        : { name: keepAs, interrupted: undefined };
    // Save the decision to keep or delete the data first. If the panel crashes during the stop, recovery then follows
    // the same decision.
    state.change({ name, interrupted, ...(name === null && { disposable: 'always' }) });
    state.save();
    if (!state.stopping) journal.record({ type: 'cluster-stopping', keepVolumes: name !== null });
    state.stopping = true;
    await session.halt();
    return this.#finishStop(session);
  }

  /** After a failure, this goes on trying, so that the cluster is stopped as soon as its runtime responds again. */
  async #finishStop(session: ClusterSession): Promise<Removal> {
    const retry = (): void => {
      if (this.#session !== session || this.#stopping !== null) return;
      this.#asStopping(this.#finishStop(session)).catch(() => undefined);
    };
    const removal = await this.#removeResources(session.state.file, session.engine).catch((error: unknown) => {
      setTimeout(retry, STOP_RETRY_MS).unref();
      throw error;
    });
    this.abandon();
    return removal;
  }

  /** Names an unnamed cluster if its data must be kept (see `retain`), and records that in the journal. */
  async #retain(file: ClusterFile, stopReason: StopReason, mayHoldData: () => Promise<boolean>): Promise<ClusterFile> {
    const { files, journal } = this.#options;
    const retainedFile = await retain(file, stopReason, files, mayHoldData);
    if (file.name === null && retainedFile.name !== null)
      journal.record({ type: 'cluster-kept', name: retainedFile.name });
    return retainedFile;
  }

  #checkName(name: string | null, cluster: string): void {
    const other = this.#options.files.all().find((file) => file.name === name && file.cluster !== cluster);
    if (name !== null && other !== undefined)
      throw new OrreryError('conflict', { reason: `Another cluster is already kept as ${name}` });
  }

  /** Adopts a cluster that a crashed panel left behind, or removes its nodes and keeps any data. */
  async #adoptOrRemove(file: ClusterFile, engine: ContainerEngine): Promise<void> {
    const { journal, ports } = this.#options;
    const listed = await engine.list().catch(() => null);
    const clusterNodes = listed?.filter((node) => node.cluster === file.cluster && node.run === file.run) ?? [];
    const isAlive = clusterNodes.some((node) => node.state === 'running' || node.state === 'paused');
    const { cluster, phase } = journal.snapshot();
    const isInJournal = (cluster === file.cluster && phase !== 'stopped') || mayClusterStillRun(journal.snapshot());
    const wasStopping = phase === 'stopping';
    const isAnotherAdopted = this.#session !== null;
    // If the engine could not list the nodes, the cluster may be alive, so treat it as adoptable. The cluster of a
    // run, which has no headnode, is of no use without that run.
    const isAdoptable = listed === null || (isAlive && isInJournal && !wasStopping && hasHeadnode(file.desired));
    if (isAnotherAdopted || !isAdoptable) {
      // This cluster's nodes cannot be asked whether they hold data, so assume that they do if any volume exists.
      const hasVolumes = async () => (await engine.leftovers(file.cluster).catch(() => null))?.volumes !== 0;
      const retainedFile = await this.#retain(file, 'crash', hasVolumes);
      const keepVolumes = retainedFile.name !== null;
      if (isInJournal && !wasStopping) journal.record({ type: 'cluster-stopping', keepVolumes });
      await this.#removeResources(retainedFile, engine, isInJournal);
      return;
    }
    ports.keep([file.ports.master, file.ports.headnode]);
    await this.#takeOver(file, engine);
    this.#adopted = this.#session;
  }

  /** Opens a session on a cluster that is already running. */
  async #takeOver(file: ClusterFile, engine: ContainerEngine): Promise<void> {
    const { journal } = this.#options;
    const { title } = await engine.info().catch(() => ({ title: file.engine }));
    this.#hadMaster = true;
    journal.record(startingEvent(file, title, true));
    for (const body of missingEvents(file.desired, journal.snapshot().nodes)) journal.record(body);
    await this.#open(file, engine);
    await this.#session?.republish();
  }

  /**
   * Removes a cluster's resources from the engine, and deletes its cluster file unless the cluster is named. With
   * `shouldJournal`, records `cluster-stopped`.
   */
  async #removeResources(file: ClusterFile, engine: ContainerEngine, shouldJournal = true): Promise<Removal> {
    const { journal, files, ports } = this.#options;
    const removal = await removeCluster(engine, file);
    const { left, isComplete } = removal;
    this.silentHosts = removal.silentHosts;
    for (const port of Object.values(file.ports)) ports.give(port);
    try {
      if (file.name !== null) files.save({ ...file, running: !isComplete, volumes: left.volumes });
      else if (isComplete) files.drop(file.cluster);
    } catch {
      // The cluster file stays marked as running, so the next panel start repeats the cleanup.
    }
    if (shouldJournal) journal.record({ type: 'cluster-stopped', left });
    return removal;
  }

  /**
   * Stops the cluster when a client sends the line protocol's `quit` command. Keeps any data, because only the user may
   * delete it.
   */
  #stopOnClientRequest(): void {
    // Ignore a failed stop: it can be requested again.
    if (this.#session !== null) this.stop(undefined).catch(() => undefined);
  }

  #reportNodeProgress(): void {
    if (this.#starting === null) reportNodeProgress(this.progress, this.#options.journal.snapshot());
  }
}

/** A `catch` handler that ignores `no-cluster`: a start that is cancelled early leaves no cluster to stop. */
function ignoreNoCluster(error: unknown): void {
  if (!(error instanceof OrreryError && error.code === 'no-cluster')) throw error;
}
