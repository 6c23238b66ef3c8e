/** Probes whether a disk accepts writes again. */
import { randomBytes } from 'node:crypto';
import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';

/** Size of the test write. It matches the largest single write that the log makes. */
const PROBE_BYTES = 4 * 1024 * 1024;

/** Whether a few megabytes can be written durably to `folder`. Leaves no file behind, even after a crash. */
export async function probeWritable(folder: string): Promise<boolean> {
  const path = join(folder, 'space-trial');
  try {
    const file = await open(path, 'w');
    try {
      await rm(path);
      // Random data, because some file systems store zeros without allocating space.
      await file.writeFile(randomBytes(PROBE_BYTES));
      await file.sync();
    } finally {
      await file.close();
    }
    return true;
  } catch {
    return false;
  }
}
