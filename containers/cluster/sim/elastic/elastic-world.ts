/**
 * Simulates the autoscaler in virtual time, over minutes and at any load: the master's real core, workers modelled as
 * timers, a load pattern, and a panel that starts and removes workers with delays. Network and disk take no time.
 */
import { createRandom } from '../../../shared/algorithms/seeded-random.ts';
import { autoscalerDefaults } from '../../../shared/protocol/autoscaler.ts';
import type { AutoscalerSettings, ScalingDecision } from '../../../shared/protocol/autoscaler.ts';
import { TASK_KINDS, type TaskKind, type WorkPayload } from '../../../shared/protocol/tasks.ts';
import { drawServiceMs } from '../../worker/kinds/work.ts';
import type { LeaseToken, TaskAssignment } from '../../protocol/compute-messages.ts';
import { NO_VITALS } from '../../../shared/protocol/heartbeat.testing.ts';
import { rebuildState, stepMaster } from '../../master/decisions/core.ts';
import type { MasterEffect, MasterEvent, MasterState } from '../../master/decisions/core.ts';
import type { MasterLogEntry } from '../../master/queue/log-entry.ts';
import { scalingSnapshot } from '../../master/decisions/scaling-core.ts';
import type { ScalingRule } from '../../master/scaling/policy.ts';
import { defaultSettings } from '../../master/queue/settings.ts';
import { inFlightOf } from '../../master/queue/task-queue.ts';
import { SimEventQueue } from '../event-queue.ts';

/** A kind of task, and the time that it takes on an idle machine. */
export type SimTask = { kind: TaskKind; serviceMs: number; distribution: WorkPayload['distribution'] };

export type ElasticOptions = {
  seed: number;
  seconds: number;
  /** Arrivals per second, `s` seconds into the run. */
  rateAt(s: number): number;
  /** Mean of the exponentially distributed service times, unless `taskAt` is given. */
  serviceMs: number;
  /** The task that arrives `s` seconds into the run. */
  taskAt?(s: number): SimTask;
  /** Mean time by which other programs on the machine delay a task that starts `s` seconds into the run. */
  delayMsAt?(s: number): number;
  /** Mean time from launching a worker until it connects. Each launch varies by up to ± 30 %. */
  startMs: number;
  autoscaler: Partial<AutoscalerSettings>;
  /** Creates a scaling rule to use instead of the configured policy's. */
  rule?: () => ScalingRule;
  /** CPU cores shared by all workers. With more concurrent tasks than cores, each slows down proportionally. */
  cores?: number;
  /** One worker is killed at each of these times, in seconds. */
  killsAtS?: readonly number[];
  masterRestartsAtS?: readonly number[];
  /** A period in which the panel is down, so that no worker is started or removed. */
  panelDown?: { fromS: number; toS: number };
  /** Invariant check, called after every step of the master. It throws on a violation. */
  check?(world: ElasticWorld, event: MasterEvent): void;
};

export type ElasticWorker = {
  node: string;
  incarnation: number;
  /** Id of the worker's current connection to the master. */
  link: number;
  /** Whether the master made this worker a standby; null until the master has assigned a role. */
  standby: boolean | null;
  beats: number;
  running: Map<string, LeaseToken>;
  isUp: boolean;
  launchedAtMs: number;
  upAtMs: number | null;
  goneAtMs: number | null;
  killed: boolean;
  /** Total time that the worker has spent as a standby. */
  standbyMs: number;
};

export type RequestTiming = { arrivedAtMs: number; tookMs: number; ok: boolean };

/** Virtual time at which a run begins. Unrelated to the workers' startup time, `options.startMs`. */
const START_MS = 1_000_000;
const PANEL_EVERY_MS = 250;
const BEAT_EVERY_MS = 1_000;
const WARM_UP_MS = 30;
const DISPATCH_MS = 1;

