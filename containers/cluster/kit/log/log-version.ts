/**
 * Tracks the data format version of a log in a file named `version` in the log's folder. Logs older than version 3 have
 * no such file. The versions are listed in docs/data-formats.md.
 */
import { copyFile, link, mkdir, readdir, readFile, rename, rm } from 'node:fs/promises';
import { retryWhileLocked } from '../../../shared/platform.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import { nodeDisk } from './disk.ts';
import { openLog, type DurableLog, type DurableLogOptions } from './durable-log.ts';
import { isUnmarked } from './log-format.ts';
import { listIndexes, readWhole } from './log-snapshots.ts';

const LOG_VERSION = 3;
const VERSION_FILE = 'version';

/**
 * Opens a log on the real disk. Throws `format-unknown`, without modifying it, for a log of a later release. A version
 * 1 log is first backed up to `<folder>.version-1`.
 */
export async function openStoredLog(options: DurableLogOptions): Promise<DurableLog> {
  const { folder } = options;
  const names = await readdir(folder).catch((): string[] => []);
  const version = names.includes(VERSION_FILE) ? await readVersion(folder) : null;
  if (version !== LOG_VERSION) {
    if (version === null && (await isOfVersion1(folder, names))) await backUp(folder, names);
    await mkdir(folder, { recursive: true });
    await nodeDisk.writeWhole(`${folder}/${VERSION_FILE}`, [Buffer.from(`${LOG_VERSION}\n`)]);
  }
  return openLog(options);
}

async function readVersion(folder: string): Promise<number> {
  const text = (await readFile(`${folder}/${VERSION_FILE}`, 'utf8')).trim();
  const version = /^\d{1,9}$/.test(text) ? Number(text) : Number.NaN;
  if (version <= LOG_VERSION) return version;
  throw new OrreryError('format-unknown', { what: folder, version: text.slice(0, 20), newest: LOG_VERSION });
}

async function isOfVersion1(folder: string, names: readonly string[]): Promise<boolean> {
  for (const first of listIndexes(names, '.log'))
    if (isUnmarked(await nodeDisk.readRange(`${folder}/${first}.log`, 0, 4))) return true;
  for (const index of listIndexes(names, '.snapshot'))
    if (await readWhole(nodeDisk, `${folder}/${index}.snapshot`, () => undefined)) return true;
  return false;
}

/**
 * Backs up the log atomically. The last segment is copied, because it can still change; the other files are
 * hard-linked.
 */
async function backUp(folder: string, names: readonly string[]): Promise<void> {
  const [copy, unfinished] = [`${folder}.version-1`, `${folder}.version-1.new`];
  const last = `${listIndexes(names, '.log').at(-1)}.log`;
  await rm(unfinished, { recursive: true, force: true });
  await mkdir(unfinished);
  for (const name of names) {
    const [from, to] = [`${folder}/${name}`, `${unfinished}/${name}`];
    if (name === last) await copyFile(from, to);
    // Fall back to copying on file systems without hard links.
    else await link(from, to).catch(() => copyFile(from, to));
  }
  await rm(copy, { recursive: true, force: true });
  await retryWhileLocked(() => rename(unfinished, copy));
}
