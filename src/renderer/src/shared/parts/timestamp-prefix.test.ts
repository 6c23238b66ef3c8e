import { expect, test } from 'vitest';
import { timestampPrefixLength, withoutPrefix } from './timestamp-prefix.ts';

const AT = Date.parse('2026-05-03T12:00:01.200Z');
const rest = (line: string, atMs: number | null = AT): string => line.slice(timestampPrefixLength(line, atMs));

test.each([
  ['2026-05-03T12:00:01.199Z info master ready', 'info master ready'],
  ['2026-05-03 14:00:01,199 INFO started', 'INFO started'],
  ['2026-05-03 17:30:01 INFO started', 'INFO started'],
  ['[2026-05-03 12:00:01 +0000] [7] [INFO] Listening', '[7] [INFO] Listening'],
  ['2026-05-03T14:00:01+0200 up', 'up'],
  ['2026/05/03 12:00:01 [notice] 1#1: start', '[notice] 1#1: start'],
])('%s', (line, expected) => {
  expect(rest(line)).toBe(expected);
});

test.each([
  ['a timestamp far from the time of the line', '2026-05-03T09:07:00Z next run'],
  ['a timestamp later in the line', 'ready at 2026-05-03T12:00:01Z'],
])('%s stays', (_, line) => {
  expect(rest(line)).toBe(line);
  expect(rest('2026-05-03T12:00:01Z up', null)).toBe('2026-05-03T12:00:01Z up');
});

test('removing the prefix preserves the styles of the remaining text', () => {
  const piece = (text: string, isBold = false) => ({ text, isBold, colour: null });
  expect(withoutPrefix([piece('12:0'), piece('0 INFO', true), piece(' up')], 6)).toEqual([
    piece('INFO', true),
    piece(' up'),
  ]);
});
