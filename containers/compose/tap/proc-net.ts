/** Reads the kernel's tables of the tap's network namespace. */
import { existsSync, openSync, readFileSync, readSync } from 'node:fs';
import { socketRows, type SocketRow, type SocketRows } from './socket-table.ts';

export function readSockets(): SocketRows {
  return { tcp: [...rowsOf('tcp'), ...rowsOf('tcp6')], udp: [...rowsOf('udp'), ...rowsOf('udp6')] };
}

/** Reads one socket table from /proc/net. Empty if the table does not exist, for example when IPv6 is disabled. */
function rowsOf(table: string): SocketRow[] {
  try {
    return socketRows(readFileSync(`/proc/net/${table}`, 'utf8'));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}

const buffer = Buffer.allocUnsafeSlow(16_384);

/** Keeps a small table open, because opening it costs more than reading it. Empty if the table does not exist. */
function tableReader(table: string): () => string {
  const file = `/proc/net/${table}`;
  if (!existsSync(file)) return () => '';
  const descriptor = openSync(file, 'r');
  return () => buffer.toString('latin1', 0, readSync(descriptor, buffer, 0, buffer.length, 0));
}

const [sockets4, sockets6, devices] = [tableReader('sockstat'), tableReader('sockstat6'), tableReader('dev')];

/** The namespace's numbers of sockets in use, by protocol. A text that is only meant to be compared. */
export const socketCounts = (): string => `${(sockets4() + sockets6()).match(/inuse \d+/g)?.join()}`;

/** Whether the namespace has a device besides loopback. The device disappears when the observed container stops. */
export const hasNetwork = (): boolean => /^ *(?!lo:)[^\s|]+:/m.test(devices());
