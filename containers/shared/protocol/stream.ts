/**
 * The event stream from the master and headnode to the panel. `GET /stream`, with the cluster secret as bearer token,
 * returns newline-delimited JSON with one `StreamLine` per line. It starts with `hello` and `picture` (a full
 * snapshot). Events follow as they happen, and a `sample` of metrics every SAMPLE_INTERVAL_MS. A consumer that
 * reconnects gets a new snapshot instead of the events that it missed.
 */
import type { BalancerPolicy, DispatchExplanation } from './balancing.ts';
import type { ExternalKind, ExternalStep, HostCall } from './external.ts';
import type { AutoscalerSnapshot, AutoscalerSettings, ScalingDecision } from './autoscaler.ts';
import type { Heartbeat, Vitals } from './heartbeat.ts';
import type { LineSettings } from './control.ts';
import type { Role } from './roles.ts';
import type { BatchEvent } from './tasks.ts';
import type { TracePart } from './traces.ts';

export const SAMPLE_INTERVAL_MS = 250;

/**
 * Health of a node as seen by its monitor (master or headnode):
 *
 *   joining → ready ⇄ suspect → dead        standby: registered, gets no work (workers)
 *               └→ draining → left          dead is final for an incarnation
 */
export const HEALTHS = ['joining', 'ready', 'standby', 'suspect', 'draining', 'left', 'dead'] as const;
export type MemberHealth = (typeof HEALTHS)[number];

/**
 * Why a node was declared dead. `phi-and-probe`: it stayed silent and failed a probe. `engine`: the engine reported
 * that its container exited. `replaced`: a newer process joined under its name. For external programs: `health-check`
 * (a check failed), `silence` (timeout) or `hung-up` (the connection closed).
 */
export type DeathCause = 'phi-and-probe' | 'engine' | 'replaced' | 'health-check' | 'silence' | 'hung-up';

export type Member = {
  node: string;
  role: Role;
  incarnation: number;
  health: MemberHealth;
  /** When the current health state began, according to the wall clock of the master or headnode. */
  sinceMs: number;
  inFlight: number;
  /** Set when a worker is drained, and kept through later health changes. A drained worker must not be restarted. */
  leaving?: true;
  /** Maximum number of concurrent tasks. Set only for workers. */
  capacity?: number;
  /** The protocol of an external program; absent for our own nodes. */
  external?: ExternalKind;
};

/** A shard's replica set (its view) during one epoch. `members[0]` need not be the primary. */
export type ShardView = { shard: number; epoch: number; primary: string | null; members: string[]; joiner?: string };

/** Parameters of the failure detector in the master or headnode (algorithms/phi-accrual.ts). */
export type DetectorParameters = {
  /** Expected time between heartbeats. It is the initial estimate until real intervals have been measured. */
  heartbeatIntervalMs: number;
  /** Value of phi (the suspicion level) at which a node becomes suspect. `pauseMs` does not apply to this threshold. */
  thresholdRoute: number;
  /**
   * Value of phi at which a node is probed. If the probe fails, the node is declared dead. Here phi is computed with an
   * allowance of `pauseMs` of extra silence.
   */
  thresholdDead: number;
  /** Extra silence that is tolerated before a node counts as dead. It is added to the mean heartbeat interval. */
  pauseMs: number;
  /**
   * Number of recent heartbeat intervals from which phi is computed. It is small, so that the detector adapts to
   * injected faults.
   */
  windowSize: number;
  /** Minimum standard deviation, so that a very regular network does not make the detector oversensitive. */
  sigmaMinMs: number;
};

/**
 * The values that led the failure detector to mark a node suspect or dead, sent in the `judged` field of events. The
 * detector compares `phi(silentMs, meanMs + pauseMs, sigmaMs)` with `threshold`.
 */
export type PhiEvaluation = { threshold: number; pauseMs: number; meanMs: number; sigmaMs: number };

/**
 * Consistency of the record store. `linearizable`: each record behaves like a single copy. `eventual` (W=1, R=1): one
 * replica acknowledges a write and any replica serves a read, so reads may be stale and writes may be lost.
 */
