/** Fuzzing: no decoder throws, hangs or leaks on any input in any segmentation. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { STREAMS } from '../replication/streams.ts';
import type { Decoder } from './decoder.ts';
import { PROTOCOLS, recognize, recognizeUnsolicited, type DecodedProtocol } from './protocols.ts';

const names = Object.keys(PROTOCOLS) as DecodedProtocol[];
const big = (value: number) => String.fromCharCode(value >>> 24, (value >> 16) & 255, (value >> 8) & 255, value & 255);
const little = (value: number) => Buffer.from(big(value), 'latin1').reverse().toString('latin1');
const sized = (text: string) => big(text.length + 4) + text;

/** Builds a request of each protocol; each index gives a different request. */
const REQUESTS: Record<DecodedProtocol, (index: number) => string> = {
  http: (index) => `GET /items/a${index} HTTP/1.1\r\nContent-Length: 3\r\n\r\nabc`,
  http2: (index) => `\0\0\x0a\x01\x05${big(index * 2 + 1)}\x82\x44\x07/${`a${index}`.padEnd(6, 'x')}`,
  fastcgi: (index) =>
    `\x01\x01\0\x01\0\x08\0\0\0\x01\0\0\0\0\0\0\x01\x04\0\x01\0\x14\0\0\x0b\x07REQUEST_URI/${`a${index}`.padEnd(6, 'x')}\x01\x04\0\x01\0\0\0\0`,
  redis: (index) => `*2\r\n$3\r\nGET\r\n$9\r\n${`a${index}`.padEnd(9, 'x')}\r\n`,
  postgres: (index) => `P${sized(`s${index}\0SELECT * FROM t${index}\0\0\0`)}Q${sized(`SELECT ${index}\0`)}`,
  mysql: (index) => {
    const query = `\x16SELECT * FROM t${index}`;
    return `${little(query.length).slice(0, 3)}\0${query}`;
  },
  mongodb: (index) => {
    const fields = `\x02saslStart\0${little(2)}a\0`;
    const document = `${little(fields.length + 5)}${fields}\0`;
    return `${little(document.length + 21)}${little(index)}${little(0)}${little(2013)}${little(0)}\0${document}`;
  },
  nats: (index) => `PUB price _INBOX.a${index} 1\r\n?\r\n`,
  memcached: (index) => `set ${`a${index}`.padEnd(9, 'x')} 0 60 3\r\nabc\r\n`,
  smtp: (index) => `MAIL FROM:<a${index}@example.com>\r\n`,
  mqtt: (index) => `\x32\x0a\0\x05alarm${big(index).slice(2)}1`,
  amqp: (index) => `\x01${big(index % 65_536).slice(2)}${big(9)}\0\x3c\0\x14\0\0\0\0\0\xce`,
  'amqp-1.0': (index) => `${big(26)}\x02\0\0\0\0\x53\x14\xd0${big(9)}${big(2)}\x43\x70${big(index)}`.slice(0, 26),
  kafka: (index) => `${big(13)}\0\x03\0\x02${big(index)}\0\x03app`,
  tls: (index) => `\x17\x03\x03\0\x04${big(index)}`,
  dns: (index) => `${big(index).slice(2)}\x01\0\0\x01\0\0\0\0\0\0\x04web1\0\0\x01\0\x01`,
};

const bytes = (text: string) => Buffer.from(text, 'latin1');
const folder = path.join(import.meta.dirname, '../recorded');
const recorded = readdirSync(folder).flatMap((file) =>
  (JSON.parse(readFileSync(path.join(folder, file), 'utf8')) as [number, string, number, string][]).map(
    ([, , , content]) => Buffer.from(content, 'base64'),
  ),
);
const samples = [...recorded, ...names.map((name) => bytes(REQUESTS[name](7)))];

function feed(decoder: Decoder, content: Uint8Array, isCaller: boolean, missing: number): void {
  const length = content.length + missing;
  if (isCaller) decoder.request(content, 0, content.length, length);
  else decoder.response(content, 0, content.length, length);
  if (!isCaller) decoder.unsolicited?.(content, 0, content.length, length);
}

/** Packets from one end: truncated, joined, corrupted or partly captured. */
const step = fc.record({
  sample: fc.nat(samples.length - 1),
  next: fc.nat(samples.length - 1),
  from: fc.nat(200),
  length: fc.integer({ min: 1, max: 4_000 }),
  changes: fc.array(fc.tuple(fc.nat(300), fc.nat(255)), { maxLength: 4 }),
  missing: fc.constantFrom(0, 0, 1, 70_000),
  isCaller: fc.boolean(),
  isMissed: fc.boolean(),
});

test.each(names.filter((name) => name !== 'dns'))('%s is recognized by a request', (name) => {
  const request = bytes(REQUESTS[name](7));
  expect(recognize(request, 0, request.length)).toBe(name);
});

test('decoders tolerate packets that are truncated, joined, corrupted or missing', () => {
  fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 30 }), (steps) => {
      const decoders = names.map((name) => PROTOCOLS[name].decoder());
      const readers = STREAMS.map((stream) => stream.reader());
      for (const { sample, next, from, length, changes, missing, isCaller, isMissed } of steps) {
        const joined = Buffer.concat([samples[sample] ?? bytes(''), samples[next] ?? bytes('')]);
        const content = Buffer.from(joined.subarray(from, from + length));
        for (const [at, value] of changes) if (at < content.length) content[at] = value;
        recognize(content, 0, content.length);
        recognizeUnsolicited(content, 0, content.length);
        for (const stream of STREAMS) stream.matches(isCaller, content, 0, content.length);
        for (const reader of readers) reader.read(isCaller, content, 0, content.length, content.length + missing);
        for (const decoder of decoders) {
          if (isMissed) decoder.miss?.(isCaller);
          feed(decoder, content, isCaller, missing);
        }
      }
    }),
    { numRuns: 300 },
  );
});

test('Redis: arrays nested as deeply as a packet allows are one response', () => {
  const { response } = PROTOCOLS.redis.decoder();
  const deep = bytes('*1\r\n'.repeat(16_000));
  expect(response(deep, 0, deep.length)).toMatchObject({ count: 1 });
});

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;
const usedBytes = () => {
  collect();
  return process.memoryUsage().heapUsed;
};
const REQUESTS_MADE = 10_000;
/** Keeping an entry per request would exceed this. */
const KEPT_BYTES_MAX = 1_000_000;

test.each(names)('%s: unanswered requests do not leak memory', { tags: ['slow'] }, (name) => {
  const decoder = PROTOCOLS[name].decoder();
  const before = usedBytes();
  for (let index = 1; index <= REQUESTS_MADE; index += 1) feed(decoder, bytes(REQUESTS[name](index)), true, 0);
  expect(usedBytes() - before).toBeLessThan(KEPT_BYTES_MAX);
  // Keeps the decoder reachable, so that its memory was counted.
  expect(decoder.request(bytes(REQUESTS[name](1)), 0, 1)).not.toBeUndefined();
});
