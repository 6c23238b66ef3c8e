/**
 * Decides how many workers should be active (docs/algorithms.md, section 3). It runs on every tick. Incoming requests
 * also trigger it, at most every few ms, so it reacts to a load spike immediately. It scales up when the predicted
 * latency exceeds 95 % of the threshold. For hysteresis, it then adds enough workers to stay within 80 %.
 */
import { lateWithoutQueueing, rateSustained, serversNeeded, type ServiceShape } from '../../algorithms/erlang.ts';
import type { AutoscalerSettings, NextTrigger, ScalingVerdict } from '../../../shared/protocol/autoscaler.ts';
import { NO_CONTENTION, boundOf, contentionAfter } from './contention.ts';
import type { ServiceAt } from './service-by-load.ts';

export type ScalingInputs = {
  nowMs: number;
  active: number;
  /** Number of tasks that one worker runs at once. */
  slots: number;
  /** Synchronous requests per second, averaged over the last 2, 6 and 60 s. */
  rate2: number;
  rate6: number;
  rate60: number;
  /** Distribution of the service times; null until there are enough samples. */
  service: ServiceShape | null;
  /** Service times by number of concurrent tasks. */
  serviceAt: readonly ServiceAt[];
  /** Number of queued synchronous requests. The oldest has waited for `waitMs`. */
  queued: number;
  /** Number of queued asynchronous tasks; 0 unless they have waited long enough to count as a backlog. */
  asyncBacklog: number;
  waitMs: number;
  /** p95 latency over the last 10 s; null if there were no responses. */
  p95Ms: number | null;
  /** p95 latency over the last 2 s; null if there were no responses. */
  p95NowMs: number | null;
  /** Whether a panel is connected. Only the panel can start and remove workers. */
  isPanelConnected: boolean;
};

/** State that a rule keeps between its decisions. */
export class ScalingRuleState {
  sinceMs: number;
  desired: number;
  /** The highest number of workers needed in each recent second. The list goes back as far as the scale-down delay. */
  requiredWorkers: { second: number; workers: number }[] = [];
  grewAtMs: number;
  shrunkAtMs: number;
  /** When p95 latency rose above the threshold; null while it is not above. */
  lateSinceMs: number | null = null;
  /** When p95 latency fell well below the threshold; null while it is not that low. */
  earlySinceMs: number | null = null;
  /**
   * Until this time, the pool gets one more worker than the queueing model estimates, because the measured latency
   * stayed too high. `extraForMs` is how long the extra worker is kept.
   */
  extraUntilMs = 0;
  extraForMs = EXTRA_FOR_MS;
  /**
   * Multiplier for `shrinkAfterMs`, the scale-down delay. Grows whenever a scale-down is reversed, to damp flapping.
   */
  scaleDownBackoff = 1;
  /** Time of the last scale-down, cleared by each scale-up. Used to detect a scale-up that reverses it soon after. */
  removedAtMs = Number.NEGATIVE_INFINITY;
  contention = NO_CONTENTION;

  constructor(desired: number, nowMs: number) {
    this.desired = desired;
    this.sinceMs = nowMs;
    this.grewAtMs = nowMs;
    this.shrunkAtMs = nowMs;
  }
}

/** A rule's decision. `verdict` is the reason, and `need` the worker count that the rule computed, if any. */
export type ScalingChoice = { desired: number; verdict: ScalingVerdict; need: number | null };
export type ScalingRule = (
  inputs: ScalingInputs,
  memory: ScalingRuleState,
  settings: AutoscalerSettings,
) => ScalingChoice;

const TRIGGER_RATIO = 0.95;
const TARGET_RATIO = 0.8;
/** Fraction of requests that may exceed the latency threshold. */
const LATE_RATIO_MAX = 0.05;
/** Target worker utilisation, used for sizing when no worker count can meet the latency threshold. */
const UTILISATION_MAX = 0.7;
/** Target time to drain a backlog. */
const DRAIN_S = 3;
/** Number of standard deviations by which arrivals must rise to count as a spike. */
const SPIKE_SIGMAS = 3;
const SHRINK_EVERY_MS = 5_000;
const SHRINK_RATIO = 0.25;
const LATE_FOR_MS = 10_000;
const EXTRA_FOR_MS = 60_000;
const EXTRA_FOR_MS_MAX = 960_000;
/**
 * A scale-up this soon after a scale-down counts as a reversal, which lengthens the scale-down delay. The delay is
 * reset after BACKOFF_RESET_MS without scaling.
 */
const REVERSAL_WINDOW_MS = 60_000;
const BACKOFF_RESET_MS = 300_000;
/** Backoff does not raise the scale-down delay above this. Waiting longer would cost more than starting the worker again. */
const SCALE_DOWN_DELAY_MS_MAX = 60_000;

