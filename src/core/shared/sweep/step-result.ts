/** What a step of a sweep, or a group of runs with one name, has measured. */
import type { ErrorBar } from '../chart/figure.ts';
import { finite } from '../load/evaluate-threshold.ts';
import { populationOf, quantileInterval, quantileMs } from '../load/latency-counts.ts';
import type { LoadRun } from '../load/load-run.ts';
import { total } from '../load/load-second.ts';
import { wholeSeconds } from '../load/load-series.ts';
import { headline, measured } from '../load/load-summary.ts';

/** `value` is null if it is unknown, or if a percentile falls among the failed requests. */
export type Estimate = ErrorBar & { value: number | null };

export type StepResult = {
  name: string;
  runs: readonly LoadRun[];
  /** Successful responses per second. */
  throughput: Estimate;
  p95Ms: Estimate;
  /** The throughput relative to the first step's. */
  speedUp: Estimate;
  /** `sent` includes the warm-up. */
  requests: { sent: number; succeeded: number; failed: number };
};

const UNKNOWN: Estimate = { value: null, low: null, high: null };
/** Neighbouring seconds share a queue, so a run is cut into this many batches, whose means count as independent. */
const BATCHES = 5;
/** The 97.5 % quantile of Student's t, for 1 to 9 degrees of freedom. For more, the last is on the safe side. */
const T_975 = [12.71, 4.3, 3.18, 2.78, 2.57, 2.45, 2.36, 2.31, 2.26];

const meanOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;

/** Responses count when they arrive. By their due time, an overloaded target would seem to keep up. */
function batchRates({ seconds, plan }: LoadRun): number[] {
  const rows = measured(seconds, plan);
  const sending = wholeSeconds(rows.slice(0, rows.findLastIndex(({ offered }) => offered > 0) + 1));
  const batches = Map.groupBy(sending, (_, at) => Math.floor((at * BATCHES) / sending.length));
  return [...batches.values()].map((batch) => (1_000 * total(batch, 'ok')) / Math.max(1, total(batch, 'watchedMs')));
}

function throughputOf(runs: readonly LoadRun[]): Estimate {
  const byRun = runs.map(batchRates).filter((rates) => rates.length > 0);
  // Runs differ by more than the batches of one.
  const samples = byRun.length > 1 ? byRun.map(meanOf) : byRun.flat();
  if (samples.length === 0) return UNKNOWN;
  const value = meanOf(samples);
  if (samples.length === 1) return { ...UNKNOWN, value };
  const error = Math.sqrt(meanOf(samples.map((sample) => (sample - value) ** 2)) / (samples.length - 1));
  const half = (T_975[Math.min(samples.length - 1, T_975.length) - 1] ?? 0) * error;
  return { value, low: Math.max(0, value - half), high: value + half };
}

/** The relative errors of independent estimates add in quadrature. */
export function ratioOf(estimate: Estimate, base: Estimate): Estimate {
  if (estimate.value === null || !base.value) return UNKNOWN;
  const value = estimate.value / base.value;
  if (estimate.high === null || base.high === null) return { ...UNKNOWN, value };
  const half = Math.hypot(estimate.high - estimate.value, value * (base.high - base.value)) / base.value;
  return { value, low: Math.max(0, value - half), high: value + half };
}

export function stepResults(groups: readonly { name: string; runs: readonly LoadRun[] }[]): StepResult[] {
  const base = throughputOf(groups[0]?.runs ?? []);
  return groups.map(({ name, runs }, at) => {
    const parts = runs.map(({ seconds, plan }) => headline(measured(seconds, plan), plan));
    const failed = parts.reduce((sum, part) => sum + part.failed, 0);
    const population = populationOf(
      parts.map(({ counts }) => counts),
      failed,
    );
    const interval = quantileInterval(population, 0.95);
    const throughput = throughputOf(runs);
    const p95Ms = finite(quantileMs(population, 0.95));
    return {
      name,
      runs,
      throughput,
      p95Ms:
        p95Ms === null
          ? UNKNOWN
          : { value: p95Ms, low: finite(interval?.low ?? null), high: finite(interval?.high ?? null) },
      speedUp: at === 0 && base.value ? { value: 1, low: 1, high: 1 } : ratioOf(throughput, base),
      requests: {
        sent: total(
          runs.flatMap(({ seconds }) => seconds),
          'sent',
        ),
        succeeded: population.succeeded,
        failed,
      },
    };
  });
}
