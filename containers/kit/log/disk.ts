/** The real file system behind the Disk port. */
import { createReadStream } from 'node:fs';
import { mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { buffer } from 'node:stream/consumers';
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
    const temporary = `${path}.tmp`;
    try {
      const handle = await open(temporary, 'w');
      try {
        for (const piece of gathered(parts)) await handle.writeFile(piece);
        await handle.sync();
      } finally {
        await handle.close();
      }
      await rename(temporary, path);
    } catch (error) {
      // Half a file would only keep a full disk full.
      await rm(temporary, { force: true }).catch(() => {});
      throw error;
    }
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

/** Small parts together, so that not each costs a call. */
function* gathered(parts: Iterable<Uint8Array>): Generator<Uint8Array> {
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

async function syncFolder(folder: string): Promise<void> {
  const handle = await open(folder, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
