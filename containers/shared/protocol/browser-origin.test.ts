import { expect, test } from 'vitest';
import { foreignPage } from './browser-origin.ts';

const host = '127.0.0.1:41000';

test.each([
  ['a program', { host }],
  ['a program inside the network', { host: 'master:8080' }],
  ['the address bar', { host, 'sec-fetch-site': 'none' }],
  ['a same-origin page', { host, origin: `http://${host}`, 'sec-fetch-site': 'same-origin' }],
])('a request from %s is allowed', (_, headers) => {
  expect(foreignPage(headers)).toBeNull();
});

test.each([
  ['a form on another site', { host, origin: 'https://evil.example', 'sec-fetch-site': 'cross-site' }],
  ['an image on another site', { host, 'sec-fetch-site': 'cross-site' }],
  ['another port of this machine', { host, origin: 'http://127.0.0.1:3000', 'sec-fetch-site': 'same-site' }],
  ['a page without an origin', { host, origin: 'null', 'sec-fetch-site': 'cross-site' }],
  ['a DNS-rebound name', { host: 'evil.example', origin: 'http://evil.example', 'sec-fetch-site': 'same-origin' }],
  ['a DNS-rebound name without an origin', { host: 'evil.example', 'sec-fetch-site': 'same-origin' }],
  ['an old browser', { host, origin: 'http://evil.example' }],
])('a request from %s is rejected', (_, headers) => {
  expect(foreignPage(headers)).not.toBeNull();
});
