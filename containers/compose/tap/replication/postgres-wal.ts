/**
 * PostgreSQL streaming replication, physical and logical. After START_REPLICATION, both ends send CopyData messages,
 * whose first byte gives the kind: WAL data or a keepalive from the primary, a status update from the standby. Pure.
 */
import { startsWith } from '../decoders/decoder.ts';
import { FrameReader, u32 } from '../decoders/frames.ts';
import { serverHeaderAt } from '../decoders/postgres.ts';
import { repeated, type ReplicationStream, type StreamReader } from './replication-stream.ts';

const HEADER_BYTES = 5;
/**
 * The first bytes of a status update and of a keepalive, which both have a fixed length. Each prefix is the CopyData
 * header, the kind byte, and the highest byte of a log position (zero).
 */
const STATUS_UPDATE = 'd\0\0\0\x26r\0';
const KEEPALIVE = 'd\0\0\0\x16k\0';
/** The start of a WAL data payload: the kind byte and the highest byte of a log position. */
const WAL_DATA = 'w\0';
/**
 * Offset of the standby's timestamp (in microseconds) in a status update. It follows the kind and three log positions.
 */
const CLOCK_AT = HEADER_BYTES + 25;
/** Minimum gap between two timer-driven status updates: just under 1 s, the shortest `wal_receiver_status_interval`. */
const TIMER_US_MIN = 900_000;

export const postgresWal: ReplicationStream = {
  protocol: 'postgres',
  matches(isOfCaller, bytes, start, end) {
    // Exit early, because this runs for every new connection. A nonzero byte here means a message of 16 MiB or more,
    // which is implausible.
    if (bytes[start + 1] !== 0) return false;
    const hasType = (type: string, content: string): boolean =>
      startsWith(bytes, start, end, type) && startsWith(bytes, start + HEADER_BYTES, end, content);
    if (isOfCaller) return startsWith(bytes, start, end, STATUS_UPDATE) || hasType('Q\0', 'START_REPLICATION');
    return startsWith(bytes, start, end, KEEPALIVE) || hasType('d\0', WAL_DATA);
  },
  reader,
};

function reader(): StreamReader {
  const messages = new FrameReader({
    headerAt: serverHeaderAt,
    bufferedBytes: () => WAL_DATA.length,
    hasAmbiguousHeaders: true,
  });
  /** The timestamp in the standby's latest status update. Null if the primary has sent anything since that update. */
  let lastUpdateUs: number | null = null;
  return {
    read(isOfCaller, bytes, start, end, length = end - start) {
      if (!isOfCaller) {
        lastUpdateUs = null;
        const frames = messages.read(bytes, start, end, length);
        const data = frames.filter(
          (frame) => frame.kind === 'd' && startsWith(frame.bytes, frame.start, frame.end, WAL_DATA),
        );
        return { changes: repeated('WAL data', data.length) };
      }
      if (!startsWith(bytes, start, end, STATUS_UPDATE)) return {};
      // Most status updates only acknowledge data. Count one as a heartbeat only if the connection was idle for at
      // least `TIMER_US_MIN` before it.
      const clockUs = u32(bytes, start + CLOCK_AT) * 2 ** 32 + u32(bytes, start + CLOCK_AT + 4);
      const hasHeartbeat = lastUpdateUs !== null && clockUs - lastUpdateUs >= TIMER_US_MIN;
      lastUpdateUs = clockUs;
      return { hasHeartbeat };
    },
    miss: () => messages.miss(),
  };
}
