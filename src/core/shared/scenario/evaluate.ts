/**
 * Evaluates the expectations of a scenario against what was measured. A `figure` is a metric, such as `p95` or
 * `errors`. A result is `invalid` if the load test cannot be trusted, for example because its generator lagged.
 */
import type { GuaranteeResult } from '../guarantees/guarantee-result.ts';
import type { JournalEvent } from '../state/journal.ts';
import { areCountsExact, isStall } from '../load/generator-effects.ts';
import type { LoadPlan, Threshold } from '../load/load-plan.ts';
import type { LoadRun } from '../load/load-run.ts';
import { errorsIn, redirectCount, total, type LoadSecond } from '../load/load-second.ts';
import { basisOf, type Invalidity, measured, summarise } from '../load/load-summary.ts';
import { invalidText } from '../load/report-numbers.ts';
import { reportInEnglish } from '../load/report-texts.ts';
import type { Limit } from '../input/parse-values.ts';
import { type InjectedFault, detectionMs } from './detection.ts';
import { type DisturbanceSigns, type Recovery, recoveryOf } from './recovery.ts';
import { type ScenarioMetric, inconclusive, type CheckResult, type CheckReason } from './scenario-result.ts';
import { type Expectation, FIGURES } from './scenario-schema.ts';

/**
 * What a run measured. `events` is the journal during the run. `endedAtMs` is the wall-clock time at which observation
 * ended.
 */
export type Observations = {
  load: LoadRun | null;
  faults: readonly InjectedFault[];
  events: readonly JournalEvent[];
  endedAtMs: number;
  hasDetector: boolean;
};

/** Evaluates the limits on measured values (latency, errors, detection and recovery time), in report order. */
export function evaluateExpectations(expect: Expectation, observations: Observations): CheckResult[] {
  const overall = FIGURES.flatMap((figure) => evaluateMetric(figure, expect[figure], null, observations));
  const inRanges = expect.during.flatMap((range) =>
    FIGURES.flatMap((figure) =>
      evaluateMetric(figure, range[figure], { fromMs: range.from, toMs: range.to }, observations),
    ),
  );
  return [...overall, ...evaluateMetric('recovery', expect.recovery, null, observations), ...inRanges];
}

/**
 * Turns guarantee results into verdicts. `results` must list the guarantees that must hold first, then those that must
 * be violated. An expected violation counts only from `firstFaultAtMs`: an earlier one says nothing about the fault.
 */
export function evaluateGuarantees(
  expect: Expectation,
  results: readonly GuaranteeResult[],
  firstFaultAtMs: number,
): CheckResult[] {
  return results.map(
    ({ name, verdict, reason, counts, violation, lastViolationAtMs = -Infinity }, index): CheckResult => {
      const isBroken = index >= expect.guarantees.length;
      const check = {
        expected: { kind: 'guarantee', name, isBroken },
        found: null,
        reason: { text: reason },
        counts,
      } as const;
      if (verdict === 'unknown') return { ...check, verdict: 'inconclusive' };
      if ((verdict === 'broken') !== isBroken) return { ...check, verdict: 'fail' };
      if (violation === null || violation.atMs >= firstFaultAtMs) return { ...check, verdict: 'pass' };
      return lastViolationAtMs >= firstFaultAtMs
        ? { ...check, verdict: 'pass', reason: { text: `Also violated before the first fault. ${reason}` } }
        : { ...check, verdict: 'inconclusive', reason: 'violated-before-fault' };
    },
  );
}

type TimeRange = { fromMs: number; toMs: number } | null;

type Evaluation = Omit<CheckResult, 'expected'>;

const inconclusiveBecause = (reason: CheckReason): Evaluation => ({ verdict: 'inconclusive', found: null, reason });

/** Marks a result as invalid, and gives the first of the load test's problems as the reason. */
function invalidBecause(result: Evaluation, [invalidity]: readonly Invalidity[]): Evaluation {
  if (invalidity === undefined) return result;
  const text = invalidText(invalidity, reportInEnglish).replace(/^./, (letter) => letter.toLowerCase());
  return { ...result, verdict: 'invalid', reason: { text, invalidity } };
}

