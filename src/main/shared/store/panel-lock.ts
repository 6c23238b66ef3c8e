/**
 * Allows one panel per data folder, using an exclusive SQLite lock that the operating system releases when the process
 * dies.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import Database from 'better-sqlite3';
import { messageOf, OrreryError } from '#protocol/errors.ts';

/** Keeps the lock handles referenced, because garbage-collecting a handle would release its lock. */
const held = new Set<Database.Database>();

/**
 * Acquires the lock and returns a release function. Throws `panel-running` with the holder's process id, or
 * `home-unwritable` (for example if an earlier panel ran as root).
 */
export function takePanelLock(file: string, pid: number): () => void {
  let db: Database.Database | undefined;
  try {
    db = new Database(file, { timeout: 0 });
    db.exec('BEGIN EXCLUSIVE');
    writeFileSync(pidFile(file), String(pid), { mode: 0o600 });
  } catch (error) {
    db?.close();
    if (error instanceof Database.SqliteError && error.code.startsWith('SQLITE_BUSY'))
      throw new OrreryError('panel-running', { pid: holderOf(file) }, { cause: error });
    throw new OrreryError('home-unwritable', { reason: messageOf(error) }, { cause: error });
  }
  const lock = db;
  held.add(lock);
  return () => {
    held.delete(lock);
    lock.close();
  };
}

const pidFile = (file: string) => `${file}.pid`;

function holderOf(file: string): string {
  try {
    return readFileSync(pidFile(file), 'utf8').trim();
  } catch {
    return 'unknown';
  }
}
