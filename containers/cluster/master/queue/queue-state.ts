/** The state of the task queue. It can be rebuilt from the log. */
import { ChurnMap } from '../../algorithms/churn-map.ts';
import { functionNameOf } from '../../../shared/protocol/functions.ts';
import { isBuiltInKind, type BatchEvent } from '../../../shared/protocol/tasks.ts';
import { WorkerQueues } from './worker-queues.ts';
import type { BatchRow } from './batch-row.ts';
import { Fifo } from './fifo.ts';
import type { WebhookRow } from './external-row.ts';
import type { Tuning } from './settings.ts';
import type { IdempotencyRow, TaskLane, TaskRow } from './task-row.ts';
import { TaskRows } from './task-rows.ts';

/** The ready tasks of one pool of workers. Pools have separate lanes, so that none waits behind another's tasks. */
export class Lanes {
  /** The FIFO of ready task ids for each lane. Ids are deleted lazily, so `nextReady` skips those that are stale. */
  ready: Record<TaskLane, Fifo> = { sync: new Fifo(), durable: new Fifo(), pulled: new Fifo() };
  /** Number of ready tasks in each lane, including those in the per-worker queues (`workerQueues`). */
  readyCount: Record<TaskLane, number> = { sync: 0, durable: 0, pulled: 0 };
}

/** The queue's own lanes are those of the built-in kinds. */
export class TaskQueue extends Lanes {
  /** Boot epoch, which increases at each start of the master. It is the first half of every lease token. */
  epoch = 0;
  /** Counter that forms the second half of every lease token. */
  lastToken = 0;
  rows = new TaskRows();
  /** The lanes of each function, by its name. */
  functionLanes = new Map<string, Lanes>();
  /** Per-worker queues of ready tasks that are already assigned to a worker. */
  workerQueues = new WorkerQueues();
  /** Ids of READY tasks that are in backoff. */
  delayed = new Set<string>();
  /** Leased tasks, by worker and then by task id. */
  leased = new Map<string, ChurnMap<string, TaskRow>>();
  leasedCount = 0;
  /** Ids of done tasks, oldest first, except those in `completedRequests`. */
  finished = new Fifo();
  /** Ids of failed tasks, oldest first and without duplicates. */
  dead = new Fifo();
  /** Ids of completed synchronous tasks whose clients waited for the result. They are the first to be evicted. */
  completedRequests = new Fifo();
  /**
   * A leaky-bucket counter that detects heavy load. It grows by one for each addition to `completedRequests`, up to
   * `completedRequestsMax`, and drops by `completedRequestsPerTick` on each tick.
   */
  recentlyCompleted = 0;
  /** Finished tasks of the synchronous lane that are not in the log yet. */
  unlogged: TaskRow[] = [];
  /** Number of consecutive dispatches from the synchronous lane. Used to keep it from starving the durable lane. */
  syncDispatchStreak = 0;
  batches = new Map<string, BatchRow>();
  /** The most recent batch-end events, oldest first. */
  events: BatchEvent[] = [];
  /** Sequence number of the newest batch-end event. */
  lastEvent = 0;
  /** Sequence number of the newest durable batch-end event. Later events are not published yet. */
  publishedEvent = 0;
  /** Clients' idempotency keys, oldest first. They are retained for a day, up to `keysMax` keys. */
  keys = new Map<string, IdempotencyRow>();
  /** Settings that were changed at runtime and override the defaults. */
  tuning: Partial<Tuning> = {};
  webhooks = new Map<string, WebhookRow>();
  /** Sequence number of the newest fruit-order task. */
  lastFruit = 0;
}

/** The function that a kind belongs to; undefined for a built-in kind. */
export const poolOf = (kind: string): string | undefined => (isBuiltInKind(kind) ? undefined : functionNameOf(kind));

export function lanesOfPool(queue: TaskQueue, pool: string | undefined): Lanes {
  if (pool === undefined) return queue;
  const lanes = queue.functionLanes.get(pool) ?? new Lanes();
  queue.functionLanes.set(pool, lanes);
  return lanes;
}

export const lanesOf = (queue: TaskQueue, kind: string): Lanes => lanesOfPool(queue, poolOf(kind));

/** Number of ready tasks in a lane, in all pools. */
export function countReady(queue: TaskQueue, lane: TaskLane): number {
  let count = queue.readyCount[lane];
  for (const { readyCount } of queue.functionLanes.values()) count += readyCount[lane];
  return count;
}
