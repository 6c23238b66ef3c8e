/**
 * The autoscaler's sliding window over the last minute: arrivals, service times and client latencies. Values are summed
 * per time slot, so a request costs only a few additions.
 */
import type { ServiceShape } from '../../algorithms/erlang.ts';
import { Ring } from '../balancing/ring.ts';

/** Lower bound of the duration histogram. The histogram has 16 buckets per doubling, so each is 4.4 % wide. */
const LOWEST_MS = 0.05;
const PER_OCTAVE = 16;
const BUCKETS = 352;

const ARRIVAL_SLOT_MS = 100;
const ARRIVAL_SLOTS = 600;
const SERVICE_SPAN_S = 30;
const RESPONSE_SPAN_S = 10;

/**
 * The newest service times are of another mix of tasks if their mean differs from the earlier ones' by this factor more
 * than CPU contention could explain.
 */
const MIX_FACTOR = 3;
const MIX_SIGMAS = 3;
const MIX_COUNT_MIN = 10;
const MIX_SPAN_MS = 2_000;

/** Columns of the `#services` ring. */
const COUNT = 0;
const SUM = 1;
const SQUARES = 2;
const CONCURRENCY = 3;

/** Sums over tasks: of 1, the service time, its square, and the number of tasks that ran at once. */
export type ServiceSums = { count: number; sum: number; squares: number; concurrency: number };

export type Mean = { count: number; meanMs: number; cv2: number; concurrency: number };

/** Computes the mean service time, its squared coefficient of variation (`cv2`) and the mean concurrency. */
export function meanOf({ count, sum, squares, concurrency }: ServiceSums): Mean {
  if (sum === 0) return { count, meanMs: 0, cv2: 0, concurrency: 0 };
  const meanMs = sum / count;
  const cv2 = Math.max(0, squares / count - meanMs * meanMs) / (meanMs * meanMs);
  return { count, meanMs, cv2, concurrency: concurrency / count };
}

/** Standard error of the mean. */
export const standardError = ({ meanMs, cv2, count }: Mean): number => meanMs * Math.sqrt(cv2 / count);

export class LoadWindow {
  /** Arrivals and service times from before this time are ignored. */
  #sinceMs: number;
  readonly #arrivals = new Ring(ARRIVAL_SLOT_MS, ARRIVAL_SLOTS);
  readonly #services = new Ring(1_000, SERVICE_SPAN_S, 4);
  readonly #serviceBuckets = new Ring(1_000, SERVICE_SPAN_S, BUCKETS);
  readonly #responseBuckets = new Ring(1_000, RESPONSE_SPAN_S, BUCKETS);

  constructor(sinceMs: number) {
    this.#sinceMs = sinceMs;
  }

  arrived(nowMs: number): void {
    this.#arrivals.add(nowMs, 0, 1);
  }

  served(nowMs: number, tookMs: number, concurrency: number): void {
    this.#services.add(nowMs, CONCURRENCY, concurrency);
    this.#services.add(nowMs, COUNT, 1);
    this.#services.add(nowMs, SUM, tookMs);
    this.#services.add(nowMs, SQUARES, tookMs * tookMs);
    this.#serviceBuckets.add(nowMs, bucketOf(tookMs), 1);
  }

  responded(nowMs: number, tookMs: number): void {
    this.#responseBuckets.add(nowMs, bucketOf(tookMs), 1);
  }

  /**
   * Forgets the earlier arrivals and service times if the mix of tasks has changed. Otherwise many short tasks would
   * hide the long ones that follow, and their rate would be multiplied by the wrong service time.
   */
  followMix(nowMs: number): void {
    const all = this.#sums(nowMs, SERVICE_SPAN_S * 1_000);
    const newest = this.#sums(nowMs, MIX_SPAN_MS);
    const recent = meanOf(newest);
    const earlier = meanOf({
      count: all.count - newest.count,
      sum: all.sum - newest.sum,
      squares: all.squares - newest.squares,
      concurrency: all.concurrency - newest.concurrency,
    });
    if (Math.min(recent.count, earlier.count) < MIX_COUNT_MIN) return;
    const [short, long] = recent.meanMs < earlier.meanMs ? [recent, earlier] : [earlier, recent];
    const marginMs = MIX_SIGMAS * Math.hypot(standardError(recent), standardError(earlier));
    const factor = MIX_FACTOR * Math.max(1, long.concurrency / short.concurrency);
    if (long.meanMs > factor * short.meanMs && long.meanMs - short.meanMs > marginMs)
      this.#sinceMs = (Math.floor(nowMs / 1_000) + 1) * 1_000 - MIX_SPAN_MS;
  }

  /** Returns arrivals per second over the span, or over the time of the current mix if that is shorter. */
  rate(nowMs: number, spanMs: number): number {
    const coveredMs = Math.max(1_000, Math.min(spanMs, nowMs - this.#sinceMs));
    return (this.#arrivals.sum(nowMs, coveredMs) * 1_000) / coveredMs;
  }

  /** Returns the count, mean and variability of the service times in the last `spanMs` (at most 30 s). */
  service(nowMs: number, spanMs: number): Mean {
    return meanOf(this.#sums(nowMs, spanMs));
  }

  /** Shape of the distribution of service times in the last 30 s. */
  shape(nowMs: number): ServiceShape {
    const { count, meanMs, cv2 } = this.service(nowMs, SERVICE_SPAN_S * 1_000);
    // Each part is a service time in ms and the fraction of tasks that took about that long.
    const parts: [number, number][] = [];
    this.#serviceBuckets.sums(nowMs, this.#ofMix(nowMs, SERVICE_SPAN_S * 1_000)).forEach((bucketCount, bucket) => {
      if (bucketCount > 0) parts.push([middleMs(bucket), bucketCount / count]);
    });
    return { meanMs: Math.max(meanMs, LOWEST_MS), cv2, parts };
  }

  /** p95 client latency over the last `spanMs` (at most 10 s). Null if there were no responses. */
  p95Ms(nowMs: number, spanMs: number): number | null {
    const sums = this.#responseBuckets.sums(nowMs, spanMs);
    let total = 0;
    for (const count of sums) total += count;
    if (total === 0) return null;
    let cumulative = 0;
    return middleMs(sums.findIndex((count) => (cumulative += count) >= total * 0.95));
  }

  #sums(nowMs: number, spanMs: number): ServiceSums {
    const [count = 0, sum = 0, squares = 0, concurrency = 0] = this.#services.sums(nowMs, this.#ofMix(nowMs, spanMs));
    return { count, sum, squares, concurrency };
  }

  /** Shortens a span to the whole seconds of the current mix. */
  #ofMix(nowMs: number, spanMs: number): number {
    const seconds = 1 + Math.floor(nowMs / 1_000) - Math.floor(this.#sinceMs / 1_000);
    return Math.min(spanMs, Math.max(1, seconds) * 1_000);
  }
}

function bucketOf(ms: number): number {
  if (!(ms > LOWEST_MS)) return 0;
  return Math.min(BUCKETS - 1, 1 + Math.floor(Math.log2(ms / LOWEST_MS) * PER_OCTAVE));
}

function middleMs(bucket: number): number {
  return bucket === 0 ? LOWEST_MS : LOWEST_MS * 2 ** ((bucket - 0.5) / PER_OCTAVE);
}
