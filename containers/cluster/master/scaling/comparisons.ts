/**
 * Simple scaling policies, for comparison with the default. Three follow the stages of the elastic pool course (a
 * student assignment). The fourth adds or removes one worker based on a single threshold.
 *
 * A rule keeps its state between calls in `memory`. It returns the desired worker count, the reason (`verdict`) and
 * the count that it computed (`need`, or null). `p95NowMs` is the p95 latency over the last 2 s, and `p95Ms` over the
 * last 10 s; each is null if there were no responses. `earlySinceMs` is when p95 fell well below the threshold.
 */
import type { ScalingPolicy } from '../../../shared/protocol/autoscaler.ts';
import {
  byErlang,
  scaleUp,
  type ScalingChoice,
  type ScalingInputs,
  type ScalingRuleState,
  type ScalingRule,
} from './policy.ts';

/** Cooldown between scale-ups, because each takes time to have an effect. */
const GROW_EVERY_MS = 3_000;
const SCALE_DOWN_AFTER_MS = 30_000;
const SHRINK_EVERY_MS = 10_000;
const STEP_EVERY_MS = 10_000;
/**
 * Scale down when p95 latency is below this fraction of the threshold. With 0.5, the pool might never shrink, because
 * the service time alone can exceed half of the threshold.
 */
const SCALE_DOWN_RATIO = 0.75;

const noChange = ({ desired }: ScalingRuleState): ScalingChoice => ({ desired, verdict: 'enough', need: null });

/** Fixed rule, as in stages 1 and 2 of the elastic pool course: keeps the worker count at the minimum. */
const fixed: ScalingRule = (_, memory, { minimum }) => {
  memory.desired = minimum;
  return { desired: minimum, verdict: 'fixed', need: null };
};

/** Scale-up-only rule, as in stage 3 of the elastic pool course: adds a worker whenever p95 latency is above the threshold. */
const grow: ScalingRule = (inputs, memory, { thresholdMs, maximum }) => {
  const { nowMs, p95NowMs } = inputs;
  const oneMore = memory.desired + 1;
  if (p95NowMs === null || p95NowMs <= thresholdMs) return noChange(memory);
  if (oneMore > maximum) return { desired: memory.desired, verdict: 'at-maximum', need: oneMore };
  return nowMs - memory.grewAtMs < GROW_EVERY_MS ? noChange(memory) : scaleUp(memory, inputs, oneMore, 'above');
};

/**
 * Rule from stage 4 of the elastic pool course: scales up like `grow`, and removes a worker when p95 latency stays well
 * below the threshold.
 */
const growAndShrink: ScalingRule = (inputs, memory, settings) => {
  const { nowMs, p95Ms } = inputs;
  const isWellBelow = p95Ms === null || p95Ms < settings.thresholdMs * SCALE_DOWN_RATIO;
  memory.earlySinceMs = isWellBelow ? (memory.earlySinceMs ?? nowMs) : null;
  const isSustained = memory.earlySinceMs !== null && nowMs - memory.earlySinceMs >= SCALE_DOWN_AFTER_MS;
  const mayShrink = memory.desired > settings.minimum && nowMs - memory.shrunkAtMs >= SHRINK_EVERY_MS;
  return isSustained && mayShrink ? removeOne(inputs, memory) : grow(inputs, memory, settings);
};

/**
 * Adds one worker when p95 latency is above the threshold, and removes one when it is well below. This is the naive
 * approach, and it oscillates.
 */
const singleThreshold: ScalingRule = (inputs, memory, { thresholdMs, minimum, maximum }) => {
  const { nowMs, p95Ms } = inputs;
  const oneMore = memory.desired + 1;
  if (nowMs - Math.max(memory.grewAtMs, memory.shrunkAtMs) < STEP_EVERY_MS) return noChange(memory);
  if (p95Ms !== null && p95Ms > thresholdMs) {
    if (oneMore > maximum) return { desired: memory.desired, verdict: 'at-maximum', need: oneMore };
    return scaleUp(memory, inputs, oneMore, 'above');
  }
  const isBusy = p95Ms !== null && p95Ms > thresholdMs * SCALE_DOWN_RATIO;
  return isBusy || memory.desired <= minimum ? noChange(memory) : removeOne(inputs, memory);
};

function removeOne({ nowMs, isPanelConnected }: ScalingInputs, memory: ScalingRuleState): ScalingChoice {
  // Only the panel can start and remove workers, so keep them all while none is connected.
  if (!isPanelConnected) return { ...noChange(memory), verdict: 'unwatched' };
  memory.desired--;
  memory.shrunkAtMs = nowMs;
  return { desired: memory.desired, verdict: 'below', need: memory.desired };
}

export const SCALING_RULES: Record<ScalingPolicy, ScalingRule> = {
  'erlang-c': byErlang,
  fixed,
  grow,
  'grow-shrink': growAndShrink,
  threshold: singleThreshold,
};
