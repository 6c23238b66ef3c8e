/** The MongoDB wire format: a header of four integers, then a BSON document, which may be compressed. Pure. */
import { inflateSync, zstdDecompressSync } from 'node:zlib';
import { textAt } from './decoder.ts';
import type { Framed } from './frames.ts';
import { decompressSnappy } from './snappy.ts';

export const HEADER_BYTES = 16;
const MESSAGE_BYTES_MAX = 2 ** 26;
/** The opcodes OP_MSG, OP_COMPRESSED and OP_QUERY (the legacy handshake). */
export const MESSAGE = 2_013;
export const COMPRESSED = 2_012;
export const QUERY = 2_004;
/** All accepted opcodes; 1 is OP_REPLY. */
const OPCODES = new Set([MESSAGE, COMPRESSED, QUERY, 1]);
/** The OP_MSG flag moreToCome. In a request, it means that no response is expected. */
export const MORE_TO_COME = 0x2;
/** All valid OP_MSG flags: checksumPresent, moreToCome and exhaustAllowed. */
export const FLAGS = 0x1_0003;
/** Offset of the BSON document in an OP_MSG body, after the flags and the section kind byte. */
export const DOCUMENT_AT = 5;
/** An OP_COMPRESSED body starts with the original opcode, the uncompressed length and the compressor's id. */
const COMPRESSION_HEADER_BYTES = 9;
const [SNAPPY, ZLIB, ZSTD] = [1, 2, 3];
/** Maximum uncompressed size of a zlib or zstd message. Longer ones stay compressed, to bound the CPU cost. */
const INFLATED_BYTES_MAX = 65_536;

export type Header = { headerBytes: number; length: number; id: number; responseTo: number; opcode: number };
export type Message = Framed<Header>;
/** A BSON field, with the offset and the size of its value. */
type Field = { type: number; name: string; at: number; size: number };

export function headerAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' {
  if (at + HEADER_BYTES > end) return 'incomplete';
  const length = i32(bytes, at) - HEADER_BYTES;
  const opcode = i32(bytes, at + 12);
  if (!OPCODES.has(opcode) || length < DOCUMENT_AT || length > MESSAGE_BYTES_MAX) return null;
  return { headerBytes: HEADER_BYTES, length, id: i32(bytes, at + 4), responseTo: i32(bytes, at + 8), opcode };
}

/**
 * Decompresses an OP_COMPRESSED message, or at least its first `bytesMax` bytes. Any other message, or one that cannot
 * be decompressed, is returned unchanged.
 */
export function decompressed(message: Message, bytesMax: number): Message {
  const { opcode, bytes, start, end } = message;
  if (opcode !== COMPRESSED || end - start <= COMPRESSION_HEADER_BYTES) return message;
  const length = i32(bytes, start + 4);
  const compressor = bytes[start + 8];
  const input = bytes.subarray(start + COMPRESSION_HEADER_BYTES, end);
  const isAffordable = end - start === message.length && length <= INFLATED_BYTES_MAX;
  // Decompress zlib and zstd only if the message is complete and small. Snappy needs no such limit, because its decoder
  // stops after `bytesMax` bytes.
  if (compressor !== SNAPPY && !isAffordable) return message;
  const body = compressor === SNAPPY ? decompressSnappy(input, bytesMax) : inflate(compressor, input);
  return body === null
    ? message
    : { ...message, opcode: i32(bytes, start), length, bytes: body, start: 0, end: body.length };
}

function inflate(compressor: number | undefined, input: Uint8Array): Uint8Array | null {
  try {
    const options = { maxOutputLength: INFLATED_BYTES_MAX };
    if (compressor === ZLIB) return inflateSync(input, options);
    return compressor === ZSTD ? zstdDecompressSync(input, options) : null;
  } catch {
    return null;
  }
}

export const STRING = 2;
/** Value sizes in bytes of the fixed-size BSON types. */
const SIZES: Readonly<Record<number, number>> = { 1: 8, 7: 12, 8: 1, 9: 8, 10: 0, 16: 4, 17: 8, 18: 8, 19: 16 };
/** For each length-prefixed BSON type, the number of bytes to add to the stated length to get the value's full size. */
const EXTRA: Readonly<Record<number, number>> = { [STRING]: 4, 3: 0, 4: 0, 5: 5 };

/** The fields of a document, as far as it was captured. The value of the last one may be incomplete. */
export function* fieldsOf(
  { bytes, start, end }: Message,
  documentAt = start + DOCUMENT_AT,
): Generator<Field, undefined> {
  for (let at = documentAt + 4; at < end;) {
    const type = bytes[at] ?? 0;
    const nameEnd = bytes.indexOf(0, at + 1);
    if (type === 0 || nameEnd === -1 || nameEnd >= end) return;
    const valueAt = nameEnd + 1;
    const extra = EXTRA[type];
    const size = extra === undefined ? SIZES[type] : i32(bytes, valueAt) + extra;
    if (size === undefined || size < 0 || valueAt + Math.min(size, 4) > end) return;
    yield { type, name: textAt(bytes, at + 1, nameEnd), at: valueAt, size };
    at = valueAt + size;
  }
}

export const i32 = (bytes: Uint8Array, at: number): number =>
  (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8) | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24);
