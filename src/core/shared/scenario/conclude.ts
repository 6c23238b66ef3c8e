/**
 * Computes the verdicts of a finished run. A pass needs evidence that the faults were in effect, that the workload
 * reached its target and that the run completed; without it, an expectation is inconclusive.
 */
import { leaseMsOf } from '../faults/fault.ts';
import type { GuaranteeResult } from '../guarantees/guarantee-result.ts';
import type { JournalEvent } from '../state/journal.ts';
import type { LoadRun } from '../load/load-run.ts';
import { type InjectedFault, silencedBy, unmeasuredSteps } from './detection.ts';
import { whyUnconfirmed } from './fault-evidence.ts';
import { evaluateExpectations, evaluateGuarantees } from './evaluate.ts';
import { lastingPeriod, missesRange } from './late-faults.ts';
import { whyIncomplete } from './left-out.ts';
import { inconclusive, type CheckResult, type CheckReason, type ScenarioCoverage } from './scenario-result.ts';
import { isProject, type Scenario } from './scenario-schema.ts';
import { faultEndMs, isFault } from './schedule.ts';

/**
 * A step that has started. `fault` is the id of the fault that it injected. `judged` is its verdict, set only for a
 * `wait` step or a step that failed.
 */
export type StartedStep = { atMs: number; runMs: number; fault?: string; judged?: CheckResult };

export type RunRecord = {
  /** The steps that started, by their index in the scenario file. */
  steps: ReadonlyMap<number, StartedStep>;
  events: readonly JournalEvent[];
  load: LoadRun | null;
  guarantees: readonly GuaranteeResult[];
  /**
   * Why the run ended early; null if it ran to the end.
   * - `failure`: a step failed, or all guarantees were violated and at least one of them was expected to hold.
   * - `all-seen`: every violation that the scenario expects (`broken`) has occurred.
   */
  halt: 'failure' | 'all-seen' | null;
  /** Nodes that were ready before the faults and did not become ready again. */
  unrecovered: readonly string[];
  endedAtMs: number;
};

export type Conclusion = { judged: CheckResult[]; guarantees: GuaranteeResult[]; coverage: ScenarioCoverage };

export function conclude(scenario: Scenario, run: RunRecord): Conclusion {
  const { events, load, halt, endedAtMs } = run;
  const unconfirmed = unconfirmedFaults(scenario, run);
  const guarantees = run.guarantees.map((result) => withEvidence(result, run, unconfirmed));
  const hasDetector = !isProject(scenario.open);
  const observations = { load, faults: injectedFaultsOf(scenario, run.steps, events), events, endedAtMs, hasDetector };
  const metricChecks = evaluateExpectations(scenario.expect, observations).map((check): CheckResult => {
    // If the run ended early, a check that failed on a measured value still fails. All other checks become
    // inconclusive.
    if (halt !== null)
      return check.verdict === 'fail' && check.found !== null ? check : inconclusive(check, 'cut-short');
    if (check.verdict !== 'pass') return check;
    if (unconfirmed.size > 0) return inconclusive(check, 'depends-on-fault');
    return isMissedByFault(check, scenario, run) ? inconclusive(check, 'fault-late') : check;
  });
  const hasFaults = scenario.steps.some(({ action }) => isFault(action));
  const firstFaultAtMs = hasFaults ? Math.min(...observations.faults.map(({ atMs }) => atMs)) : -Infinity;
  const judged = [
    ...evaluateSteps(scenario, run, unconfirmed),
    ...evaluateRecovery(run.unrecovered),
    ...metricChecks,
    ...evaluateGuarantees(scenario.expect, guarantees, firstFaultAtMs),
  ];
  // A scenario that checks nothing gets a placeholder check, `something`, which is inconclusive.
  if (judged.length === 0) judged.push(inconclusive({ expected: { kind: 'something' } }, 'nothing-expected'));
  const confirmed = [...run.steps.values()].filter(({ fault }) => fault !== undefined).length - unconfirmed.size;
  return { judged, guarantees, coverage: coverageOf(scenario, { judged, guarantees, load, confirmed }) };
}

function isMissedByFault({ expected }: CheckResult, scenario: Scenario, run: RunRecord): boolean {
  // Detection is measured from the fault itself, not by the load.
  if (expected.kind !== 'figure' || expected.figure === 'detection' || run.load === null) return false;
  return missesRange(scenario, run, expected.during ?? { fromMs: 0, toMs: run.load.plan.durationMs });
}

type Covered = Pick<RunRecord, 'guarantees' | 'load'> & { judged: readonly CheckResult[]; confirmed: number };

export function coverageOf({ steps }: Scenario, { judged, guarantees, load, confirmed }: Covered): ScenarioCoverage {
  const checks = judged.filter(({ expected }) => expected.kind !== 'something');
  return {
    checks: checks.length,
    checksDecided: checks.filter(({ verdict }) => verdict === 'pass' || verdict === 'fail').length,
    faults: steps.filter(({ action }) => isFault(action)).length,
    faultsConfirmed: confirmed,
    requests: load === null ? null : (load.summary?.offered ?? 0),
    ...(load?.summary?.resent !== undefined && { resent: load.summary.resent }),
    writes: guarantees.length === 0 ? null : guarantees.reduce((sum, { coverage }) => sum + coverage.writes, 0),
  };
}

