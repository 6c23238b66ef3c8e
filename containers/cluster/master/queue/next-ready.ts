/**
 * Selects the next task to dispatch from the queue's three lanes: synchronous, durable and pulled.
 *
 * Tasks in the pulled lane are meant for workers that poll. They are selected here only if the setting `orders.native`
 * is on and the other lanes have no candidate.
 */
import type { Lanes, TaskQueue } from './queue-state.ts';
import type { MasterSettings } from './settings.ts';
import type { TaskLane, TaskRow } from './task-row.ts';

/** Number of tasks at the head of a queue that are scanned for a match. */
export const SCAN_MAX = 64;

type TaskPredicate = (row: TaskRow) => boolean;
const anything: TaskPredicate = () => true;

/**
 * Peeks at the next task to dispatch. The synchronous lane has priority but cannot starve the durable lane. `matches`
 * filters the candidates.
 */
export function nextReady(
  queue: TaskQueue,
  settings: MasterSettings,
  lanes: Lanes = queue,
  matches: TaskPredicate = anything,
): TaskRow | null {
  const sync = headOf(queue, 'sync', lanes, matches);
  const durable = headOf(queue, 'durable', lanes, matches);
  if (sync === null && durable === null) return settings.orders.native ? headOf(queue, 'pulled', lanes, matches) : null;
  if (sync === null || durable === null) return sync ?? durable;
  return isDurableTurn(queue, settings) ? durable : sync;
}

/**
 * Whether the next dispatch should take a durable task. Applies only while both synchronous and durable tasks are
 * waiting.
 */
export function isDurableTurn({ syncDispatchStreak }: TaskQueue, { durableLaneEvery }: MasterSettings): boolean {
  return syncDispatchStreak + 1 >= durableLaneEvery;
}

/**
 * Returns the first ready task in a lane (one of the task FIFOs) that satisfies `matches` and is not yet assigned to a
 * worker. First removes stale ids from the head of the lane, then scans at most SCAN_MAX ids.
 */
export function headOf(
  queue: TaskQueue,
  lane: TaskLane,
  lanes: Lanes = queue,
  matches: TaskPredicate = anything,
): TaskRow | null {
  const fifo = lanes.ready[lane];
  for (let id = fifo.peek(); id !== undefined; id = fifo.peek()) {
    const row = readyIn(queue, lane, id);
    if (row !== null) return matches(row) ? row : scanForMatch(queue, lane, lanes, matches);
    // The id at the head is stale.
    fifo.shift();
  }
  return null;
}

/** Returns the first ready task that satisfies `matches` among a lane's first SCAN_MAX ids. */
function scanForMatch(queue: TaskQueue, lane: TaskLane, lanes: Lanes, matches: TaskPredicate): TaskRow | null {
  const matchingId = lanes.ready[lane].find((id) => {
    const candidate = readyIn(queue, lane, id);
    return candidate !== null && matches(candidate);
  }, SCAN_MAX);
  return matchingId === undefined ? null : (queue.rows.get(matchingId) ?? null);
}

/** Returns the row if it can still be dispatched from this lane. */
export function readyIn({ rows, delayed, workerQueues }: TaskQueue, lane: TaskLane, id: string): TaskRow | null {
  const row = rows.get(id);
  // The id may be stale: the task may be gone, no longer ready, or moved to another lane by a redrive.
  if (row === undefined || row.state !== 'READY' || row.lane !== lane) return null;
  // Skip a task that is in backoff or already in a worker's queue.
  return (delayed.size > 0 && delayed.has(id)) || workerQueues.has(id) ? null : row;
}
