import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { isWindows } from '#containers/shared/platform.ts';
import { anyCharacter } from '#protocol/any-text.testing.ts';
import { curlLine, shellQuoted } from './user-request.ts';

test('quotes only the arguments that need it', () => {
  expect(['a/b:c', '', 'a b', "it's", '$HOME', '*', '-X'].map(shellQuoted)).toEqual([
    'a/b:c',
    "''",
    "'a b'",
    `'it'\\''s'`,
    "'$HOME'",
    "'*'",
    '-X',
  ]);
});

test.skipIf(isWindows())('any arguments round-trip through a POSIX shell', () => {
  const word = fc.string({ unit: anyCharacter }).map((text) => text.replaceAll('\0', ''));
  // One batch, because starting a shell dominates the cost.
  const words = fc.sample(word, 200);
  const printed = execFileSync('sh', ['-c', `printf '%s\\0' ${words.map(shellQuoted).join(' ')}`]);
  expect(printed.toString().split('\0').slice(0, -1)).toEqual(words);
});

test('formats a request as one curl command', () => {
  expect(curlLine({ method: 'GET', url: 'http://127.0.0.1:1/records/a' })).toBe('curl -i http://127.0.0.1:1/records/a');
  expect(curlLine({ method: 'PUT', url: 'http://h/r', headers: { 'Content-Type': 'text/plain' }, body: '@file' })).toBe(
    "curl -i -X PUT http://h/r -H 'Content-Type: text/plain' --data-raw @file",
  );
});

test('keeps curl from normalising the record key ..', () => {
  expect(curlLine({ method: 'GET', url: 'http://h/records/..' })).toBe('curl -i --path-as-is http://h/records/..');
  expect(curlLine({ method: 'GET', url: 'http://h/records/a..b' })).toBe('curl -i http://h/records/a..b');
});
