import { expect, test } from 'vitest';
import { encodedBytes, encodeEntries, hasLaterWrite, markWrite } from './log-format.ts';

function written(...texts: string[]): Buffer {
  const entries = texts.map((text) => Buffer.from(text));
  const bytes = Buffer.alloc(encodedBytes(entries));
  encodeEntries(entries, bytes, 0);
  markWrite(bytes);
  return bytes;
}

test('a write whose beginning was lost in a crash is a torn tail, even at the start of a segment', () => {
  const torn = written('one', 'two', 'three').fill(0, 0, 14);
  expect(hasLaterWrite(torn, 0)).toBe(false);
  const before = written('zero');
  expect(hasLaterWrite(Buffer.concat([before, torn]), before.length)).toBe(false);
  expect(hasLaterWrite(Buffer.concat([torn, written('four')]), 0)).toBe(true);
});

test('a later write of any size is found after a corrupt payload', () => {
  const damaged = written('one').fill(0, 9, 10);
  const large = written('x'.repeat(600_000));
  expect(hasLaterWrite(Buffer.concat([damaged, large]), 0)).toBe(true);
  expect(hasLaterWrite(Buffer.concat([damaged, large.subarray(0, -1)]), 0)).toBe(false);
});
