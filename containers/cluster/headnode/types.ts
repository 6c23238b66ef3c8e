/** State, events, effects and log entries of the headnode's core. */
import type { Beat, DetectorParameters, MonitorEvent, ShardView, StoreReason } from '../../shared/protocol/stream.ts';
import type { Membership, MonitoredNode } from '../membership/membership.ts';
import type { DetectorChange, MonitorEngineEvent } from '../../shared/protocol/control.ts';
import type { Heartbeat } from '../../shared/protocol/heartbeat.ts';
import { StepEffects, type SelfEffect } from '../../shared/protocol/step.ts';
import type { BlockReport, DatanodeInfo, DatanodeMessage, HeadnodeMessage } from '../protocol/store-messages.ts';

export type HeadnodeSettings = {
  node: string;
  shards: number;
  /**
   * Whether this cluster's record store was created in an earlier run. If so, an empty log means that the headnode has
   * lost its shard views.
   */
  storeExists: boolean;
  /** Replication factor. */
  replicas: number;
  /** Writes are rejected while a shard has fewer replicas than this in its view. */
  minInSync: number;
  /** Delay after losing a replica before the shard is re-replicated to a different node. */
  rereplicationDelayMs: number;
  phi: DetectorParameters;
  /** Delay between the last datanode joining and the creation of the initial views, if enough datanodes are ready. */
  settleMs: number;
  /** Used instead of `settleMs` while fewer than `replicas` datanodes are ready. Applies only if `datanodes` is 0. */
  settleShortMs: number;
  /**
   * Expected number of datanodes. The headnode waits for them before it creates the initial views, because any of them
   * may already hold records. It is 0 when the panel runs the cluster, because the panel sets `storeExists` instead.
   */
  datanodes: number;
  /** Replaces `settleMs` while fewer than the expected `datanodes` are ready. */
  settleAllMs: number;
  /**
   * A follower that still sends heartbeats is removed if its primary keeps reporting it as unresponsive for this long.
   */
  lagToleranceMs: number;
  /** A transfer without progress for this long is abandoned, and may be retried on another node. */
  transferTimeoutMs: number;
  /** A transfer without progress for this long no longer counts against the concurrency limit. */
  transferStalledMs: number;
  /** How long the cluster must be stable before replicas and primaries are rebalanced. */
  rebalanceDelayMs: number;
  drainTimeoutMs: number;
};

export type DatanodeMember = MonitoredNode & {
  /** When this incarnation joined. */
  joinedMs: number;
  info: DatanodeInfo;
  isConnected: boolean;
  /** True if this member was restored from the log and has not reconnected. It may be restarting with the headnode. */
  isFromLog: boolean;
  /** When the node's disk became full; null while it is writable. Only a restart of the node clears this. */
  diskFailedMs: number | null;
  inFlight: number;
};

/** A running transfer of a shard from its primary (`from`) to a new replica (`node`). */
export type Join = {
  /** Id of the repair, shared by all events about this transfer. */
  repair: string;
  reason: StoreReason;
  shard: number;
  epoch: number;
  node: string;
  /** The target's volume id. The transfer is void if the node returns with another volume. */
  store: string;
  from: string;
  startedMs: number;
  /** When the `learn` command was last sent to the primary. */
  commandSentMs: number;
  /** When the primary last reported progress. */
  progressMs: number;
  sentBytes: number;
  /** Total size of the transfer; null until the primary has reported it. */
  totalBytes: number | null;
};

