/**
 * The primary's write path: validates a write and sends it to all replicas in parallel (PREPARE). The write commits
 * once every node in the ack set has acknowledged it. The ack set consists of all members of the view and any new
 * replica that has caught up.
 */
import { crc32c } from '../algorithms/crc32c.ts';
import type { ErrorCode, ErrorDetails } from '../../shared/protocol/errors.ts';
import { encodeWrite, type WriteEntry } from '../protocol/record-codec.ts';
import type { StoreResponse, Precondition, ReplicationHop, WriteRequest } from '../protocol/store-messages.ts';
import type { TraceSpan } from '../../shared/protocol/traces.ts';
import type { Follower, PrimaryState, PendingWrite, RequestToken } from './lead-state.ts';
import { checkGrowth, accountForWrite } from './memory-core.ts';
import { prepareContext, replicationSpans } from './request-trace.ts';
import { addRead, serveCommitted, startRound } from './reads-core.ts';
import { appendEntry, commitTo, findOperation, fingerprintOf, operationId, trimLog } from './shard-state.ts';
import type { Shard } from './shard-state.ts';
import type { DatanodeState, DatanodeOutbox } from './types.ts';

const NO_VALUE = new Uint8Array(0);
/** Maximum number of unacknowledged entries in flight to a lagging follower. */
export const FILL_ENTRIES = 64;
const FILL_BYTES = 4 * 1024 * 1024;

/** Handles a client's write. Redirects it unless this node is the active primary. */
export function onWrite(out: DatanodeOutbox, from: RequestToken, request: WriteRequest): void {
  const { state, nowMs } = out;
  const shard = state.shards.get(request.shard);
  if (shard === undefined || shard.lead === null || shard.role !== 'primary' || shard.epoch !== request.epoch)
    return out.respond(from, elsewhere(request.shard, shard?.epoch ?? 0));
  const { lead } = shard;
  const id = operationId(request.opId, request.key);
  const value = request.t === 'put' ? request.value : NO_VALUE;
  const draft = {
    isDelete: request.t === 'delete',
    checksum: crc32c(value),
    contentType: request.t === 'put' ? request.contentType : '',
  };
  const fingerprint = (): string => fingerprintOf(draft, value.length);
  if (request.opId !== '' && respondToDuplicate(out, shard, lead, { from, id, fingerprint })) return;

  // The key's latest write, even if it is uncommitted. `live` is the same write, or null if there is none or it is a
  // delete.
  const newest = lead.newestByKey.get(request.key) ?? shard.records.get(request.key);
  const live = newest !== undefined && !newest.isDelete ? newest : null;
  const failure = failedCondition(request, live);
  if (failure !== null) {
    // A failed precondition reveals the record's state, so treat it as a linearizable read. Respond only when the
    // followers have confirmed this primary and the conflicting write has committed.
    addRead(out, shard, {
      from,
      response: failure,
      afterSeq: lead.newestByKey.has(request.key) ? (newest?.seq ?? 0) : 0,
    });
    return;
  }
  const rejection = checkWritable(state, shard, lead, { draft, value, live }, nowMs);
  if (rejection !== null) return out.respond(from, rejection);
  const entry = encodeWrite({
    ...draft,
    shard: shard.shard,
    epoch: shard.epoch,
    seq: shard.last + 1,
    committed: shard.committed,
    key: request.key,
    // A key without a record starts above `versionFloor`, the highest version of any dropped tombstone. So a key that
    // is deleted and created again never reuses a version.
    version: (newest?.version ?? shard.versionFloor) + 1,
    isCreation: live === null && !draft.isDelete,
    opId: request.opId,
    atMs: Math.floor(nowMs),
    value,
  });
  const traced = request.trace === undefined ? null : { context: request.trace, spans: [] };
  prepare(out, shard, lead, { entry, waiting: [from], preparedMs: nowMs, hops: [], traced });
}

function prepare(out: DatanodeOutbox, shard: Shard, lead: PrimaryState, pending: PendingWrite): void {
  const { entry, traced } = pending;
  appendEntry(shard, entry);
  accountForWrite(out.state, entry);
  trackPending(lead, pending);
  for (const follower of lead.followers.values()) {
    // Skip followers that lag behind. They get this entry later, as they acknowledge earlier ones.
    if (follower.state === 'streaming' && follower.sent === entry.seq - 1)
      sendEntry(out, shard, follower, entry, traced?.context);
  }
  const { epoch, seq } = entry;
  const durable = { kind: 'durable', shard: shard.shard, epoch, seq } as const;
  out.persist(entry, { kind: 'self', event: durable });
}

/** Indexes an uncommitted entry by seq, key and operation id. */
export function trackPending(lead: PrimaryState, pending: PendingWrite): void {
  const { entry } = pending;
  lead.pending.set(entry.seq, pending);
  lead.pendingBytes += entry.bytes.length;
  lead.newestByKey.set(entry.key, entry);
  if (entry.opId !== '') lead.pendingById.set(operationId(entry.opId, entry.key), pending);
}

/**
 * Sends one log entry to a follower as a PREPARE. `context` is the traceparent of a traced request; resends omit it.
 */
