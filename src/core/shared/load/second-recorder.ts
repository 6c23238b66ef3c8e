/** Aggregates measurements per second of run time. Built for tens of thousands of requests per second. */
import { bucketOf } from '#algorithms/histogram.ts';
import { BUCKET_COUNT, type Counts } from './latency-counts.ts';
import { histogramsOf, type LoadSecond } from './load-second.ts';

/**
 * The measurements of one second, without the wall-clock time and the number of ready workers, which the caller adds.
 */
export type RecordedSecond = Omit<LoadSecond, 'atMs' | 'ready'>;

/**
 * A histogram that remembers its non-empty buckets, so that reading it does not scan all buckets. Values are rounded to
 * multiples of `stepUs`.
 */
class Histogram {
  readonly #counts = new Uint32Array(BUCKET_COUNT);
  readonly #usedBuckets: number[] = [];
  readonly #stepUs: number;

  constructor(stepUs = 1) {
    this.#stepUs = stepUs;
  }

  add(us: number): void {
    const bucket = bucketOf(Math.round(us / this.#stepUs) * this.#stepUs);
    const before = this.#counts[bucket] ?? 0;
    if (before === 0) this.#usedBuckets.push(bucket);
    this.#counts[bucket] = before + 1;
  }

  counts(): Counts {
    return this.#usedBuckets.sort((a, b) => a - b).map((bucket) => [bucket, this.#counts[bucket] ?? 0]);
  }
}

/**
 * Resolution, in µs, of the histograms of send lag and timer delay. A coarse resolution is enough, because these delays
 * are compared with limits in milliseconds. At full resolution, these histograms would make up most of a run's data.
 */
const LATENESS_STEP_US = 50;

/** Limits distinct redirect targets per second: some servers redirect to a new URL every time. */
const REDIRECTS_MAX = 5;

/** The counters of a second that is still being recorded. `LoadSecond` documents the fields. */
export class OpenSecond {
  offered = 0;
  sent = 0;
  notSent = 0;
  ok = 0;
  failed = 0;
  inFlight = 0;
  inFlightMs = 0;
  watchedMs = 0;
  serviceMs = 0;
  outageMs = 0;
  resent = 0;
  changed = true;
  /** Number of requests due in this second that are still in flight. */
  openRequests = 0;
  readonly errors = new Map<string, number>();
  readonly redirects = new Map<string, number>();
  readonly intended = new Histogram();
  readonly service = new Histogram();
  readonly naive = new Histogram();
  readonly lag = new Histogram(LATENESS_STEP_US);
  readonly wake = new Histogram(LATENESS_STEP_US);
  readonly workers = new Map<string, Map<number, number>>();
  readonly second: number;

  constructor(second: number) {
    this.second = second;
  }

  error(kind: string): void {
    this.errors.set(kind, (this.errors.get(kind) ?? 0) + 1);
  }

  redirect(target: string): void {
    const hasRoom = this.redirects.size < REDIRECTS_MAX || this.redirects.has(target);
    const kind = hasRoom ? target : 'elsewhere';
    this.redirects.set(kind, (this.redirects.get(kind) ?? 0) + 1);
  }

  worker(name: string, us: number): void {
    let counts = this.workers.get(name);
    if (counts === undefined) {
      counts = new Map();
      this.workers.set(name, counts);
    }
    const bucket = bucketOf(us);
    counts.set(bucket, (counts.get(bucket) ?? 0) + 1);
  }
}

function recorded(open: OpenSecond): RecordedSecond {
  const { changed: _, openRequests: __, redirects, outageMs, resent, ...counts } = open;
  return {
    ...counts,
    ...histogramsOf((field) => open[field].counts()),
    errors: Object.fromEntries(open.errors),
    ...(redirects.size > 0 && { redirects: Object.fromEntries(redirects) }),
    ...(outageMs > 0 && { outageMs }),
    ...(resent > 0 && { resent }),
    workers: Object.fromEntries(
      [...open.workers].map(([name, counted]) => [name, [...counted].sort((a, b) => a[0] - b[0])]),
    ),
  };
}

/** Returns the second with `map` applied to each of its histograms. */
export function withCounts<Second extends RecordedSecond>(second: Second, map: (counts: Counts) => Counts): Second {
  const workers = Object.entries(second.workers).map(([name, counts]) => [name, map(counts)]);
  return { ...second, ...histogramsOf((field) => map(second[field])), workers: Object.fromEntries(workers) };
}

/** How long a second's measurements can still change, in seconds: the request timeout plus a margin. */
export const unsettledSeconds = (timeoutMs: number): number => Math.ceil(timeoutMs / 1_000) + 3;

export class SecondRecorder {
  readonly #open = new Map<number, OpenSecond>();
  readonly #keptSeconds: number;
  /** Caches the latest result of `at`, to avoid a map lookup per request. */
  #last: OpenSecond | null = null;

  constructor(timeoutMs: number) {
    this.#keptSeconds = unsettledSeconds(timeoutMs);
  }

  /** Returns the counters for a second, creating them if needed, and marks them as changed. */
  at(second: number): OpenSecond {
    const last = this.#last;
    if (last !== null && last.second === second) {
      last.changed = true;
      return last;
    }
    let open = this.#open.get(second);
    if (open === undefined) {
      open = new OpenSecond(second);
      this.#open.set(second, open);
    }
    open.changed = true;
    this.#last = open;
    return open;
  }

  /** Adds an outage to the seconds that it covers. The part in forgotten seconds goes to the next recorded one. */
  addOutage(fromMs: number, toMs: number): void {
    let countedToMs = fromMs;
    for (let second = Math.floor(fromMs / 1_000); second * 1_000 < toMs; second += 1) {
      if (!this.#open.has(second)) continue;
      const endMs = Math.min(toMs, (second + 1) * 1_000);
      this.at(second).outageMs += endMs - countedToMs;
      countedToMs = endMs;
    }
  }

  /** Returns the rows that changed since the last call, and forgets the rows that can no longer change. */
  take(nowSecond: number): RecordedSecond[] {
    const changed: RecordedSecond[] = [];
    for (const [second, open] of this.#open) {
      if (open.changed) changed.push(recorded(open));
      open.changed = false;
      if (second < nowSecond - this.#keptSeconds && open.openRequests === 0) this.#open.delete(second);
    }
    this.#last = null;
    return changed.sort((a, b) => a.second - b.second);
  }
}
