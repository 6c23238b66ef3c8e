/**
 * Linearizable reads at the primary. A primary may have been replaced without knowing it. So before it serves a read,
 * it asks every replica to confirm that the shard's view (its replica set and epoch) is still current.
 *
 * A read waits in up to three places in the primary's state (`lead`):
 * 1. `nextReads`, until the next confirmation round starts;
 * 2. `round`, until all replicas have confirmed;
 * 3. `afterCommit`, if it must see a write that is not committed yet. `afterSeq` is that write, or 0 if there is none.
 *
 * The response `elsewhere` makes the client retry.
 */
import type { StoreResponse, ListRequest } from '../protocol/store-messages.ts';
import { compareKeys } from '../protocol/record-limits.ts';
import type { WriteEntry } from '../protocol/record-codec.ts';
import type { PrimaryState, ListOperation, PendingRead, RequestToken } from './lead-state.ts';
import { recordMatcher, SEARCH_BYTES_MAX, searchCostOf } from './record-search.ts';
import { hasValidChecksum, reportDamage } from './scrub-core.ts';
import type { Shard } from './shard-state.ts';
import type { DatanodeOutbox } from './types.ts';

/**
 * Maximum total size of the values in a list page, well below the frame limit. A page always fits at least one record.
 */
const PAGE_BYTES_MAX = 4 * 1024 * 1024;
/**
 * How long reads wait for the followers to confirm the primary. It equals the gateway's timeout for one attempt, after
 * which the gateway retries anyway.
 */
const ROUND_TIMEOUT_MS = 2_000;

export function onGet(
  out: DatanodeOutbox,
  from: RequestToken,
  request: { shard: number; epoch: number; key: string },
): void {
  const { state } = out;
  const shard = state.shards.get(request.shard);
  // In eventual mode, any complete replica may serve the read, however stale it is.
  if (state.settings.mode === 'eventual' && shard?.hasData)
    return serve(out, shard, { from, key: request.key, afterSeq: 0 });
  if (shard === undefined || shard.role !== 'primary' || shard.epoch !== request.epoch)
    return out.respond(from, { t: 'elsewhere', shard: request.shard, epoch: shard?.epoch ?? 0 });
  addRead(out, shard, { from, key: request.key, afterSeq: 0 });
}

export function onList(out: DatanodeOutbox, from: RequestToken, request: ListRequest): void {
  const list: ListOperation = { from, request, awaiting: new Set(), served: [], missing: [] };
  const ready: Shard[] = [];
  for (const [number, epoch] of request.shards) {
    const shard = out.state.shards.get(number);
    if (shard === undefined || shard.role !== 'primary' || shard.epoch !== epoch) {
      list.missing.push(number);
      continue;
    }
    list.awaiting.add(number);
    ready.push(shard);
  }
  if (ready.length === 0) out.respond(from, buildPage(out, list));
  for (const shard of ready) addRead(out, shard, { list, afterSeq: 0 });
}

/** Queues a read for the next confirmation round, which starts immediately if none is in flight. */
export function addRead(out: DatanodeOutbox, shard: Shard, read: PendingRead): void {
  const { lead } = shard;
  if (lead === null) throw new Error(`shard ${shard.shard} is not led here`);
  if (out.state.settings.mode === 'eventual') return serve(out, shard, read);
  lead.nextReads.push(read);
  if (lead.round === null) startRound(out, shard, lead);
}

export function startRound(out: DatanodeOutbox, shard: Shard, lead: PrimaryState): void {
  const { state, nowMs } = out;
  state.lastRound += 1;
  // A read needs confirmation from every follower that commits wait for. That includes a learner (a new replica) that
  // is being added to the view. The headnode may already have added it, and it may then be the only node that knows of
  // a newer view.
  const followers = [...lead.followers.values()].filter(({ isInAckSet }) => isInAckSet).map(({ node }) => node);
  const round = {
    id: state.lastRound,
    startedMs: nowMs,
    sentMs: nowMs,
    awaiting: new Set(followers),
    reads: lead.nextReads,
  };
  lead.round = round;
  lead.nextReads = [];
  for (const node of followers) sendConfirm(out, shard, node);
  if (followers.length === 0) finishRound(out, shard, lead);
}

