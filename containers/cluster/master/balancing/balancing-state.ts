/** The balancer's in-memory state, excluding per-worker records. */
import { acceptsTasks, type Members } from '../workers/worker-member.ts';
import { Explanations } from './explanations.ts';
import { QueueDelay } from './queue-delay.ts';
import { RetryBudget } from './retry-budget.ts';

const RETRY_AFTER_S_MAX = 30;

export class BalancingState {
  explanations = new Explanations();
  budget = new RetryBudget();
  delay = new QueueDelay();
  /** Combined throughput of all workers in tasks per ms, as of the last tick. Null while unknown. */
  ratePerMs: number | null = null;
  /** The time at which all current ejections have ended. After it, the check for panic mode can be skipped. */
  ejectionsUntilMs = 0;
  /**
   * Set when no worker had capacity for a task of `kind`. `changed` lists the workers that have sent a result or
   * heartbeat since then; only they may have free capacity now.
   */
  allBusy: { kind: string; changed: Set<string> } | null = null;
}

/** Estimated time in ms to dispatch `waiting` tasks. Null while unknown. */
export function waitOf(waiting: number, { ratePerMs }: BalancingState): number | null {
  return ratePerMs === null ? null : waiting / ratePerMs;
}

/** Returns the Retry-After value for a rejected request: the estimated wait, in whole seconds. */
export function retryAfterS(waiting: number, state: BalancingState): number {
  return Math.min(RETRY_AFTER_S_MAX, Math.max(1, Math.ceil((waitOf(waiting, state) ?? 0) / 1_000)));
}

/** Estimates the combined throughput in tasks per ms from response times. Null until a worker has responded. */
export function serviceRate(members: Members): number | null {
  let perMs = 0;
  let measured = 0;
  let available = 0;
  for (const member of members.values()) {
    if (!acceptsTasks(member)) continue;
    available++;
    const { ewmaMs } = member.record;
    if (ewmaMs === null) continue;
    measured++;
    perMs += member.capacity / Math.max(0.01, ewmaMs);
  }
  // Assume that workers that have not responded yet are as fast as the average of the others.
  return measured === 0 ? null : (perMs * available) / measured;
}
