/** Queries and rows of the Tasks page, without React. */
import { TASK_KINDS, TASK_STATUSES, type FruitPayload, type TaskKind, type TaskView } from '#protocol/tasks.ts';
import type { TaskSearch } from '#contract/inputs.ts';

export const FRUITS = ['apple', 'banana', 'cherry', 'mango', 'orange', 'pear'] as const;
export type BasketFruit = (typeof FRUITS)[number];
export type Basket = Partial<Record<BasketFruit, number>>;

/** One payload for each piece of fruit, in the order of FRUITS. */
export function payloadsOf(basket: Basket): FruitPayload[] {
  return FRUITS.flatMap((fruit) => Array.from({ length: basket[fruit] ?? 0 }, () => ({ fruit })));
}

export const STATUS_CHOICES = ['all', ...TASK_STATUSES] as const;
export const KIND_CHOICES = ['all', ...TASK_KINDS] as const;

/** Filter of the task table. A field that is empty or `all` matches every task. */
export type Filter = {
  search: string;
  status: (typeof STATUS_CHOICES)[number];
  kind: 'all' | TaskKind;
  worker: string;
  batch: string;
};
export const NO_FILTER: Filter = { search: '', status: 'all', kind: 'all', worker: '', batch: '' };

/**
 * Converts a filter to request parameters, leaving out the status. Used for both searching and redriving (requeueing
 * failed tasks).
 */
export function taskCriteria({ search, kind, worker, batch }: Filter): Omit<TaskSearch, 'after' | 'limit' | 'status'> {
  return {
    ...(search.trim() === '' ? {} : { search: search.trim() }),
    ...(kind === 'all' ? {} : { kind }),
    ...(worker === '' ? {} : { worker }),
    ...(batch === '' ? {} : { batch }),
  };
}

export function queryOf(filter: Filter, after: string | null, limit: number): TaskSearch {
  return { ...taskCriteria(filter), ...(filter.status === 'all' ? {} : { status: filter.status }), after, limit };
}

export function payloadText(payload: unknown): string {
  return typeof payload === 'string' ? payload : JSON.stringify(payload);
}

/** Returns the label of a task in an order: its fruit, its text payload, or else its ID. */
export function itemName({ payload, id }: TaskView): string {
  if (typeof payload === 'object' && payload !== null && 'fruit' in payload) return String(payload.fruit);
  return typeof payload === 'string' ? payload : id;
}

/** Remaining execution time of a fruit task; null if it is not in progress. */
export function leftMs({ payload, status, updated_at: assignedAt }: TaskView, nowMs: number): number | null {
  if (status !== 'assigned' || typeof payload !== 'object' || payload === null) return null;
  const { execution_time: durationS } = payload as { execution_time?: unknown };
  return typeof durationS === 'number' ? Math.max(0, Date.parse(assignedAt) + durationS * 1_000 - nowMs) : null;
}

/** Tasks change without a journal event, so the page polls them. */
export const POLL_MS = 1_000;

/** The delay until the next poll; null once all these tasks have finished. */
export const untilFinal = (...tasks: Pick<TaskView, 'status'>[]): number | null =>
  tasks.every(({ status }) => status === 'done' || status === 'failed') ? null : POLL_MS;
