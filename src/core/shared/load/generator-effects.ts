/**
 * Decides which results of a run survive a problem of the load generator. Lag adds a bounded delay to latencies, and an
 * error that the target returned is an error however late the request was sent.
 */
import { quantile as quantileUs } from '#algorithms/histogram.ts';
import { evaluateThreshold, FULLY_OBSERVED, type ThresholdResult } from './evaluate-threshold.ts';
import { mergeAll, type Population } from './latency-counts.ts';
import type { LoadPlan, Threshold } from './load-plan.ts';
import type { LoadSecond } from './load-second.ts';
import type { Invalidity } from './load-summary.ts';

/** Errors of the generator's own machine, which say nothing about the target. */
export const GENERATOR_ERRORS = ['no-descriptor', 'no-port', 'no-memory'] as const;

/** With more lag than this, the requests that were due during a short fault may have been sent only after it. */
const SHORT_LAG_MAX_MS = 1_000;

export const isGeneratorLag = ({ rule }: Invalidity): boolean => rule === 'lag' || rule === 'wake';
export const isStall = (reason: Invalidity): boolean => isGeneratorLag(reason) && reason.value > SHORT_LAG_MAX_MS;

/** Whether the generator's problems changed only latencies: it neither hid failures nor caused any. */
export const areCountsExact = ({ timeoutMs }: LoadPlan, invalid: readonly Invalidity[]): boolean =>
  invalid.every((reason) => isGeneratorLag(reason) && !isStall(reason) && reason.value < timeoutMs);

/** The fraction of requests that `addedDelayMs` leaves out: a tenth of those above the quantile, and at most 1 %. */
const outlierRatio = (quantile: number): number => Math.min(0.01, (1 - quantile) / 10);

/**
 * The most that the generator added to the latency at `quantile`, by sending a request late and by reading its response
 * late. An open loop's arrivals sample the generator's stalls evenly over time, so the send lag also describes how late
 * responses were read. A closed loop has only the timer's delays, of which a single one can affect every user.
 */
export function addedDelayMs({ loop }: LoadPlan, seconds: readonly LoadSecond[], quantile: number): number {
  const delayMs = (field: 'lag' | 'wake', at: number): number =>
    (quantileUs(mergeAll(seconds.map((row) => row[field])), at) ?? 0) / 1_000;
  if (loop.kind === 'closed') return delayMs('wake', 1);
  const at = 1 - outlierRatio(quantile);
  return delayMs('lag', at) + Math.max(delayMs('lag', at), delayMs('wake', at));
}

/** A run whose generator had the problems in `invalid`. `population` holds the latencies that thresholds apply to. */
export type AffectedRun = {
  plan: LoadPlan;
  seconds: readonly LoadSecond[];
  population: Population;
  offered: number;
  notSent: number;
  errors: Record<string, number>;
  invalid: readonly Invalidity[];
};

/** Whether a threshold would have had the same verdict without the generator's problems. */
export function survives({ threshold, verdict, high }: ThresholdResult, run: AffectedRun): boolean {
  if (verdict === 'fail') return failsByErrors(threshold, run) || failsByLatency(threshold, run);
  if (!areCountsExact(run.plan, run.invalid)) return false;
  if (threshold.metric === 'errors') return true;
  if (verdict === 'inconclusive') return hasTooFewRequests(threshold, run);
  // A lagging closed loop sends fewer requests, which can flatter the target by any amount.
  if (high === null || run.plan.loop.kind === 'closed') return false;
  return high + addedDelayMs(run.plan, run.seconds, threshold.quantile) < threshold.limitMs;
}

const fails = (threshold: Threshold, population: Population): boolean =>
  evaluateThreshold(threshold, population, FULLY_OBSERVED).result.verdict === 'fail';

function hasTooFewRequests(threshold: Threshold, { population }: AffectedRun): boolean {
  return evaluateThreshold(threshold, population, FULLY_OBSERVED).inconclusiveReason === 'too-few-requests';
}

/** The best case for the target: every request that it did not provably fail succeeded at once. */
function failsByErrors(threshold: Threshold, run: AffectedRun): boolean {
  const failed = failuresOfTarget(run);
  const succeeded = run.offered - failed;
  return fails(threshold, { counts: [[0, succeeded]], succeeded, failed });
}

/** The best case for the target: each response took the generator's whole delay, and the outliers took no time. */
function failsByLatency(threshold: Threshold, run: AffectedRun): boolean {
  const { plan, seconds, population, invalid } = run;
  if (threshold.metric === 'errors' || invalid.some(({ rule }) => rule === 'redirected')) return false;
  const failed = failuresOfTarget(run);
  const excused = population.failed - failed;
  const bestCase = { counts: mergeAll([population.counts, [[0, excused]]]), succeeded: population.succeeded + excused };
  // Sending and reading each have their own outliers.
  const quantile = threshold.quantile - 2 * outlierRatio(threshold.quantile);
  const limitMs = threshold.limitMs + addedDelayMs(plan, seconds, threshold.quantile);
  return fails({ ...threshold, quantile, limitMs }, { ...bestCase, failed });
}

/** Failed requests, without those that the generator may have caused. A stalled generator reads responses too late. */
function failuresOfTarget({ plan, population, notSent, errors, invalid }: AffectedRun): number {
  const mayCauseTimeouts = !areCountsExact(plan, invalid.filter(isGeneratorLag));
  const doubtfulKinds = [...GENERATOR_ERRORS, ...(mayCauseTimeouts ? ['timeout'] : [])];
  return Math.max(0, population.failed - notSent - doubtfulKinds.reduce((sum, kind) => sum + (errors[kind] ?? 0), 0));
}
