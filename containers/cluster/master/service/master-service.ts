/** Runs the master's core on its log and executes its effects: client responses, worker messages and panel events. */
import { totalmem } from 'node:os';
import { RecordGateway } from '../../gateway/record-gateway.ts';
import { Driver } from '../../kit/core-driver.ts';
import { spaceIn, type DiskSpace } from '../../kit/log/disk-space.ts';
import type { DurableLog } from '../../kit/log/durable-log.ts';
import { NodeMonitor } from '../../kit/monitor.ts';
import type { RoleContext } from '../../kit/role-main.ts';
import { memoryLimitBytes } from '../../kit/memory-limit.ts';
import type { AutoscalerSnapshot } from '../../../shared/protocol/autoscaler.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import type { Member, StreamLine } from '../../../shared/protocol/stream.ts';
import { createState, stepMaster } from '../decisions/core.ts';
import type {
  MasterResponse,
  MasterCoreRequest,
  MasterEffect,
  MasterEvent,
  MasterState,
  RowView,
  MasterShellEffect,
} from '../decisions/core-types.ts';
import { ClientActivity } from './client-activity.ts';
import type { MasterOutbox } from '../decisions/outbox.ts';
import { decodeEntry, encodeEntry, encodeSnapshot, type MasterLogEntry } from '../queue/log-entry.ts';
import { OpenRequests, type ResponseHandler, type SuccessResponse } from './open-requests.ts';
import { OverflowFile } from '../queue/overflow-file.ts';
import { QueueReplay, takeSnapshot } from '../queue/queue-replay.ts';
import { defaultSettings } from '../queue/settings.ts';
import { scalingSnapshot } from '../decisions/scaling-core.ts';
import type { TaskQueue } from '../queue/queue-state.ts';
import { inFlightOf } from '../queue/task-queue.ts';
import type { TaskSpec } from '../queue/task-row.ts';
import { MasterTelemetry } from './telemetry.ts';
import { WorkerLinks } from './worker-links.ts';

type ResponseOf<Kind extends MasterResponse['kind']> = Extract<MasterResponse, { kind: Kind }>;
export type SubmitOptions = {
  waitMs: number | null;
  queue: boolean;
  deadlineMs?: number | undefined;
  onGone?: (listener: () => void) => void;
};

const BATCHES_IN_SNAPSHOT = 100;
/** Minimum size of obsolete log entries that triggers a snapshot. */
const LOG_BYTES_MIN = 64 * 1024 * 1024;
/** Replaces LOG_BYTES_MIN while disk space is short, so that the log is compacted sooner. */
const GARBAGE_BYTES_MIN = 1024 * 1024;
/** Delay before retrying a failed snapshot. The typical cause is a full disk. */
const SNAPSHOT_RETRY_MS = 10_000;
/**
 * Fraction of the process's memory that stored tasks may use. It is small because processing the tasks roughly doubles
 * their memory use.
 */
const TASK_MEMORY_RATIO = 1 / 6;

export class MasterService {
  readonly links: WorkerLinks;
  readonly telemetry: MasterTelemetry;
  readonly monitor: NodeMonitor;
  readonly clients: ClientActivity;
  /** Gateway to the record store; null if the cluster has no headnode. */
  readonly records: RecordGateway | null;
  readonly #context: RoleContext;
  readonly #log: DurableLog;
  readonly #driver;
  readonly #requests: OpenRequests;
  readonly #stopTicks: () => void;
  /** Size of the newest snapshot and the log after it. */
  #logBytes = 0;
  #isSnapshotting = false;
  /**
   * Free disk space at the last check. Anything but `ok` makes snapshots more frequent; `low` also rejects new tasks.
   */
  #diskSpace: DiskSpace = 'ok';
  /** Set when the core has failed. The process is about to end. */
  #failure: OrreryError | null = null;

