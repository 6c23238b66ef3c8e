/**
 * Runs a core (a pure state machine). Events are processed one at a time and effects in order; an effect that depends
 * on log entries runs only after those entries are durable.
 */
import { toOrreryError, type OrreryError } from '../../shared/protocol/errors.ts';
import type { PersistEffect, Random, SelfEffect, StepFunction } from '../../shared/protocol/step.ts';
import { steadyTime } from './clock.ts';
import type { DurableLog } from './log/durable-log.ts';
import type { Clock } from './ports.ts';

type DriverEffect<Event, Effect, Entry> = PersistEffect<Entry, Effect> | SelfEffect<Event>;

export type DriverOptions<State, Event, Effect extends { kind: string }, Entry> = {
  step: StepFunction<State, Event, Effect>;
  /** The core's initial state, already rebuilt from the log. */
  state: State;
  clock: Clock;
  random: Random;
  /**
   * The write-ahead log, or null for a core without persistence. Without a log, effects that normally wait for a log
   * write run immediately.
   */
  log: Pick<DurableLog, 'append'> | null;
  encode(entry: Entry): Uint8Array;
  /** Executes the role-specific effects. */
  execute(effect: Exclude<Effect, DriverEffect<Event, Effect, Entry>>): void;
  /** Called on a log failure or a bug. No effects run afterwards. */
  onFatal(error: OrreryError): void;
};

/** Feeds events to a core and executes its effects. The time passed to the core never goes back (see `steadyTime`). */
export class Driver<State, Event, Effect extends { kind: string }, Entry> {
  state: State;
  readonly #options: DriverOptions<State, Event, Effect, Entry>;
  readonly #nowMs: () => number;
  #queue: Event[] = [];
  #busy = false;
  #closed = false;

  constructor(options: DriverOptions<State, Event, Effect, Entry>) {
    this.#options = options;
    this.state = options.state;
    this.#nowMs = steadyTime(options.clock);
  }

  /** Enqueues an event. Re-entrant: it may be called while effects are running. */
  dispatch(event: Event): void {
    this.#runAndDrain(() => void this.#queue.push(event));
  }

  /** Ignores all further events and effects. */
  close(): void {
    this.#closed = true;
  }

  readonly #fail = (cause: unknown): void => {
    if (this.#closed) return;
    this.#closed = true;
    this.#options.onFatal(toOrreryError(cause));
  };

  #executeAll(effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (this.#closed) return;
      if (isPersist<Entry, Effect>(effect)) this.#persist(effect);
      else if (isSelf<Event>(effect)) this.#queue.push(effect.event);
      else this.#options.execute(effect as Exclude<Effect, DriverEffect<Event, Effect, Entry>>);
    }
  }

  #persist({ entries, then }: PersistEffect<Entry, Effect>): void {
    const { log, encode } = this.#options;
    if (log === null) return this.#executeAll(then);
    // Appends resolve in order, so the dependent effects also run in order.
    log.append(entries.map(encode)).then(() => this.#runAndDrain(() => this.#executeAll(then)), this.#fail);
  }

  /**
   * Runs `first`, then processes events until the queue is empty. A re-entrant call only runs `first` and leaves the
   * queue to the outer call.
   */
  #runAndDrain(first: () => void): void {
    if (this.#busy || this.#closed) {
      if (!this.#closed) first();
      return;
    }
    this.#busy = true;
    try {
      first();
      while (this.#queue.length > 0 && !this.#closed) {
        const events = this.#queue;
        this.#queue = [];
        for (const event of events) {
          if (this.#closed) return;
          const stepped = this.#options.step(this.state, event, this.#nowMs(), this.#options.random);
          this.state = stepped.state;
          this.#executeAll(stepped.effects);
        }
      }
    } catch (error) {
      this.#fail(error);
    } finally {
      this.#busy = false;
    }
  }
}

function isPersist<Entry, Effect>(effect: { kind: string }): effect is PersistEffect<Entry, Effect> {
  return effect.kind === 'persist';
}

function isSelf<Event>(effect: { kind: string }): effect is SelfEffect<Event> {
  return effect.kind === 'self';
}