export function sendEntry(
  out: DatanodeOutbox,
  shard: Shard,
  follower: Follower,
  entry: WriteEntry,
  context?: string,
): void {
  const { nowMs } = out;
  if (entry.seq > follower.sent) {
    follower.sent = entry.seq;
    edgeTo(out.state, follower.node).sent += 1;
  }
  follower.unackedSinceMs ??= nowMs;
  follower.sentMs = nowMs;
  const { epoch, committed } = shard;
  const trace = context === undefined ? undefined : prepareContext(context, follower.node);
  const message = { t: 'prepare', epoch, committed, entry, ...(trace && { trace }) } as const;
  out.send(follower.node, message);
}

/** Sends a lagging follower the entries that it has not been sent yet, limited by `FILL_ENTRIES` and `FILL_BYTES`. */
export function fill(out: DatanodeOutbox, shard: Shard, follower: Follower): void {
  let bytes = 0;
  while (follower.sent < shard.last && follower.sent < follower.acked + FILL_ENTRIES && bytes < FILL_BYTES) {
    const entry = shard.log.get(follower.sent + 1);
    if (entry === undefined) throw new Error(`shard ${shard.shard} lacks entry ${follower.sent + 1}`);
    bytes += entry.bytes.length;
    sendEntry(out, shard, follower, entry);
  }
}

/** In eventual mode, acknowledges writes as soon as they are durable on the primary, without waiting for followers. */
export function acknowledgeEarly(out: DatanodeOutbox, shard: Shard): void {
  const { state } = out;
  if (state.settings.mode !== 'eventual' || shard.lead === null) return;
  for (const { entry, waiting } of shard.lead.pending.values()) {
    if (entry.seq > shard.durable) return;
    for (const to of waiting) out.respond(to, localDoneResponse(state, entry));
    waiting.length = 0;
  }
}

function localDoneResponse({ settings }: DatanodeState, { version, isCreation }: WriteEntry): StoreResponse {
  return { t: 'done', version, isCreation, replicas: [settings.node] };
}

/** Records that a follower has all entries up to `seq` durably. */
export function recordAck(
  state: DatanodeState,
  lead: PrimaryState,
  follower: Follower,
  seq: number,
  nowMs: number,
): void {
  if (seq <= follower.acked) return;
  const edge = edgeTo(state, follower.node);
  for (let ackedSeq = follower.acked + 1; ackedSeq <= Math.min(seq, follower.sent); ackedSeq++) {
    edge.ok += 1;
    const pending = lead.pending.get(ackedSeq);
    pending?.hops.push({ to: follower.node, startMs: pending.preparedMs, endMs: nowMs });
  }
  follower.acked = seq;
  follower.sent = Math.max(follower.sent, seq);
  follower.unackedSinceMs = follower.sent > follower.acked ? nowMs : null;
}

/**
 * Commits the entries that every required follower (the ack set) has acknowledged, and serves the reads that waited for
 * them. While this node is being promoted to primary, nothing is committed until every member has the whole log.
 */
export function advance(out: DatanodeOutbox, shard: Shard): void {
  const { lead } = shard;
  if (lead === null) return;
  let target = shard.durable;
  for (const follower of lead.followers.values()) {
    if (follower.isInAckSet) target = Math.min(target, follower.state === 'streaming' ? follower.acked : 0);
  }
  if (shard.role === 'promoting') {
    // Wait until the new view is on this node's disk, and every member has all entries from before the promotion.
    if (!lead.isAdopted || target < lead.promotionLast) return;
    for (const follower of lead.followers.values()) if (follower.isInAckSet && follower.state !== 'streaming') return;
    shard.role = 'primary';
  }
  commitTo(shard, target, out.state.settings.windows, (entry) => completeWrite(out, shard, lead, entry));
  trimLog(shard, lastTrimmableSeq(lead, shard.committed));
  serveCommitted(out, shard, lead);
  if (lead.round === null && lead.nextReads.length > 0) startRound(out, shard, lead);
}

/** Removes a committed entry from the pending writes, and responds to the clients that wait for it. */
function completeWrite(out: DatanodeOutbox, shard: Shard, lead: PrimaryState, entry: WriteEntry): void {
  const { state } = out;
  const pending = lead.pending.get(entry.seq);
  if (pending === undefined) return;
  lead.pending.delete(entry.seq);
  lead.pendingBytes -= entry.bytes.length;
  if (lead.newestByKey.get(entry.key) === entry) lead.newestByKey.delete(entry.key);
  if (entry.opId !== '') lead.pendingById.delete(operationId(entry.opId, entry.key));
  const response = committedResponse(state, shard, {
    version: entry.version,
    isCreation: entry.isCreation,
    hops: pending.hops,
  });
  if (pending.traced !== null) response.spans = writeSpans(state.settings.node, pending.traced, pending.hops);
  for (const to of pending.waiting) out.respond(to, response);
}

const writeSpans = (
  node: string,
  traced: { context: string; spans: TraceSpan[] },
  hops: readonly ReplicationHop[],
): TraceSpan[] => [...replicationSpans(traced.context, node, hops), ...traced.spans];

