import { expect, test } from 'vitest';
import { decodeText, detectEncoding, sampleOf } from './file-encoding.ts';

const TEXT = 'key,value\r\nname,Müller\r\n';
const utf16 = (text: string, isLittle: boolean): Uint8Array => {
  const bytes = Buffer.from(text, 'utf16le');
  return isLittle ? bytes : bytes.swap16();
};

test.each([
  ['UTF-8', Buffer.from(TEXT), 'utf-8', true],
  ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`), 'utf-8', true],
  ['UTF-16', utf16(`\ufeff${TEXT}`, true), 'utf-16le', true],
  ['big-endian UTF-16', utf16(`\ufeff${TEXT}`, false), 'utf-16be', true],
  ['UTF-16 without a mark', utf16(TEXT, true), 'utf-16le', true],
  ['big-endian UTF-16 without a mark', utf16(TEXT, false), 'utf-16be', true],
  ['Windows-1252', Buffer.from(TEXT, 'latin1'), 'windows-1252', false],
])('%s is recognised, and read without loss', (_, bytes, encoding, isCertain) => {
  const found = detectEncoding(bytes);
  expect(found).toEqual({ encoding, isCertain });
  expect(decodeText(bytes, found.encoding)).toBe(TEXT);
});

test('the sample shows the text around the first non-ASCII character', () => {
  expect(sampleOf(TEXT)).toBe('name,Müller');
  expect(sampleOf('plain')).toBe('');
});
