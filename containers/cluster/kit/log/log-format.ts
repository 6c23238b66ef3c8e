/**
 * The format of log segments. Each entry is its length (4 bytes), the payload's CRC-32 (4 bytes) and the payload;
 * numbers are big-endian. Entries are never empty, so the preallocated zeros at the end of a segment do not parse as
 * entries. The highest bit of the length marks the first entry of each write (one group commit).
 */
import { crc32 } from 'node:zlib';

export const ENTRY_HEADER_BYTES = 8;
export const ENTRY_BYTES_MAX = 16 * 1024 * 1024;
const FIRST_OF_WRITE = 0x80;
const LENGTH_BITS = 0x7fff_ffff;
/** Size limit for entries in the byte-by-byte search for intact data after a damaged entry. */
const SEARCHED_BYTES_MAX = 512 * 1024;

export function encodedBytes(entries: readonly Uint8Array[]): number {
  let total = 0;
  for (const entry of entries) total += ENTRY_HEADER_BYTES + entry.length;
  return total;
}

/** Writes entries into `target` at `offset`; returns the end offset. */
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

/** Marks the first of the encoded entries as the start of a write. */
export function markWrite(bytes: Buffer): void {
  bytes[0] = (bytes[0] ?? 0) | FIRST_OF_WRITE;
}

/** The entry at `offset`, or null if it is incomplete or fails its checksum. */
export function readEntry(bytes: Buffer, offset: number, bytesMax = ENTRY_BYTES_MAX): Uint8Array | null {
  const start = offset + ENTRY_HEADER_BYTES;
  if (start > bytes.length) return null;
  const length = bytes.readUInt32BE(offset) & LENGTH_BITS;
  if (length === 0 || length > bytesMax || start + length > bytes.length) return null;
  const entry = bytes.subarray(start, start + length);
  return crc32(entry) === bytes.readUInt32BE(offset + 4) ? entry : null;
}

export type Scan = { entries: number; validBytes: number };

/** Reads entries from the start of a segment up to its end or the first damage. */
export function scanEntries(bytes: Buffer, visit?: (entry: Uint8Array, position: number) => void): Scan {
  let entries = 0;
  let offset = 0;
  for (;;) {
    const entry = readEntry(bytes, offset);
    if (entry === null) return { entries, validBytes: offset };
    visit?.(entry, entries);
    entries += 1;
    offset += ENTRY_HEADER_BYTES + entry.length;
  }
}

/**
 * Whether a segment has format version 1, which does not mark the start of each write. False for a segment that starts
 * with zeros, because that only means that a crash lost the beginning of its first write.
 */
export function isUnmarked(segment: Uint8Array): boolean {
  const length = segment.subarray(0, 4);
  return length.some((byte) => byte !== 0) && ((length[0] ?? 0) & FIRST_OF_WRITE) === 0;
}

/**
 * Whether an intact write starts after the damage at `offset`. A write starts only after the previous one is synced, so
 * a later write proves that the damaged data was acknowledged. Without a later write, the damage is a torn last write.
 * Intact entries alone prove nothing, because the end of a torn write may reach the disk without its beginning. In a
 * version 1 segment, every entry counts as a write.
 */
export function hasLaterWrite(bytes: Buffer, offset: number): boolean {
  const isMarked = !isUnmarked(bytes);
  const startsWrite = (at: number, bytesMax: number): boolean =>
    (!isMarked || ((bytes[at] ?? 0) & FIRST_OF_WRITE) !== 0) && readEntry(bytes, at, bytesMax) !== null;
  // First follow the length fields from entry to entry. This finds entries of any size, as long as only a payload is
  // damaged.
  for (let at = offset; at + ENTRY_HEADER_BYTES < bytes.length;) {
    at += ENTRY_HEADER_BYTES + (bytes.readUInt32BE(at) & LENGTH_BITS);
    if (startsWrite(at, ENTRY_BYTES_MAX)) return true;
  }
  // A length may be damaged too, so also try every byte offset.
  for (let at = offset + 1; at + ENTRY_HEADER_BYTES < bytes.length; at += 1)
    if (startsWrite(at, SEARCHED_BYTES_MAX)) return true;
  return false;
}
