/**
 * Detects the replicated stores of an open project, tracks which members are leaders and followers, and records each
 * change in the journal.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { clauseOf, OrreryError } from '#protocol/errors.ts';
import type { MemberStatus } from '#protocol/store-client.ts';
import type { ProjectContainer } from '#core/shared/services/container.ts';
import { chooseStore } from '#core/compose/failover/choose-store.ts';
import type { Detection, ReplicatedStore as DetectedStore } from '#core/compose/failover/store.ts';
import { roleChangeEvents } from '#core/shared/state/reduce-stores.ts';
import { roleProblem } from '#core/shared/state/replicated-store.ts';
import { mergeDetections, sharesMembers, storeMembersOf } from '#core/compose/failover/store-members.ts';
import type { ProjectStores } from './project-stores.ts';
import type { Journal } from '../../shared/store/journal.ts';

/** The parts of a project session that `StoreMonitor` needs. */
export type MonitoredProject = {
  readonly project: { name: string };
  readonly stores: Pick<ProjectStores, 'detect' | 'watchRoles' | 'failoverBlocker'>;
  readonly taps: { waitUntilStarted(signal: AbortSignal): Promise<unknown> };
  readonly containers: readonly { node: string; container: Pick<ProjectContainer, 'id' | 'state' | 'startedAtMs'> }[];
};

/**
 * Delays between repeated detections after a container starts. A server may need minutes to start and join its cluster.
 */
const DETECTION_PAUSES_MS = [1_000, 2_000, 3_000, 5_000, 10_000, 20_000, 40_000, 80_000];
/** Backoff before role polling restarts, indexed by the number of consecutive failures. The last value repeats. */
const RETRY_PAUSES_MS = [500, 2_000, 10_000, 30_000];

/** A detected store whose members' roles are being polled. `statuses` is null until the first poll. */
type Watch = { store: DetectedStore; statuses: readonly MemberStatus[] | null; stop: AbortController };

export class StoreMonitor {
  readonly #session: MonitoredProject;
  readonly #journal: Pick<Journal, 'record' | 'snapshot'>;
  #watches: Watch[] = [];
  /** The containers that were running at the last listing, each identified by its id and start time. */
  #knownRuns = new Set<string>();
  #detectionSeries = new AbortController();
  #detecting: Promise<Detection> | null = null;
  #isClosed = false;

  constructor(session: MonitoredProject, journal: Pick<Journal, 'record' | 'snapshot'>) {
    this.#session = session;
    this.#journal = journal;
  }

