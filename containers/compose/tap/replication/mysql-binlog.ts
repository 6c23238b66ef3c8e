/**
 * MySQL and MariaDB replication. After a dump command, the source sends one binlog event per packet: a zero byte, then
 * a timestamp (4 bytes), the event type, a server id (4) and the event's length (4). Pure.
 */
import { FrameReader } from '../decoders/frames.ts';
import { headerAt, u24At, u32At } from '../decoders/mysql.ts';
import { repeated, type ReplicationStream, type StreamReader } from './replication-stream.ts';

const PACKET_HEADER_BYTES = 4;
/**
 * Offset of the 16-bit flags in COM_BINLOG_DUMP and COM_BINLOG_DUMP_GTID, by command code. Only low bits are in use, so
 * the high byte of a real dump command's flags is zero.
 */
const DUMP_FLAGS_AT: Readonly<Record<number, number>> = { 0x12: 5, 0x1e: 1 };
const DUMP_COMMAND_BYTES_MIN = 11;
/** The possible offsets of an event in its packet's payload: 1 normally, and 3 with semi-synchronous replication. */
const EVENT_OFFSETS = [1, 3];
const EVENT_HEADER_BYTES = 19;
const [TYPE_AT, LENGTH_AT] = [4, 9];
/** The events that begin a transaction: MySQL's GTID, anonymous GTID and tagged GTID, and MariaDB's GTID. */
const TRANSACTION_EVENTS = new Set([33, 34, 42, 162]);
const HEARTBEAT_EVENTS = new Set([27, 41]);

export const mysqlBinlog: ReplicationStream = {
  protocol: 'mysql',
  matches(isOfCaller, bytes, start, end) {
    const length = u24At(bytes, start);
    const payloadAt = start + PACKET_HEADER_BYTES;
    if (!isOfCaller) return eventTypeOf({ bytes, start: payloadAt, end, length }) !== null;
    const isOneCommand = bytes[start + 3] === 0 && payloadAt + length === end && length >= DUMP_COMMAND_BYTES_MIN;
    const flagsAt = DUMP_FLAGS_AT[bytes[payloadAt] ?? 0];
    return isOneCommand && flagsAt !== undefined && bytes[payloadAt + flagsAt + 1] === 0;
  },
  reader,
};

function reader(): StreamReader {
  const packets = new FrameReader({ headerAt, bufferedBytes: () => EVENT_HEADER_BYTES + 3, hasAmbiguousHeaders: true });
  return {
    read(isOfCaller, bytes, start, end, length = end - start) {
      if (isOfCaller) return {};
      const types = packets.read(bytes, start, end, length).flatMap((packet) => eventTypeOf(packet) ?? []);
      return {
        changes: repeated('transaction', types.filter((type) => TRANSACTION_EVENTS.has(type)).length),
        hasHeartbeat: types.some((type) => HEARTBEAT_EVENTS.has(type)),
      };
    },
    miss: () => packets.miss(),
  };
}

/**
 * Returns the type of the binlog event in a packet, or null if the packet holds none. An event is recognized by a
 * length field that agrees with the packet's length.
 */
function eventTypeOf({
  bytes,
  start,
  end,
  length,
}: {
  bytes: Uint8Array;
  start: number;
  end: number;
  length: number;
}): number | null {
  if (bytes[start] !== 0) return null;
  const offset = EVENT_OFFSETS.find(
    (at) =>
      start + at + EVENT_HEADER_BYTES <= end &&
      length > EVENT_HEADER_BYTES &&
      u32At(bytes, start + at + LENGTH_AT) === length - at,
  );
  return offset === undefined ? null : (bytes[start + offset + TYPE_AT] ?? 0);
}
