/** Collects the effects of one step of the master's core. */
import type { MasterToWorker, TaskAssignment } from '../../protocol/compute-messages.ts';
import type { ErrorCode, ErrorDetails } from '../../../shared/protocol/errors.ts';
import type { Random } from '../../../shared/protocol/step.ts';
import type { MonitorEvent } from '../../../shared/protocol/stream.ts';
import type { MasterResponse, MasterEffect, MasterState } from './core-types.ts';
import type { MasterLogEntry } from '../queue/log-entry.ts';
import type { WorkerMember } from '../workers/worker-member.ts';

export class MasterOutbox {
  readonly state: MasterState;
  readonly nowMs: number;
  readonly random: Random;
  readonly #effects: MasterEffect[] = [];
  readonly #entries: MasterLogEntry[] = [];
  readonly #afterDurable: MasterEffect[] = [];
  readonly #afterAppend: MasterEffect[] = [];
  #assignments: Map<number, TaskAssignment[]> | null = null;

  constructor(state: MasterState, nowMs: number, random: Random) {
    this.state = state;
    this.nowMs = nowMs;
    this.random = random;
  }

  /** Adds effects that run immediately. */
  do(...effects: MasterEffect[]): void {
    this.#effects.push(...effects);
  }

  publish(event: MonitorEvent | null): void {
    if (event !== null) this.do({ kind: 'publish', event });
  }

  reject(request: number, code: ErrorCode, details: ErrorDetails): void {
    this.do({ kind: 'respond', request, response: { kind: 'refused', code, details } });
  }

  send({ link }: WorkerMember, message: MasterToWorker): void {
    if (link !== null) this.do({ kind: 'send', link, message });
  }

  /**
   * Appends entries to the log. `then` runs once they and all earlier entries are durable. All entries of a step are
   * written atomically.
   */
  persist(entries: readonly MasterLogEntry[], then: readonly MasterEffect[] = []): void {
    this.#entries.push(...entries);
    this.#afterDurable.push(...then);
  }

  /** Responds to a request once `entries` and all earlier entries are durable. */
  respond(request: number, response: MasterResponse, entries: readonly MasterLogEntry[] = []): void {
    this.persist(entries, [{ kind: 'respond', request, response }]);
  }

  /** Adds an effect that runs right after this step's entries are appended, without waiting until they are durable. */
  finally(effect: MasterEffect): void {
    this.#afterAppend.push(effect);
  }

  /**
   * Runs `effects` once `entries` are durable, or immediately if there are no entries. If an entry ends a batch, also
   * sends the core a `batch-ended` event once it is durable.
   */
  after(entries: readonly MasterLogEntry[], effects: readonly MasterEffect[]): void {
    if (entries.length === 0) {
      this.do(...effects);
      return;
    }
    this.persist(entries, effects);
    for (const entry of entries) {
      const number = batchEndNumberOf(entry);
      if (number !== undefined) this.#afterDurable.push({ kind: 'self', event: { kind: 'batch-ended', number } });
    }
  }

  /** Queues a task to be sent to a worker. All tasks for the same worker in one step are sent in one frame. */
  assign(link: number, assignment: TaskAssignment): void {
    this.#assignments ??= new Map();
    const assignments = this.#assignments.get(link);
    if (assignments === undefined) this.#assignments.set(link, [assignment]);
    else assignments.push(assignment);
  }

  /** Returns the step's effects in execution order. Call it once, at the end of the step. */
  effects(): MasterEffect[] {
    const effects = this.#effects;
    if (this.#assignments !== null) {
      for (const [link, tasks] of this.#assignments)
        effects.push({ kind: 'send', link, message: { t: 'tasks', tasks } });
    }
    if (this.#entries.length > 0 || this.#afterDurable.length > 0) {
      this.state.entriesSinceSnapshot += this.#entries.length;
      effects.push({ kind: 'persist', entries: this.#entries, then: this.#afterDurable });
    }
    for (const effect of this.#afterAppend) effects.push(effect);
    return effects;
  }
}

/** Returns the number of the batch-end event if the entry ends a batch, by finishing its last task or by sealing it. */
function batchEndNumberOf(entry: MasterLogEntry): number | undefined {
  if (entry.e === 'finished') return entry.tally?.end?.number;
  return entry.e === 'sealed' ? entry.end?.number : undefined;
}
