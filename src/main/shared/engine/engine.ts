/**
 * The interface of a container engine. It has five implementations: docker-engine (dockerode), fleet-engine (Docker on
 * several hosts), kubernetes-engine (pods), process-engine (child processes on loopback) and fake-engine (tests). All
 * pass the tests in engine.cases.ts.
 *
 * An engine executes calls and reports state; it makes no decisions. Every object that it creates carries our labels
 * (engine-names.ts), and it never touches one that does not. All methods are idempotent. Failures are OrreryError:
 * engine-unavailable, engine-failed, image-build-failed, port-taken, unknown-node, and those of kubernetes-errors.ts.
 */
import type { EngineTime } from './engine-time.ts';
import type { DockerProjects } from './docker/docker-engine-projects.ts';
import type { DockerStoreClients } from './docker/docker-engine-store-clients.ts';
import type { DockerTapsOptions } from './docker/docker-engine-taps.ts';
import type { DockerTerminals } from './docker/docker-engine-terminals.ts';
import type { PortName, Role } from '#protocol/roles.ts';
import type { NodeLimits } from '#core/shared/state/node-limits.ts';
import type { HostRequest, HostState, RemainingSwarmHost } from '#contract/inputs.ts';
import type { KubernetesTarget } from '#contract/kubernetes-schema.ts';
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import type { BuildWatch, FunctionImage, FunctionRecipe } from './function-image.ts';
import type { TapHost } from './tap-host.ts';

export type EngineKind = 'docker' | 'kubernetes' | 'process' | 'fake';

/**
 * Identifies a cluster. `run` is a new id at every start, so that current nodes can be told from leftovers of earlier
 * starts.
 */
export type ClusterRef = { cluster: string; run: string };
/** Identifies a node. `host` names the machine that runs the node, and is absent for the panel's machine. */
export type NodeRef = ClusterRef & { node: string; role: Role; host?: string };

export type NodeSpec = NodeRef & {
  /**
   * The node's ORRERY_* variables (see containers/cluster/protocol/config.ts). The engine itself adds ORRERY_HOST,
   * ORRERY_BIND, ORRERY_DATA and ORRERY_PORT_*.
   */
  env: Record<string, string>;
  /** Maps the node's ports to ports on the host's 127.0.0.1. Ports that are not listed are not published. */
  publish?: Partial<Record<PortName, number>>;
  limits: NodeLimits;
  /** Set for a worker that holds a user's function. Its /tmp is then on disk, and has no size limit. */
  function?: FunctionImage;
};

export type PublishedNode = NodeRef & Pick<NodeSpec, 'publish'>;

/** A node's state. An exited node keeps its exit code until it is removed; the code of a killed process is 137. */
export type EngineNodeState = 'created' | 'running' | 'paused' | 'exited';
export type EngineNode = NodeRef & {
  state: EngineNodeState;
  exitCode: number | null;
  /** Whether the node was OOM-killed, if the engine reports that. */
  outOfMemory?: boolean;
  /** When the node last started, in ms since the epoch; null if the engine does not know. */
  startedAtMs: number | null;
  /** The machine that the engine chose for the node, if it schedules nodes itself. */
  machine?: string;
};

export type EngineEvent =
  | (NodeRef & { type: 'started'; atMs: number; machine?: string })
  /** `exitCode` is -1 if it is unknown, as for a process that this panel did not start. */
  | (NodeRef & { type: 'exited'; atMs: number; exitCode: number; outOfMemory: boolean })
  | (NodeRef & { type: 'paused' | 'unpaused' | 'removed'; atMs: number });

export type LogOptions = { tailLines: number; follow: boolean; signal: AbortSignal };
export type LogLine = { atMs: number | null; stream: 'stdout' | 'stderr'; text: string };
/**
 * `cpuShare` is the CPU usage, where 1 means one fully busy CPU. `memoryBytes` excludes the page cache, and is null if
 * the kernel does not account for memory.
 */
export type NodeStats = { atMs: number; cpuShare: number; memoryBytes: number | null };

/**
 * The steps of `prepare`. It begins with `check`. If the base image is missing, `strip`, `pull` and `base` create it.
 * Then `image` builds the node image, `copy` sends it to other hosts, and `ready` ends the sequence.
 */
export type PrepareStep = 'check' | 'strip' | 'base' | 'pull' | 'image' | 'copy' | 'ready';
/**
 * Progress of one step. `done` and `total` count bytes in the `base`, `pull` and `copy` steps, and items such as files
 * or build steps otherwise. `total` is null while it is unknown.
 */
export type PrepareProgress = { step: PrepareStep; done: number; total: number | null };

export type EngineInfo = {
  kind: EngineKind;
  /** The engine's display name, such as `Docker 28.5.2 (unix:///var/run/docker.sock)`. */
  title: string;
  /** Stable identity of this engine across panel restarts. */
  id?: string | undefined;
  /** The architecture of the images that the engine builds, such as `arm64`. */
  architecture?: string;
  cpus: number;
  /** Whether the kernel supports CPU quotas. */
  cpuQuota: boolean;
  /** True for rootless Docker on cgroups v1, which cannot limit, pause or measure containers. */
  lacksControlGroups?: boolean;
  memoryBytes: number;
};

/** Counts of Orrery's objects on an engine. Only `clean` sets `images`, since images outlive clusters as a cache. */
export type Leftovers = { nodes: number; networks: number; volumes: number; images?: number };

