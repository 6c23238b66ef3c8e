/**
 * The RPC interface between the main process and its clients (the window and the command line). Main binds handlers to
 * it, the server validates every input against it, and clients derive their types from it. A call has one response. A
 * stream sends items until the reader stops, with credit-based backpressure, so a slow reader needs no buffer.
 */
import { z } from 'zod';
import type { NodeOutcome } from '#protocol/errors.ts';
import { webOrigin } from '#protocol/control.ts';
import type { MonitorSample } from '#protocol/stream.ts';
import type { TracePart } from '#protocol/traces.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { ProjectInfo, ProjectLeftovers } from '#core/shared/services/project.ts';
import type { RequestReport } from '#core/compose/requests/request-buffer.ts';
import type { SourceRoots } from '#core/compose/resilience/logs/frames.ts';
import type { ContainerPrograms } from '#core/compose/resilience/advice/settings.ts';
import type { Connection } from '#core/shared/services/traffic.ts';
import type { ExportedFile } from '#core/cluster/export/exported-cluster.ts';
import { faultSpec } from '#core/shared/faults/fault-kinds.ts';
import type { ActiveFault } from '#core/shared/faults/fault.ts';
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import type { Actor, JournalEvent } from '#core/shared/state/journal.ts';
import type { LatencyHistory } from '#core/shared/latency/latency-history.ts';
import type { TraceHead } from '#core/shared/latency/trace-query.ts';
import type { DemoTrafficState } from '#core/shared/load/demo-traffic.ts';
import type { Machine, SuggestedSize } from '#core/shared/doctor/preflight.ts';
import type { ProjectChanges } from '#core/shared/services/project-changes.ts';
import { clusterOptions, coursePorts, type KeptCluster } from './cluster-schema.ts';
import { clusterMethods } from './cluster-methods.ts';
import { copyMethods } from './copy-schema.ts';
import { loadMethods } from './load-methods.ts';
import * as inputs from './inputs.ts';
import { learningMethods } from './learning-schema.ts';
import { outsideMethods } from './outside-schema.ts';
import { call, nothing, stream } from './methods.ts';
import { CLUSTER_NAME, WORKERS_MAX } from './names.ts';
import { failoverStart, type FailoverState } from './failover-schema.ts';
import { resilienceMethods } from './resilience-schema.ts';
import { sandboxMethods } from './sandbox-schema.ts';
import {
  keptScenario,
  scenarioSave,
  type KeptScenario,
  scenarioStart,
  type ScenarioState,
} from './scenarios-schema.ts';
import { storeMethods } from './stores-schema.ts';

/**
 * Options for streaming samples (periodic rates, latencies and loads). `afterMs` is the time of the newest sample that
 * the client already has. `restMs` is how long the server may delay samples to batch them, but a sample that contains a
 * trace is sent at once.
 */
const sampleOptions = z
  .strictObject({ afterMs: z.number().min(0).nullable(), restMs: z.number().int().min(0).max(10_000) })
  .optional();
export type SampleOptions = NonNullable<z.infer<typeof sampleOptions>>;
/** `host` pins the new nodes to one host. Without it they may run on any host. */
const spawnInput = z.strictObject({
  role: z.enum(['worker', 'datanode']),
  count: z.number().int().min(1).max(WORKERS_MAX),
  /** The function of new workers, or null for none. By default, the one that was loaded last. */
  function: z.string().max(64).nullable().optional(),
  host: inputs.hostName.shape.name.optional(),
});
export type SpawnInput = z.infer<typeof spawnInput>;
const someNodes = z.strictObject({ nodes: z.array(z.string().min(1).max(64)).min(1).max(1_000) });
const pause = z.strictObject({ paused: z.boolean() });
const upTo1000 = z.number().int().min(1).max(1_000);

const allowedOrigin = z.strictObject({ origin: webOrigin, isAllowed: z.boolean() });

export type { RecordRead } from './cluster-methods.ts';
export { clusterOptions, type ClusterOptions, type ClusterRequest, type KeptCluster } from './cluster-schema.ts';

