/**
 * Binary encoding of a record write (a put or delete). The primary encodes it once. The same bytes then go into every
 * replica's log and snapshot, and into the frames for replication, catch-up and listing.
 *
 * Layout, big-endian, by byte offset: 0 format, 1 flags, 2 shard, 4 epoch, 8 seq, 16 committed, 24 version, 32 atMs, 40
 * checksum; then the byte lengths of the value (44), key (48), content type (50) and opId (52). The key, content type,
 * opId and value follow from offset 60.
 */
import { OrreryError } from '../../shared/protocol/errors.ts';

/**
 * The fields of a put or delete. They are immutable once the primary has assigned the write its position in the log.
 */
export type WriteFields = {
  shard: number;
  /**
   * The shard's epoch (the version of its replica set) when the primary sequenced this write. `epoch` and `seq`
   * together identify the entry.
   */
  epoch: number;
  /** Position in the shard's log, from 1, without gaps. */
  seq: number;
  /** The shard's commit index when this write was prepared. It limits how much is replayed after a restart. */
  committed: number;
  key: string;
  /** Grows by one with every write of the key, deletes included. */
  version: number;
  isDelete: boolean;
  /** True if the key had no record before this write, or only a deleted one. */
  isCreation: boolean;
  contentType: string;
  /** Idempotency key; empty if the client gave none. */
  opId: string;
  /** Time of the write on the primary's wall clock. */
  atMs: number;
  /** CRC-32C of the value. */
  checksum: number;
  value: Uint8Array;
};

export type WriteEntry = Readonly<WriteFields> & {
  readonly kind: 'write';
  readonly bytes: Uint8Array;
  readonly valueBytes: number;
};

const HEAD_BYTES = 60;
const FORMAT = 1;
const FLAG_DELETE = 1;
const FLAG_CREATION = 2;

const encoder = new TextEncoder();

/**
 * Size of a slab, a buffer shared by many small records. A separate allocation would cost more than the rest of a
 * record's handling. Slabs are small, because one live record keeps its whole slab in memory.
 */
const SLAB_BYTES = 8 * 1024;
const IN_SLAB_BYTES_MAX = SLAB_BYTES / 4;
type Memory = { bytes: Buffer; view: DataView; at: number };
let slab: Memory = { ...memoryOf(0), at: 0 };

function memoryOf(length: number): Memory {
  const bytes = Buffer.from(new ArrayBuffer(length));
  return { bytes, view: new DataView(bytes.buffer), at: 0 };
}

/** Whether a write is stored in a slab shared with other writes. */
export function sharesMemory({ bytes }: WriteEntry): boolean {
  return bytes.length <= IN_SLAB_BYTES_MAX;
}

/**
 * Allocates `length` bytes, which start at offset `at` of the returned memory. Small sizes come from the current slab,
 * whose own `at` is its first free byte.
 */
function allocate(length: number): Memory {
  if (length > IN_SLAB_BYTES_MAX) return memoryOf(length);
  if (slab.at + length > slab.bytes.length) slab = memoryOf(SLAB_BYTES);
  const allocation = { ...slab };
  slab.at += length;
  return allocation;
}

/**
 * A write backed by its encoded bytes; rarely used fields are decoded on demand. Create one with `encodeWrite` or
 * `decodeWrite`.
 */
export class StoredWrite implements WriteEntry {
  readonly kind = 'write';
  readonly shard: number;
  readonly epoch: number;
  readonly seq: number;
  readonly committed: number;
  readonly version: number;
  readonly isDelete: boolean;
  readonly isCreation: boolean;
  readonly key: string;
  readonly opId: string;
  readonly valueBytes: number;
  readonly bytes: Buffer;

  /**
   * Wraps the `length` bytes at offset `at`, without copying them. Throws `bad-request` if they are not a valid write.
   */
  constructor({ bytes: all, view, at }: Memory, length: number) {
    if (length < HEAD_BYTES || all[at] !== FORMAT) throw invalidWrite();
    const keyAt = at + HEAD_BYTES;
    const contentTypeAt = keyAt + view.getUint16(at + 48);
    const opIdAt = contentTypeAt + view.getUint16(at + 50);
    const valueAt = opIdAt + view.getUint16(at + 52);
    this.valueBytes = view.getUint32(at + 44);
    if (valueAt + this.valueBytes !== at + length) throw invalidWrite();
    const flags = view.getUint8(at + 1);
    this.shard = view.getUint16(at + 2);
    this.epoch = view.getUint32(at + 4);
    this.seq = view.getFloat64(at + 8);
    this.committed = view.getFloat64(at + 16);
    this.version = view.getFloat64(at + 24);
    this.isDelete = (flags & FLAG_DELETE) !== 0;
    this.isCreation = (flags & FLAG_CREATION) !== 0;
    this.key = all.toString('utf8', keyAt, contentTypeAt);
    this.opId = all.toString('utf8', opIdAt, valueAt);
    this.bytes = Buffer.from(all.buffer, at, length);
  }

