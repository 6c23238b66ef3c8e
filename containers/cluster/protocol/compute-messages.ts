/**
 * Messages between the master and workers, sent as frame heads. Workers are authenticated by the cluster secret, but
 * their messages are still validated against the schemas below before a core sees them.
 *
 * Flow control is credit-based. A worker's hello grants the master as many credits as the worker has capacity. Each
 * task takes one, which is returned when its result is acknowledged (`settled`) or its lease is lost. Tasks therefore
 * never queue inside a worker, and the next task is sent in the same event-loop turn in which a result arrives.
 *
 * The master sets the heartbeat interval in the welcome and in every heartbeat reply (`heard`), so a change reaches
 * running workers.
 *
 *   worker → master   hello (info: WorkerInfo), heartbeat (+ holding), results → settled, warmed, leave
 *   master → worker   welcome (+ heartbeatIntervalMs), heard (+ heartbeatIntervalMs), tasks, cancel, stand-by, promote,
 *                     drain, dead
 */
import { z } from 'zod';
import {
  ERROR_LENGTH_MAX,
  HOLDING_MAX,
  RESULT_LENGTH_MAX,
  TASK_ID_LENGTH_MAX,
} from '../../shared/protocol/compute-limits.ts';
import { heartbeat } from '../../shared/protocol/heartbeat.ts';
import { nodeAddress } from './node-address.ts';

/**
 * Fencing token of a lease: the master's boot epoch and a counter. If a task has two leases, only the newer one is
 * valid.
 */
export type LeaseToken = readonly [epoch: number, n: number];

export const tokenSchema = z.tuple([z.number().int().min(0), z.number().int().min(0)]).readonly();

/** What a worker reports about itself in the `info` field of its hello frame. */
export const workerInfo = z.object({
  /** Maximum number of concurrent tasks. */
  capacity: z.number().int().min(1).max(1_000),
  kinds: z.array(z.string().max(50)).max(100),
  /** `host:port` of the worker's liveness probe. */
  probe: nodeAddress,
  /** True if the worker is a standby, false if it was promoted, and null if no master has assigned it a role yet. */
  standby: z.boolean().nullable().default(null),
  /** Tokens of the leases that the worker still holds. Running tasks and unreported results survive a reconnect. */
  holding: z.array(tokenSchema).max(HOLDING_MAX).default([]),
});
export type WorkerInfo = z.infer<typeof workerInfo>;

/** A heartbeat plus `holding`, the leases to renew. */
export const workerHeartbeat = heartbeat.extend({ holding: z.array(tokenSchema).max(HOLDING_MAX) });
export type WorkerHeartbeat = z.infer<typeof workerHeartbeat>;

/** Assigns one task to a worker. The master has already validated the payload. */
export type TaskAssignment = {
  task: string;
  kind: string;
  payload: unknown;
  token: LeaseToken;
  /** Time left until the deadline, in ms. */
  withinMs?: number;
  /** W3C trace context with this attempt as the parent. If set, the worker reports its start time. */
  traceparent?: string;
};

/**
 * The outcome of one attempt. `retry` is true if another attempt may succeed, and false for deterministic failures such
 * as division by zero.
 */
export const taskOutcome = z.union([
  z.object({ ok: z.literal(true), result: z.union([z.string().max(RESULT_LENGTH_MAX), z.number(), z.null()]) }),
  z.object({ ok: z.literal(false), error: z.string().max(ERROR_LENGTH_MAX), retry: z.boolean() }),
]);
export type TaskOutcome = z.infer<typeof taskOutcome>;

export const taskResult = z.object({
  task: z.string().min(1).max(TASK_ID_LENGTH_MAX),
  token: tokenSchema,
  /** Execution time on the worker in ms, excluding queueing. */
  serviceMs: z.number().min(0),
  /** Wall-clock start time. Set only for traced tasks. */
  startedAtMs: z.number().min(0).optional(),
  outcome: taskOutcome,
});
export type TaskResult = z.infer<typeof taskResult>;

/**
 * Maximum number of results per frame; see compute-frames.ts for the encoding. The worker resends a frame until the
 * master acknowledges it with `settled`, which happens once every result is durable or rejected.
 */
export const RESULTS_MAX = 1_000;

/** The master's verdict on one reported result. `stale` means that the lease had ended and the result was discarded. */
export type ResultVerdict = 'accepted' | 'stale';

export type MasterToWorker =
  | { t: 'tasks'; tasks: TaskAssignment[] }
  /** These leases have ended: abort and discard their tasks. */
  | { t: 'cancel'; tokens: LeaseToken[] }
  /** No new tasks will follow; finish the current ones. */
  | { t: 'drain' }
  /** Tells the worker to enter standby: it warms up, then reports the time that took in a `warmed` frame. */
  | { t: 'stand-by' }
  /** Leave standby: tasks will follow. */
  | { t: 'promote' }
  /**
   * Tells the worker that its current incarnation was declared dead. It must discard its tasks and rejoin with an
   * incarnation number above `known`.
   */
  | { t: 'dead'; incarnation: number; known: number };
