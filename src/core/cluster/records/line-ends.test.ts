import { expect, test } from 'vitest';
import { withLineEndsOf } from './line-ends.ts';

test.each([
  ['a\nb\r\nc', 'a\nb\nc!', 'a\nb\r\nc!'],
  ['a\rb\r\nc\n', 'a\nB\nc\n', 'a\rB\r\nc\n'],
  ['a\r\nb\nc\r\nd', 'a\nnew\nb\nc\nd', 'a\r\nnew\r\nb\nc\r\nd'],
  ['a\nb\r\nc\r\nd', 'a\nd', 'a\nd'],
  ['a\r\nb', 'a\nb\n', 'a\r\nb\r\n'],
  ['a\r\n', '', ''],
  ['a\rb\nc', 'a\n\nc', 'a\r\rc'],
  ['a\nb', 'x\ny\nz', 'x\ny\nz'],
])('%j, edited to %j', (original, edited, expected) => {
  expect(withLineEndsOf(original, edited)).toBe(expected);
  expect(withLineEndsOf(original, original.replaceAll(/\r\n?/g, '\n'))).toBe(original);
});
