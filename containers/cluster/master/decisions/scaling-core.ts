/**
 * Runs the autoscaler and applies its decisions to the workers, whose states are:
 *
 *   STARTING → STANDBY ⇄ ACTIVE → DRAINING → GONE
 *
 * A new worker warms up and enters standby. When needed, it is promoted and gets work in the same step. A surplus
 * worker returns to standby if there are too few standby workers, and is drained otherwise. The panel starts missing
 * workers and removes those that left; promotion needs no panel.
 *
 * A member's `standby` flag is set both while it warms up (health `joining`) and once it is warm (health `standby`).
 * `scaling.memory` is the state that the scaling rule keeps between evaluations, including the desired worker count.
 * A `verdict` is the reason for a decision; protocol/autoscaler.ts explains each one.
 */
import {
  standbyTarget,
  type AutoscalerChange,
  type AutoscalerSnapshot,
  type AutoscalerSettings,
  type ScalingMetrics,
} from '../../../shared/protocol/autoscaler.ts';
import type { MasterEventOf, MasterEvent, MasterState } from './core-types.ts';
import { drainMember } from './members-core.ts';
import { isGone, setHealth } from '../../membership/membership.ts';
import type { WorkerMember } from '../workers/worker-member.ts';
import type { MasterOutbox } from './outbox.ts';
import { applyTuning } from './tuning-core.ts';
import { SCALING_RULES } from '../scaling/comparisons.ts';
import { keepForBacklog, nextTrigger, type ScalingChoice, type ScalingInputs } from '../scaling/policy.ts';
import { LoadWindow } from '../scaling/load-window.ts';
import { ServiceByLoad } from '../scaling/service-by-load.ts';
import { isActive, restartServiceByLoad, scaledWorkers, slowMeasurements, Scaling } from '../scaling/state.ts';
import { lanesOfPool, type TaskQueue } from '../queue/queue-state.ts';
import { asyncBacklogOf, inFlightOf, oldestSyncMs } from '../queue/task-queue.ts';

/**
 * Minimum interval between evaluations: short enough to catch a load spike, long enough to be cheap under heavy load.
 */
const EVALUATE_EVERY_MS = 10;
/**
 * Cooldown after a scale-up. During the cooldown, submissions, results and heartbeats do not trigger the autoscaler. A
 * load spike thus adds the first worker at once, and further workers in a few larger steps.
 */
const SCALE_UP_COOLDOWN_MS = 250;
/** Queued asynchronous tasks count as a backlog once the oldest has waited this long. */
const BACKLOG_WAIT_MS = 250;
const LOG_AGAIN_MS = 30_000;
/** How long `scaling.takeOvers` waits for a promoted worker's first result before it discards the timing. */
const TAKE_OVER_TTL_MS = 30_000;

export function onSetAutoscaler(out: MasterOutbox, { request, change }: MasterEventOf<'set-autoscaler'>): void {
  const { minimum, maximum } = { ...out.state.settings.autoscaler, ...change };
  if (minimum > maximum) {
    out.reject(request, 'bad-request', { reason: `the minimum (${minimum}) is above the maximum (${maximum})` });
    return;
  }
  changeAutoscaler(out, change);
  out.respond(request, { kind: 'set' });
}

export function changeAutoscaler(out: MasterOutbox, change: AutoscalerChange): void {
  const { state } = out;
  const before = state.settings.autoscaler;
  const { function: pool, ...parameters } = { ...before, ...change };
  const settings: AutoscalerSettings = { ...parameters, ...(typeof pool === 'string' && { function: pool }) };
  if (JSON.stringify(settings) === JSON.stringify(before)) return;
  const isOtherPool = settings.function !== before.function;
  if (!settings.enabled || isOtherPool) {
    for (const member of standbysOf(state)) activate(out, member);
    // The loop above skipped disconnected and suspect workers. Clear their `standby` flag too, so that they get tasks
    // as soon as they are healthy.
    for (const member of state.membership.members.values()) member.standby = false;
  }
  applyTuning(out, { autoscaler: settings });
  // The measurements of one pool say nothing about another.
  if (isOtherPool) Object.assign(state.scaling, { window: new LoadWindow(out.nowMs), byLoad: new ServiceByLoad() });
  if (settings.enabled && (!before.enabled || isOtherPool || settings.policy !== before.policy)) resetAutoscaler(out);
  out.publish({ type: 'autoscaler-set', settings });
}

