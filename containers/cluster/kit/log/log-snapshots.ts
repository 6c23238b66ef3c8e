/**
 * Snapshot files of the durable log. The state is stored in parts, so it can be written and read incrementally. Each
 * part is its length (4 bytes, big-endian), its CRC-32 (4) and its bytes. The trailer is four zero bytes and the number
 * of parts (4).
 */
import { crc32 } from 'node:zlib';
import type { Disk } from '../ports.ts';

const HEADER_BYTES = 8;
const READ_BYTES = 1024 * 1024;
/**
 * Maximum size of a snapshot part; a larger length is treated as corruption. The largest real part is the one with the
 * master's task batches.
 */
const PART_BYTES_MAX = 256 * 1024 * 1024;

export function snapshotPath(folder: string, index: number): string {
  return `${folder}/${index}.snapshot`;
}

/** Encodes parts as a snapshot file, piece by piece. A part must not be empty. */
export function* encodeSnapshot(parts: Iterable<Uint8Array>): Generator<Uint8Array> {
  let count = 0;
  for (const part of parts) {
    yield pairOf(part.length, crc32(part));
    yield part;
    count += 1;
  }
  yield pairOf(0, count);
}

function pairOf(first: number, second: number): Buffer {
  const bytes = Buffer.allocUnsafe(HEADER_BYTES);
  bytes.writeUInt32BE(first, 0);
  bytes.writeUInt32BE(second, 4);
  return bytes;
}

/**
 * Layout of a snapshot file. Data format version 1 stores the state as one `whole` block, and later versions store it
 * in `parts` (docs/data-formats.md).
 */
export type SnapshotLayout = 'whole' | 'parts';
export type VisitPart = (part: Uint8Array, layout: SnapshotLayout) => void;

/** Calls `visit` with each part of a snapshot, in order. Stops and returns false at the first damage. */
export async function readSnapshot(disk: Disk, path: string, visit: VisitPart): Promise<boolean> {
  return (await readParts(disk, path, visit)) || (await readWhole(disk, path, visit));
}

async function readParts(disk: Disk, path: string, visit: VisitPart): Promise<boolean> {
  const file = new SequentialReader(disk, path);
  for (let count = 0; ; count += 1) {
    const header = await file.next(HEADER_BYTES);
    if (header.length < HEADER_BYTES) return false;
    const [length, checksumOrCount] = [header.readUInt32BE(0), header.readUInt32BE(4)];
    // The trailer holds the number of parts in place of a checksum.
    if (length === 0) return checksumOrCount === count;
    if (length > PART_BYTES_MAX) return false;
    const part = await file.next(length);
    if (part.length < length || crc32(part) !== checksumOrCount) return false;
    visit(part, 'parts');
  }
}

/** Reads a version 1 snapshot: a CRC-32 (4 bytes, big-endian), then the whole state. Returns false if invalid. */
export async function readWhole(disk: Disk, path: string, visit: VisitPart): Promise<boolean> {
  const bytes = await disk.read(path);
  const file = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const part = bytes.subarray(4);
  if (part.length === 0 || file.readUInt32BE(0) !== crc32(part)) return false;
  visit(part, 'whole');
  return true;
}

/** Reads a file from its start, a piece at a time. */
class SequentialReader {
  readonly #disk: Disk;
  readonly #path: string;
  #offset = 0;
  #buffer: Buffer = Buffer.alloc(0);

  constructor(disk: Disk, path: string) {
    this.#disk = disk;
    this.#path = path;
  }

  /** The next `length` bytes; fewer only at the end of the file. */
  async next(length: number): Promise<Buffer> {
    const pieces = [this.#buffer];
    for (let missing = length - this.#buffer.length; missing > 0;) {
      // Read in fixed pieces, so that a corrupt length cannot cause a huge allocation.
      const piece = await this.#disk.readRange(this.#path, this.#offset, READ_BYTES);
      if (piece.length === 0) break;
      pieces.push(Buffer.from(piece.buffer, piece.byteOffset, piece.byteLength));
      this.#offset += piece.length;
      missing -= piece.length;
    }
    const buffer = pieces.length === 1 ? this.#buffer : Buffer.concat(pieces);
    this.#buffer = buffer.subarray(length);
    return buffer.subarray(0, length);
  }
}

/** Index of the newest intact snapshot; null if there are none, `damaged` if none of them is intact. */
export async function findSnapshot(disk: Disk, folder: string): Promise<number | null | 'damaged'> {
  const indexes = listIndexes(await disk.list(folder), '.snapshot').reverse();
  for (const index of indexes) {
    if (await readSnapshot(disk, snapshotPath(folder, index), () => undefined)) return index;
  }
  return indexes.length === 0 ? null : 'damaged';
}

/** The numbers in file names like `12.log`, ascending. */
export function listIndexes(names: readonly string[], ending: string): number[] {
  return names
    .filter((name) => name.endsWith(ending) && /^\d+$/.test(name.slice(0, -ending.length)))
    .map((name) => Number(name.slice(0, -ending.length)))
    .sort((a, b) => a - b);
}