function evaluateMetric(
  figure: ScenarioMetric,
  limit: Limit | undefined,
  during: TimeRange,
  observations: Observations,
): CheckResult[] {
  if (limit === undefined) return [];
  const expected = { kind: 'figure', figure, limit, during } as const;
  if (figure === 'detection') return [{ expected, ...evaluateDetection(limit, during, observations) }];
  const { load, faults } = observations;
  const rows = load === null ? [] : rowsIn(load, during);
  if (load === null || total(rows, 'offered') === 0) return [{ expected, ...inconclusiveBecause('nothing-measured') }];
  const result =
    figure === 'recovery'
      ? evaluateRecovery(limit, load.plan, rows, faults)
      : evaluateLoad(figure, limit, load.plan, rows);
  const check = { expected, ...result };
  if (result.verdict !== 'pass') return [check];
  const gap = missingLoadEvidence(load, during, faults);
  if (gap !== null) return [inconclusive(check, gap)];
  // The load is counted in whole seconds. If the range begins within a second, it must also pass with that second.
  if (during !== null && during.fromMs % 1_000 !== 0) {
    const widened = rowsIn(load, { ...during, fromMs: during.fromMs - (during.fromMs % 1_000) });
    if (evaluateLoad(figure, limit, load.plan, widened).verdict !== 'pass')
      return [inconclusive(check, 'partial-second')];
  }
  return [check];
}

/** The measured seconds that begin within the range. */
const rowsIn = ({ seconds, plan }: LoadRun, range: TimeRange): LoadSecond[] =>
  measured(seconds, plan).filter(
    ({ second }) => range === null || (second * 1_000 >= range.fromMs && second * 1_000 < range.toMs),
  );

/** Tolerance for comparing times with the end of the load, which is measured in whole seconds. */
const END_TOLERANCE_MS = 1_000;

/**
 * Returns why the load test cannot support a pass, for example because it ended before the faults did; null if it can.
 */
function missingLoadEvidence(
  { state, seconds, plan, summary }: LoadRun,
  during: TimeRange,
  faults: readonly InjectedFault[],
): CheckReason | null {
  if (state === 'stopped' || state === 'failed' || summary?.coverage?.paused === true) return 'load-stopped';
  if (total(seconds, 'ok') === 0) return 'never-reached';
  if (during === null && faults.some(({ runMs }) => runMs >= plan.durationMs)) return 'load-too-short';
  const faultEnds = faults.map(({ endRunMs }) => endRunMs);
  const neededMs = during?.toMs ?? Math.max(0, ...faultEnds);
  return neededMs > plan.durationMs + END_TOLERANCE_MS ? 'load-too-short' : null;
}

/** If more than this fraction of requests failed, the 90th percentile falls among the failures. */
const P90_FAILED_MAX = 0.1;

/** Evaluates the p90 that a single closed-loop client would measure (`naive`). */
function evaluateClosedLoop(limit: Limit, plan: LoadPlan, rows: readonly LoadSecond[]): Evaluation {
  const { naive, invalid, failed, offered } = summarise(plan, rows);
  const result = compareWithLimit(limit, naive.p90Ms);
  if (exceedsLimit(result, limit) && invalid.length > 0) return invalidBecause(result, invalid);
  // Redirects count as failures here, because the page behind them was not measured.
  const isAmongFailures = failed + redirectCount(rows) > offered * P90_FAILED_MAX;
  return result.verdict === 'pass' && isAmongFailures
    ? { ...result, verdict: 'inconclusive', reason: 'failed-requests' }
    : result;
}

/** Whether the measured value was too high for an `under` limit, or high enough for an `over` limit. */
function exceedsLimit({ verdict }: Evaluation, { side }: Limit): boolean {
  return verdict === (side === 'under' ? 'fail' : 'pass');
}

const QUANTILES: Partial<Record<ScenarioMetric, number>> = { p50: 0.5, p90: 0.9, p95: 0.95, p99: 0.99, 'p99.9': 0.999 };

/** Evaluates a percentile or the error ratio as a load test's threshold. For `over`, the verdict is inverted. */
function evaluateLoad(figure: ScenarioMetric, limit: Limit, plan: LoadPlan, rows: readonly LoadSecond[]): Evaluation {
  const quantile = QUANTILES[figure];
  if (figure === 'closed-loop-p90') return evaluateClosedLoop(limit, plan, rows);
  const threshold: Threshold =
    quantile === undefined
      ? { metric: 'errors', limitShare: limit.value }
      : { metric: 'latency', quantile, limitMs: limit.value };
  const summary = summarise({ ...plan, thresholds: [threshold] }, rows);
  const [judgement] = summary.judgements;
  if (judgement === undefined) return { verdict: 'inconclusive', found: null, reason: null };
  const { value, low, high } = judgement;
  const verdict = limit.side === 'under' ? judgement.verdict : INVERTED[judgement.verdict];
  // Failed requests count as infinitely slow, so they would pass a limit such as `over 1s`. That is right for timeouts,
  // but not for fast failures such as a refused connection.
  const isAmongFastFailures = value === null && Object.keys(errorsIn(rows)).some((kind) => kind !== 'timeout');
  if (verdict === 'pass' && quantile !== undefined && isAmongFastFailures)
    return inconclusiveBecause('failed-requests');
  const reason = summary.inconclusive?.includes('resent') === true ? 'resent' : null;
  const result: Evaluation = { verdict, found: { value, low, high }, reason };
  return summary.verdict === 'invalid' ? invalidBecause(result, summary.invalid) : result;
}

