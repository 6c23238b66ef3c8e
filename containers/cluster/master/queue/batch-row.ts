/**
 * The master's record of a batch: its counts and its state machine.
 *
 *   OPEN ──seal──► RUNNING ──last task is final──► COMPLETE (all done) or PARTIAL (some dead)
 *                     ▲                                              │
 *                     └───────────────redrive of a dead task─────────┘
 */
import {
  DEFAULT_TENANT,
  type BatchEvent,
  type BatchState,
  type BatchView,
  type OrderState,
} from '../../../shared/protocol/tasks.ts';

export type BatchRow = {
  id: string;
  name: string | null;
  tenant?: string;
  /** Hash of the submitted body, used to recognize a resubmission. */
  hash: string;
  /** False while the batch is open: it takes more tasks, and ends only after it is sealed. */
  sealed?: boolean;
  total: number;
  done: number;
  dead: number;
  /** Number of times the batch has ended. A redrive reopens it. */
  round: number;
  createdAtMs: number;
  updatedAtMs: number;
  /** Null until the batch ends, and again after a redrive. */
  endedAtMs: number | null;
  /** State of a fruit order. Absent for all other batches. */
  order?: OrderState;
};

export type BatchSpec = Pick<BatchRow, 'id' | 'name' | 'tenant' | 'hash' | 'sealed'>;

/**
 * Identifies one ending of a batch. `number` is the sequence number of its event among all batches. `round` counts how
 * often this batch has ended, since a redrive reopens it.
 */
export type BatchEnd = { number: number; round: number };

/** A batch's counts of done and dead tasks after a change. `end` is set if the change ended the batch. */
export type Tally = { done: number; dead: number; end?: BatchEnd };

export function stateOf({ endedAtMs, dead, sealed, order }: BatchRow): BatchState {
  if (order === 'handed-over') return order;
  if (endedAtMs !== null) return dead > 0 ? 'partial' : 'complete';
  return sealed === false ? 'open' : 'running';
}

/** Whether the batch is finished once it has `done` successful and `dead` failed tasks. */
export function endsWith({ sealed, total }: BatchRow, done: number, dead: number): boolean {
  return sealed !== false && done + dead === total;
}

export function batchViewOf(batch: Readonly<BatchRow>): BatchView {
  const { id, name, tenant, sealed, total, done, dead, round, createdAtMs, endedAtMs, order } = batch;
  return {
    id,
    name,
    tenant: tenant ?? DEFAULT_TENANT,
    state: stateOf(batch),
    sealed: sealed !== false,
    total,
    done,
    failed: dead,
    round,
    created_at: new Date(createdAtMs).toISOString(),
    ended_at: endedAtMs === null ? null : new Date(endedAtMs).toISOString(),
    took_ms: endedAtMs === null ? null : Math.max(0, Math.round(endedAtMs - createdAtMs)),
    ...(order !== undefined && { order }),
  };
}

/** Builds the event that is published when a batch ends. */
export function endEvent({ id, round, total, done, dead }: BatchRow, number: number, atMs: number): BatchEvent {
  const state = dead > 0 ? 'partial' : 'complete';
  return { number, batch: id, round, state, total, done, failed: dead, atMs: Math.round(atMs) };
}