/**
 * A step shown as progress. Opening a Compose project uses `opening` and `compose`. A cluster start uses the others:
 * - `engine`: detecting the engine; `waking`: it is installed but not responding yet
 * - `check`: looking for the node image
 * - `strip`, `base`, `pull`: preparing, building or pulling the base image
 * - `image`: building the node image; `copy`: sending it to other hosts; `ready`: it is available
 * - `nodes`: starting the nodes
 */
export type ProgressStep =
  | 'engine'
  | 'waking'
  | 'check'
  | 'strip'
  | 'base'
  | 'pull'
  | 'image'
  | 'copy'
  | 'ready'
  | 'nodes'
  | 'opening'
  | 'compose';
/** The progress of a long operation, or null if none is running. `text` is its tool's latest output line. */
export type ProgressState = { step: ProgressStep; done: number; total: number | null; text?: string } | null;
/**
 * One sample of rates, latencies and loads. If `monitor` is `project`, it was measured by packet capture in the open
 * Compose project, and `connections` is set.
 */
export type SamplePush = {
  monitor: 'master' | 'headnode' | 'project';
  receivedAtMs: number;
  sample: MonitorSample;
  connections?: Connection[];
};
/** One log line. If `restarted` is set, this is only a marker: the lines after it come from the service's next run. */
export type LogPush = { atMs: number | null; stream: 'stdout' | 'stderr'; text: string; restarted?: true };
/** `atMs` is by the receiver's wall clock. `intervalMs` is the heartbeat interval that was set then, if known. */
export type PastBeat = { atMs: number; intervalMs: number | null };
export type NodeUsage = { node: string; atMs: number; cpuShare: number; memoryBytes: number | null };

export type HostInfo = { host: 'electron' | 'web'; version: string; platform: string; dataFolder: string };
/**
 * The desktop shell asks the window to show a deep link's target or a recording. `file` is the recording's content in
 * Base64. Any web page can trigger a deep link, so a project is offered in a dialog and never opened directly.
 */
export type ShowRequest =
  | { show: 'page'; page: string }
  | { show: 'node'; node: string }
  | { show: 'project'; path: string }
  | { show: 'recording'; name: string; file: string };
/**
 * The result of checking the machine before a cluster starts. `engine` is null if no engine is available. `image` is
 * null if no image is needed or its state is unknown. `offer` is the suggested cluster size.
 */
export type Preflight = Machine & {
  engine: string | null;
  image: { present: boolean; bytes: number | null } | null;
  offer: SuggestedSize;
};
/** `possible` is true if the application can update itself. Only an installed application can. */
export type UpdateState = { possible: boolean; available: string | null };
export type { NodeOutcome };

/** A Compose project that has containers on this engine. */
export type DiscoveredProject = {
  name: string;
  /** The folder and files that the project was started from, according to its containers' labels. */
  folder: string | null;
  files: string[];
  /** The files that were passed to Compose with `--env-file`. */
  envFiles: string[];
  running: number;
  containers: number;
  /** Set for the disposable copy of a project, which `projects.list` leaves out. */
  isCopy?: true;
};
export type OpenProjectInput = z.infer<typeof inputs.openProjectInput>;
/**
 * The result of opening a project. `tookMs` is the time it took to discover the containers once the project was up.
 * `updated` and `changes` are set if the project was already open.
 */
export type OpenedProject = { project: ProjectInfo; tookMs: number; updated?: true; changes?: ProjectChanges };
/** The result of closing a project: whether it was left as it is, stopped or removed, and what remains after `down`. */
export type ClosedProject = { project: string; end: 'leave' | 'stop' | 'down'; stays?: ProjectLeftovers };