/** The default scaling rule, which sizes the worker pool with the Erlang C queueing model. Mutates `memory`. */
export const byErlang: ScalingRule = (inputs, memory, settings) => {
  const { service, queued } = inputs;
  const current = memory.desired;
  const hasAsyncBacklog = inputs.asyncBacklog > 0;
  // The model gives no worker count if service times are unknown or exceed the latency threshold. In both cases, an
  // asynchronous backlog adds one worker at a time. A synchronous backlog does so only if service times are unknown.
  const mayAddOne = current < settings.maximum && current <= inputs.active;
  if (service === null) {
    const hasBacklog = hasAsyncBacklog || hasSyncBacklog(inputs, settings);
    if (hasBacklog && mayAddOne) return scaleUp(memory, inputs, current + 1, 'backlog');
    const isIdle = inputs.rate60 === 0 && queued === 0;
    recordNeed(memory, inputs, settings, isIdle ? 1 : current);
    return isIdle ? scaleDown(memory, inputs, settings) : { desired: current, verdict: 'learning', need: null };
  }
  const isThresholdUnachievable = lateWithoutQueueing(service, settings.thresholdMs) > LATE_RATIO_MAX;
  if (isThresholdUnachievable) {
    if (hasAsyncBacklog && mayAddOne) return scaleUp(memory, inputs, current + 1, 'backlog');
    return sizeForThroughput(inputs, memory, settings, service);
  }
  return sizeForLatency(inputs, memory, settings, service);
};

/** Whether the oldest queued synchronous request has waited for more than half of the latency threshold. */
function hasSyncBacklog({ queued, waitMs }: ScalingInputs, { thresholdMs }: AutoscalerSettings): boolean {
  return queued > 0 && waitMs > thresholdMs / 2;
}

/**
 * Sizes the pool when no worker count can meet the latency threshold, because the service time alone exceeds it. Never
 * scales up. Scales down only while the remaining workers can keep up with the arrival rate.
 */
function sizeForThroughput(
  inputs: ScalingInputs,
  memory: ScalingRuleState,
  settings: AutoscalerSettings,
  service: ServiceShape,
): ScalingChoice {
  const current = memory.desired;
  const busyWorkers = (Math.max(inputs.rate6, inputs.rate60) * service.meanMs) / 1_000 / inputs.slots;
  recordNeed(memory, inputs, settings, Math.max(1, Math.ceil(busyWorkers / UTILISATION_MAX)));
  const choice = scaleDown(memory, inputs, settings);
  const hasScaledDown = choice.desired < current;
  const isIdle = busyWorkers === 0 && inputs.queued === 0;
  if (hasScaledDown || isIdle) return choice;
  const bound = contentionBound(inputs, memory);
  const isCapped = memory.contention.phase === 'capped' && bound <= current;
  return isCapped ? capForContention(memory, settings, bound, null) : { ...choice, verdict: 'unachievable' };
}

/**
 * Sizes the pool to meet the latency threshold. Computes one worker count each for the forecast arrival rate, the last
 * minute's rate (`trend`) and the backlog, and uses the highest.
 */
function sizeForLatency(
  inputs: ScalingInputs,
  memory: ScalingRuleState,
  settings: AutoscalerSettings,
  service: ServiceShape,
): ScalingChoice {
  const { queued, slots } = inputs;
  const { thresholdMs, maximum } = settings;
  const current = memory.desired;
  const workersFor = (rate: number, fraction: number): number => {
    // Aim for a latency of `fraction` × the threshold. If that cannot be met, aim for the threshold itself.
    const servers =
      serversNeeded(rate, service, thresholdMs * fraction) ?? serversNeeded(rate, service, thresholdMs) ?? 1;
    return Math.ceil(servers / slots);
  };
  const rate = forecast(inputs);
  const waiting = (hasSyncBacklog(inputs, settings) ? queued : 0) + inputs.asyncBacklog;
  const forBacklog = waiting > 0 ? Math.ceil(((rate + waiting / DRAIN_S) * service.meanMs) / 1_000 / slots) : 0;
  const forTrend = workersFor(inputs.rate60, TARGET_RATIO);
  const estimate = Math.max(workersFor(rate, TARGET_RATIO), forTrend, forBacklog);
  const extra = extraWorkers(inputs, memory, settings, estimate);
  const need = estimate + extra;
  recordNeed(memory, inputs, settings, need);
  if (need <= current) return { ...scaleDown(memory, inputs, settings), need };
  let scaleUpReason: ScalingVerdict | null = null;
  if (forBacklog > current) scaleUpReason = 'backlog';
  else if (workersFor(rate, TRIGGER_RATIO) > current) scaleUpReason = 'needs-more';
  else if (forTrend > current + 1) scaleUpReason = 'trend';
  else if (extra > 0) scaleUpReason = 'late';
  // Hysteresis: the pool is smaller than `need`, but not by enough to trigger a scale-up.
  if (scaleUpReason === null) return { ...scaleDown(memory, inputs, settings), need };
  const bound = contentionBound(inputs, memory);
  if (current >= maximum && bound >= maximum) return { desired: current, verdict: 'at-maximum', need };
  if (bound <= current) return capForContention(memory, settings, bound, need);
  return { ...scaleUp(memory, inputs, Math.min(maximum, bound, need), scaleUpReason), need };
}

