import { expect, test } from 'vitest';
import { keywordOf } from './call-positions.ts';
import { steadyBodyOf } from './decoders/http.ts';

const resp = (...words: string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

test.each([
  ['INCRBY', resp('incrby', 'credits:7', '50'), 'credits'],
  ['LPUSH', resp('MULTI') + resp('LPUSH', 'jobs', 'refresh'), 'jobs'],
  ['EVAL', resp('EVAL', 'local n = 1\nreturn n', '2', '{bull}:mail:id', 'credits:7'), 'bull'],
  ['SET', resp('SET', 'ada@example.com', '1'), undefined],
  ['SET', resp('SET', 'a81f3c', '1'), undefined],
  ['EXEC', resp('EXEC'), undefined],
])('the keyword of %s, case %#', (command, payload, keyword) => {
  expect(keywordOf(command, payload)).toBe(keyword);
});

test('two bodies are equal if only their times and UUIDs differ', () => {
  const bodyOf = (cents: number, second: number) => {
    const body = JSON.stringify({
      cents,
      id: crypto.randomUUID(),
      at: `2027-01-04T09:00:0${second}Z`,
      t: 1_799_000_000 + second,
    });
    return steadyBodyOf(`POST /charges HTTP/1.1\r\ncontent-length: ${body.length}\r\n\r\n${body}`);
  };
  expect([bodyOf(50, 1) === bodyOf(50, 2), bodyOf(50, 1) === bodyOf(100, 1)]).toEqual([true, false]);
});
