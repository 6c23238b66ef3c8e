/**
 * Tail-based trace sampling. The decision is made when a request ends, so a dropped request costs only a comparison.
 * A trace is kept for one of four reasons, each with a limit per interval:
 * - `error`: the request failed.
 * - `slow`: it was slower than the recent p95 of its latency series.
 * - `asked`: its client asked for a trace.
 * - `chance`: it is in a random 1 % of the rest.
 */
import { quantile } from '../../shared/algorithms/histogram.ts';
import type { Random } from '../../shared/protocol/step.ts';
import type { LatencyBatch, LatencySeries } from '../../shared/protocol/stream.ts';
import type { SamplingReason, TracePart } from '../../shared/protocol/traces.ts';

const SAMPLE_RATE = 0.01;
/** Maximum number of traces kept per 250 ms interval, for each sampling reason. */
const SAMPLED_MAX: Record<SamplingReason, number> = { error: 10, slow: 10, asked: 25, chance: 5 };
/** Factor by which the latency histograms decay every 250 ms. The half-life is about three seconds. */
const DECAY = 0.95;
/** Minimum number of latencies needed to compute a meaningful p95. Light traffic's histogram decays no further. */
const VALUES_MIN = 40;
/** A histogram bucket is dropped once its count has decayed below this. */
const WEIGHT_MIN = 0.01;

const totalOf = (counts: Map<number, number>): number => [...counts.values()].reduce((sum, count) => sum + count, 0);

export class TraceSampler {
  readonly #random: Random;
  /** Recent latencies of each series, as decaying counts by histogram bucket. */
  readonly #histograms = new Map<LatencySeries, Map<number, number>>();
  readonly #slowThresholdMs = new Map<LatencySeries, number>();
  #sampled: TracePart[] = [];
  readonly #counts: Record<SamplingReason, number> = { error: 0, slow: 0, asked: 0, chance: 0 };

  constructor(random: Random) {
    this.#random = random;
  }

  /** Returns the reason to keep a finished request, or null. Runs for every request, so it avoids allocation. */
  choose(series: LatencySeries, durationMs: number, failed: boolean, isRequested: boolean): SamplingReason | null {
    if (isRequested && this.#ifBelowLimit('asked') !== null) return 'asked';
    if (failed) return this.#ifBelowLimit('error');
    const isSlow = durationMs > (this.#slowThresholdMs.get(series) ?? Infinity);
    if (isSlow) {
      if (this.#counts.slow < SAMPLED_MAX.slow) return 'slow';
      // The limit on slow traces is reached. Keep this trace only if it is slower than the fastest stored one, which
      // `keep` then replaces.
      return durationMs > this.#shortestSlow().durationMs ? 'slow' : null;
    }
    return this.#random() < SAMPLE_RATE ? this.#ifBelowLimit('chance') : null;
  }

  /** Stores a sampled trace. Once the limit for slow traces is reached, a new one replaces the fastest stored one. */
  keep(part: TracePart): void {
    if (part.because === 'slow' && this.#counts.slow >= SAMPLED_MAX.slow) {
      this.#sampled[this.#sampled.indexOf(this.#shortestSlow())] = part;
      return;
    }
    this.#counts[part.because]++;
    this.#sampled.push(part);
  }

  /** Returns the traces kept since the last call, and updates the p95 thresholds from that interval's latencies. */
  take(latencies: readonly LatencyBatch[]): TracePart[] {
    this.#updateThresholds(latencies);
    const sampled = this.#sampled;
    this.#sampled = [];
    Object.assign(this.#counts, { error: 0, slow: 0, asked: 0, chance: 0 });
    return sampled;
  }

  #ifBelowLimit(because: SamplingReason): SamplingReason | null {
    return this.#counts[because] < SAMPLED_MAX[because] ? because : null;
  }

  #shortestSlow(): TracePart {
    const slow = this.#sampled.filter(({ because }) => because === 'slow');
    return slow.reduce((least, part) => (part.durationMs < least.durationMs ? part : least));
  }

  #updateThresholds(latencies: readonly LatencyBatch[]): void {
    for (const counts of this.#histograms.values()) {
      const decay = Math.min(1, Math.max(DECAY, VALUES_MIN / totalOf(counts)));
      for (const [bucket, count] of counts) {
        if (count * decay < WEIGHT_MIN) counts.delete(bucket);
        else counts.set(bucket, count * decay);
      }
    }
    for (const { series, buckets } of latencies) {
      const counts = this.#histograms.get(series) ?? new Map<number, number>();
      this.#histograms.set(series, counts);
      for (const [bucket, count] of buckets) counts.set(bucket, (counts.get(bucket) ?? 0) + count);
    }
    for (const [series, counts] of this.#histograms) {
      // With few latencies this is their maximum, so a request that is slower than all before it is kept.
      const p95Us = quantile([...counts], 0.95);
      this.#slowThresholdMs.set(series, p95Us === null ? Infinity : p95Us / 1_000);
    }
  }
}
