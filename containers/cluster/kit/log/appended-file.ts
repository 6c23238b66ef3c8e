/**
 * An append-only file for small synced writes. Space is preallocated by writing zeros ahead. An append then changes
 * neither the file's length nor its block allocation, which halves the sync time. Closing the file removes the unused
 * zeros, but a crash leaves them.
 */
import * as fs from 'node:fs';
import { promisify } from 'node:util';
import type { DiskFile } from '../ports.ts';

/** Up to this size, a synchronous write to the page cache is faster than a call to the thread pool. */
const SMALL_BYTES = 64 * 1024;
/** Maximum number of bytes preallocated at a time. */
const AHEAD_BYTES_MAX = 256 * 1024;

// Raw descriptors instead of FileHandle: this is the hot path of every acknowledged write.
const openFile = promisify(fs.open);
const writeFile = promisify(fs.write);
const syncFile = promisify(fs.fdatasync);
const truncateFile = promisify(fs.ftruncate);
const closeFile = promisify(fs.close);

export async function openForAppend(path: string): Promise<DiskFile> {
  const descriptor = await openFile(path, fs.constants.O_WRONLY | fs.constants.O_CREAT);
  let end = fs.fstatSync(descriptor).size;
  let zerosEnd = end;
  return {
    async write(bytes) {
      const isSmall = bytes.length <= SMALL_BYTES;
      for (let at = 0; at < bytes.length;) {
        const writeArguments = [bytes, at, bytes.length - at, end] as const;
        const written = isSmall
          ? fs.writeSync(descriptor, ...writeArguments)
          : (await writeFile(descriptor, ...writeArguments)).bytesWritten;
        at += written;
        end += written;
      }
      // Preallocate only after small writes. For large ones, it would just write the same space twice.
      if (isSmall && end > zerosEnd) zerosEnd = end + writeZeros(descriptor, end);
    },
    sync: () => syncFile(descriptor),
    async close() {
      try {
        if (zerosEnd > end) await truncateFile(descriptor, end);
      } finally {
        await closeFile(descriptor);
      }
    },
  };
}

/**
 * Appends zeros at `end` and returns how many were written. The file at most doubles in size, so that small files stay
 * small.
 */
function writeZeros(descriptor: number, end: number): number {
  const length = Math.min(end, AHEAD_BYTES_MAX);
  try {
    return fs.writeSync(descriptor, new Uint8Array(length), 0, length, end);
  } catch {
    return 0; // Best effort: if the disk is full, the next write reports it.
  }
}
