import { expect, test } from 'vitest';
import type { TapLesson } from '../../shared/protocol/tap.ts';
import { Exchanges } from './exchanges.ts';
import { packetOf, type Ends } from './packets.testing.ts';

const BROWSER = { peer: '10.0.0.9', peerPort: 40_000, localPort: 80 };
const GET = 'GET /a?b=1 HTTP/1.1\r\nHost: shop:80\r\nCookie: s=1\r\n\r\n';
const OK = 'HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\n<p>';

/** A number skips that many of the client's bytes; a negative one repeats them. */
function lessonsOf(segments: (string | number)[], ends: Partial<Ends> = {}, hasInternal = false): TapLesson[] {
  const lessons: TapLesson[] = [];
  const exchanges = new Exchanges({ ports: [80], except: ['10.0.0.2'], hasInternal }, (lesson) => lessons.push(lesson));
  const sequences = { client: 1_000, server: 1_000 };
  for (const text of segments) {
    const side = String(text).startsWith('HTTP/') ? 'server' : 'client';
    if (typeof text === 'string')
      exchanges.add(packetOf({ ...BROWSER, ...ends, text, isOutgoing: side === 'server', sequence: sequences[side] }));
    sequences[side] += typeof text === 'string' ? text.length : text;
  }
  exchanges.close();
  return lessons;
}

test.each(['Content-Length: 10', 'Connection: close'])('reads the body of a response with %s', (header) => {
  const segments = [`HTTP/1.1 200 OK\r\n${header}\r\n\r\n`, 'HTTP/', 'HTTP/'];
  expect(lessonsOf([GET, ...segments, GET, OK])).toMatchObject([{ response: segments.join('') }, { response: OK }]);
});

test('pairs each request with its final response', () => {
  const post = 'POST /b HTTP/1.1\r\nContent-Length: 3\r\n\r\n';
  const redirect = 'HTTP/1.1 302 Found\r\nlocation: /b/1\r\n\r\n';
  const headers = [
    ['Host', 'shop:80'],
    ['Cookie', 's=1'],
  ];
  expect(lessonsOf([GET, OK, post, 'HTTP/1.1 100 Continue\r\n\r\n', 'a=\xff', -3, 'a=\xff', redirect])).toMatchObject([
    { method: 'GET', target: '/a?b=1', headers, body: '', status: 200, contentType: 'text/html' },
    { method: 'POST', body: 'a=\xff', status: 302, location: '/b/1' },
  ]);
});

test('reassembles a chunked body, wherever the segments end', () => {
  const text = 'PUT /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n4;x\r\nab\r\n\r\n1\r\nc\r\n0\r\nSum: 1\r\n\r\n';
  for (let at = text.indexOf('\r'); at < text.length; at += 1)
    expect(lessonsOf([text.slice(0, at), text.slice(at), OK, GET, OK])).toMatchObject([
      { body: 'ab\r\nc' },
      { body: '' },
    ]);
});

test.each([
  ['a missed packet', ['POST /b HTTP/1.1\r\nContent-Length: 4\r\n\r\na', 2, 'bcd']],
  ['a body above the limit', ['POST /b HTTP/1.1\r\nContent-Length: 40000000\r\n\r\n', 'abc']],
  ['an invalid length', ['POST /b HTTP/1.1\r\nContent-Length: -1\r\n\r\n']],
])('drops a request with %s, and reads the next', (_, segments) => {
  expect(lessonsOf([...segments, OK, GET, OK])).toMatchObject([{ problem: 'incomplete' }, { target: '/a?b=1' }]);
});

test('names TLS and HTTP/2', () => {
  expect(lessonsOf(['\x16\x03\x01\x02\x00'])).toEqual([{ port: 80, problem: 'tls' }]);
  expect(lessonsOf(['PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'])).toEqual([{ port: 80, problem: 'http2' }]);
});

test('captures nothing on another port, or from a service of the project', () => {
  expect([lessonsOf([GET, OK], { localPort: 81 }), lessonsOf([GET, OK], { peer: '10.0.0.2' })]).toEqual([[], []]);
});

test('of the project’s own requests, only the readable writes are reported, and only if they are wanted', () => {
  const segments = [GET, OK, 'POST /hooks HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}', OK, 'POST /x HTTP/1.1\r\n', 9, 'a'];
  expect(lessonsOf(segments, { peer: '10.0.0.2' })).toEqual([]);
  expect(lessonsOf(segments, { peer: '10.0.0.2' }, true)).toMatchObject([{ target: '/hooks', isInternal: true }]);
  expect(lessonsOf(segments, {}, true).filter((lesson) => 'isInternal' in lesson)).toEqual([]);
});
