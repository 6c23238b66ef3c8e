/** Runs the master's core in the simulator, in place of the service that does its real I/O. */
import { exhaustive } from '../../../shared/protocol/step.ts';
import type { AutoscalerChange } from '../../../shared/protocol/autoscaler.ts';
import type { BalancerChange } from '../../../shared/protocol/balancing.ts';
import type { TaskFilter } from '../../../shared/protocol/tasks.ts';
import { workerHeartbeat, type TaskResult, type WorkerInfo } from '../../protocol/compute-messages.ts';
import { steadyTime } from '../../kit/clock.ts';
import type { FrameHead } from '../../kit/ports.ts';
import type { BatchSpec } from '../../master/queue/batch-row.ts';
import { rebuildState, stepMaster } from '../../master/decisions/core.ts';
import type { MasterEffect, MasterEvent, MasterState } from '../../master/decisions/core.ts';
import type { MasterResponse } from '../../master/decisions/core-types.ts';
import { encodeSnapshot } from '../../master/queue/log-entry.ts';
import type { MasterLogEntry } from '../../master/queue/log-entry.ts';
import type { MasterSettings } from '../../master/queue/settings.ts';
import { takeSnapshot } from '../../master/queue/queue-replay.ts';
import type { Idempotency, TaskSpec } from '../../master/queue/task-row.ts';
import { runCore, type CoreObservation, type SimShellEffect, type CoreHooks } from '../core-runner.ts';
import type { Host } from '../host.ts';
import type { ConnectionEnd } from '../network.ts';
import type { Boot, SimProcess } from '../sim-node.ts';
import { plainCopy } from '../plain-copy.ts';
import { Exchange } from './exchange.ts';

export type MasterObservation = CoreObservation<'master', MasterState, MasterEvent, MasterEffect>;

/** A simulated client's request to the master; the counterpart of the HTTP API. */
export type SimMasterRequest =
  | { t: 'submit'; spec: TaskSpec; waitMs: number | null; queue: boolean; deadlineMs?: number }
  | { t: 'submit-batch'; batch: BatchSpec; tasks: TaskSpec[]; idempotency: Idempotency }
  | { t: 'set-balancer'; change: BalancerChange }
  | { t: 'set-autoscaler'; change: AutoscalerChange }
  | { t: 'redrive'; preview: boolean; ids: null; filter: TaskFilter }
  | { t: 'read'; task: string };

export type MasterSimulation = CoreHooks<'master', MasterState, MasterEvent, MasterEffect> & {
  settings: MasterSettings;
};

export const bootMaster =
  (simulation: MasterSimulation): Boot<MasterLogEntry> =>
  (host) =>
    new MasterProcess(host, simulation);

class MasterProcess implements SimProcess {
  readonly #host: Host<MasterLogEntry>;
  readonly #simulation: MasterSimulation;
  readonly #state: MasterState;
  readonly #dispatch: (event: MasterEvent) => void;
  readonly #links = new Map<number, Exchange>();
  readonly #requests = new Map<number, (response: MasterResponse) => void>();
  readonly #unsettledFrames = new Map<number, FrameHead>();
  #lastId = 0;

