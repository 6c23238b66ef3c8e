/**
 * The functional core / imperative shell pattern that all of Orrery's containers follow.
 *
 * A core is a function `step(state, event, nowMs, random)`. It owns `state` (it may update it in
 * place and must return it), does no I/O, reads no clock, and returns effects: data
 * that lists what the shell has to do, in order. The same core runs in a container and in the
 * simulator.
 *
 * Two effects mean the same for every core and are executed by the shell's driver itself:
 * - `persist`: append `entries` to the durable log; when they are synced to disk, execute `then`,
 *   in the order in which the entries were appended. Effects outside `then` do not wait.
 * - `self`: feed `event` back to the core, after the effects before it.
 */
export type PersistEffect<Entry, Effect> = { kind: 'persist'; entries: Entry[]; then: Effect[] };
export type SelfEffect<Event> = { kind: 'self'; event: Event };

export type StepOutput<State, Effect> = { state: State; effects: Effect[] };

/** Collects the effects of one step of a core. */
export class StepEffects<State, Effect, Entry> {
  readonly state: State;
  readonly nowMs: number;
  readonly effects: (Effect | PersistEffect<Entry, Effect>)[] = [];

  constructor(state: State, nowMs: number) {
    this.state = state;
    this.nowMs = nowMs;
  }

  /** Appends an entry to the log. The `then` effects run once the entry is durable. */
  persist(entry: Entry, ...then: Effect[]): void {
    this.effects.push({ kind: 'persist', entries: [entry], then });
  }
}

/** Returns a random number in [0, 1). The simulator uses a seeded generator. */
export type Random = () => number;

export type StepFunction<State, Event, Effect> = (
  state: State,
  event: Event,
  nowMs: number,
  random: Random,
) => StepOutput<State, Effect>;

/** Exhaustiveness check for a `switch` over a union: a missing case is a type error. */
export function exhaustive(value: never): never {
  throw new Error(`unhandled case: ${JSON.stringify(value)}`);
}

/** A table with one handler for each kind of event that a core accepts. Handlers add their effects to `out`. */
export type EventHandlers<Out, Event extends { kind: string }> = {
  [Kind in Event['kind']]: (out: Out, event: Extract<Event, { kind: Kind }>) => void;
};

export function handle<Out, Event extends { kind: string }>(
  handlers: EventHandlers<Out, Event>,
  out: Out,
  event: Event,
): void {
  const handler = handlers[event.kind as Event['kind']] as (out: Out, event: Event) => void;
  handler(out, event);
}
