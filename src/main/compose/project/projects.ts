/**
 * Lists Compose projects, and opens and closes one at a time.
 *
 * Opening a stopped project runs `docker compose up`. The project's session starts as soon as one container runs, so
 * that the user can watch the rest start. The project's earlier state (`before`: running, stopped or absent) is
 * remembered, so that closing can restore it.
 */
import path from 'node:path';
import { OrreryError } from '#protocol/errors.ts';
import { missingServiceError } from '#core/compose/project/images.ts';
import type { ClosedProject, DiscoveredProject, OpenedProject, OpenProjectInput } from '#contract/contract.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { ProjectInfo } from '#core/shared/services/project.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { pause } from '../../shared/engine/concurrency.ts';
import type { DetachedCluster } from '../../shared/system/open-system.ts';
import { checkNotCopied, removeAbandonedCopies } from '../sandbox/copy/restore.ts';
import { ComposeRunner, type ProjectEngine } from './compose-runner.ts';
import { NOTHING_STARTED } from './compose-error.ts';
import { locationFromLabels, type ProjectLocation } from './compose-tool.ts';
import {
  isSameFolder,
  needsName,
  resolveProject,
  locationOf,
  stateBefore,
  type ResolvedProject,
} from './find-project.ts';
import { findOrphanedProject } from './orphaned-project.ts';
import { OpenProject, type OpenCopy, type OpenProjectOptions, type SuspendedProject } from './open-project.ts';
import { endOf, firstRunning, rollBack, type End, type Opening } from './project-start.ts';
import type { ProjectSession } from './project-session.ts';

/** Maximum wait for the first running container. After that, the dependent services are started anyway. */
const FIRST_CONTAINER_TIMEOUT_MS = 3_000;

export type ProjectsOptions = OpenProjectOptions & {
  /** Returns the Docker or Podman engine. Rejects with `engine-unavailable` if neither is available. */
  docker(): Promise<ContainerEngine>;
  /**
   * Detaches from the running built-in cluster, if any, and leaves it running. The cluster is stopped once the project
   * is up. If the project is closed before that, Orrery resumes the cluster.
   */
  detachCluster(): Promise<DetachedCluster | null>;
};

type BringUpOptions = {
  resolved: ResolvedProject;
  /** Whether the caller chose the name, so that Compose must not derive it from this process's variables. */
  isNamed: boolean;
  /**
   * Services or containers that the user's requests will go to. The start fails early if the project lacks one of them.
   */
  called: readonly string[];
  opening: Opening;
  signal: AbortSignal;
};

export class Projects {
  readonly #options: ProjectsOptions;
  readonly compose: ComposeRunner;
  #open: OpenProject | null = null;
  /**
   * The project that a killed Orrery process left open. The next `open` call resets this field to null. If that call is
   * for a different project, it also closes the orphaned project.
   */
  #orphan: OpenProject | null = null;
  #opening: Opening | null = null;
  /** The close in progress, during which no other project can be opened. */
  #closing: Promise<unknown> | null = null;
  #sweep: Promise<void> | null = null;
  readonly #beforeClosing: (() => Promise<unknown>)[] = [];

  constructor(options: ProjectsOptions) {
    this.#options = options;
    this.compose = new ComposeRunner((text) => {
      const step = this.#opening === null ? 'compose' : 'opening';
      options.onProgress({ step, done: 0, total: null, text });
    });
  }

  /**
   * Recovers from a killed panel: reopens its open project, or rolls back one that it was still opening. Never rejects.
   * @param previous that panel's last snapshot and the time of its last event
   */
  async takeOver(previous: { snapshot: ClusterSnapshot; atMs: number }): Promise<void> {
    const { journal } = this.#options;
    const { project, phase } = previous.snapshot;
    if (project === null || phase === 'stopped') return;
    try {
      const target = await this.engine();
      const found = project.copy === undefined ? await findOrphanedProject(target, previous) : null;
      if (found !== null) {
        await this.#startSession(target, { ...project, before: found.before }, locationFromLabels(found.project));
        if (phase === 'running' && found.project.running > 0) {
          this.#orphan = this.#open;
          return await this.required().markReady();
        }
        await this.#close('as-before');
      }
    } catch {
      // The engine is unavailable, so the project's state is unknown. Skip the project; it reappears in the project
      // list once the engine is back.
    }
    if (journal.snapshot().project !== null)
      journal.record({ type: 'cluster-stopped', left: { nodes: 0, networks: 0, volumes: 0 } });
  }

