/** State, events and effects of the master's core. */
import type { ChurnMap } from '../../algorithms/churn-map.ts';
import type {
  MasterToWorker,
  ResultVerdict,
  TaskResult,
  WorkerHeartbeat,
  WorkerInfo,
} from '../../protocol/compute-messages.ts';
import type { BalancerChange, DispatchExplanation } from '../../../shared/protocol/balancing.ts';
import type { AutoscalerChange } from '../../../shared/protocol/autoscaler.ts';
import type { DetectorChange, LineChange, MonitorEngineEvent } from '../../../shared/protocol/control.ts';
import type { ErrorCode, ErrorDetails } from '../../../shared/protocol/errors.ts';
import type { ChunksChange, FunctionsChange } from '../../../shared/protocol/function-control.ts';
import type { ExternalStep, OrderChange } from '../../../shared/protocol/external.ts';
import type { PersistEffect, SelfEffect } from '../../../shared/protocol/step.ts';
import type { Beat, LatencySeries, MonitorEvent } from '../../../shared/protocol/stream.ts';
import type { TaskFilter } from '../../../shared/protocol/tasks.ts';
import type { BalancingState } from '../balancing/balancing-state.ts';
import type { BatchRow, BatchSpec } from '../queue/batch-row.ts';
import type { Counters } from './counters.ts';
import type { ExternalWorkers } from './external-workers.ts';
import type { MasterOutbox } from './outbox.ts';
import type { FollowedRetry } from './retry-tracking.ts';
import type { MasterLogEntry } from '../queue/log-entry.ts';
import type { WorkerMembership } from '../workers/worker-member.ts';
import type { MasterSettings } from '../queue/settings.ts';
import type { Scaling } from '../scaling/state.ts';
import type { TaskQueue } from '../queue/queue-state.ts';
import type { Idempotency, TaskRow, TaskSpec } from '../queue/task-row.ts';

export type MasterState = {
  settings: MasterSettings;
  /**
   * False after a start, until the new boot epoch (the number of this start) is on disk. Every lease token contains the
   * epoch, so no lease is granted before then.
   */
  booted: boolean;
  queue: TaskQueue;
  membership: WorkerMembership;
  counters: Counters;
  balancing: BalancingState;
  scaling: Scaling;
  /** Requests waiting for a task's outcome, by task id. */
  waiters: ChurnMap<string, number[]>;
  /** Inverse of `waiters`: the task id that each request is waiting for. */
  waitingFor: ChurnMap<number, string>;
  /** Deadline in ms on the core's clock, by request number. Requests without a deadline have no entry. */
  deadlines: ChurnMap<number, number>;
  entriesSinceSnapshot: number;
  isDiskLow: boolean;
  /** Hooks for workers that are students' programs, such as webhook and polling workers. */
  external: ExternalWorkers[];
  /** A sample of the tasks whose worker died. Their retries and outcomes are reported to the panel. */
  followedRetries: Set<FollowedRetry>;
};

/** Inputs of the core. `request` identifies a client request and `link` a worker connection; neither is ever reused. */
export type MasterEvent =
  /** `boot` is the first event of a run and logs a new boot epoch. `booted` follows once that is durable. */
  | { kind: 'boot' }
  | { kind: 'booted' }
  /** Periodic timer. `isPanelConnected` is true while a panel is connected; `log` reports the log size and free disk space. */
  | { kind: 'tick'; isPanelConnected?: boolean; log?: LogSpace }
  /**
   * A client submits a task. If `wait` is true, the client waits for the result. If `queue` is false, the task is
   * rejected unless a worker has capacity. `deadlineMs` is the client's timeout; the core gets `wait-ended` when it
   * expires.
   */
  | { kind: 'submit'; request: number; spec: TaskSpec; wait: boolean; queue: boolean; deadlineMs?: number }
  /** Submits a batch. The core generates ids for tasks that have no client-chosen id. */
  | {
      kind: 'submit-batch';
      request: number;
      batch: BatchSpec;
      tasks: readonly TaskSpec[];
      idempotency: Idempotency | null;
    }
  | { kind: 'add-to-batch'; request: number; id: string; tasks: readonly TaskSpec[]; idempotency: Idempotency | null }
  | { kind: 'seal-batch'; request: number; id: string }
  /** The log entry that ended a batch is now durable, so the batch event with this `number` can be published. */
  | { kind: 'batch-ended'; number: number }
  | ({ kind: 'redrive'; request: number; preview: boolean } & (
      | { ids: readonly string[]; filter: null }
      | { ids: null; filter: TaskFilter }
    ))
  | { kind: 'set-detector'; request: number; change: DetectorChange }
  | { kind: 'set-balancer'; request: number; change: BalancerChange }
  | { kind: 'set-lines'; request: number; change: LineChange }
  | { kind: 'set-autoscaler'; request: number; change: AutoscalerChange }
  | { kind: 'set-functions'; request: number; change: FunctionsChange }
  | { kind: 'change-chunks'; request: number; run: string; change: ChunksChange }
  /** A client waits for the outcome of a known task. */
  | { kind: 'await'; request: number; task: string }
  /** The timer of a waiting request has fired: its deadline if it has one, otherwise its `wait` time. */
  | { kind: 'wait-ended'; request: number }
  | { kind: 'client-gone'; request: number }
  | { kind: 'hello'; link: number; node: string; incarnation: number; info: WorkerInfo }
  /** A worker in standby has run its warm-up tasks. */
  | { kind: 'warmed'; link: number; node: string; tookMs: number }
  | { kind: 'heartbeat'; link: number; node: string; beat: WorkerHeartbeat }
  /** `reply` is the id of the worker's frame, which the `settle` effect answers. */
  | { kind: 'results'; link: number; node: string; reply: number; results: readonly TaskResult[] }
  /** The worker's process is shutting down. It finishes its tasks and then leaves. */
  | { kind: 'stopping'; link: number; node: string }
  | { kind: 'leave'; link: number; node: string }
  | { kind: 'disconnected'; link: number; node: string }
  | { kind: 'probed'; node: string; incarnation: number; isAlive: boolean }
  | MonitorEngineEvent
  | { kind: 'drain'; node: string }
  | { kind: 'set-orders'; request: number; change: OrderChange }
  /**
   * Runs a callback that changes the state on behalf of a subsystem, such as webhook workers. See
   * `MasterService.decide`.
   */
  | { kind: 'decide'; decide(out: MasterOutbox): void };

