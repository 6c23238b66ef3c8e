/**
 * The primary's side of replication: becoming primary, reconciling the followers' logs, filling gaps in those logs, and
 * resending lost messages. The primary's state (`shard.lead`) is described in lead-state.ts.
 */
import type { FollowerMessage } from '../protocol/store-messages.ts';
import type { ShardView } from '../../shared/protocol/stream.ts';
import { Follower, PrimaryState } from './lead-state.ts';
import { sendConfirm, onConfirmed, releaseReads, tickReads } from './reads-core.ts';
import { onCompared } from './scrub-core.ts';
import type { Shard } from './shard-state.ts';
import {
  addMessage,
  considerAdding,
  sendNextChunk,
  onChunkAcked,
  sendLearning,
  startLearning,
  startStreaming,
} from './snapshot-send-core.ts';
import type { DatanodeState, DatanodeEventOf, DatanodeOutbox } from './types.ts';
import { advance, edgeTo, fill, FILL_ENTRIES, sendEntry, recordAck, trackPending } from './writes-core.ts';

/**
 * Starts promoting this node to primary of a new view. Uncommitted writes stay pending; they are all committed once
 * every member has this node's log.
 */
export function promote(out: DatanodeOutbox, shard: Shard, view: ShardView): void {
  const { state, nowMs } = out;
  const previousLead = shard.lead;
  const lead = new PrimaryState();
  if (previousLead !== null) {
    failUnackedEntries(state, previousLead);
    // Reads that were waiting in the previous epoch must be confirmed again in the new one.
    lead.nextReads = [...(previousLead.round?.reads ?? []), ...previousLead.nextReads, ...previousLead.afterCommit];
  }
  shard.role = 'promoting';
  shard.epoch = view.epoch;
  shard.view = view;
  shard.lead = lead;
  shard.reconciledEpoch = view.epoch;
  lead.promotionLast = shard.last;
  for (let seq = shard.committed + 1; seq <= shard.last; seq++) {
    const entry = shard.log.get(seq);
    if (entry === undefined) throw new Error(`shard ${shard.shard} lacks entry ${seq}`);
    trackPending(
      lead,
      previousLead?.pending.get(seq) ?? { entry, waiting: [], preparedMs: nowMs, hops: [], traced: null },
    );
  }
  for (const node of view.members) {
    if (node === state.settings.node) continue;
    const follower = new Follower(node, false, nowMs);
    lead.followers.set(node, follower);
    sendReconcile(out, shard, follower);
  }
  const event = { kind: 'adopted', shard: shard.shard, epoch: view.epoch } as const;
  out.persist({ kind: 'view', view, keepTo: shard.last }, { kind: 'self', event });
}

/** Continues a promotion once the primary's own log and the new view are on disk. */
export function onAdopted(out: DatanodeOutbox, { shard: number, epoch }: DatanodeEventOf<'adopted'>): void {
  const shard = out.state.shards.get(number);
  const lead = shard?.lead;
  if (shard?.epoch !== epoch || !lead || lead.isAdopted) return;
  lead.isAdopted = true;
  shard.durable = Math.max(shard.durable, lead.promotionLast);
  advance(out, shard);
}

/**
 * Steps down as primary. Clients with uncommitted writes get the response `unsure` (outcome unknown), because the next
 * primary may still commit those writes.
 */
export function stepDown(out: DatanodeOutbox, shard: Shard): void {
  const { lead } = shard;
  if (lead === null) return;
  for (const { waiting } of lead.pending.values()) {
    for (const to of waiting) out.respond(to, { t: 'unsure', shard: shard.shard, epoch: shard.epoch });
  }
  failUnackedEntries(out.state, lead);
  shard.lead = null;
  shard.role = 'deposed';
  releaseReads(out, shard, lead);
}

/** Counts the entries that were sent but never acknowledged as failed, in the traffic statistics. */
function failUnackedEntries(state: DatanodeState, lead: PrimaryState): void {
  for (const { node, sent, acked } of lead.followers.values()) edgeTo(state, node).failed += Math.max(0, sent - acked);
}