/**
 * Prevents a scale-down while asynchronous tasks are queued. That backlog does not show in client latency, so some
 * scaling rules would miss it.
 */
export function keepForBacklog(
  choice: ScalingChoice,
  before: number,
  inputs: ScalingInputs,
  memory: ScalingRuleState,
  settings: AutoscalerSettings,
): ScalingChoice {
  if (inputs.asyncBacklog === 0) return choice;
  recordNeed(memory, inputs, settings, before);
  if (choice.desired >= before) return choice;
  memory.desired = before;
  return { ...choice, desired: before, verdict: 'enough' };
}

/**
 * Updates the CPU contention state in `memory`. Returns the maximum worker count that it allows, or Infinity if there
 * is no cap.
 */
function contentionBound({ nowMs, slots, serviceAt }: ScalingInputs, memory: ScalingRuleState): number {
  const { desired, contention } = memory;
  memory.contention = contentionAfter(contention, { nowMs, desired, concurrency: desired * slots, serviceAt });
  return boundOf(memory.contention, nowMs);
}

/**
 * Lowers the desired worker count to `bound`, the most that CPU contention allows. This also removes workers that were
 * added on trial and did not help. Contention is reported only once a trial has confirmed it.
 */
function capForContention(
  memory: ScalingRuleState,
  settings: AutoscalerSettings,
  bound: number,
  need: number | null,
): ScalingChoice {
  memory.desired = Math.max(settings.minimum, Math.min(memory.desired, bound));
  return { desired: memory.desired, verdict: memory.contention.phase === 'capped' ? 'contention' : 'learning', need };
}

/**
 * Forecasts the arrival rate as the 6 s average or, after a significant spike, the higher of the 2 s and 6 s averages.
 */
export function forecast({ rate2, rate6, rate60 }: Pick<ScalingInputs, 'rate2' | 'rate6' | 'rate60'>): number {
  // Compare the arrivals in the last 2 s with the number expected from the 60 s rate. For Poisson arrivals, the
  // standard deviation is the square root of the expected number.
  const isSpike = 2 * rate2 - 2 * rate60 > SPIKE_SIGMAS * Math.sqrt(2 * rate60);
  return isSpike ? Math.max(rate2, rate6) : rate6;
}

/**
 * Corrects the queueing model when its `estimate` of the worker count proves too low. If that many workers are active
 * but p95 latency stays above the threshold, returns 1 extra worker for a while. Otherwise returns 0.
 */
function extraWorkers(
  { nowMs, p95Ms, active }: ScalingInputs,
  memory: ScalingRuleState,
  settings: AutoscalerSettings,
  estimate: number,
): number {
  const isLate = p95Ms !== null && p95Ms > settings.thresholdMs;
  memory.lateSinceMs = isLate ? (memory.lateSinceMs ?? nowMs) : null;
  const isSustained = memory.lateSinceMs !== null && nowMs - memory.lateSinceMs >= LATE_FOR_MS;
  if (isSustained && estimate <= active && nowMs >= memory.extraUntilMs) {
    // If p95 rose again soon after the extra worker was removed, keep the extra worker for longer this time.
    const isRepeat = memory.extraUntilMs > 0 && nowMs - memory.extraUntilMs < memory.extraForMs;
    memory.extraForMs = isRepeat ? Math.min(EXTRA_FOR_MS_MAX, memory.extraForMs * 2) : EXTRA_FOR_MS;
    memory.extraUntilMs = nowMs + memory.extraForMs;
  }
  return nowMs < memory.extraUntilMs ? 1 : 0;
}

export function scaleUp(
  memory: ScalingRuleState,
  { nowMs }: ScalingInputs,
  to: number,
  verdict: ScalingVerdict,
): ScalingChoice {
  if (nowMs - memory.removedAtMs < REVERSAL_WINDOW_MS) memory.scaleDownBackoff *= 4;
  memory.removedAtMs = Number.NEGATIVE_INFINITY;
  memory.desired = to;
  memory.grewAtMs = nowMs;
  return { desired: to, verdict, need: to };
}

