/** Latency histograms and their statistics. Failed requests have no latency; they rank above all successful ones. */
import { bucketOf, bucketUpperUs, type Buckets } from '#algorithms/histogram.ts';

/** Upper bound for bucket indexes (histogram.ts caps durations at 2³⁶ µs). */
export const BUCKET_COUNT = 3_840;

export type Counts = [bucket: number, count: number][];

/**
 * A set of requests: the latency histogram of the successful ones (sorted by bucket), their number (`succeeded`), and
 * the number of failures.
 */
export type Population = { counts: Buckets; succeeded: number; failed: number };

/** The smallest value in µs that falls into `bucket`. */
const bucketLowerUs = (bucket: number): number => (bucket === 0 ? 0 : bucketUpperUs(bucket - 1) + 1);

/**
 * Only (bucket, count) pairs with a count up to this value are deduplicated. Pairs with larger counts rarely repeat.
 */
const SHARED_COUNT_MAX = 100;

/**
 * Returns a function that interns equal (bucket, count) pairs in place. These pairs take most of a long run's memory.
 * Interning reduces the memory of a 24-hour run to one eighth.
 */
export function createPairInterner(): (counts: Counts) => Counts {
  const interned = new Map<number, Counts[0]>();
  return (counts) => {
    for (const [at, pair] of counts.entries()) {
      const [bucket, count] = pair;
      if (count > SHARED_COUNT_MAX) continue;
      const key = count * BUCKET_COUNT + bucket;
      const shared = interned.get(key) ?? pair;
      interned.set(key, shared);
      counts[at] = shared;
    }
    return counts;
  };
}

/** Reused, because allocating it takes longer than most merges. */
const sums = new Float64Array(BUCKET_COUNT);

/** Merges histograms into one, sorted by bucket. */
export function mergeAll(histograms: readonly Buckets[]): Counts {
  sums.fill(0);
  for (const buckets of histograms) for (const [bucket, count] of buckets) sums[bucket] = (sums[bucket] ?? 0) + count;
  return sparse(sums);
}

/** A dense histogram as sparse counts, sorted by bucket. */
export function sparse(dense: ArrayLike<number>): Counts {
  const counts: Counts = [];
  for (let bucket = 0; bucket < dense.length; bucket += 1) {
    const count = dense[bucket];
    if (count !== undefined && count > 0) counts.push([bucket, count]);
  }
  return counts;
}

export function populationOf(histograms: readonly Buckets[], failed = 0): Population {
  const [first] = histograms;
  const isSorted = (buckets: Buckets) =>
    buckets.every(([bucket], at) => at === 0 || bucket > (buckets[at - 1]?.[0] ?? 0));
  const counts = first !== undefined && histograms.length === 1 && isSorted(first) ? first : mergeAll(histograms);
  return { counts, succeeded: counts.reduce((sum, [, count]) => sum + count, 0), failed };
}

/**
 * Returns the bounds, in ms, of the bucket that holds the `rank`-th fastest request (1 is the fastest). Returns null if
 * `rank` exceeds the number of successful requests.
 */
function atRank({ counts, succeeded }: Population, rank: number): { lowMs: number; highMs: number } | null {
  if (rank > succeeded) return null;
  let seen = 0;
  for (const [bucket, count] of counts) {
    seen += count;
    if (seen >= rank) return { lowMs: bucketLowerUs(bucket) / 1_000, highMs: bucketUpperUs(bucket) / 1_000 };
  }
  return null;
}

/** The `q`-quantile in ms over all requests. Infinity if it falls among the failures; null if there are no requests. */
export function quantileMs(population: Population, q: number): number | null {
  const total = population.succeeded + population.failed;
  if (total === 0) return null;
  return atRank(population, Math.min(total, Math.max(1, Math.ceil(q * total))))?.highMs ?? Infinity;
}

/** The standard normal quantile for a two-sided 95 % interval. */
const Z_95 = 1.959964;

export type Interval = { low: number; high: number };

/**
 * Returns the 95 % confidence interval of the `q`-quantile, in ms; null if there are no requests. Its ends are the
 * latencies at the ranks n·q ± 1.96·√(n·q·(1−q)), which assumes nothing about the distribution. An end whose rank lies
 * outside the data is 0 or Infinity.
 */
export function quantileInterval(population: Population, q: number): Interval | null {
  const total = population.succeeded + population.failed;
  if (total === 0) return null;
  const spread = Z_95 * Math.sqrt(total * q * (1 - q));
  const lowRank = Math.floor(total * q - spread);
  const highRank = Math.ceil(total * q + spread) + 1;
  const low = lowRank < 1 ? 0 : (atRank(population, lowRank)?.lowMs ?? Infinity);
  const high = highRank > total ? Infinity : (atRank(population, highRank)?.highMs ?? Infinity);
  return { low, high };
}

/** 95% Wilson score interval of a proportion; null if `total` is 0. */
export function wilsonInterval(hits: number, total: number): Interval | null {
  if (total === 0) return null;
  const ratio = hits / total;
  const z2 = Z_95 * Z_95;
  const middle = (ratio + z2 / (2 * total)) / (1 + z2 / total);
  const half = (Z_95 / (1 + z2 / total)) * Math.sqrt((ratio * (1 - ratio)) / total + z2 / (4 * total * total));
  return { low: hits === 0 ? 0 : Math.max(0, middle - half), high: hits === total ? 1 : Math.min(1, middle + half) };
}

/**
 * Applies HdrHistogram's correction for coordinated omission. `intervalUs` is the expected time between requests. A
 * slower request delays the following ones, so the function adds estimates for them. For example, with a 10 ms
 * interval, a latency of 30 ms adds 20 ms and 10 ms. The result is shown next to the measured open-loop latency.
 */
export function corrected(counts: Buckets, intervalUs: number): Counts {
  const dense = new Float64Array(BUCKET_COUNT);
  const add = (valueUs: number, count: number): void => {
    const bucket = bucketOf(valueUs);
    dense[bucket] = (dense[bucket] ?? 0) + count;
  };
  for (const [bucket, count] of counts) {
    const valueUs = bucketUpperUs(bucket);
    add(valueUs, count);
    if (!(intervalUs > 0)) continue;
    for (let missedUs = valueUs - intervalUs; missedUs >= intervalUs; missedUs -= intervalUs) add(missedUs, count);
  }
  return sparse(dense);
}
