/** Reads listeners and open connections from `/proc/net/{tcp,tcp6,udp,udp6}`. Pure. */
import type { TapDirection, TapListener } from '../../shared/protocol/tap.ts';

/** An established TCP connection. `port` is the server's port. */
type OpenConnection = { direction: TapDirection; peer: string; port: number };
export type SocketTable = { listeners: TapListener[]; connections: OpenConnection[] };

const ESTABLISHED = '01';
const LISTENING = '0A';
/** Address of Docker's embedded DNS server, whose sockets appear in every container and are ignored. */
const DOCKER_DNS = '127.0.0.11';

/** One row of the table. `inode` is 0 once no process owns the socket. */
export type SocketRow = {
  address: string;
  port: number;
  peer: string;
  peerPort: number;
  state: string;
  inode: number;
};

export type SocketRows = { tcp: readonly SocketRow[]; udp: readonly SocketRow[] };

/** Approximate start of the ephemeral port range. */
const EPHEMERAL_PORTS_FROM = 32_768;
/**
 * Guesses from the port numbers whether `port` is the server's end of a connection with `otherPort`. Looking for a
 * listening socket is not enough, because a server that shuts down closes its listening socket before its connections.
 */
export const isServerPort = (port: number, otherPort: number): boolean =>
  port < EPHEMERAL_PORTS_FROM && otherPort >= EPHEMERAL_PORTS_FROM;

export const isEstablished = ({ state }: SocketRow): boolean => state === ESTABLISHED;
export const isListening = ({ state }: SocketRow): boolean => state === LISTENING;

/** Returns the listeners and open connections in the socket rows. Assumes that all sockets belong to one container. */
export function socketTable({ tcp, udp }: SocketRows): SocketTable {
  const portsOf = (rows: readonly SocketRow[]) => rows.flatMap((row) => (row.address === DOCKER_DNS ? [] : [row.port]));
  const served = new Set(portsOf(tcp.filter(isListening)));
  const bound = portsOf(udp.filter(({ peerPort }) => peerPort === 0));
  const open = tcp.filter((row) => isEstablished(row) && !isLoopback(row.peer) && row.peer !== row.address);
  return {
    listeners: [
      ...[...served].map((port) => ({ transport: 'tcp' as const, port })),
      ...bound.map((port) => ({ transport: 'udp' as const, port })),
    ],
    connections: open.map(({ port, peer, peerPort }) =>
      served.has(port) || isServerPort(port, peerPort)
        ? { direction: 'in', peer, port }
        : { direction: 'out', peer, port: peerPort },
    ),
  };
}

export const isReachable = ({ tcp }: Pick<SocketRows, 'tcp'>): boolean =>
  tcp.some((row) => isListening(row) && !isLoopback(row.address));

/** Ports that are bound only to loopback. */
export function ownPorts({ tcp }: Pick<SocketRows, 'tcp'>): number[] {
  const listening = tcp.filter((row) => isListening(row) && row.address !== DOCKER_DNS);
  const reachable = new Set(listening.flatMap(({ address, port }) => (isLoopback(address) ? [] : [port])));
  return [...new Set(listening.map(({ port }) => port))].filter((port) => !reachable.has(port));
}

/** A row, unless its state is TIME_WAIT (06): short connections leave tens of thousands of those, without an owner. */
const ROW = /^ *\d+: (\w+:\w+) (\w+:\w+) (?!06)(\w\w)(?:(?: +\S+){5} +(\d+))?/gm;

export function socketRows(text: string): SocketRow[] {
  return Array.from(text.matchAll(ROW), ([, local = '', remote = '', state = '', inode]) => {
    const [address, port] = parseEndpoint(local);
    const [peer, peerPort] = parseEndpoint(remote);
    return { address, port, peer, peerPort, state, inode: Number(inode) };
  });
}

/** Parses `0100007F:1F90`: the address as 32-bit words in host byte order (little-endian), then the port. */
function parseEndpoint(text: string): [address: string, port: number] {
  const [words = '', port = ''] = text.split(':');
  const bytes = (words.match(/.{8}/g) ?? []).flatMap((word) =>
    [6, 4, 2, 0].map((index) => Number.parseInt(word.slice(index, index + 2), 16)),
  );
  return [addressOf(bytes), Number.parseInt(port, 16)];
}

export function addressOf(bytes: readonly number[]): string {
  if (bytes.length === 4) return bytes.join('.');
  const groups = bytes.flatMap((byte, index) => (index % 2 === 0 ? [byte * 256 + (bytes[index + 1] ?? 0)] : []));
  const isMapped = groups.slice(0, 5).every((group) => group === 0) && groups[5] === 0xffff;
  return isMapped ? bytes.slice(12).join('.') : groups.map((group) => group.toString(16)).join(':');
}

const isLoopback = (address: string): boolean => address.startsWith('127.') || address === '0:0:0:0:0:0:0:1';