export const contract = {
  'host.info': call<HostInfo>()(nothing),
  /** Checks this machine. Results arrive in order, each as soon as it is available. */
  'host.doctor': stream<MachineCheck>()(nothing),
  /** Checks the machine's resources before the first cluster starts. */
  'host.preflight': call<Preflight>()(nothing),
  /** Shows a native dialog to choose a Compose project; null if cancelled, or in web mode. */
  'host.choose-folder': call<string | null>()(nothing),
  /** Resolves once the user has saved or cancelled the download of a blob URL. */
  'host.is-saved': call<boolean>()(z.strictObject({ address: z.string().max(200) })),
  /** Streams the desktop shell's requests to show something in the window. */
  'host.asks': stream<ShowRequest>()(nothing),
  'updates.check': call<UpdateState>()(nothing),
  /** Downloads the update that the last check found, and restarts into it. */
  'updates.install': call<null>()(nothing),

  /** Additional hosts for the nodes of the next cluster. */
  'hosts.list': call<inputs.HostState[]>()(nothing),
  /** Adds a Docker host and returns its checks. Throws `host-unfit` if it cannot be used. */
  'hosts.add': call<MachineCheck[]>()(inputs.hostRequest),
  'hosts.remove': call<inputs.RemainingSwarmHost[]>()(inputs.hostRemoval),
  'hosts.examine': call<MachineCheck[]>()(inputs.hostName),

  'cluster.start': call<{ cluster: string }>()(clusterOptions),
  /**
   * Stops the cluster. If `keepAs` is a name, the data is kept under that name. If it is null, the data is deleted. If
   * it is absent, the user was not asked, so any data is kept. `left` counts the resources that remain.
   */
  'cluster.stop': call<{ left: NonNullable<ClusterSnapshot['left']> }>()(
    z.strictObject({ keepAs: z.string().regex(CLUSTER_NAME).nullable().optional() }),
  ),
  /** Exports the running cluster (or a default cluster if none is running) as files that run it without Orrery. */
  'cluster.export': call<ExportedFile[]>()(inputs.exportRequest),
  /** Streams the text of `course.log` for the most recent cluster run, in chunks. */
  'course.log': stream<string>()(nothing),
  'cluster.allow-origin': call<string[]>()(allowedOrigin),
  /**
   * Publishes exactly these course ports (the ports to which students' programs connect). Affected nodes are restarted
   * and keep their volumes.
   */
  'cluster.course-ports': call<null>()(z.strictObject({ coursePorts })),
  'cluster.pause': call<null>()(pause),
  /** Lists the stopped clusters whose data was kept. */
  'cluster.kept': call<KeptCluster[]>()(nothing),
  /**
   * The disk usage in bytes of each kept cluster; null if the engine does not report it. Can take seconds on Docker.
   */
  'cluster.kept-sizes': call<Record<string, number | null>>()(nothing),
  'cluster.delete-kept': call<null>()(z.strictObject({ name: z.string().regex(CLUSTER_NAME) })),
  /** Returns the current snapshot of the cluster. */
  'cluster.picture': call<ClusterSnapshot>()(nothing),
  /** Streams the progress of the image build or the cluster start; null when neither is in progress. */
  'cluster.progress': stream<ProgressState>()(nothing),

  'projects.list': call<DiscoveredProject[]>()(nothing),
  /** Names of the example projects that ship with Orrery. */
  'projects.examples': call<string[]>()(nothing),
  /** The folder to open for an example. An installed package first copies the example into the data folder. */
  'projects.example-folder': call<string>()(z.strictObject({ name: z.string().max(100) })),
  /** Opens a Compose project, starting it if needed. A running built-in cluster is then stopped, and its data kept. */
  'projects.open': call<OpenedProject>()(inputs.openProjectInput),
  /** Creates the `file` of an `env-file-missing` error from its example. */
  'projects.copy-example': call<null>()(z.strictObject({ file: z.string().min(1).max(4_096) })),
  /** Closes the open project. `as-before` returns it to the state it was in before Orrery opened it. */
  'projects.close': call<ClosedProject>()(z.strictObject({ then: z.enum(['leave', 'down', 'as-before']) })),
  /** Starts the missing services of the open project. */
  'projects.up': call<null>()(nothing),
  /** Current traffic between the open project's containers; empty when no project is open. */
  'projects.connections': call<Connection[]>()(nothing),
  /** Runs the health checks of all containers that have one, now. */
  'projects.check-health': call<{ node: string; isHealthy: boolean }[]>()(nothing),
  /** The names of the programs and libraries that run in one container of the open project. Throws `unknown-node`. */
  'projects.programs': call<ContainerPrograms>()(z.strictObject({ node: z.string().min(1).max(200) })),
  /** The process ids of the workers that a server in the container has forked. Throws `unknown-node`. */
  'projects.workers': call<number[]>()(z.strictObject({ node: z.string().min(1).max(200) })),
  'projects.sources': call<SourceRoots>()(z.strictObject({ node: z.string().min(1).max(200) })),
  /** Streams each tap's reports of individual requests, as captured at the caller and the callee. */
  'projects.captures': stream<RequestReport>()(nothing),
  'projects.requests': stream<RequestReport['requests']>()(nothing),
  /**
   * Traces the project's requests while this stream is open, and stores the slowest and the failed ones (see
   * `traces.list`). In each item, `requests` is the number traced and `share` is the fraction of time that tracing is
   * on, which is below 1 in a busy project.
   */
  'requests.follow': stream<{ requests: number; share: number }>()(nothing),
  /** Sends one HTTP request to the project and returns its trace. Throws `request-not-seen` or `remote-target`. */
  'requests.send': call<inputs.TracedRequest>()(inputs.traceRequestInput),
  /** Scales a service to `count` containers with Compose. */
  'projects.scale': call<null>()(
    z.strictObject({ service: z.string().min(1).max(100), count: z.number().int().min(0).max(100) }),
  ),

  'nodes.spawn': call<{ nodes: string[] }>()(spawnInput),
  'nodes.kill': call<NodeOutcome[]>()(someNodes),
  'nodes.remove': call<NodeOutcome[]>()(someNodes),
  'nodes.respawn': call<NodeOutcome[]>()(someNodes),
  /** Sets whether a killed master or headnode stays down instead of being restarted. */
  'nodes.hold-down': call<NodeOutcome>()(z.strictObject({ node: z.string(), held: z.boolean() })),
  'nodes.logs': stream<LogPush>()(
    z.strictObject({ node: z.string().min(1), tailLines: z.number().int().min(0).max(10_000), follow: z.boolean() }),
  ),
  'nodes.usage': stream<NodeUsage[]>()(nothing),

  /** Opens a terminal in a container and streams its output. The terminal closes when the stream ends. */
  'terminal.open': stream<inputs.TerminalPush>()(inputs.terminalOpen),
  'terminal.write': call<null>()(inputs.terminalWrite),
  'terminal.resize': call<null>()(inputs.terminalResize),

  ...clusterMethods,
  ...resilienceMethods,
  ...learningMethods,
  ...sandboxMethods,
  ...outsideMethods,
  ...copyMethods,

  /**
   * Streams the journal's events after `afterSeq`, then new ones as they occur. With `afterSeq: null`, it starts at the
   * beginning of the current run.
   */
  'journal.follow': stream<JournalEvent[]>()(z.strictObject({ afterSeq: z.number().int().min(0).nullable() })),
  /** A page of past events, newest first, before `beforeSeq` (null: from the newest). */
  'journal.page': call<JournalEvent[]>()(
    z.strictObject({ beforeSeq: z.number().int().min(1).nullable(), limit: upTo1000 }),
  ),
  /** Events in a time range, oldest first; only the newest `limit` if there are more. */
  'journal.between': call<JournalEvent[]>()(inputs.journalSpan),
  /** Percentiles and heat map of live traffic, from merged histograms. */
  'latency.history': call<LatencyHistory>()(inputs.latencyQuery),
  /** Sampled traces, slowest first. */
  'traces.list': call<TraceHead[]>()(inputs.traceQuery),
  /** One trace as a list of parts, each with the spans of one node or the client. Empty if it was not sampled. */
  'traces.read': call<TracePart[]>()(inputs.traceId),
  /** Returns each node's heartbeats of the last two minutes, in order. */
  'heartbeats.past': call<Record<string, PastBeat[]>>()(nothing),
  'samples.follow': stream<SamplePush[]>()(sampleOptions),

  /** Streams the state of the demo traffic. Demo requests are sent only while this stream is open. */
  'demo.follow': stream<DemoTrafficState>()(nothing),
  /** Starts or pauses the demo traffic, and remembers the choice. */
  'demo.set': call<null>()(z.strictObject({ isOn: z.boolean() })),
  /**
   * Writes example records for the guided tour, and sends one item once they are written. Deletes them when the stream
   * ends.
   */
  'demo.records': stream<null>()(z.strictObject({ count: upTo1000 })),

  ...loadMethods,

  /** Injects a fault and resolves once its effect is measured. Throws `bad-fault` or `unknown-node`. */
  'faults.inject': call<inputs.FaultInjected>()(faultSpec),
  /** Ends one fault or all, and verifies that no effect remains. Throws `unknown-fault`. */
  'faults.heal': call<inputs.FaultsHealed>()(inputs.faultHeal),
  'faults.list': call<ActiveFault[]>()(nothing),

  ...storeMethods,

  /** The user's scenarios and the built-in ones. */
  'scenarios.list': call<KeptScenario[]>()(nothing),
  /** Saves a user's scenario, even an invalid draft. Throws `conflict` if its file has another text than `replaces`. */
  'scenarios.keep': call<null>()(scenarioSave),
  /** Resolves with the text that the file had, if any. */
  'scenarios.remove': call<string | null>()(keptScenario.pick({ id: true })),
  /**
   * Closes the running cluster or project, and runs a scenario. Throws `conflict` if `closes` does not name what is
   * running. May also throw `bad-scenario` or `remote-target`.
   */
  'scenarios.start': call<null>()(scenarioStart),
  /** Stops the running scenario. Resolves once the system under test has been closed. */
  'scenarios.stop': call<null>()(nothing),
  /** Streams the state of the current or most recent scenario; null if none has run yet. */
  'scenarios.follow': stream<ScenarioState | null>()(nothing),
  /** The actions taken on the running system so far, as scenario text. */
  'scenarios.record': call<string>()(nothing),

  /**
   * Starts a failover test of the open project's replicated store. Errors are reported in the `failure` field of the
   * `failover.follow` stream.
   */
  'failover.start': call<null>()(failoverStart),
  /** Stops the failover test. Resolves once its fault has been healed and its test data removed. */
  'failover.stop': call<null>()(nothing),
  /** Streams the state of the current or most recent failover test; null if none has run yet. */
  'failover.follow': stream<FailoverState | null>()(nothing),

  'settings.read': call<Record<string, unknown>>()(nothing),
  'settings.write': call<null>()(z.strictObject({ name: z.string().min(1).max(100), value: z.unknown() })),
} as const;

