/**
 * Compares the latency of two runs or sets of runs, with a bootstrap interval of the ratio and a Mann-Whitney U test.
 */
import { bucketUpperUs } from '#algorithms/histogram.ts';
import type { Random } from '#protocol/step.ts';
import type { Population } from './latency-counts.ts';
import { workloadGaps } from './load-coverage.ts';
import type { LoadRun } from './load-run.ts';
import { outageMsIn } from './load-second.ts';
import { headline, isMostlyRedirects, measured } from './load-summary.ts';

/** `better`: the second set of runs is faster. `same`: the latencies differ by less than the factor `SAME_WITHIN`. */
type Difference = 'better' | 'worse' | 'same' | 'not-enough-data';

type Comparison = {
  difference: Difference;
  quantile: number;
  /** Latency ratio (second set / first set) and its 95% confidence interval; null if it cannot be computed. */
  ratio: number | null;
  low: number | null;
  high: number | null;
  /** p-value of the rank test. */
  p: number | null;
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
};

type ComparedRun = Pick<LoadRun, 'plan' | 'seconds' | 'state' | 'summary'>;

const UNITS_MIN = 5;
const BLOCK_SECONDS = 10;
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
  options: { quantile: number; random: Random },
): Comparison {
  const [before, after] = [first.filter(isComparable), second.filter(isComparable)];
  const excluded = first.length + second.length - before.length - after.length;
  const units = Math.min(before.length, after.length) >= UNITS_MIN ? 'runs' : 'blocks';
  const split = (runs: readonly ComparedRun[]) =>
    runs.flatMap((run) => (units === 'runs' ? [wholeRun(run)] : blocks(run)));
  return { units, excluded, ...compareUnits(split(before), split(after), options) };
}

/**
 * Whether a run can be used in a comparison. Excludes runs that skipped part of their load or measured mostly
 * redirects, because they make the target look too fast. A closed loop also skips load during an outage.
 */
function isComparable({ state, summary, plan, seconds }: ComparedRun): boolean {
  if (state !== 'finished' || summary === null || summary.verdict === 'invalid' || summary.invalid.length > 0)
    return false;
  const { offered, measuredMs, coverage } = summary;
  const gaps = workloadGaps(plan, seconds, { endedEarly: null, paused: coverage?.paused === true, measuredMs });
  return offered > 0 && gaps.length === 0 && outageMsIn(measured(seconds, plan)) === 0 && !isMostlyRedirects(summary);
}

/** Like `compareRuns`, for latencies that are already split into samples (one per run or per 10 s block). */
export function compareUnits(
  first: readonly Population[],
  second: readonly Population[],
  { quantile, random }: { quantile: number; random: Random },
): Omit<Comparison, 'units' | 'excluded'> {
  const sizes = { quantile, first: first.length, second: second.length };
  const noEstimate = { ...sizes, ratio: null, low: null, high: null, p: null };
  if (Math.min(first.length, second.length) < UNITS_MIN) return { ...noEstimate, difference: 'not-enough-data' };
  const firstQuantile = pooledQuantile(first);
  const secondQuantile = pooledQuantile(second);
  const firstIndexes = first.map((_, index) => index);
  const secondIndexes = second.map((_, index) => index);
  const ratio = secondQuantile(secondIndexes, quantile) / firstQuantile(firstIndexes, quantile);
  const p = mannWhitney(
    firstIndexes.map((unit) => firstQuantile([unit], quantile)),
    secondIndexes.map((unit) => secondQuantile([unit], quantile)),
  );
  const resample = (units: readonly number[]) => units.map(() => Math.floor(random() * units.length));
  const ratios: number[] = [];
  for (let round = 0; round < BOOTSTRAP_ROUNDS; round += 1)
    ratios.push(secondQuantile(resample(secondIndexes), quantile) / firstQuantile(resample(firstIndexes), quantile));
  ratios.sort((a, b) => a - b);
  const low = ratios[Math.floor(BOOTSTRAP_ROUNDS * 0.025)] ?? NaN;
  const high = ratios[Math.ceil(BOOTSTRAP_ROUNDS * 0.975) - 1] ?? NaN;
  if (![ratio, low, high].every(Number.isFinite)) return { ...noEstimate, p, difference: 'not-enough-data' };
  return { ...sizes, ratio, low, high, p, difference: differenceOf({ low, high, p }) };
}

