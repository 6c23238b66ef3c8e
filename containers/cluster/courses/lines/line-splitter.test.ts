import fc from 'fast-check';
import { expect, test } from 'vitest';
import { TextLineSplitter, type InputLine } from './line-splitter.ts';

const BYTES_MAX = 20;
const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Returns the lines in these packets. */
function read(packets: readonly Uint8Array[]): InputLine[] {
  const splitter = new TextLineSplitter(BYTES_MAX);
  return [...packets.flatMap((packet) => splitter.take(packet)), ...splitter.end()];
}

const texts = (lines: readonly InputLine[]): string[] =>
  lines.map((line) => (line.kind === 'text' ? line.text : line.kind));

test('a line ends with LF, CRLF or the end of the connection', () => {
  expect(texts(read([encode('1+1\r\n\n año \nend')]))).toEqual(['1+1', '', ' año ', 'end']);
  expect(read([encode('')])).toEqual([]);
});

test('an overlong line is reported once, immediately, and the next line is read normally', () => {
  const splitter = new TextLineSplitter(BYTES_MAX);
  expect(texts(splitter.take(encode('x'.repeat(BYTES_MAX))))).toEqual([]);
  expect(texts(splitter.take(encode('x')))).toEqual(['too-long']);
  expect(texts(splitter.take(encode('x'.repeat(100_000))))).toEqual([]);
  expect(texts(splitter.take(encode('xx\nnext\n')))).toEqual(['next']);
  expect(splitter.end()).toEqual([]);
});

test('invalid UTF-8 is decoded as Latin-1 unless it is binary', () => {
  const bytes = Uint8Array.of(0xc3, 0x28, 0x0a, 0x6f, 0x6b, 0x0a, 0xe2, 0x82);
  expect(texts(read([bytes]))).toEqual(['Ã(', 'ok', 'â\u0082']);
  expect(texts(read([Uint8Array.of(0xc3, 0x28, 0x01, 0x0a, 0x6f)]))).toEqual(['no-text', 'o']);
});

test('byte order marks and NUL bytes are stripped', () => {
  expect(texts(read([encode('\ufeff2+3\n\0\ufeff1+1\r\n\0')]))).toEqual(['2+3', '1+1']);
  expect(texts(read([encode('2+3\0')]))).toEqual(['2+3']);
});

test('a late newline after a flushed line does not produce an empty line', () => {
  const splitter = new TextLineSplitter(BYTES_MAX);
  for (const lineEnd of ['\n', '\r\n', '\0\n']) {
    expect(texts(splitter.take(encode('1+1')))).toEqual([]);
    expect(texts(splitter.end())).toEqual(['1+1']);
    expect(texts(splitter.take(encode(`${lineEnd}\n2+2\n`)))).toEqual(['', '2+2']);
  }
});

test('an unterminated line is read normally after an overlong one', () => {
  const splitter = new TextLineSplitter(BYTES_MAX);
  expect(texts(splitter.take(encode('x'.repeat(BYTES_MAX + 1))))).toEqual(['too-long']);
  expect(texts(splitter.end())).toEqual([]);
  splitter.take(encode('1+1'));
  expect(texts(splitter.end())).toEqual(['1+1']);
});

test('the lines do not depend on packet boundaries', () => {
  const line = fc.oneof(fc.string({ unit: 'grapheme', maxLength: 12 }), fc.constant('x'.repeat(30)));
  const anything = fc.tuple(fc.array(line, { maxLength: 8 }), fc.uint8Array({ maxLength: 20 }));
  fc.assert(
    fc.property(anything, fc.array(fc.nat({ max: 400 })), ([given, rubbish], cuts) => {
      const bytes = Buffer.concat([encode(given.map((text) => `${text}\n`).join('')), rubbish]);
      const at = [...new Set([0, ...cuts.map((cut) => cut % (bytes.length + 1)), bytes.length])].sort((a, b) => a - b);
      const packets = at.slice(1).map((end, n) => Uint8Array.from(bytes.subarray(at[n], end)));
      expect(read(packets)).toEqual(read([bytes]));
    }),
  );
});
