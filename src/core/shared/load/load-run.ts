/** A load test run: its plan, its results and the cluster events during it. */
import type { Actor, JournalBody, JournalEvent } from '../state/journal.ts';
import type { LoadPlan } from './load-plan.ts';
import type { LoadSecond } from './load-second.ts';
import type { LoadSummary } from './load-summary.ts';
import { formatDuration } from '../format.ts';
import type { SweepStep } from '../sweep/sweep.ts';
import { describeTarget, formatShape } from './plan-text.ts';

/**
 *   starting → running ⇄ paused → draining → finished
 *                  └───────┴─ stop ──┴────→ stopped        failed: the generator could not go on
 */
export type LoadRunState = 'starting' | 'running' | 'paused' | 'draining' | 'finished' | 'stopped' | 'failed';

export type LoadRunHead = {
  run: string;
  name: string;
  note: string;
  state: LoadRunState;
  by: Actor;
  /** The cluster that was running during the test, if any. */
  cluster: string | null;
  plan: LoadPlan;
  startedAtMs: number;
  /** Null while the run is in progress. */
  endedAtMs: number | null;
  /** Summary of the measured part, once the run has ended. */
  summary: LoadSummary | null;
  /** CPU time of the generator in seconds; null if unknown. */
  cpuS: number | null;
  failure: string | null;
  /** True if the run was stopped because the system under test was shut down. */
  endedWithSystem?: boolean;
  /** Set if the requests went through a Kubernetes port forward, which the measurements include. */
  isTunnelled?: true;
  /**
   * How many of the records that the run wrote were deleted afterwards, and how many remain. Absent if it wrote none.
   */
  cleanedUp?: { deleted: number; left: number };
  /** The requests that each container of a project got, including the warm-up's. */
  served?: ServerRequests[];
  /** The load of this machine while the run was measured. */
  machine?: MachineLoad;
  /** Set if the run is a step of a sweep. */
  step?: SweepStep;
};

/** `requests` is null if the server's traffic was not captured. `isEntry`: the load was sent to it. */
export type ServerRequests = {
  server: string;
  service: string;
  requests: number | null;
  isEstimate?: true;
  isEntry?: true;
};

export type MachineLoad = { cores: number; busyRatio: number };

export type LoadMark = Pick<JournalEvent, 'seq' | 'atMs' | 'body'>;

/**
 * A complete run. `seconds` is in time order, starting with the warm-up. `marks` are the cluster events during the run.
 */
export type LoadRun = LoadRunHead & { seconds: LoadSecond[]; marks: LoadMark[] };

export type LoadProgress = { runMs: number; inFlight: number; connections: number };

/**
 * An incremental update of a run. Each entry of `seconds` replaces any earlier entry for the same second. If `head.run`
 * changes, the receiver must discard its state.
 */
export type LoadPush = {
  head: LoadRunHead | null;
  progress: LoadProgress | null;
  seconds: LoadSecond[];
  marks: LoadMark[];
  /** More rows will follow. */
  more: boolean;
};

/**
 * Maximum number of per-second rows in one message. A 24-hour run in a single message would block its sender, the store
 * or the receiver for minutes.
 */
export const CHUNK_ROWS = 200;

export const inChunks = (rows: readonly LoadSecond[]): LoadSecond[][] =>
  Array.from({ length: Math.ceil(rows.length / CHUNK_ROWS) }, (_, index) =>
    rows.slice(index * CHUNK_ROWS, (index + 1) * CHUNK_ROWS),
  );

export const isOver = (state: LoadRunState): boolean =>
  state === 'finished' || state === 'stopped' || state === 'failed';

const MARKS: ReadonlySet<string> = new Set<JournalBody['type']>([
  'load-rate-changed',
  'node-wanted',
  'node-ready',
  'node-not-ready',
  'node-failed',
  'node-kill-asked',
  'node-remove-asked',
  'node-respawn-asked',
  'node-exited',
  'node-paused',
  'fault-asked',
  'fault-ended',
  'store-leader-changed',
  'store-no-leader',
  'store-split-brain',
  'store-split-brain-ended',
  'engine-lost',
  'engine-back',
  'cluster-stopping',
]);
const MONITOR_MARKS: ReadonlySet<string> = new Set([
  'member-suspect',
  'member-dead',
  'scaling-decided',
  'repair-started',
  'repair-finished',
]);

/** Whether an event belongs on the time axis of a run: nodes that come and go, faults, decisions to scale. */
export function isTimelineMarker(body: JournalBody): boolean {
  if (body.type === 'monitor-event') return MONITOR_MARKS.has(body.event.type);
  return MARKS.has(body.type);
}

/** A default name, such as `200/s for 1min`. Default settings are omitted. */
export function nameOfPlan({ target, loop, requestsMax, durationMs }: LoadPlan): string {
  const aim = describeTarget(target);
  if (loop.kind === 'closed')
    return `${aim} ${loop.users} ${loop.users === 1 ? 'user' : 'users'}${requestsMax === null ? '' : ` ×${requestsMax}`}`;
  const shape = loop.shape.kind === 'poisson' ? '' : formatShape(loop.shape);
  const parts = [aim === 'sync' ? '' : aim, `${loop.rate}/s`, shape, `for ${formatDuration(durationMs)}`];
  return parts.filter(Boolean).join(' ');
}
