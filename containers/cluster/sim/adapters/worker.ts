/**
 * Runs the worker's core in the simulator, in place of the service that does its real I/O. Tasks only consume virtual
 * time.
 */
import { nextIncarnation } from '../../algorithms/incarnation.ts';
import { exhaustive } from '../../../shared/protocol/step.ts';
import { TASK_KINDS } from '../../../shared/protocol/tasks.ts';
import type { MasterToWorker, TaskAssignment, TaskOutcome, TaskResult } from '../../protocol/compute-messages.ts';
import type { FrameHead } from '../../kit/ports.ts';
import { holding, keyOf, stepWorker, WorkerState } from '../../worker/core.ts';
import type { WorkerEffect, WorkerEvent } from '../../worker/core.ts';
import { runCore, type CoreObservation, type CoreHooks } from '../core-runner.ts';
import type { Host } from '../host.ts';
import type { Boot, SimProcess } from '../sim-node.ts';
import { keepLinked, type Exchange, type SimLink } from './exchange.ts';
import { NO_VITALS } from '../../../shared/protocol/heartbeat.testing.ts';

export type WorkerObservation = CoreObservation<'worker', WorkerState, WorkerEvent, WorkerEffect>;

export type WorkerSettings = CoreHooks<'worker', WorkerState, WorkerEvent, WorkerEffect> & {
  master: string;
  capacity: number;
  heartbeatIntervalMs: number;
  reportTimeoutMs: number;
  /** Returns the simulated duration and outcome of one attempt at a task. */
  execute(assignment: TaskAssignment, host: Host<never>): { serviceMs: number; outcome: TaskOutcome };
};

export const bootWorker =
  (settings: WorkerSettings): Boot<never> =>
  (host) =>
    new WorkerProcess(host, settings);

const WARM_UP_MS = 20;

class WorkerProcess implements SimProcess {
  readonly #host: Host<never>;
  readonly #settings: WorkerSettings;
  readonly #state: WorkerState;
  readonly #dispatch: (event: WorkerEvent) => void;
  readonly #aborts = new Map<string, () => void>();
  #incarnation: number;
  /**
   * The latest incarnation number that the master knows for this worker. The master sends it when it declares the
   * worker dead. The worker must rejoin with a higher number.
   */
  #knownIncarnation = 0;
  #link: SimLink;
  #stopBeats = (): void => undefined;
  #seq = 0;
  /** True in standby, false once promoted, and null until the master has assigned a role. */
  #standby: boolean | null = null;
  /** Results waiting to be sent. Those produced at the same instant are batched into one frame. */
  #toReport: TaskResult[] = [];

  constructor(host: Host<never>, settings: WorkerSettings) {
    this.#host = host;
    this.#settings = settings;
    this.#incarnation = host.incarnation;
    this.#state = new WorkerState(settings.capacity);
    const core = { role: 'worker', step: stepWorker, state: this.#state } as const;
    this.#dispatch = runCore(host, { ...core, execute: this.#execute, append: () => undefined }, settings);
    this.#link = this.#dial();
  }

  probe(): { incarnation: number } {
    return { incarnation: this.#incarnation };
  }

  #dial(): SimLink {
    const { node } = this.#host;
    const { capacity, master } = this.#settings;
    const hello = () => {
      const info = { capacity, kinds: [...TASK_KINDS], probe: node, standby: this.#standby };
      return {
        node,
        role: 'worker',
        incarnation: this.#incarnation,
        info: { ...info, holding: holding(this.#state) },
      };
    };
    return keepLinked(this.#host, master, hello, (exchange) => {
      exchange.onFrame = (head) => this.#receive(exchange, head as FrameHead & MasterToWorker);
      const { onClose } = exchange;
      exchange.onClose = () => {
        // The connection belongs to an earlier incarnation.
        if (this.#link.exchange !== exchange) return;
        onClose();
        this.#stopBeats();
        this.#dispatch({ kind: 'disconnected' });
      };
      this.#beat(exchange);
      this.#stopBeats();
      this.#stopBeats = this.#host.every(this.#settings.heartbeatIntervalMs, () => this.#beat(exchange));
      this.#dispatch({ kind: 'connected' });
    });
  }

  #beat(exchange: Exchange): void {
    this.#seq += 1;
    const counts = { incarnation: this.#incarnation, seq: this.#seq, inFlight: this.#state.running };
    exchange.send({ t: 'heartbeat', ...counts, ...NO_VITALS, holding: holding(this.#state) });
  }

  #receive(exchange: Exchange, head: FrameHead & MasterToWorker): void {
    switch (head.t) {
      case 'tasks':
        return this.#dispatch({ kind: 'tasks', tasks: head.tasks });
      case 'cancel':
        return this.#dispatch({ kind: 'cancel', tokens: head.tokens });
      // Nothing to do: the worker finishes its tasks anyway.
      case 'drain':
        return undefined;
      case 'dead':
        if (head.incarnation !== this.#incarnation) return undefined;
        this.#knownIncarnation = head.known;
        return this.#dispatch({ kind: 'declared-dead' });
      case 'stand-by':
        this.#standby = true;
        this.#host.after(WARM_UP_MS, () => exchange.send({ t: 'warmed', tookMs: WARM_UP_MS }));
        return undefined;
      case 'promote':
        this.#standby = false;
        return undefined;
      default:
        return exhaustive(head);
    }
  }

  readonly #execute = (effect: WorkerEffect): void => {
    switch (effect.kind) {
      case 'run':
        return this.#run(effect.order);
      case 'abort':
        this.#aborts.get(keyOf(effect.token))?.();
        return undefined;
      case 'report':
        this.#toReport.push(...effect.results);
        // If the list was empty before this push, schedule a send. Otherwise one is already scheduled.
        if (this.#toReport.length === effect.results.length) this.#host.after(0, () => this.#report());
        return undefined;
      case 'reincarnate':
        return this.#reincarnate();
      default:
        return exhaustive(effect);
    }
  };

  #run(assignment: TaskAssignment): void {
    const { serviceMs, outcome } = this.#settings.execute(assignment, this.#host);
    const key = keyOf(assignment.token);
    const cancel = this.#host.after(serviceMs, () => {
      this.#aborts.delete(key);
      this.#dispatch({ kind: 'finished', task: assignment.task, token: assignment.token, outcome });
    });
    this.#aborts.set(key, cancel);
  }

  #report(): void {
    const results = this.#toReport;
    this.#toReport = [];
    const { exchange } = this.#link;
    const failed = () => this.#dispatch({ kind: 'report-failed', leases: results });
    const settled = () => this.#dispatch({ kind: 'settled', leases: results });
    if (exchange === null) failed();
    else exchange.request({ t: 'results', results }, this.#settings.reportTimeoutMs, settled, failed);
  }

  #reincarnate(): void {
    this.#stopBeats();
    const { exchange, close } = this.#link;
    this.#link.exchange = null;
    exchange?.close();
    close();
    this.#seq = 0;
    this.#incarnation = nextIncarnation(this.#host.nowMs(), this.#incarnation, this.#knownIncarnation);
    this.#standby = null;
    this.#host.record('reincarnate');
    this.#link = this.#dial();
  }
}