const INVERTED = { pass: 'fail', fail: 'pass', inconclusive: 'inconclusive' } as const;

/** Evaluates a limit against a single value that has no confidence interval. */
function compareWithLimit({ side, value: limit }: Limit, value: number | null): Evaluation {
  if (value === null) return { verdict: 'inconclusive', found: null, reason: 'nothing-measured' };
  const isWithin = side === 'under' ? value < limit : value > limit;
  return { verdict: isWithin ? 'pass' : 'fail', found: { value, low: null, high: null }, reason: null };
}

function evaluateRecovery(
  limit: Limit,
  plan: LoadPlan,
  rows: readonly LoadSecond[],
  faults: readonly InjectedFault[],
): Evaluation {
  if (faults.length === 0) return inconclusiveBecause('nothing-broken');
  const faultsS = faults.map(({ runMs }) => runMs / 1_000);
  const evaluateBy = (signs: DisturbanceSigns): Evaluation =>
    compareRecoveries(
      limit,
      faultsS.map((faultS) => recoveryOf(rows, basisOf(plan), faultS, faultsS, signs)),
    );
  const result = evaluateBy('errors-and-latency');
  const { invalid } = summarise(plan, rows);
  if (!exceedsLimit(result, limit)) return invalidBecause(result, invalid.filter(isStall));
  if (invalid.length === 0) return result;
  // Generator lag can look like slow recovery, but not like errors.
  const byErrors = evaluateBy('errors');
  return areCountsExact(plan, invalid) && exceedsLimit(byErrors, limit) ? byErrors : invalidBecause(result, invalid);
}

function compareRecoveries(limit: Limit, recoveries: readonly Recovery[]): Evaluation {
  const kinds = new Set(recoveries.map(({ kind }) => kind));
  if (kinds.has('redirected')) return inconclusiveBecause('redirected');
  const slowestMs = Math.max(0, ...recoveries.map((item) => ('ms' in item ? item.ms : 0)));
  // `ongoing` means that the system had not recovered when the load ended. The true recovery time is then at least the
  // measured one.
  const isOngoingPastLimit = kinds.has('ongoing') && slowestMs > limit.value;
  const result = compareWithLimit(limit, slowestMs);
  if (isOngoingPastLimit) return { ...result, found: null, reason: 'never-recovered' };
  if (kinds.has('no-baseline')) return inconclusiveBecause('measured-too-late');
  return kinds.has('ongoing') || kinds.has('too-few-seconds') ? inconclusiveBecause('ended-too-early') : result;
}

/** A period without heartbeats. It was observed for `silentMs`, and detected after `detectedMs` (null: never). */
type Silence = { detectedMs: number | null; silentMs: number };

function silenceOf(fault: InjectedFault, { faults, events, endedAtMs }: Observations): Silence {
  // Look for the detection only until the next fault on the same node. A later detection belongs to that fault.
  const laterFaults = faults.filter(
    ({ atMs, nodes }) => atMs > fault.atMs && nodes.some((node) => fault.nodes.includes(node)),
  );
  const untilMs = Math.min(...laterFaults.map(({ atMs }) => atMs));
  const eventsInPeriod = events.filter(({ atMs }) => atMs < untilMs);
  const observedMs = Math.min(untilMs, endedAtMs) - fault.atMs;
  return { detectedMs: detectionMs(fault, eventsInPeriod), silentMs: Math.min(fault.lastedMs, observedMs) };
}

/** Evaluates how long the failure detector took to notice the nodes whose heartbeats a fault stopped. */
function evaluateDetection(limit: Limit, during: TimeRange, observations: Observations): Evaluation {
  const { faults, hasDetector } = observations;
  const isInRange = (runMs: number): boolean => during === null || (runMs >= during.fromMs && runMs < during.toMs);
  const silences = faults
    .filter(({ runMs, nodes }) => nodes.length > 0 && isInRange(runMs))
    .map((fault) => silenceOf(fault, observations));
  if (silences.length === 0) return inconclusiveBecause('nothing-silenced');

  const missed = silences.filter(({ detectedMs }) => detectedMs === null);
  const slowestMs = Math.max(...silences.map(({ detectedMs }) => detectedMs ?? 0));
  if (missed.length === 0) return compareWithLimit(limit, slowestMs);
  if (!hasDetector) return inconclusiveBecause('no-detector');
  if (missed.every(({ silentMs }) => silentMs < limit.value)) return inconclusiveBecause('silence-too-short');
  return { verdict: limit.side === 'under' ? 'fail' : 'pass', found: null, reason: 'not-noticed' };
}
