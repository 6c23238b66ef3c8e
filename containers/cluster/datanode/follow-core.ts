/**
 * Handles the primary's messages on a follower. There are two kinds of follower. A secondary is a member of the view,
 * and reconciles its log with each new primary. A learner is a new replica, and first receives a snapshot in chunks.
 * Both then receive writes as `prepare` messages. Messages of an older epoch are rejected (fencing).
 */
import type { WriteEntry } from '../protocol/record-codec.ts';
import type { PrimaryMessage, StoredOperation, SyncedEntry } from '../protocol/store-messages.ts';
import { stepDown } from './lead-core.ts';
import { isMemoryFull, accountForWrite } from './memory-core.ts';
import { digestOf } from './scrub-core.ts';
import { appendEntry, commitTo, truncateLog, putOperation, putRecord, Shard, trimLog, wipe } from './shard-state.ts';
import type { DatanodeState, DatanodeEventOf, DatanodeOutbox } from './types.ts';

export function onPrimaryMessage(out: DatanodeOutbox, from: string, message: PrimaryMessage): void {
  const { state } = out;
  switch (message.t) {
    case 'prepare':
      return onPrepare(out, from, message);
    case 'committed': {
      const shard = state.shards.get(message.shard);
      if (shard === undefined || !isFollowing(shard, message.epoch)) return;
      followCommit(state, shard, message.committed);
      return acknowledge(out, shard, from);
    }
    case 'compare': {
      const shard = state.shards.get(message.shard);
      if (shard === undefined || !isFollowing(shard, message.epoch)) return;
      followCommit(state, shard, message.committed);
      // Digests are comparable only at the same committed seq.
      if (shard.committed !== message.committed) return;
      const { shard: shardNumber, epoch, committed, liveRecords: records } = shard;
      const digest = digestOf(shard);
      const compared = { t: 'compared', shard: shardNumber, epoch, committed, digest, records } as const;
      return out.send(from, compared);
    }
    case 'confirm': {
      const { shard: shardNumber, epoch, round } = message;
      const shard = state.shards.get(shardNumber);
      if (canConfirm(shard, epoch)) return out.send(from, { t: 'confirmed', shard: shardNumber, epoch, round });
      const { epoch: localEpoch = 0, last = 0 } = shard ?? {};
      return out.send(from, { t: 'nack', shard: shardNumber, epoch: localEpoch, last, reason: 'epoch' });
    }
    case 'reconcile':
      return onReconcile(out, from, message);
    case 'learn-begin':
      return onLearnBegin(out, from, message);
    case 'learn-chunk':
      onLearnChunk(out, from, message);
  }
}

function onPrepare(out: DatanodeOutbox, from: string, message: Extract<PrimaryMessage, { t: 'prepare' }>): void {
  const { state } = out;
  const { entry, epoch, trace } = message;
  const shard = state.shards.get(entry.shard) ?? new Shard(entry.shard);
  const nack = (reason: 'epoch' | 'gap' | 'restarted' | 'disk-full'): void => {
    const { epoch: localEpoch, last } = shard;
    out.send(from, { t: 'nack', shard: entry.shard, epoch: localEpoch, last, reason });
  };
  if (epoch < shard.epoch) return nack('epoch');
  if (!isFollowing(shard, epoch)) {
    // If this node is a learner that lost its snapshot, the nack makes the primary start the transfer again.
    if (shard.epoch === epoch || shard.role === 'absent') {
      out.send(from, { t: 'nack', shard: entry.shard, epoch, last: 0, reason: 'restarted' });
    }
    return;
  }
  if (entry.seq > shard.last && state.disk === 'failed') {
    // Check for a full disk before checking for a gap. The entries that a full disk rejected leave a gap, and a `gap`
    // nack would only make the primary resend them.
    return nack('disk-full');
  }
  if (entry.seq > shard.last + 1) return nack('gap');
  if (entry.seq <= shard.last) {
    // A duplicate entry. Acknowledge it if it is already durable; otherwise its pending disk write will send the ack.
    if (entry.seq <= shard.durable) acknowledge(out, shard, from);
  } else {
    appendEntry(shard, entry);
    accountForWrite(state, entry);
    const traced = trace === undefined ? undefined : { context: trace, startMs: out.nowMs };
    const event = { kind: 'durable', shard: shard.shard, epoch, seq: entry.seq, ...(traced && { traced }) } as const;
    out.persist(entry, { kind: 'self', event });
  }
  followCommit(state, shard, message.committed);
}

export function acknowledge(out: DatanodeOutbox, shard: Shard, to: string, synced?: SyncedEntry): void {
  const { shard: shardNumber, epoch, durable: seq, committed } = shard;
  out.send(to, { t: 'ack', shard: shardNumber, epoch, seq, committed, ...(synced && { synced }) });
}

