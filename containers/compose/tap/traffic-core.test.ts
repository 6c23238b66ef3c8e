import { expect, test } from 'vitest';
import { quantile } from '../../shared/algorithms/histogram.ts';
import { ACK, FIN, RST, SYN } from './packet.ts';
import { frame2, Wire } from './packets.testing.ts';

const ALICE = { peer: '10.0.0.2', peerPort: 40_000, localPort: 8080 };
const BOB = { peer: '10.0.0.3', peerPort: 40_000, localPort: 8080 };
const GET = 'GET /users/17?full=1 HTTP/1.1\r\nHost: api\r\n\r\n';
const OK = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok';

test('callers are counted separately, and responses are timed', () => {
  const wire = new Wire();
  for (const ends of [ALICE, BOB]) wire.open(ends);
  wire.exchange(ALICE, GET, OK, 5);
  wire.exchange(ALICE, GET, 'HTTP/1.1 503 Busy\r\n\r\n', 5);
  wire.exchange(BOB, 'POST /orders HTTP/1.1\r\n\r\n', 'HTTP/1.1 201 Created\r\n\r\n', 40);
  const [alice, bob] = wire.take();
  expect(alice).toMatchObject({
    direction: 'in',
    peer: '10.0.0.2',
    port: 8080,
    protocol: 'http',
    requests: 2,
    errors: 1,
    opened: 1,
  });
  expect(alice?.requestBytes).toBe(2 * GET.length);
  expect(bob).toMatchObject({ peer: '10.0.0.3', requests: 1, errors: 0 });
  expect(quantile(bob?.latency ?? [], 0.5)).toBeCloseTo(40_000, -3);
  expect(wire.take()).toEqual([]);
});

test("latency runs from a request's last byte to its response's first byte", () => {
  const wire = new Wire();
  wire.open(ALICE);
  wire.send({ ...ALICE, text: 'PUT /file HTTP/1.1\r\n\r\nfirst half' });
  wire.nowMs += 100;
  wire.exchange(ALICE, 'second half', OK, 7);
  wire.nowMs += 50;
  wire.send({ ...ALICE, text: 'rest of the answer', isOutgoing: true });
  const [flow] = wire.take();
  expect(flow).toMatchObject({ requests: 1 });
  expect(quantile(flow?.latency ?? [], 1)).toBeCloseTo(7_000, -3);
});

test('pipelined requests are matched to their responses, however those are coalesced', () => {
  const wire = new Wire();
  const set = '*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n';
  wire.open(ALICE);
  for (let round = 0; round < 20; round += 1) {
    for (let index = 0; index < 4; index += 1) wire.send({ ...ALICE, text: set });
    wire.nowMs += 2;
    wire.send({ ...ALICE, text: '+OK\r\n+OK\r\n', isOutgoing: true });
    wire.send({ ...ALICE, text: '-ERR full\r\n+OK\r\n', isOutgoing: true });
    wire.nowMs += 100;
  }
  wire.send({ ...ALICE, flags: RST });
  const [flow] = wire.take();
  expect(flow).toMatchObject({ requests: 80, errors: 20 });
  expect(quantile(flow?.latency ?? [], 1)).toBeCloseTo(2_000, -3);
});

test('a response that the capture missed does not inflate later latencies', () => {
  const wire = new Wire();
  wire.open(ALICE);
  const ask = '*1\r\n$4\r\nPING\r\n';
  wire.exchange(ALICE, ask, '+PONG\r\n', 1);
  wire.send({ ...ALICE, text: ask });
  wire.nowMs += 500;
  for (let count = 0; count < 5; count += 1) {
    const missed = count === 0 ? { sequence: 1 + 2 * '+PONG\r\n'.length } : {};
    wire.send({ ...ALICE, text: ask });
    wire.nowMs += 1;
    wire.send({ ...ALICE, text: '+PONG\r\n', isOutgoing: true, ...missed });
    wire.nowMs += 500;
  }
  const [flow] = wire.take();
  expect(flow).toMatchObject({ requests: 7 });
  expect(quantile(flow?.latency ?? [], 1)).toBeCloseTo(1_000, -3);
});