  /** Replays the log and makes the new boot epoch durable. Resolves when the master can accept tasks. */
  static async open(context: RoleContext, log: DurableLog): Promise<MasterService> {
    const { clock, config, logMessage } = context;
    const settings = defaultSettings(config.ORRERY_HEARTBEAT_INTERVAL_MS, totalmem());
    settings.taskBytesMax = Math.floor(memoryLimitBytes() * TASK_MEMORY_RATIO);
    const overflow = new OverflowFile(`${config.ORRERY_DATA}/queue.overflow`);
    const replay = new QueueReplay(settings, overflow.store);
    let logBytes = 0;
    await log.readSnapshot((part) => {
      logBytes += part.length;
      replay.restore(part);
    });
    await log.replay((bytes) => {
      logBytes += bytes.length;
      replay.apply(decodeEntry(bytes));
    });
    const state = createState(settings, replay, clock.nowMs());
    const service = new MasterService(context, log, state);
    service.#logBytes = logBytes;
    service.dispatch({ kind: 'boot' });
    // Wait until the boot entry is on disk. An empty append resolves once all earlier entries are durable.
    await log.append([]);
    logMessage('info', 'queue restored', {
      entries: replay.entries,
      tasks: state.queue.rows.size,
      epoch: state.queue.epoch,
    });
    return service;
  }

