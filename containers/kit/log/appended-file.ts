/**
 * A file that grows by small writes, each of them synced. Zeros are written ahead of its end: a sync of bytes that replace
 * others stores no new length and no new blocks, and takes half the time. Closing cuts the zeros off; a crash leaves them.
 */
import * as fs from 'node:fs';
import { promisify } from 'node:util';
import type { DiskFile } from '../ports.ts';

/** Writes this small are copied to the page cache faster than the thread pool is called; only the sync waits for the disk. */
const SMALL_BYTES = 64 * 1024;
const AHEAD_BYTES_MAX = 256 * 1024;

// Descriptors instead of FileHandle: this is the path of every acknowledged write.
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
        const rest = [bytes, at, bytes.length - at, end] as const;
        const written = isSmall
          ? fs.writeSync(descriptor, ...rest)
          : (await writeFile(descriptor, ...rest)).bytesWritten;
        at += written;
        end += written;
      }
      // Large writes would only reach the disk twice.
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

/** At most doubles the file, so that a small one stays small. Returns how many there was space for. */
function writeZeros(descriptor: number, end: number): number {
  const length = Math.min(end, AHEAD_BYTES_MAX);
  try {
    return fs.writeSync(descriptor, new Uint8Array(length), 0, length, end);
  } catch {
    return 0; // The next write finds out whether there is space for itself.
  }
}
