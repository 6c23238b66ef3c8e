/** The open Compose project: brings it up, scales it and closes it through Compose. */
import { randomUUID } from 'node:crypto';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { ClosedProject, ProgressState } from '#contract/contract.ts';
import type { ProjectInfo, ProjectLeftovers } from '#core/shared/services/project.ts';
import type { SourceRoots } from '#core/compose/resilience/logs/frames.ts';
import { changesBetween, type MountScan } from '#core/compose/project/update.ts';
import type { ProjectChanges } from '#core/shared/services/project-changes.ts';
import type { PanelClock } from '../../shared/panel-clock.ts';
import type { SampleHub } from '../../shared/system/samples.ts';
import type { DetachedCluster } from '../../shared/system/open-system.ts';
import type { Journal } from '../../shared/store/journal.ts';
import { findChangedMounts } from './changed-mounts.ts';
import type { ComposeRunner, ProjectEngine, RunTarget } from './compose-runner.ts';
import { NO_LOCATION, serviceArguments, type ProjectLocation } from './compose-tool.ts';
import { withContainerLogs } from './failure-logs.ts';
import type { ResolvedProject } from './find-project.ts';
import { ProjectSession } from './project-session.ts';

export type OpenProjectOptions = {
  journal: Journal;
  clock: PanelClock;
  samples: SampleHub;
  onProgress(progress: ProgressState): void;
};
/** What it takes to open a project again. */
export type SuspendedProject = { project: ProjectInfo; place: ProjectLocation | null };
/** The disposable copy that is open in a project's place. */
export type OpenCopy = {
  /** The original's folder and files. */
  place: ProjectLocation;
  wasRunning: boolean;
  /** Set if the original was open. */
  original: SuspendedProject | null;
  /** Brings the user's current files into the copy's Compose file and volumes. Returns the nodes that mount an edit. */
  applyEdits(session: ProjectSession, signal: AbortSignal): Promise<MountScan['restarted']>;
  sourceRoots(service: string): SourceRoots;
  /** Gives the original its ports back, and ends the copy's programs. */
  kill(): Promise<void>;
  /** Deletes the copy. */
  remove(): Promise<void>;
};
type OpenProjectState = {
  copy?: OpenCopy | undefined;
  project: ProjectInfo;
  /** The project's folder and Compose files; null if they are unknown. */
  place: ProjectLocation | null;
  /**
   * The built-in cluster that was running when the project was opened, if any. It keeps running until the whole project
   * is up.
   */
  detachedCluster: DetachedCluster | null;
};
/** A Compose operation, aborted when the project is closed. */
type ComposeOperation = (target: RunTarget, closing: AbortSignal) => Promise<void>;

export class OpenProject {
  readonly session: ProjectSession;
  readonly copy: OpenCopy | null;
  readonly #compose: ComposeRunner;
  readonly #options: OpenProjectOptions;
  readonly #closing = new AbortController();
  #location: ProjectLocation | null;
  #detachedCluster: DetachedCluster | null;
  /** Cached until the next update, because Compose takes half a second to resolve it. */
  #config: ReturnType<ComposeRunner['config']> | null = null;
  /** Resolves when all Compose operations started so far have finished. Never rejects. */
  #pendingOperations: Promise<unknown> = Promise.resolve();

  constructor(
    { engine, docker }: ProjectEngine,
    { project, place, detachedCluster, copy }: OpenProjectState,
    compose: ComposeRunner,
    options: OpenProjectOptions,
  ) {
    const { journal, clock, samples } = options;
    this.session = new ProjectSession({ project, engine, docker, journal, clock, samples });
    this.copy = copy ?? null;
    this.#compose = compose;
    this.#options = options;
    this.#location = place;
    this.#detachedCluster = detachedCluster;
  }

  /** Makes the project visible to windows: records its start and all its containers in the journal. */
  async show(engineTitle: string): Promise<void> {
    const { project, engine } = this.session;
    const header = { cluster: project.name, run: randomUUID(), name: project.name, engineTitle, engine: engine.kind };
    this.#options.journal.record({ type: 'cluster-starting', ...header, adopted: false, project });
    await this.session.open();
  }

