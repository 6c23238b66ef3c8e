import { expect, test } from 'vitest';
import { Wire } from './packets.testing.ts';

const [ADDRESS, ADDRESS6] = ['\x01', '\x1c'];
const [FOUND, UNKNOWN, BROKEN] = ['\x80', '\x83', '\x82'];
/** Docker's DNS server responds from a random port. */
const DOCKER = { peer: '127.0.0.11', peerPort: 41_773, localPort: 40_000 };

type Answer = readonly [name: string, code: string, afterMs?: number];

function failedAfter(responses: readonly Answer[], server = DOCKER): string[] {
  const wire = new Wire();
  const failed: string[] = [];
  const take = () => failed.push(...wire.traffic.lookups.take(wire.nowMs * 1_000));
  for (const [name, code, afterMs = 0] of responses) {
    wire.nowMs += afterMs;
    take();
    const labels = name.split('.').map((label) => `${String.fromCharCode(label.length)}${label}`);
    for (const type of [ADDRESS, ADDRESS6])
      wire.datagram(server, `id\x81${code}\0\x01\0\0\0\0\0\0${labels.join('')}\0\0${type}\0\x01`);
  }
  wire.nowMs += 500;
  take();
  if (server === DOCKER) {
    // The outgoing copy of a response, at the DNS server.
    wire.datagram({ ...DOCKER, localPort: 53 }, 'id\x81\x80\0\x01', true);
    expect(wire.take()).toEqual([]);
  }
  return failed;
}

test.each<[string, readonly Answer[], string[]]>([
  ['a misspelt name', [['storee', UNKNOWN]], ['storee']],
  ['a name server that fails', [['api.example.com', BROKEN]], ['api.example.com']],
  [
    'a name with a search domain behind it',
    [
      ['storee', UNKNOWN],
      ['storee.lan', UNKNOWN, 20],
    ],
    ['storee'],
  ],
  [
    'search domains that are tried first',
    [
      ['storee.lan', UNKNOWN],
      ['storee', UNKNOWN, 20],
    ],
    ['storee'],
  ],
  [
    'a name that a search domain has',
    [
      ['wiki', UNKNOWN],
      ['wiki.lan', FOUND, 300],
    ],
    [],
  ],
  ['a name that somebody has', [['store', FOUND]], []],
  [
    'a name that is asked for again and again',
    [
      ['storee', UNKNOWN],
      ['storee', UNKNOWN, 2_000],
    ],
    ['storee', 'storee'],
  ],
])('%s', (_, responses, failed) => {
  expect(failedAfter(responses)).toEqual(failed);
  expect(failedAfter(responses, { peer: '10.0.0.53', peerPort: 53, localPort: 40_000 })).toEqual(failed);
});

test.each([
  ['mail', 'mail.test'],
  ['\x1b[2J', undefined],
])('an address behind an alias has the name that was looked up, if that is a host name: %j', (label, name) => {
  const wire = new Wire();
  const alias = '\xc0\x0c\0\x05\0\x01\0\0\0\x3c\0\x04\x02lb\0';
  const address = '\x02lb\0\0\x01\0\x01\0\0\0\x3c\0\x04\x0a\0\0\x09';
  wire.datagram(DOCKER, `id\x81\x80\0\x01\0\x02\0\0\0\0\x04${label}\x04test\0\0\x01\0\x01${alias}${address}`);
  expect(wire.traffic.lookups.nameOf('10.0.0.9')).toBe(name);
});
