/**
 * Scores an autoscaler run by its latency violations, and by its cost relative to an ideal autoscaler that knows the
 * load.
 */
import { serversNeeded } from '../../algorithms/erlang.ts';
import type { ServiceShape } from '../../algorithms/erlang.ts';
import type { ElasticWorld } from './elastic-world.ts';

export type ElasticScore = {
  /** Fraction of seconds in which the p95 response time exceeded the threshold. */
  violatingRatio: number;
  /** Worker-seconds used (excluding standbys), divided by those of an ideal autoscaler that knows the load. */
  costVsOracle: number;
  /** Reversals of scaling direction per minute. */
  flipsPerMinute: number;
  /**
   * Seconds from the jump in load to the start of recovery. Recovery is five consecutive seconds without a violation.
   * Null if the load has no jump or latency never recovers.
   */
  recoveredAfterS: number | null;
};

/** Scores a finished run. `stepAtS` is the second at which the load jumps, or null if it does not. */
export function scoreOf(world: ElasticWorld, stepAtS: number | null = null): ElasticScore {
  const { options, responses, decisions } = world;
  const { seconds } = options;
  const thresholdMs = world.state.settings.autoscaler.thresholdMs;
  const all = [...responses, ...world.unanswered()];
  const violated = violatedSeconds(world, all, thresholdMs);
  const service = exponentialShape(options.serviceMs);
  let oracleS = 0;
  for (let s = 0; s < seconds; s++) oracleS += serversNeeded(options.rateAt(s), service, thresholdMs) ?? 0;
  return {
    violatingRatio: violated.filter(Boolean).length / seconds,
    costVsOracle: activeSeconds(world) / oracleS,
    flipsPerMinute: countReversals(decisions.map(({ from, to }) => to - from)) / (seconds / 60),
    recoveredAfterS: stepAtS === null ? null : recoverySeconds(violated, stepAtS),
  };
}

function violatedSeconds(
  { startMs, options }: ElasticWorld,
  responses: readonly { arrivedAtMs: number; tookMs: number; ok: boolean }[],
  thresholdMs: number,
): boolean[] {
  const seconds = Array.from({ length: options.seconds }, () => ({ late: 0, all: 0 }));
  for (const { arrivedAtMs, tookMs, ok } of responses) {
    const second = seconds[Math.floor((arrivedAtMs - startMs) / 1_000)];
    if (second === undefined) continue;
    second.all += 1;
    if (!ok || tookMs > thresholdMs) second.late += 1;
  }
  // The p95 of n responses has rank ⌈0.95 n⌉, so it exceeds the threshold if more than n − ⌈0.95 n⌉ are late.
  return seconds.map(({ late, all }) => late > all - Math.ceil(0.95 * all));
}

/**
 * Returns the total running time of all workers in seconds. For a worker that was ever a standby, the time spent
 * starting up and in standby is excluded.
 */
function activeSeconds({ workers, startMs, options }: ElasticWorld): number {
  const endMs = startMs + options.seconds * 1_000;
  let activeMs = 0;
  for (const { goneAtMs, launchedAtMs, upAtMs, standbyMs } of workers.values()) {
    const goneMs = Math.min(endMs, goneAtMs ?? endMs);
    activeMs += Math.max(0, goneMs - launchedAtMs);
    if (standbyMs > 0) activeMs -= standbyMs + (upAtMs ?? goneMs) - launchedAtMs;
  }
  return activeMs / 1_000;
}

function recoverySeconds(violated: readonly boolean[], fromS: number): number | null {
  for (let s = fromS; s + 5 <= violated.length; s++) if (!violated.slice(s, s + 5).includes(true)) return s - fromS;
  return null;
}

function countReversals(changes: readonly number[]): number {
  const signs = changes.filter((change) => change !== 0).map(Math.sign);
  return signs.filter((sign, at) => at > 0 && sign !== signs[at - 1]).length;
}

/** Approximates exponentially distributed service times with a histogram of 300 buckets. */
export function exponentialShape(meanMs: number): ServiceShape {
  const parts: [number, number][] = [];
  const stepMs = meanMs / 20;
  for (let ms = stepMs / 2; ms < meanMs * 15; ms += stepMs) {
    parts.push([ms, Math.exp(-(ms - stepMs / 2) / meanMs) - Math.exp(-(ms + stepMs / 2) / meanMs)]);
  }
  return { meanMs, cv2: 1, parts };
}