/**
 * Builds the response to a committed write. If replicas have left the view since the write was sent, it may be on fewer
 * than `minInSync` disks. The response is then `unsure` (outcome unknown), because a success would promise durability
 * that the write lacks.
 */
function committedResponse(
  state: DatanodeState,
  shard: Shard,
  { version, isCreation, hops }: { version: number; isCreation: boolean; hops?: ReplicationHop[] },
): StoreResponse {
  const replicas = shard.view?.members ?? [];
  if (state.settings.mode !== 'eventual' && replicas.length < state.settings.minInSync)
    return { t: 'unsure', shard: shard.shard, epoch: shard.epoch };
  return { t: 'done', version, isCreation, replicas, ...(hops && { hops }) };
}

/** Returns the highest seq that may be trimmed from the log. Later entries are uncommitted or needed by a learner. */
function lastTrimmableSeq(lead: PrimaryState, committedSeq: number): number {
  let seq = committedSeq;
  // A new replica that is receiving a snapshot will need all entries after the snapshot's seq, `base`.
  for (const { transfer, acked } of lead.followers.values()) seq = Math.min(seq, transfer?.base ?? acked);
  return seq;
}

/** Deduplication: responds to a repeated operation with its original result. Returns false for a new operation. */
function respondToDuplicate(
  out: DatanodeOutbox,
  shard: Shard,
  lead: PrimaryState,
  { from, id, fingerprint }: { from: RequestToken; id: string; fingerprint(): string },
): boolean {
  const { state } = out;
  const pending = lead.pendingById.get(id);
  const stored = findOperation(shard, id);
  const knownFingerprint =
    pending === undefined ? stored?.fingerprint : fingerprintOf(pending.entry, pending.entry.valueBytes);
  if (knownFingerprint === undefined) return false;
  // A gateway's retry id is stored with an empty fingerprint, because it is never reused for another request.
  const hasDifferentContent = knownFingerprint !== '' && knownFingerprint !== fingerprint();
  if (hasDifferentContent) {
    const reason = 'This Idempotency-Key was used for another request';
    out.respond(from, { t: 'refused', code: 'conflict', details: { reason } });
  } else if (pending !== undefined && state.settings.mode === 'eventual' && pending.entry.seq <= shard.durable) {
    out.respond(from, localDoneResponse(state, pending.entry));
  } else if (pending !== undefined) {
    pending.waiting.push(from);
  } else if (stored !== undefined) {
    const { version, isCreation } = stored;
    out.respond(from, committedResponse(state, shard, { version, isCreation }));
  }
  return true;
}

type Draft = { draft: { isDelete: boolean }; value: Uint8Array; live: WriteEntry | null };

/** Returns why the write is rejected (too few replicas, or no disk, memory or queue space); null if it is accepted. */
function checkWritable(
  state: DatanodeState,
  shard: Shard,
  lead: PrimaryState,
  { draft, value, live }: Draft,
  nowMs: number,
): StoreResponse | null {
  const { node, minInSync, pendingBytesMax, mode } = state.settings;
  const have = shard.view?.members.length ?? 0;
  if (have < minInSync && mode !== 'eventual') return refused('too-few-replicas', { have, need: minInSync });
  // Deletes are still accepted when disk space is low, because they free up space.
  if (state.disk === 'failed' || (state.disk === 'low' && !draft.isDelete)) return refused('disk-full', { node });
  // `checkGrowth` uses only the sign of `growth`, so 1 is enough for a new record.
  const growth = live === null ? 1 : value.length - live.valueBytes;
  const memoryError = draft.isDelete ? null : checkGrowth(state, lead, growth, nowMs);
  if (memoryError !== null) return memoryError;
  if (lead.pendingBytes + value.length > pendingBytesMax) {
    return refused('too-many', { what: 'The write queue of this shard', limit: pendingBytesMax, retryAfterS: 1 });
  }
  return null;
}

function failedCondition(request: WriteRequest, live: WriteEntry | null): StoreResponse | null {
  if (request.precondition !== undefined && !preconditionHolds(request.precondition, live)) {
    return refused('precondition-failed', { version: live?.version ?? 0 });
  }
  return request.t === 'delete' && live === null ? { t: 'absent' } : null;
}

function preconditionHolds({ match }: Precondition, live: WriteEntry | null): boolean {
  if (match === 'none') return live === null;
  if (live === null) return false;
  return match === 'any' || match.includes(live.version);
}

export function refused(code: ErrorCode, details: ErrorDetails): StoreResponse {
  return { t: 'refused', code, details };
}

/**
 * Builds the response that makes a client retry, because this node is not the shard's primary in the request's epoch.
 */
export function elsewhere(shard: number, epoch: number): StoreResponse {
  return { t: 'elsewhere', shard, epoch };
}

export function edgeTo(state: DatanodeState, node: string): { sent: number; ok: number; failed: number } {
  let edge = state.edges.get(node);
  if (edge === undefined) state.edges.set(node, (edge = { sent: 0, ok: 0, failed: 0 }));
  return edge;
}
