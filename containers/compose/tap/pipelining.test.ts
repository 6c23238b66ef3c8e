/** Clients may pipeline requests, and the kernel may coalesce segments arbitrarily. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { frame2, Wire } from './packets.testing.ts';

const ALICE = { peer: '10.0.0.2', peerPort: 40_000, localPort: 1_000 };

/** One exchange, the `index`th of its connection. */
type Exchange = (index: number, isError: boolean) => readonly [request: string, answer: string];

const big = (length: number) => `\0\0\0${String.fromCharCode(length)}`;
const message = (kind: string, content = '') => `${kind}${big(content.length + 4)}${content}`;
const little = (number: number, content: string) => `${String.fromCharCode(content.length, 0, 0, number)}${content}`;

const PROTOCOLS: Record<string, Exchange> = {
  http: (index, isError) => [
    index % 2 === 0 ? 'GET / HTTP/1.1\r\n\r\n' : 'POST / HTTP/1.1\r\ncontent-length: 5\r\n\r\nhello',
    `HTTP/1.1 ${isError ? 503 : 200} OK\r\n${index % 3 === 0 ? 'Content-Length: 2\r\n\r\nhi' : 'Transfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n'}`,
  ],
  redis: (_, isError) => ['*2\r\n$3\r\nGET\r\n$1\r\na\r\n', isError ? '-ERR no\r\n' : '*2\r\n$1\r\n1\r\n:1\r\n'],
  postgres: (_, isError) => [
    message('B', '\0s\0') + message('E', '\0\0\0\0\0') + message('S'),
    (isError ? message('E', 'SERROR\0C23505\0\0') : message('2') + message('D', 'row')) + message('Z', 'I'),
  ],
  mysql: (_, isError) => [
    little(0, '\x03SELECT 1'),
    isError ? little(1, '\xff\x1e\x04#42S22No') : little(1, '\x01') + little(2, '\x03def') + little(3, '\x011'),
  ],
  http2: (index, isError) => [
    frame2(1, 5, index * 2 + 1, '\x82'),
    frame2(1, 4, index * 2 + 1, isError ? '\x8e' : '\x88') + frame2(0, 1, index * 2 + 1, 'hello'),
  ],
};

/** Batch sizes: how many requests, or responses, share a segment. */
const cuts = fc.infiniteStream(fc.integer({ min: 1, max: 4 }));

function segments(texts: readonly string[], lengths: Iterable<number>): string[] {
  const found: string[] = [];
  let at = 0;
  for (const length of lengths) {
    if (at >= texts.length) break;
    found.push(texts.slice(at, at + length).join(''));
    at += length;
  }
  return found;
}

test.each(Object.entries(PROTOCOLS))(
  '%s: requests and failures are counted, however they are coalesced into segments',
  (protocol, exchange) => {
    fc.assert(
      fc.property(fc.array(fc.boolean(), { minLength: 1, maxLength: 20 }), cuts, cuts, (outcomes, asked, answered) => {
        const wire = new Wire();
        const exchanges = outcomes.map((isError, index) => exchange(index, isError));
        wire.open(ALICE);
        for (const text of segments(
          exchanges.map(([request]) => request),
          asked,
        ))
          wire.send({ ...ALICE, text });
        wire.nowMs += 3;
        for (const text of segments(
          exchanges.map(([, answer]) => answer),
          answered,
        ))
          wire.send({ ...ALICE, text, isOutgoing: true });
        const errors = outcomes.filter(Boolean).length;
        expect(wire.take()).toMatchObject([{ protocol, requests: outcomes.length, errors }]);
      }),
    );
  },
);

/** The same bytes, split into segments of these lengths. */
function recut(texts: readonly string[], lengths: Iterable<number>): string[] {
  const found: string[] = [];
  let text = texts.join('');
  for (const length of lengths) {
    if (text === '') break;
    found.push(text.slice(0, length));
    text = text.slice(length);
  }
  return found;
}

test.each(Object.entries(PROTOCOLS).filter(([protocol]) => protocol !== 'http'))(
  '%s: pipelined requests are counted, wherever their segments are split',
  (protocol, exchange) => {
    const lengths = fc.infiniteStream(fc.integer({ min: 1, max: 300 }));
    fc.assert(
      fc.property(
        fc.array(fc.boolean(), { minLength: 1, maxLength: 30 }),
        lengths,
        lengths,
        (outcomes, cuts, others) => {
          const wire = new Wire();
          const [first, ...rest] = [false, ...outcomes].map((isError, index) => exchange(index, isError));
          wire.open(ALICE);
          wire.exchange(ALICE, first?.[0] ?? '', first?.[1] ?? '', 3);
          const asked = recut(
            rest.map(([request]) => request),
            cuts,
          );
          const answered = recut(
            rest.map(([, answer]) => answer),
            others,
          );
          for (const text of asked) wire.send({ ...ALICE, text });
          wire.nowMs += 3;
          for (const text of answered) wire.send({ ...ALICE, text, isOutgoing: true });
          const [flow] = wire.take();
          const requests = outcomes.length + 1;
          expect(flow).toMatchObject({ protocol, requests, errors: outcomes.filter(Boolean).length, waiting: 0 });
          expect(flow?.latency.reduce((sum, [, count]) => sum + count, 0)).toBe(requests);
        },
      ),
    );
  },
);
