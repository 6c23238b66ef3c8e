import fc from 'fast-check';
import { expect, test } from 'vitest';
import { quantile } from '../../shared/algorithms/histogram.ts';
import type { TapFlow } from '../../shared/protocol/tap.ts';
import { ACK, FIN, RST, SYN } from './packet.ts';
import { frame2, Wire, type Ends } from './packets.testing.ts';

const ALICE = { peer: '10.0.0.2', peerPort: 40_000, localPort: 8080 };
const GET = 'GET /users/17?full=1 HTTP/1.1\r\nHost: api\r\n\r\n';
const ALIVE = 'GET /alive/17 HTTP/1.1\r\nHost: api\r\n\r\n';
const OK = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok';
const OUT = { isOutgoing: true };
const timed = ({ latency }: TapFlow) => latency.reduce((sum, [, count]) => sum + count, 0);

test('an unanswered connection attempt counts as refused once, despite retransmissions and reports', () => {
  const wire = new Wire();
  const refused: number[] = [];
  for (const pauseMs of [1_000, 2_000, 4_000, 8_000]) {
    wire.send({ ...ALICE, flags: SYN, sequence: 7 });
    wire.nowMs += pauseMs;
    refused.push(...wire.take().map((flow) => flow.refused));
  }
  expect(refused).toEqual([1]);
});

test('a connection that opens after a retransmitted SYN is not counted as refused', () => {
  const wire = new Wire();
  wire.send({ ...ALICE, flags: SYN, sequence: 7 });
  wire.nowMs += 1_000;
  wire.take();
  wire.send({ ...ALICE, flags: SYN, sequence: 7 });
  wire.send({ ...ALICE, ...OUT, flags: SYN | ACK });
  wire.exchange(ALICE, GET, OK, 3_000);
  expect(wire.take()).toMatchObject([{ opened: 1, refused: 0, requests: 1 }]);
});

test('a FIN may carry the last data of either end', () => {
  const wire = new Wire();
  wire.open(ALICE);
  wire.send({ ...ALICE, text: GET, flags: ACK | FIN });
  wire.nowMs += 5;
  wire.send({ ...ALICE, ...OUT, text: OK, flags: ACK | FIN });
  const [flow] = wire.take();
  expect(flow).toMatchObject({ requests: 1, errors: 0 });
  expect(flow && timed(flow)).toBe(1);
});

test.each([
  // A caller that half-closes right after its request may still be waiting for the response.
  { waitedMs: 1, expected: [0, 1] },
  { waitedMs: 1_000, expected: [1] },
])(
  'a caller that closes after $waitedMs ms counts as an error, even if the paused callee never closes',
  ({ waitedMs, expected }) => {
    const wire = new Wire();
    wire.open(ALICE);
    wire.send({ ...ALICE, text: GET, flags: ACK });
    wire.nowMs += waitedMs;
    wire.send({ ...ALICE, flags: ACK | FIN });
    const failed = [0, 500, 1_000, 1_000].flatMap((pauseMs) => {
      wire.nowMs += pauseMs;
      return wire.take().map(({ errors }) => errors);
    });
    expect(failed).toEqual(expected);
  },
);

test('a reset is a failure if a request is pending or the callee sent it', () => {
  const failuresOf = (end: (wire: Wire) => void) => {
    const wire = new Wire();
    wire.open(ALICE);
    end(wire);
    return wire.take().map(({ errors, reset }) => errors + reset);
  };
  expect(failuresOf((wire) => wire.send({ ...ALICE, flags: RST }))).toEqual([0]);
  expect(failuresOf((wire) => wire.send({ ...ALICE, ...OUT, flags: RST }))).toEqual([1]);
  for (const text of [GET, 'PUT key value\n']) {
    const ask = (wire: Wire) => wire.send({ ...ALICE, text });
    expect(failuresOf((wire) => [ask(wire), wire.send({ ...ALICE, flags: RST })])).toEqual([1]);
    expect(failuresOf((wire) => [ask(wire), wire.send({ ...ALICE, ...OUT, flags: RST })])).toEqual([1]);
  }
});

