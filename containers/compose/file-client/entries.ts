/** Reads and writes what a volume has at one path. */
import fs from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { PROGRAM_FOLDERS } from '../../shared/protocol/file-client.ts';
import type { Contents } from './contents.ts';
import { bytesOf } from './kernel.ts';

/** `content` is a file's digest, or a link's target. A database's rows are tracked apart. */
export type Entry = {
  kind: 'file' | 'database' | 'link' | 'folder';
  content: string;
  stats: Pick<fs.Stats, 'size' | 'mode' | 'uid' | 'gid' | 'mtimeMs'>;
};

/** Each saved state reads a changed file whole. A larger one is known by its size and time, and is not restored. */
const FILE_BYTES_MAX = 64 * 1_048_576;
const SQLITE_HEADER = 'SQLite format 3\0';
const COMPANIONS = ['-wal', '-shm', '-journal'];

export const statOf = (path: string): fs.Stats | undefined => {
  try {
    return fs.lstatSync(bytesOf(path), { throwIfNoEntry: false });
  } catch {
    // A file has taken the place of one of its folders.
    return undefined;
  }
};

/** Empty if it is no folder. */
export function pathsIn(folder: string): string[] {
  try {
    return fs.readdirSync(bytesOf(folder), 'latin1').map((name) => `${folder}/${name}`);
  } catch {
    return [];
  }
}

export const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/'));

/** What is no data of the application: its programs, its logs, and what SQLite keeps beside a database. */
export const isLeftOut = (path: string): boolean =>
  PROGRAM_FOLDERS.includes(path.slice(path.lastIndexOf('/') + 1)) ||
  ['.log', '.pid', ...COMPANIONS].some((ending) => path.endsWith(ending));

export function isDatabase(path: string): boolean {
  const [fd, header] = [fs.openSync(bytesOf(path), 'r'), Buffer.alloc(SQLITE_HEADER.length)];
  try {
    return (fs.readSync(fd, header), header.toString('latin1') === SQLITE_HEADER);
  } finally {
    fs.closeSync(fd);
  }
}

export const isSameEntry = (a: Entry | undefined, b: Entry | undefined): boolean =>
  a?.kind === b?.kind && a?.content === b?.content;

/** Undefined for a socket, a pipe or a device. */
export function readEntry(path: string, found: fs.Stats, contents: Contents, isSqlite: boolean): Entry | undefined {
  const { size, mode, uid, gid, mtimeMs } = found;
  const stats = { size, mode, uid, gid, mtimeMs };
  if (found.isDirectory()) return { kind: 'folder', content: '', stats };
  if (found.isSymbolicLink()) return { kind: 'link', content: fs.readlinkSync(bytesOf(path), 'latin1'), stats };
  if (!found.isFile()) return undefined;
  if (isSqlite) return { kind: 'database', content: 'SQLite', stats: { ...stats, size: 0 } };
  const content = size > FILE_BYTES_MAX ? `${size} ${mtimeMs}` : contents.add(fs.readFileSync(bytesOf(path)));
  return { kind: 'file', content, stats };
}

export function removeEntry(path: string, { kind }: Entry): void {
  for (const ending of ['', ...(kind === 'database' ? COMPANIONS : [])])
    fs.rmSync(bytesOf(path + ending), { recursive: true, force: true });
}

function createDatabase(file: Buffer): void {
  using db = new DatabaseSync(file);
  db.exec('PRAGMA user_version = 0');
}

/** A file is overwritten in place, because it may be a mount point. One whose content was not kept stays as it is. */
export function writeEntry(path: string, { kind, content, stats }: Entry, contents: Contents): void {
  const [file, bytes] = [bytesOf(path), kind === 'file' ? contents.get(content) : Buffer.alloc(0)];
  if (bytes === null) return;
  if (kind === 'folder') fs.mkdirSync(file, { recursive: true });
  else if (kind === 'link') fs.symlinkSync(bytesOf(content), file);
  else if (kind === 'file') fs.writeFileSync(file, bytes);
  else createDatabase(file);
  fs.lchownSync(file, stats.uid, stats.gid);
  if (kind !== 'link') fs.chmodSync(file, stats.mode & 0o7777);
  fs.lutimesSync(file, stats.mtimeMs / 1_000, stats.mtimeMs / 1_000);
}