  /**
   * Publishes role changes, and restarts store detection if a container has started. Call it after each listing of the
   * containers, once the project is up.
   */
  containersChanged(): void {
    for (const watch of this.#watches) this.#publish(watch);
    const running = this.#session.containers.filter(({ container }) => container.state === 'running');
    const runs = new Set(running.map(({ container }) => `${container.id}/${container.startedAtMs}`));
    const hasNewRun = [...runs].some((run) => !this.#knownRuns.has(run));
    this.#knownRuns = runs;
    if (!hasNewRun || this.#isClosed) return;
    this.#detectionSeries.abort();
    this.#detectionSeries = new AbortController();
    // Ignore the rejection, which only means that the detection loop was aborted.
    this.#detectRepeatedly(this.#detectionSeries.signal).catch(() => undefined);
  }

  /**
   * Returns the reason why the project's stores are not ready for a failover. Returns null if the project has at least
   * one store and all its stores are ready.
   */
  async problem(): Promise<string | null> {
    try {
      const detection = await this.#detect();
      // `skipped` lists the servers that were found but are not part of a usable store.
      const starting = detection.skipped.find(({ cause }) => cause === 'starting');
      if (this.#watches.length === 0) {
        // No store is being watched. `chooseStore` is called only for its error, which explains why none was found.
        const choice = { project: this.#session.project.name, service: null, hasGivenPassword: false };
        const explanation = chooseStore(detection, choice);
        return explanation instanceof OrreryError ? clauseOf(explanation) : 'Roles are not known yet';
      }
      if (starting !== undefined) return `${starting.product} in ${starting.nodes.join(', ')} does not respond yet`;
      const problems = await Promise.all(this.#watches.map(({ store }) => this.#problemOf(store)));
      return problems.find((problem) => problem !== null) ?? null;
    } catch (error) {
      return clauseOf(error);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#detectionSeries.abort();
    for (const { stop } of this.#watches.splice(0)) stop.abort();
  }

  async #problemOf(detected: DetectedStore): Promise<string | null> {
    const store = this.#journal.snapshot().replicatedStores?.find(({ id }) => id === detected.id);
    if (store === undefined) return `The roles of ${detected.product} are not known yet`;
    // Look for a partition among the active faults. The members' roles do not reveal it at first: they keep their old
    // roles until their timeouts expire.
    const hasMember = (side: readonly string[]) => store.members.some(({ node }) => side.includes(node));
    const { faults } = this.#journal.snapshot();
    if (faults.some(({ spec }) => spec.kind === 'partition' && hasMember(spec.sideA) && hasMember(spec.sideB)))
      return `${store.product} is not healthy: its members are partitioned`;
    const problem =
      roleProblem(store) ?? (await this.#session.stores.failoverBlocker(detected, store.lastLeader ?? ''));
    return problem === null ? null : `${store.product} is not healthy: ${problem}`;
  }

  async #detectRepeatedly(signal: AbortSignal): Promise<void> {
    // Wait for the taps (the packet-capture sidecars). They report which ports each container listens on, so that only
    // those ports are probed.
    await this.#session.taps.waitUntilStarted(signal);
    for (const pauseMs of [0, ...DETECTION_PAUSES_MS]) {
      await delay(pauseMs, undefined, { signal, ref: false });
      // Ignore a failed detection. This loop repeats it, and `problem` reports the cause.
      await this.#detect().catch(() => undefined);
    }
  }

  /** Detects the project's stores and starts watching them. Concurrent callers share one detection. */
  #detect(): Promise<Detection> {
    this.#detecting ??= this.#session.stores
      .detect()
      .then((detection) => {
        if (!this.#isClosed) for (const store of detection.stores) this.#watchStore(store);
        return detection;
      })
      .finally(() => (this.#detecting = null));
    return this.#detecting;
  }

  /**
   * Starts to watch a detected store. Watched stores that share members with it are merged with it, and one new watch
   * replaces theirs. Does nothing if the store is already watched and has not changed.
   */
  #watchStore(detected: DetectedStore): void {
    const overlapping = this.#watches.filter(({ store }) => sharesMembers(store, detected));
    const exists = (name: string) => this.#session.containers.some(({ node }) => node === name);
    const store = mergeDetections(
      overlapping.map((watch) => watch.store),
      detected,
      exists,
    );
    if (overlapping.length === 1 && isDeepStrictEqual(store, overlapping[0]?.store)) return;
    for (const { stop } of overlapping) stop.abort();
    const watch: Watch = { store, statuses: null, stop: new AbortController() };
    this.#watches = [...this.#watches.filter((other) => !overlapping.includes(other)), watch];
    // Ignore the rejection, which only means that the watch was stopped.
    this.#followRoles(watch).catch(() => undefined);
  }

  async #followRoles(watch: Watch): Promise<void> {
    const { signal } = watch.stop;
    for (let failures = 0; ; failures += 1) {
      try {
        for await (const { members } of this.#session.stores.watchRoles(watch.store, signal)) {
          failures = 0;
          watch.statuses = members;
          this.#publish(watch);
        }
      } catch {
        // On the second consecutive failure, discard the last known roles as stale. All members then count as
        // unreachable.
        if (failures > 0 && watch.statuses !== null) watch.statuses = [];
        this.#publish(watch);
      }
      await delay(RETRY_PAUSES_MS[failures] ?? RETRY_PAUSES_MS.at(-1), undefined, { signal });
    }
  }

  /** Records journal events for the differences between the store's polled state and the snapshot. */
  #publish({ store, statuses, stop }: Watch): void {
    const snapshot = this.#journal.snapshot();
    // Record nothing while the project is stopping: its members stop one by one, which would look like a failover.
    if (statuses === null || stop.signal.aborted || snapshot.phase === 'stopping') return;
    const isRunning = (name: string) =>
      this.#session.containers.some(({ node, container }) => node === name && container.state === 'running');
    const members = storeMembersOf(store, statuses, isRunning);
    const { id, system, product, manager } = store;
    const recorded = snapshot.replicatedStores?.find((other) => other.id === id);
    const nodesOf = (list: readonly { node: string }[]) => list.map(({ node }) => node).join();
    // A store counts as the same if its members and its failover manager (such as Sentinel) are unchanged. Then record
    // only its role changes. Otherwise, record it as newly detected.
    const isSameStore =
      recorded !== undefined &&
      nodesOf(recorded.members) === nodesOf(members) &&
      (recorded.manager ?? null) === manager;
    if (isSameStore) for (const event of roleChangeEvents(recorded, members)) this.#journal.record(event);
    else
      this.#journal.record({
        type: 'store-detected',
        store: id,
        system,
        product,
        ...(manager !== null && { manager }),
        members,
      });
  }
}