export function onFollowerMessage(
  out: DatanodeOutbox,
  from: string,
  message: Exclude<FollowerMessage, { t: 'memory' }>,
): void {
  const { state, nowMs } = out;
  const shard = state.shards.get(message.shard);
  const lead = shard?.lead;
  const follower = lead?.followers.get(from);
  if (shard === undefined || !lead) return;
  if (message.t === 'nack' && message.epoch > shard.epoch) {
    if (follower?.isInAckSet === true) return depose(out, shard);
    // The higher epoch comes from a learner (a new replica) that is still catching up. Its disk may belong to another
    // cluster, so its epoch proves nothing. Drop the learner instead of stepping down.
    lead.followers.delete(from);
    return requestViews(out);
  }
  if (follower === undefined || message.epoch !== shard.epoch) return;
  switch (message.t) {
    case 'ack':
      if (follower.state !== 'streaming' || message.seq > shard.last) return;
      follower.reportedCommit = message.committed;
      if (message.synced !== undefined) lead.pending.get(message.synced.seq)?.traced?.spans.push(message.synced.span);
      recordAck(state, lead, follower, message.seq, nowMs);
      fill(out, shard, follower);
      considerAdding(out, shard, lead, follower);
      return advance(out, shard);
    case 'reconciled':
      if (message.lacks) reportLaggingFollower(out, shard, follower, 'lacks');
      else if (follower.state === 'reconciling') startStreaming(out, shard, follower, message.last);
      return;
    case 'learned':
      return onChunkAcked(out, shard, lead, follower, message);
    case 'confirmed':
      return onConfirmed(out, shard, lead, from, message.round);
    case 'compared':
      return onCompared(out, shard, from, message);
    case 'nack':
      onNack(out, shard, follower, message);
  }
}

/** Steps down because a peer has a newer view, and requests that view. The shard is not served until it arrives. */
export function depose(out: DatanodeOutbox, shard: Shard): void {
  stepDown(out, shard);
  requestViews(out);
}

function requestViews(out: DatanodeOutbox): void {
  out.report({ t: 'ask-views', epochSum: null });
}

function onNack(
  out: DatanodeOutbox,
  shard: Shard,
  follower: Follower,
  { last, reason }: Extract<FollowerMessage, { t: 'nack' }>,
): void {
  const { nowMs } = out;
  if (reason === 'disk-full') {
    reportLaggingFollower(out, shard, follower, 'disk-full');
  } else if (reason === 'gap' && follower.state === 'streaming') {
    // The entries that the follower needs have already been trimmed from the log.
    if (last < shard.logFloor) return reportLaggingFollower(out, shard, follower, 'lacks');
    // The follower sends a nack for every entry that follows the gap. Resend the missing entries once, not once per
    // nack.
    const isSameGap = follower.gapResentAfter === last;
    if (isSameGap && nowMs - follower.gapResentMs < out.state.settings.resendAfterMs) return;
    follower.gapResentAfter = last;
    follower.gapResentMs = nowMs;
    for (let seq = last + 1; seq <= follower.sent && seq <= last + FILL_ENTRIES; seq++) {
      const entry = shard.log.get(seq);
      if (entry !== undefined) sendEntry(out, shard, follower, entry);
    }
  } else if (reason === 'restarted' && follower.isLearner && !follower.isInAckSet) {
    startLearning(out, shard, follower);
  }
}

function sendReconcile(out: DatanodeOutbox, shard: Shard, follower: Follower): void {
  const { nowMs } = out;
  if (shard.view === null) return;
  const tailEpochs: number[] = [];
  for (let seq = shard.committed + 1; seq <= shard.last; seq++) tailEpochs.push(shard.log.get(seq)?.epoch ?? 0);
  follower.unackedSinceMs ??= nowMs;
  follower.sentMs = nowMs;
  out.send(follower.node, { t: 'reconcile', view: shard.view, committed: shard.committed, tailEpochs });
}