export class ElasticWorld {
  readonly startMs = START_MS;
  readonly options: ElasticOptions;
  readonly workers = new Map<string, ElasticWorker>();
  readonly responses: RequestTiming[] = [];
  readonly decisions: ScalingDecision[] = [];
  nowMs = START_MS;
  state: MasterState;
  promotions = 0;
  deaths = 0;
  readonly #random;
  readonly #events = new SimEventQueue();
  /** Arrival time of each request in flight. */
  readonly #inFlight = new Map<number, number>();
  readonly #entries: MasterLogEntry[] = [];
  #lastRequest = 0;
  #lastLink = 0;

  constructor(options: ElasticOptions) {
    this.options = options;
    this.#random = createRandom(options.seed);
    this.state = boot(options, [], START_MS);
    this.#dispatch({ kind: 'boot' });
  }

  /** Runs for `seconds`, then for up to a minute more until every request is answered. */
  run(): void {
    const { seconds, killsAtS = [], masterRestartsAtS = [] } = this.options;
    const endMs = START_MS + seconds * 1_000;
    this.#every(PANEL_EVERY_MS, () => this.#reconcileWorkers());
    this.#every(this.state.settings.tickMs, () =>
      this.#dispatch({ kind: 'tick', isPanelConnected: !this.isPanelAway() }),
    );
    this.#scheduleArrivals(endMs);
    for (const s of killsAtS) this.#events.add(START_MS + s * 1_000, () => this.#killOne());
    for (const s of masterRestartsAtS) this.#events.add(START_MS + s * 1_000, () => this.#restartMaster());
    this.#events.play(
      (nextMs) => nextMs > endMs + 60_000 || (nextMs > endMs && this.#inFlight.size === 0),
      (atMs) => (this.nowMs = atMs),
    );
  }

  /** Requests that never got a response, with how long they have waited. */
  unanswered(): RequestTiming[] {
    return [...this.#inFlight.values()].map((arrivedAtMs) => ({
      arrivedAtMs,
      tookMs: this.nowMs - arrivedAtMs,
      ok: false,
    }));
  }

  /** Returns the workers that have not been removed or killed and are not draining. */
  staying(): ElasticWorker[] {
    return [...this.workers.values()].filter(({ node, goneAtMs, killed }) => {
      const member = this.state.membership.members.get(node);
      return goneAtMs === null && !killed && (member === undefined || member.drainUntilMs === null);
    });
  }

  isPanelAway(): boolean {
    const { panelDown } = this.options;
    const s = this.#seconds();
    return panelDown !== undefined && s >= panelDown.fromS && s < panelDown.toS;
  }

  #seconds(): number {
    return (this.nowMs - START_MS) / 1_000;
  }

  #every(ms: number, run: () => void): void {
    this.#events.add(this.nowMs + ms, () => {
      run();
      this.#every(ms, run);
    });
  }

  #scheduleArrivals(endMs: number): void {
    const arrivals = this.#random.split('arrivals');
    const { rateAt } = this.options;
    let peak = 0;
    for (let s = 0; s <= this.options.seconds; s++) peak = Math.max(peak, rateAt(s));
    const next = (): void => {
      const atMs = this.nowMs + arrivals.exponential(1_000 / peak);
      if (atMs > endMs) return;
      this.#events.add(atMs, () => {
        // To get a varying arrival rate, draw arrivals at the peak rate and keep each with the probability current rate
        // / peak rate (thinning).
        if (arrivals.chance(rateAt(this.#seconds()) / peak)) this.#submit();
        next();
      });
    };
    next();
  }

  #submit(): void {
    this.#lastRequest += 1;
    const request = this.#lastRequest;
    this.#inFlight.set(request, this.nowMs);
    const { serviceMs, taskAt } = this.options;
    const { kind, ...times } = taskAt?.(this.#seconds()) ?? { kind: 'work', serviceMs, distribution: 'exponential' };
    const payload: WorkPayload = { ...times, as: 'sleep' };
    const spec = { id: `r${request}`, kind, form: 'kind' as const, payload, keyed: false };
    this.#dispatch({ kind: 'submit', request, spec, wait: true, queue: true });
  }

  #complete(request: number, ok: boolean): void {
    const arrivedAtMs = this.#inFlight.get(request);
    if (arrivedAtMs === undefined) return;
    this.#inFlight.delete(request);
    this.responses.push({ arrivedAtMs, tookMs: this.nowMs - arrivedAtMs, ok });
  }

  #dispatch(event: MasterEvent): void {
    const { state, effects } = stepMaster(this.state, event, this.nowMs, this.#random.next);
    this.state = state;
    this.#executeEffects(effects);
    this.options.check?.(this, event);
  }

  #executeEffects(effects: readonly MasterEffect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'persist') {
        // Keep only the boot and settings entries for a restart. The autoscaler needs no others, and synchronous
        // requests do not survive a restart.
        this.#entries.push(...effect.entries.filter(({ e }) => e === 'boot' || e === 'tuned'));
        this.#executeEffects(effect.then);
      } else if (effect.kind === 'self') this.#dispatch(effect.event);
      else if (effect.kind === 'respond') this.#complete(effect.request, effect.response.kind === 'task');
      else if (effect.kind === 'send') this.#deliverToWorker(effect.link, effect.message);
      else if (effect.kind === 'publish') {
        if (effect.event.type === 'scaling-decided') this.decisions.push(effect.event.decision);
        if (effect.event.type === 'took-over') this.promotions += 1;
      }
    }
  }

  /** Delivers a message from the master to a worker. */
  #deliverToWorker(link: number, message: Extract<MasterEffect, { kind: 'send' }>['message']): void {
    const worker = [...this.workers.values()].find((candidate) => candidate.link === link);
    if (worker?.isUp !== true) return;
    const { node, running } = worker;
    if (message.t === 'stand-by') {
      worker.standby = true;
      const warmed: MasterEvent = { kind: 'warmed', link, node, tookMs: WARM_UP_MS };
      this.#later(worker, WARM_UP_MS, () => this.#dispatch(warmed));
    } else if (message.t === 'promote') worker.standby = false;
    else if (message.t === 'cancel') for (const token of message.tokens) running.delete(String(token));
    else if (message.t === 'tasks') for (const assignment of message.tasks) this.#runTask(worker, assignment);
  }

  #runTask(worker: ElasticWorker, { task, token, payload }: TaskAssignment): void {
    const { delayMsAt, cores = Number.POSITIVE_INFINITY } = this.options;
    let concurrency = 1;
    for (const { running } of this.workers.values()) concurrency += running.size;
    const idleMs = drawServiceMs(payload as WorkPayload, this.#random.next);
    const delayMs = delayMsAt === undefined ? 0 : this.#random.exponential(delayMsAt(this.#seconds()));
    const serviceMs = idleMs * Math.max(1, concurrency / cores) + delayMs + DISPATCH_MS;
    worker.running.set(String(token), token);
    this.#later(worker, serviceMs, () => {
      // The task was cancelled in the meantime.
      if (!worker.running.delete(String(token))) return;
      const result = { task, token, serviceMs, outcome: { ok: true as const, result: null } };
      this.#dispatch({ kind: 'results', link: worker.link, node: worker.node, reply: 0, results: [result] });
    });
  }

  /** Calls `run` after `ms`, unless the worker is down by then. */
  #later(worker: ElasticWorker, ms: number, run: () => void): void {
    this.#events.add(this.nowMs + ms, () => {
      if (worker.isUp) run();
    });
  }

  /** Reconciles workers like the panel's scaling plan: starts missing ones and removes those that have left. */
  #reconcileWorkers(): void {
    if (this.isPanelAway()) return;
    const { wanted } = scalingSnapshot(this.state, this.nowMs);
    let workerCount = 0;
    for (const worker of this.workers.values()) {
      if (worker.goneAtMs !== null) continue;
      const member = this.state.membership.members.get(worker.node);
      if (worker.killed) {
        this.#dispatch({ kind: 'engine-event', node: worker.node, type: 'exited', atMs: this.nowMs });
        this.#remove(worker);
      } else if (member?.health === 'left') this.#remove(worker);
      else if (member === undefined || member.drainUntilMs === null) workerCount += 1;
    }
    for (; workerCount < wanted; workerCount++) this.#launch();
    // If there are too many workers, cancel the newest launches.
    const starting = [...this.workers.values()].filter(isStarting).reverse();
    for (const worker of starting.slice(0, Math.max(0, workerCount - wanted))) this.#remove(worker);
  }

  #launch(): void {
    const worker: ElasticWorker = {
      node: `worker-${this.workers.size + 1}`,
      incarnation: this.nowMs,
      link: 0,
      standby: null,
      beats: 0,
      running: new Map(),
      isUp: false,
      launchedAtMs: this.nowMs,
      upAtMs: null,
      goneAtMs: null,
      killed: false,
      standbyMs: 0,
    };
    this.workers.set(worker.node, worker);
    this.#events.add(this.nowMs + this.options.startMs * this.#random.between(0.7, 1.3), () => {
      if (!isStarting(worker)) return;
      worker.isUp = true;
      worker.upAtMs = this.nowMs;
      this.#join(worker);
      this.#keepBeating(worker);
    });
  }

  /** Connects a worker, which reports the tasks that it still runs. */
  #join(worker: ElasticWorker): void {
    this.#lastLink += 1;
    worker.link = this.#lastLink;
    const { node, standby, incarnation, link, running } = worker;
    const info = { capacity: 1, kinds: [...TASK_KINDS], probe: node, standby, holding: [...running.values()] };
    this.#dispatch({ kind: 'hello', link, node, incarnation, info });
    this.#beat(worker);
  }

  #keepBeating(worker: ElasticWorker): void {
    this.#later(worker, BEAT_EVERY_MS, () => {
      const member = this.state.membership.members.get(worker.node);
      if (member?.health === 'standby') worker.standbyMs += BEAT_EVERY_MS;
      this.#beat(worker);
      this.#keepBeating(worker);
    });
  }

  #beat(worker: ElasticWorker): void {
    worker.beats += 1;
    const { node, link, incarnation, beats: seq } = worker;
    const holding = [...worker.running.values()];
    const beat = { incarnation, seq, inFlight: holding.length, ...NO_VITALS, holding };
    this.#dispatch({ kind: 'heartbeat', link, node, beat });
  }

  #remove(worker: ElasticWorker): void {
    const member = this.state.membership.members.get(worker.node);
    const held = inFlightOf(this.state.queue, worker.node);
    const isBeforeDrainDeadline = this.nowMs < (member?.drainUntilMs ?? Number.POSITIVE_INFINITY);
    if (held > 0 && !worker.killed && isBeforeDrainDeadline)
      throw new Error(`${worker.node} was stopped with ${held} tasks in flight`);
    worker.isUp = false;
    worker.goneAtMs = this.nowMs;
    worker.running.clear();
  }

  /** Kills a random worker. Its connection breaks at once, and the panel reports the exit at its next poll. */
  #killOne(): void {
    const victim = this.#random.pick([...this.workers.values()].filter(({ isUp }) => isUp));
    if (victim === undefined) return;
    victim.killed = true;
    victim.isUp = false;
    this.deaths += 1;
    victim.running.clear();
    this.#dispatch({ kind: 'disconnected', link: victim.link, node: victim.node });
  }

  /** Restarts the master from its log. All requests in flight fail, and the running workers reconnect. */
  #restartMaster(): void {
    for (const [request] of this.#inFlight) this.#complete(request, false);
    this.state = boot(this.options, this.#entries, this.nowMs);
    this.#dispatch({ kind: 'boot' });
    for (const worker of this.workers.values()) if (worker.isUp) this.#join(worker);
  }
}

const isStarting = ({ upAtMs, goneAtMs }: ElasticWorker): boolean => upAtMs === null && goneAtMs === null;

function boot({ autoscaler, rule }: ElasticOptions, entries: readonly MasterLogEntry[], nowMs: number): MasterState {
  const unlimited = 1_000_000;
  const settings = {
    ...defaultSettings(BEAT_EVERY_MS),
    autoscaler: { ...autoscalerDefaults(0), maximum: 40, enabled: true, ...autoscaler },
    syncDepthMax: unlimited,
    depthMax: unlimited,
  };
  const state = rebuildState(settings, [], entries, nowMs);
  state.scaling.rule = rule?.() ?? null;
  return state;
}
