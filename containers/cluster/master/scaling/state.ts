/** The autoscaler's state, with its measurements of requests. It is not persisted. */
import type { AutoscalerSettings, NextTrigger, ScalingVerdict } from '../../../shared/protocol/autoscaler.ts';
import { LoadWindow } from './load-window.ts';
import type { Members, WorkerMember } from '../workers/worker-member.ts';
import type { MonitorEvent } from '../../../shared/protocol/stream.ts';
import { poolOf } from '../queue/queue-state.ts';
import { isDemo, type TaskRow } from '../queue/task-row.ts';
import { ServiceByLoad } from './service-by-load.ts';
import { ScalingRuleState, type ScalingInputs, type ScalingRule } from './policy.ts';

/**
 * Measures how quickly a promoted worker starts working. `firstDispatchMs` is the delay from `neededAtMs` until it got
 * its first task, or null if it has none yet.
 */
export type PromotionTiming = { neededAtMs: number; wasStandby: boolean; firstDispatchMs: number | null };

export class Scaling {
  window: LoadWindow;
  /** Service times since `memory.contention` entered its current phase. */
  byLoad = new ServiceByLoad();
  /** State that the scaling rule keeps between decisions, including the desired worker count. */
  memory: ScalingRuleState;
  /** If set, overrides the configured policy's rule. Only the simulator sets it. */
  rule: ScalingRule | null = null;
  /** Whether a panel is connected. Only the panel can start and remove workers. */
  isPanelConnected = true;
  evaluatedAtMs = Number.NEGATIVE_INFINITY;
  /** Measurements that change slowly and are costly to compute. */
  slow: Pick<ScalingInputs, 'rate60' | 'service' | 'serviceAt' | 'p95Ms' | 'p95NowMs'> & { atMs: number } = {
    atMs: Number.NEGATIVE_INFINITY,
    rate60: 0,
    service: null,
    serviceAt: [],
    p95Ms: null,
    p95NowMs: null,
  };
  verdict: ScalingVerdict = 'learning';
  /** Number of workers that the rule computed; null when it cannot compute one. */
  need: number | null = null;
  next: NextTrigger = { growAtRate: null, shrinkTo: null, shrinkInMs: null };
  /** Sequence number of the last published scaling decision. */
  lastNumber = 0;
  /** When each reason for not scaling was last logged. Used to rate-limit those messages. */
  loggedAtMs = new Map<ScalingVerdict, number>();
  /**
   * Number of requests that each worker has served. Used to exclude a worker's first few requests, which are slower,
   * from the measurements.
   */
  served = new Map<string, number>();
  /** Promoted workers that have not returned a result yet, by name. */
  takeOvers = new Map<string, PromotionTiming>();
  /** Since when there have been fewer active workers than desired; null if there are enough. */
  shortSinceMs: number | null = null;

  constructor(desired: number, nowMs: number) {
    this.window = new LoadWindow(nowMs);
    this.memory = new ScalingRuleState(desired, nowMs);
  }
}

/**
 * This many of each worker's first requests are left out of the measurements, because the JIT has not warmed up yet.
 */
const COLD_REQUESTS = 5;
/** Minimum number of samples needed to estimate the service time distribution. */
const SERVICE_COUNT_MIN = 10;
const RECOMPUTE_EVERY_MS = 250;
const SERVICE_SPAN_MS = 30_000;

/** `concurrency` is the number of tasks that were leased when the task ended. */
type ServedTask = { worker: string; taskClass: string; heldMs: number; concurrency: number };

/** Records how long a request occupied its worker. */
export function recordServiceTime(
  { window, byLoad, served }: Scaling,
  { worker, taskClass, heldMs, concurrency }: ServedTask,
  nowMs: number,
): void {
  const servedBefore = served.get(worker) ?? 0;
  served.set(worker, servedBefore + 1);
  if (servedBefore < COLD_REQUESTS) return;
  window.served(nowMs, heldMs, concurrency);
  byLoad.add(taskClass, concurrency, heldMs, nowMs);
}

/** Discards the service times by load, when the test for contention enters a new phase. */
export function restartServiceByLoad(scaling: Scaling): void {
  scaling.byLoad = new ServiceByLoad();
  scaling.slow.serviceAt = [];
}

/** Returns the slow-changing measurements, recomputing them if stale. */
export function slowMeasurements(scaling: Scaling, nowMs: number): Scaling['slow'] {
  if (nowMs - scaling.slow.atMs < RECOMPUTE_EVERY_MS) return scaling.slow;
  const { window } = scaling;
  window.followMix(nowMs);
  scaling.slow = {
    atMs: nowMs,
    rate60: window.rate(nowMs, 60_000),
    // With too few recent samples, keep the previous service-time distribution.
    service:
      window.service(nowMs, SERVICE_SPAN_MS).count >= SERVICE_COUNT_MIN ? window.shape(nowMs) : scaling.slow.service,
    serviceAt: scaling.byLoad.recentBins(nowMs),
    p95Ms: window.p95Ms(nowMs, 10_000),
    p95NowMs: window.p95Ms(nowMs, 2_000),
  };
  return scaling.slow;
}

/** Records the first dispatch to a promoted worker. */
export function recordDispatch(scaling: Scaling, node: string, nowMs: number): void {
  const takeOver = scaling.takeOvers.get(node);
  if (takeOver !== undefined && takeOver.firstDispatchMs === null)
    takeOver.firstDispatchMs = nowMs - takeOver.neededAtMs;
}

/**
 * Returns a `took-over` event if this is the worker's first result since its promotion, otherwise null. The event's
 * times are measured from when the autoscaler needed the worker. Call it for every result.
 */
export function completeTakeOver(scaling: Scaling, node: string, nowMs: number): MonitorEvent | null {
  const takeOver = scaling.takeOvers.get(node);
  if (takeOver === undefined || takeOver.firstDispatchMs === null) return null;
  scaling.takeOvers.delete(node);
  const { neededAtMs, wasStandby, firstDispatchMs } = takeOver;
  return { type: 'took-over', node, wasStandby, givenMs: firstDispatchMs, answeredMs: nowMs - neededAtMs };
}

/** Raises the desired count to cover workers that were active before the master restarted. */
export function adopt({ memory }: Scaling, autoscaler: AutoscalerSettings, members: Members): void {
  if (!autoscaler.enabled) return;
  const active = scaledWorkers(members, autoscaler).filter(isActive).length;
  memory.desired = Math.min(autoscaler.maximum, Math.max(memory.desired, active));
}

/** The workers of the pool that the autoscaler measures and scales. */
export const scaledWorkers = (members: Members, autoscaler: AutoscalerSettings): WorkerMember[] =>
  [...members.values()].filter(({ pool }) => pool === autoscaler.function);

/** Whether a task is a request to the autoscaler's pool. */
export const isMeasured = (row: TaskRow, autoscaler: AutoscalerSettings): boolean =>
  row.lane === 'sync' && !isDemo(row) && poolOf(row.kind) === autoscaler.function;

/** True when a worker gets work, or will get it after its first heartbeat. */
export function isActive({ health, standby, link, drainUntilMs, external }: WorkerMember): boolean {
  return (
    external === null &&
    (health === 'ready' || health === 'joining') &&
    !standby &&
    link !== null &&
    drainUntilMs === null
  );
}