test("a protocol that only uses HTTP's method names is not HTTP", () => {
  const wire = new Wire();
  wire.open(ALICE);
  wire.exchange(ALICE, 'GET key\n', 'value\n', 5);
  wire.send({ ...ALICE, flags: FIN | ACK });
  wire.send({ ...ALICE, ...OUT, flags: FIN | ACK });
  const [flow] = wire.take();
  expect(flow).toMatchObject({ protocol: 'tcp', requests: 1, errors: 0 });
  expect(flow && timed(flow)).toBe(1);
});

test('a connection can upgrade to HTTP/2 (h2c), as Java clients request', () => {
  const wire = new Wire();
  const upgrade = 'HTTP/1.1 101 Switching Protocols\r\nUpgrade: h2c\r\n\r\n';
  wire.open(ALICE);
  wire.exchange(ALICE, 'GET / HTTP/1.1\r\nUpgrade: h2c\r\n\r\n', upgrade, 5);
  wire.send({ ...ALICE, text: `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${frame2(4, 0, 0, '')}` });
  wire.send({ ...ALICE, ...OUT, text: frame2(1, 4, 1, '\x88') });
  for (const stream of [3, 5]) wire.exchange(ALICE, frame2(1, 5, stream, '\x82'), frame2(1, 5, stream, '\x8e'), 5);
  expect(wire.take()).toMatchObject([{ protocol: 'http2', requests: 3, errors: 2 }]);
});

test('HTTP/2: a slow upload is one request, but each message after the response is another', () => {
  const wire = new Wire();
  wire.open(ALICE);
  wire.send({ ...ALICE, text: frame2(1, 4, 1, '\x83') });
  const send = (flags: number) => {
    wire.nowMs += 100;
    wire.send({ ...ALICE, text: frame2(0, flags, 1, 'a part') });
  };
  for (const flags of [0, 0, 0, 1]) send(flags);
  wire.nowMs += 7;
  wire.send({ ...ALICE, ...OUT, text: frame2(1, 4, 1, '\x88') });
  const [flow] = wire.take();
  expect(flow).toMatchObject({ requests: 1, waiting: 0 });
  expect(quantile(flow?.latency ?? [], 1)).toBeCloseTo(7_000, -3);
  for (const flags of [0, 0]) send(flags);
  expect(wire.take()).toMatchObject([{ requests: 2 }]);
});

test('HTTP/2: the dynamic header table survives a long idle period', () => {
  const wire = new Wire();
  wire.open(ALICE);
  wire.exchange(ALICE, frame2(1, 5, 1, '\x82'), frame2(1, 4, 1, '\x48\x03503'), 1);
  wire.take();
  wire.nowMs += 1_800_000;
  wire.take();
  wire.exchange(ALICE, frame2(1, 5, 3, '\x82'), frame2(1, 4, 3, '\xbe'), 1);
  expect(wire.take()).toMatchObject([{ requests: 1, errors: 1, unclear: 0 }]);
});

test("an address that ends in 255 may be a container's unicast address", () => {
  const wire = new Wire();
  const callee = { peer: '172.18.0.255', peerPort: 80, localPort: 50_000, ...OUT };
  wire.send({ ...callee, flags: SYN });
  wire.send({ ...callee, text: GET });
  expect(wire.take()).toMatchObject([{ peer: '172.18.0.255', group: null }]);
});

test("a database's flow is not evicted by thousands of peers that are called once", () => {
  const wire = new Wire();
  const database = { peer: '10.0.0.9', peerPort: 5432, localPort: 50_000 };
  wire.send({ ...database, ...OUT, flags: SYN });
  wire.send({ ...database, flags: SYN | ACK });
  for (let index = 0; index < 2_100; index += 1) {
    const site = { peer: `11.0.${index >> 8}.${index & 255}`, peerPort: 80, localPort: 40_000 };
    wire.send({ ...site, ...OUT, flags: SYN });
    wire.send({ ...site, flags: SYN | ACK });
  }
  wire.take();
  wire.send({ ...database, ...OUT, text: 'hello' });
  expect(wire.take()).toContainEqual(expect.objectContaining({ peer: '10.0.0.9', requests: 1 }));
});

