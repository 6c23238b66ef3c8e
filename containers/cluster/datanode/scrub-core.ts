/**
 * Background scrubbing: recomputes every value's checksum, a bounded number of bytes per tick. After a pass over a
 * shard, the primary compares its digest with the followers'. Corrupt data is never served; it is reported to the
 * headnode, which rebuilds the replica from an intact one.
 */
import { crc32c } from '../algorithms/crc32c.ts';
import { unitHash } from '../algorithms/rendezvous.ts';
import { decodeWrite, sharesMemory, type WriteEntry } from '../protocol/record-codec.ts';
import type { ReplicaReport, FollowerMessage } from '../protocol/store-messages.ts';
import type { Shard } from './shard-state.ts';
import type { DatanodeState, DatanodeOutbox } from './types.ts';

const BYTES_PER_TICK = 2 * 1024 * 1024;
/** Fixed cost that each record counts against `BYTES_PER_TICK`, in addition to the size of its value. */
const RECORD_BYTES = 100;
const CORRUPT_KEYS_SHOWN = 20;

export type Scrub = {
  startedMs: number | null;
  /** The shards that the current pass has not started yet. */
  remainingShards: number[];
  /** The shard being scrubbed and the position within its records; null between shards. */
  at: { shard: number; entries: Iterator<WriteEntry> } | null;
};

export function hasValidChecksum({ value, checksum }: WriteEntry): boolean {
  return crc32c(value) === checksum;
}

/** Checksum over the live records of a shard, independent of their order; a number below 2^48. */
export function digestOf(shard: Shard): number {
  let sum = 0;
  for (const { key, version, checksum, isDelete } of shard.records.values()) {
    if (!isDelete) sum = (sum + Math.floor(unitHash(`${key}\n${version}\n${checksum}`) * 2 ** 48)) % 2 ** 48;
  }
  return sum;
}

export function tickScrub(out: DatanodeOutbox): void {
  const { state, nowMs } = out;
  const { scrub, settings } = state;
  if (scrub.startedMs === null) scrub.startedMs = nowMs;
  if (scrub.remainingShards.length === 0 && scrub.at === null) {
    if (nowMs - scrub.startedMs < settings.scrubIntervalMs) return;
    scrub.startedMs = nowMs;
    scrub.remainingShards = [...state.shards.values()]
      .filter(({ role }) => role !== 'absent')
      .map(({ shard }) => shard);
  }
  for (let bytes = 0; bytes < BYTES_PER_TICK;) {
    const number = scrub.at?.shard ?? scrub.remainingShards.shift();
    if (number === undefined) return;
    const shard = state.shards.get(number);
    if (shard === undefined) continue;
    scrub.at ??= { shard: number, entries: shard.records.values() };
    const { done, value } = scrub.at.entries.next();
    if (done === true) {
      scrub.at = null;
      beginComparing(out, shard);
      continue;
    }
    bytes += RECORD_BYTES + value.valueBytes;
    // Skip a stale entry: the shard may have been dropped and transferred again since the pass began.
    if (shard.records.get(value.key) !== value) continue;
    if (!hasValidChecksum(value)) reportDamage(out, shard, value.key);
    // A small record may share its buffer with other records. Copy it out, so that it does not keep the bytes of dead
    // records in memory.
    else if (sharesMemory(value)) shard.records.set(value.key, decodeWrite(value.bytes));
  }
}

function beginComparing(out: DatanodeOutbox, shard: Shard): void {
  const { lead, committed, shard: number, epoch } = shard;
  if (lead === null || shard.role !== 'primary') return;
  const peers = [...lead.followers.values()].filter(({ isLearner, state }) => !isLearner && state === 'streaming');
  lead.comparing = { committed, digest: digestOf(shard), records: shard.liveRecords };
  for (const { node } of peers) {
    out.send(node, { t: 'compare', shard: number, epoch, committed });
  }
}

export function onCompared(
  out: DatanodeOutbox,
  shard: Shard,
  from: string,
  message: Extract<FollowerMessage, { t: 'compared' }>,
): void {
  const comparing = shard.lead?.comparing ?? null;
  if (comparing === null || comparing.committed !== message.committed || comparing.digest === message.digest) return;
  const reason = `shard ${shard.shard} on ${from} (${message.records} records) differs from its primary (${comparing.records})`;
  const { shard: number, epoch } = shard;
  const damage = { shard: number, epoch, key: null, place: 'replica', remedy: null, reason } as const;
  out.report({ t: 'corrupt', node: from, ...damage });
}

/** Reports a checksum failure to the headnode, once per key and replica. */
export function reportDamage(out: DatanodeOutbox, shard: Shard, key: string): void {
  if (shard.damaged.has(key)) return;
  shard.damaged.add(key);
  const { node } = out.state.settings;
  const { shard: number, epoch } = shard;
  const reason = `the value of ${JSON.stringify(key)} fails its checksum`;
  const damage = { shard: number, epoch, key, place: 'memory', remedy: null, reason } as const;
  out.report({ t: 'corrupt', node, ...damage });
}

/** Verifies a replica: recomputes all checksums, and also reports on the record `key` if given. */
export function inspect(state: DatanodeState, number: number, key: string | null): ReplicaReport {
  const shard = state.shards.get(number);
  if (shard === undefined) {
    return { role: 'absent', epoch: 0, committed: 0, records: 0, digest: 0, corrupt: [], record: null };
  }
  const corrupt: string[] = [];
  for (const entry of shard.records.values()) {
    if (!entry.isDelete && corrupt.length < CORRUPT_KEYS_SHOWN && !hasValidChecksum(entry)) corrupt.push(entry.key);
  }
  const stored = key === null ? undefined : shard.records.get(key);
  const record =
    stored === undefined || stored.isDelete
      ? null
      : { version: stored.version, checksum: stored.checksum, isSound: hasValidChecksum(stored) };
  const { role, epoch, committed, liveRecords: records } = shard;
  return { role, epoch, committed, records, digest: digestOf(shard), corrupt, record };
}
