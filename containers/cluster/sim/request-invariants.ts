/** Invariants of synchronous requests. master-invariant.ts describes the hooks `started`, `step` and `effect`. */
import { isPanic } from '../master/balancing/ejection.ts';
import { isFinal, isRequest } from '../master/queue/task-row.ts';
import { isIdempotentKind } from '../../shared/protocol/tasks.ts';
import { invariantOfProcess, masterInvariant, assignmentsIn } from './master-invariant.ts';

/** Checks that no request gets two responses, and that none gets a result that was produced after its deadline. */
export const oneResponseInTime = masterInvariant('one response, on time', () => {
  const responded = new Set<number>();
  /** Each request's deadline. The check keeps its own copy, so that it catches a master that loses one. */
  const deadlines = new Map<number, number>();
  return {
    started() {
      responded.clear();
      deadlines.clear();
    },
    step({ event, state }) {
      if (event.kind !== 'submit' || event.deadlineMs === undefined) return;
      const row = state.queue.rows.get(event.spec.id);
      // Allow one attempt, because a new request can be dispatched in the same step in which it is submitted.
      const isNewRequest = row !== undefined && isRequest(row) && row.attempts <= 1;
      if (isNewRequest && row.deadlineAtMs !== undefined) deadlines.set(event.request, row.deadlineAtMs);
    },
    effect(effect) {
      if (effect.kind !== 'respond') return null;
      const { request, response } = effect;
      if (responded.has(request)) return `request ${request} got two responses`;
      responded.add(request);
      const dueAtMs = deadlines.get(request);
      if (response.kind !== 'task' || dueAtMs === undefined) return null;
      const { id, updatedAtMs } = response.row;
      if (!isFinal(response.row)) return `task ${id} was returned unfinished to a request with a deadline`;
      return updatedAtMs >= dueAtMs ? `the result of task ${id} was returned after its deadline` : null;
    },
  };
});

/** Workers ejected for errors get no tasks, unless too few others are healthy (panic mode). */
export const ejectedGetNothing = invariantOfProcess('ejected workers get no tasks', () => {
  const ejectedUntil = new Map<string, number>();
  return ({ effects, state: { queue, membership } }) => {
    for (const effect of effects) {
      if (effect.kind === 'publish' && effect.event.type === 'member-joined') ejectedUntil.delete(effect.event.node);
      for (const { task } of assignmentsIn(effect)) {
        const lease = queue.rows.get(task)?.lease;
        if (!lease) continue;
        const wasEjected = (ejectedUntil.get(lease.worker) ?? 0) > lease.sinceMs;
        if (wasEjected && !isPanic(membership.members, lease.sinceMs))
          return `${lease.worker} got task ${task} while it was ejected`;
      }
    }
    // Record this step's ejections last, so that they apply from the next step on.
    for (const effect of effects) {
      if (effect.kind !== 'publish' || effect.event.type !== 'worker-ejected') continue;
      const { node } = effect.event;
      ejectedUntil.set(node, membership.members.get(node)?.record.ejectedUntilMs ?? 0);
    }
    return null;
  };
});

/**
 * In any ten seconds, the retry budget allows three retries plus one for every five requests. The check below knows
 * times only to the nearest tick. To avoid false alarms, it counts requests over a slightly longer window and retries
 * over a slightly shorter one.
 */
const FREE_RETRIES = 3;
const RETRY_RATIO = 0.2;
const REQUEST_WINDOW_MS = 10_500;
const RETRY_WINDOW_MS = 9_000;

/**
 * Checks that a request is attempted at most twice, and only once unless it is idempotent. Also checks that retries
 * stay within the retry budget.
 */
export const retriesAreBounded = masterInvariant('retries are bounded', () => {
  const attemptsByTask = new Map<string, number>();
  /** Ids of the tasks that are safe to retry because their client chose the id or sent an idempotency key. */
  const keyed = new Set<string>();
  const requestTimesMs: number[] = [];
  const retryTimesMs: number[] = [];
  return {
    started() {
      attemptsByTask.clear();
      requestTimesMs.length = 0;
      retryTimesMs.length = 0;
    },
    step({ event, effects, state }) {
      const nowMs = state.membership.lastTickMs ?? 0;
      if (event.kind === 'submit') {
        if (event.spec.keyed) keyed.add(event.spec.id);
        // The id may have been freed and reused by a new task, so restart its count.
        if (state.queue.rows.get(event.spec.id)?.attempts === 0) attemptsByTask.delete(event.spec.id);
        if (state.waitingFor.has(event.request)) requestTimesMs.push(nowMs);
      }
      // Record each retry that the master has counted since the last step.
      while (retryTimesMs.length < state.counters.requestRetries) {
        retryTimesMs.push(nowMs);
        const recentRetries = retryTimesMs.filter((atMs) => atMs > nowMs - RETRY_WINDOW_MS).length;
        const recentRequests = requestTimesMs.filter((atMs) => atMs > nowMs - REQUEST_WINDOW_MS).length;
        if (recentRetries > FREE_RETRIES + RETRY_RATIO * recentRequests)
          return `${recentRetries} retries for ${recentRequests} requests exceed the retry budget`;
      }
      for (const { task, kind } of effects.flatMap(assignmentsIn)) {
        const row = state.queue.rows.get(task);
        if (row === undefined || !isRequest(row)) continue;
        const attempts = (attemptsByTask.get(task) ?? 0) + 1;
        attemptsByTask.set(task, attempts);
        if (attempts > 2) return `task ${task} was attempted ${attempts} times`;
        const isIdempotent = keyed.has(task) || isIdempotentKind(kind);
        if (attempts > 1 && !isIdempotent) return `${kind} task ${task} is not idempotent, but was attempted twice`;
      }
      return null;
    },
  };
});
