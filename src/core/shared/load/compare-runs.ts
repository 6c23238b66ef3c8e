/**
 * Compares the latency of two runs or sets of runs, with a bootstrap interval of the ratio and a Mann-Whitney U test.
 * If those find no difference over the whole length of the runs, looks for one in a period of them.
 */
import { bucketUpperUs } from '#algorithms/histogram.ts';
import type { Random } from '#protocol/step.ts';
import { addedDelayMs, areCountsExact } from './generator-effects.ts';
import { populationOf, quantileMs, type Interval, type Population } from './latency-counts.ts';
import { workloadGaps } from './load-coverage.ts';
import type { LoadRun } from './load-run.ts';
import { outageMsIn, type LoadSecond } from './load-second.ts';
import { generatorShortfalls, headline, isMostlyRedirects, measured } from './load-summary.ts';
import { mannWhitney } from './mann-whitney.ts';
import { slowestPeriod, type BlockLatency } from './slow-period.ts';

/** `better`: the second set of runs is faster. `same`: the latencies differ by less than the factor `SAME_WITHIN`. */
type Difference = 'better' | 'worse' | 'same' | 'not-enough-data';

export type Comparison = {
  difference: Difference;
  quantile: number;
  /** Latency ratio (second set / first set) and its 95% confidence interval; null if it cannot be computed. */
  ratio: number | null;
  low: number | null;
  high: number | null;
  /** p-value of the rank test. */
  p: number | null;
  /** Whether the quantile of each set falls among its failed requests, so that there is no ratio. */
  isAmongFailed: { first: boolean; second: boolean };
  /** Whether the load generator's lag could explain what would otherwise be the result. */
  isWithinLag: boolean;
  /** Set if the difference lies in this period of the slower set, in seconds of run time. */
  period: { fromS: number; toS: number; p: number } | null;
  /**
   * What counts as one sample: a whole run, or a 10 s block of a run. Blocks can show only that these particular runs
   * differ. To show that two systems differ, run each several times, taking turns.
   */
  units: 'runs' | 'blocks';
  /** The numbers of samples (runs or blocks) in the first and second set. */
  first: number;
  second: number;
  /** Number of runs that were left out because they are invalid or incomplete. */
  excluded: number;
  /** Whether the runs differ in their load or its length, which may be the whole cause of a difference. */
  isUnlike: boolean;
};

type ComparedRun = Pick<LoadRun, 'plan' | 'seconds' | 'state' | 'summary'>;

export const UNITS_MIN = 5;
export const BLOCK_SECONDS = 10;
const BOOTSTRAP_ROUNDS = 2_000;
const SAME_WITHIN = 1.1;
const P_MAX = 0.05;

/**
 * Compares the second set of runs with the first at a quantile. With at least five runs per side, each run is one
 * sample. Otherwise each 10 s block is one sample; single seconds are not used because they are autocorrelated.
 */
export function compareRuns(
  first: readonly ComparedRun[],
  second: readonly ComparedRun[],
  { quantile, random }: { quantile: number; random: Random },
): Comparison {
  const [before, after] = [first.filter(isComparable), second.filter(isComparable)];
  const excluded = first.length + second.length - before.length - after.length;
  const units = Math.min(before.length, after.length) >= UNITS_MIN ? 'runs' : 'blocks';
  const split = (runs: readonly ComparedRun[]): Population[] =>
    runs
      .flatMap((run) => (units === 'runs' ? [rowsOf(run)] : blocksOf(run)).map((rows) => headline(rows, run.plan)))
      .filter(({ succeeded, failed }) => succeeded + failed > 0);
  const failedMs = Math.max(0, ...[...before, ...after].map(({ plan }) => plan.timeoutMs));
  const delayMs = { first: delayMsOf(before, quantile), second: delayMsOf(after, quantile) };
  // Neighbouring blocks share a queue, so their interval is too narrow. It must also clear the range of `same`.
  const factorMin = units === 'blocks' ? SAME_WITHIN : 1;
  const overall = compareUnits(split(before), split(after), { quantile, random, failedMs, delayMs, factorMin });
  const isUnlike =
    new Set([...before, ...after].map(({ plan }) => JSON.stringify([plan.loop, plan.durationMs]))).size > 1;
  const comparison: Comparison = { ...overall, units, excluded, isUnlike, period: null };
  // A period counts only if it shows in the quantile of the whole run.
  const slower = slowerSetOf(overall);
  if (units === 'runs' || isUnlike || overall.difference !== 'not-enough-data' || slower === null) return comparison;
  const [slow, fast] = slower === 'second' ? [after, before] : [before, after];
  const period = periodOf(timeline(slow, quantile, failedMs), timeline(fast, quantile, failedMs));
  if (period === null) return comparison;
  return { ...comparison, difference: slower === 'second' ? 'worse' : 'better', isWithinLag: false, period };
}