export type MasterEventOf<Kind extends MasterEvent['kind']> = Extract<MasterEvent, { kind: Kind }>;

/** An event that expects a response, before the shell has assigned its request number. */
export type MasterCoreRequest = Unnumbered<MasterEvent>;
type Unnumbered<Event> = Event extends { request: number } ? Omit<Event, 'request'> : never;

/** `needsSnapshot`: the log is long enough to justify a snapshot. `isDiskLow`: there is no disk space for new tasks. */
export type LogSpace = { needsSnapshot: boolean; isDiskLow: boolean };

/**
 * A read-only copy of a task, taken when the core built the response. The task may change before the response is sent.
 */
export type RowView = Readonly<TaskRow>;

export type MasterResponse =
  | { kind: 'accepted'; task: string }
  /**
   * The task's current state. An unfinished task is returned only once it is on disk, so that the client can poll for
   * it.
   */
  | { kind: 'task'; row: RowView }
  /** The batch's current, durable state and the ids of its retained tasks. */
  | { kind: 'batch'; batch: Readonly<BatchRow>; ids: string[] }
  | { kind: 'redriven'; count: number; remaining: number; skipped: string[]; sample: RowView[] }
  /** An acknowledgement without data: the requested change is durable. */
  | { kind: 'set' }
  | { kind: 'refused'; code: ErrorCode; details: ErrorDetails };

/** Summary of a finished task, for telemetry. The outcome `retried` means success after more than one attempt. */
export type Finished = {
  row: RowView;
  series: LatencySeries;
  acceptedAtMs: number;
  leasedAtMs: number;
  finishedAtMs: number;
  worker: string | null;
  outcome: 'ok' | 'retried' | 'error';
  /** Execution time as the worker measured it. Null when the task did not end at a worker. */
  serviceMs: number | null;
  /** The worker's wall-clock time at the start of execution, if the task is traced. */
  startedAtMs: number | null;
  /** Why the last attempt went to its worker; undefined if that dispatch was not sampled. */
  explanation: DispatchExplanation | undefined;
};

export type MasterShellEffect =
  | { kind: 'respond'; request: number; response: MasterResponse }
  | { kind: 'send'; link: number; message: MasterToWorker }
  /** Acknowledges a worker's frame of results, with one verdict for each result. */
  | { kind: 'settle'; link: number; reply: number; verdicts: ResultVerdict[] }
  | { kind: 'hang-up'; link: number; reason: string }
  | { kind: 'probe'; node: string; incarnation: number; address: string; timeoutMs: number }
  | { kind: 'publish'; event: MonitorEvent }
  /** Reports a protocol step of a student's program to the diagnostics. */
  | { kind: 'external-step'; step: ExternalStep }
  | { kind: 'call'; call(): void }
  /** Reports a received heartbeat to the panel. */
  | { kind: 'beat'; beat: Beat }
  | { kind: 'finished'; finished: Finished }
  /**
   * Compacts the log by storing the current state as a snapshot. The log entries that led to this state may not be
   * durable yet, and the shell must make them durable first. Otherwise a crash could lose entries whose changes are
   * already in the snapshot.
   */
  | { kind: 'snapshot' };

/** The master's `persist` effect. It is an interface because a type alias cannot refer to itself through a generic. */
export interface MasterPersist extends PersistEffect<MasterLogEntry, MasterEffect> {
  kind: 'persist';
}

export type MasterEffect = MasterShellEffect | MasterPersist | SelfEffect<MasterEvent>;