/** Sends or resends the current round's CONFIRM to a follower that has not responded yet. */
export function sendConfirm(out: DatanodeOutbox, { shard, epoch, lead }: Shard, to: string): void {
  if (lead?.round?.awaiting.has(to) === true) out.send(to, { t: 'confirm', shard, epoch, round: lead.round.id });
}

export function onConfirmed(out: DatanodeOutbox, shard: Shard, lead: PrimaryState, from: string, round: number): void {
  if (lead.round?.id !== round || !lead.round.awaiting.delete(from)) return;
  if (lead.round.awaiting.size === 0) finishRound(out, shard, lead);
}

function finishRound(out: DatanodeOutbox, shard: Shard, lead: PrimaryState): void {
  const reads = lead.round?.reads ?? [];
  lead.round = null;
  for (const read of reads) {
    if (read.afterSeq > shard.committed) lead.afterCommit.push(read);
    else serve(out, shard, read);
  }
  if (lead.nextReads.length > 0) startRound(out, shard, lead);
}

/** Serves the confirmed reads that were waiting for a write that has now been committed. */
export function serveCommitted(out: DatanodeOutbox, shard: Shard, lead: PrimaryState): void {
  if (lead.afterCommit.length === 0) return;
  const reads = lead.afterCommit;
  lead.afterCommit = [];
  for (const read of reads) {
    if (read.afterSeq > shard.committed) lead.afterCommit.push(read);
    else serve(out, shard, read);
  }
}

function serve(out: DatanodeOutbox, shard: Shard, read: PendingRead): void {
  if ('list' in read) {
    const { list } = read;
    list.served.push(shard.shard);
    return finishList(out, list, shard.shard);
  }
  if ('response' in read) return out.respond(read.from, read.response);
  out.respond(read.from, valueOf(out, shard, read.key));
}

/** Reads a record from this replica. A value that fails its checksum is never returned. */
function valueOf(out: DatanodeOutbox, shard: Shard, key: string): StoreResponse {
  const { mode, node } = out.state.settings;
  const pending = mode === 'eventual' ? shard.lead?.newestByKey.get(key) : undefined;
  const entry = pending ?? shard.records.get(key);
  if (entry === undefined || entry.isDelete) return { t: 'absent' };
  if (hasValidChecksum(entry))
    return { t: 'value', entry, replicas: mode === 'eventual' ? [node] : (shard.view?.members ?? []) };
  reportDamage(out, shard, key);
  // Return an error if this is the only replica. Otherwise tell the client to retry, because the headnode is about to
  // replace this replica.
  return corruptionError(out, shard, key) ?? { t: 'elsewhere', shard: shard.shard, epoch: shard.epoch };
}

/** Returns the `record-corrupt` error if this node has the only replica of the record; otherwise null. */
function corruptionError({ state }: DatanodeOutbox, { view }: Shard, key: string): StoreResponse | null {
  const { node } = state.settings;
  if (view?.members.some((member) => member !== node) === true) return null;
  return { t: 'refused', code: 'record-corrupt', details: { key: JSON.stringify(key), node } };
}

/** Redirects all waiting reads, so that clients retry at the next primary. */
export function releaseReads(out: DatanodeOutbox, shard: Shard, lead: PrimaryState): void {
  const reads = [...(lead.round?.reads ?? []), ...lead.nextReads, ...lead.afterCommit];
  lead.round = null;
  lead.nextReads = [];
  lead.afterCommit = [];
  redirectReads(out, shard, reads);
}

/** Resends CONFIRM to silent followers. Redirects the reads of a round that timed out, so they do not pile up. */
export function tickReads(out: DatanodeOutbox, shard: Shard, lead: PrimaryState): void {
  const { round } = lead;
  const { resendAfterMs, ackTimeoutMs } = out.state.settings;
  if (round === null || out.nowMs - round.sentMs < resendAfterMs) return;
  round.sentMs = out.nowMs;
  for (const node of round.awaiting) {
    sendConfirm(out, shard, node);
    if (out.nowMs - round.startedMs >= ackTimeoutMs)
      out.report({ t: 'complain', shard: shard.shard, epoch: shard.epoch, node, reason: 'silent' });
  }
  if (out.nowMs - round.startedMs < ROUND_TIMEOUT_MS) return;
  lead.round = null;
  redirectReads(out, shard, round.reads);
  if (lead.nextReads.length > 0) startRound(out, shard, lead);
}

