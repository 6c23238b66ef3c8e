/**
 * Sends a rate-limited snapshot of a shard to a learner (a new replica), then asks the headnode to add the learner to
 * the shard's view. Chunks are sent one at a time, each after the previous one is acknowledged.
 */
import { Follower, type PrimaryState } from './lead-state.ts';
import { beginTransfer, nextChunk } from './snapshot-chunks-core.ts';
import { hasValidChecksum, reportDamage } from './scrub-core.ts';
import type { Shard } from './shard-state.ts';
import type { DatanodeState, DatanodeOutbox } from './types.ts';
import { advance, fill } from './writes-core.ts';

/** Burst size of the token bucket that limits transfers, in seconds at the allowed transfer rate. */
const BURST_S = 0.25;

/**
 * Handles the headnode's command to replicate a shard to `node`. The headnode repeats the command until the transfer is
 * complete.
 */
export function onLearn(
  out: DatanodeOutbox,
  command: { shard: number; epoch: number; node: string; store: string },
): void {
  const { state } = out;
  const shard = state.shards.get(command.shard);
  if (shard === undefined || shard.lead === null || shard.role !== 'primary' || shard.epoch !== command.epoch) return;
  const { followers } = shard.lead;
  const existing = followers.get(command.node);
  if (existing !== undefined) reportProgress(out, shard, existing);
  if (command.node === state.settings.node || existing !== undefined) return;
  for (const other of followers.values()) {
    // A shard has only one learner at a time, so the new one replaces the old one. But if the headnode was already
    // asked to add the old learner to the view, keep it and ignore the command.
    if (other.isLearner && other.isInAckSet) return;
    if (other.isLearner) followers.delete(other.node);
  }
  const follower = new Follower(command.node, true, out.nowMs, command.store);
  followers.set(command.node, follower);
  startLearning(out, shard, follower);
}

function reportProgress(out: DatanodeOutbox, shard: Shard, { node, isLearner, transfer }: Follower): void {
  if (!isLearner) return;
  const { shard: number, epoch, valueBytes } = shard;
  const { sentBytes, totalBytes } = transfer ?? { sentBytes: valueBytes, totalBytes: valueBytes };
  out.report({ t: 'learning', shard: number, epoch, node, sentBytes, totalBytes });
}

export function startLearning(out: DatanodeOutbox, shard: Shard, follower: Follower): void {
  follower.state = 'snapshot';
  follower.transfer = beginTransfer(shard, out.state.settings);
  follower.acked = 0;
  follower.sent = 0;
  sendLearning(out, shard, follower);
}

/** Sends or resends the begin message or the current chunk. */
export function sendLearning(out: DatanodeOutbox, shard: Shard, follower: Follower): void {
  const { nowMs } = out;
  const { transfer } = follower;
  if (transfer === null || shard.view === null) return;
  follower.unackedSinceMs ??= nowMs;
  follower.sentMs = nowMs;
  const { number, chunk, chunks, base } = transfer;
  const message =
    chunk === null
      ? ({ t: 'learn-begin', view: shard.view, chunks, base, versionFloor: shard.versionFloor } as const)
      : ({ t: 'learn-chunk', shard: shard.shard, epoch: shard.epoch, base, number, ...chunk } as const);
  out.send(follower.node, message);
}

export function onChunkAcked(
  out: DatanodeOutbox,
  shard: Shard,
  lead: PrimaryState,
  follower: Follower,
  { base, number }: { base: number; number: number },
): void {
  const { transfer } = follower;
  if (transfer === null || transfer.isThrottled || number !== transfer.number || base !== transfer.base) return;
  follower.unackedSinceMs = null;
  if (number < transfer.chunks) {
    transfer.isThrottled = true;
    return sendNextChunk(out, shard, follower);
  }
  follower.transfer = null;
  startStreaming(out, shard, follower, transfer.base);
  considerAdding(out, shard, lead, follower);
}

/** Sends the next chunk of a throttled transfer, if the rate limit allows it. */
export function sendNextChunk(out: DatanodeOutbox, shard: Shard, follower: Follower): void {
  const { state } = out;
  const { transfer } = follower;
  if (transfer?.isThrottled !== true || !mayTransfer(state, out.nowMs)) return;
  transfer.isThrottled = false;
  const chunk = nextChunk(transfer);
  const damaged = chunk.entries.filter((entry) => !hasValidChecksum(entry));
  if (damaged.length > 0) {
    // Abort the transfer, because skipping the damaged records would leave the new replica silently incomplete.
    for (const { key } of damaged) reportDamage(out, shard, key);
    shard.lead?.followers.delete(follower.node);
    return;
  }
  let bytes = 0;
  for (const entry of chunk.entries) bytes += entry.bytes.length;
  transfer.sentBytes += bytes;
  state.transfer.budgetBytes -= bytes;
  sendLearning(out, shard, follower);
}

/**
 * Refills the token bucket and returns whether a chunk may be sent. A chunk may be larger than the remaining budget;
 * the deficit delays the next chunk.
 */
function mayTransfer({ transfer, settings }: DatanodeState, nowMs: number): boolean {
  const { transferBytesPerS } = settings;
  const gained = (Math.max(0, nowMs - transfer.atMs) / 1_000) * transferBytesPerS;
  transfer.budgetBytes = Math.min(transferBytesPerS * BURST_S, transfer.budgetBytes + gained);
  transfer.atMs = nowMs;
  return transfer.budgetBytes > 0;
}

export function startStreaming(out: DatanodeOutbox, shard: Shard, follower: Follower, last: number): void {
  follower.state = 'streaming';
  follower.acked = last;
  follower.sent = last;
  follower.unackedSinceMs = null;
  fill(out, shard, follower);
  advance(out, shard);
}

/**
 * Once a learner has all committed entries, makes commits wait for its acks and asks the headnode to add it to the
 * view.
 */
export function considerAdding(out: DatanodeOutbox, shard: Shard, lead: PrimaryState, follower: Follower): void {
  if (!follower.isLearner || follower.isInAckSet || shard.role !== 'primary' || shard.view === null) return;
  if (follower.state !== 'streaming' || follower.acked < shard.committed) return;
  follower.isInAckSet = true;
  follower.addSentMs = out.nowMs;
  // The reads in `lead.round` are waiting for confirmations from the old set of followers. Move them to the next round,
  // which includes the new follower.
  if (lead.round !== null) {
    lead.nextReads = [...lead.round.reads, ...lead.nextReads];
    lead.round = null;
  }
  shard.view = { ...shard.view, joiner: follower.node };
  const add = { kind: 'report', message: addMessage(shard, follower) } as const;
  out.persist({ kind: 'view', view: shard.view, keepTo: shard.last }, add);
  advance(out, shard);
}

export function addMessage(shard: Shard, follower: Follower) {
  const { shard: number, epoch, liveRecords: records, valueBytes: bytes } = shard;
  const { node, store } = follower;
  return { t: 'add', shard: number, epoch, node, store, records, bytes } as const;
}