export class HeadnodeState implements Membership<DatanodeMember> {
  settings: HeadnodeSettings;
  /** Failure detector parameters that were set at run time; null if the defaults apply. */
  detector: DetectorParameters | null = null;
  /**
   * The latest view of each shard, even if it is not on disk yet. A view is copied to `announced` once it is on disk.
   */
  views = new Map<number, ShardView>();
  announced = new Map<number, ShardView>();
  /** The running transfer of each shard that has one. */
  joins = new Map<number, Join>();
  /** When each shard last lost a member. */
  lostAtMs = new Map<number, number>();
  /** Why each shard last lost a member. */
  lostReason = new Map<number, StoreReason>();
  /** For each under-replicated shard, the time at which it became under-replicated. */
  underReplicatedSinceMs = new Map<number, number>();
  /** For each pair of nodes (`from>to`) whose transfer stalled, the earliest time at which they may start a new one. */
  avoidUntilMs = new Map<string, number>();
  /**
   * By shard and follower: the times of the primary's first and latest report that the follower is unresponsive. Reset
   * with each new epoch.
   */
  lagReports = new Map<number, Map<string, { firstMs: number; lastMs: number }>>();
  lastJoinedMs = 0;
  /**
   * True while the shard views must be rebuilt from the datanodes' reports, because the headnode's log was lost or is
   * stale.
   */
  isLogLost = false;
  /** Each datanode's block report (its list of shard states), collected while `isLogLost` is set. */
  blocks = new Map<string, BlockReport[]>();
  /** The datanodes whose block reports are still needed to rebuild the views. */
  waitingFor: string[] = [];
  members = new Map<string, DatanodeMember>();
  lastTickMs: number | null = null;

  constructor(settings: HeadnodeSettings) {
    this.settings = settings;
  }
}

export type HeadnodeEvent =
  | { kind: 'hello'; node: string; incarnation: number; info: DatanodeInfo }
  | { kind: 'disconnected'; node: string; incarnation: number }
  /** `epochSum` is the sum of the view epochs that the datanode knows, which reveals missed announcements. */
  | { kind: 'heartbeat'; node: string; beat: Heartbeat; epochSum: number }
  | { kind: 'message'; from: string; message: DatanodeMessage }
  | { kind: 'probed'; node: string; incarnation: number; isAlive: boolean }
  | MonitorEngineEvent
  | { kind: 'drain'; node: string }
  | { kind: 'set-detector'; change: DetectorChange }
  /**
   * The operator orders a recovery without the missing datanodes' reports. If `isEmptying` is set, shards with no
   * replica left are recreated empty.
   */
  | { kind: 'unsafe-recovery'; isEmptying: boolean }
  | { kind: 'tick' }
  /** Internal event: these views are durable. */
  | { kind: 'stored'; views: ShardView[]; reason: StoreReason; repair?: string };

export type HeadnodeEventOf<Kind extends HeadnodeEvent['kind']> = Extract<HeadnodeEvent, { kind: Kind }>;

/** A command to one datanode. `outdated` tells the node to rejoin with an incarnation higher than `known`. */
export type HeadnodeCommand =
  | Extract<HeadnodeMessage, { t: 'learn' | 'ask-blocks' }>
  | { t: 'outdated'; known: number };

export type HeadnodeEffect =
  /** Broadcasts views to all datanodes and to all routers, such as the master. */
  | { kind: 'announce'; views: ShardView[] }
  | { kind: 'send-views'; to: string; views: ShardView[] }
  | { kind: 'send'; to: string; message: HeadnodeCommand }
  /** Probes the node directly for liveness; the result arrives as a `probed` event. */
  | { kind: 'probe'; node: string; incarnation: number; address: string }
  | { kind: 'publish'; event: MonitorEvent }
  | { kind: 'beat'; beat: Beat }
  | { kind: 'persist'; entries: HeadnodeEntry[]; then: HeadnodeEffect[] }
  | SelfEffect<HeadnodeEvent>;

export type HeadnodeEntry =
  | { kind: 'views'; views: ShardView[] }
  | { kind: 'member'; node: string; incarnation: number; info: DatanodeInfo }
  | { kind: 'detector'; phi: DetectorParameters };

export class HeadnodeOutbox extends StepEffects<HeadnodeState, HeadnodeEffect, HeadnodeEntry> {
  send(to: string, message: HeadnodeCommand): void {
    this.effects.push({ kind: 'send', to, message });
  }

  publish(event: MonitorEvent | null): void {
    if (event !== null) this.effects.push({ kind: 'publish', event });
  }
}
