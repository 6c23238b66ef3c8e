/** Progress and estimated duration of a resilience run. Pure. */
import type { FaultName } from './cell.ts';
import type { ServiceEdge } from './evidence.ts';
import { MESSAGE_HANG_MS } from './faults/hung.ts';
import { DELAY_MS } from './faults/slow.ts';
import type { ResilienceMessage } from './messages.ts';
import type { RequestCheck } from './preflight.ts';
import type { PlannedRow, ResilienceReport } from './report.ts';
import { hasCalls, isRare, isVeryRare } from './traffic-pattern.ts';

/** Progress of a run. A *trial* is a group of checks that run concurrently; one is running while `step` is `trying`. */
export type ResilienceProgress = {
  /**
   * `waiting` for the services to be ready, `watching` the normal traffic, `trying` a fault, `restarting` services that
   * did not recover, or `restoring` the project at the end.
   */
  step: 'waiting' | 'watching' | 'restarting' | 'trying' | 'restoring';
  /** The trial that started last; null before the first. */
  trial: { fault: FaultName; edge: string } | null;
  done: number;
  /** Total number of trials, of which `done` have finished. 0 until the connections are known. */
  of: number;
  /** Estimated time remaining. */
  leftMs: number;
  /** Warnings from planning, about connections that will not be tested or may be inconclusive. */
  warnings?: ResilienceMessage[];
  /** For each request that Orrery sends as the workload, its result before the first fault. */
  requests?: RequestCheck[];
  /** The report so far, once the connections are known. */
  report?: ResilienceReport;
  /** The checks in progress. */
  running?: (ServiceEdge & { fault: FaultName })[];
};

/** Minimum length of the initial observation, which discovers the connections. */
export const OBSERVED_MS = 10_000;
/** Minimum time for which traffic must be normal before the next fault is injected. */
export const MIN_REFERENCE_MS = 3_000;
/** Polling interval to assume for a request that was seen only once. */
const ASSUMED_INTERVAL_MS = 70_000;

/**
 * Typical time from the injection of a fault to the caller's recovery, on a connection with frequent traffic. Most
 * callers have no timeout, so a hang usually lasts until a call is overdue (33 s). The time for `restarted` includes a
 * second restart, which restores the callee's original address.
 */
const TYPICAL_MS: Record<FaultName, number> = { slow: 4_000, hung: 30_000, refused: 7_000, restarted: 18_000 };
/**
 * How many polling intervals each fault's check takes if the caller polls rarely. The check waits one interval for a
 * call that meets the fault. Some faults need a second interval to observe the recovery.
 */
const PERIODS: Record<FaultName, number> = { slow: 1, hung: 2, refused: 2, restarted: 1 };
/** Time to confirm that messages flow again. */
const MESSAGE_RECOVERY_MS = 3_000;

/** Estimated duration of these faults on one connection whose traffic is not known yet. */
export const expectedMs = (faults: readonly FaultName[]): number =>
  faults.reduce((sum, fault) => sum + MIN_REFERENCE_MS + TYPICAL_MS[fault], 0);

/**
 * Length of the reference period: how long traffic must be normal before a check starts. With frequent traffic, the
 * check uses this period for comparison, so it must contain several requests.
 */
export const referenceMs = ({ traffic }: PlannedRow): number =>
  isRare(traffic) ? MIN_REFERENCE_MS : Math.max(MIN_REFERENCE_MS, 3.5 * (traffic.intervalMs ?? 0));

export function expectedCheckMs(fault: FaultName, row: PlannedRow): number {
  const { traffic, origins } = row;
  const sequentialCalls = Math.max(0, ...origins.map(({ calls }) => calls));
  const faultMs = hasCalls(traffic)
    ? Math.max(TYPICAL_MS[fault], fault === 'slow' ? sequentialCalls * DELAY_MS : 0)
    : (fault === 'hung' ? MESSAGE_HANG_MS : TYPICAL_MS[fault]) + MESSAGE_RECOVERY_MS;
  const periods = isVeryRare(traffic) ? 1 : PERIODS[fault];
  const pollingMs = isRare(traffic) ? periods * (traffic.intervalMs ?? ASSUMED_INTERVAL_MS) : 0;
  return Math.max(referenceMs(row) + faultMs, pollingMs);
}
