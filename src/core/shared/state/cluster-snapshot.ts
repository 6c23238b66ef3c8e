/** The cluster's state as reduced from the journal: what the window shows, live or at any point in the past. */
import type { ExternalKind } from '#protocol/external.ts';
import type { MemberHealth, ShardView } from '#protocol/stream.ts';
import type { Measuring, ProjectInfo, ServiceInfo } from '../services/project.ts';
import type { ObservedProgram } from './course-diagnosis.ts';
import type { ActiveFault, Measure } from '../faults/fault.ts';
import type { Actor, EngineName, ExitCause, NodeState, UserRequest } from './journal.ts';
import type { NodeRole } from './node-role.ts';
import { EMPTY_STORE, type StoreHistory } from './store-history.ts';
import type { ReplicatedStore } from './replicated-store.ts';

/** How a node died. `silent`: its monitor declared it dead. `by`: who requested the exit, if anyone. */
export type Tombstone = { cause: ExitCause | 'silent'; atMs: number; exitCode: number | null; by: Actor | null };

export type NodeSnapshot = {
  node: string;
  role: NodeRole;
  state: NodeState;
  /** When the node entered `state`. */
  sinceMs: number;
  incarnation: number | null;
  /** Time from launch until the node was ready, in ms; null until then. */
  readyTookMs: number | null;
  tombstone: Tombstone | null;
  /** The node's most recent problem, if any. */
  trouble: { code: string; text: string; atMs: number } | null;
  /** Whether the automatic restart of the master or headnode is suspended. */
  heldDown: boolean;
  /**
   * Container state as last reported by the engine (`none`: no container). Combined with `monitorState` into `state`.
   */
  engineState: EngineState;
  /**
   * Health of the node's current run, as last reported by its monitor (master or headnode). The master and headnode
   * have no monitor: each is `ready` while the panel's stream to it is open, and `suspect` once the stream breaks.
   */
  monitorState: MemberHealth | null;
  /** When the current container was launched (wall clock, ms). */
  launchedAtMs: number | null;
  /**
   * The incarnation (run number) that the node had before its current launch. Late events that carry it are ignored.
   */
  pastIncarnation: number | null;
  host?: string | undefined;
  /** True once the master or headnode starts draining the node. It stays true even if the node then dies. */
  leaving: boolean;
  /** A requested change that has not taken effect yet. */
  asked: { what: 'kill' | 'stop' | 'remove' | 'respawn'; by: Actor } | null;
  /**
   * Set only for an external program: the protocol that it speaks. External programs join the cluster but are not
   * started by Orrery.
   */
  external?: ExternalKind;
  /** The user's function that a worker holds. */
  function?: string;
  /** Set for a container of a Compose project. */
  service?: ServiceInfo;
  measuring?: Measuring;
};

/**
 * Whether the node has no live container. This differs from the state `dead`: a node that its monitor declared dead may
 * still be running, in which case respawning it would do nothing.
 */
export const isDown = ({ engineState }: NodeSnapshot): boolean => engineState === 'exited' || engineState === 'none';
/** Whether the node is dead and has no live container. The window shows such a node as a tombstone. */
export const isTombstoned = (node: NodeSnapshot): boolean => node.state === 'dead' && isDown(node);
/** Whether the node ran to completion, like a migration job, and so needs no restart. */
export const hasFinished = ({ tombstone }: NodeSnapshot): boolean => tombstone?.cause === 'finished';

export type EngineState = 'none' | 'launched' | 'running' | 'paused' | 'exited';

/**
 * The lifecycle phase of the cluster. `none` means that this panel has never had a cluster. In the phase `stopped`, the
 * snapshot has no nodes.
 */
type ClusterPhase = 'none' | 'starting' | 'running' | 'stopping' | 'stopped';

export type ClusterSnapshot = {
  /** Sequence number of the last event applied; 0 before the first. */
  seq: number;
  phase: ClusterPhase;
  cluster: string | null;
  run: string | null;
  name: string | null;
  /** The open Compose project; null for a built-in cluster. */
  project: ProjectInfo | null;
  engine: { name: EngineName; title: string } | null;
  /** Why the engine is not responding; null while the engine responds. */
  engineLost: string | null;
  /** Multi-host clusters: why each unreachable host is not responding, by host name. */
  lostHosts?: Record<string, string>;
  /** Why the journal cannot be written; null while writes succeed. The cluster keeps running without a journal. */
  journalTrouble: string | null;
  endpoints: { master: string; headnode: string; course: Record<string, string> } | null;
  /** Why the last start failed, with a suggested fix (`todo`); null once another start begins. */
  startFailure: { code: string; reason: string; todo: string } | null;
  startingSinceMs: number | null;
  /**
   * When the current cluster or project first started, even if an earlier panel process started it. Absent in snapshots
   * from older builds.
   */
  begunMs?: number;
  readyTookMs: number | null;
  /** Sorted by role (master, workers, headnode, datanodes), then by number. */
  nodes: NodeSnapshot[];
  /** External programs that joined the cluster. Shown with the nodes, but Orrery cannot control them. */
  externals: NodeSnapshot[];
  /** Programs that students connected; the most recently active first. */
  programs: ObservedProgram[];
  views: ShardView[];
  /** Shards and repairs of the built-in cluster's record store. */
  store: StoreHistory;
  /** The replicated stores of a Compose project; absent until one is detected. */
  replicatedStores?: ReplicatedStore[] | undefined;
  /** Whether the panel's stream to each monitor is open. */
  monitors: { master: boolean; headnode: boolean };
  /** Active faults, oldest first. */
  faults: ActiveFault[];
  /** After faults end, Orrery checks that their effects are gone. This is the latest result; null before any check. */
  faultsProof: { clean: boolean | null; unknown: string | null; checks: Measure[]; atMs: number } | null;
  /** The requests that the user sent, newest first, at most `REQUESTS_KEPT`. */
  requests: UserRequest[];
  /** Resources left behind by the last stopped cluster; null before a stop. */
  left: { nodes: number; networks: number; volumes: number } | null;
};

/** Increment when stored snapshots of older builds become unusable. */
export const SNAPSHOT_VERSION = 8;

export const REQUESTS_KEPT = 50;

export const EMPTY_SNAPSHOT: ClusterSnapshot = {
  seq: 0,
  phase: 'none',
  cluster: null,
  run: null,
  name: null,
  project: null,
  engine: null,
  engineLost: null,
  journalTrouble: null,
  endpoints: null,
  startFailure: null,
  startingSinceMs: null,
  readyTookMs: null,
  nodes: [],
  externals: [],
  programs: [],
  views: [],
  store: EMPTY_STORE,
  monitors: { master: false, headnode: false },
  faults: [],
  faultsProof: null,
  requests: [],
  left: null,
};
