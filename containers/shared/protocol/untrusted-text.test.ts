import { expect, test } from 'vitest';
import { printable, displayText } from './untrusted-text.ts';

test('terminal control and bidirectional override characters are escaped', () => {
  expect(printable('a\u001b]0;owned\u0007b\u009b2J')).toBe('a\\u001b]0;owned\\u0007b\\u009b2J');
  expect(printable('txt.\u202egpj')).toBe('txt.\\u202egpj');
  expect(printable('one\ttwo\nthree ñ 👩‍🚀')).toBe('one\ttwo\nthree ñ 👩‍🚀');
});

test('escaped JSON parses to the same value', () => {
  const value = { key: 'a\u009b\u202e\u001b' };
  expect(JSON.parse(printable(JSON.stringify(value)))).toEqual(value);
});

test('untrusted text becomes one line of bounded length', () => {
  expect(displayText('a\nb', 10)).toBe('a\\u000ab');
  expect(displayText('x'.repeat(100_000), 10)).toBe(`${'x'.repeat(10)}…`);
});