function redirectReads(out: DatanodeOutbox, shard: Shard, reads: readonly PendingRead[]): void {
  for (const read of reads) {
    if ('list' in read) {
      read.list.missing.push(shard.shard);
      finishList(out, read.list, shard.shard);
    } else {
      out.respond(read.from, { t: 'elsewhere', shard: shard.shard, epoch: shard.epoch });
    }
  }
}

function finishList(out: DatanodeOutbox, list: ListOperation, shard: number): void {
  list.awaiting.delete(shard);
  if (list.awaiting.size === 0) out.respond(list.from, buildPage(out, list));
}

/** Merges the records of the served shards into one page. The client requests the shards in `missing` again. */
function buildPage(out: DatanodeOutbox, { request, served, missing }: ListOperation): StoreResponse {
  const candidates: WriteEntry[] = [];
  const stops: string[] = [];
  for (const number of served) {
    const shard = out.state.shards.get(number);
    // Report the shard as missing if this node is no longer its primary. The view may have changed since the followers
    // confirmed it, and the shard's records may have been deleted.
    if (shard?.role !== 'primary') {
      missing.push(number);
      continue;
    }
    const { matches, stoppedAt } = collect(shard, request, SEARCH_BYTES_MAX / served.length);
    if (stoppedAt !== null) stops.push(stoppedAt);
    const damaged = request.withValues ? matches.filter((entry) => !hasValidChecksum(entry)) : [];
    for (const { key } of damaged) {
      reportDamage(out, shard, key);
      const error = corruptionError(out, shard, key);
      if (error !== null) return error;
    }
    if (damaged.length > 0) missing.push(number);
    else candidates.push(...matches);
  }
  candidates.sort((a, b) => compareKeys(a.key, b.key));
  const entries: WriteEntry[] = [];
  let bytes = 0;
  for (const entry of candidates) {
    if (entries.length === request.limit) break;
    if (request.withValues) bytes += entry.bytes.length;
    if (bytes > PAGE_BYTES_MAX && entries.length > 0) break;
    entries.push(entry);
  }
  const sizes = entries.map((entry) => entry.valueBytes);
  const page = { t: 'page', entries, sizes, more: entries.length < candidates.length, missing } as const;
  const [searchedTo] = stops.sort(compareKeys);
  return searchedTo === undefined ? page : { ...page, searchedTo };
}

/**
 * Collects the shard's first limit + 1 live records after `after` that match the request. A search ends early once it
 * has cost `searchBytes`; `stoppedAt` is then the last key that it examined.
 */
function collect(shard: Shard, request: ListRequest, searchBytes: number) {
  const { prefix, contains = '', search = '', after, limit } = request;
  shard.sortedKeys ??= [...shard.records.values()]
    .filter((entry) => !entry.isDelete)
    .map((entry) => entry.key)
    .sort(compareKeys);
  const keys = shard.sortedKeys;
  // Binary search for the first key that comes after the cursor and does not sort before the prefix.
  const startsAtCursor = after !== '' && compareKeys(after, prefix) >= 0;
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const key = keys[middle] ?? '';
    const isBefore = startsAtCursor ? compareKeys(key, after) <= 0 : compareKeys(key, prefix) < 0;
    if (isBefore) low = middle + 1;
    else high = middle;
  }
  const isMatch = search === '' ? null : recordMatcher(search);
  const matches: WriteEntry[] = [];
  let spentBytes = 0;
  for (let at = low; at < keys.length && matches.length <= limit; at++) {
    const key = keys[at] ?? '';
    if (!key.startsWith(prefix)) break;
    if (spentBytes >= searchBytes) return { matches, stoppedAt: keys[at - 1] ?? null };
    const entry = key.includes(contains) ? shard.records.get(key) : undefined;
    if (entry === undefined) continue;
    if (isMatch !== null) spentBytes += searchCostOf(entry);
    if (isMatch?.(entry) ?? true) matches.push(entry);
  }
  return { matches, stoppedAt: null };
}