function followCommit(state: DatanodeState, shard: Shard, committed: number): void {
  commitTo(shard, committed, state.settings.windows);
  trimLog(shard, shard.committed);
}

/** Whether this node is a follower in `epoch` and its log is reconciled with the primary's. */
function isFollowing(shard: Shard, epoch: number): boolean {
  if (shard.epoch !== epoch || shard.reconciledEpoch !== epoch || !shard.isComplete) return false;
  return shard.role === 'secondary' || shard.role === 'learner';
}

/** Whether this node can confirm a read: it is still in `epoch` and has not lost its state. */
function canConfirm(shard: Shard | undefined, epoch: number): boolean {
  if (shard === undefined || shard.epoch !== epoch) return false;
  return shard.role === 'secondary' || (shard.role === 'learner' && shard.isComplete);
}

/**
 * Truncates this node's log to the part that it shares with the new primary's log. `tailEpochs` lists the epochs of the
 * primary's entries after `committed`. The response has `lacks` set if this node is missing committed entries.
 */
function onReconcile(out: DatanodeOutbox, from: string, message: Extract<PrimaryMessage, { t: 'reconcile' }>): void {
  const { state } = out;
  const { view, committed, tailEpochs } = message;
  const { shard: shardNumber, epoch } = view;
  const shard = shardOf(state, shardNumber);
  if (epoch < shard.epoch)
    return out.send(from, { t: 'nack', shard: shardNumber, epoch: shard.epoch, last: shard.last, reason: 'epoch' });
  // An equal epoch does not prove that this request is a duplicate. A secondary may already have the epoch from the
  // headnode, without having reconciled its log.
  const awaitsReconcile = shard.role === 'secondary' && shard.reconciledEpoch !== epoch;
  if (epoch === shard.epoch && !awaitsReconcile) {
    // A duplicate request: the first response is still pending or was lost. Respond again if the view is already
    // durable. A restarted node does not respond, because it never rejoins the same epoch.
    if (shard.role === 'secondary' && shard.isViewDurable) {
      const last = Math.min(shard.durable, committed + tailEpochs.length);
      out.send(from, { t: 'reconciled', shard: shardNumber, epoch, last, lacks: false });
    }
    return;
  }
  if (state.disk === 'failed')
    return out.send(from, { t: 'nack', shard: shardNumber, epoch, last: shard.last, reason: 'disk-full' });
  stepDown(out, shard);
  if (!shard.isComplete) wipe(shard);
  shard.epoch = epoch;
  shard.view = view;
  shard.role = 'secondary';
  if (shard.last < committed)
    return out.send(from, { t: 'reconciled', shard: shardNumber, epoch, last: shard.last, lacks: true });
  const common = commonEnd(shard, committed, tailEpochs);
  // This node has committed entries that the primary lacks, so the primary's disk is stale. Report it to the headnode,
  // because another member has to lead.
  if (common < shard.committed)
    return out.report({ t: 'complain', shard: shardNumber, epoch, node: from, reason: 'lacks' });
  truncateLog(shard, common);
  shard.reconciledEpoch = epoch;
  shard.isViewDurable = false;
  commitTo(shard, committed, state.settings.windows);
  trimLog(shard, shard.committed);
  const event = { kind: 'reconciled', shard: shardNumber, epoch, last: common, to: from } as const;
  out.persist({ kind: 'view', view, keepTo: common }, { kind: 'self', event });
}

/**
 * Returns the seq of the last entry that this log shares with the primary's. Entries with the same seq and epoch are
 * identical.
 */
function commonEnd(shard: Shard, committed: number, tailEpochs: readonly number[]): number {
  // Start comparing after the last entry that either node has committed. Committed entries are identical in both logs.
  let common = Math.max(committed, shard.committed);
  while (common < shard.last && shard.log.get(common + 1)?.epoch === tailEpochs[common - committed]) common += 1;
  return Math.min(common, committed + tailEpochs.length);
}

/**
 * Tells the primary that this follower has reconciled its log. Called once the new view and the log up to `last` are on
 * disk.
 */
export function onReconciled(
  out: DatanodeOutbox,
  { shard: shardNumber, epoch, last, to }: DatanodeEventOf<'reconciled'>,
): void {
  const shard = out.state.shards.get(shardNumber);
  if (shard?.epoch !== epoch || shard.role !== 'secondary') return;
  shard.durable = Math.max(shard.durable, last);
  shard.isViewDurable = true;
  out.send(to, { t: 'reconciled', shard: shard.shard, epoch, last, lacks: false });
}