export const STORE_MODES = ['linearizable', 'eventual'] as const;
export type StoreMode = (typeof STORE_MODES)[number];

/**
 * Status of the record store. In state `views-lost`, the headnode has lost its disk and is waiting for the datanodes in
 * `waitingFor` to report their shards.
 */
export type StoreStatus = { mode: StoreMode; state: 'serving' | 'views-lost'; waitingFor: string[] };

/** Why a shard's replica set changed, or why a repair was started or abandoned. `node` is the node that caused it. */
export type StoreReason =
  | {
      code:
        | 'new'
        | 'found-again'
        | 'unsafe-recovery'
        | 'recreated'
        | 'short'
        | 'rebalanced'
        | 'view-changed'
        | 'stalled';
    }
  | {
      code:
        | 'dead'
        | 'silent'
        | 'lacks'
        | 'damaged'
        | 'disk-full'
        | 'disk-lost'
        | 'leaves'
        | 'restarted'
        | 'joined'
        | 'refused'
        | 'surplus'
        | 'leads-few';
      node: string;
    };

/** A replica transfer in progress. */
export type RunningRepair = {
  repair: string;
  shard: number;
  from: string;
  to: string;
  reason: StoreReason;
  startedMs: number;
};

export type StoreSnapshot = StoreStatus & {
  /** Replication factor. `minInSync` is the minimum number of replicas that a shard needs to accept writes. */
  replicas: number;
  minInSync: number;
  /** Delay between the loss of a node and the re-replication of its shards. */
  rereplicationDelayMs: number;
  /** Under-replicated shards. `sinceMs` is when the headnode noticed; a restart of the headnode resets it. */
  short: [shard: number, sinceMs: number][];
  repairs: RunningRepair[];
};

/** Progress of re-replication. Sizes are null until the shard's size has been reported. */
export type RecoveryProgress = {
  bytesRemaining: number | null;
  running: [repair: string, sentBytes: number, totalBytes: number | null][];
};

/** Where corruption was found: in a node's memory, in its log on disk, or by comparison with other replicas. */
export type CorruptionPlace = 'memory' | 'disk' | 'replica';
/**
 * How corruption is handled. `copied-again`: the replica is dropped and recreated from a good one. `log-rewritten`: the
 * log is rewritten from intact memory. `volume-quarantined`: the volume is set aside and its shards are re-replicated.
 * `withheld`: there is no other replica, so the value is not served.
 */
export type CorruptionRemedy = 'copied-again' | 'log-rewritten' | 'volume-quarantined' | 'withheld';

