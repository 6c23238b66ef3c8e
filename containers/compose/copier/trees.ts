/**
 * Measures and copies file trees as `cp -a` does, which the image lacks. Paths are buffers, because a name need not be
 * UTF-8. Sockets, pipes and devices are left out: they hold no data, and may lead to the host.
 */
import fs, { type BigIntStats } from 'node:fs';
import type { CopyTimes } from '../../shared/protocol/copier.ts';

const CHUNK_BYTES = 64 * 1024;
const ZEROS = Buffer.alloc(CHUNK_BYTES);
const SLASH = Buffer.from('/');

export type CopyOptions = {
  /** Lets every user write what every user may read, as Docker Desktop's file sharing does. */
  isShared: boolean;
  /** The copy of each inode that has several names. */
  links: Map<string, Buffer>;
};

const statOf = (file: Buffer): BigIntStats | undefined => fs.lstatSync(file, { bigint: true, throwIfNoEntry: false });
const namesIn = (folder: Buffer): Buffer[] => fs.readdirSync(folder, { encoding: 'buffer' });
const join = (folder: Buffer, name: Buffer): Buffer => Buffer.concat([folder, SLASH, name]);
const isSparse = ({ blocks, size }: BigIntStats): boolean => size - blocks * 512n >= CHUNK_BYTES;
const inodeOf = ({ dev, ino }: BigIntStats): string => `${dev}/${ino}`;
/** It names a process of the original, and would make the copy's server believe that it is running already. */
const isPidFile = (file: Buffer, stats: BigIntStats): boolean => stats.isFile() && file.toString().endsWith('.pid');

/** The disk space that a copy takes. The tree may change meanwhile. */
export function measureTree(file: Buffer, seen = new Set<string>()): number {
  const stats = statOf(file);
  if (stats === undefined || seen.has(inodeOf(stats))) return 0;
  if (stats.isFile() && stats.nlink > 1n) seen.add(inodeOf(stats));
  const bytes = Number(stats.blocks) * 512;
  if (!stats.isDirectory()) return bytes;
  try {
    return namesIn(file).reduce((sum, name) => sum + measureTree(join(file, name), seen), bytes);
  } catch (error) {
    if (statOf(file) === undefined) return 0;
    throw error;
  }
}

export function copyTree(from: Buffer, to: Buffer, options: CopyOptions): void {
  const stats = statOf(from);
  if (stats === undefined || isPidFile(from, stats)) return;
  if (stats.isDirectory()) {
    if (statOf(to) === undefined) fs.mkdirSync(to);
    for (const name of namesIn(from)) copyTree(join(from, name), join(to, name), options);
  } else if (stats.isSymbolicLink()) fs.symlinkSync(fs.readlinkSync(from, 'buffer'), to);
  else if (stats.isFile()) {
    const first = stats.nlink > 1n ? options.links.get(inodeOf(stats)) : undefined;
    if (first !== undefined) return fs.linkSync(first, to);
    if (stats.nlink > 1n) options.links.set(inodeOf(stats), to);
    if (isSparse(stats)) copySparse(from, to, Number(stats.size));
    else copyFile(from, to);
  } else return;
  copyAttributes(stats, to, options.isShared && !from.toString().endsWith('.cnf'));
}

/** MySQL ignores a `.cnf` file that every user can write, so those are never `isShared`. */
function copyAttributes(stats: BigIntStats, to: Buffer, isShared: boolean): void {
  const mode = Number(stats.mode) & 0o7777;
  // A change of owner clears the setuid bit, so it comes first.
  fs.lchownSync(to, Number(stats.uid), Number(stats.gid));
  if (!stats.isSymbolicLink()) fs.chmodSync(to, isShared && stats.uid === 0n && mode & 0o4 ? mode | 0o22 : mode);
  fs.lutimesSync(to, Number(stats.atimeNs / 1_000n) / 1e6, Number(stats.mtimeNs / 1_000n) / 1e6);
}

/** Without `COPYFILE_EXCL` Node truncates even a new file, and ext4 then flushes it when it is closed. That doubles the time. */
function copyFile(from: Buffer, to: Buffer): void {
  const { COPYFILE_EXCL, COPYFILE_FICLONE } = fs.constants;
  fs.copyFileSync(from, to, COPYFILE_FICLONE | (statOf(to) === undefined ? COPYFILE_EXCL : 0));
}

function copySparse(from: Buffer, to: Buffer, size: number): void {
  const [input, output, chunk] = [fs.openSync(from, 'r'), fs.openSync(to, 'w'), Buffer.alloc(CHUNK_BYTES)];
  try {
    for (let at = 0, read; (read = fs.readSync(input, chunk, 0, CHUNK_BYTES, at)) > 0; at += read) {
      if (chunk.compare(ZEROS, 0, read, 0, read) === 0) continue;
      for (let done = 0; done < read;) done += fs.writeSync(output, chunk, done, read - done, at + done);
    }
    fs.ftruncateSync(output, size);
  } finally {
    fs.closeSync(input);
    fs.closeSync(output);
  }
}

/**
 * Applies to an earlier copy what was edited, added or deleted in its source after `sinceMs`, and yields those paths.
 * What the copy's containers wrote stays, unless the source has a newer file of that name.
 */
export function* syncTree(from: Buffer, to: Buffer, options: CopyOptions & CopyTimes): Generator<Buffer> {
  const [source, target] = [statOf(from), statOf(to)];
  if (source === undefined) return;
  const isChanged = source.ctimeMs >= options.sinceMs;
  if (source.isDirectory() && target?.isDirectory()) {
    const names = namesIn(from);
    for (const name of names) yield* syncTree(join(from, name), join(to, name), options);
    for (const name of isChanged ? namesIn(to) : []) {
      const isCopied = (statOf(join(to, name))?.ctimeMs ?? Infinity) <= options.copiedAtMs;
      if (!isCopied || statOf(join(from, name)) !== undefined) continue;
      fs.rmSync(join(to, name), { recursive: true, force: true });
      yield join(from, name);
    }
  } else if (isChanged) {
    // A file is overwritten in place, because it may be a mount point.
    if (!(source.isFile() && target?.isFile())) fs.rmSync(to, { recursive: true, force: true });
    copyTree(from, to, options);
    yield from;
  }
}
