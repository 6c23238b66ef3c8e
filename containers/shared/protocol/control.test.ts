import { expect, test } from 'vitest';
import { webOrigin } from './control.ts';

test.each([
  ['http://localhost:5173', 'http://localhost:5173'],
  ['http://localhost:5173/', 'http://localhost:5173'],
  ['HTTP://LocalHost:5173', 'http://localhost:5173'],
  [' http://localhost:5173/\u00a0\r\n', 'http://localhost:5173'],
  ['http://localhost:80', 'http://localhost'],
  ['https://example.org:443/', 'https://example.org'],
  ['http://[::1]:443/', 'http://[::1]:443'],
])('%j is the origin %s', (typed, origin) => {
  expect(webOrigin.parse(typed)).toBe(origin);
});

test.each([
  ['http://localhost:5173/app', 'without a path'],
  ['http://localhost:5173/?a=1', 'without a query or fragment'],
  ['http://localhost:5173/#top', 'without a query or fragment'],
  ['http://me@localhost:5173', 'without a user name or password'],
  ['http://localhost:99999', 'with a valid host and port'],
  ['localhost:5173', 'starting with http:// or https://'],
  ['file:///index.html', 'starting with http:// or https://'],
  ['null', 'starting with http:// or https://'],
])('%j is rejected: %s', (typed, cause) => {
  expect(webOrigin.safeParse(typed).error?.issues.map(({ message }) => message)).toEqual([
    `must be like http://localhost:5173, ${cause}`,
  ]);
});