  private constructor(context: RoleContext, log: DurableLog, state: MasterState) {
    const { clock, random, config } = context;
    this.#context = context;
    this.#log = log;
    this.#requests = new OpenRequests(clock, (request) => this.dispatch({ kind: 'wait-ended', request }));
    this.#driver = new Driver<MasterState, MasterEvent, MasterEffect, MasterLogEntry>({
      step: stepMaster,
      state,
      clock,
      random,
      log,
      encode: (entry) => {
        const bytes = encodeEntry(entry);
        this.#logBytes += bytes.length;
        return bytes;
      },
      execute: (effect) => this.#execute(effect),
      onFatal: (error) => this.#fail(error),
    });
    this.links = new WorkerLinks(this);
    const { ORRERY_HEADNODE: headnode } = config;
    this.records = headnode === undefined ? null : new RecordGateway(context, headnode);
    this.telemetry = new MasterTelemetry(context, () => this.state, this.records);
    this.monitor = new NodeMonitor(context, {
      snapshot: () => this.#monitorSnapshot(),
      sample: (nowMs) => this.telemetry.sample(nowMs),
    });
    this.clients = new ClientActivity(clock, this.monitor.externalSteps);
    this.#stopTicks = clock.every(state.settings.tickMs, () => {
      // Estimate the tasks' size on disk: `rows.bytes` counts two bytes per character, but UTF-8 mostly needs one.
      const liveBytes = this.state.queue.rows.bytes / 2;
      const logSpace = { needsSnapshot: this.#needsSnapshot(liveBytes), isDiskLow: this.#diskSpace === 'low' };
      this.dispatch({ kind: 'tick', isPanelConnected: this.monitor.hub.hasSubscribers, log: logSpace });
      spaceIn(config.ORRERY_DATA, liveBytes).then((space) => (this.#diskSpace = space), context.fatal);
    });
  }

  /**
   * Whether enough of the log is obsolete to make a snapshot worthwhile. A snapshot rewrites all tasks in memory, which
   * is `liveBytes` of data. Normally the obsolete part must exceed `liveBytes`. While disk space is short, about a
   * sixteenth of `liveBytes` is enough.
   */
  #needsSnapshot(liveBytes: number): boolean {
    const obsoleteBytes = this.#logBytes - liveBytes;
    const isSpaceShort = this.#diskSpace !== 'ok';
    const thresholdBytes = isSpaceShort ? GARBAGE_BYTES_MIN + liveBytes / 16 : Math.max(LOG_BYTES_MIN, liveBytes);
    return !this.#isSnapshotting && obsoleteBytes > thresholdBytes;
  }

  get state(): MasterState {
    return this.#driver.state;
  }

  dispatch(event: MasterEvent): void {
    this.#driver.dispatch(event);
  }

  /**
   * Submits a task and passes the response to `handler`. If `waitMs` is null, responds once the task is durable.
   * Otherwise responds when the task finishes, or after `waitMs` with its current state. `deadlineMs` is the client's
   * timeout: the request fails with `deadline-exceeded` when it passes, or with `overloaded` if it cannot be met.
   * `onGone` registers a listener for the client's disconnect. Other possible errors are `conflict`, `too-many`,
   * `no-worker` and `worker-lost`.
   */
  submitFor(handler: ResponseHandler, spec: TaskSpec, options: SubmitOptions): void {
    if (this.#failure !== null) {
      handler.failed(this.#failure);
      return;
    }
    const { waitMs, queue } = options;
    const request = this.#requests.open(handler);
    const submit: MasterEvent = { kind: 'submit', request, spec, wait: waitMs !== null, queue };
    const limitMs = Math.min(waitMs ?? 0, options.deadlineMs ?? Number.POSITIVE_INFINITY);
    // Pass the deadline to the core only if it is no later than `waitMs`. A later deadline never fires, because the
    // client gets a response after `waitMs`.
    const deadlineComesFirst = limitMs === options.deadlineMs;
    if (deadlineComesFirst) submit.deadlineMs = limitMs;
    this.dispatch(submit);
    if (waitMs !== null) this.#limitWait(request, limitMs, options.onGone);
  }

  /** Submits a task on the master's own behalf. Resolves when it finishes, or after `waitMs` with its current state. */
  submit(spec: TaskSpec, waitMs: number): Promise<ResponseOf<'task'>> {
    return this.#awaitResponse('task', (handler) => this.submitFor(handler, spec, { waitMs, queue: true }));
  }

  /**
   * Resolves when the task finishes. If that takes longer than `waitMs`, resolves with the task's current, durable
   * state. Throws `not-found`.
   */
  outcomeOf(
    task: string,
    { waitMs, onGone }: { waitMs: number; onGone: (listener: () => void) => void },
  ): Promise<ResponseOf<'task'>> {
    return this.#awaitResponse('task', (handler) => {
      const request = this.#requests.open(handler);
      this.dispatch({ kind: 'await', request, task });
      this.#limitWait(request, waitMs, onGone);
    });
  }

  /**
   * Sends a request to the core and resolves with its response, which must be of `kind`, once the change is durable.
   * Throws if the core rejects the request.
   */
  request<Kind extends MasterResponse['kind']>(kind: Kind, event: MasterCoreRequest): Promise<ResponseOf<Kind>> {
    return this.#awaitResponse(kind, (handler) =>
      this.dispatch({ ...event, request: this.#requests.open(handler) } as MasterEvent),
    );
  }

  /**
   * Runs a callback inside a step of the core, so that a subsystem can change the state. The callback must call
   * `out.respond` or `out.reject` for the request. Resolves with its return value once the changes are durable; throws
   * if it rejected the request.
   */
  async decide<T>(decide: (out: MasterOutbox, request: number) => T): Promise<T> {
    if (this.#failure !== null) throw this.#failure;
    return new Promise((resolve, reject) => {
      let result: T;
      const request = this.#requests.open({ succeeded: () => resolve(result), failed: reject });
      this.dispatch({ kind: 'decide', decide: (out) => void (result = decide(out, request)) });
    });
  }

  async #awaitResponse<Kind extends MasterResponse['kind']>(
    kind: Kind,
    dispatch: (handler: ResponseHandler) => void,
  ): Promise<ResponseOf<Kind>> {
    if (this.#failure !== null) throw this.#failure;
    const response = await new Promise<SuccessResponse>((resolve, reject) =>
      dispatch({ succeeded: resolve, failed: reject }),
    );
    if (response.kind !== kind) throw new Error(`unexpected answer ${response.kind}`);
    return response as ResponseOf<Kind>;
  }

  /** Reads from the state. Resolves when everything that was read is durable, so that no crash can undo it. */
  async read<T>(select: (rows: ReadonlyMap<string, RowView>, queue: TaskQueue) => T): Promise<T> {
    const { queue } = this.state;
    const result = select(queue.rows, queue);
    await this.#log.append([]);
    return result;
  }

  members(): Member[] {
    const { membership, queue } = this.state;
    return [...membership.members.values()].map(
      ({ node, incarnation, health, sinceMs, drainUntilMs, capacity, external }) => ({
        node,
        role: 'worker',
        incarnation,
        health,
        sinceMs: Math.round(sinceMs),
        inFlight: inFlightOf(queue, node),
        capacity,
        ...(drainUntilMs !== null && { leaving: true }),
        ...(external !== null && { external }),
      }),
    );
  }

  #monitorSnapshot(): Extract<StreamLine, { kind: 'picture' }> {
    const detector = this.state.settings.phi;
    const batches = this.telemetry.endedBatches(0).slice(-BATCHES_IN_SNAPSHOT);
    return { kind: 'picture', members: this.members(), views: [], detector, batches };
  }

  autoscaler(): AutoscalerSnapshot {
    return scalingSnapshot(this.state, this.#context.clock.nowMs());
  }

  /**
   * Handles `quit` from a client of the line-based TCP protocol. Asks the panel to stop the cluster if the `quitStops`
   * setting is on.
   */
  quitByLine(peer: string): void {
    const { quitStops } = this.state.settings.lineMode;
    this.#context.logMessage('info', 'quit in line mode', { peer, quitStops });
    if (quitStops) this.monitor.hub.publish({ type: 'stop-requested', peer });
  }

  async stop(): Promise<void> {
    this.#stopTicks();
    this.records?.close();
    this.monitor.hub.close();
    this.#driver.close();
    await this.#log.close();
  }

  /** Starts a waiting request's timeout and watches for its client's disconnect, unless it was already answered. */
  #limitWait(request: number, waitMs: number, onGone: SubmitOptions['onGone']): void {
    if (!this.#requests.isOpen(request)) return;
    this.#requests.limit(request, waitMs);
    onGone?.(() => {
      if (this.#requests.drop(request)) this.dispatch({ kind: 'client-gone', request });
    });
  }

  #execute(effect: MasterShellEffect): void {
    switch (effect.kind) {
      case 'respond':
        return this.#requests.respond(effect.request, effect.response);
      case 'send':
        return this.links.send(effect.link, effect.message);
      case 'settle':
        return this.links.settle(effect.link, effect.reply, effect.verdicts);
      case 'hang-up':
        return this.links.hangUp(effect.link, effect.reason);
      case 'probe': {
        const { node, incarnation, address, timeoutMs } = effect;
        return this.monitor.probe({ node, incarnation, address, timeoutMs }, (isAlive) =>
          this.dispatch({ kind: 'probed', node, incarnation, isAlive }),
        );
      }
      case 'publish':
        return this.monitor.publish(effect.event);
      case 'external-step':
        return this.monitor.externalSteps.note(effect.step);
      case 'call':
        return effect.call();
      case 'beat':
        return this.monitor.beat(effect.beat);
      case 'finished':
        return this.telemetry.finished(effect.finished);
      case 'snapshot':
        return this.#snapshot();
    }
  }

  /** Compacts the log: starts a new segment and stores a snapshot that replaces the earlier ones. */
  #snapshot(): void {
    const snapshot = takeSnapshot(this.state.queue);
    const coveredBytes = this.#logBytes;
    let storedBytes = 0;
    const parts = function* (): Generator<Uint8Array> {
      for (const part of encodeSnapshot(snapshot)) {
        storedBytes += part.length;
        yield part;
      }
    };
    this.#isSnapshotting = true;
    this.#log
      .rollSegment()
      .then(async (index) => {
        await this.#log.writeSnapshot(index, parts());
        this.#logBytes += storedBytes - coveredBytes;
        this.#isSnapshotting = false;
        this.#context.logMessage('info', 'snapshot stored', { index, tasks: snapshot.rows?.length });
      })
      .catch((error: unknown) => {
        this.#context.logMessage('warn', 'snapshot failed; the log goes on', { reason: String(error) });
        this.#context.clock.after(SNAPSHOT_RETRY_MS, () => (this.#isSnapshotting = false));
      });
  }

  #fail(error: OrreryError): void {
    this.#failure = error;
    this.#stopTicks();
    this.monitor.fail(error);
    // Fail the pending requests with `outcome-unknown`, because their tasks may already be on disk, or even done.
    this.#requests.failAll(
      new OrreryError('outcome-unknown', { node: this.#context.self.node, reason: error.message }),
    );
  }
}
