/** Builds the balancer's part of the telemetry samples. */
import { countReady } from '../queue/queue-state.ts';
import type { BalancerState, WorkerLoad } from '../../../shared/protocol/stream.ts';
import type { MasterState } from '../decisions/core-types.ts';
import { isGone } from '../../membership/membership.ts';
import { inFlightOf } from '../queue/task-queue.ts';
import { waitOf } from '../balancing/balancing-state.ts';
import { isEjected } from '../balancing/ejection.ts';
import { weightOf } from '../workers/worker-record.ts';

/**
 * Returns each worker's load. `dispatchedBefore` holds each worker's dispatch count at the previous call, and is
 * updated in place.
 */
export function workerLoads(state: MasterState, nowMs: number, dispatchedBefore: Map<string, number>): WorkerLoad[] {
  const { queue, membership, settings } = state;
  const present = [...membership.members.values()].filter((member) => !isGone(member));
  // Count the dispatches since the last sample. If a counter went down, the worker restarted and counts from 0.
  const deltas = present.map(({ node, record: { dispatched } }) => {
    const before = dispatchedBefore.get(node) ?? 0;
    return dispatched - (before > dispatched ? 0 : before);
  });
  const total = deltas.reduce((sum, count) => sum + count, 0);
  dispatchedBefore.clear();
  return present.map(({ node, capacity, record }, at) => {
    dispatchedBefore.set(node, record.dispatched);
    return {
      node,
      inFlight: inFlightOf(queue, node),
      capacity,
      waiting: queue.workerQueues.waitingAt(node),
      ewmaMs: record.ewmaMs === null ? null : Math.round(record.ewmaMs * 100) / 100,
      dispatched: record.dispatched,
      share: total === 0 ? 0 : (deltas[at] ?? 0) / total,
      weight: weightOf(record, nowMs, settings.slowStartMs),
      ejectedUntilMs: isEjected(record, nowMs) ? record.ejectedUntilMs : null,
      consecutiveErrors: record.consecutiveErrors,
    };
  });
}

export function balancerState({ queue, settings, balancing, counters }: MasterState): BalancerState {
  const queueDepth = countReady(queue, 'sync');
  const waitMs = waitOf(queueDepth, balancing);
  return {
    policy: settings.balancer.policy,
    queueDepth,
    estimatedWaitMs: waitMs === null ? null : Math.round(waitMs * 10) / 10,
    shedding: balancing.delay.overloaded,
    shed: counters.shed,
    retries: counters.requestRetries,
    deadlineMissed: counters.deadlineMissed,
  };
}
