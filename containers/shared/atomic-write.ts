/**
 * Replaces a file atomically by renaming a temporary file. Readers see either the old or the new content, even after a
 * crash.
 */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { open, rename, rm, type FileHandle } from 'node:fs/promises';
import { retryWhileLocked, retryWhileLockedSync } from './platform.ts';

let writes = 0;

/**
 * Replaces `file` atomically. `write` fills the temporary file, and must sync it if the content has to survive a power
 * failure. Each call uses its own temporary file, so concurrent writers do not mix their content.
 */
export async function writeAtomic(
  file: string,
  write: (temporary: FileHandle) => Promise<void>,
  mode?: number,
): Promise<void> {
  const temporary = `${file}.${process.pid}-${(writes += 1)}.tmp`;
  try {
    const handle = await open(temporary, 'w', mode);
    try {
      await write(handle);
    } finally {
      await handle.close();
    }
    await retryWhileLocked(() => rename(temporary, file));
  } catch (error) {
    // Remove the partial file to free its disk space.
    await rm(temporary, { force: true }).catch(() => undefined);
    throw error;
  }
}

/**
 * Synchronous version of `writeAtomic`, for small files with a single writer. Syncs the content to disk. A temporary
 * file left by a crash is overwritten by the next write.
 */
export function writeAtomicSync(file: string, content: string, mode: number): void {
  const temporary = `${file}.new`;
  writeFileSync(temporary, content, { mode, flush: true });
  try {
    retryWhileLockedSync(() => renameSync(temporary, file));
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}
