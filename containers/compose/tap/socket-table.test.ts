import { expect, test } from 'vitest';
import { ACK, FIN } from './packet.ts';
import { Wire } from './packets.testing.ts';
import { SocketWatch } from './socket-watch.ts';
import { ownPorts, socketRows, socketTable } from './socket-table.ts';

const HEAD = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n';
const rows = (...lines: string[]) =>
  `${HEAD}${lines.map((line, index) => `   ${index}: ${line} 00000000:00000000`).join('\n')}\n`;

test('reports listeners, and open connections with their direction', () => {
  const tcp = rows(
    '00000000:1F90 00000000:0000 0A',
    '0100007F:0CEA 00000000:0000 0A',
    '0B00007F:8D31 00000000:0000 0A',
    '0200000A:1F90 0300000A:9C40 01',
    '0200000A:1F90 0300000A:9C41 01',
    '0200000A:1F90 0300000A:9C42 06',
    '0200000A:C350 0900000A:1538 01',
    '0100007F:C351 0100007F:1F90 01',
  );
  const tcp6 = rows('0000000000000000FFFF00000200000A:1F90 0000000000000000FFFF00000400000A:9C40 01');
  const udp = rows('00000000:2328 00000000:0000 07', '0B00007F:9999 00000000:0000 07');
  expect(socketTable({ tcp: [tcp, tcp6].flatMap(socketRows), udp: socketRows(udp) })).toEqual({
    listeners: [
      { transport: 'tcp', port: 8080 },
      { transport: 'tcp', port: 3306 },
      { transport: 'udp', port: 9000 },
    ],
    connections: [
      { direction: 'in', peer: '10.0.0.3', port: 8080 },
      { direction: 'in', peer: '10.0.0.3', port: 8080 },
      { direction: 'out', peer: '10.0.0.9', port: 5432 },
      { direction: 'in', peer: '10.0.0.4', port: 8080 },
    ],
  });
});

test('reports ports that are bound only to loopback', () => {
  const tcp = rows(
    '00000000:1F90 00000000:0000 0A',
    '0100007F:1F90 00000000:0000 0A',
    '0100007F:1388 00000000:0000 0A',
    '0B00007F:8D31 00000000:0000 0A',
  );
  const tcp6 = rows('00000000000000000000000001000000:1388 00000000000000000000000000000000:0000 0A');
  expect(ownPorts({ tcp: [tcp, tcp6].flatMap(socketRows) })).toEqual([5000]);
});

test('the table is read again only if sockets changed, and not for connections that came and went', () => {
  const [wire, watch] = [new Wire(), new SocketWatch()];
  wire.traffic.sockets = watch;
  const ends = { peer: '10.0.0.2', peerPort: 40_000, localPort: 80 };
  const close = () => [true, false].map((isOutgoing) => wire.send({ ...ends, flags: FIN | ACK, isOutgoing }));
  expect([watch.isDue('1', 0), watch.isDue('1', 1_000), watch.isDue('2', 2_000)]).toEqual([true, false, true]);
  wire.open(ends);
  close();
  expect(watch.isDue('2', 3_000)).toBe(false);
  wire.open(ends);
  expect(watch.isDue('2', 4_000)).toBe(true);
  close();
  expect([watch.isDue('2', 5_000), watch.isDue('2', 6_000), watch.isDue('2', 65_000)]).toEqual([true, false, true]);
  watch.noteScanCost(100);
  expect([watch.isDue('3', 66_000), watch.isDue('3', 70_000)]).toEqual([false, true]);
});
