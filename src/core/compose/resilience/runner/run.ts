/**
 * The state of a run, and the steps from which its procedures are built. A *procedure* is a generator that yields
 * whenever it has to wait. It reads no clock and does no I/O: it looks at the recording, and asks for effects. Pure.
 */
import type { FaultSpec } from '../../../shared/faults/fault.ts';
import type { Usage } from '../facts/usage.ts';
import type { ResilienceMessage } from '../message.ts';
import type { RecordedEvent } from '../recording/events.ts';
import { Assessment } from '../result/assessment.ts';
import type { ResilienceProgress } from './progress.ts';

/** What the runner asks for. Specs name services, not containers. */
export type Action =
  | { type: 'inject'; trial: number; spec: FaultSpec }
  /** Heals the faults of one trial, or all. */
  | { type: 'heal'; trial: number | null }
  /**
   * Stops the service as Compose would, and starts it. Ends when it is ready. Also starts a service that is down. The
   * services in `without` are stopped meanwhile.
   */
  | { type: 'restart'; service: string; newAddress?: true; without?: string[] }
  /** Records how many of the service's forked workers have ended since the last listing, if it has any. */
  | { type: 'list-workers'; service: string }
  /** Records which programs make the calls. */
  | { type: 'identify'; connections: readonly Usage[] }
  | { type: 'check-health'; trial: number }
  /** Sends these of the user's requests in quick succession, until an empty list follows. */
  | { type: 'hurry'; requests: number[] }
  /** Sends only these of the user's write requests from now on. Ends when the others have none in flight. */
  | { type: 'send-writes'; requests: number[] }
  /** Sends requests again, although their quota seemed to be used up. */
  | { type: 'resume-requests' }
  /** Sends the preparing steps of as many copies as the writes need for this time. */
  | { type: 'prepare-writes'; forMs: number }
  | { type: 'await-ready' }
  /** Gets new credentials for the learned requests. Fails if there are none. */
  | { type: 'renew-login' }
  /** Freezes the rate of the user's requests, and records their responses. */
  | { type: 'describe-workload'; sinceMs: number };
export type Effect = Action & { id: number };

/** It may yield what it is waiting for. */
export type Procedure<Result = void> = Generator<ResilienceMessage | void, Result, void>;

/** An event whose time is now. */
type Untimed<Event = RecordedEvent> = Event extends unknown ? Omit<Event, 'atMs'> : never;

/** A decision is late by at most this fraction of the wait, and by at most this long. */
const [JUDGING_BACKOFF, JUDGING_INTERVAL_MS_MAX] = [8, 1_000];

export class Run {
  readonly assessment = new Assessment();
  nowMs = 0;
  step: ResilienceProgress['step'] = 'watching';
  /** Set once the user has stopped the run, or has injected a fault. */
  isInterrupted = false;
  /** The procedure that may restart services. */
  restarter: object | null = null;
  /** What the current step has produced so far. */
  outbox: { effects: Effect[]; events: RecordedEvent[] } = { effects: [], events: [] };
  /** The effects that have ended, each with the reason why it failed, or null. */
  readonly outcomes = new Map<number, ResilienceMessage | null>();
  /** The service of each restart, by its effect. */
  readonly #restarts = new Map<number, string>();
  #lastId = 0;

  get timeline() {
    return this.assessment.timeline;
  }

  get hasEffectsInFlight(): boolean {
    return this.outcomes.size < this.#lastId;
  }

  /** The services whose restart has not ended. */
  get restarting(): string[] {
    return [...this.#restarts].flatMap(([id, service]) => (this.outcomes.has(id) ? [] : service));
  }

  record(untimed: Untimed): void {
    const event = { ...untimed, atMs: this.nowMs } as RecordedEvent;
    this.assessment.add(event);
    this.outbox.events.push(event);
  }

  /** Asks for an effect, and returns its id without waiting for it. */
  start(action: Action): number {
    this.#lastId += 1;
    if (action.type === 'restart') this.#restarts.set(this.#lastId, action.service);
    this.outbox.effects.push({ ...action, id: this.#lastId });
    return this.#lastId;
  }

  /** Waits for the effects, and returns the reason why one failed, or null. */
  *perform(...actions: Action[]): Procedure<ResilienceMessage | null> {
    const ids = actions.map((action) => this.start(action));
    yield* this.until(() => ids.every((id) => this.outcomes.has(id)));
    return ids.map((id) => this.outcomes.get(id) ?? null).find((failure) => failure !== null) ?? null;
  }

  /** As `until`, for a condition that evaluates claims. That takes longer with each recorded call, so it backs off. */
  untilJudged(isDone: () => boolean, timeoutMs = Infinity): Procedure<boolean> {
    const startMs = this.nowMs;
    let dueMs = startMs;
    return this.until(() => {
      if (this.nowMs < dueMs) return false;
      dueMs = this.nowMs + Math.min(JUDGING_INTERVAL_MS_MAX, (this.nowMs - startMs) / JUDGING_BACKOFF);
      return isDone();
    }, timeoutMs);
  }

  /** Waits until `isDone`, and returns false if `timeoutMs` passed first. */
  *until(isDone: () => boolean, timeoutMs = Infinity): Procedure<boolean> {
    const deadlineMs = this.nowMs + timeoutMs;
    while (!isDone()) {
      if (this.nowMs >= deadlineMs) return false;
      yield;
    }
    return true;
  }

  *wait(ms: number): Procedure {
    yield* this.until(() => false, ms);
  }

  /** Runs `procedure`, and yields `what` wherever that does not say itself what it is waiting for. */
  *waitingFor<Result>(
    what: ResilienceMessage | (() => ResilienceMessage),
    procedure: Procedure<Result>,
  ): Procedure<Result> {
    for (;;) {
      const step = procedure.next();
      if (step.done) return step.value;
      yield step.value ?? (typeof what === 'function' ? what() : what);
    }
  }

  /** Runs `side` beside `main`. It is told when `main` is over, and is then awaited. */
  *beside<Result>(main: Procedure<Result>, side: (isOver: () => boolean) => Procedure): Procedure<Result> {
    let step = main.next();
    const other = side(() => step.done === true);
    for (; !step.done; step = main.next()) {
      other.next();
      yield step.value;
    }
    yield* other;
    return step.value;
  }
}