export function onWarmed(out: MasterOutbox, { node, link, tookMs }: MasterEventOf<'warmed'>): void {
  const member = out.state.membership.members.get(node);
  // Check that the worker is still warming up, because it may have been promoted in the meantime.
  if (member?.link === link && member.health === 'joining' && member.standby) standBy(out, member, tookMs);
}

/**
 * Evaluates the scaling rule when due and applies the result. Must be called in every step, before tasks are
 * dispatched.
 */
export function scale(out: MasterOutbox, cause: MasterEvent['kind']): void {
  const { state, nowMs } = out;
  const { scaling } = state;
  if (!state.settings.autoscaler.enabled) return;
  const isFrequentEvent = cause === 'submit' || cause === 'results' || cause === 'heartbeat';
  const wasJustEvaluated = nowMs - scaling.evaluatedAtMs < EVALUATE_EVERY_MS;
  if (isFrequentEvent && wasJustEvaluated) return;
  const isCooldownOver = nowMs - scaling.memory.grewAtMs >= SCALE_UP_COOLDOWN_MS;
  if (!isFrequentEvent || isCooldownOver) evaluate(out, cause === 'tick');
  applyDesiredCount(out);
}

/**
 * Returns the autoscaler's status, which is streamed to the panel. It includes the load metrics even while the
 * autoscaler is off.
 */
export function scalingSnapshot(state: MasterState, nowMs: number): AutoscalerSnapshot {
  const { scaling } = state;
  const { autoscaler: settings } = state.settings;
  const { verdict, need, next } = scaling;
  const members = workersOf(state).filter((member) => !isGone(member));
  const active = members.filter(isActive).length;
  const desired = settings.enabled ? scaling.memory.desired : active;
  return {
    settings,
    desired,
    wanted: desired + standbyTarget(settings),
    active,
    standby: members.filter(({ health }) => health === 'standby').length,
    draining: members.filter(({ drainUntilMs }) => drainUntilMs !== null).length,
    verdict,
    facts: metricsOf(state, inputsOf(state, nowMs), settings.enabled ? need : null),
    next,
  };
}

/** Resets the autoscaler, starting from the currently active workers. */
function resetAutoscaler(out: MasterOutbox): void {
  const { state, nowMs } = out;
  const { minimum, maximum } = state.settings.autoscaler;
  const active = workersOf(state).filter(isActive);
  // Carry the load measurements over into the new state, because they do not depend on the scaling policy.
  const { window, byLoad, rule, isPanelConnected, served, lastNumber } = state.scaling;
  const desired = Math.min(maximum, Math.max(minimum, active.length));
  const carriedOver = { window, byLoad, rule, isPanelConnected, served, lastNumber };
  state.scaling = Object.assign(new Scaling(desired, nowMs), carriedOver);
  // Send `promote` even though these workers are already active. A worker remembers that message and reports it when it
  // reconnects. This keeps the worker active after the master restarts.
  for (const member of active) out.send(member, { t: 'promote' });
}

/** Updates the desired worker count. Publishes the decision if the count changed or a reminder is due. */
function evaluate(out: MasterOutbox, isTick: boolean): void {
  const { state, nowMs } = out;
  const { scaling } = state;
  const settings = state.settings.autoscaler;
  scaling.evaluatedAtMs = nowMs;
  const { desired: before, contention } = scaling.memory;
  const inputs = inputsOf(state, nowMs);
  const rule = scaling.rule ?? SCALING_RULES[settings.policy];
  const choice =
    clampToBounds(out, inputs) ??
    keepForBacklog(rule(inputs, scaling.memory, settings), before, inputs, scaling.memory, settings);
  if (scaling.memory.contention !== contention) restartServiceByLoad(scaling);
  scaling.verdict = choice.verdict;
  scaling.need = choice.need;
  const hasChanged = choice.desired !== before;
  if (isTick || hasChanged) scaling.next = nextTrigger(inputs, scaling.memory, settings);
  const isReminder = !hasChanged && isReminderDue(out, choice);
  if (isReminder) scaling.loggedAtMs.set(choice.verdict, nowMs);
  if (isReminder || hasChanged) logDecision(out, before, inputs, choice);
  for (const [node, { neededAtMs }] of scaling.takeOvers) {
    if (nowMs - neededAtMs > TAKE_OVER_TTL_MS) scaling.takeOvers.delete(node);
  }
}