/**
 * Reports a difference only if the rank test (`p`) and the bootstrap interval (`low`, `high`) agree. With few samples,
 * either alone gives too many false positives.
 */
function differenceOf({ low, high, p }: { low: number; high: number; p: number }): Difference {
  if (p < P_MAX && high < 1) return 'better';
  if (p < P_MAX && low > 1) return 'worse';
  return low > 1 / SAME_WITHIN && high < SAME_WITHIN ? 'same' : 'not-enough-data';
}

/** A run as one sample: the latencies that its thresholds apply to, without the warm-up and the final drain. */
function wholeRun({ plan, seconds }: ComparedRun): Population {
  return headline(measured(seconds, plan), plan);
}

function blocks({ plan, seconds }: ComparedRun): Population[] {
  const rows = measured(seconds, plan);
  const count = Math.floor(rows.length / BLOCK_SECONDS);
  return Array.from({ length: count }, (_, index) =>
    headline(rows.slice(index * BLOCK_SECONDS, (index + 1) * BLOCK_SECONDS), plan),
  );
}

/**
 * Largest sample size per side for which the p-value is computed exactly. Above it, the normal approximation is
 * accurate enough.
 */
const EXACT_MAX = 25;

/**
 * Returns the two-sided p-value of the Mann-Whitney U test. It is exact for small samples without ties. Otherwise it
 * uses the normal approximation, corrected for ties and continuity.
 */
export function mannWhitney(first: readonly number[], second: readonly number[]): number {
  const n = first.length;
  const m = second.length;
  if (n === 0 || m === 0) return 1;
  let u = 0;
  for (const a of first) for (const b of second) u += a > b ? 1 : a === b ? 0.5 : 0;
  const all = [...first, ...second];
  const hasTies = new Set(all).size < all.length;
  const smaller = Math.min(u, n * m - u);
  return !hasTies && n <= EXACT_MAX && m <= EXACT_MAX
    ? Math.min(1, 2 * exactTail(n, m, smaller))
    : normalTail(n, m, smaller, all);
}

/**
 * Returns P(U ≤ u) exactly, by counting the orderings of the two samples that give each U (recurrence of Mann and
 * Whitney 1947).
 */
function exactTail(n: number, m: number, u: number): number {
  // ways[k] is the number of orderings with U = k. These are the coefficients of a Gaussian binomial: each round
  // multiplies the polynomial by (1 − x^(m+i)) / (1 − x^i).
  let ways = new Float64Array(n * m + 1);
  ways[0] = 1;
  for (let i = 1; i <= n; i += 1) {
    const product = new Float64Array(ways);
    for (let k = m + i; k <= n * m; k += 1) product[k] = (product[k] ?? 0) - (ways[k - m - i] ?? 0);
    for (let k = i; k <= n * m; k += 1) product[k] = (product[k] ?? 0) + (product[k - i] ?? 0);
    ways = product;
  }
  let all = 0;
  let tail = 0;
  ways.forEach((count, k) => {
    all += count;
    if (k <= u) tail += count;
  });
  return tail / all;
}

function normalTail(n: number, m: number, u: number, all: readonly number[]): number {
  const size = n + m;
  const counts = new Map<number, number>();
  for (const value of all) counts.set(value, (counts.get(value) ?? 0) + 1);
  let ties = 0;
  for (const count of counts.values()) ties += count ** 3 - count;
  const variance = ((n * m) / 12) * (size + 1 - ties / (size * (size - 1)));
  if (!(variance > 0)) return 1;
  const z = Math.max(0, (n * m) / 2 - u - 0.5) / Math.sqrt(variance);
  return Math.min(1, 2 * upperTail(z));
}

/** P(Z > z) of the standard normal, Abramowitz and Stegun 26.2.17, error below 7.5e-8. */
function upperTail(z: number): number {
  const t = 1 / (1 + 0.2316419 * z);
  const poly = t * (0.31938153 + t * (-0.356563782 + t * (1.781477937 + t * (-1.821255978 + t * 1.330274429))));
  return (Math.exp((-z * z) / 2) / Math.sqrt(2 * Math.PI)) * poly;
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
