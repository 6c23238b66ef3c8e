/** The table of tasks, with memory accounting. */
import { ChurnMap } from '../../algorithms/churn-map.ts';
import type { TaskRow, TaskSpec } from './task-row.ts';

/** Estimated memory of a row and its index entries, excluding its strings. */
const ROW_BYTES = 1_000;
/** Estimated memory of a non-string payload, whose size is bounded by its schema. */
const OBJECT_BYTES = 1_000;
const HISTORY_EVENT_BYTES = 200;
/** Bytes counted per character of a string. Two is the worst case; V8 stores most strings with one. */
const UNIT_BYTES = 2;

/** Returns the minimum memory that a task will need. */
export function bytesOfSpec({ payload }: Pick<TaskSpec, 'payload'>): number {
  return ROW_BYTES + (typeof payload === 'string' ? payload.length * UNIT_BYTES : OBJECT_BYTES);
}

export function bytesOfRow(row: Pick<TaskRow, 'payload' | 'result' | 'error' | 'history'>): number {
  const { result, error, history } = row;
  const errorBytes = error === null ? 0 : error.length * UNIT_BYTES;
  const resultBytes = typeof result === 'string' ? result.length * UNIT_BYTES : 0;
  // Each history event may hold an error text. Estimate its size from the last error, because a task's attempts mostly
  // fail for the same reason.
  const historyBytes = history === undefined ? 0 : history.length * (HISTORY_EVENT_BYTES + errorBytes);
  return bytesOfSpec(row) + resultBytes + errorBytes + historyBytes;
}

/** All tasks, ordered by acceptance. */
export class TaskRows extends ChurnMap<string, TaskRow> {
  bytes = 0;
  /** Part of `bytes` that failed tasks use. */
  deadBytes = 0;

  override set(id: string, row: TaskRow): this {
    this.#count(this.get(id), -1);
    this.#count(row, 1);
    return super.set(id, row);
  }

  override delete(id: string): boolean {
    this.#count(this.get(id), -1);
    return super.delete(id);
  }

  /** Mutates a row and updates `bytes`. Every change to a row's state or strings must go through here. */
  change(row: TaskRow, change: () => void): void {
    this.#count(row, -1);
    change();
    this.#count(row, 1);
  }

  #count(row: TaskRow | undefined, sign: 1 | -1): void {
    if (row === undefined) return;
    const bytes = sign * bytesOfRow(row);
    this.bytes += bytes;
    if (row.state === 'DEAD') this.deadBytes += bytes;
  }
}
