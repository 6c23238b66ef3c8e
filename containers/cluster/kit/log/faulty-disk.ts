/** Wraps a disk so that injected faults apply to it: a slow disk delays syncs, and a full disk fails writes. */
import type { FaultShim } from '../fault-shim.ts';
import type { Clock, Disk, DiskFile } from '../ports.ts';

export function faultyDisk(disk: Disk, shim: FaultShim, clock: Clock): Disk {
  const slowly = async (work: () => Promise<void>): Promise<void> => {
    const delayMs = shim.syncDelayMs();
    // One extra millisecond, because a timer may fire that much early.
    if (delayMs > 0) await new Promise<void>((resolve) => clock.after(delayMs + 1, resolve));
    return work();
  };
  const unlessFull = <T>(work: () => Promise<T>): Promise<T> =>
    shim.isDiskFull() ? Promise.reject(noSpace()) : work();
  const faultyFile = (file: DiskFile): DiskFile => ({
    ...file,
    write: (bytes) => unlessFull(() => file.write(bytes)),
    // Skip the wrapper when no delay is injected. This is a hot path: every acknowledged write needs a sync.
    sync: () => (shim.syncDelayMs() === 0 ? file.sync() : slowly(() => file.sync())),
  });
  return {
    ...disk,
    openForAppend: async (path) => faultyFile(await disk.openForAppend(path)),
    writeWhole: (path, parts) => unlessFull(() => slowly(() => disk.writeWhole(path, parts))),
    truncate: (path, length) => slowly(() => disk.truncate(path, length)),
    syncFolder: (folder) => slowly(() => disk.syncFolder(folder)),
  };
}

/** Creates the error that a full disk produces. */
const noSpace = (): Error => Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