  get suspended(): SuspendedProject {
    return { project: this.session.project, place: this.#location };
  }

  /** A project without containers is compared by its location too, because another folder can have the same name. */
  isSameAs({ name, found, place }: ResolvedProject): boolean {
    const current = this.copy?.place ?? this.#location;
    const isThere = place?.folder === current?.folder && place?.files.every((file) => current?.files.includes(file));
    return name === this.session.project.name && (found !== undefined || isThere === true);
  }

  /** Starts a project whose containers were only created. Throws `compose-failed`, `port-taken`. */
  async start(signal: AbortSignal): Promise<void> {
    const tapDependencies = (): Promise<void> => this.session.measureDependencies(signal);
    await this.#run(async (target) =>
      this.#compose.up(target, await this.#compose.config(target, signal), signal, tapDependencies),
    );
    await this.markReady();
  }

  /** Starts the services that are not running, without recreating any container. Throws `compose-failed`. */
  up(): Promise<void> {
    return this.#runUp((target, closing) => this.#compose.run(target, ['up', '-d', '--no-recreate'], closing));
  }

  /**
   * Applies the user's changes: rebuilds and recreates services as Compose does, and restarts those whose mounted files
   * changed. Activates `profiles` in addition to the current ones. Does not wait until the services are ready.
   */
  async update(profiles: readonly string[], signal: AbortSignal): Promise<ProjectChanges> {
    if (this.#location !== null)
      this.#location = { ...this.#location, profiles: [...new Set([...(this.#location.profiles ?? []), ...profiles])] };
    await this.session.refresh();
    this.#config = null;
    const before = this.#services();
    let scan: MountScan = { restarted: [], unchecked: [] };
    await this.#runUp(async (target, closing) => {
      const combined = AbortSignal.any([signal, closing]);
      const edited = (await this.copy?.applyEdits(this.session, combined)) ?? [];
      const config = await this.#compose.config(target, combined);
      // Restart first: `up` fails on an unhealthy dependency, which the edit may be meant to fix.
      scan = await this.#restartEdited(this.copy?.place ?? target.place, edited);
      await this.#compose.up(target, config, combined);
    });
    return changesBetween(before, this.#services(), scan);
  }

  /** Where the host may have the source files of a container. */
  async sourceRoots(node: string): Promise<SourceRoots> {
    const { id, service } = this.session.container(node);
    if (this.copy !== null) return this.copy.sourceRoots(service);
    this.#config ??= this.#location && this.#compose.config(this.#target(this.#location), this.#closing.signal);
    const config = await this.#config?.catch(() => null);
    const context = config?.services.find((one) => one.service === service)?.context ?? null;
    return { mounts: await this.session.docker.bindMounts(node, id), context };
  }

