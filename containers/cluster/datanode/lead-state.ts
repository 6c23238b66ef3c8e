/** The replication state that only a shard's primary keeps: its followers, uncommitted writes and pending reads. */
import { ChurnMap } from '../algorithms/churn-map.ts';
import type { WriteEntry } from '../protocol/record-codec.ts';
import type { StoreResponse, ListRequest, ReplicationHop } from '../protocol/store-messages.ts';
import type { TraceSpan } from '../../shared/protocol/traces.ts';
import type { SnapshotTransfer } from './snapshot-chunks-core.ts';

/** Opaque id of a client request. The I/O shell uses it to send the core's response to the right client. */
export type RequestToken = number;

/**
 * The primary's state for one follower. A member of the view (the shard's replica set) goes from `reconciling` to
 * `streaming`. A learner (a new replica) goes from `snapshot` to `streaming`. Commits start waiting for a learner's
 * acks once it has all committed entries.
 */
export class Follower {
  node: string;
  /**
   * For a learner, the id of the volume on which the headnode placed the replica. If the node comes back with another
   * volume, it does not have the data.
   */
  store: string;
  isLearner: boolean;
  /** Whether this follower is in the ack set: the nodes whose acknowledgement every commit and read waits for. */
  isInAckSet: boolean;
  state: 'reconciling' | 'snapshot' | 'streaming';
  /** The highest seq that the follower has acknowledged as durable. */
  acked = 0;
  /** The highest seq sent to the follower. */
  sent = 0;
  /** The highest committed seq that the follower reported in its last ack. */
  reportedCommit = 0;
  /** When the primary started waiting for a response; null if none is outstanding. */
  unackedSinceMs: number | null;
  /**
   * The follower's last seq when the primary last resent entries to fill a gap; -1 if it never has. Another nack with
   * this seq is about the same gap.
   */
  gapResentAfter = -1;
  /** When the primary last resent entries to fill a gap. */
  gapResentMs = 0;
  sentMs: number;
  /**
   * When the primary last reported this follower to the headnode as lagging; initially the time at which this object
   * was created.
   */
  lagReportedMs: number;
  /** The snapshot transfer to this learner. Null unless `state` is `snapshot`. */
  transfer: SnapshotTransfer | null = null;
  /**
   * When the primary last asked the headnode to add this learner to the view; null before the first request. Once this
   * is set, commits wait for the learner's acks for the rest of the epoch.
   */
  addSentMs: number | null = null;

  constructor(node: string, isLearner: boolean, nowMs: number, store = '') {
    this.node = node;
    this.store = store;
    this.isLearner = isLearner;
    this.isInAckSet = !isLearner;
    this.state = isLearner ? 'snapshot' : 'reconciling';
    this.unackedSinceMs = nowMs;
    this.sentMs = nowMs;
    this.lagReportedMs = nowMs;
  }
}

/** An uncommitted write. `waiting` lists the requests to respond to, and `hops` the timing of each replica's ack. */
export type PendingWrite = {
  entry: WriteEntry;
  waiting: RequestToken[];
  preparedMs: number;
  hops: ReplicationHop[];
  /** If the request is traced: its traceparent, and the spans that followers have reported. Otherwise null. */
  traced: { context: string; spans: TraceSpan[] } | null;
};

/** A list request across several shards. Completes when each shard is served or reported missing. */
export type ListOperation = {
  from: RequestToken;
  request: ListRequest;
  awaiting: Set<number>;
  served: number[];
  missing: number[];
};

/** A read that is served once the followers have confirmed the view and the entry `afterSeq` is committed. */
export type PendingRead = { afterSeq: number } & (
  | { from: RequestToken; key: string }
  | { from: RequestToken; response: StoreResponse }
  | { list: ListOperation }
);

export class PrimaryState {
  followers = new Map<string, Follower>();
  /**
   * The last seq in this node's log when its promotion to primary began. The promotion completes when all members have
   * the log up to this seq.
   */
  promotionLast = 0;
  /** Whether the primary has written the new view to its own disk. */
  isAdopted = false;
  /** Uncommitted writes by seq. */
  pending = new ChurnMap<number, PendingWrite>();
  pendingBytes = 0;
  /** The newest uncommitted write of each key. */
  newestByKey = new ChurnMap<string, WriteEntry>();
  /** Uncommitted writes by operation id, for deduplicating retries. */
  pendingById = new ChurnMap<string, PendingWrite>();
  /**
   * The confirmation round in flight, in which the followers confirm that this node is still the primary before `reads`
   * are served. `sentMs` is when the request was last sent.
   */
  round: { id: number; startedMs: number; sentMs: number; awaiting: Set<string>; reads: PendingRead[] } | null = null;
  /** Reads that wait for the next confirmation round. */
  nextReads: PendingRead[] = [];
  /** Reads whose confirmation round is complete, but whose entry `afterSeq` is not committed yet. */
  afterCommit: PendingRead[] = [];
  /**
   * This replica's digest and record count after the last scrub (background checksum pass). The followers' reports are
   * compared with them.
   */
  comparing: { committed: number; digest: number; records: number } | null = null;
}
