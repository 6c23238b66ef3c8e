/**
 * Maps sockets to containers through their processes' file descriptors, because addresses do not distinguish containers
 * on the host network.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

/** Matches a container id in a process's cgroup path, in the form that all container engines use. */
const CONTAINER = /[0-9a-f]{64}/;

export class SocketOwners {
  #processes = new Map<string, string>();
  #byInode = new Map<number, string>();

  /** Finds the processes of these containers. Processes seldom change, so this need not run on every socket scan. */
  findProcesses(containers: ReadonlySet<string>): void {
    this.#processes.clear();
    for (const process of readdirSync('/proc')) {
      if (!/^\d+$/.test(process)) continue;
      const container = CONTAINER.exec(nullIfEnded(() => readFileSync(`/proc/${process}/cgroup`, 'utf8')) ?? '')?.[0];
      if (container !== undefined && containers.has(container)) this.#processes.set(process, container);
    }
  }

  update(): void {
    this.#byInode.clear();
    for (const [process, container] of this.#processes) {
      const folder = `/proc/${process}/fd`;
      for (const file of nullIfEnded(() => readdirSync(folder)) ?? []) {
        const target = nullIfEnded(() => readlinkSync(`${folder}/${file}`)) ?? '';
        if (target.startsWith('socket:[')) this.#byInode.set(Number(target.slice(8, -1)), container);
      }
    }
  }

  ownerOf = (inode: number): string | null => this.#byInode.get(inode) ?? null;
}

function nullIfEnded<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ESRCH') return null;
    throw error;
  }
}
