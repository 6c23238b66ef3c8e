/** Implements the `Disk` interface with the real file system. */
import { createReadStream } from 'node:fs';
import { mkdir, open, readdir, readFile, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { writeAtomic } from '../../../shared/atomic-write.ts';
import { syncFolder } from '../../../shared/platform.ts';
import type { Disk } from '../ports.ts';
import { openForAppend } from './appended-file.ts';

const PIECE_BYTES = 256 * 1024;

export const nodeDisk: Disk = {
  list: (folder) => readdir(folder),
  makeFolder: async (folder) => {
    await mkdir(folder, { recursive: true });
  },
  read: (path) => readFile(path),
  readRange: (path, offset, length) =>
    buffer(createReadStream(path, { start: offset, end: offset + length - 1, highWaterMark: length })),
  openForAppend,
  async writeWhole(path, parts) {
    await writeAtomic(path, async (handle) => {
      for (const piece of batched(parts)) await handle.writeFile(piece);
      await handle.sync();
    });
    await syncFolder(dirname(path));
  },
  async truncate(path, length) {
    const handle = await open(path, 'r+');
    try {
      await handle.truncate(length);
      await handle.sync();
    } finally {
      await handle.close();
    }
  },
  remove: (path) => rm(path),
  syncFolder,
};

/** Batches small parts, to save system calls. */
function* batched(parts: Iterable<Uint8Array>): Generator<Uint8Array> {
  let waiting: Uint8Array[] = [];
  let bytes = 0;
  for (const part of parts) {
    waiting.push(part);
    bytes += part.length;
    if (bytes < PIECE_BYTES) continue;
    yield Buffer.concat(waiting, bytes);
    waiting = [];
    bytes = 0;
  }
  if (bytes > 0) yield Buffer.concat(waiting, bytes);
}
