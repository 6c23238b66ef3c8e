import { expect, test } from 'vitest';
import { otherProtocol } from './other-protocol.ts';

test.each([
  ['GET / HTTP/1.1', 'HTTP'],
  ['POST /lines HTTP', 'HTTP'],
  ['OPTIONS * HTTP/1', 'HTTP'],
  ['CONNECT host:443', 'HTTP'],
  ['\x16\x03\x01\x02\x00\x01', 'binary'],
  ['\x00\x01\x00\x00\x21\x12', 'binary'],
  ['4 * (2 + 3)\n', null],
  ['GET well soon\n', null],
  ['Cliente', null],
  ['Hola servidor', null],
  ['\n', null],
  ['¡Hola!', null],
  ['', null],
])('%j is %s', (start, expected) => {
  expect(otherProtocol(start)).toBe(expected);
});
