/** Connections that begin in plaintext and use TLS for all or a part of what follows. */
import { expect, test } from 'vitest';
import { Wire } from './packets.testing.ts';

const CLIENT = { peer: '10.0.0.2', peerPort: 40_000, localPort: 1433 };
const u16 = (value: number): string => String.fromCharCode(value >> 8, value & 255);
const record = (kind: number, content: string): string =>
  `${String.fromCharCode(kind, 3, 3)}${u16(content.length)}${content}`;
const encrypted = (text: string): string => record(23, 'x'.repeat(text.length + 24));
const HELLO = record(22, `\x01${'h'.repeat(200)}`);
const SERVER_HELLO = record(22, `\x02${'h'.repeat(900)}`);
const FINISHED = record(20, '\x01') + record(22, 'f'.repeat(40));

/** Runs 100 queries of 5 ms, and returns the flow 5 s later. */
function flowAfterQueries(wire: Wire, query: string, rows: string) {
  for (let count = 0; count < 100; count += 1) wire.exchange(CLIENT, query, rows, 5);
  wire.nowMs += 5_000;
  return wire.take()[0];
}

test.each([
  ['only the login', 'tcp', (text: string) => text],
  ['everything', 'tls', encrypted],
])('SQL Server that encrypts %s is %s, and its queries are counted', (_, protocol, wrap) => {
  const [BATCH, RESULT, PRELOGIN] = ['\x01', '\x04', '\x12'];
  const tds = (type: string, content: string) => `${type}\x01${u16(content.length + 8)}\0\0\x01\0${content}`;
  const options = '\0\0\x0b\0\x06\x01\0\x11\0\x01\xff\x10\0\0\0\0\0\0';
  const wire = new Wire();
  wire.open(CLIENT);
  wire.exchange(CLIENT, tds(PRELOGIN, options), tds(RESULT, options), 1);
  // The handshake travels inside TDS packets, so no segment starts with a ClientHello.
  wire.exchange(CLIENT, tds(PRELOGIN, HELLO), tds(PRELOGIN, SERVER_HELLO), 1);
  wire.exchange(CLIENT, tds(PRELOGIN, FINISHED), tds(PRELOGIN, FINISHED), 1);
  wire.exchange(CLIENT, encrypted('login'), wrap(tds(RESULT, '\xad login accepted')), 1);
  const query = tds(BATCH, `\x16\0\0\0\x12\0\0\0\x02\0${'\0'.repeat(8)}\x01\0\0\0S\0E\0L\0E\0C\0T\0 \x001\0`);
  const flow = flowAfterQueries(wire, wrap(query), wrap(tds(RESULT, '\x81 rows')));
  expect(flow).toMatchObject({ protocol, requests: 104, errors: 0, waiting: 0 });
});

test.each([
  ['in two segments', (sslRequest: string) => [sslRequest, HELLO]],
  ['in one segment', (sslRequest: string) => [sslRequest + HELLO]],
])('MySQL switches to TLS when its SSLRequest and the ClientHello arrive %s', (_, segmentsOf) => {
  const wire = new Wire();
  wire.open(CLIENT);
  wire.send({ ...CLIENT, isOutgoing: true, text: '\x08\0\0\0\x0a8.4.0\0\x01' });
  for (const text of segmentsOf(`\x20\0\0\x01\x0d\xaa\x3a\x01\0\0\0\x01\xff${'\0'.repeat(23)}`))
    wire.send({ ...CLIENT, text });
  // TLS 1.3: the handshake ends in data records, which are neither requests nor responses.
  wire.send({ ...CLIENT, isOutgoing: true, text: SERVER_HELLO + encrypted('certificate') });
  wire.send({ ...CLIENT, text: encrypted('finished') });
  wire.exchange(CLIENT, encrypted('login'), encrypted('ok'), 1);
  const flow = flowAfterQueries(wire, encrypted('SELECT 1'), encrypted('some rows'));
  expect(flow).toMatchObject({ protocol: 'tls', requests: 101, errors: 0, waiting: 0 });
});
