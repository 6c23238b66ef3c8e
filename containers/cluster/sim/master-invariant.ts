/** Helpers for defining invariants of the compute scenario, most of which observe only the master. */
import type { TaskAssignment } from '../protocol/compute-messages.ts';
import type { MasterEffect } from '../master/decisions/core.ts';
import type { MasterObservation } from './adapters/master.ts';
import type { WorkerObservation } from './adapters/worker.ts';
import type { StartObservation } from './core-runner.ts';
import type { InvariantName } from './invariant-table.ts';
import type { Invariant } from './scenario.ts';

export const MASTER = 'master';

export type ComputeObservation = MasterObservation | WorkerObservation | StartObservation;
export type MasterStep = Extract<MasterObservation, { at: 'step' }>;

/** An invariant's hooks. `step` and `effect` return a message if it is violated. */
type Checks = {
  /** Called when the master starts, having lost any in-memory state. */
  started?(): void;
  /** Called after a step, before its effects run. */
  step?(observation: MasterStep): string | null | void;
  /** Called just before an effect runs. */
  effect?(effect: MasterEffect): string | null | void;
};

export const masterInvariant = (name: InvariantName, create: () => Checks): Invariant<ComputeObservation> => ({
  name,
  create() {
    const checks = create();
    return (observation) => {
      if (observation.role === 'process' && observation.node === MASTER) checks.started?.();
      if (observation.role !== 'master') return null;
      return (observation.at === 'step' ? checks.step?.(observation) : checks.effect?.(observation.effect)) ?? null;
    };
  },
});

/** Defines an invariant that holds within one run of the master. `create` is called again after each restart. */
export const invariantOfProcess = (
  name: InvariantName,
  create: () => (observation: MasterStep) => string | null | void,
): Invariant<ComputeObservation> =>
  masterInvariant(name, () => {
    let step = create();
    return { started: () => void (step = create()), step: (observation) => step(observation) };
  });

/** Returns the task assignments that an effect sends to a worker, if any. */
export const assignmentsIn = (effect: MasterEffect): readonly TaskAssignment[] =>
  effect.kind === 'send' && effect.message.t === 'tasks' ? effect.message.tasks : [];