/** Infrequent, significant events. The panel records each in its journal. */
export type MonitorEvent =
  | { type: 'member-joined'; node: string; role: Role; incarnation: number; external?: ExternalKind }
  | { type: 'member-ready'; node: string; incarnation: number }
  | { type: 'member-suspect'; node: string; incarnation: number; phi: number; silentMs: number; judged?: PhiEvaluation }
  | { type: 'member-trusted'; node: string; incarnation: number }
  | {
      type: 'member-dead';
      node: string;
      incarnation: number;
      cause: DeathCause;
      phi: number;
      silentMs: number;
      judged?: PhiEvaluation;
      /** Of a worker, in newer journals: the tasks that it held, and those that timed out since its last heartbeat. */
      inFlight?: number;
      timedOut?: number;
    }
  /**
   * The worker `node` died or restarted. Its tasks were requeued, or failed if they cannot be retried. `followed` lists
   * a few of the requeued tasks, and `heldMs` is how long the worker had held each one. Later `task-retried` and
   * `task-retry-ended` events with the same `node` report what happens to them.
   */
  | {
      type: 'leases-lost';
      node: string;
      requeued: number;
      failed: number;
      followed: { task: string; kind: string; heldMs: number }[];
    }
  | { type: 'task-retried'; node: string; task: string; worker: string; attempt: number }
  /** A retried task has ended. `worker` returned its result; null if the task failed or its client gave up. */
  | { type: 'task-retry-ended'; node: string; task: string; worker: string | null }
  | { type: 'member-draining'; node: string; incarnation: number; inFlight: number }
  | { type: 'member-left'; node: string; incarnation: number }
  /** A worker entered standby. `warmUpMs` is the duration of its warm-up, or null if it was already warm. */
  | { type: 'member-standby'; node: string; incarnation: number; warmUpMs: number | null }
  | { type: 'member-promoted'; node: string; incarnation: number; wasStandby: boolean }
  | { type: 'autoscaler-set'; settings: AutoscalerSettings }
  | { type: 'scaling-decided'; decision: ScalingDecision }
  /**
   * A promoted worker returned its first result. Both times are measured from when the autoscaler needed an extra
   * worker: `givenMs` until the worker got its first task, and `answeredMs` until it returned the result.
   */
  | { type: 'took-over'; node: string; wasStandby: boolean; givenMs: number; answeredMs: number }
  // A client of the line-based TCP protocol sent `quit`, and the `quitStops` setting allows that to stop the cluster.
  | { type: 'stop-requested'; peer: string }
  // The balancer sends the worker no tasks for `forMs`, because it had `errors` consecutive errors.
  | { type: 'worker-ejected'; node: string; incarnation: number; errors: number; forMs: number }
  /** A peer's connection was rejected. `times` counts rejections in quick succession; absent means one. */
  | { type: 'peer-refused'; peer: string; code: string; reason: string; times?: number }
  // A repair copies a shard to a new replica. All events of one repair carry the same `repair` id, and `repair-started`
  // carries the reason for the view change that triggered it.
  | { type: 'view-changed'; view: ShardView; reason: StoreReason; repair?: string }
  | { type: 'repair-started'; shard: number; from: string; to: string; repair: string; reason: StoreReason }
  | {
      type: 'repair-finished';
      shard: number;
      to: string;
      records: number;
      bytes: number;
      tookMs: number;
      repair?: string;
      reason?: StoreReason;
    }
  | { type: 'repair-abandoned'; shard: number; to: string; repair: string; reason: StoreReason }
  | {
      type: 'corruption-found';
      node: string;
      /** Null if the whole log is affected. */
      shard: number | null;
      key: string | null;
      place: CorruptionPlace;
      remedy: CorruptionRemedy;
      reason: string;
    }
  | { type: 'views-lost'; waitingFor: string[] }
  | {
      type: 'views-rebuilt';
      by: 'block-reports' | 'unsafe-recovery';
      shards: number;
      /** Shards rebuilt from only some of their replicas; acknowledged writes may be missing. */
      doubtful: number[];
      /** Shards with no surviving replica. */
      lost: number[];
    }
  | { type: 'disk-trouble'; node: string; code: string; reason: string };

/** One heartbeat, as received by the master or headnode. */
export type Beat = Omit<Heartbeat, keyof Vitals> &
  Partial<Vitals> & {
    node: string;
    /** Arrival time on the receiver's wall clock. */
    atMs: number;
    /** Time since the previous heartbeat; null for the first. */
    gapMs: number | null;
  };

/** A node's current failure-detector readings (algorithms/phi-accrual.ts), for display. */
export type Suspicion = {
  node: string;
  phiRoute: number;
  phiDead: number;
  /** Time since the last sign of life. */
  lastBeatAgoMs: number;
  meanMs: number;
  /** Standard deviation of the heartbeat intervals, raised to at least `sigmaMinMs`. */
  sigmaMs: number;
};

/**
 * Request counts on one edge of the cluster graph since the master or headnode started. `from` is `client` for traffic
 * from outside the cluster.
 */
export type EdgeCount = { from: string; to: string; sent: number; ok: number; failed: number; inFlight: number };

/**
 * Histogram of the end-to-end request latencies since the last sample, in the sparse format of
 * algorithms/histogram.ts. A series has one histogram per task kind; sum them to get the whole series.
 */
export type LatencyBatch = { series: LatencySeries; kind?: string; buckets: [bucket: number, count: number][] };
/** Latencies at one worker or datanode, from dispatch to response. */
export type NodeLatencyBatch = LatencyBatch & { node: string };
export const SERIES = [
  'task-sync',
  'task-durable',
  'record-put',
  'record-get',
  'record-delete',
  'record-list',
  /**
   * Response times on a connection between two containers of a Compose project. For this series, `node` has the form
   * `from→to`.
   */
  'connection',
] as const;
export type LatencySeries = (typeof SERIES)[number];

