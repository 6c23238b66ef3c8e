/** Determines how much of its plan a load run completed, and whether that is enough for a pass. */
import { bucketUpperUs } from '#algorithms/histogram.ts';
import type { ThresholdInconclusiveReason } from './evaluate-threshold.ts';
import type { LoadPlan } from './load-plan.ts';
import type { LoadSecond } from './load-second.ts';

/** Interruptions of a run, which its measurements alone do not reveal. */
export type Interruptions = { endedEarly: 'stopped' | 'target-closed' | null; paused: boolean; isRateChanged?: true };

export const UNINTERRUPTED: Interruptions = { endedEarly: null, paused: false };

export type LoadCoverage = Interruptions & {
  plannedMs: number;
  /** Requests that were still in flight when the run ended. */
  unanswered: number;
  thresholds: number;
  /** Number of thresholds with a pass or fail verdict; 0 if the run is invalid. */
  decided: number;
};

export type InconclusiveReason =
  | NonNullable<Interruptions['endedEarly']>
  | 'paused'
  | 'rate-changed'
  | 'shape-not-reached'
  | 'generator-stalled'
  | 'no-requests'
  | 'no-responses'
  | ThresholdInconclusiveReason;

const STALL_MIN_MS = 1_000;
const STALLED_RATIO_MAX = 0.1;

/** Returns the reasons why the target did not receive the planned load. Any of them rules out a pass. */
export function workloadGaps(
  plan: LoadPlan,
  seconds: readonly LoadSecond[],
  { endedEarly, paused, isRateChanged, measuredMs }: Interruptions & { measuredMs: number },
): InconclusiveReason[] {
  const gaps: InconclusiveReason[] = [];
  if (endedEarly !== null) gaps.push(endedEarly);
  // A paused run cannot pass, because a pause lets an overloaded target drain its queue.
  if (paused) gaps.push('paused');
  if (isRateChanged) gaps.push('rate-changed');
  // Count the warm-up requests too, because the request limit includes them.
  const offered = seconds.reduce((sum, row) => sum + row.offered, 0);
  if (offered >= (plan.requestsMax ?? Infinity) && measuredMs < shapeEndMs(plan)) gaps.push('shape-not-reached');
  // Check for generator stalls only in a closed loop, where a stall just reduces the number of requests. In an open
  // loop, a stall already shows up as send lag.
  if (plan.loop.kind === 'closed' && stalledMs(seconds) > STALLED_RATIO_MAX * measuredMs)
    gaps.push('generator-stalled');
  return gaps;
}

/** Returns how long the run must last, in ms, to go through all the rates of its load shape. */
function shapeEndMs({ loop, durationMs }: LoadPlan): number {
  if (loop.kind === 'closed') return 0;
  const { shape } = loop;
  // Allow a margin of one second, because the last request may be sent shortly before the end of the duration.
  const lastSecondMs = durationMs - 1_000;
  switch (shape.kind) {
    case 'constant':
    case 'poisson':
      return 0;
    case 'step':
      return Math.min(lastSecondMs, (shape.steps.at(-1)?.atMs ?? 0) + 1_000);
    case 'spike':
      return Math.min(lastSecondMs, shape.atMs + shape.forMs);
    case 'sine':
      return Math.min(lastSecondMs, shape.periodMs);
    case 'ramp':
      return lastSecondMs;
  }
}

/** Total time for which the generator was stalled after the warm-up. `wake` is the histogram of its timer delays. */
function stalledMs(seconds: readonly LoadSecond[]): number {
  let sumMs = 0;
  for (const { wake } of seconds.filter(({ second }) => second >= 0))
    for (const [bucket, count] of wake) {
      const lateMs = bucketUpperUs(bucket) / 1_000;
      if (lateMs >= STALL_MIN_MS) sumMs += lateMs * count;
    }
  return sumMs;
}
