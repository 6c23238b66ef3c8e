/** The planned times of a scenario: the order of its steps, when its faults end, and how long load and run last. */
import { leaseMsOf } from '../faults/fault.ts';
import { silencedBy } from './detection.ts';
import { FIGURES, isProject, type Scenario } from './scenario-schema.ts';
import type { StepAction, ScenarioStep } from './step-schema.ts';

/**
 * Default time for which guarantees keep running after the last fault. Compose projects need longer. With Redis
 * Sentinel, for example, a demoted primary keeps serving for 10 to 20 s after a partition heals, and then discards that
 * data.
 */
const SETTLE_MS = { project: 30_000, cluster: 3_000 };
/**
 * If no step disrupts the system, the guarantees' workloads run for at most this long. A scenario's `settle` overrides
 * it.
 */
const UNDISTURBED_MS = 5_000;
/**
 * The assumed duration of a kill, stop or restart. The load continues for this long, so that some requests measure the
 * effect.
 */
const INSTANT_FAULT_MS = 2_000;
/** How long the load continues after a fault ends, so that `recovery` can observe enough undisturbed seconds. */
const RECOVERY_MS = 5_000;

type Planned = { index: number; step: ScenarioStep; atMs: number };

/** Sorts steps by planned time. A step without `at` follows the previous step, so its `atMs` is a lower bound. */
export function inPlannedOrder(steps: readonly ScenarioStep[]): Planned[] {
  let atMs = 0;
  return steps
    .map((step, index) => ({ index, step, atMs: (atMs = step.atMs ?? atMs) }))
    .sort((a, b) => a.atMs - b.atMs);
}

export const isFault = (action: StepAction): boolean => silencedBy(action) !== null;

/**
 * The planned end of the fault in step `index`, if it starts at `startMs`: its expiry, or the next `heal` if earlier.
 */
export function faultEndMs(steps: readonly ScenarioStep[], index: number, startMs: number): number {
  const action = steps[index]?.action;
  const leaseMs = action?.kind === 'fault' ? leaseMsOf(action.spec) : null;
  if (leaseMs === null) return startMs + INSTANT_FAULT_MS;
  const order = inPlannedOrder(steps);
  const later = order.slice(order.findIndex((planned) => planned.index === index));
  const healMs = later.find(({ step }) => step.action.kind === 'heal')?.atMs ?? Infinity;
  return Math.min(startMs + leaseMs, Math.max(startMs, healMs));
}

const plannedFaults = (steps: readonly ScenarioStep[]): { startMs: number; endMs: number }[] =>
  inPlannedOrder(steps)
    .filter(({ step }) => isFault(step.action))
    .map(({ index, atMs }) => ({ startMs: atMs, endMs: faultEndMs(steps, index, atMs) }));

/**
 * Returns how long the load runs: normally its `duration`. If the scenario has an overall limit on latency, errors or
 * recovery time, the load is extended until any fault that is still active has ended.
 */
export function loadDurationMs({ load, steps, expect }: Pick<Scenario, 'load' | 'steps' | 'expect'>): number {
  if (load === undefined) return 0;
  const hasRecovery = expect.recovery !== undefined;
  if (!hasRecovery && FIGURES.every((name) => name === 'detection' || expect[name] === undefined)) return load.duration;
  const ends = plannedFaults(steps)
    .filter(({ startMs, endMs }) => startMs < load.duration && endMs > load.duration)
    .map(({ endMs }) => Math.ceil(endMs / 1_000) * 1_000 + (hasRecovery ? RECOVERY_MS : 0));
  return Math.max(load.duration, ...ends);
}

/**
 * How long the guarantees' workloads keep running before the final read. The time counts from the last disruption, or
 * from the start if there is none.
 */
export function settleMs({ open, expect }: Pick<Scenario, 'open' | 'expect'>, isDisrupted: boolean): number {
  if (expect.guarantees.length + expect.broken.length === 0) return 0;
  const defaultMs = SETTLE_MS[isProject(open) ? 'project' : 'cluster'];
  return expect.settle ?? (isDisrupted ? defaultMs : Math.min(defaultMs, UNDISTURBED_MS));
}

/** Estimates the scenario's length in ms, rounded to whole seconds. `wait` steps may make it longer. */
export function lengthMs(scenario: Scenario): number {
  const { load, steps } = scenario;
  const ends = plannedFaults(steps).map(({ endMs }) => endMs);
  const settledMs = Math.max(0, ...ends) + settleMs(scenario, ends.length > 0);
  const runMs = Math.max(loadDurationMs(scenario), settledMs, ...steps.map(({ atMs }) => atMs ?? 0));
  return Math.max(1, Math.round((runMs + (load?.warmup ?? 0)) / 1_000)) * 1_000;
}
