/** Finds out which programs of this machine are connected to a published port. Only for Linux. */
import { readdirSync, readlinkSync } from 'node:fs';
import { readSockets } from '#containers/compose/tap/proc-net.ts';
import { processIds, readProcess } from './command-processes.ts';

export type HostClient = { name: string; isInContainer: boolean };

function linkOf(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}

/** The inodes of the sockets that are connected to this port of this machine, and that a process still holds. */
export const socketsTo = (port: number): number[] =>
  readSockets().tcp.flatMap(({ address, peer, peerPort, inode }) =>
    peerPort === port && inode > 0 && (peer === address || peer.startsWith('127.')) ? inode : [],
  );

/** Empty if the process has ended, or is another user's. */
export function socketsOf(pid: number): number[] {
  try {
    const links = readdirSync(`/proc/${pid}/fd`).map((descriptor) => linkOf(`/proc/${pid}/fd/${descriptor}`));
    return links.flatMap((link) => (link.startsWith('socket:[') ? Number(link.slice(8, -1)) : []));
  } catch {
    return [];
  }
}

/** Null if the socket is another user's, or has been closed. */
export function ownerOf(inode: number): HostClient | null {
  const pid = processIds().find((processId) => socketsOf(processId).includes(inode));
  if (pid === undefined) return null;
  return {
    name: `${readProcess(pid, 'comm').replaceAll(/[^ -~]/g, '')} (process ${pid})`,
    isInContainer: linkOf(`/proc/${pid}/ns/pid`) !== linkOf('/proc/self/ns/pid'),
  };
}
