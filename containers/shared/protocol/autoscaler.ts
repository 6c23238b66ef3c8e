/** Autoscaler types: settings, inputs, decisions and status. */
import { z } from 'zod';

/**
 * The autoscaler's policies. `erlang-c`, the default, uses an M/M/n queueing model to pick the worker count at which
 * the p95 latency stays within the threshold. The others exist for comparison. `fixed` keeps the minimum count. `grow`
 * adds a worker whenever p95 exceeds the threshold. `grow-shrink` also removes one when p95 stays below three quarters
 * of the threshold. `threshold` adds or removes one every ten seconds depending on p95, and keeps no standby workers.
 */
export const SCALING_POLICIES = ['erlang-c', 'fixed', 'grow', 'grow-shrink', 'threshold'] as const;
export type ScalingPolicy = (typeof SCALING_POLICIES)[number];

export const THRESHOLD_MS_MIN = 10;
export const THRESHOLD_MS_MAX = 60_000;
export const SCALED_WORKERS_MAX = 500;
export const STANDBY_MAX = 20;
export const SHRINK_AFTER_MS_MIN = 2_000;
export const SHRINK_AFTER_MS_MAX = 3_600_000;

/** Body of POST /control/autoscaler. Omitted fields are unchanged. */
export const autoscalerBody = z.strictObject({
  enabled: z.boolean().exactOptional(),
  policy: z.enum(SCALING_POLICIES).exactOptional(),
  /**
   * Latency target for 95 % of synchronous requests. The balancer uses it too, even with the autoscaler off: a
   * sustained queueing delay above a fifth of it counts as overload.
   */
  thresholdMs: z.number().int().min(THRESHOLD_MS_MIN).max(THRESHOLD_MS_MAX).exactOptional(),
  /** Bounds on the number of active workers. */
  minimum: z.number().int().min(1).max(SCALED_WORKERS_MAX).exactOptional(),
  maximum: z.number().int().min(1).max(SCALED_WORKERS_MAX).exactOptional(),
  /** Number of warmed-up idle workers. */
  standby: z.number().int().min(0).max(STANDBY_MAX).exactOptional(),
  /** Scale-down delay: workers are removed after being unneeded for this long. */
  shrinkAfterMs: z.number().int().min(SHRINK_AFTER_MS_MIN).max(SHRINK_AFTER_MS_MAX).exactOptional(),
  /** The function whose workers are scaled; null for the workers that have none. */
  function: z.string().min(1).max(50).nullable().exactOptional(),
});
export type AutoscalerChange = z.infer<typeof autoscalerBody>;
export type AutoscalerSettings = Required<Omit<AutoscalerChange, 'function'>> & { function?: string };

const MAXIMUM_MIN = 3;
/** Estimated memory use of one busy worker. All workers together may use a quarter of the machine's memory. */
const WORKER_BYTES = 64 * 1024 * 1024;
const MEMORY_RATIO = 0.25;

/**
 * Returns the default settings, with the autoscaler off. The maximum worker count depends on memory rather than CPU
 * cores, because many tasks only wait. If CPU becomes the bottleneck, the autoscaler detects that at runtime.
 */
export function autoscalerDefaults(memoryBytes: number): AutoscalerSettings {
  const affordable = Math.floor((memoryBytes * MEMORY_RATIO) / WORKER_BYTES);
  const maximum = Math.min(SCALED_WORKERS_MAX, Math.max(MAXIMUM_MIN, affordable));
  return {
    enabled: false,
    policy: 'erlang-c',
    thresholdMs: 500,
    minimum: 1,
    maximum,
    standby: 1,
    // The delay is short because scaling up again is cheap: a container starts within half a second. A surplus worker,
    // by contrast, uses resources for as long as it runs.
    shrinkAfterMs: 30_000,
  };
}

/** Desired number of standby workers. The `fixed` and `threshold` policies have none. */
export function standbyTarget({ enabled, policy, standby }: AutoscalerSettings): number {
  return enabled && policy !== 'fixed' && policy !== 'threshold' ? standby : 0;
}

/**
 * Reasons for a scaling decision.
 * - `enough`: no change needed. `learning`: too few requests to estimate service times.
 * - `needs-more`: the current arrival rate needs more workers. `trend`: the last minute's rate does. `backlog`: the
 *   queue would take too long to drain. `late`: p95 is above the threshold although the model predicts enough.
 * - `spare`: fewer workers sufficed for the whole scale-down delay. `minimum`, `maximum`: the bounds changed.
 * - `at-maximum`: more are needed than allowed. `unachievable`: the service time alone exceeds the threshold.
 *   `contention`: service times rise with the worker count, so more would not help. `unwatched`: fewer would suffice,
 *   but no panel is connected to remove and start workers.
 * - `above`, `below`: p95 relative to the threshold, for the comparison policies. `fixed`: never changes.
 */
export const SCALING_VERDICTS = [
  'enough',
  'learning',
  'needs-more',
  'trend',
  'backlog',
  'late',
  'spare',
  'minimum',
  'maximum',
  'at-maximum',
  'unachievable',
  'contention',
  'unwatched',
  'above',
  'below',
  'fixed',
] as const;
export type ScalingVerdict = (typeof SCALING_VERDICTS)[number];

/**
 * The measurements behind a scaling decision. `rate2`, `rate6` and `rate60` are synchronous requests per second,
 * averaged over the last 2, 6 and 60 s.
 */
export type ScalingMetrics = {
  active: number;
  standby: number;
  rate2: number;
  rate6: number;
  rate60: number;
  /** Mean service time in ms; null while unknown. */
  serviceMs: number | null;
  /** Squared coefficient of variation of the service time. */
  serviceCv2: number | null;
  queued: number;
  /** How long the oldest queued task has been waiting. */
  waitMs: number;
  /** p95 client latency over the last 10 s; null if there were no responses. */
  p95Ms: number | null;
  /** Number of workers that the scaling policy requires; null if the policy cannot compute it. */
  need: number | null;
};

/** The conditions under which the autoscaler will next change the worker count. */
export type NextTrigger = {
  /**
   * Requests per second at which the next scale-up happens. Null if no rate would trigger one, or if the policy does
   * not use rates.
   */
  growAtRate: number | null;
  /**
   * Worker count after the next scale-down, which happens in `shrinkInMs` if the load stays the same. Both are null if
   * there are no surplus workers.
   */
  shrinkTo: number | null;
  shrinkInMs: number | null;
};

/** A scaling change, or the reason why none is possible. `from` and `to` count active workers. */
export type ScalingDecision = {
  number: number;
  policy: ScalingPolicy;
  thresholdMs: number;
  verdict: ScalingVerdict;
  from: number;
  to: number;
  facts: ScalingMetrics;
  next: NextTrigger;
};

/** The autoscaler's status, which the master streams to the panel periodically. */
export type AutoscalerSnapshot = {
  settings: AutoscalerSettings;
  /** Desired number of active workers. */
  desired: number;
  /** Desired number of workers including standbys; the panel starts missing ones. */
  wanted: number;
  active: number;
  standby: number;
  draining: number;
  verdict: ScalingVerdict;
  facts: ScalingMetrics;
  next: NextTrigger;
};
