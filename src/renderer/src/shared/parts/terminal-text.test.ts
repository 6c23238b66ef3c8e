import { expect, test } from 'vitest';
import { terminalLine, escapeBidi } from './terminal-text.ts';

const shown = (text: string): string =>
  terminalLine(text)
    .map((piece) => piece.text)
    .join('');

test.each([
  ['a progress bar keeps its last state', '10 %\r50 %\r100 %', '100 %'],
  ['a shorter text overwrites only the start of a longer one', '100 %\r5', '500 %'],
  ['erasing the line removes the old text', '100 %\r\u001B[K5 %', '5 %'],
  ['backspaces and cursor movements', 'abc\b\bX\u001B[1GY\u001B[2CZ', 'YXcZ'],
  ['titles and links are left out', '\u001B]0;title\u0007a\u001B]8;;http://x\u001B\\link\u001B]8;;\u001B\\', 'alink'],
  ['a surrogate pair takes one cell', 'a🙂\rb', 'b🙂'],
])('%s', (_, text, expected) => {
  expect(shown(text)).toBe(expected);
});

test('ANSI colours map to theme colours', () => {
  const colours = (text: string) => terminalLine(text).map(({ text, colour }) => [text, colour]);
  expect(colours('\u001B[31mred\u001B[0m plain \u001B[1;92mgreen')).toEqual([
    ['red', 'error'],
    [' plain ', null],
    ['green', 'ok'],
  ]);
  expect(colours('\u001B[38;5;196ma\u001B[38;2;20;200;30mb\u001B[48;5;21;39mc')).toEqual([
    ['a', 'error'],
    ['b', 'ok'],
    ['c', null],
  ]);
});

test('bidi control characters are escaped', () => {
  expect(escapeBidi('\u202Etxt.exe')).toBe('[U+202E]txt.exe');
  expect(shown('\u202Etxt.exe')).toBe('[U+202E]txt.exe');
});

test.each(['C', 'G'])('the cursor stops at the right edge after command %s', (command) => {
  expect(shown(`\u001B[999999999${command}x`)).toBe(`${' '.repeat(500)}x`);
});
