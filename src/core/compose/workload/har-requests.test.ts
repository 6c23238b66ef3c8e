import { expect, test } from 'vitest';
import { checkRequestFileSize, parseHar } from './har-requests.ts';

const SITE = 'http://localhost:3000';
const entry = (url: string, request: object = {}, mimeType = 'text/html', rest: object = {}) => ({
  request: { method: 'GET', url, headers: [], cookies: [], ...request },
  response: { status: 200, content: { mimeType } },
  ...rest,
});
const read = (...entries: object[]) => parseHar(JSON.stringify({ log: { version: '1.2', entries } }), 'site.har');
const post = (body: object) => ({ method: 'POST', postData: { text: JSON.stringify(body) } });

test('keeps read requests to this machine, and counts the skipped ones by reason', () => {
  const { requests, skipped } = read(
    entry(`${SITE}/issues?page=1`),
    entry(`${SITE}/issues?page=2`),
    entry(`${SITE}/graphql`, post({ query: 'query { viewer { id } }' }), 'application/json'),
    entry(`${SITE}/graphql`, post({ query: 'query A { a } mutation B { b }' }), 'application/json'),
    entry(`${SITE}/issues/1`, { method: 'DELETE' }),
    entry(`${SITE}/wp-login.php?action=logout`),
    entry(`${SITE}/app.js?v=1`, {}, ''),
    entry(`${SITE}/avatar/1`, {}, 'image/png'),
    entry('data:image/png;base64,AA=='),
    entry(`${SITE}/events`, {}, 'text/event-stream'),
    entry('https://example.org/collect'),
    entry(`${SITE}/me`, {}, '', { response: { status: 401 } }),
  );
  expect(requests.map(({ method, address }) => `${method} ${address}`)).toEqual([
    `GET ${SITE}/issues?page=2`,
    `POST ${SITE}/graphql`,
  ]);
  expect(skipped).toEqual({ duplicate: 1, write: 3, static: 3, stream: 1, 'other-host': 1, unsuccessful: 1 });
});

test('converts HTTP/2 headers, and keeps a host name that resolved to this machine', () => {
  const headers = [
    { name: ':authority', value: 'shop.test' },
    { name: 'cookie', value: 'a=1' },
    { name: 'cookie', value: 'b=2' },
  ];
  const { requests } = read(entry('https://shop.test/', { headers }, 'text/html', { serverIPAddress: '[::1]' }));
  expect(requests[0]?.address).toBe('https://localhost/');
  expect(requests[0]?.headers).toEqual({ Cookie: ['a=1; b=2'], Host: ['shop.test'] });
});

test('behind a local proxy, requests to other sites do not become requests to localhost', () => {
  const via = (serverIPAddress: string) => (url: string) => entry(url, {}, 'text/html', { serverIPAddress });
  const [local, remote] = [via('127.0.0.1'), via('203.0.113.7')];
  const kept = (...entries: object[]) => read(...entries).requests.map(({ address }) => new URL(address).pathname);
  const [page, mail] = [local(`${SITE}/page`), local('https://mail.example.org/inbox')];
  expect(kept(page, mail, local('http://api.shop.test/api'))).toEqual(['/page', '/api']);
  // Names from the hosts file: another request reached a remote address, or the file has only this site.
  expect(kept(page, mail, remote('https://example.net/fonts'))).toEqual(['/page', '/inbox']);
  expect(kept(local('https://example.org/home'), mail)).toEqual(['/home', '/inbox']);
});

test.each([
  [true, { query: 'fragment F on User { id } query { me { ...F } }' }],
  [true, { query: '# The viewer\nquery { me { id } }' }],
  [true, [{ query: '{ a }' }, { query: 'query B { b }' }]],
  [false, [{ query: '{ a }' }, { query: 'mutation { b }' }]],
  [false, { query: 'fragment F on User { id } mutation { rename { ...F } }' }],
  [false, { query: 'fragment F on User { id } subscription { joined { ...F } }' }],
  [false, { query: 'fragment of a search' }],
  [false, []],
])('a GraphQL body is a read: %s for %j', (isRead, body) => {
  expect(read(entry(`${SITE}/graphql`, post(body))).skipped).toEqual(isRead ? {} : { write: 1 });
});

test('takes cookies from the HAR cookie list if no header has them', () => {
  const { requests } = read(entry(SITE, { cookies: [{ name: 'id', value: '42' }] }));
  expect(requests[0]?.headers).toEqual({ Cookie: ['id=42'] });
});

test.each([
  ['{"log": {"entries": [s3cret', 'incomplete or not valid JSON'],
  ['{"s3cret": 1}', 'log is missing'],
  ['{"log": {"entries": [{"request": {"method": "GET"}}]}}', 'log.entries.0.request.url is missing'],
])('%s is rejected without echoing its content', (text, cause) => {
  expect(() => parseHar(text, 'site.har')).toThrow(cause);
  expect(() => parseHar(text, 'site.har')).not.toThrow('s3cret');
});

test('a file above the size limit is rejected', () => {
  expect(() => checkRequestFileSize(2 ** 26, 'site.har')).not.toThrow();
  expect(() => checkRequestFileSize(2 ** 26 + 1, 'site.har')).toThrow('site.har is larger than 64 MiB');
});
