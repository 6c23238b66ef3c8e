/** Evaluates one threshold against the latencies and failures of a run. */
import { quantileInterval, quantileMs, wilsonInterval, type Interval, type Population } from './latency-counts.ts';
import type { Threshold } from './load-plan.ts';

/**
 * The result for one threshold: the measured `value` and its 95% confidence interval, in ms or as a ratio. A number is
 * null if it is unbounded or if the percentile falls among the failed requests.
 */
export type ThresholdResult = {
  threshold: Threshold;
  value: number | null;
  low: number | null;
  high: number | null;
  verdict: 'pass' | 'fail' | 'inconclusive';
};

/**
 * Outcomes that a run could not observe. A threshold passes only if it also holds when all of them are assumed to be
 * the worst case.
 */
export type Unobserved = {
  /** Requests that were still in flight when the run ended. */
  unanswered: number;
  /** Number of redirect responses. Redirects are not followed, so the page behind them was not measured. */
  redirects: number;
  /** Fraction of the time in which a closed loop got no successful response, and so sent almost nothing. */
  outageRatio: number;
  /** Requests that succeeded only on a second connection. The target may have dropped them, or closed an idle one. */
  resent: number;
};

export const FULLY_OBSERVED: Unobserved = { unanswered: 0, redirects: 0, outageRatio: 0, resent: 0 };

/**
 * Why a threshold neither passed nor failed. `too-few-requests`: even the best results could not pass.
 * `near-threshold`: the confidence interval contains the limit. The others name the `Unobserved` outcome that
 * prevents a pass.
 */
export type ThresholdInconclusiveReason =
  | 'too-few-requests'
  | 'near-threshold'
  | 'unanswered'
  | 'redirects'
  | 'resent'
  | 'outage';

export const finite = (value: number | null): number | null =>
  value === null || !Number.isFinite(value) ? null : value;

/**
 * A threshold passes if the whole confidence interval is below its limit, and fails if the whole interval is above it.
 * An error limit of 0 is about this run's requests, not about a rate, so it needs no interval.
 */
export function evaluateThreshold(
  threshold: Threshold,
  population: Population,
  { unanswered, redirects, outageRatio, resent }: Unobserved,
): { result: ThresholdResult; inconclusiveReason: ThresholdInconclusiveReason | null } {
  const completed = population.succeeded + population.failed;
  const due = completed + unanswered;
  const isLatency = threshold.metric === 'latency';
  const limit = isLatency ? threshold.limitMs : threshold.limitShare;
  // The fraction of requests that may fail without breaking the threshold: 0.05 for a limit on p95.
  const toleratedRatio = isLatency ? 1 - threshold.quantile : threshold.limitShare;
  const intervalOf = (requests: Population): Interval | null =>
    isLatency ? quantileInterval(requests, threshold.quantile) : wilsonInterval(requests.failed, due);
  // Use NaN if there is no confidence interval, so that both comparisons with the limit are false.
  const highOf = (requests: Population): number => intervalOf(requests)?.high ?? NaN;
  const allowsNoFailure = limit === 0;
  const passes = (requests: Population): boolean =>
    allowsNoFailure ? due > 0 && requests.failed === 0 : highOf(requests) < limit;
  // The worst case counts every unanswered request as failed.
  const worstCase = { ...population, failed: population.failed + unanswered };
  const low = intervalOf(population)?.low ?? NaN;
  const high = highOf(worstCase);

  /** Returns what prevents a pass; null if the threshold passes. */
  const findInconclusiveReason = (): ThresholdInconclusiveReason | null => {
    if (passes(worstCase)) {
      const withRedirectsFailed = failFastest(worstCase, redirects);
      if (!passes(withRedirectsFailed)) return 'redirects';
      // The latency of a resent request already includes its first attempt.
      if (!isLatency && !passes(failFastest(withRedirectsFailed, resent))) return 'resent';
      return outageRatio > toleratedRatio ? 'outage' : null;
    }
    if (passes(population)) return 'unanswered';
    // Check whether even a perfect run of this size could pass: no failures, and the lowest possible latency.
    const bestCase: Population = { counts: [[0, due]], succeeded: due, failed: 0 };
    return passes(bestCase) ? 'near-threshold' : 'too-few-requests';
  };
  const hasFailed = allowsNoFailure ? population.failed > 0 : low > limit;
  const inconclusiveReason = hasFailed ? null : findInconclusiveReason();
  const errorRatio = completed === 0 ? null : population.failed / completed;
  const value = isLatency ? quantileMs(population, threshold.quantile) : errorRatio;
  const verdictUnlessFailed = inconclusiveReason === null ? 'pass' : 'inconclusive';
  const verdict = hasFailed ? 'fail' : verdictUnlessFailed;
  return {
    result: { threshold, value: finite(value), low: finite(low), high: finite(high), verdict },
    inconclusiveReason,
  };
}

/**
 * Reclassifies the `count` fastest responses as failures. Used for redirects: their latencies are unknown, so the worst
 * case is assumed.
 */
function failFastest({ counts, succeeded, failed }: Population, count: number): Population {
  const moved = Math.min(count, succeeded);
  let toRemove = moved;
  const remainingCounts = counts.map(([bucket, inBucket]): [number, number] => {
    const taken = Math.min(toRemove, inBucket);
    toRemove -= taken;
    return [bucket, inBucket - taken];
  });
  return { counts: remainingCounts, succeeded: succeeded - moved, failed: failed + moved };
}
