/** The master's settings, as plain data so that tests can override them. docs/algorithms.md explains the mechanisms. */
import { PHI_DEFAULTS } from '../../algorithms/phi-accrual.ts';
import { autoscalerDefaults, type AutoscalerSettings } from '../../../shared/protocol/autoscaler.ts';
import type { BalancerParameters } from '../../../shared/protocol/balancing.ts';
import type { LineSettings } from '../../../shared/protocol/control.ts';
import { ORDER_DEFAULTS, type OrderSettings } from '../../../shared/protocol/external.ts';
import type { DetectorParameters } from '../../../shared/protocol/stream.ts';
import { SERVICE_MS_MAX } from '../../../shared/protocol/tasks.ts';

/** Settings that can change while the master runs. They survive restarts. */
export type Tuning = {
  phi: DetectorParameters;
  balancer: BalancerParameters;
  lineMode: LineSettings;
  autoscaler: AutoscalerSettings;
  /** Settings for fruit orders: their execution times, and whether built-in workers take their tasks. */
  orders: OrderSettings;
  /** Names of the functions that the panel has loaded. */
  functions: string[];
};

const FIXED = {
  tickMs: 250,
  probeTimeoutMs: 500,
  /** Time a draining worker gets to finish. Longer than any task, so only hung tasks are revoked. */
  drainTimeoutMs: SERVICE_MS_MAX + 15_000,
  /** Minimum duration of a lease. Heartbeats that list the task renew it. */
  leaseMs: 30_000,
  /** A task counts as lost if it was dispatched at least this long ago and its worker's heartbeat does not list it. */
  unreportedLeaseMs: 5_000,
  attemptsMax: 5,
  backoffBaseMs: 1_000,
  backoffCapMs: 60_000,
  /** Maximum number of unfinished tasks. */
  depthMax: 10_000,
  /** Maximum number of synchronous requests waiting for a worker. */
  syncDepthMax: 1_000,
  /**
   * While both synchronous and durable tasks are waiting, every n-th dispatch takes a durable task, so that durable
   * tasks do not starve.
   */
  durableLaneEvery: 5,
  /** Memory limit for all tasks; see retention.ts for the eviction order. */
  taskBytesMax: 64 * 1024 * 1024,
  /** Maximum numbers of retained done and failed tasks. */
  finishedMax: 20_000,
  deadMax: 20_000,
  /** Maximum number of completed synchronous tasks kept in memory after their clients waited for the result. */
  completedRequestsMax: 2_000,
  /**
   * Under heavy load, only this many completed synchronous tasks are retained per tick. The rest are dropped at once.
   */
  completedRequestsPerTick: 64,
  /** Maximum number of completed synchronous tasks written to the log per tick. The newest are written. */
  loggedPerTickMax: 64,
  finishedKeepMs: 24 * 3_600_000,
  /**
   * Maximum numbers of stored batches and idempotency keys. Only batches that have ended are evicted. Client-chosen ids
   * count as keys.
   */
  batchesMax: 2_000,
  keysMax: 100_000,
  /** Number of log entries that triggers a snapshot. Replaying them at startup takes about 0.3 s. */
  snapshotEvery: 100_000,
  /** Decay time constant of a worker's response-time average. */
  ewmaTauMs: 10_000,
  /** Slow start: a new worker's weight ramps up over this time. */
  slowStartMs: 10_000,
  /** Consecutive errors after which a worker is ejected for a while. */
  ejectAfterErrors: 5,
};

/** A lease lasts at least this many heartbeat intervals, so one late heartbeat does not expire it. */
const LEASE_HEARTBEATS = 3;

export type MasterSettings = typeof FIXED & Tuning;

/**
 * Returns the default settings. `memoryBytes`, the machine's memory, determines the autoscaler's maximum worker count.
 */
export function defaultSettings(heartbeatIntervalMs: number, memoryBytes = 0): MasterSettings {
  return {
    ...FIXED,
    leaseMs: Math.max(FIXED.leaseMs, LEASE_HEARTBEATS * heartbeatIntervalMs),
    phi: { heartbeatIntervalMs, ...PHI_DEFAULTS },
    balancer: { policy: 'pull', shed: 'with-deadline' },
    lineMode: { quitStops: false },
    autoscaler: autoscalerDefaults(memoryBytes),
    orders: ORDER_DEFAULTS,
    functions: [],
  };
}
