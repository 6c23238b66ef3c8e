/**
 * The common interface of the built-in cluster and a Compose project, whichever is open. It is implemented in
 * `cluster/supervisor/cluster-system.ts` and `compose/project/project-system.ts`.
 */
import type { LogPush, NodeOutcome } from '#contract/contract.ts';
import type { FaultSite } from '#core/shared/faults/fault-kind.ts';
import type { Actor } from '#core/shared/state/journal.ts';
import type { PanelClock } from '../panel-clock.ts';
import type { ContainerEngine, LogOptions } from '../engine/engine.ts';
import type { LeaseHolder } from '../faults/pause-lease.ts';
import type { CleanupResult } from '../faults/verify-cleanup.ts';
import type { ContainerStatsSource } from './usage.ts';
import type { Journal } from '../store/journal.ts';

/** Node operations that work on both a cluster and a project. They fail with `no-cluster` if neither is running. */
export type OpenSystem = {
  kill(nodes: readonly string[], by: Actor): Promise<NodeOutcome[]>;
  respawn(nodes: readonly string[], by: Actor): Promise<NodeOutcome[]>;
  remove(nodes: readonly string[], by: Actor): Promise<NodeOutcome[]>;
  /** Pauses all nodes, or resumes them. */
  pause(isPaused: boolean, by: Actor): Promise<null>;
  /** The id of a node's container and the engine that runs it. Throws `unknown-node`. */
  container(node: string): { engine: ContainerEngine; id: string };
  logs(node: string, options: LogOptions): AsyncIterable<LogPush>;
  /** Running containers; null while no system runs. */
  running(): ContainerStatsSource[] | null;
  faultSite(fault: string, by: Actor): FaultSite;
  /** Verifies that healed faults have left nothing behind, such as a paused node or a fault rule. */
  verifyCleanup(): Promise<CleanupResult>;
};

export type SystemServices = {
  journal: Journal;
  clock: PanelClock;
  /** The panel's data folder. The watchdog, which ends a pause if the panel dies, needs it to find the engine. */
  home: string;
  leases: LeaseHolder;
};

/**
 * A cluster that keeps running while a Compose project is shown. `end` removes the cluster's nodes and keeps any data.
 */
export type DetachedCluster = { resume(): Promise<void>; end(): Promise<void> };

/** Tells whether the built-in cluster exists: `file` is null while it does not. */
export type ClusterPresence = { readonly file: object | null };