/**
 * Whether the node image exists, and its size. If it is missing, `bytes` is the size to build or pull. `bytes` is null
 * if unknown.
 */
export type ImageState = { present: boolean; bytes: number | null };

/** `trouble` is the reason why the host is unavailable; null while it is available. */
type RemoteHost = { readonly name: string; readonly engine: ContainerEngine; readonly trouble: string | null };

/** The other machines on which an engine runs nodes. fleet-hosts.ts implements and describes the methods. */
export interface RemoteHosts {
  readonly all: RemoteHost[];
  readonly ready: string[];
  get(name: string): RemoteHost;
  of(node: NodeRef): RemoteHost | null;
  onLost(listener: (host: RemoteHost) => unknown): () => void;
  list(): Promise<HostState[]>;
  add(request: HostRequest): Promise<MachineCheck[]>;
  examine(name: string): Promise<MachineCheck[]>;
  remove(name: string, isForced: boolean): Promise<RemainingSwarmHost[]>;
}

export interface ContainerEngine {
  readonly kind: EngineKind;
  /** Environment variables that point other programs at this engine. */
  readonly environment?: Record<string, string>;
  /** The user's Compose projects, if the engine supports them. */
  readonly projects?: DockerProjects;
  /** What it takes to start a helper container. */
  readonly helpers?: Omit<DockerTapsOptions, 'hasControlGroups'>;
  /** Opens shells and consoles. Present only if nodes are containers. */
  readonly terminals?: DockerTerminals;
  /** Starts taps, the sidecars that capture a container's traffic. Present only if the engine supports them. */
  readonly taps?: TapHost;
  /** Present if the engine can run database clients in the networks of a Compose project. */
  readonly storeClients?: DockerStoreClients;
  /** The clock of the engine and its nodes, if it can differ from the panel's. */
  readonly time?: EngineTime;
  /** Remote hosts for nodes, if the engine supports them. */
  readonly hosts?: RemoteHosts;
  /** Where on Kubernetes the nodes run. Their published ports are then tunnels through this process. */
  readonly target?: KubernetesTarget;
  /** How long a launch may take, if it waits for a scheduler. */
  readonly launchLimitMs?: number;
  info(): Promise<EngineInfo>;
  /**
   * Builds the node image unless it exists, and resolves to its name. An engine without images only checks the bundled
   * node programs, and resolves to null.
   */
  prepare(onProgress: (progress: PrepareProgress) => void): Promise<string | null>;
  /** Builds the image for a user's function unless it exists. Absent on an engine without images. */
  prepareFunction?: (recipe: FunctionRecipe, watch: BuildWatch) => Promise<FunctionImage>;
  /** The image that the next start would use; null if the engine uses no images. */
  image(): Promise<ImageState | null>;
  /** Creates the cluster's network before the first launch. Set `spansHosts` if nodes will run on several hosts. */
  createCluster(cluster: ClusterRef, options?: { spansHosts: boolean }): Promise<void>;
  /**
   * Returns the `host:port` at which other nodes reach one of a node's ports. Works before the node is launched. If the
   * node will publish ports, set `node.publish`, because the process engine listens on the published ports directly.
   */
  address(node: PublishedNode, port: PortName): Promise<string>;
  /** Creates and starts a node, or restarts an exited one on its volume. Does not wait for readiness. */
  launch(spec: NodeSpec): Promise<void>;
  /** Publishes the ports of a running node again, if they end with the panel that launched it. Throws port-taken. */
  publish?(node: PublishedNode): Promise<void>;
  /** Sends SIGKILL immediately. */
  kill(node: NodeRef): Promise<void>;
  /** Sends SIGTERM, then SIGKILL if the node is still running after `graceMs`. */
  stop(node: NodeRef, graceMs: number): Promise<void>;
  pause(node: NodeRef): Promise<void>;
  unpause(node: NodeRef): Promise<void>;
  /** Kills and removes the node. Also removes its volume, unless `keepVolume` is set. */
  remove(node: NodeRef, options: { keepVolume: boolean }): Promise<void>;
  /** Streams the node's log. With `follow`, continues until the node exits or the signal aborts. */
  logs(node: NodeRef, options: LogOptions): AsyncIterable<LogLine>;
  /** Our nodes in all clusters. Nodes on unreachable hosts are omitted, and those hosts are added to `silentHosts`. */
  list(silentHosts?: Set<string>): Promise<EngineNode[]>;
  /**
   * Streams live events of all our nodes. The stream is active once `onListening` is called, so a list() made after
   * that call misses no change. Throws engine-unavailable if the connection to the engine is lost.
   */
  events(signal: AbortSignal, onListening?: () => void): AsyncIterable<EngineEvent>;
  /** Streams the node's CPU and memory usage about once per second, until the node exits. */
  stats(node: NodeRef, signal: AbortSignal): AsyncIterable<NodeStats>;
  /** Removes a cluster's nodes and network. Also removes its volumes, unless `keepVolumes` is set. */
  removeCluster(cluster: string, options: { keepVolumes: boolean }): Promise<void>;
  /** Counts our objects in one cluster or in all, to verify that nothing is left. */
  leftovers(cluster?: string): Promise<Leftovers>;
  /** Bytes in the volumes of each cluster. A cluster whose size is unknown has no entry. */
  volumeBytes(): Promise<Map<string, number>>;
  /** Removes the given clusters (default: all) and their volumes. Then removes Orrery's unused images. */
  clean(clusters?: readonly string[]): Promise<Leftovers>;
  close(): Promise<void>;
}