function slowerSetOf({ ratio, isAmongFailed }: Overall): 'first' | 'second' | null {
  if (isAmongFailed.first !== isAmongFailed.second) return isAmongFailed.first ? 'first' : 'second';
  if (ratio === null) return null;
  if (ratio > SAME_WITHIN) return 'second';
  return ratio < 1 / SAME_WITHIN ? 'first' : null;
}

type TimedBlock = BlockLatency & { fromS: number };

function periodOf(slow: readonly TimedBlock[], fast: readonly TimedBlock[]): Comparison['period'] {
  const period = slowestPeriod(slow, fast);
  if (period === null || period.p >= P_MAX) return null;
  const [start, end] = [slow[period.from]?.fromS ?? 0, slow[period.to - 1]?.fromS ?? 0];
  return { fromS: start, toS: end + BLOCK_SECONDS, p: period.p };
}

/** A set's blocks in time order. Blocks that several runs have at the same time are merged; empty ones are left out. */
function timeline(runs: readonly ComparedRun[], quantile: number, failedMs: number): TimedBlock[] {
  const blocks = runs.flatMap((run) => blocksOf(run).map((rows, index) => ({ plan: run.plan, rows, index })));
  return [...Map.groupBy(blocks, ({ index }) => index)].flatMap(([index, parts]) => {
    const populations = parts.map(({ rows, plan }) => headline(rows, plan));
    const failed = populations.reduce((sum, population) => sum + population.failed, 0);
    const histograms = populations.map(({ counts }) => counts);
    const ms = quantileMs(populationOf(histograms, failed), quantile);
    const delayMs = Math.max(...parts.map(({ rows, plan }) => addedDelayMs(plan, rows, quantile)));
    return ms === null ? [] : [{ fromS: index * BLOCK_SECONDS, ms: Math.min(ms, failedMs), delayMs }];
  });
}

/** The most that a lagging generator added to the latency of any of the runs; 0 if none lagged. */
function delayMsOf(runs: readonly ComparedRun[], quantile: number): number {
  const lagging = runs.filter((run) => generatorShortfalls({ ...run.plan, thresholds: [] }, rowsOf(run)).length > 0);
  return Math.max(0, ...lagging.map((run) => addedDelayMs(run.plan, rowsOf(run), quantile)));
}

/**
 * Whether a run can be used in a comparison. Excludes runs that skipped part of their load or measured mostly
 * redirects, because they make the target look too fast. A closed loop also skips load during an outage.
 */
function isComparable({ state, summary, plan, seconds }: ComparedRun): boolean {
  if (state !== 'finished' || summary === null || !areCountsExact(plan, summary.invalid)) return false;
  const { offered, measuredMs, coverage } = summary;
  const gaps = workloadGaps(plan, seconds, { paused: false, ...coverage, endedEarly: null, measuredMs });
  return offered > 0 && gaps.length === 0 && outageMsIn(measured(seconds, plan)) === 0 && !isMostlyRedirects(summary);
}

type Overall = Omit<Comparison, 'units' | 'excluded' | 'isUnlike' | 'period'>;

const NO_ESTIMATE = { ratio: null, low: null, high: null, p: null };

type UnitOptions = {
  quantile: number;
  random: Random;
  /** The latency at which a failed request ranks: no successful one is slower. */
  failedMs: number;
  /** The most that the load generator added to the latencies of each set. */
  delayMs: { first: number; second: number };
  /** The factor by which the sets must at least differ. */
  factorMin: number;
};

