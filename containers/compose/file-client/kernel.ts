/** What Node lacks: change events that are read synchronously and report their overflow, and other processes' open files. */
import fs from 'node:fs';
import type koffiModule from 'koffi';

/** IN_MODIFY, IN_ATTRIB, IN_CLOSE_WRITE, IN_MOVED_FROM, IN_MOVED_TO, IN_CREATE and IN_DELETE; IN_ONLYDIR and IN_DONT_FOLLOW. */
const EVENTS = 0x3ce | 0x300_0000;
const [IN_NONBLOCK, IN_Q_OVERFLOW, EVENT_BYTES] = [0x800, 0x4000, 16];
const [F_GETLK, F_SETLEASE, F_RDLCK, F_WRLCK, F_UNLCK] = [5, 1024, 0, 1, 2];
const [LOCK_SH_NB, EAGAIN, ENOSPC] = [5, 11, 28];

/** Paths are byte strings, because a name need not be UTF-8. */
export const bytesOf = (path: string): Buffer => Buffer.from(path, 'latin1');

export type FolderWatch = {
  /** Covers the folder's own entries. Returns false if it is watched already, under this path. */
  add(folder: string): boolean;
  /** The paths with an event since the last call; null if some were lost. */
  drain(): string[] | null;
  close(): void;
};
export type Kernel = { watch(): FolderWatch; useOf(file: string): 'closed' | 'open' | 'locked' };

export function kernelOf(koffi: typeof koffiModule): Kernel {
  const libc = koffi.load('libc.so.6');
  const declare = (text: string) => libc.func(text) as unknown as (...args: (number | Uint8Array)[]) => number;
  const init = declare('int inotify_init1(int flags)');
  const addWatch = declare('int inotify_add_watch(int fd, const void* path, uint32 mask)');
  const read = declare('long read(int fd, void* bytes, size_t length)');
  const flock = declare('int flock(int fd, int operation)');
  const setLease = declare('int fcntl(int fd, int command, long type)');
  const getLock = declare('int fcntl(int fd, int command, void* lock)');
  // The signal that breaks a lease would otherwise end this process.
  process.on('SIGIO', () => undefined);

  function watch(): FolderWatch {
    const [fd, buffer] = [init(IN_NONBLOCK), Buffer.alloc(65_536)];
    const [folders, ids] = [new Map<number, string>(), new Map<string, number>()];
    if (fd < 0) throw new Error('fs.inotify.max_user_instances is used up');
    let isOpen = true;
    return {
      add(folder) {
        const id = addWatch(fd, bytesOf(`${folder}\0`), EVENTS);
        if (id < 0 && koffi.errno() === ENOSPC) throw new Error('fs.inotify.max_user_watches is used up');
        const isNew = ids.get(folder) !== id || folders.get(id) !== folder;
        folders.set(id, folder);
        ids.set(folder, id);
        return isNew;
      },
      drain() {
        const paths = new Set<string>();
        let isComplete = true;
        for (let length; (length = read(fd, buffer, buffer.length)) > 0;)
          for (let at = 0; at < length; at += EVENT_BYTES + buffer.readUInt32LE(at + 12)) {
            const folder = folders.get(buffer.readInt32LE(at));
            const padded = buffer.toString('latin1', at + EVENT_BYTES, at + EVENT_BYTES + buffer.readUInt32LE(at + 12));
            if (buffer.readUInt32LE(at + 4) & IN_Q_OVERFLOW) isComplete = false;
            else if (folder !== undefined && padded !== '') paths.add(`${folder}/${padded.split('\0', 1).join()}`);
          }
        return isComplete ? [...paths] : null;
      },
      close() {
        if (isOpen) fs.closeSync(fd);
        isOpen = false;
      },
    };
  }

  /** A read lease is refused while any process has the file open for writing. */
  function useOf(file: string): ReturnType<Kernel['useOf']> {
    const fd = fs.openSync(bytesOf(file), fs.constants.O_RDONLY | fs.constants.O_NOFOLLOW);
    try {
      if (setLease(fd, F_SETLEASE, F_RDLCK) === 0 || koffi.errno() !== EAGAIN) return 'closed';
      const lock = Buffer.alloc(32);
      lock.writeInt16LE(F_WRLCK);
      getLock(fd, F_GETLK, lock);
      return lock.readInt16LE() !== F_UNLCK || flock(fd, LOCK_SH_NB) < 0 ? 'locked' : 'open';
    } finally {
      fs.closeSync(fd);
    }
  }

  return { watch, useOf };
}