test('messages of a WebSocket are counted', () => {
  const wire = new Wire();
  wire.open(ALICE);
  wire.exchange(
    ALICE,
    'GET /chat HTTP/1.1\r\nUpgrade: websocket\r\n\r\n',
    'HTTP/1.1 101 Switching Protocols\r\n\r\n',
    1,
  );
  for (let count = 0; count < 3; count += 1) wire.exchange(ALICE, '\x81\x82mask', '\x81\x02hi', 1);
  expect(wire.take()[0]).toMatchObject({ protocol: 'http', requests: 4, errors: 0 });
});

test('HTTP/2: each request is timed separately, in whatever order the responses arrive', () => {
  const wire = new Wire();
  const ask = (stream: number) => wire.send({ ...ALICE, text: frame2(1, 5, stream, '\x82') });
  const answer = (stream: number, status: string) => {
    wire.send({ ...ALICE, text: frame2(1, 4, stream, status), isOutgoing: true });
    wire.send({ ...ALICE, text: frame2(0, 0, stream, 'found') + frame2(1, 5, stream, '\x40'), isOutgoing: true });
  };
  wire.open(ALICE);
  ask(1);
  ask(3);
  wire.nowMs += 10;
  answer(3, '\x88');
  wire.nowMs += 90;
  answer(1, '\x8e');
  const [flow] = wire.take();
  expect(flow).toMatchObject({ protocol: 'http2', requests: 2, errors: 1 });
  const [quick, slow] = [quantile(flow?.latency ?? [], 0.5), quantile(flow?.latency ?? [], 1)];
  expect([quick, slow]).toEqual([expect.closeTo(10_000, -3), expect.closeTo(100_000, -4)]);
});

test('PostgreSQL: a batch of queries shares one response, even a long one', () => {
  const wire = new Wire();
  const message = (kind: string, content = '') => `${kind}\0\0\0${String.fromCharCode(content.length + 4)}${content}`;
  const batch = (message('B', '\0s\0') + message('E', '\0\0\0\0\0')).repeat(3) + message('S');
  wire.open(ALICE);
  for (let round = 0; round < 5; round += 1) {
    wire.exchange(ALICE, batch, `${message('2')}D\0\0\x09\0a long row`, 2);
    wire.send({ ...ALICE, text: 'of which this is the end', isOutgoing: true });
    wire.nowMs += 100;
  }
  wire.send({ ...ALICE, flags: RST });
  const [flow] = wire.take();
  expect(flow).toMatchObject({ protocol: 'postgres', requests: 15, errors: 0 });
  expect(quantile(flow?.latency ?? [], 1)).toBeCloseTo(2_000, -3);
});

test('a connection that upgrades to TLS is reported as TLS, and a failed login is an error', () => {
  const wire = new Wire();
  const wish = '\0\0\0\x08\x04\xd2\x16\x2f';
  const hello = '\x16\x03\x01\0\x05\x01\0\0\x01\0';
  wire.open(ALICE);
  wire.exchange(ALICE, wish, 'S', 1);
  wire.exchange(ALICE, hello, '\x16\x03\x03\0\0', 1);
  wire.exchange(ALICE, '\x17\x03\x03\0\x05query', '\x17\x03\x03\0\x04rows', 3);
  wire.open(BOB);
  wire.exchange(BOB, '\0\0\0\x10\0\x03\0\0user\0bob\0', 'E\0\0\0\x0bSFATAL\0', 1);
  expect(wire.take()).toMatchObject([
    { protocol: 'tls', requests: 1, errors: 0 },
    { protocol: 'postgres', requests: 0, errors: 1, opened: 1 },
  ]);
});

test('a retransmission is counted once, even when sequence numbers wrap around', () => {
  const wire = new Wire();
  wire.open(ALICE);
  const sequence = 2 ** 32 - 10;
  wire.send({ ...ALICE, text: GET, sequence });
  wire.send({ ...ALICE, text: GET, sequence });
  wire.send({ ...ALICE, text: OK, isOutgoing: true });
  wire.exchange({ ...ALICE }, GET, OK, 1);
  expect(wire.take()[0]).toMatchObject({ requests: 2, requestBytes: 2 * GET.length });
});

