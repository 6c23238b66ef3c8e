/**
 * Decides which results of a run survive a problem of the load generator. Lag distorts latencies, but an error that the
 * target returned is an error however late the request was sent.
 */
import { evaluateThreshold, FULLY_OBSERVED, type ThresholdResult } from './evaluate-threshold.ts';
import type { LoadPlan } from './load-plan.ts';
import type { Invalidity, LoadSummary } from './load-summary.ts';

/** Errors of the generator's own machine, which say nothing about the target. */
export const GENERATOR_ERRORS = ['no-descriptor', 'no-port', 'no-memory'] as const;

/** With more lag than this, the requests that were due during a short fault may have been sent only after it. */
const SHORT_LAG_MAX_MS = 1_000;

export const isGeneratorLag = ({ rule }: Invalidity): boolean => rule === 'lag' || rule === 'wake';
export const isStall = (reason: Invalidity): boolean => isGeneratorLag(reason) && reason.value > SHORT_LAG_MAX_MS;

/** Whether the generator's problems changed only latencies: it neither hid failures nor caused any. */
export const areCountsExact = ({ timeoutMs }: LoadPlan, invalid: readonly Invalidity[]): boolean =>
  invalid.every((reason) => isGeneratorLag(reason) && !isStall(reason) && reason.value < timeoutMs);

type Counted = Pick<LoadSummary, 'offered' | 'failed' | 'notSent' | 'errors' | 'invalid'>;

/** Whether a threshold's verdict follows from the error count alone, and so holds despite `invalid`. */
export function followsFromCounts(plan: LoadPlan, { threshold, verdict }: ThresholdResult, run: Counted): boolean {
  if (verdict !== 'fail') return threshold.metric === 'errors' && areCountsExact(plan, run.invalid);
  // The best case for the target: every request that it did not provably fail succeeded at once.
  const failed = failuresOfTarget(plan, run);
  const succeeded = run.offered - failed;
  const bestCase = evaluateThreshold(threshold, { counts: [[0, succeeded]], succeeded, failed }, FULLY_OBSERVED);
  return bestCase.result.verdict === 'fail';
}

/** Failed requests, without those that the generator may have caused. A stalled generator reads responses too late. */
function failuresOfTarget(plan: LoadPlan, { failed, notSent, errors, invalid }: Counted): number {
  const mayCauseTimeouts = !areCountsExact(plan, invalid.filter(isGeneratorLag));
  const doubtfulKinds = [...GENERATOR_ERRORS, ...(mayCauseTimeouts ? ['timeout'] : [])];
  return Math.max(0, failed - notSent - doubtfulKinds.reduce((sum, kind) => sum + (errors[kind] ?? 0), 0));
}
