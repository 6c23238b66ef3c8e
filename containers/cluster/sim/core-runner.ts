/** Drives a core (a node's pure state machine) in the simulator, as kit/core-driver.ts does in production. */
import type { PersistEffect, SelfEffect, StepFunction } from '../../shared/protocol/step.ts';
import { steadyTime } from '../kit/clock.ts';
import type { AnyHost } from './host.ts';

/**
 * What an invariant sees of a core. A `step` observation is made after the core has handled an event, before its
 * effects run. An `effect` observation is made just before an effect runs, which may be after waiting for the log to
 * sync.
 */
export type CoreObservation<Role extends string, State, Event, Effect> = { role: Role; node: string; state: State } & (
  | { at: 'step'; event: Event; effects: readonly Effect[] }
  | { at: 'effect'; effect: Effect }
);

/** Reports that a node's process has started, and so has lost its previous in-memory state. */
export type StartObservation = { role: 'process'; node: string; at: 'start' };

/** Hooks for observing a node's state machine (its core) and for injecting bugs into it. */
export type CoreHooks<Role extends string, State, Event, Effect> = {
  observe(observation: CoreObservation<Role, State, Event, Effect> | StartObservation): void;
  /** Injects a bug by replacing a step's effects. */
  sabotage?: ((effects: Effect[], event: Event, state: State) => Effect[]) | undefined;
};

type DriverEffect<Event, Effect, Entry> = PersistEffect<Entry, Effect> | SelfEffect<Event>;
/** The role-specific effects, which the role's adapter executes. `runCore` handles `persist` and `self` itself. */
export type SimShellEffect<Effect extends { kind: string }> = Exclude<Effect, { kind: 'persist' | 'self' }>;

type Core<Role, State, Event, Effect extends { kind: string }, Entry> = {
  role: Role;
  step: StepFunction<State, Event, Effect>;
  state: State;
  execute(effect: SimShellEffect<Effect>): void;
  /** Writes to the log; a core that persists nothing never calls it. */
  append(entries: readonly Entry[], whenDurable: () => void): void;
};

/** Returns `dispatch`, which feeds an event to the core and runs its effects in order. */
export function runCore<
  Role extends string,
  State,
  Event extends { kind: string },
  Effect extends { kind: string },
  Entry,
>(
  host: AnyHost,
  { role, step, state: initial, execute, append }: Core<Role, State, Event, Effect, Entry>,
  { observe, sabotage = (effects) => effects }: CoreHooks<Role, State, Event, Effect>,
): (event: Event) => void {
  const { node } = host;
  const nowMs = steadyTime(host);
  let state = initial;
  const queuedEvents: Event[] = [];
  let isRunning = false;
  observe({ role: 'process', node, at: 'start' });

  const executeAll = (effects: readonly Effect[]) => {
    for (const effect of effects) {
      if (!host.isAlive) return;
      if (isDriverEffect<Event, Effect, Entry>(effect)) {
        if (effect.kind === 'self') queuedEvents.push(effect.event);
        else
          append(effect.entries, () => {
            executeAll(effect.then);
            drain();
          });
        continue;
      }
      observe({ role, node, at: 'effect', effect, state });
      execute(effect as SimShellEffect<Effect>);
    }
  };

  const drain = () => {
    // This is a nested call if an effect dispatches another event. Return early: the outer call's loop handles that
    // event after the current step.
    if (isRunning) return;
    isRunning = true;
    for (let event = queuedEvents.shift(); event !== undefined && host.isAlive; event = queuedEvents.shift()) {
      host.record(event.kind, () => JSON.stringify(event));
      const output = step(state, event, nowMs(), host.random);
      state = output.state;
      observe({ role, node, at: 'step', event, effects: output.effects, state });
      executeAll(sabotage(output.effects, event, state));
    }
    isRunning = false;
  };

  return (event) => {
    if (!host.isAlive) return;
    queuedEvents.push(event);
    drain();
  };
}

function isDriverEffect<Event, Effect, Entry>(effect: { kind: string }): effect is DriverEffect<Event, Effect, Entry> {
  return effect.kind === 'persist' || effect.kind === 'self';
}
