/** State, events, effects and log entries of the datanode's core. */
import { StepEffects, type SelfEffect } from '../../shared/protocol/step.ts';
import type { WriteEntry } from '../protocol/record-codec.ts';
import type {
  StoreResponse,
  ClientRequest,
  DatanodeMessage,
  PeerMessage,
  StoredOperation,
} from '../protocol/store-messages.ts';
import type { ShardView, StoreMode } from '../../shared/protocol/stream.ts';
import type { RequestToken } from './lead-state.ts';
import { Memory } from './memory-core.ts';
import type { Scrub } from './scrub-core.ts';
import type { OperationWindows, Shard } from './shard-state.ts';

export type DatanodeSettings = {
  node: string;
  /** Writes are rejected while a shard has fewer replicas than this in its view. */
  minInSync: number;
  windows: OperationWindows;
  /** How long the primary waits for an acknowledgement before it resends a message. */
  resendAfterMs: number;
  /** A follower that does not respond within this time is reported to the headnode. */
  ackTimeoutMs: number;
  /** Backpressure: writes are rejected when a shard's uncommitted bytes would exceed this. */
  pendingBytesMax: number;
  /** Memory limit for records. Above this limit, writes that grow a record are rejected. */
  memoryBytesMax: number;
  chunkBytes: number;
  chunkOperations: number;
  /** Rate limit for all outgoing snapshot transfers together. */
  transferBytesPerS: number;
  /** Interval between the starts of two scrub passes, each of which verifies all checksums. */
  scrubIntervalMs: number;
  mode: StoreMode;
};

export const DATANODE_DEFAULTS: Omit<DatanodeSettings, 'node' | 'minInSync'> = {
  windows: { idempotencyKeyMs: 600_000, retryMs: 30_000 },
  resendAfterMs: 500,
  ackTimeoutMs: 1_000,
  pendingBytesMax: 16 * 1024 * 1024,
  memoryBytesMax: Number.POSITIVE_INFINITY,
  chunkBytes: 512 * 1024,
  chunkOperations: 2_000,
  transferBytesPerS: 20_000_000,
  scrubIntervalMs: 60_000,
  mode: 'linearizable',
};

export class DatanodeState {
  settings: DatanodeSettings;
  /** Volume id, generated on first use; empty until then. */
  store = '';
  shards = new Map<number, Shard>();
  /** The latest epoch of every shard that the headnode has announced to this process. */
  announced = new Map<number, number>();
  memory = new Memory();
  /**
   * Disk health. While it is `low` on space, only deletes are accepted. Once `failed`, all writes fail until a restart.
   */
  disk: 'ok' | 'low' | 'failed' = 'ok';
  /** Id of the last round in which followers were asked to confirm a primary for reads. */
  lastRound = 0;
  /**
   * Token bucket that limits the rate of snapshot transfers. A chunk may overdraw the budget, which makes it negative.
   */
  transfer: { budgetBytes: number; atMs: number } = { budgetBytes: 0, atMs: 0 };
  scrub: Scrub = { startedMs: null, remainingShards: [], at: null };
  /** For each peer, the number of log entries sent, acknowledged and failed since the process started. */
  edges = new Map<string, { sent: number; ok: number; failed: number }>();

  constructor(settings: DatanodeSettings) {
    this.settings = settings;
  }
}

export type DatanodeEvent =
  | { kind: 'views'; views: ShardView[] }
  /** The headnode's command to replicate a shard to `node`, whose volume id is `store`. */
  | { kind: 'learn'; shard: number; epoch: number; node: string; store: string }
  | { kind: 'request'; from: RequestToken; request: ClientRequest }
  | { kind: 'peer'; from: string; message: PeerMessage }
  /** A follower connected. Messages sent on the previous connection may have been lost. */
  | { kind: 'peer-up'; node: string }
  | { kind: 'disk'; state: DatanodeState['disk'] }
  /** The headnode lost its views and requests the state of every shard. */
  | { kind: 'ask-blocks' }
  | { kind: 'tick' }
  /** The remaining events are internal: the datanode raises them for itself once a log entry is durable. */
  | { kind: 'durable'; shard: number; epoch: number; seq: number; traced?: { context: string; startMs: number } }
  /** A new primary has persisted its view. */
  | { kind: 'adopted'; shard: number; epoch: number }
  /** A secondary has persisted the new view and its log up to `last`. `to` is the primary to notify. */
  | { kind: 'reconciled'; shard: number; epoch: number; last: number; to: string }
  /** A new replica has persisted chunk `number` of the snapshot taken at seq `base`. */
  | { kind: 'learned'; shard: number; epoch: number; base: number; number: number; to: string };

export type DatanodeEventOf<Kind extends DatanodeEvent['kind']> = Extract<DatanodeEvent, { kind: Kind }>;

export type DatanodeEffect =
  | { kind: 'send'; to: string; message: PeerMessage }
  | { kind: 'respond'; to: RequestToken; response: StoreResponse }
  | { kind: 'report'; message: DatanodeMessage }
  // This is `PersistEffect` written out, because a type alias cannot refer to itself through another alias.
  | { kind: 'persist'; entries: DatanodeLogEntry[]; then: DatanodeEffect[] }
  | SelfEffect<DatanodeEvent>;

/** An entry of the datanode's log. All shards share one log. */
export type DatanodeLogEntry =
  | WriteEntry
  /** The first entry on a new volume. */
  | { kind: 'identity'; store: string }
  /** The node switched to a new view; entries of the shard after `keepTo` are dropped. */
  | { kind: 'view'; view: ShardView; keepTo: number }
  /** The node was removed from the view, and the shard's data deleted. */
  | { kind: 'drop'; shard: number; epoch: number; view?: ShardView }
  | { kind: 'learn-begin'; view: ShardView; chunks: number; base: number; versionFloor: number }
  | { kind: 'learn-chunk'; shard: number; number: number; entries: WriteEntry[]; operations: StoredOperation[] };

export class DatanodeOutbox extends StepEffects<DatanodeState, DatanodeEffect, DatanodeLogEntry> {
  send(to: string, message: PeerMessage): void {
    this.effects.push({ kind: 'send', to, message });
  }

  respond(to: RequestToken, response: StoreResponse): void {
    this.effects.push({ kind: 'respond', to, response });
  }

  /** Sends a message to the headnode. */
  report(message: DatanodeMessage): void {
    this.effects.push({ kind: 'report', message });
  }
}