  constructor(host: Host<MasterLogEntry>, simulation: MasterSimulation) {
    const { settings } = simulation;
    this.#host = host;
    this.#simulation = simulation;
    const snapshot = (host.log.snapshot ?? []) as Uint8Array[];
    this.#state = rebuildState(settings, snapshot, plainCopy([...host.entries()]), steadyTime(host)());
    const core = { role: 'master', step: stepMaster, state: this.#state } as const;
    this.#dispatch = runCore(host, { ...core, execute: this.#execute, append: host.append }, simulation);
    this.#dispatch({ kind: 'boot' });
    host.every(settings.tickMs, () => this.#dispatch({ kind: 'tick' }));
  }

  accept(end: ConnectionEnd, hello: unknown): unknown {
    // Refuse connections until the boot entry is durable, because the real master binds its port only then.
    if (!this.#state.booted) return null;
    const { node, incarnation, info } = hello as { node: string; incarnation: number; info: WorkerInfo };
    const link = this.#nextId();
    const exchange = new Exchange(end, this.#host.after);
    this.#links.set(link, exchange);
    exchange.onFrame = (head) => this.#receive(link, node, head);
    exchange.onClose = () => {
      this.#links.delete(link);
      this.#dispatch({ kind: 'disconnected', link, node });
    };
    // Notify the core only after the `welcome` below is sent, because it must be the first frame.
    this.#host.after(0, () => {
      if (this.#links.has(link)) this.#dispatch({ kind: 'hello', link, node, incarnation, info });
    });
    return { t: 'welcome' };
  }

  /** Handles a client's request. Returns a function to call if the client disconnects. */
  request(payload: unknown, respond: (response: unknown) => void): () => void {
    const input = payload as SimMasterRequest;
    if (!this.#state.booted) {
      respond({ kind: 'refused', code: 'starting', details: { node: this.#host.node } } satisfies MasterResponse);
      return () => undefined;
    }
    const request = this.#nextId();
    this.#requests.set(request, respond);
    const { t, ...rest } = input;
    if (input.t === 'submit') this.#submit(request, input);
    else if (input.t === 'read') this.#read(request, input.task);
    else this.#dispatch({ kind: t, request, ...rest } as MasterEvent);
    return () => {
      if (this.#requests.delete(request)) this.#dispatch({ kind: 'client-gone', request });
    };
  }

  engineEvent(node: string, type: 'exited' | 'started', atMs: number): void {
    this.#dispatch({ kind: 'engine-event', node, type, atMs });
  }

  probe(): { incarnation: number } {
    return { incarnation: this.#host.incarnation };
  }

  /** Responds with a task's current state, once that state is durable. */
  #read(request: number, task: string): void {
    const row = this.#state.queue.rows.get(task);
    const response: MasterResponse =
      row === undefined
        ? { kind: 'refused', code: 'not-found', details: { what: task } }
        : { kind: 'task', row: plainCopy(row) };
    const effect: SimShellEffect<MasterEffect> = { kind: 'respond', request, response };
    this.#host.append([], () => {
      const { node } = this.#host;
      this.#simulation.observe({ role: 'master', node, at: 'effect', effect, state: this.#state });
      this.#execute(effect);
    });
  }

  #submit(request: number, { spec, waitMs, queue, deadlineMs }: Extract<SimMasterRequest, { t: 'submit' }>): void {
    const submit: MasterEvent = { kind: 'submit', request, spec, wait: waitMs !== null, queue };
    if (deadlineMs !== undefined) submit.deadlineMs = deadlineMs;
    this.#dispatch(submit);
    if (waitMs === null) return;
    this.#host.after(deadlineMs ?? waitMs, () => {
      if (this.#requests.has(request)) this.#dispatch({ kind: 'wait-ended', request });
    });
  }

  /** Returns a new id. Connections, requests and result frames share one counter. */
  #nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  #receive(link: number, node: string, head: FrameHead): void {
    switch (head.t) {
      case 'heartbeat':
        this.#dispatch({ kind: 'heartbeat', link, node, beat: workerHeartbeat.parse(head) });
        return;
      case 'results': {
        const reply = this.#nextId();
        this.#unsettledFrames.set(reply, head);
        this.#dispatch({ kind: 'results', link, node, reply, results: head['results'] as TaskResult[] });
        return;
      }
      case 'warmed':
        this.#dispatch({ kind: 'warmed', link, node, tookMs: Number(head['tookMs']) });
        return;
      case 'leave':
        this.#dispatch({ kind: 'leave', link, node });
        return;
      default:
        throw new Error(`a worker sent ${head.t}`);
    }
  }

  readonly #execute = (effect: SimShellEffect<MasterEffect>): void => {
    switch (effect.kind) {
      case 'respond': {
        const respond = this.#requests.get(effect.request);
        this.#requests.delete(effect.request);
        respond?.(effect.response);
        return;
      }
      case 'send':
        this.#links.get(effect.link)?.send(effect.message);
        return;
      case 'settle': {
        const to = this.#unsettledFrames.get(effect.reply);
        this.#unsettledFrames.delete(effect.reply);
        if (to !== undefined) this.#links.get(effect.link)?.reply(to, { t: 'settled', verdicts: effect.verdicts });
        return;
      }
      case 'hang-up':
        this.#links.get(effect.link)?.close();
        return;
      case 'probe': {
        const { node, incarnation, timeoutMs } = effect;
        this.#host.probe(effect.address, timeoutMs, (probed) => {
          this.#dispatch({ kind: 'probed', node, incarnation, isAlive: probed?.incarnation === incarnation });
        });
        return;
      }
      case 'snapshot': {
        const { log } = this.#host;
        const index = log.appendedIndex;
        const parts = [...encodeSnapshot(takeSnapshot(this.#state.queue))];
        this.#host.append([], () => log.writeSnapshot(index, parts));
        return;
      }
      case 'publish':
        this.#host.record(effect.event.type, () => JSON.stringify(effect.event));
        return;
      case 'beat':
      case 'finished':
      case 'external-step':
        return;
      case 'call':
        effect.call();
        return;
      default:
        exhaustive(effect);
    }
  };
}