/** Clamps the desired worker count to the minimum and maximum, which may have changed. Null if it is within them. */
function clampToBounds({ state }: MasterOutbox, { nowMs }: ScalingInputs): ScalingChoice | null {
  const { minimum, maximum } = state.settings.autoscaler;
  const { memory } = state.scaling;
  if (memory.desired >= minimum && memory.desired <= maximum) return null;
  const verdict = memory.desired < minimum ? 'minimum' : 'maximum';
  memory.desired = memory.desired < minimum ? minimum : maximum;
  if (verdict === 'minimum') memory.grewAtMs = nowMs;
  return { desired: memory.desired, verdict, need: null };
}

function inputsOf(state: MasterState, nowMs: number): ScalingInputs {
  const { scaling, queue, settings } = state;
  const lanes = lanesOfPool(queue, settings.autoscaler.function);
  const { rate60, service, serviceAt, p95Ms, p95NowMs } = slowMeasurements(scaling, nowMs);
  const active = workersOf(state).filter(isActive);
  const capacity = active.reduce((sum, member) => sum + member.capacity, 0);
  const oldestMs = oldestSyncMs(queue, lanes);
  const backlog = asyncBacklogOf(queue, settings, lanes);
  // Every asynchronous task waits briefly even with spare capacity, so only a longer wait counts as a backlog.
  const hasAsyncBacklog = backlog.oldestMs !== null && nowMs - backlog.oldestMs >= BACKLOG_WAIT_MS;
  return {
    nowMs,
    active: active.length,
    slots: active.length === 0 ? 1 : Math.max(1, Math.round(capacity / active.length)),
    rate2: scaling.window.rate(nowMs, 2_000),
    rate6: scaling.window.rate(nowMs, 6_000),
    rate60,
    service,
    serviceAt,
    queued: lanes.readyCount.sync,
    asyncBacklog: hasAsyncBacklog ? backlog.count : 0,
    waitMs: oldestMs === null ? 0 : Math.max(0, nowMs - oldestMs),
    p95Ms,
    p95NowMs,
    isPanelConnected: scaling.isPanelConnected,
  };
}

function metricsOf(state: MasterState, inputs: ScalingInputs, need: number | null): ScalingMetrics {
  const { active, rate2, rate6, rate60, service, queued, asyncBacklog, waitMs, p95Ms } = inputs;
  const { queue, settings } = state;
  const { oldestMs } = asyncBacklogOf(queue, settings, lanesOfPool(queue, settings.autoscaler.function));
  return {
    active,
    standby: workersOf(state).filter(({ health }) => health === 'standby').length,
    rate2: rounded(rate2),
    rate6: rounded(rate6),
    rate60: rounded(rate60),
    serviceMs: service === null ? null : rounded(service.meanMs),
    serviceCv2: service === null ? null : rounded(service.cv2),
    queued: queued + asyncBacklog,
    waitMs: Math.round(Math.max(waitMs, asyncBacklog > 0 ? inputs.nowMs - (oldestMs ?? inputs.nowMs) : 0)),
    p95Ms: p95Ms === null ? null : rounded(p95Ms),
    need,
  };
}

/** Whether to log again why scaling is blocked. Each reason is logged at most once per LOG_AGAIN_MS. */
function isReminderDue({ state, nowMs }: MasterOutbox, { verdict }: ScalingChoice): boolean {
  const isBlocked =
    verdict === 'at-maximum' || verdict === 'unachievable' || verdict === 'contention' || verdict === 'unwatched';
  if (!isBlocked) return false;
  const loggedAtMs = state.scaling.loggedAtMs.get(verdict);
  return loggedAtMs === undefined || nowMs - loggedAtMs >= LOG_AGAIN_MS;
}

