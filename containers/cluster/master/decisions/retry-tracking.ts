/**
 * Reports the retries and outcomes of a dead worker's tasks, so that the window can show them. Only a few tasks per
 * worker are tracked, because these events go into the journal, which must not grow with the load.
 */
import type { LeaseToken } from '../../protocol/compute-messages.ts';
import { heldBy } from '../queue/task-queue.ts';
import { isFinal, type TaskRow } from '../queue/task-row.ts';
import type { MasterOutbox } from './outbox.ts';

const FOLLOWED_PER_WORKER_MAX = 3;
const FOLLOWED_MAX = 30;

/**
 * A task whose retries are reported to the panel. `node` is the worker that died while it held the task.
 * `reportedToken` identifies the task's latest attempt that the panel has been told about.
 */
export type FollowedRetry = { row: TaskRow; node: string; reportedToken: LeaseToken };

/** Notes that a task ran out of time on `worker`, which no longer holds it if it is then declared dead. */
export function noteTimeout(out: MasterOutbox, worker: string): void {
  const member = out.state.membership.members.get(worker);
  if (member !== undefined) member.timedOut++;
}

/** Calls `endLeases`, then publishes which of the worker's tasks were requeued or failed as a result. */
export function reportLostLeases(out: MasterOutbox, node: string, endLeases: () => void): void {
  const { queue, followedRetries } = out.state;
  const held = heldBy(queue, node).flatMap((row) => (row.lease === null ? [] : { row, lease: row.lease }));
  endLeases();
  const lost = held.filter(({ row }) => row.lease === null);
  if (lost.length === 0) return;
  const requeued = lost.filter(({ row }) => !isFinal(row));
  const followed = requeued.slice(0, Math.min(FOLLOWED_PER_WORKER_MAX, FOLLOWED_MAX - followedRetries.size));
  for (const { row, lease } of followed) followedRetries.add({ row, node, reportedToken: lease.token });
  out.publish({
    type: 'leases-lost',
    node,
    requeued: requeued.length,
    failed: lost.length - requeued.length,
    followed: followed.map(({ row, lease }) => ({ task: row.id, kind: row.kind, heldMs: out.nowMs - lease.sinceMs })),
  });
}

/**
 * Publishes each new attempt and the outcome of the tracked tasks whose worker died. Call it at the end of every step.
 */
export function reportRetries(out: MasterOutbox): void {
  const { followedRetries } = out.state;
  if (followedRetries.size === 0) return;
  for (const followed of followedRetries) {
    const { row, node } = followed;
    if (isFinal(row)) {
      followedRetries.delete(followed);
      const worker = row.state === 'DONE' ? row.worker : null;
      out.publish({ type: 'task-retry-ended', node, task: row.id, worker });
    } else if (row.lease !== null && row.lease.token !== followed.reportedToken) {
      followed.reportedToken = row.lease.token;
      out.publish({ type: 'task-retried', node, task: row.id, worker: row.lease.worker, attempt: row.attempts });
    }
  }
}
