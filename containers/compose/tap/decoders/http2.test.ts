import fc from 'fast-check';
import { expect, test } from 'vitest';
import { frame2, Wire } from '../packets.testing.ts';
import { http2 } from './http2.ts';

const bytes = (text: string) => Uint8Array.from(text, (letter) => letter.charCodeAt(0));
const call = (stream: number) => frame2(1, 4, stream, '\x83\x86');

/** A connection with alternating requests and responses; reports whether the last one failed. */
function expectedResponses() {
  const { request, response, ...rest } = http2.decoder();
  const ask = (stream: number) => request(bytes(call(stream)), 0, call(stream).length);
  const hear = (frames: string, captured = frames.length) => response(bytes(frames), 0, captured, frames.length);
  let stream = -1;
  const errorOf = (headers: string, captured?: number) => {
    stream += 2;
    ask(stream);
    const seen = hear(frame2(1, 4, stream, headers), captured);
    return seen?.unclear === 0 ? seen.streams?.[0]?.isError : 'unclear';
  };
  return { ask, hear, errorOf, ...rest };
}

test('requests are identified by stream id, and a gap in the ids shows how many were missed', () => {
  const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
  const [settings, data] = [frame2(4, 0, 0, ''), frame2(0, 1, 3, 'hello')];
  const { request, response } = http2.decoder();
  const ask = (text: string) => request(bytes(text), 0, text.length);
  const accepted = frame2(1, 4, 3, '\x88');
  expect(ask(preface + settings)).toBe('ignore');
  expect(ask(call(1))).toMatchObject({ count: 1, streams: [1] });
  expect(ask(call(3) + data + call(5))).toMatchObject({ count: 2, streams: [3, 5] });
  expect(ask(data)).toBeNull();
  response(bytes(accepted), 0, accepted.length);
  expect(ask(data)).toEqual({ count: 1, isTimed: false, startsAfter: 'pause' });
  expect(ask(frame2(0, 1, 3, ''))).toBe('ignore');
  expect(ask('the rest of a long message')).toBeNull();
  expect(ask(call(11))).toMatchObject({ count: 3, unclear: 2, streams: [11] });
  // Trailers after the body of the third request.
  expect(ask(call(5))).toBe('ignore');
});

test('a request is named by its method and path, in any HPACK encoding', () => {
  const { request } = http2.decoder();
  const named = (stream: number, headers: string) => {
    const seen = request(bytes(frame2(1, 4, stream, headers)), 0, headers.length + 9);
    return typeof seen === 'object' ? seen?.commands : seen;
  };
  expect(named(1, '\x83\x44\x0b/shop.A/Buy')).toEqual(['POST /shop.A/Buy']);
  expect(named(3, '\x40\x01a\x01b\x83\xbf')).toEqual(['POST /shop.A/Buy']);
  // A Huffman-coded path, and one indexed before the capture began.
  expect(named(5, '\x82\x04\x89\x61\x03\xa6\xba\x0a\xc5\x63\x4c\xff')).toEqual(['GET /sample/path']);
  expect(named(7, '\x82\xe0')).toEqual(['GET ?']);
});

test("a response's status determines failure, in any HPACK encoding", () => {
  expect(expectedResponses().hear(frame2(4, 0, 0, '') + frame2(0, 1, 3, 'hello'))).toMatchObject({
    count: 0,
    ended: [{ stream: 3 }],
  });
  // 200 and 500 by index, 503 as a literal and Huffman-coded, 403 as a literal.
  const statuses = ['\x88', '\x8e', '\x48\x03503', '\x48\x83\x6c\x0c\xff', '\x48\x03403'];
  const { errorOf } = expectedResponses();
  expect(statuses.map((status) => errorOf(status))).toEqual([false, true, true, true, false]);
});

test('an indexed status is recovered after the capture missed table insertions', () => {
  const { errorOf } = expectedResponses();
  const short = '\x40\x01a\x01b';
  const long = `\x40\x04long\x7f\x81\x01${'x'.repeat(256)}`;
  expect(errorOf(`\x88${short.repeat(9)}`)).toBe(false);
  expect(errorOf(`\x48\x03503${long}${short}`, 200)).toBe(true);
  expect(errorOf('\xc0')).toBe('unclear');
  expect(errorOf('\xc0')).toBe(true);
});

test('a response that uses table entries from before the capture is unclear, unless it visibly succeeds', () => {
  const { ask, hear, errorOf } = expectedResponses();
  // Possibly a 503; then a gRPC call that fails immediately.
  expect(errorOf('\xf0')).toBe('unclear');
  ask(3);
  expect(hear(frame2(1, 5, 3, '\x88\xc1\xc0'))).toMatchObject({ errors: 0, unclear: 1 });
  ask(5);
  expect(hear(frame2(1, 4, 5, '\x88\xc1') + frame2(0, 0, 5, 'found') + frame2(1, 5, 5, '\xc0'))).toMatchObject({
    errors: 0,
    unclear: 0,
  });
});

/** Encodes responses like a server: each has a unique header, and repeated headers are HPACK indexes. */
class Server {
  #table: string[] = [];

  answer(stream: number, status: string): string {
    const place = this.#table.indexOf(status);
    const isNew = place === -1;
    const first = isNew ? `\x48\x03${status}` : String.fromCharCode(0x80 + 62 + place);
    this.#table = ['', ...(isNew ? [status] : []), ...this.#table];
    const own = `\x40\x02id\x08${String(stream).padStart(8, '0')}`;
    // Split over two frames, followed by the body.
    return (
      frame2(1, 0, stream, first + own.slice(0, 5)) + frame2(9, 4, stream, own.slice(5)) + frame2(0, 1, stream, 'x')
    );
  }
}

test('no failure is missed, wherever header blocks and segments are split', () => {
  const lengths = fc.infiniteStream(fc.integer({ min: 1, max: 90 }));
  fc.assert(
    fc.property(
      fc.array(fc.constantFrom('503', '502', '201'), { minLength: 1, maxLength: 30 }),
      lengths,
      (all, cuts) => {
        const wire = new Wire();
        const ends = { peer: '10.0.0.2', peerPort: 40_000, localPort: 1_000 };
        const server = new Server();
        wire.open(ends);
        wire.send({ ...ends, text: all.map((_, index) => call(index * 2 + 1)).join('') });
        let text = all.map((status, index) => server.answer(index * 2 + 1, status)).join('');
        for (const length of cuts) {
          wire.send({ ...ends, text: text.slice(0, length), isOutgoing: true });
          text = text.slice(length);
          if (text === '') break;
        }
        const errors = all.filter((status) => status !== '201').length;
        expect(wire.take()).toMatchObject([{ requests: all.length, errors, unclear: 0 }]);
      },
    ),
  );
});