function logDecision(out: MasterOutbox, from: number, inputs: ScalingInputs, choice: ScalingChoice): void {
  const { scaling, settings } = out.state;
  const { desired: to, verdict, need } = choice;
  const { policy, thresholdMs } = settings.autoscaler;
  scaling.lastNumber += 1;
  const { lastNumber: number, next } = scaling;
  const facts = metricsOf(out.state, inputs, need);
  const decision = { number, policy, thresholdMs, verdict, from, to, facts, next };
  out.publish({ type: 'scaling-decided', decision });
}

/** Promotes, demotes and drains workers until the number of active ones matches the desired count. */
function applyDesiredCount(out: MasterOutbox): void {
  const { state, nowMs } = out;
  const { scaling, queue } = state;
  const { desired } = scaling.memory;
  const active = workersOf(state).filter(isActive);
  const standbys = standbysOf(state);
  scaling.shortSinceMs = active.length < desired ? (scaling.shortSinceMs ?? nowMs) : null;
  for (let missing = desired - active.length; missing > 0; missing--) {
    const next = standbys.shift();
    if (next === undefined) break;
    const neededAtMs = scaling.shortSinceMs ?? nowMs;
    scaling.takeOvers.set(next.node, { neededAtMs, wasStandby: next.health === 'standby', firstDispatchMs: null });
    activate(out, next);
  }
  const target = standbyTarget(state.settings.autoscaler);
  // Sorting is costly, so skip it unless there is a surplus.
  const surplus = active.length - desired;
  const leaving = surplus > 0 ? active.toSorted((a, b) => byIdleness(queue, a, b)).slice(0, surplus) : [];
  for (const member of leaving) {
    // Only the panel can start a replacement for a drained worker. So while no panel is connected, move every surplus
    // worker to standby instead of draining it.
    if (standbys.length < target || !scaling.isPanelConnected) {
      standbys.push(member);
      standBy(out, member, null);
      out.send(member, { t: 'stand-by' });
    } else drainMember(out, member);
  }
  if (!scaling.isPanelConnected) return;
  for (const member of standbys.slice(target)) drainMember(out, member);
}

/** Comparator that sorts workers with fewer in-flight tasks first and, among equals, the newest first. */
function byIdleness(queue: TaskQueue, a: WorkerMember, b: WorkerMember): number {
  return inFlightOf(queue, a.node) - inFlightOf(queue, b.node) || b.incarnation - a.incarnation;
}

/** Returns standby workers: warm ones first, then the oldest. */
function standbysOf(state: MasterState): WorkerMember[] {
  return workersOf(state)
    .filter(
      ({ health, standby, link, drainUntilMs }) =>
        standby && link !== null && drainUntilMs === null && (health === 'standby' || health === 'joining'),
    )
    .sort((a, b) => Number(b.health === 'standby') - Number(a.health === 'standby') || a.incarnation - b.incarnation);
}

/** Promotes a worker, so that it gets work. */
function activate(out: MasterOutbox, member: WorkerMember): void {
  const { node, incarnation, health } = member;
  out.state.balancing.allBusy = null;
  member.standby = false;
  setHealth(member, 'ready', out.nowMs);
  out.publish({ type: 'member-promoted', node, incarnation, wasStandby: health === 'standby' });
  out.send(member, { t: 'promote' });
}

/**
 * Puts a worker into standby: it finishes its tasks and gets no new ones. `warmUpMs` is set if it has just warmed up.
 */
function standBy(out: MasterOutbox, member: WorkerMember, warmUpMs: number | null): void {
  const { node, incarnation } = member;
  member.standby = true;
  setHealth(member, 'standby', out.nowMs);
  out.publish({ type: 'member-standby', node, incarnation, warmUpMs });
}

const workersOf = ({ membership, settings }: MasterState): WorkerMember[] =>
  scaledWorkers(membership.members, settings.autoscaler);

const rounded = (value: number): number => Math.round(value * 100) / 100;