  /** The containers that Compose manages as replicas of a service. */
  #services(): ProjectSession['containers'] {
    return this.session.containers.filter(({ container }) => !container.oneOff && container.facts.service !== '');
  }

  async #restartEdited(place: ProjectLocation, edited: MountScan['restarted']): Promise<MountScan> {
    const { session } = this;
    const containers = await Promise.all(
      this.#services().map(async ({ node, container: { id, state, startedAtMs } }) => ({
        node,
        // `up` starts a stopped container anyway, but its mounts still show which folders hold data.
        startedAtMs: state === 'running' ? startedAtMs : Infinity,
        mounts: await session.docker.bindMounts(node, id),
      })),
    );
    const scan = await findChangedMounts(containers, place);
    scan.restarted.push(...edited.filter(({ node }) => !scan.restarted.some((other) => other.node === node)));
    const nodes = scan.restarted.map(({ node }) => node);
    const failed = (await session.act(nodes, 'restart', 'user')).find(({ ok }) => !ok);
    if (failed === undefined) return scan;
    throw new OrreryError('compose-failed', { reason: `${failed.node} did not restart: ${failed.error}`, output: '' });
  }

  /**
   * Scales a service to `count` replicas without recreating running ones, and rolls back on failure. Throws
   * `port-fixed`, `compose-failed`.
   */
  async scale(service: string, count: number): Promise<void> {
    this.session.faultLock.check();
    const current = this.session.containers.filter(({ container: one }) => one.service === service && !one.oneOff);
    const scaleTo = (replicas: number) =>
      this.#run((target, closing) => {
        const args = [
          'up',
          '-d',
          '--no-deps',
          '--no-recreate',
          '--scale',
          `${service}=${replicas}`,
          ...serviceArguments([service]),
        ];
        return this.#compose.run(target, args, closing);
      });
    try {
      await scaleTo(count);
    } catch (cause) {
      await scaleTo(current.length).catch(() => undefined);
      const { code, details } = toOrreryError(cause);
      const ports = current.flatMap(({ container }) => container.facts.ports.map(({ host }) => host));
      const port = code === 'port-taken' ? ports.find((one) => one === details['port']) : undefined;
      throw port === undefined ? cause : new OrreryError('port-fixed', { service, port });
    }
  }

  /**
   * Records that the project is up, and starts capturing its traffic. Then stops the built-in cluster that was running
   * before the project was opened, if any.
   */
  async markReady(): Promise<void> {
    const { journal, clock } = this.#options;
    const { phase, startFailure, startingSinceMs } = journal.snapshot();
    if (phase === 'starting' || startFailure !== null)
      journal.record({ type: 'cluster-ready', tookMs: clock.nowMs() - (startingSinceMs ?? clock.nowMs()) });
    const detachedCluster = this.#detachedCluster;
    this.#detachedCluster = null;
    this.session.hooks.reload();
    await this.session.measure();
    await detachedCluster?.end();
  }

  /**
   * Records a failed start in the journal, and returns the error extended with the failed containers' log messages.
   * The containers are kept so that the user can inspect them.
   */
  async recordFailedStart(cause: unknown): Promise<unknown> {
    const { session } = this;
    const { name } = session.project;
    const error = toOrreryError(await withContainerLogs(cause, session.docker, session.composeName), 'Orrery');
    const { code, error: reason, todo } = error.toBody();
    this.#options.journal.record({ type: 'cluster-not-started', code, reason, todo, project: name });
    await session.measure();
    return error;
  }

  /**
   * Closes the project. Aborts running operations, then applies `end`: leave the project running, stop it or remove it.
   * Resumes the built-in cluster if it is still running in the background. Resolves with the resources that remain
   * after `down`.
   */
  async close(end: ClosedProject['end']): Promise<ProjectLeftovers | undefined> {
    const { session } = this;
    const { journal, onProgress } = this.#options;
    const { name } = session.project;
    journal.record({ type: 'cluster-stopping', keepVolumes: true, project: name });
    this.#closing.abort();
    try {
      // Wait for pending operations, because one of them could restart containers that are being taken down.
      await this.#pendingOperations;
      await this.copy?.kill();
      await session.close().finally(() => this.copy?.remove());
      const isNew = session.project.before === 'absent';
      if (end !== 'leave') await this.#compose.end(this.#target(this.#location ?? NO_LOCATION), end, isNew);
      if (end !== 'down') return undefined;
      const leftovers = await session.docker.leftovers(name);
      return leftovers.containers.length + leftovers.volumes.length === 0 ? undefined : leftovers;
    } finally {
      onProgress(null);
      journal.record({ type: 'cluster-stopped', left: { nodes: 0, networks: 0, volumes: 0 }, project: name });
      await this.#detachedCluster?.resume();
    }
  }

  #target(place: ProjectLocation): RunTarget {
    const { engine, docker, composeName } = this.session;
    return { engine, docker, place, name: composeName };
  }

  /** Runs a Compose operation, then refreshes the containers. */
  async #run(operation: ComposeOperation): Promise<void> {
    const { name } = this.session.project;
    if (this.#location === null)
      throw new OrreryError('project-not-found', { path: name, reason: 'its folder is not known' });
    try {
      const pending = operation(this.#target(this.#location), this.#closing.signal);
      this.#pendingOperations = Promise.allSettled([this.#pendingOperations, pending]);
      await pending;
    } finally {
      this.#options.onProgress(null);
      await this.session.refresh();
    }
  }

  /** Runs an `up` operation and records its success or failure. */
  async #runUp(operation: ComposeOperation): Promise<void> {
    const { signal } = this.#closing;
    try {
      await this.#run(operation);
    } catch (cause) {
      throw signal.aborted ? cause : await this.recordFailedStart(cause);
    }
    if (!signal.aborted) await this.markReady();
  }
}
