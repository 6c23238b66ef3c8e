/**
 * Messages between headnode, datanodes and clients that read or write records. On the wire each
 * is a frame whose head is the message; fields marked "body" travel as the frame's bytes
 * (containers/cluster/gateway/store-frames.ts).
 *
 *   client (gateway) → primary        ClientRequest → StoreResponse
 *   primary → follower                PrimaryMessage         a follower is a secondary or a joining node (learner)
 *   follower → primary                FollowerMessage
 *   headnode → datanode, client       HeadnodeMessage
 *   datanode → headnode               DatanodeMessage
 *
 * A shard's view is its replica set, and `epoch` numbers the views. `seq` is a position in the shard's log, and
 * `committed` is the commit index: the position up to which entries are committed.
 */
import { z } from 'zod';
import type { ErrorCode, ErrorDetails } from '../../shared/protocol/errors.ts';
import { nodeAddress } from './node-address.ts';
import type { WriteEntry } from './record-codec.ts';
import type { TraceSpan } from '../../shared/protocol/traces.ts';
import type { CorruptionPlace, CorruptionRemedy, ShardView, StoreMode } from '../../shared/protocol/stream.ts';

/** A condition on the existing record: one of the listed versions, any live version, or no record. */
export type Precondition = { match: number[] | 'any' } | { match: 'none' };

/** W3C traceparent, set only on traced requests. Traced requests are rare and are sent in separate frames. */
type Traced = { trace?: string };

export type PutRequest = Traced & {
  t: 'put';
  shard: number;
  epoch: number;
  key: string;
  contentType: string;
  /**
   * Idempotency key. If the caller gave none, the record client generates one so that it can retry safely. Generated
   * keys are marked with `~` and expire sooner.
   */
  opId: string;
  precondition?: Precondition;
  /** The record's value, sent as the frame's body. */
  value: Uint8Array;
};

export type DeleteRequest = Omit<PutRequest, 't' | 'value' | 'contentType'> & { t: 'delete' };
export type GetRequest = Traced & { t: 'get'; shard: number; epoch: number; key: string };

/** Lists a page of live records from some shards, in UTF-8 key order, starting after `after`. */
export type ListRequest = Traced & {
  t: 'list';
  shards: [shard: number, epoch: number][];
  prefix: string;
  /** Only keys that contain this substring; absent or empty matches all. */
  contains?: string;
  /** Only records whose key or text value contains this, ignoring case and accents. */
  search?: string;
  after: string;
  limit: number;
  withValues: boolean;
};

export type WriteRequest = PutRequest | DeleteRequest;
export type ClientRequest = WriteRequest | GetRequest | ListRequest;

/**
 * Timing of a write at one replica, for display: the wall-clock times at which PREPARE was sent and the ACK arrived.
 * For the primary itself, `endMs` is when its log was synced.
 */
export type ReplicationHop = { to: string; startMs: number; endMs: number };

/** The primary's response to a client request. `spans` is set if the request was traced. */
export type StoreResponse = { spans?: TraceSpan[] } &
  /** `done` means that the write is durable on every node in `replicas`. */
  (
    | { t: 'done'; version: number; isCreation: boolean; replicas: string[]; hops?: ReplicationHop[] }
    /** The requested record. The frame's body holds the encoded entry. */
    | { t: 'value'; entry: WriteEntry; replicas: string[] }
    | { t: 'absent' }
    /**
     * A page of records, packed in the frame's body. Values are omitted unless requested; `sizes` has their lengths.
     * `missing` lists the requested shards that this node could not serve. `searchedTo` is set if a search ended early:
     * matches after that key may be absent.
     */
    | { t: 'page'; entries: WriteEntry[]; sizes: number[]; more: boolean; missing: number[]; searchedTo?: string }
    /** The request was not applied, and a retry would be rejected too. */
    | { t: 'refused'; code: ErrorCode; details: ErrorDetails }
    /**
     * The request was not applied; retry it at the shard's current primary. `epoch` is the shard's latest epoch that
     * this node knows.
     */
    | { t: 'elsewhere'; shard: number; epoch: number }
    /**
     * The write may or may not take effect, because the shard's replica set changed during replication. Retry it with
     * the same `opId`.
     */
    | { t: 'unsure'; shard: number; epoch: number }
  );