  get atMs(): number {
    return this.bytes.readDoubleBE(32);
  }

  get checksum(): number {
    return this.bytes.readUInt32BE(40);
  }

  get contentType(): string {
    const at = HEAD_BYTES + this.bytes.readUInt16BE(48);
    return this.bytes.toString('utf8', at, at + this.bytes.readUInt16BE(50));
  }

  get value(): Uint8Array {
    return this.bytes.subarray(this.bytes.length - this.valueBytes);
  }
}

/** Encodes a write into the bytes that are stored and sent from here on. The value is copied. */
export function encodeWrite(fields: WriteFields): WriteEntry {
  const keyBytes = textBytes(fields.key);
  const contentTypeBytes = textBytes(fields.contentType);
  const opIdBytes = textBytes(fields.opId);
  const valueAt = HEAD_BYTES + keyBytes + contentTypeBytes + opIdBytes;
  const length = valueAt + fields.value.length;
  const memory = allocate(length);
  const { bytes, view, at } = memory;
  view.setUint8(at, FORMAT);
  view.setUint8(at + 1, (fields.isDelete ? FLAG_DELETE : 0) | (fields.isCreation ? FLAG_CREATION : 0));
  view.setUint16(at + 2, fields.shard);
  view.setUint32(at + 4, fields.epoch);
  view.setFloat64(at + 8, fields.seq);
  view.setFloat64(at + 16, fields.committed);
  view.setFloat64(at + 24, fields.version);
  view.setFloat64(at + 32, fields.atMs);
  view.setUint32(at + 40, fields.checksum);
  view.setUint32(at + 44, fields.value.length);
  view.setUint16(at + 48, keyBytes);
  view.setUint16(at + 50, contentTypeBytes);
  view.setUint16(at + 52, opIdBytes);
  writeText(bytes, at + HEAD_BYTES, fields.key);
  writeText(bytes, at + HEAD_BYTES + keyBytes, fields.contentType);
  writeText(bytes, at + HEAD_BYTES + keyBytes + contentTypeBytes, fields.opId);
  bytes.set(fields.value, at + valueAt);
  return new StoredWrite(memory, length);
}

/** Decodes a write from a copy of `bytes`. Throws bad-request if they are not a valid write. */
export function decodeWrite(bytes: Uint8Array): WriteEntry {
  const memory = allocate(bytes.length);
  memory.bytes.set(bytes, memory.at);
  return new StoredWrite(memory, bytes.length);
}

/** UTF-8 length of a string, optimized for short ASCII strings. */
export function textBytes(text: string): number {
  for (let at = 0; at < text.length; at++) if (text.charCodeAt(at) > 0x7f) return encoder.encode(text).length;
  return text.length;
}

/** Writes a short string as UTF-8. The caller must ensure that it fits. */
export function writeText(into: Uint8Array, start: number, text: string): void {
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code > 0x7f) return into.set(encoder.encode(text), start);
    into[start + at] = code;
  }
}

/** Encodes the same write with an empty value, for key-only lists. */
export function bytesWithoutValue(entry: WriteEntry): Uint8Array {
  const bytes = copyOf(entry.bytes.subarray(0, entry.bytes.length - entry.value.length));
  new DataView(bytes.buffer).setUint32(44, 0);
  return bytes;
}

/** Copies bytes into a new buffer. `slice` would not copy if the array is a Buffer. */
export function copyOf(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  return new Uint8Array(bytes);
}

/** Concatenates byte strings, each prefixed with its length (4 bytes, big endian). */
export function pack(parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += 4 + part.length;
  const packed = new Uint8Array(length);
  const view = new DataView(packed.buffer);
  let at = 0;
  for (const part of parts) {
    view.setUint32(at, part.length);
    packed.set(part, at + 4);
    at += 4 + part.length;
  }
  return packed;
}

/** Inverse of `pack`. The parts are views into `packed`. Throws bad-request if the lengths are inconsistent. */
export function unpack(packed: Uint8Array): Uint8Array[] {
  const view = new DataView(packed.buffer, packed.byteOffset, packed.byteLength);
  const parts: Uint8Array[] = [];
  for (let at = 0; at < packed.length;) {
    const length = at + 4 <= packed.length ? view.getUint32(at) : Number.POSITIVE_INFINITY;
    if (at + 4 + length > packed.length) throw invalidWrite();
    parts.push(packed.subarray(at + 4, at + 4 + length));
    at += 4 + length;
  }
  return parts;
}

function invalidWrite(): OrreryError {
  return new OrreryError('bad-request', { reason: 'the record encoding is malformed' });
}