test('TLS: handshakes and close_notify alerts are not requests', () => {
  const wire = new Wire();
  const records = (...sizes: (readonly [kind: number, bytes: number])[]) =>
    sizes
      .map(([kind, bytes]) => `${String.fromCharCode(kind, 3, 3, bytes >> 8, bytes & 255)}\x01${'x'.repeat(bytes - 1)}`)
      .join('');
  const farewell = records([23, 19]);
  wire.open(ALICE);
  wire.exchange(ALICE, records([22, 1_563]), records([22, 1_210], [20, 1], [23, 795]), 1);
  wire.exchange(ALICE, records([20, 1], [23, 69]), records([23, 282], [23, 282]), 1);
  for (const tookMs of [30, 30, 30]) wire.exchange(ALICE, records([23, 77]), records([23, 113]), tookMs);
  wire.exchange(ALICE, farewell, farewell, 1);
  const [flow] = wire.take();
  expect(flow).toMatchObject({ protocol: 'tls', requests: 3, errors: 0 });
  expect(flow && timed(flow)).toBe(3);
});

test("TLS: a server's reset after close_notify is not a failure", () => {
  const resetsAfter = (text: string) => {
    const wire = new Wire();
    wire.open(ALICE);
    wire.exchange(ALICE, '\x17\x03\x03\0\x05query', '\x17\x03\x03\0\x04rows', 1);
    wire.send({ ...ALICE, text });
    wire.send({ ...ALICE, ...OUT, flags: RST });
    return wire.take().map(({ reset }) => reset);
  };
  const farewells = [`\x17\x03\x03\0\x13${'x'.repeat(19)}`, `\x15\x03\x03\0\x1a${'x'.repeat(26)}`];
  expect([...farewells, ''].map(resetsAfter)).toEqual([[0], [0], [1]]);
});

/** In TLS 1.3, session tickets look like responses. */
test.each([
  ['in one segment', [[200, 200], [113]], 30],
  ['one by one', [[200], [200], [113]], 30],
  ['as a single record', [[200], [113]], 30],
  ['not at all', [[200]], 10],
])('TLS: the first request is timed when session tickets arrive %s', (_, responses, tookMs) => {
  const wire = new Wire();
  const data = (sizes: readonly number[]) =>
    sizes.map((size) => `\x17\x03\x03\0${String.fromCharCode(size)}${'x'.repeat(size)}`).join('');
  wire.open(ALICE);
  wire.exchange(ALICE, '\x16\x03\x01\0\x05\x01\0\0\x01\0', data([90]), 1);
  wire.send({ ...ALICE, text: data([53]) + data([77]) });
  for (const [index, sizes] of responses.entries()) {
    wire.nowMs = wire.nowMs + (index === responses.length - 1 ? tookMs - index : 1);
    wire.send({ ...ALICE, ...OUT, text: data(sizes) });
  }
  wire.nowMs += 100;
  wire.send({ ...ALICE, flags: FIN });
  wire.send({ ...ALICE, ...OUT, flags: FIN });
  const [flow] = wire.take();
  expect(flow).toMatchObject({ protocol: 'tls', requests: 1, errors: 0 });
  expect(quantile(flow?.latency ?? [], 1)).toBeCloseTo(tookMs * 1_000, -3);
});

test("a subscriber's protocol is detected from pushed messages, even in mid-connection", () => {
  const wire = new Wire();
  wire.traffic.setSockets({ listeners: [{ transport: 'tcp', port: ALICE.localPort }], connections: [] });
  for (let count = 0; count < 20; count += 1) {
    wire.send({ ...ALICE, ...OUT, text: 'MSG orders.paid 2 5\r\nhello\r\n' });
    wire.nowMs += 1_000;
  }
  const commands = [{ name: 'MSG orders.paid', requests: 20 }];
  expect(wire.take()).toMatchObject([{ protocol: 'nats', requests: 20, commands, beat: null }]);
});