test('requests retransmitted together with newer ones are counted once', () => {
  const wire = new Wire();
  const get = (key: string) => `*2\r\n$3\r\nGET\r\n$1\r\n${key}\r\n`;
  const text = get('a') + get('b').repeat(10);
  for (const again of [0, 1, 30, 50]) {
    wire.open(ALICE);
    wire.send({ ...ALICE, text: text.slice(0, 50), sequence: 1 });
    wire.send({ ...ALICE, text: text.slice(again), sequence: 1 + again });
    wire.send({ ...ALICE, text: '$1\r\n1\r\n'.repeat(11), isOutgoing: true });
    expect(wire.take()[0]).toMatchObject({ requests: 11, waiting: 0, requestBytes: text.length });
    wire.send({ ...ALICE, flags: RST });
  }
});

test('refused, unanswered and reset connections are counted', () => {
  const wire = new Wire();
  wire.send({ ...ALICE, flags: SYN });
  wire.send({ ...ALICE, flags: RST | ACK, isOutgoing: true });
  wire.send({ ...BOB, flags: SYN });
  wire.nowMs += 3_100;
  expect(wire.take().map(({ peer, refused, opened }) => [peer, refused, opened])).toEqual([
    ['10.0.0.2', 1, 0],
    ['10.0.0.3', 1, 0],
  ]);
  wire.open(ALICE);
  wire.send({ ...ALICE, text: GET });
  wire.send({ ...ALICE, flags: RST });
  expect(wire.take()[0]).toMatchObject({ opened: 1, reset: 0, requests: 1, errors: 1 });
});

test('a connection closed by both ends is not counted as reset', () => {
  const wire = new Wire();
  wire.open(ALICE);
  wire.exchange(ALICE, GET, OK, 1);
  wire.send({ ...ALICE, flags: FIN | ACK });
  wire.send({ ...ALICE, flags: FIN | ACK, isOutgoing: true });
  wire.send({ ...ALICE, flags: ACK });
  expect(wire.take()[0]).toMatchObject({ opened: 1, reset: 0, errors: 0 });
});

test("the container's own calls are outbound", () => {
  const wire = new Wire();
  const database = { peer: '10.0.0.9', peerPort: 5432, localPort: 51_000 };
  wire.send({ ...database, flags: SYN, isOutgoing: true });
  wire.send({ ...database, flags: SYN | ACK });
  wire.send({ ...database, text: 'hello', isOutgoing: true });
  wire.nowMs += 3;
  wire.send({ ...database, text: 'hi' });
  expect(wire.take()[0]).toMatchObject({
    direction: 'out',
    peer: '10.0.0.9',
    port: 5432,
    requests: 1,
    requestBytes: 5,
    responseBytes: 2,
  });
});

test('a connection that predates the capture is decoded mid-stream, and its port gives the direction', () => {
  const wire = new Wire();
  wire.traffic.setSockets({
    listeners: [{ transport: 'tcp', port: 8080 }],
    connections: Array.from({ length: 3 }, () => ({ direction: 'in', peer: '10.0.0.2', port: 8080 })),
  });
  expect(wire.take()[0]).toMatchObject({ open: 3, opened: 0, requests: 0 });
  wire.send({ ...ALICE, text: 'the end of some answer', isOutgoing: true });
  wire.exchange(ALICE, GET, OK, 2);
  expect(wire.take()[0]).toMatchObject({ direction: 'in', open: 3, requests: 1, protocol: 'http' });
});

test('a lookup fails only if both A and AAAA fail, and reverse lookups are ignored', () => {
  const wire = new Wire();
  const server = { peer: '10.0.0.9', peerPort: 53, localPort: 40_000 };
  const [address, address6, pointer] = ['\x01', '\x1c', '\x0c'];
  const ask = (name: string, type: string | undefined, code: string) => {
    const question = `\0\x01\0\0\0\0\0\0${String.fromCharCode(name.length)}${name}\0\0${type}\0\x01`;
    wire.datagram(server, `id\x01\0${question}`, true);
    wire.datagram(server, `id\x81${code}${question}`);
  };
  for (const type of [address, address6]) ask('web1', type, '\x83');
  ask('db', address, '\x80');
  ask('db', address6, '\x83');
  ask('17', pointer, '\x83');
  expect(wire.take()[0]).toMatchObject({ protocol: 'dns', requests: 5 });
  wire.nowMs += 500;
  expect(wire.traffic.lookups.take(wire.nowMs * 1_000)).toEqual(['web1']);
  expect(wire.traffic.lookups.take(wire.nowMs * 1_000)).toEqual([]);
});

