/**
 * Decodes etcd's Raft streams. Each member requests two endless chunked HTTP responses from each peer: `msgapp` for log
 * entries and `message` for all other Raft messages. Only the leader's streams carry replication. Pure.
 */
import { startsWith, textAt } from '../decoders/decoder.ts';
import { u32 } from '../decoders/frames.ts';
import { repeated, type ReplicationStream, type StreamEvents } from './replication-stream.ts';

const CHUNK_SIZE_LINE = /^([\da-f]{1,6})\r\n/;
const CHUNK_SIZE_LINE_BYTES = 8;
/** Lengths and counts are 64-bit integers, of which the upper half is always zero. */
const INTEGER_BYTES = 8;
const ZEROS = '\0\0\0\0';
/**
 * The first byte of an item in a `msgapp` stream: a list of log entries, or a whole append message. A keepalive is a
 * single zero byte.
 */
const [ENTRIES, APPEND] = [1, 2];
/** A Raft message is a protobuf that starts with its type (field 1) and its recipient (field 2). */
const [TYPE_TAG, RECIPIENT_TAG] = [0x08, 0x10];
const [MSG_APP, MSG_HEARTBEAT] = [3, 8];
/**
 * The protobuf tag and length that start a message's `context` field. A leader sends a heartbeat with this field to
 * confirm a linearizable read. Such a heartbeat does not count as periodic.
 */
const CONTEXT = '\x62\x08';
const CONTEXT_BYTES = 10;
const ENTRIES_MAX = 10_000;

/**
 * One item of a stream: a list of log entries, a Raft message or a keepalive. `end` is the offset after it, and
 * `isOfLeader` is true if only a leader would send it.
 */
type Item = { end: number; entries: number; isOfLeader: boolean; isHeartbeat: boolean };

export const raftStream: ReplicationStream = {
  protocol: 'http',
  matches: (isOfCaller, bytes, start, end) =>
    isOfCaller ? isStreamRequest(bytes, start, end) : hasStreamItems(bytes, start, end),
  reader: () => ({ read: (isOfCaller, bytes, start, end) => eventsOf(isOfCaller ? [] : itemsIn(bytes, start, end)) }),
  // Both limits are based on the leader's default heartbeat interval of 100 ms.
  silenceMaxUs: 2_000_000,
  heartbeatIntervalUsMin: 20_000,
};

const REQUEST_PREFIX = 'GET /raft/stream/';
const KEEPALIVE_CHUNK = '1\r\n\0\r\n';

/** Whether the segment is a member's request for a `message` or `msgapp` stream. */
function isStreamRequest(bytes: Uint8Array, start: number, end: number): boolean {
  if (!startsWith(bytes, start, end, REQUEST_PREFIX)) return false;
  const nameAt = start + REQUEST_PREFIX.length;
  return /^m(essage|sgapp)\//.test(textAt(bytes, nameAt, Math.min(end, nameAt + 'message/'.length)));
}

/**
 * Whether a response segment belongs to a Raft stream. A keepalive is a single zero byte, which any chunked response
 * could contain. So a keepalive is accepted as evidence only if the segment holds nothing else.
 */
function hasStreamItems(bytes: Uint8Array, start: number, end: number): boolean {
  const hasKeepaliveLength = end - start === KEEPALIVE_CHUNK.length;
  return itemsIn(bytes, start, end).some((item) => item.end - start > INTEGER_BYTES || hasKeepaliveLength);
}

const eventsOf = (items: readonly Item[]): StreamEvents => ({
  changes: items.flatMap(({ entries }) => repeated('log entry', entries)),
  hasHeartbeat: items.some(({ isHeartbeat }) => isHeartbeat),
  isMonitoring: !items.some(({ isOfLeader }) => isOfLeader),
});

/**
 * Parses the items in a segment that starts with an HTTP chunk. etcd flushes only complete items, so most chunks begin
 * at an item boundary.
 */
function itemsIn(bytes: Uint8Array, start: number, end: number): Item[] {
  const items: Item[] = [];
  for (let at = start; at < end;) {
    const [line, size = ''] = CHUNK_SIZE_LINE.exec(textAt(bytes, at, Math.min(end, at + CHUNK_SIZE_LINE_BYTES))) ?? [];
    if (line === undefined) break;
    const chunkEnd = at + line.length + Number.parseInt(size, 16);
    const capturedEnd = Math.min(end, chunkEnd);
    for (
      let item = itemAt(bytes, at + line.length, capturedEnd);
      item !== null;
      item = itemAt(bytes, item.end, capturedEnd)
    )
      items.push(item);
    at = chunkEnd + '\r\n'.length;
  }
  return items;
}

function itemAt(bytes: Uint8Array, at: number, end: number): Item | null {
  if (at >= end) return null;
  if (bytes[at] === ENTRIES) return entriesAt(bytes, at + 1, end);
  if (bytes[at] === APPEND) return messageAt(bytes, at + 1, end);
  const isKeepAlive = bytes[at] === 0 && at + 1 === end;
  return isKeepAlive ? { end, entries: 0, isOfLeader: false, isHeartbeat: false } : messageAt(bytes, at, end);
}

const integerAt = (bytes: Uint8Array, at: number, end: number): number | null =>
  at + INTEGER_BYTES <= end && startsWith(bytes, at, end, ZEROS) ? u32(bytes, at + ZEROS.length) : null;

/** Parses a list of log entries: a count, that many length-prefixed entries, and the commit index. */
function entriesAt(bytes: Uint8Array, start: number, end: number): Item | null {
  const entries = integerAt(bytes, start, end);
  if (entries === null || entries > ENTRIES_MAX) return null;
  let at = start + INTEGER_BYTES;
  for (let index = 0; index < entries && at < end; index += 1) at += INTEGER_BYTES + (integerAt(bytes, at, end) ?? end);
  return { end: at + INTEGER_BYTES, entries, isOfLeader: true, isHeartbeat: false };
}

/** Parses a length-prefixed Raft message. */
function messageAt(bytes: Uint8Array, start: number, end: number): Item | null {
  const length = integerAt(bytes, start, end);
  const at = start + INTEGER_BYTES;
  if (length === null || at + 4 > end || bytes[at] !== TYPE_TAG || bytes[at + 2] !== RECIPIENT_TAG) return null;
  const type = bytes[at + 1];
  // The leader's heartbeats have a recipient. Heartbeats without a recipient are keepalives, which every member sends.
  const isOfLeader = type === MSG_APP || (type === MSG_HEARTBEAT && bytes[at + 3] !== 0);
  const hasContext = startsWith(bytes, at + length - CONTEXT_BYTES, end, CONTEXT);
  return {
    end: at + length,
    entries: Number(type === MSG_APP),
    isOfLeader,
    isHeartbeat: isOfLeader && type === MSG_HEARTBEAT && !hasContext,
  };
}
