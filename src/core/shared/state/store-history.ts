/** The record store according to the journal: its consistency mode, under-replicated shards and repairs. */
import type { StoreReason, StoreStatus } from '#protocol/stream.ts';
import type { Actor, ExitCause } from './journal.ts';

/** The timeline of a datanode's exit, which explains the repairs that follow it. */
export type NodeEnd = {
  /** The request to kill or remove it, if any. */
  asked: { by: Actor; atMs: number } | null;
  exited: { cause: ExitCause; atMs: number } | null;
  /** When the headnode declared it dead. */
  deadAtMs: number | null;
  /** When it was relaunched. */
  backAtMs: number | null;
};

/** A change of a shard's replica set that removed the replicas on `nodes`. */
export type Loss = { epoch: number; atMs: number; reason: StoreReason; nodes: string[] };

/** An under-replicated shard. `sinceMs` is null if the shard was already under-replicated when the panel connected. */
export type UnderReplicatedShard = { sinceMs: number | null; loss: Loss | null };

export type RepairEnd =
  | { how: 'finished'; atMs: number; records: number; bytes: number; tookMs: number }
  | { how: 'abandoned'; atMs: number; reason: StoreReason }
  /** The repair ended while the headnode's stream was disconnected, so its outcome is unknown. */
  | { how: 'unseen'; atMs: number };

/**
 * One transfer that creates a new replica of a shard. It is tracked from the loss that caused it until the new replica
 * joins the replica set.
 */
export type Repair = {
  repair: string;
  shard: number;
  from: string;
  to: string;
  reason: StoreReason;
  startedAtMs: number;
  loss: Loss | null;
  /** The exit of the datanode that lost the replica. If several datanodes lost one, the first is used. */
  nodeEnd: NodeEnd | null;
  /** Null while the transfer runs. */
  end: RepairEnd | null;
  joined: { epoch: number; atMs: number } | null;
};

/**
 * A period in which at least one shard was under-replicated. `shards` is the highest number of such shards at one time.
 */
export type Exposure = { fromMs: number; toMs: number | null; shards: number };

export type StoreHistory = {
  /** The store's consistency mode and state; null until the headnode has reported them. */
  status: StoreStatus | null;
  settings: { replicas: number; minInSync: number; rereplicationDelayMs: number } | null;
  /** The under-replicated shards, by shard number. */
  short: Record<number, UnderReplicatedShard>;
  /** Oldest first, at most REPAIRS_KEPT. */
  repairs: Repair[];
  /** Oldest first, at most EXPOSURES_KEPT; the last may be ongoing. */
  exposures: Exposure[];
  /** The last exit of each datanode. */
  ends: Record<string, NodeEnd>;
  /**
   * The last rebuild of the shards' replica sets (views) after the headnode lost them; null if there was none.
   * `doubtful` shards were rebuilt from only some of their replicas. `lost` shards had no replica left.
   */
  rebuilt: { atMs: number; by: 'block-reports' | 'unsafe-recovery'; doubtful: number[]; lost: number[] } | null;
};

export const REPAIRS_KEPT = 256;
export const EXPOSURES_KEPT = 50;

export const EMPTY_STORE: StoreHistory = {
  status: null,
  settings: null,
  short: {},
  repairs: [],
  exposures: [],
  ends: {},
  rebuilt: null,
};