/**
 * A request that the UI animates. Each periodic `sample` carries at most TRACES_PER_SAMPLE of them, selected uniformly.
 */
export type Trace = {
  id: string;
  series: LatencySeries;
  /** Wall-clock time at which the request reached the first node. */
  atMs: number;
  durationMs: number;
  outcome: 'ok' | 'retried' | 'error' | 'unknown';
  hops: { from: string; to: string; startMs: number; endMs: number }[];
  /** Why the master selected the worker that finished this request. */
  why?: DispatchExplanation;
};
export const TRACES_PER_SAMPLE = 25;

/** A worker as the master's balancer sees it. */
export type WorkerLoad = {
  node: string;
  inFlight: number;
  capacity: number;
  /** Tasks queued in the master for this worker. Under the `pull` policy, only retries are queued per worker. */
  waiting: number;
  /** Exponentially weighted moving average of the response time; null before the first response. */
  ewmaMs: number | null;
  /** Number of tasks dispatched to the worker since it joined. */
  dispatched: number;
  /** The worker's fraction of all dispatches since the last sample, from 0 to 1. */
  share: number;
  /** The worker's load-balancing weight, from 0 to 1. It ramps up during slow start. */
  weight: number;
  /** When the worker's ejection ends, by the master's wall clock; null if it is not ejected. */
  ejectedUntilMs: number | null;
  consecutiveErrors: number;
};

/** Overall state of the load balancer. The counters are cumulative since the master started. */
export type BalancerState = {
  policy: BalancerPolicy;
  /** Synchronous requests that have not been dispatched yet. */
  queueDepth: number;
  /** Estimated wait of a new request for a worker; null without an estimate. */
  estimatedWaitMs: number | null;
  /** True while the master is overloaded and rejects requests that have waited too long. */
  shedding: boolean;
  shed: number;
  retries: number;
  deadlineMissed: number;
};

export type MonitorSample = {
  atMs: number;
  intervalMs: number;
  beats: Beat[];
  suspicions: Suspicion[];
  edges: EdgeCount[];
  latencies: LatencyBatch[];
  nodeLatencies?: NodeLatencyBatch[];
  traces: Trace[];
  /** The spans of the requests that were selected for tracing (kit/trace-sampler.ts). */
  kept?: TracePart[];
  /** Counters and gauges by name. The names are those in /metrics without the prefix `orrery_`. */
  gauges: Record<string, number>;
  /** The failure detector's current parameters, which may change at runtime. */
  detector?: DetectorParameters;
  /** Batches that ended since the last sample. */
  batches?: BatchEvent[];
  /** Progress of re-replication. Only the headnode sends it, while shards are under-replicated or being repaired. */
  recovery?: RecoveryProgress;
  /** Settings and counters of line mode, the line-based TCP protocol. Only the master sends them. */
  lines?: LineSettings & {
    /** Open line-mode connections, and requests served on them since the start. */
    connections: number;
    answered: number;
  };
  workers?: WorkerLoad[];
  balancer?: BalancerState;
  /**
   * Protocol steps of students' programs since the last sample; absent if there were none. `dropped` counts the steps
   * that exceeded the limit.
   */
  externalSteps?: { steps: ExternalStep[]; dropped: number };
  autoscaler?: AutoscalerSnapshot;
};

export type StreamLine =
  | { kind: 'hello'; node: string; role: Role; incarnation: number; protocol: number; atMs: number }
  | {
      kind: 'picture';
      members: Member[];
      views: ShardView[];
      /** State of the record store. Only the headnode sends it. */
      store?: StoreSnapshot;
      detector?: DetectorParameters;
      /** The most recently ended batches, oldest first. */
      batches?: BatchEvent[];
    }
  | { kind: 'event'; hlc: string; atMs: number; event: MonitorEvent }
  | { kind: 'sample'; sample: MonitorSample }
  /** The master asks the panel to call a webhook worker on the host. Only one connected panel receives it. */
  | { kind: 'host-call'; call: HostCall };
