/** State of a primary beyond the shard's data: followers, waiting clients, reads to confirm. */
import { ChurnMap } from '../algorithms/churn-map.ts';
import type { WriteEntry } from '../protocol/record-codec.ts';
import type { ClientAnswer, ListRequest, ReplicationHop } from '../protocol/store-messages.ts';
import type { Span } from '../protocol/traces.ts';
import type { Copying } from './snapshot-receive-core.ts';

/** Identifies a client's request for the shell, which sends the answer. */
export type RequestToken = number;

/**
 * A follower's way:   reconciling ──→ streaming        members
 *                     snapshot ────→ streaming         learners; in the ack set once they hold nearly all
 */
export class Follower {
  node: string;
  /** The disk that the headnode chose for a learner. The same node with another disk has nothing yet. */
  store: string;
  isLearner: boolean;
  /** Commits wait for it and reads are confirmed by it. */
  isInAckSet: boolean;
  state: 'reconciling' | 'snapshot' | 'streaming';
  acked = 0;
  sent = 0;
  /** The commit point that it last reported. */
  announced = 0;
  /** Since when something is unanswered; null when nothing is. */
  owesSinceMs: number | null;
  /** The gap that was last filled began behind this entry; -1 before the first. */
  filledAfter = -1;
  filledMs = 0;
  sentMs: number;
  complainedMs: number;
  /** While it is in `snapshot`. */
  copying: Copying | null = null;
  /** ADD went to the headnode at this time: from here on it stays in the ack set for the whole epoch. */
  addSentMs: number | null = null;

  constructor(node: string, isLearner: boolean, nowMs: number, store = '') {
    this.node = node;
    this.store = store;
    this.isLearner = isLearner;
    this.isInAckSet = !isLearner;
    this.state = isLearner ? 'snapshot' : 'reconciling';
    this.owesSinceMs = nowMs;
    this.sentMs = nowMs;
    this.complainedMs = nowMs;
  }
}

export type Pending = {
  entry: WriteEntry;
  waiting: RequestToken[];
  preparedMs: number;
  hops: ReplicationHop[];
  /** Set for a traced request, with the spans that followers reported. */
  traced: { context: string; spans: Span[] } | null;
};

/** A page over several shards; answered when each was confirmed or refused. */
export type ListOperation = {
  from: RequestToken;
  request: ListRequest;
  awaiting: Set<number>;
  served: number[];
  missing: number[];
};

/** Waits for a confirming round, and for `afterSeq` to be committed. */
export type Read = { afterSeq: number } & (
  | { from: RequestToken; key: string }
  | { from: RequestToken; answer: ClientAnswer }
  | { list: ListOperation }
);

export class Lead {
  followers = new Map<string, Follower>();
  /** Promotion is over when everybody holds the log up to here. */
  promotionLast = 0;
  /** Own adoption of the view is durable. */
  isAdopted = false;
  pending = new ChurnMap<number, Pending>();
  pendingBytes = 0;
  /** Newest uncommitted write of a key; uncommitted operations by id. */
  newestByKey = new ChurnMap<string, WriteEntry>();
  pendingById = new ChurnMap<string, Pending>();
  /** Followers are asked whether the view still holds; `sentMs`: when those awaited were last asked. */
  round: { id: number; startedMs: number; sentMs: number; awaiting: Set<string>; reads: Read[] } | null = null;
  nextReads: Read[] = [];
  /** Confirmed, but something they depend on is not committed yet. */
  afterCommit: Read[] = [];
  /** Checksum and size of this copy, compared with those of the followers. */
  comparing: { committed: number; digest: number; records: number } | null = null;
}
