/** Classifies the free space for a log, so that it is compacted and writes are rejected before the disk fills up. */
import { statfs } from 'node:fs/promises';

/** Free space that is kept for metadata changes, writes in flight and deletes. */
const FREE_BYTES_MIN = 16 * 1024 * 1024;

/** Free space level: `short` is an early warning that triggers compaction; `low` is worse, and new data is rejected. */
export type DiskSpace = 'ok' | 'short' | 'low';

/**
 * Classifies the free space in `folder`. There must always be room for one snapshot of `snapshotBytes`, because
 * compaction has to write a snapshot before it can free anything.
 */
export async function spaceIn(folder: string, snapshotBytes: number): Promise<DiskSpace> {
  const { bavail, bsize } = await statfs(folder);
  const neededBytes = FREE_BYTES_MIN + snapshotBytes;
  const freeBytes = bavail * bsize;
  return freeBytes < neededBytes ? 'low' : freeBytes < 2 * neededBytes ? 'short' : 'ok';
}