/** `events` is needed only for the exact period of lasting faults. */
export function injectedFaultsOf(
  { steps: planned }: Scenario,
  started: RunRecord['steps'],
  events: RunRecord['events'] = [],
): InjectedFault[] {
  // A `heal` without `at` can run much later than planned, for example after a `wait`. Use its actual time.
  const steps = planned.map((step, index) =>
    step.action.kind === 'heal' ? { ...step, atMs: step.atMs ?? started.get(index)?.runMs ?? null } : step,
  );
  return [...started].flatMap(([index, { atMs, runMs, fault }]) => {
    const step = steps[index];
    const nodes = step === undefined ? null : silencedBy(step.action);
    if (step === undefined || nodes === null) return [];
    const leaseMs = step.action.kind === 'fault' ? leaseMsOf(step.action.spec) : null;
    // The time that Orrery needs to prepare a fault must not count as the system's recovery or detection time.
    const fromMs = lastingPeriod(fault, events)?.fromMs ?? atMs;
    const cutShort = events.find(
      ({ body }) => body.type === 'fault-ended' && body.fault === fault && body.reason !== 'expired',
    );
    const lastedMs = leaseMs === null ? Infinity : Math.min(leaseMs, (cutShort?.atMs ?? Infinity) - fromMs);
    const endRunMs = faultEndMs(steps, index, step.atMs ?? runMs);
    return { atMs: fromMs, runMs: runMs + fromMs - atMs, nodes, lastedMs, endRunMs };
  });
}

/**
 * Returns the fault steps that the journal does not confirm, as a map from step index to reason. Ending the run early
 * heals all faults, so it counts as a `heal` step.
 */
function unconfirmedFaults(
  { steps }: Scenario,
  { steps: started, events, halt, endedAtMs }: RunRecord,
): Map<number, CheckReason> {
  const heals = [...started].filter(([index]) => steps[index]?.action.kind === 'heal').map(([, { atMs }]) => atMs);
  const healsAtMs = halt === null ? heals : [...heals, endedAtMs];
  const unconfirmed = new Map<number, CheckReason>();
  for (const [index, { fault }] of started) {
    const reason = fault === undefined ? null : whyUnconfirmed(fault, events, healsAtMs);
    if (reason !== null) unconfirmed.set(index, reason);
  }
  return unconfirmed;
}

function evaluateSteps(
  scenario: Scenario,
  { steps, halt, events }: RunRecord,
  unconfirmed: ReadonlyMap<number, CheckReason>,
): CheckResult[] {
  const unmeasured = unmeasuredSteps(scenario, (index) => steps.get(index)?.runMs ?? null);
  return scenario.steps.flatMap(({ action }, index) => {
    const step = { expected: { kind: 'step', number: index + 1, action } } as const;
    const judged = steps.get(index)?.judged;
    if (judged !== undefined) return judged;
    if (halt !== null) return action.kind === 'wait' ? inconclusive(step, 'cut-short') : [];
    const reason =
      whyIncomplete(scenario, steps.get(index)?.fault, events) ??
      unconfirmed.get(index) ??
      (unmeasured.includes(index) ? 'after-load' : null);
    return reason === null ? [] : inconclusive(step, reason);
  });
}

const notReady = (nodes: readonly string[]): string => `${nodes.join(', ')} did not become ready again`;

const evaluateRecovery = (nodes: readonly string[]): CheckResult[] =>
  nodes.length === 0 ? [] : [inconclusive({ expected: { kind: 'recovered' } }, { text: notReady(nodes) })];

/**
 * Downgrades a guarantee's verdict from `kept` to `unknown` unless the run proves that it was tested under the faults.
 */
function withEvidence(
  result: GuaranteeResult,
  run: RunRecord,
  unconfirmed: ReadonlyMap<number, CheckReason>,
): GuaranteeResult {
  if (result.verdict !== 'kept') return result;
  const unknown = (reason: string): GuaranteeResult => ({ ...result, verdict: 'unknown', reason });
  const [unconfirmedStep] = unconfirmed.keys();
  if (unconfirmedStep !== undefined)
    return unknown(`No violation was found, but the fault of step ${unconfirmedStep + 1} is not confirmed.`);
  if (run.unrecovered.length > 0) return unknown(`No violation was found, but ${notReady(run.unrecovered)}.`);
  const firstWriteAtMs = result.coverage.firstWriteAtMs ?? Infinity;
  for (const [index, { fault }] of run.steps) {
    const end = run.events.find(({ body }) => body.type === 'fault-ended' && body.fault === fault);
    if (end !== undefined && end.atMs < firstWriteAtMs)
      return unknown(`No write was acknowledged before the fault of step ${index + 1} ended.`);
  }
  return result;
}
