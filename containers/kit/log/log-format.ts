/**
 * How entries lie in a segment: length (4 bytes), CRC-32 of the payload (4 bytes), payload; numbers
 * big endian. An empty entry does not exist: a tail of zeros, as an open segment has it, is none.
 * The highest bit of the length marks the first of the entries that were written and synced together.
 */
import { crc32 } from 'node:zlib';

export const ENTRY_HEADER_BYTES = 8;
export const ENTRY_BYTES_MAX = 16 * 1024 * 1024;
const FIRST_OF_WRITE = 0x80;
const LENGTH_BITS = 0x7fff_ffff;
/** Longest entry for which a damaged region is searched byte by byte. */
const SEARCHED_BYTES_MAX = 512 * 1024;

export function encodedBytes(entries: readonly Uint8Array[]): number {
  let total = 0;
  for (const entry of entries) total += ENTRY_HEADER_BYTES + entry.length;
  return total;
}

/** Writes entries into `target` at `offset`; returns the offset behind them. */
export function encodeEntries(entries: readonly Uint8Array[], target: Buffer, offset: number): number {
  let at = offset;
  for (const entry of entries) {
    target.writeUInt32BE(entry.length, at);
    target.writeUInt32BE(crc32(entry), at + 4);
    target.set(entry, at + ENTRY_HEADER_BYTES);
    at += ENTRY_HEADER_BYTES + entry.length;
  }
  return at;
}

/** To be called with the encoded entries of one write. */
export function markWrite(bytes: Buffer): void {
  bytes[0] = (bytes[0] ?? 0) | FIRST_OF_WRITE;
}

/** The entry at `offset`, or null where there is no whole and sound one. */
export function readEntry(bytes: Buffer, offset: number, bytesMax = ENTRY_BYTES_MAX): Uint8Array | null {
  const start = offset + ENTRY_HEADER_BYTES;
  if (start > bytes.length) return null;
  const length = bytes.readUInt32BE(offset) & LENGTH_BITS;
  if (length === 0 || length > bytesMax || start + length > bytes.length) return null;
  const entry = bytes.subarray(start, start + length);
  return crc32(entry) === bytes.readUInt32BE(offset + 4) ? entry : null;
}

export type Scan = { entries: number; soundBytes: number };

/** Reads entries from the start of a segment up to its end or the first damage. */
export function scanEntries(bytes: Buffer, visit?: (entry: Uint8Array, position: number) => void): Scan {
  let entries = 0;
  let offset = 0;
  for (;;) {
    const entry = readEntry(bytes, offset);
    if (entry === null) return { entries, soundBytes: offset };
    visit?.(entry, entries);
    entries += 1;
    offset += ENTRY_HEADER_BYTES + entry.length;
  }
}

/**
 * Entries of data version 1 have no mark of where a write begins. A segment that begins with zeros is not such a one: a
 * crash lost the beginning of its first write.
 */
export function isUnmarked(segment: Uint8Array): boolean {
  const length = segment.subarray(0, 4);
  return length.some((byte) => byte !== 0) && ((length[0] ?? 0) & FIRST_OF_WRITE) === 0;
}

/**
 * Whether a later write lies somewhere behind `offset`. Then the damage there is no torn tail (a write cut short by a
 * crash, of which the disk may have stored the end and not the beginning) but the loss of something that had been
 * acknowledged: a write begins when the one before it is synced. Without marks every entry counts as a write.
 */
export function hasWriteBehind(bytes: Buffer, offset: number): boolean {
  const isMarked = !isUnmarked(bytes);
  for (let at = offset + 1; at + ENTRY_HEADER_BYTES < bytes.length; at += 1) {
    const isFirst = !isMarked || ((bytes[at] ?? 0) & FIRST_OF_WRITE) !== 0;
    if (isFirst && readEntry(bytes, at, SEARCHED_BYTES_MAX) !== null) return true;
  }
  return false;
}