function onLearnBegin(out: DatanodeOutbox, from: string, message: Extract<PrimaryMessage, { t: 'learn-begin' }>): void {
  const { state } = out;
  // The snapshot was taken at the seq `base`. `versionFloor` is the highest version of any tombstone that the primary
  // has dropped; new records start above it.
  const { view, chunks, base, versionFloor } = message;
  const { shard: shardNumber, epoch } = view;
  const shard = shardOf(state, shardNumber);
  if (epoch < shard.epoch)
    return out.send(from, { t: 'nack', shard: shardNumber, epoch: shard.epoch, last: shard.last, reason: 'epoch' });
  if (view.members.includes(state.settings.node) || state.disk === 'failed') return;
  // Ignore the transfer while memory is full. The primary retries, so the transfer starts once memory is available.
  if (isMemoryFull(state)) return;
  // Ignore a repeated `learn-begin` if this learner (new replica) already has the full snapshot in this epoch. Commits
  // may depend on its acks, so its data must not be wiped.
  if (epoch === shard.epoch && shard.role === 'learner' && shard.isComplete) return;
  stepDown(out, shard);
  wipe(shard);
  Object.assign(shard, { epoch, view, role: 'learner', reconciledEpoch: epoch, versionFloor });
  shard.learned = { taken: 0, durable: 0, chunks, base };
  const event = { kind: 'learned', shard: shardNumber, epoch, base, number: 0, to: from } as const;
  out.persist({ kind: 'learn-begin', view, chunks, base, versionFloor }, { kind: 'self', event });
}

function onLearnChunk(out: DatanodeOutbox, from: string, message: Extract<PrimaryMessage, { t: 'learn-chunk' }>): void {
  const { state } = out;
  const { shard: shardNumber, epoch, base, entries, operations } = message;
  const shard = shardOf(state, shardNumber);
  const { learned } = shard;
  const isCurrentTransfer = shard.epoch === epoch && shard.role === 'learner' && learned?.base === base;
  if (!isCurrentTransfer || message.number > learned.taken + 1) {
    if (shard.epoch > epoch || shard.role === 'secondary') return;
    // The earlier chunks are missing, so this node must have restarted. The nack makes the primary start over.
    return out.send(from, { t: 'nack', shard: shardNumber, epoch, last: 0, reason: 'restarted' });
  }
  if (message.number <= learned.taken) {
    // A duplicate chunk. If it is already durable, acknowledge it again, because the first ack may have been lost.
    if (message.number <= learned.durable) sendLearned(out, shard, from, base, message.number);
    return;
  }
  if (isMemoryFull(state)) return;
  applyChunk(shard, message);
  for (const write of entries) accountForWrite(state, write);
  const entry = { kind: 'learn-chunk', shard: shardNumber, number: message.number, entries, operations } as const;
  const event = { kind: 'learned', shard: shardNumber, epoch, base, number: message.number, to: from } as const;
  out.persist(entry, { kind: 'self', event });
}

/**
 * Applies the next chunk of a snapshot. After the last chunk, the shard's log continues from `base`, the seq at which
 * the snapshot was taken.
 */
export function applyChunk(
  shard: Shard,
  chunk: { entries: WriteEntry[]; operations: StoredOperation[]; number: number },
): void {
  const { learned } = shard;
  if (learned === null || chunk.number !== learned.taken + 1) return;
  for (const entry of chunk.entries) putRecord(shard, entry);
  for (const operation of chunk.operations) putOperation(shard, operation);
  learned.taken = chunk.number;
  if (learned.taken < learned.chunks) return;
  const { base } = learned;
  // The in-memory log starts empty, at the snapshot's seq.
  Object.assign(shard, { committed: base, last: base, logFloor: base });
}

/** Acknowledges a snapshot chunk to the primary once the chunk is durable. Number 0 is the `learn-begin` message. */
export function onLearned(out: DatanodeOutbox, event: DatanodeEventOf<'learned'>): void {
  const shard = out.state.shards.get(event.shard);
  const learned = shard?.learned;
  if (shard?.epoch !== event.epoch || shard.role !== 'learner' || learned?.base !== event.base) return;
  learned.durable = Math.max(learned.durable, event.number);
  if (learned.durable === learned.chunks) shard.durable = Math.max(shard.durable, learned.base);
  sendLearned(out, shard, event.to, event.base, event.number);
}

function sendLearned(out: DatanodeOutbox, shard: Shard, to: string, base: number, chunkNumber: number): void {
  out.send(to, { t: 'learned', shard: shard.shard, epoch: shard.epoch, base, number: chunkNumber });
}

export function shardOf(state: DatanodeState, shardNumber: number): Shard {
  let shard = state.shards.get(shardNumber);
  if (shard === undefined) state.shards.set(shardNumber, (shard = new Shard(shardNumber)));
  return shard;
}