export type PrimaryMessage =
  /** Replicates a write, which is encoded in the frame's body. `trace` is set if the request is traced. */
  | { t: 'prepare'; epoch: number; committed: number; entry: WriteEntry; trace?: string }
  /** Propagates the commit index to the followers of an idle shard; answered with ACK. */
  | { t: 'committed'; shard: number; epoch: number; committed: number }
  /**
   * Asks a follower to confirm that this epoch is still current. The primary needs the confirmation before it serves
   * reads. One round of confirmations covers all pending reads.
   */
  | { t: 'confirm'; shard: number; epoch: number; round: number }
  /**
   * Requests a checksum of the replica's records after applying entries up to `committed`, to detect corruption
   * (scrubbing).
   */
  | { t: 'compare'; shard: number; epoch: number; committed: number }
  /**
   * Starts a new view (replica set) by asking the follower to align its log with the primary's. `tailEpochs` holds the
   * epoch of each of the primary's entries after `committed`, in order.
   */
  | { t: 'reconcile'; view: ShardView; committed: number; tailEpochs: number[] }
  /**
   * Starts copying the shard to a learner (a node that is becoming a replica), which first discards its own data.
   * - `chunks`: the number of chunks that follow, numbered from 1.
   * - `base`: the log position at which the copy is taken.
   * - `versionFloor`: the highest version among the tombstones that the primary has dropped. The learner needs it to
   *   avoid reusing the version of a deleted record.
   */
  | { t: 'learn-begin'; view: ShardView; chunks: number; base: number; versionFloor: number }
  /** One chunk of a shard that is being copied to a new replica. The entries are packed in the frame's body. */
  | {
      t: 'learn-chunk';
      shard: number;
      epoch: number;
      base: number;
      number: number;
      entries: WriteEntry[];
      operations: StoredOperation[];
    };

/** Trace span that measures a follower's fsync of the log entry `seq`. Sent only for traced writes. */
export type SyncedEntry = { seq: number; span: TraceSpan };

export type FollowerMessage =
  /** The follower has all entries up to `seq` on disk, and knows that those up to `committed` are committed. */
  | { t: 'ack'; shard: number; epoch: number; seq: number; committed: number; synced?: SyncedEntry }
  /** The follower cannot accept the message. `epoch` is its epoch and `last` the end of its log. */
  | { t: 'nack'; shard: number; epoch: number; last: number; reason: 'epoch' | 'gap' | 'restarted' | 'disk-full' }
  | { t: 'confirmed'; shard: number; epoch: number; round: number }
  /**
   * Reply to `reconcile`: the logs agree up to `last`, and the primary must send the rest. `lacks` is true if the
   * follower is missing committed entries.
   */
  | { t: 'reconciled'; shard: number; epoch: number; last: number; lacks: boolean }
  /**
   * Reply to `compare`: `digest` is the checksum of the shard's records after `committed` entries (see scrub-core.ts).
   */
  | { t: 'compared'; shard: number; epoch: number; committed: number; digest: number; records: number }
  /**
   * Reports whether the follower's memory for records is full. While it is full, primaries must not add data to the
   * shards that this follower replicates (backpressure).
   */
  | { t: 'memory'; isFull: boolean }
  /** The new replica has stored chunk `number` of the shard durably. Number 0 acknowledges `learn-begin`. */
  | { t: 'learned'; shard: number; epoch: number; base: number; number: number };

export type PeerMessage = PrimaryMessage | FollowerMessage;

export type HeadnodeMessage =
  /**
   * Announces the shards' views (replica sets). The frame's body is JSON with these fields:
   * - `views`: the announced views.
   * - `addresses`: the address of each node's frames port.
   * - `lostTo`: the datanodes that have not reported their shards yet. Set only while the headnode rebuilds lost views.
   */
  | { t: 'views'; views: ShardView[]; addresses: Record<string, string>; mode?: StoreMode; lostTo?: string[] }
  /** The headnode lost its log, and asks each datanode to report the state of its shards. */
  | { t: 'ask-blocks' }
  /** Requests the state of a replica and, optionally, of one record in it. Answered with `verified`. */
  | { t: 'verify'; shard: number; key: string | null }
  /**
   * Tells the shard's primary to copy the shard to `node`, whose volume id is `store`, and then send `add`. Resent
   * until the node is a member.
   */
  | { t: 'learn'; shard: number; epoch: number; node: string; store: string };