/** Compares latencies that are already split into samples (one per run or per 10 s block). */
export function compareUnits(
  first: readonly Population[],
  second: readonly Population[],
  { quantile, random, failedMs, delayMs, factorMin }: UnitOptions,
): Overall {
  const undecided: Overall = {
    ...NO_ESTIMATE,
    quantile,
    first: first.length,
    second: second.length,
    difference: 'not-enough-data',
    isAmongFailed: { first: false, second: false },
    isWithinLag: false,
  };
  if (Math.min(first.length, second.length) < UNITS_MIN) return undecided;
  const [before, after] = [sampleOf(first, quantile, failedMs, random), sampleOf(second, quantile, failedMs, random)];
  const p = mannWhitney(before.unitsMs, after.unitsMs);
  const ratios = Float64Array.from({ length: BOOTSTRAP_ROUNDS }, () => after.resampleMs() / before.resampleMs()).sort();
  const low = ratios[Math.floor(BOOTSTRAP_ROUNDS * 0.025)] ?? NaN;
  const high = ratios[Math.ceil(BOOTSTRAP_ROUNDS * 0.975) - 1] ?? NaN;
  const isAmongFailed = { first: before.ms >= failedMs, second: after.ms >= failedMs };
  const ratio = after.ms / before.ms;
  if ((isAmongFailed.first && isAmongFailed.second) || ![ratio, low, high].every(Number.isFinite))
    return { ...undecided, isAmongFailed };
  // Widen the interval by what each set's latency may owe to the generator.
  const widened = {
    low: low * (1 - delayMs.second / after.ms),
    high: high / Math.max(0, 1 - delayMs.first / before.ms),
  };
  const difference = differenceOf(widened, p, factorMin);
  const isWithinLag = difference === 'not-enough-data' && differenceOf({ low, high }, p, factorMin) !== difference;
  const hasRatio = !isAmongFailed.first && !isAmongFailed.second;
  return { ...undecided, ...(hasRatio && { ratio, low, high }), p, difference, isAmongFailed, isWithinLag };
}

/** A set's latency at a quantile: of all its samples together, of each, and of a random draw with replacement. */
function sampleOf(units: readonly Population[], quantile: number, failedMs: number, random: Random) {
  const pooled = pooledQuantile(units);
  const msOf = (chosen: readonly number[]): number => Math.min(failedMs, pooled(chosen, quantile));
  const indexes = [...units.keys()];
  return {
    ms: msOf(indexes),
    unitsMs: indexes.map((unit) => msOf([unit])),
    resampleMs: () => msOf(indexes.map(() => Math.floor(random() * units.length))),
  };
}

/**
 * Reports a difference only if the rank test (`p`) and the bootstrap interval (`low`, `high`) agree. With few samples,
 * either alone gives too many false positives.
 */
function differenceOf({ low, high }: Interval, p: number, factorMin: number): Difference {
  if (p < P_MAX && high < 1 / factorMin) return 'better';
  if (p < P_MAX && low > factorMin) return 'worse';
  return low > 1 / SAME_WITHIN && high < SAME_WITHIN ? 'same' : 'not-enough-data';
}

/** A run's seconds without the warm-up and the final drain. */
const rowsOf = ({ plan, seconds }: ComparedRun): LoadSecond[] => measured(seconds, plan);

function blocksOf(run: ComparedRun): LoadSecond[][] {
  const rows = rowsOf(run);
  const length = Math.floor(rows.length / BLOCK_SECONDS);
  return Array.from({ length }, (_, index) => rows.slice(index * BLOCK_SECONDS, (index + 1) * BLOCK_SECONDS));
}

/**
 * Merges the samples at the indexes `chosen`, which may repeat, and returns their `q`-quantile in ms. Returns Infinity
 * if the quantile falls among the failed requests.
 */
type PooledQuantile = (chosen: readonly number[], q: number) => number;

/** Precomputes cumulative counts over a common set of buckets, so that a pooled quantile takes one binary search. */
function pooledQuantile(units: readonly Population[]): PooledQuantile {
  const buckets = [...new Set(units.flatMap((unit) => unit.counts.map(([bucket]) => bucket)))].sort((a, b) => a - b);
  const positions = new Map(buckets.map((bucket, position) => [bucket, position]));
  const cumulative = units.map((unit) => {
    const sums = new Float64Array(buckets.length);
    for (const [bucket, count] of unit.counts) sums[positions.get(bucket) ?? 0] = count;
    for (let position = 1; position < sums.length; position += 1)
      sums[position] = (sums[position] ?? 0) + (sums[position - 1] ?? 0);
    return sums;
  });
  const countUpTo = (chosen: readonly number[], position: number): number =>
    chosen.reduce((sum, unit) => sum + (cumulative[unit]?.[position] ?? 0), 0);
  return (chosen, q) => {
    const all = chosen.reduce((sum, index) => {
      const unit = units[index];
      return unit === undefined ? sum : sum + unit.succeeded + unit.failed;
    }, 0);
    const rank = Math.max(1, Math.ceil(q * all));
    let low = 0;
    let high = buckets.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (countUpTo(chosen, middle) >= rank) high = middle;
      else low = middle + 1;
    }
    const bucket = buckets[low];
    return bucket === undefined ? Infinity : bucketUpperUs(bucket) / 1_000;
  };
}
