import { expect, test } from 'vitest';
import { MACHINE } from '../../shared/protocol/tap.ts';
import { LoopbackTraffic } from './loopback-core.ts';
import { ACK, Packet, SYN, UDP } from './packet.ts';
import { packetBytes, type Segment } from './packets.testing.ts';
import type { SocketRow } from './socket-table.ts';

const HEAD = 'headnode-id';
const DATA = 'datanode-id';
const OWNERS: Record<number, string> = { 1: HEAD, 2: HEAD, 3: DATA };

const row = (port: number, peerPort: number, inode: number): SocketRow => ({
  address: '127.0.0.1',
  port,
  peer: '127.0.0.1',
  peerPort,
  state: peerPort === 0 ? '0A' : '01',
  inode,
});

function watched(tcp: SocketRow[], udp: SocketRow[] = []) {
  const traffic = new LoopbackTraffic();
  const packet = new Packet();
  const look = (rows: SocketRow[]) => traffic.setSockets({ tcp: rows, udp }, (inode) => OWNERS[inode] ?? null);
  traffic.watch([HEAD, DATA]);
  look(tcp);
  let atMs = 1_000;
  const send = (from: number, to: number, rest: Partial<Segment>, tookMs = 1) => {
    atMs += tookMs;
    const bytes = packetBytes({ peer: '127.0.0.1', localPort: from, peerPort: to, isOutgoing: true, ...rest });
    packet.read(bytes, 0, bytes.length, true, false);
    packet.atUs = atMs * 1_000;
    traffic.add(packet, 1);
  };
  const flows = () =>
    traffic.take(atMs * 1_000).flatMap(({ container, flows: all }) => all.map((flow) => ({ container, ...flow })));
  return { send, flows, look };
}

test('a connection that predates the capture is attributed to the containers that own its sockets', () => {
  const { send, flows } = watched([row(5000, 0, 1), row(5000, 40_000, 2), row(40_000, 5000, 3)]);
  send(40_000, 5000, { text: 'alive' });
  send(5000, 40_000, { text: 'ok' }, 7);
  expect(flows()).toMatchObject([
    {
      container: HEAD,
      direction: 'in',
      peer: DATA,
      port: 5000,
      open: 1,
      requests: 1,
      requestBytes: 5,
      responseBytes: 2,
    },
  ]);
});

test("a caller's last packets are attributed to it even after its socket is gone", () => {
  const listening = row(5000, 0, 1);
  const { send, flows, look } = watched([listening, row(5000, 40_000, 2), row(40_000, 5000, 3)]);
  send(40_000, 5000, { flags: SYN });
  send(5000, 40_000, { flags: SYN | ACK });
  look([listening]);
  send(40_000, 5000, { text: 'bye' });
  expect(flows()).toMatchObject([{ peer: DATA, opened: 1, requests: 1 }]);
});

test('all host processes are one peer, as callers and as callees', () => {
  const { send, flows } = watched([row(5000, 0, 1), row(5432, 0, 99), row(41_000, 5432, 3)]);
  send(50_000, 5000, { text: 'curl' });
  send(41_000, 5432, { text: 'SELECT' });
  expect(flows()).toMatchObject([
    { container: HEAD, direction: 'in', peer: MACHINE, port: 5000 },
    { container: DATA, direction: 'out', peer: MACHINE, port: 5432 },
  ]);
});

test('datagrams are attributed by bound port, and traffic within a container is ignored', () => {
  const bound = [row(6000, 0, 1), row(45_000, 0, 3)];
  const { send, flows } = watched([row(5000, 0, 1), row(42_000, 5000, 2)], bound);
  send(45_000, 6000, { transport: UDP, text: 'hello' });
  send(42_000, 5000, { text: 'to myself' });
  expect(flows()).toMatchObject([{ container: HEAD, transport: 'udp', direction: 'in', peer: DATA, port: 6000 }]);
});