export type DatanodeMessage =
  /**
   * Asks the headnode to add `node` to the shard's replica set, because the node has caught up. `store` is the id of
   * the node's volume.
   */
  | { t: 'add'; shard: number; epoch: number; node: string; store: string; records: number; bytes: number }
  /** The primary reports that replica `node` is silent, has lost acknowledged entries (`lacks`) or has a full disk. */
  | { t: 'complain'; shard: number; epoch: number; node: string; reason: 'silent' | 'lacks' | 'disk-full' }
  /** Progress of copying a shard to `node`. The primary sends it each time the headnode repeats its `learn` command. */
  | { t: 'learning'; shard: number; epoch: number; node: string; sentBytes: number; totalBytes: number }
  /**
   * The replica on `node`, which is usually the sender, is corrupt. A null `shard` means that the node's whole log is
   * corrupt.
   */
  | {
      t: 'corrupt';
      node: string;
      shard: number | null;
      epoch: number;
      key: string | null;
      place: CorruptionPlace;
      remedy: CorruptionRemedy | null;
      reason: string;
    }
  /** The datanode's block reports, sent as JSON in the frame's body in response to `ask-blocks`. */
  | { t: 'blocks'; reports: BlockReport[] }
  /**
   * Requests all shard views. `epochSum` is the sum of the epochs that the sender knows. If it equals the headnode's
   * sum, the sender is up to date and no views are sent.
   */
  | { t: 'ask-views'; epochSum: number | null }
  | { t: 'disk-trouble'; code: ErrorCode; reason: string };

/** What one datanode knows about a shard. A headnode that lost its log rebuilds its state from these reports. */
export type BlockReport = {
  shard: number;
  /** The newest epoch that the datanode knows. `view` is that epoch's view, including any replica that is joining. */
  epoch: number;
  view: ShardView | null;
  /** True if the node has a complete replica up to `last`. */
  hasData: boolean;
  last: number;
};

/** The state of a replica, recomputed from its data for each request. */
export type ReplicaReport = {
  role: string;
  epoch: number;
  committed: number;
  records: number;
  digest: number;
  /** The first few keys whose values fail their checksums. */
  corrupt: string[];
  /** The requested record; null when it does not exist. */
  record: { version: number; checksum: number; isSound: boolean } | null;
};

/** A datanode's hello to the headnode. */
export const datanodeInfo = z.object({
  /** Id of the datanode's volume, generated once. A different id for the same node means that its disk was lost. */
  store: z.string().min(1),
  framesAddress: nodeAddress,
  probeAddress: nodeAddress,
  /** The newest view epoch that the datanode knows; 0 if it has never received views. */
  epoch: z.number().min(0),
  /** The datanode's failure domain, such as its machine. The replicas of a shard are placed in different domains. */
  domain: z.string().optional(),
});
export type DatanodeInfo = z.infer<typeof datanodeInfo>;

/**
 * A datanode with a damaged volume sends this instead of `datanodeInfo`. It asks for permission to start with an empty
 * volume.
 */
export const damagedInfo = z.object({ damaged: z.string() });
export type DamagedInfo = z.infer<typeof damagedInfo>;

const count = z.number().min(0);

/** Extra fields of a datanode's heartbeat. */
export const datanodeBeat = z.object({
  /**
   * Start time of the process. The counts in `edges` are totals since this time, even if the node has since rejoined
   * the cluster under a new incarnation number.
   */
  startedMs: count,
  edges: z.array(
    z.object({ from: z.string(), to: z.string(), sent: count, ok: count, failed: count, inFlight: count }),
  ),
  records: count,
  valueBytes: count,
  /** Sum of the epochs of the datanode's views. If it differs from the headnode's sum, a `views` message was lost. */
  epochSum: count,
  /** One `[shard, records, bytes]` tuple for each shard of which this datanode is the primary. */
  led: z.array(z.tuple([count, count, count])),
});
export type DatanodeBeat = z.infer<typeof datanodeBeat>;

/** An applied operation, retained so that a retry gets the same response. */
export type StoredOperation = {
  /** The write's `opId` and the record's key, joined by a newline. */
  id: string;
  seq: number;
  version: number;
  isCreation: boolean;
  /** Fingerprint of the request body. A different body under the same id is a conflict. */
  fingerprint: string;
  atMs: number;
};
