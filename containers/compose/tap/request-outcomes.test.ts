/** What the request log shows of FastCGI, of prepared statements, and of callers that get no response. */
import { expect, test } from 'vitest';
import { FIN, RST } from './packet.ts';
import { Wire } from './packets.testing.ts';
import { endsOf, recorded, replay } from './recorded.testing.ts';

function loggingWire(): Wire {
  const wire = new Wire();
  wire.traffic.log.switch(true);
  return wire;
}
/** The flow's counts and the logged requests, `afterMs` later. */
function reportOf(wire: Wire, afterMs = 0) {
  wire.nowMs += afterMs;
  const [flow] = wire.take();
  return { flow, requests: wire.traffic.log.take(wire.nowMs * 1_000).requests };
}

test('FastCGI: requests from nginx to PHP-FPM 8.2 have the statuses that its client received', () => {
  const { wire, flow } = replay('php-fpm');
  const { requests } = reportOf(wire, 1_000);
  expect(flow).toMatchObject({ protocol: 'fastcgi', requests: 5, errors: 1 });
  expect(requests.map(({ command, status, outcome }) => `${command} ${status} ${outcome}`)).toEqual([
    'GET /posts/* 200 answered',
    'GET /missing 404 answered',
    'GET /broken 500 error',
    'GET /long 200 answered',
    'GET /login 302 answered',
  ]);
  expect(requests[0]?.each[0]?.slice(5)).toEqual(['0af7651916cd43dd8448eb211c80319c', true]);
});

test.each([
  { segments: 1, closer: 'caller', outcome: 'gave-up' },
  { segments: 2, closer: 'callee', outcome: 'reset' },
])('FastCGI: a close by the $closer before the end is a failure', ({ segments, closer, outcome }) => {
  const wire = loggingWire();
  wire.open(endsOf(4));
  for (const [, from, , text] of recorded('php-fpm')
    .filter(([connection]) => connection === 4)
    .slice(0, segments))
    wire.send({ ...endsOf(4), isOutgoing: from === 'callee', text });
  wire.nowMs += 2_000;
  wire.send({ ...endsOf(4), isOutgoing: closer === 'callee', flags: FIN });
  expect(reportOf(wire, 500)).toMatchObject({ flow: { errors: 1 }, requests: [{ command: 'GET /long', outcome }] });
});

const message = (kind: string, content = ''): string =>
  `${kind}\0\0\0${String.fromCharCode(content.length + 4)}${content}`;
const PREPARE = message('P', "\0SELECT a FROM users WHERE b = $1 AND c = 'secret'\0\0\0") + message('S');
const READY = message('Z', 'I');

test('a prepared query is one request, which includes the time to prepare it', () => {
  const wire = loggingWire();
  wire.exchange(endsOf(1), PREPARE, message('1') + READY, 200);
  wire.exchange(
    endsOf(1),
    message('B', '\0\0\0\0') + message('E', '\0\0\0\0\0') + message('S'),
    message('2') + READY,
    200,
  );
  const { flow, requests } = reportOf(wire, 1_000);
  expect(flow).toMatchObject({ requests: 1, errors: 0 });
  expect(requests).toMatchObject([
    { command: 'SELECT users', statement: 'SELECT a FROM users WHERE b = $1 AND c = ?' },
  ]);
  expect(requests[0]?.each.map((line) => line[4])).toEqual([400_000]);
});

test('a preparation that hangs is a request in flight, and then a failed one', () => {
  const wire = loggingWire();
  wire.send({ ...endsOf(1), text: PREPARE });
  expect(reportOf(wire, 2_000)).toMatchObject({ flow: { waiting: 1 }, requests: [{ outcome: 'waiting' }] });
  wire.send({ ...endsOf(1), flags: FIN });
  expect(reportOf(wire)).toMatchObject({ flow: { requests: 1, errors: 1 }, requests: [{ outcome: 'gave-up' }] });
});

const STARTUP = '\0\0\0\x12\0\x03\0\0user\0ada\0\0';
const [GREETING = '', LOGIN = ''] = recorded('mariadb').map(([, , , text]) => text);

test.each<[string, (wire: Wire) => void, string | null]>([
  ['an undecoded request', (wire) => wire.exchange(endsOf(1), '?one', '!one', 1), '?two'],
  ['a PostgreSQL login', () => undefined, STARTUP],
  [
    "MySQL's greeting",
    (wire) => {
      wire.send({ ...endsOf(1), isOutgoing: true, text: GREETING });
      wire.exchange(endsOf(1), LOGIN, '\x07\0\0\x02\0\0\0\x02\0\0\0', 1);
    },
    null,
  ],
])('a new connection that hangs in %s waits, and fails when the caller closes', (_, healthy, text) => {
  const wire = loggingWire();
  wire.open(endsOf(1));
  healthy(wire);
  reportOf(wire, 1_000);
  wire.open(endsOf(2));
  if (text !== null) wire.send({ ...endsOf(2), text });
  expect(reportOf(wire, 3_000)).toMatchObject({
    flow: { waiting: 1 },
    requests: [{ command: null, outcome: 'waiting' }],
  });
  wire.send({ ...endsOf(2), flags: FIN });
  const { flow, requests } = reportOf(wire);
  expect(flow).toMatchObject({ errors: 1, waiting: 0 });
  expect(requests).toMatchObject([{ outcome: 'gave-up', each: [[40_002, expect.any(Number), 0, null, 3_000_000]] }]);
});

test('a stalled login that the server resets fails once', () => {
  const wire = loggingWire();
  wire.open(endsOf(1));
  wire.send({ ...endsOf(1), text: STARTUP });
  reportOf(wire, 3_000);
  wire.send({ ...endsOf(1), isOutgoing: true, flags: RST });
  expect(reportOf(wire)).toMatchObject({ flow: { errors: 1, reset: 0 }, requests: [{ outcome: 'reset' }] });
});

test('a caller that only ever sends does not fail by closing', () => {
  const wire = loggingWire();
  wire.open(endsOf(1));
  wire.send({ ...endsOf(1), text: 'visits:1|c\n' });
  wire.nowMs += 3_000;
  wire.send({ ...endsOf(1), flags: FIN });
  expect(reportOf(wire, 2_000)).toMatchObject({ flow: { errors: 0 }, requests: [] });
});