  /** The open project; null when there is none. */
  get session(): ProjectSession | null {
    return this.#open?.session ?? null;
  }

  /** Ends the progress line of work that is no opening, closing or Compose operation. */
  endProgress(): void {
    this.#options.onProgress(null);
  }

  /** Registers a hook that is awaited before a project closes, to stop any work that still acts on the project. */
  beforeClosing(prepare: () => Promise<unknown>): void {
    this.#beforeClosing.push(prepare);
  }

  async #prepareClosing(): Promise<void> {
    for (const prepare of this.#beforeClosing) await prepare();
  }

  /** The projects that can be opened. A copy cannot: the Orrery that made it restores and deletes it at any time. */
  async list(): Promise<DiscoveredProject[]> {
    return (await (await this.engine()).docker.projects()).filter(({ isCopy }) => !isCopy);
  }

  /**
   * Opens a project. If it is already running, only the services of `profiles` are started. Otherwise it is brought up,
   * and shown as soon as one container runs. If the start fails after that, the project stays open. If the project is
   * already open, it is updated from its files. Throws `project-not-found`, `project-unclear`, `profiles-needed`,
   * `project-open`, `project-name-taken`, `project-ambiguous`, and the errors of `findComposeTool` and `ComposeTool`.
   */
  async open(request: OpenProjectInput, signal: AbortSignal): Promise<OpenedProject> {
    // Validate the request first, so that a request for an unknown project does not close the orphaned project.
    const isResolvedFirst = this.#orphan !== null || (this.#open !== null && 'path' in request);
    const resolved = isResolvedFirst ? resolveProject(await this.list(), request) : null;
    const matchesRequest = (open: OpenProject): boolean =>
      resolved === null ? 'name' in request && request.name === open.session.project.name : open.isSameAs(resolved);
    const isBusy = this.#opening !== null || this.#closing !== null;
    const openOrphan = this.#orphan === this.#open ? this.#orphan : null;
    if (openOrphan !== null && !isBusy && !matchesRequest(openOrphan)) await this.#close('as-before');
    this.#orphan = null;
    if (!isBusy && this.#open !== null && matchesRequest(this.#open)) {
      // The requested project is already open, so update it from its files.
      const { session } = this.#open;
      const startedMs = this.#options.clock.monotonicMs();
      const changes = await this.#open.update(request.profiles ?? [], signal);
      return {
        project: session.project,
        tookMs: this.#options.clock.monotonicMs() - startedMs,
        updated: true,
        changes,
      };
    }
    if (this.#open !== null) throw new OrreryError('project-open');
    return this.opening(request, signal, (aborted, opening) => this.#openProject(request, opening, aborted));
  }

  /** Runs `work` as the one opening in progress, which `close` cancels. Throws `project-open` if there is another. */
  async opening<Result>(
    request: OpenProjectInput,
    signal: AbortSignal,
    work: (signal: AbortSignal, opening: Opening) => Promise<Result>,
  ): Promise<Result> {
    if (this.#opening !== null || this.#closing !== null) throw new OrreryError('project-open');
    const { promise: done, resolve } = Promise.withResolvers<void>();
    const opening: Opening = { cancelling: new AbortController(), done, then: 'as-before', closed: null };
    this.#opening = opening;
    this.#options.onProgress({ step: 'opening', done: 0, total: null });
    try {
      return await work(AbortSignal.any([signal, opening.cancelling.signal]), opening);
    } catch (cause) {
      if (this.#open === null)
        opening.closed ??= { project: 'path' in request ? path.basename(request.path) : request.name, end: 'down' };
      throw cause;
    } finally {
      this.#opening = null;
      this.#options.onProgress(null);
      resolve();
    }
  }

  async #openProject(request: OpenProjectInput, opening: Opening, signal: AbortSignal): Promise<OpenedProject> {
    const target = await this.engine();
    // Start building the tap image in the background, because its first build is slow. A failure is reported later,
    // when the taps start.
    target.engine.prepare(() => undefined).catch(() => undefined);
    const resolved = resolveProject(await this.list(), request);
    const { found, place } = resolved;
    const { profiles = [] } = request;
    const called = request.asked ?? [];
    const isRunning = found !== undefined && found.running > 0;
    const isNamed = found !== undefined || 'project' in request;
    if (!isRunning)
      await this.#bringUp(
        target,
        { ...locationOf(resolved), profiles },
        { resolved, isNamed, called, opening, signal },
      );
    const startedMs = this.#options.clock.monotonicMs();
    if (isRunning) {
      await checkNotCopied(target.engine, found.name);
      const location = locationFromLabels(found) ?? place;
      await this.#startSession(
        target,
        { name: found.name, folder: found.folder, before: 'running' },
        location && { ...location, profiles },
      );
    }
    const open = this.required();
    await open.markReady();
    if (isRunning && profiles.length > 0) await open.up();
    return { project: open.session.project, tookMs: this.#options.clock.monotonicMs() - startedMs };
  }

  /**
   * Closes the project: leaves it running, takes it down, or restores its earlier state. Cancels an open in progress.
   * Throws `no-project`.
   */
  async close(then: End): Promise<ClosedProject> {
    const opening = this.#opening;
    if (opening !== null) {
      opening.then = then;
      opening.cancelling.abort();
      await opening.done;
      if (opening.closed !== null) return opening.closed;
    }
    return this.#close(then);
  }

  /** Closes the project, if any, and waits for a close in progress. */
  async end(then: End): Promise<void> {
    if (this.#opening !== null || this.#open !== null) await this.close(then);
    await this.#closing;
  }

  /** Closes the open project, if any, and leaves it running, so that its copy can be opened. */
  async suspend(): Promise<SuspendedProject | null> {
    const suspended = this.#open?.suspended ?? null;
    if (suspended !== null) await this.#close('leave');
    return suspended;
  }

  /** Makes a copy, whose containers exist, the open project. */
  async attachCopy(info: ProjectInfo, place: ProjectLocation, copy: OpenCopy): Promise<OpenProject> {
    await this.#startSession(await this.engine(), info, place, copy);
    return this.required();
  }

  /** Deletes the open copy, or `unattached`, and opens the original again if it was open. */
  async closeCopy(unattached?: OpenCopy): Promise<void> {
    await this.#closing;
    const copy = unattached ?? this.#open?.copy;
    if (copy) await this.#asClosing(this.#leaveCopy(copy).finally(() => this.#open?.markReady()));
  }

  async #leaveCopy(copy: OpenCopy): Promise<void> {
    try {
      if (this.#open?.copy !== copy) return await copy.remove();
      await this.#prepareClosing();
      const open = this.required();
      this.#open = null;
      await open.close('leave');
    } finally {
      if (copy.original) await this.#startSession(await this.engine(), copy.original.project, copy.original.place);
    }
  }

  #close(then: End): Promise<ClosedProject> {
    return this.#asClosing(this.#closeNow(then));
  }

  /** Tracks a close in `#closing`, so that no other project opens meanwhile. */
  #asClosing<Result>(closing: Promise<Result>): Promise<Result> {
    this.#closing = closing.finally(() => (this.#closing = null)).catch(() => undefined);
    return closing;
  }

  async #closeNow(then: End): Promise<ClosedProject> {
    const { copy = null, session } = this.#open ?? {};
    if (copy !== null) await this.#leaveCopy(copy);
    if (copy?.original === null)
      return { project: session?.project.name ?? '', end: copy.wasRunning ? 'leave' : 'down' };
    await this.#prepareClosing();
    const open = this.required();
    const { name, before } = open.session.project;
    // Leave the project running if another Orrery process is running a resilience test on it. Stopping the project
    // would invalidate that test.
    const end = open.session.faultLock.isBlocked() ? 'leave' : endOf(then, before);
    // Reject further requests from here on.
    this.#open = null;
    const stays = await open.close(end);
    return { project: name, end, ...(stays && { stays }) };
  }

