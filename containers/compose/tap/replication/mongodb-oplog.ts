/**
 * Decodes MongoDB replication. A secondary reads its source's oplog on a dedicated connection. It uses an exhaust
 * cursor, so the source keeps sending batches after a single `getMore`. Pure.
 */
import { textAt } from '../decoders/decoder.ts';
import { FrameReader } from '../decoders/frames.ts';
import {
  decompressed,
  fieldsOf,
  headerAt,
  i32,
  MESSAGE,
  MORE_TO_COME,
  type Message,
} from '../decoders/mongodb-wire.ts';
import { repeated, type ReplicationStream, type StreamReader } from './replication-stream.ts';

/** Number of leading bytes of a message that are read to recognize it as oplog traffic. */
const SIGNATURE_BYTES = 2_048;
/** Number of leading bytes of a batch that are read to count its oplog entries. */
const BATCH_BYTES = 60_000;
/** Only replica set members request this metadata. Applications that read the oplog do not. */
const MEMBER_METADATA = '$oplogQueryData';
/** Two BSON fields of every oplog entry: its timestamp and its wall clock time. */
const ENTRY_FIELDS = ['\x11ts\0', '\x09wall\0'];

export const mongodbOplog: ReplicationStream = {
  protocol: 'mongodb',
  matches(isOfCaller, bytes, start, end) {
    const header = headerAt(bytes, start, end);
    if (header === null || header === 'incomplete') return false;
    const message = decompressed({ ...header, bytes, start: start + header.headerBytes, end }, SIGNATURE_BYTES);
    const text = textAt(message.bytes, message.start, Math.min(message.end, message.start + SIGNATURE_BYTES));
    if (isOfCaller) return text.includes(MEMBER_METADATA) && text.includes('oplog.rs');
    const isExhaust = (i32(message.bytes, message.start) & MORE_TO_COME) !== 0 && text.includes('nextBatch');
    return isExhaust && (text.includes(MEMBER_METADATA) || ENTRY_FIELDS.every((field) => text.includes(field)));
  },
  reader,
  // An idle source sends an empty batch every 5 s.
  silenceMaxUs: 15_000_000,
};

function reader(): StreamReader {
  const messages = new FrameReader({ headerAt, bufferedBytes: () => BATCH_BYTES });
  return {
    read(isOfCaller, bytes, start, end, length = end - start) {
      if (isOfCaller) return {};
      const batches = messages.read(bytes, start, end, length).map((message) => decompressed(message, BATCH_BYTES));
      return { changes: batches.flatMap((batch) => repeated('oplog entry', entriesIn(batch))) };
    },
    miss: () => messages.miss(),
  };
}

/** Counts the elements of `cursor.firstBatch` or `cursor.nextBatch`, as far as they were captured. */
function entriesIn(message: Message): number {
  const cursor = message.opcode === MESSAGE ? [...fieldsOf(message)].find(({ name }) => name === 'cursor') : undefined;
  const batch = cursor && [...fieldsOf(message, cursor.at)].find(({ name }) => name.endsWith('Batch'));
  return batch === undefined ? 0 : [...fieldsOf(message, batch.at)].length;
}