test('sampling scales the counts, and a gap between windows does not count as latency', () => {
  const wire = new Wire();
  wire.open(ALICE);
  wire.weight = 4;
  wire.exchange(ALICE, GET, OK, 2);
  wire.send({ ...ALICE, text: GET });
  wire.traffic.changeSample();
  wire.nowMs += 400;
  wire.send({ ...ALICE, text: OK, isOutgoing: true });
  const [flow] = wire.take();
  expect(flow?.requests).toBe(8);
  expect(flow?.latency.reduce((sum, [, count]) => sum + count, 0)).toBe(4);
});

test('datagrams and multicast are flows, with their direction', () => {
  const wire = new Wire();
  const node = { peer: '10.0.0.4', peerPort: 45_000, localPort: 9000 };
  wire.traffic.setSockets({ listeners: [{ transport: 'udp', port: 9999 }], connections: [] });
  wire.datagram(node, 'JOIN');
  wire.nowMs += 2;
  wire.datagram(node, 'WELCOME', true);
  wire.send({ ...node, localPort: 9999, transport: 17, text: 'who is there', group: '239.1.2.3' });
  wire.send({ ...node, localPort: 5353, transport: 17, text: 'nobody listens here', group: '224.0.0.251' });
  const own = { peer: '239.1.2.3', peerPort: 9999, localPort: 45_000, transport: 17, isOutgoing: true };
  wire.send({ ...own, text: 'I am' });
  wire.send({ ...own, peer: '172.18.255.255', text: 'I am' });
  const [direct, toMany, ...sent] = wire.take();
  expect(sent.map(({ direction, group }) => [direction, group])).toEqual([
    ['out', '239.1.2.3'],
    ['out', '172.18.255.255'],
  ]);
  expect(direct).toMatchObject({ direction: 'in', transport: 'udp', port: 9000, requests: 1, group: null });
  expect(toMany).toMatchObject({ direction: 'in', peer: '10.0.0.4', port: 9999, group: '239.1.2.3' });
});

test('messages that the callee pushes are counted, with or without a login', () => {
  for (const isGreeted of [true, false]) {
    const wire = new Wire();
    wire.open(ALICE);
    if (isGreeted) wire.exchange(ALICE, 'REGISTER data1', 'OK', 1);
    for (let count = 0; count < 5; count += 1) {
      wire.nowMs += 2_000;
      // One message in two parts.
      wire.send({ ...ALICE, isOutgoing: true, text: '\0\0\0\x09' });
      wire.send({ ...ALICE, isOutgoing: true, text: 'a record ' });
    }
    expect(wire.take()).toMatchObject([{ requests: isGreeted ? 6 : 5, pushed: 5 }]);
  }
});

test.each([false, true])('a fast one-way stream of messages is counted, isOutgoing: %s', (isOutgoing) => {
  const wire = new Wire();
  wire.open(ALICE);
  for (let count = 0; count < 100; count += 1) {
    wire.send({ ...ALICE, isOutgoing, text: `reading ${count}` });
    wire.nowMs += 10;
  }
  expect(wire.take()[0]?.requests).toBeGreaterThanOrEqual(95);
});

test('a file in an unknown protocol is one message, however it is segmented', () => {
  const wire = new Wire();
  wire.open(ALICE);
  wire.send({ ...ALICE, text: 'GET file' });
  for (let count = 0; count < 100; count += 1) {
    wire.nowMs += 10;
    wire.send({ ...ALICE, isOutgoing: true, text: 'x'.repeat(1_024) });
  }
  expect(wire.take()).toMatchObject([{ requests: 1, pushed: 0 }]);
});

test('unanswered requests are in flight, but idle connections are not', () => {
  const wire = new Wire();
  for (const ends of [ALICE, BOB]) wire.open(ends);
  wire.exchange(ALICE, GET, OK, 1);
  wire.send({ ...BOB, text: GET });
  expect(wire.take().map(({ waiting }) => waiting)).toEqual([0, 1]);
});

test('handles 12,000 connection attempts with a bounded number of flows', () => {
  const wire = new Wire();
  for (let index = 0; index < 12_000; index += 1) {
    const ends = {
      peer: `10.${index % 200}.${Math.floor(index / 200) % 250}.7`,
      peerPort: 1_024 + (index % 60_000),
      localPort: 8080,
    };
    wire.send({ ...ends, flags: SYN });
    wire.nowMs += 1;
  }
  wire.nowMs += 3_000;
  expect(wire.take()).toHaveLength(200);
});