  /** The open project. Throws `no-project`. */
  required(): OpenProject {
    if (this.#open === null) throw new OrreryError('no-project');
    return this.#open;
  }

  async #startSession(
    target: ProjectEngine,
    info: ProjectInfo,
    place: ProjectLocation | null,
    copy?: OpenCopy,
  ): Promise<void> {
    const project: ProjectInfo = needsName(await target.docker.projects(), info) ? { ...info, needsName: true } : info;
    const { title } = await target.engine.info();
    const detachedCluster = await this.#options.detachCluster();
    this.#open = new OpenProject(target, { project, place, detachedCluster, copy }, this.compose, this.#options);
    await this.#open.show(title);
  }

  /**
   * Runs `up`, and starts the session (`#open`) as soon as one container runs. If `up` fails before that, the project
   * is rolled back. If it fails later, the project stays open unless the start was cancelled.
   */
  async #bringUp(
    target: ProjectEngine,
    place: ProjectLocation,
    { resolved, isNamed, called, opening, signal }: BringUpOptions,
  ): Promise<void> {
    const { docker } = target;
    const runTarget = { ...target, place, name: isNamed ? resolved.name : undefined };
    const config = await this.compose.config(runTarget, signal);
    const missingService = config && missingServiceError(config, called);
    if (missingService !== null) throw new OrreryError('bad-usage', { reason: missingService });
    // Compose 1 does not report the name.
    const name = config?.name ?? resolved.name;
    await checkNotCopied(target.engine, name);
    const before = stateBefore(await docker.projects(), { found: resolved.found, place, name });
    const findProject = async () => (await docker.projects()).find((project) => project.name === name);
    const startSessionFor = (discovered: DiscoveredProject) => {
      // Trust the location in the containers' labels only if it matches this folder. Compose may have reused containers
      // from another project with the same name, and those still carry the other project's folder.
      const labelledLocation = isSameFolder(discovered.folder, place.folder) ? locationFromLabels(discovered) : null;
      return this.#startSession(
        target,
        { name: discovered.name, folder: discovered.folder, before },
        { ...place, ...labelledLocation },
      );
    };
    const upFinished = new AbortController();
    const sessionStart = firstRunning(findProject, upFinished.signal).then(
      (discovered) => discovered && startSessionFor(discovered),
    );
    try {
      // Start capturing the dependencies' traffic before their dependents start, because a short job may make all its
      // calls within a second.
      const tapDependencies = async () => {
        // Wait for the first running container. The timeout is needed because a container that exits immediately is
        // never seen running.
        await Promise.race([sessionStart, pause(FIRST_CONTAINER_TIMEOUT_MS, signal)]);
        await this.#open?.session.measureDependencies(signal);
      };
      await this.compose.up(runTarget, config, signal, tapDependencies).finally(() => upFinished.abort());
      await sessionStart;
      if (this.#open !== null) return;
      // `up` succeeded before any container was seen running, so start the session now.
      const discovered = await findProject();
      if (discovered === undefined) throw new OrreryError('compose-failed', { reason: NOTHING_STARTED, output: '' });
      await startSessionFor(discovered);
    } catch (cause) {
      await Promise.allSettled([sessionStart]);
      if (this.#open !== null) {
        // The session has started. After a failure it stays open for inspection; after a cancellation it is closed.
        if (!signal.aborted) throw await this.#open.recordFailedStart(cause);
        opening.closed = await this.#close(opening.then);
        throw cause;
      }
      // No session has started, so roll back whatever `up` has created.
      const partlyStarted = await findProject().catch(() => undefined);
      const end = endOf(opening.then, before);
      const error = await rollBack(this.compose, cause, runTarget, { partlyStarted, end });
      opening.closed = { project: partlyStarted?.name ?? path.basename(place.folder), end };
      throw error;
    }
  }

  /** The first call restores the projects whose copies a killed process has left. */
  async engine(): Promise<ProjectEngine> {
    const engine = await this.#options.docker();
    if (engine.projects === undefined)
      throw new OrreryError('engine-unavailable', { reason: `${engine.kind} cannot run Compose projects` });
    await (this.#sweep ??= removeAbandonedCopies(engine).catch(() => undefined));
    return { engine, docker: engine.projects };
  }
}
