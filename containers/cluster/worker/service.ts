/**
 * Executes the effects of the worker's state machine (core.ts). Keeps one connection to the master, runs tasks, and
 * resends results until the master acknowledges them.
 */
import { nextIncarnation } from '../algorithms/incarnation.ts';
import { decodeAssignments, encodeResults } from '../protocol/compute-frames.ts';
import type { TaskAssignment, TaskResult, LeaseToken } from '../protocol/compute-messages.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import { Driver } from '../kit/core-driver.ts';
import { FrameDialer } from '../kit/frames/frame-dialer.ts';
import { splitForFrames } from '../kit/frames/frame-portions.ts';
import { HeartbeatSender } from '../kit/heartbeat-sender.ts';
import type { FrameConnection, Frame } from '../kit/ports.ts';
import type { RoleContext } from '../kit/role-main.ts';
import { holding, keyOf, stepWorker, WorkerState, type WorkerEffect, type WorkerEvent } from './core.ts';
import { burnInThread } from './cpu-thread.ts';
import type { FunctionHost } from './function/function-host.ts';
import { runKind } from './kinds/index.ts';
import type { KindContext } from './kinds/kind.ts';
import { warmUp } from './warm-up.ts';

/**
 * Timeout for reporting results. The master replies only after a disk sync, so this must exceed any normal sync time.
 */
const REPORT_TIMEOUT_MS = 10_000;
/** Time a stopping worker gets to finish its tasks. */
const STOP_GRACE_MS = 5_000;
const REJECTION_LOG_INTERVAL_MS = 10_000;

type SharedContext = Omit<KindContext, 'signal'>;

/** The context of one running task. Its AbortController is created lazily, because most tasks finish synchronously. */
class TaskContext implements KindContext {
  readonly random: KindContext['random'];
  readonly nowMs: KindContext['nowMs'];
  readonly weather: KindContext['weather'];
  readonly sleep: KindContext['sleep'];
  readonly burn: KindContext['burn'];
  #abort: AbortController | null = null;

  constructor({ random, nowMs, weather, sleep, burn }: SharedContext) {
    this.random = random;
    this.nowMs = nowMs;
    this.weather = weather;
    this.sleep = sleep;
    this.burn = burn;
  }

  get abort(): AbortController {
    this.#abort ??= new AbortController();
    return this.#abort;
  }

  get signal(): AbortSignal {
    return this.abort.signal;
  }
}

type WorkerOptions = {
  /** The `host:port` at which the master accepts connections from workers. */
  master: string;
  /** The address at which other nodes can probe this worker's liveness. */
  probe: string;
  /** The URL of the file that CPU-burning threads run; see cpu-thread.ts. */
  entry: string;
  /** The kinds to announce, and the user's function that runs some of them. */
  kinds: string[];
  host: FunctionHost | null;
};

export class WorkerService {
  readonly #context: RoleContext;
  readonly #options: WorkerOptions;
  readonly #driver;
  readonly #shared: SharedContext;
  /** The abort controller of each asynchronous task that is running, by lease token. */
  readonly #aborts = new Map<string, AbortController>();
  incarnation: number;
  /** The highest incarnation number of this node that the master has seen. A new incarnation must exceed it. */
  #knownIncarnation = 0;
  #dialer: FrameDialer;
  readonly #heartbeats;
  #connection: FrameConnection | null = null;
  /**
   * True while the worker is a standby (running, but given no tasks), and false once it is promoted. Null until the
   * master says which it is.
   */
  #standby: boolean | null = null;
  /** Results collected during this turn of the event loop, to be reported together. */
  #toReport: TaskResult[] = [];
  #rejectionLoggedAtMs = Number.NEGATIVE_INFINITY;
  /** True once the master has stopped sending new tasks. */
  #isDraining = false;
  #onDrained = (): void => {};