/** Returns the scale-down delay: how long fewer workers must suffice before one is removed. */
function scaleDownDelayMs({ scaleDownBackoff }: ScalingRuleState, { shrinkAfterMs }: AutoscalerSettings): number {
  return Math.max(shrinkAfterMs, Math.min(SCALE_DOWN_DELAY_MS_MAX, shrinkAfterMs * scaleDownBackoff));
}

/** Records the needed number of workers for the current second, and drops old values. */
function recordNeed(
  memory: ScalingRuleState,
  { nowMs }: ScalingInputs,
  settings: AutoscalerSettings,
  workers: number,
): void {
  const second = Math.floor(nowMs / 1_000);
  const { requiredWorkers } = memory;
  const last = requiredWorkers.at(-1);
  if (last?.second === second) last.workers = Math.max(last.workers, workers);
  else requiredWorkers.push({ second, workers });
  while (
    requiredWorkers.length > 0 &&
    (requiredWorkers[0]?.second ?? 0) < second - scaleDownDelayMs(memory, settings) / 1_000
  )
    requiredWorkers.shift();
}

/**
 * Scales down if fewer workers would have been enough throughout the scale-down delay. Removes at most a quarter of the
 * workers every five seconds.
 */
function scaleDown(memory: ScalingRuleState, inputs: ScalingInputs, settings: AutoscalerSettings): ScalingChoice {
  const current = memory.desired;
  const noChange: ScalingChoice = { desired: current, verdict: 'enough', need: null };
  const peak = Math.max(settings.minimum, ...memory.requiredWorkers.map(({ workers }) => workers));
  const hasTooLittleHistory = inputs.nowMs - memory.sinceMs < scaleDownDelayMs(memory, settings);
  const wereAllNeeded = peak >= current;
  if (hasTooLittleHistory || wereAllNeeded) return noChange;
  if (!inputs.isPanelConnected) return { ...noChange, verdict: 'unwatched' };
  if (inputs.nowMs - memory.shrunkAtMs < SHRINK_EVERY_MS) return noChange;
  if (inputs.nowMs - Math.max(memory.grewAtMs, memory.shrunkAtMs) > BACKOFF_RESET_MS) memory.scaleDownBackoff = 1;
  memory.desired = afterScaleDown(current, peak);
  memory.shrunkAtMs = inputs.nowMs;
  memory.removedAtMs = inputs.nowMs;
  return { desired: memory.desired, verdict: 'spare', need: null };
}

const afterScaleDown = (current: number, peak: number): number =>
  Math.max(peak, current - Math.max(1, Math.floor(current * SHRINK_RATIO)));

/** Predicts when the worker count will next change. The result is only displayed, so it need not be computed often. */
export function nextTrigger(
  inputs: ScalingInputs,
  memory: ScalingRuleState,
  settings: AutoscalerSettings,
): NextTrigger {
  const { service, slots, nowMs } = inputs;
  const current = memory.desired;
  const usesRates = settings.policy === 'erlang-c' && service !== null && current < settings.maximum;
  const growAtRate = usesRates ? rateSustained(service, current * slots, settings.thresholdMs * TRIGGER_RATIO) : null;
  const noShrink = { growAtRate: growAtRate === 0 ? null : growAtRate, shrinkTo: null, shrinkInMs: null };
  if (settings.policy !== 'erlang-c') return noShrink;
  // Predict the next scale-down. Find the last second in which all current workers were needed, and add the scale-down
  // delay.
  const newest = memory.requiredWorkers.at(-1)?.workers ?? current;
  if (Math.max(settings.minimum, newest) >= current) return noShrink;
  const delayMs = scaleDownDelayMs(memory, settings);
  const last = memory.requiredWorkers.findLast(({ workers }) => workers >= current);
  const fromMs = Math.max(last === undefined ? 0 : (last.second + 1) * 1_000, memory.sinceMs);
  const atMs = Math.max(nowMs, fromMs + delayMs, memory.shrunkAtMs + SHRINK_EVERY_MS);
  // It keeps as many workers as were needed at any time of the delay that ends then.
  const needs = memory.requiredWorkers.filter(({ second }) => second >= Math.floor(atMs / 1_000) - delayMs / 1_000);
  const peak = Math.max(settings.minimum, newest, ...needs.map(({ workers }) => workers));
  return { ...noShrink, shrinkTo: afterScaleDown(current, peak), shrinkInMs: atMs - nowMs };
}