test.each([
  ['a proxy forwards requests', { asked: true, noise: 0 }, 'relayed'],
  ['a node sends heartbeats', { asked: false, noise: 0 }, { intervalMs: 1_000 }],
  ['a busy node sends heartbeats', { asked: false, noise: 40 }, { intervalMs: 1_000 }],
])('%s at a regular interval', (_, { asked, noise }, beat) => {
  const wire = new Wire();
  const callee = { peer: '10.0.0.9', peerPort: 80, localPort: 50_000 };
  wire.open(ALICE);
  wire.send({ ...callee, ...OUT, flags: SYN });
  for (let count = 0; count < 8; count += 1) {
    for (let other = 0; other < noise; other += 1) wire.exchange(ALICE, GET, OK, 20);
    if (asked || noise > 0) wire.send({ ...ALICE, text: ALIVE });
    wire.nowMs += 3;
    wire.send({ ...callee, ...OUT, text: ALIVE });
    wire.nowMs += 5;
    wire.send({ ...callee, text: OK });
    if (asked || noise > 0) wire.send({ ...ALICE, ...OUT, text: OK });
    wire.nowMs += 992 - noise * 20;
  }
  expect(wire.take().find(({ direction }) => direction === 'out')?.beat).toEqual(
    typeof beat === 'string' ? beat : expect.objectContaining(beat),
  );
});

/** Random steps of a connection. */
const STEPS: Record<string, (wire: Wire, ends: Ends) => void> = {
  open: (wire, ends) => wire.open(ends),
  ask: (wire, ends) => wire.send({ ...ends, text: GET }),
  askOther: (wire, ends) => wire.send({ ...ends, text: 'hello' }),
  answer: (wire, ends) => wire.send({ ...ends, ...OUT, text: OK }),
  fail: (wire, ends) => wire.send({ ...ends, ...OUT, text: 'HTTP/1.1 503 Busy\r\n\r\n' }),
  hangUp: (wire, ends) => wire.send({ ...ends, flags: FIN | ACK }),
  end: (wire, ends) => wire.send({ ...ends, ...OUT, flags: FIN | ACK }),
  reset: (wire, ends) => wire.send({ ...ends, flags: RST }),
  break: (wire, ends) => wire.send({ ...ends, ...OUT, flags: RST }),
  knock: (wire, ends) => wire.send({ ...ends, flags: SYN }),
};
const steps = fc.array(
  fc.record({
    step: fc.constantFrom(...Object.keys(STEPS)),
    port: fc.integer({ min: 1, max: 3 }),
    report: fc.boolean(),
  }),
  { maxLength: 40 },
);

function totals(conversation: readonly { step: string; port: number; report: boolean }[], isReported: boolean) {
  const wire = new Wire();
  wire.traffic.setSockets({ listeners: [{ transport: 'tcp', port: ALICE.localPort }], connections: [] });
  const flows: TapFlow[] = [];
  for (const { step, port, report } of conversation) {
    STEPS[step]?.(wire, { ...ALICE, peerPort: 40_000 + port });
    wire.nowMs += 20;
    if (report && isReported) flows.push(...wire.take());
  }
  wire.nowMs += 10_000;
  flows.push(...wire.take());
  const sum = (of: (flow: TapFlow) => number) => flows.reduce((total, flow) => total + of(flow), 0);
  return {
    opened: sum(({ opened }) => opened),
    requests: sum(({ requests }) => requests),
    failed: sum(({ errors, refused, reset }) => errors + refused + reset),
    timed: sum(timed),
  };
}

test('counts do not depend on when they are reported', () => {
  fc.assert(
    fc.property(steps, (conversation) => {
      expect(totals(conversation, true)).toEqual(totals(conversation, false));
    }),
  );
});

test('no response is counted twice', () => {
  fc.assert(
    fc.property(steps, (conversation) => {
      const { requests, timed: expectedResponses } = totals(conversation, false);
      expect(expectedResponses).toBeLessThanOrEqual(requests);
    }),
  );
});
