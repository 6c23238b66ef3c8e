/** The progress of a resilience run, as windows and the command line show it. */
import type { ServiceEdge } from '../edge.ts';
import type { RequestCheck } from '../facts/preflight.ts';
import type { ResilienceMessage } from '../message.ts';
import type { AnyFault, FaultName } from '../recording/events.ts';
import type { ResilienceReport } from '../result/report.ts';

/** Progress of a run. A *trial* is one injection of a fault; at least one is running while `step` is `trying`. */
export type ResilienceProgress = {
  /**
   * `waiting` for the services to be ready, `watching` the normal traffic, `trying` a fault, `restarting` services that
   * did not recover, or `restoring` the project at the end.
   */
  step: 'waiting' | 'watching' | 'restarting' | 'trying' | 'restoring';
  /**
   * The trial that started last, preferably one with frequent traffic; null before the first. In a sandbox's experiments,
   * `edge` names the write, and `point` is where the fault is injected.
   */
  trial: { fault: AnyFault; edge: string; point?: ServiceEdge } | null;
  done: number;
  /** The number of planned checks, of which `done` have run. 0 until the first fault, and constant from then on. */
  of: number;
  /** Estimated time remaining. */
  leftMs: number;
  /** Warnings from planning, about connections that will not be tested or may be inconclusive. */
  warnings?: ResilienceMessage[];
  /** For each request that Orrery sends as the workload, its result before the first fault. */
  requests?: RequestCheck[];
  /** The report so far, once the connections are known. */
  report?: ResilienceReport;
  /** What the run is waiting for, where that takes much longer than expected. `overdue` names the check, if there is one. */
  waits?: { overdue: ResilienceMessage | null; waitsFor: ResilienceMessage }[];
  /** The checks in progress. */
  running?: (ServiceEdge & { fault: FaultName })[];
};