function reportLaggingFollower(
  out: DatanodeOutbox,
  shard: Shard,
  follower: Follower,
  reason: 'silent' | 'lacks' | 'disk-full',
): void {
  follower.lagReportedMs = out.nowMs;
  out.report({ t: 'complain', shard: shard.shard, epoch: shard.epoch, node: follower.node, reason });
}

/** Resends the unacknowledged messages to a follower that has reconnected, because they may have been lost. */
export function onPeerUp(out: DatanodeOutbox, node: string): void {
  const { state } = out;
  for (const shard of state.shards.values()) {
    const follower = shard.lead?.followers.get(node);
    if (follower !== undefined && follower.unackedSinceMs !== null) resend(out, shard, follower);
    sendConfirm(out, shard, node);
  }
}

/** Resends unacknowledged entries and reports unresponsive followers to the headnode. */
export function tickPrimaries(out: DatanodeOutbox): void {
  for (const shard of out.state.shards.values()) {
    const { lead } = shard;
    if (lead === null) continue;
    for (const follower of lead.followers.values()) tickFollower(out, shard, follower);
    dropLaggingLearners(out, shard, lead);
    tickReads(out, shard, lead);
  }
}

/**
 * Aborts the snapshot transfer to a learner (a new replica) that cannot catch up. The primary has to keep all log
 * entries written since the transfer began. Once they are larger than the shard itself, a new snapshot is cheaper. The
 * new transfer starts when the headnode repeats its `learn` command.
 */
function dropLaggingLearners(out: DatanodeOutbox, shard: Shard, lead: PrimaryState): void {
  const { pendingBytesMax } = out.state.settings;
  // The size of the committed entries that are kept in the log only because a follower still needs them.
  const retainedBytes = shard.logBytes - lead.pendingBytes;
  if (retainedBytes <= Math.max(pendingBytesMax, shard.storedBytes)) return;
  for (const { node, isLearner, isInAckSet } of lead.followers.values()) {
    if (isLearner && !isInAckSet) lead.followers.delete(node);
  }
  advance(out, shard);
}

/**
 * Continues a throttled snapshot transfer, resends unacknowledged messages, or tells an idle follower the commit point.
 * Also repeats the request to add a learner to the view.
 */
function tickFollower(out: DatanodeOutbox, shard: Shard, follower: Follower): void {
  const { nowMs } = out;
  const { resendAfterMs, ackTimeoutMs } = out.state.settings;
  const { unackedSinceMs } = follower;
  const isResendDue = nowMs - follower.sentMs >= resendAfterMs;
  const lacksCommitPoint = follower.state === 'streaming' && follower.reportedCommit < shard.committed;
  if (follower.transfer?.isThrottled === true) {
    sendNextChunk(out, shard, follower);
  } else if (unackedSinceMs !== null) {
    if (isResendDue) resend(out, shard, follower);
    const isSilent = nowMs - unackedSinceMs >= ackTimeoutMs;
    const isReportDue = nowMs - follower.lagReportedMs >= ackTimeoutMs;
    if (!follower.isLearner && isSilent && isReportDue) reportLaggingFollower(out, shard, follower, 'silent');
  } else if (lacksCommitPoint && isResendDue) {
    follower.sentMs = nowMs;
    const { shard: number, epoch, committed } = shard;
    out.send(follower.node, { t: 'committed', shard: number, epoch, committed });
  }
  const isAddRequestDue = follower.addSentMs !== null && nowMs - follower.addSentMs >= resendAfterMs;
  if (isAddRequestDue) {
    follower.addSentMs = nowMs;
    out.report(addMessage(shard, follower));
  }
}

function resend(out: DatanodeOutbox, shard: Shard, follower: Follower): void {
  switch (follower.state) {
    case 'reconciling':
      return sendReconcile(out, shard, follower);
    case 'snapshot':
      return sendLearning(out, shard, follower);
    case 'streaming':
      for (let seq = follower.acked + 1; seq <= follower.sent && seq <= follower.acked + FILL_ENTRIES; seq++) {
        const entry = shard.log.get(seq);
        if (entry !== undefined) sendEntry(out, shard, follower, entry);
      }
  }
}
