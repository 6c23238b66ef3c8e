import { expect, test } from 'vitest';
import type { RequestSpec } from '../../shared/input/request-spec.ts';
import { noted, responseOf } from './captured.testing.ts';
import { cookiesOf, headerLinesOf, parseCookies, receivedCookies, withCookies } from './cookies.ts';
import { followRedirects } from './redirect-page.ts';
import { ChainCopy, markStep, plainStep } from './write-steps.ts';

const date = 'Tue, 05 Mar 2024 12:00:00 GMT';
const setting = (...lines: string[]) => responseOf({ replyHeaders: { 'set-cookie': lines, date } });
const cookieOf = (request: RequestSpec): string => headerLinesOf(request, 'cookie').join();

function get(url: string, cookie?: string): RequestSpec {
  const { host, pathname } = new URL(url, 'http://shop.test');
  const headers = { Host: host, ...(cookie && { Cookie: cookie }) };
  return { method: 'GET', address: `web:80${pathname}`, headers, body: null, source: 'har' };
}

test.each([
  ['Expires=Thu, 19-Nov-1981 08:52:00 GMT', ''],
  ['Expires=Tue, 05 Mar 2024 11:59:59 GMT', ''],
  ['Expires=Tue, 05 Mar 2024 13:00:00 GMT', 'x'],
  ['Max-Age=0', ''],
  ['Max-Age=-1', ''],
  ['Max-Age=0600', 'x'],
  ['Max-Age=60; Expires=Thu, 01 Jan 1970 00:00:00 GMT', 'x'],
  ['HttpOnly', 'x'],
])('a cookie with %s has the value "%s"', (attributes, value) => {
  expect(cookiesOf(setting(`id=x; ${attributes}`))).toEqual([['id', value]]);
});

test.each([
  ['Path=/admin', '/admin/users', true],
  ['Path=/admin', '/administration', false],
  ['HttpOnly', '/account/orders', true],
  ['HttpOnly', '/orders', false],
  ['Path=/; Secure', 'http://shop.test:8080/', true],
  ['Path=/', 'http://api.shop.test/', false],
  ['Path=/; Domain=.Shop.test', 'http://api.shop.test/', true],
  ['Path=/; Domain=shop.test', 'http://myshop.test/', false],
  ['Path=/; Domain=example.com', '/', true],
  ['Path=/; Domain=example.com', 'http://example.com/', false],
])('a cookie from /account/login with %s goes to %s: %s', (attributes, url, isSent) => {
  const received = receivedCookies(get('/account/login'), setting(`id=new; ${attributes}`));
  expect(cookieOf(withCookies(get(url, 'id=old; lang='), received))).toBe(`id=${isSent ? 'new' : 'old'}; lang=`);
});

test('cookies of one name are kept by their path, the longest first', () => {
  const lines = ['id=a; Path=/', 'id=b; Path=/admin', 'id=c; Path=/', 'flash=; Path=/'];
  const received = receivedCookies(get('/'), setting(...lines));
  const sent = ['/admin', '/shop'].map((path) => cookieOf(withCookies(get(path, 'flash=1; id=old'), received)));
  expect(sent).toEqual(['id=b; id=c', 'id=c']);
  expect([...parseCookies('id=b; t="a=1"; id=c')]).toEqual([
    ['id', 'b'],
    ['t', '"a=1"'],
  ]);
});

test.each([
  ['id=old', 'id=new'],
  ['id=other', 'id=other'],
])('beyond its scope, a copy sends for %s of the smoke test %s', (cookie, sent) => {
  const login = markStep(plainStep(noted('POST /auth/start', { response: setting('id=old') })), []);
  const write = markStep(plainStep(noted('POST /orders', { headers: [['Cookie', cookie]] })), []);
  const copy = new ChainCopy([login, write], 'M');
  copy.receive(login, setting('id=new'));
  expect(cookieOf(copy.request(write))).toBe(sent);
});

test('a cookie waits for the redirect to its path', async () => {
  const first = { ...setting('flash=saved; Path=/orders'), status: 302 };
  const page = await followRedirects(
    get('/orders/new'),
    { ...first, headers: { ...first.headers, location: '/next' } },
    async (request) =>
      request.address.endsWith('/next')
        ? responseOf({ status: 302, location: `/orders/7${cookieOf(request)}` })
        : responseOf({ reply: `${request.address} ${cookieOf(request)}` }),
  );
  expect(page).toBe('web:80/orders/7 flash=saved');
});