type Contract = typeof contract;
export type Method = keyof Contract;
export type CallMethod = { [M in Method]: Contract[M] extends { kind: 'call' } ? M : never }[Method];
export type StreamMethod = Exclude<Method, CallMethod>;
export type InputOf<M extends Method> = z.input<Contract[M]['input']>;
type ParsedOf<M extends Method> = z.output<Contract[M]['input']>;
export type OutputOf<M extends CallMethod> = Contract[M] extends { readonly output?: infer O }
  ? Exclude<O, undefined>
  : never;
export type ItemOf<M extends StreamMethod> = Contract[M] extends { readonly item?: infer I }
  ? Exclude<I, undefined>
  : never;

/** The caller of a method. `signal` aborts when the caller stops waiting. */
export type CallContext = { actor: Extract<Actor, 'user' | 'command-line' | 'scenario'>; signal: AbortSignal };

/** The server side: one function per method. Streams end when `signal` aborts. */
export type Handlers = {
  [M in CallMethod]: (input: ParsedOf<M>, context?: CallContext) => Promise<OutputOf<M>>;
} & {
  [M in StreamMethod]: (input: ParsedOf<M>, signal: AbortSignal) => AsyncIterable<ItemOf<M>>;
};

export type HandlersOf<Subject extends string> = Pick<Handlers, Extract<keyof Handlers, `${Subject}.${string}`>>;

/** The client side, used by the window and the command line. Failures are thrown as `OrreryError`. */
export type Client = {
  /**
   * Calls a method, after waiting for any connection attempt in progress. Rejects with `disconnected` if the connection
   * fails or is lost.
   */
  call<M extends CallMethod>(method: M, input: InputOf<M>, options?: { signal?: AbortSignal }): Promise<OutputOf<M>>;
  /**
   * Reads a stream. It opens when iteration starts, reopens after a reconnection, and ends without an error when
   * `signal` aborts.
   */
  stream<M extends StreamMethod>(method: M, input: InputOf<M>, signal: AbortSignal): AsyncIterable<ItemOf<M>>;
  /**
   * Calls `listener` with the connection state now and on every change. If the connection was dropped for being silent,
   * `silentMs` says for how long. Reconnection is automatic. Returns a function that unsubscribes.
   */
  onConnection(listener: (connected: boolean, silentMs?: number) => void): () => void;
  close(): void;
};
