/** The result of a scenario: a verdict for each expectation, the performed steps, and the load run. */
import type { GuaranteeResult, Violation } from '../guarantees/guarantee-result.ts';
import type { JournalEvent } from '../state/journal.ts';
import type { LoadRun } from '../load/load-run.ts';
import type { Invalidity } from '../load/load-summary.ts';
import type { Figures } from './scenario-schema.ts';
import type { StepAction } from './step-schema.ts';
import type { Limit } from '../input/parse-values.ts';

/**
 * The verdict on a check or a scenario. `invalid` means that the load test cannot be trusted, for example because this
 * machine was too busy.
 */
export type ScenarioVerdict = 'pass' | 'fail' | 'inconclusive' | 'invalid';

export type ScenarioMetric = keyof Figures | 'recovery';

export type Expected =
  | { kind: 'figure'; figure: ScenarioMetric; limit: Limit; during: { fromMs: number; toMs: number } | null }
  /** A guarantee holds or, if `isBroken`, is violated as the scenario expects. */
  | { kind: 'guarantee'; name: string; isBroken: boolean }
  /** The system under test was opened, and the load was started. */
  | { kind: 'open' }
  /** Closing the system under test succeeded. */
  | { kind: 'close' }
  /** The nodes that were ready before the faults are ready again. */
  | { kind: 'recovered' }
  /** The scenario contains at least one expectation. */
  | { kind: 'something' }
  /** The run was not stopped. */
  | { kind: 'finished' }
  /** A step succeeded, or its `wait` condition was met. */
  | { kind: 'step'; number: number; action: StepAction };

export const REASONS = {
  'nothing-measured': 'nothing was measured',
  'nothing-broken': 'no step injected a fault',
  'nothing-silenced': 'no step silenced a node',
  'never-recovered': 'requests had not recovered when the load ended',
  'measured-too-late': 'less than 2 s were measured before the fault',
  'ended-too-early': 'the load ended before recovery could be seen for 3 s',
  'not-noticed': 'it was not detected',
  'after-load': 'the load had ended before this step, so nothing measured it',
  'nothing-expected': 'nothing was checked; add expect or a wait step',
  'cut-short': 'the run ended early',
  'load-stopped': 'the load was paused or stopped early',
  'load-too-short': 'the load ended before the fault or the time range did; increase its duration',
  'fault-late': 'a fault took effect too late for the measured time; leave more time after it',
  'partial-second': 'the result depends on the second in which the range begins; start the range at a whole second',
  'never-reached': 'no request succeeded, so the load may not have reached its target',
  redirected: 'most responses were redirects, so the load did not reach the page behind them',
  resent: 'the limit holds only because requests were resent after the target closed their connection',
  'failed-requests': 'too many requests failed to measure this latency',
  'no-detector': 'a Compose project has no failure detector to measure',
  'silence-too-short': 'the node was silent for less than the limit',
  'fault-unconfirmed': 'its effect was not measured; it may not have affected any traffic',
  'fault-interrupted': 'the fault was ended from outside the scenario',
  'violated-before-fault': 'it was violated only before the first fault',
  'depends-on-fault': 'a fault is not confirmed',
} as const;
/** `invalidity` lets the window translate the text of an `invalid` check. */
export type CheckReason = keyof typeof REASONS | { text: string; invalidity?: Invalidity };

/**
 * The result of one check. `found` is the measured value with its 95% confidence interval, in ms or as a ratio.
 * `reason` explains the verdict, if needed.
 */
export type CheckResult = {
  expected: Expected;
  verdict: ScenarioVerdict;
  found: { value: number | null; low: number | null; high: number | null } | null;
  reason: CheckReason | null;
  /** The counts of writes, losses and violations; set only if the check is a guarantee. */
  counts?: GuaranteeResult['counts'];
};

/**
 * A timeline entry. `runMs` is relative to the start of the measured load or, without a load, to the start of the
 * steps.
 */
export type ScenarioEntry = { atMs: number; runMs: number } & (
  | { kind: 'step'; number: number; action: StepAction; note: string | null }
  | { kind: 'violation'; guarantee: string; violation: Violation }
  | { kind: 'event'; body: JournalEvent['body'] }
);

/**
 * A timeline entry that is reported while the scenario runs. `waiting` means that all steps are done, and that the run
 * is waiting about `forMs` for its faults to end or for recovery.
 */
export type LiveScenarioEntry =
  | Exclude<ScenarioEntry, { kind: 'event' }>
  | { kind: 'waiting'; atMs: number; runMs: number; until: 'faults-end' | 'recovery'; forMs: number };

/**
 * How much a run actually checked. A check is decided if it passed or failed. `requests` is null without a load, and
 * `writes` is null without guarantees.
 */
export type ScenarioCoverage = {
  checks: number;
  checksDecided: number;
  faults: number;
  faultsConfirmed: number;
  requests: number | null;
  /** Requests that succeeded only on a second connection. Absent if there were none. */
  resent?: number;
  /** Acknowledged writes of all guarantees. */
  writes: number | null;
};

export type ScenarioResult = {
  name: string;
  about: string | null;
  seed: string;
  startedAtMs: number;
  tookMs: number;
  verdict: ScenarioVerdict;
  /** The result of each check. */
  judged: CheckResult[];
  coverage: ScenarioCoverage;
  timeline: ScenarioEntry[];
  guarantees: GuaranteeResult[];
  load: LoadRun | null;
};

/** Builds an inconclusive result with the given reason, keeping any measured value. */
export const inconclusive = (
  { expected, found = null }: Pick<CheckResult, 'expected'> & Partial<CheckResult>,
  reason: CheckReason,
): CheckResult => ({
  expected,
  verdict: 'inconclusive',
  found,
  reason,
});

/** The worst verdict wins. A run without checks is inconclusive. */
export function overallVerdict(judged: readonly Pick<CheckResult, 'verdict'>[]): ScenarioVerdict {
  const order = ['fail', 'invalid', 'inconclusive'] as const;
  return (
    order.find((verdict) => judged.some((check) => check.verdict === verdict)) ??
    (judged.length === 0 ? 'inconclusive' : 'pass')
  );
}