  constructor(context: RoleContext, options: WorkerOptions) {
    this.#context = context;
    this.#options = options;
    this.#shared = {
      random: context.random,
      nowMs: () => context.clock.nowMs(),
      weather: {
        geocoding: context.config.ORRERY_WEATHER_GEOCODING_URL,
        forecast: context.config.ORRERY_WEATHER_FORECAST_URL,
      },
      sleep: (durationMs, signal) => sleep(durationMs, signal, context),
      burn: (durationMs, signal) => burnInThread(options.entry, durationMs, signal),
    };
    this.incarnation = context.self.incarnation;
    this.#driver = new Driver<WorkerState, WorkerEvent, WorkerEffect, never>({
      step: stepWorker,
      state: new WorkerState(context.config.ORRERY_CONCURRENCY),
      clock: context.clock,
      random: context.random,
      log: null,
      encode: () => new Uint8Array(),
      execute: (effect) => this.#execute(effect),
      onFatal: (error) => context.fatal(error),
    });
    this.#heartbeats = new HeartbeatSender({
      clock: context.clock,
      incarnation: () => this.incarnation,
      inFlight: () => this.#driver.state.running,
      extra: () => ({ holding: holding(this.#driver.state) }),
    });
    this.#dialer = this.#dial();
  }

  get ready(): boolean {
    return this.#connection !== null;
  }

  /** Graceful shutdown: stops taking tasks, waits a limited time for running ones, sends `leave` and disconnects. */
  async stop(): Promise<void> {
    if (this.#connection !== null) {
      this.#connection.send({ t: 'stopping' });
      await new Promise<void>((resolve) => {
        this.#onDrained = resolve;
        this.#context.clock.after(STOP_GRACE_MS, resolve);
        this.#checkDrained();
      });
    }
    this.#connection?.send({ t: 'leave' });
    this.#driver.close();
    this.#heartbeats.stop();
    this.#dialer.close();
  }

  #dispatch(event: WorkerEvent): void {
    this.#driver.dispatch(event);
    this.#checkDrained();
  }

  #checkDrained(): void {
    const expectsNoTasks = this.#isDraining || this.#connection === null;
    if (expectsNoTasks && this.#driver.state.heldTasks.size === 0) this.#onDrained();
  }

  #dial(): FrameDialer {
    const { clock, config, self, logMessage } = this.#context;
    const { master, probe, kinds } = this.#options;
    return new FrameDialer({
      ...this.#context,
      address: master,
      peer: { role: 'master' },
      self: { ...self, incarnation: this.incarnation },
      info: () => ({
        capacity: config.ORRERY_CONCURRENCY,
        kinds,
        probe,
        standby: this.#standby,
        holding: holding(this.#driver.state),
      }),
      onOpen: (connection, welcome) => {
        this.#connection = connection;
        connection.onFrame((frame) => this.#receive(frame));
        this.#heartbeats.start(connection, welcome['heartbeatIntervalMs']);
        logMessage('info', 'joined the master', { master, incarnation: this.incarnation });
        this.#dispatch({ kind: 'connected' });
      },
      onClosed: (reason) => {
        this.#connection = null;
        logMessage('warn', 'lost the master', { reason });
        this.#dispatch({ kind: 'disconnected' });
      },
      onRefused: (code, reason) => {
        const nowMs = clock.monotonicMs();
        if (nowMs - this.#rejectionLoggedAtMs < REJECTION_LOG_INTERVAL_MS) return;
        this.#rejectionLoggedAtMs = nowMs;
        logMessage('error', 'the master refused this worker', { code, reason });
      },
    });
  }

  /** Handles a frame from the master. Malformed frames are rejected even though the master is authenticated. */
  #receive({ head }: Frame): void {
    const { logMessage } = this.#context;
    const connection = this.#connection;
    switch (head.t) {
      case 'tasks':
        return this.#dispatch({ kind: 'tasks', tasks: decodeAssignments(head['tasks']) });
      case 'cancel':
        return this.#dispatch({ kind: 'cancel', tokens: listIn<LeaseToken>(head['tokens']) });
      case 'drain':
        logMessage('info', 'draining', { inHand: this.#driver.state.heldTasks.size });
        this.#isDraining = true;
        return this.#checkDrained();
      case 'stand-by':
        this.#standby = true;
        warmUp(this.#context).then((tookMs) => connection?.send({ t: 'warmed', tookMs }), this.#context.fatal);
        return undefined;
      case 'promote':
        this.#standby = false;
        return undefined;
      case 'dead':
        // Ignore a notice about an earlier incarnation.
        if (head['incarnation'] !== this.incarnation) return undefined;
        this.#knownIncarnation = Number(head['known']);
        this.#dispatch({ kind: 'declared-dead' });
        return undefined;
      default:
        return undefined;
    }
  }

  #execute(effect: WorkerEffect): void {
    switch (effect.kind) {
      case 'run':
        return this.#run(effect.order);
      case 'abort':
        this.#aborts.get(keyOf(effect.token))?.abort();
        return undefined;
      case 'report':
        this.#toReport.push(...effect.results);
        // Schedule a report only if the list was empty. Otherwise one is already scheduled.
        if (this.#toReport.length === effect.results.length) queueMicrotask(() => this.#report());
        return undefined;
      case 'reincarnate':
        return this.#reincarnate();
    }
  }

  #run({ task, kind, payload, token, withinMs }: TaskAssignment): void {
    const { clock, fatal } = this.#context;
    const context = new TaskContext(this.#shared);
    const { host } = this.#options;
    const outcome = host?.kinds.includes(kind)
      ? host.run(kind, String(payload), context.signal)
      : runKind(kind, payload, context);
    if (!(outcome instanceof Promise)) {
      this.#dispatch({ kind: 'finished', task, token, outcome });
      return;
    }
    this.#aborts.set(keyOf(token), context.abort);
    const onDeadline = (): void => this.#dispatch({ kind: 'too-late', task, token });
    const cancelTimer = withinMs === undefined ? null : clock.after(withinMs, onDeadline);
    outcome.then((settled) => {
      cancelTimer?.();
      this.#aborts.delete(keyOf(token));
      this.#dispatch({ kind: 'finished', task, token, outcome: settled });
    }, fatal);
  }

  #report(): void {
    const results = this.#toReport;
    this.#toReport = [];
    const portions = splitForFrames(results, ({ outcome }) => (outcome.ok ? outcome.result : outcome.error));
    for (const portion of portions) this.#reportPortion(portion);
  }

  #reportPortion(results: TaskResult[]): void {
    const connection = this.#connection;
    if (connection === null) {
      this.#dispatch({ kind: 'report-failed', leases: results });
      return;
    }
    connection.request({ t: 'results', results: encodeResults(results) }, { timeoutMs: REPORT_TIMEOUT_MS }).then(
      () => this.#dispatch({ kind: 'settled', leases: results }),
      () => this.#dispatch({ kind: 'report-failed', leases: results }),
    );
  }

  /**
   * Rejoins the master under a new incarnation number. An incarnation that the master has declared dead can never
   * return.
   */
  #reincarnate(): void {
    const { clock, logMessage } = this.#context;
    this.#heartbeats.stop();
    this.#dialer.close();
    this.#connection = null;
    this.incarnation = nextIncarnation(clock.nowMs(), this.incarnation, this.#knownIncarnation);
    // The standby and draining states belonged to the old incarnation.
    this.#standby = null;
    this.#isDraining = false;
    logMessage('warn', 'was declared dead; comes back as a new incarnation', { incarnation: this.incarnation });
    this.#dialer = this.#dial();
  }
}

function sleep(durationMs: number, signal: AbortSignal, { clock }: RoleContext): Promise<void> {
  return new Promise((resolve) => {
    const cancel = clock.after(durationMs, resolve);
    signal.addEventListener(
      'abort',
      () => {
        cancel();
        resolve();
      },
      { once: true },
    );
  });
}

function listIn<Item>(value: unknown): Item[] {
  if (!Array.isArray(value)) throw new OrreryError('bad-request', { reason: 'the frame lacks its list' });
  return value as Item[];
}
