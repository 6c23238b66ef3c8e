import { expect, test } from 'vitest';
import { kindOf, linksIn, mayBeStore, webPortsOf } from './found-requests.ts';

const PAGE = new URL('http://localhost:8080/blog/');
const links = (html: string): string[] => linksIn(html, PAGE).map(({ href }) => href);

test('links are resolved against their page, however they are quoted', () => {
  const html = `<a class=x href=post>1</a> <A HREF='/?p=1#top'>2</A> <a\nhref="http://127.0.0.1:8080/news">3</a>
    <link href="/feed"> <a name="top"> <a data-href="/other">`;
  expect(links(html)).toEqual([
    'http://localhost:8080/blog/post',
    'http://localhost:8080/?p=1',
    'http://127.0.0.1:8080/news',
  ]);
});

test.each([
  'href="http://example.com:8080/"',
  'href="//localhost:5432/"',
  'href="https://localhost:8080/"',
  'href="http://ada:pw@localhost:8080/"',
  'href="mailto:ada@example.com"',
  'href="/user/logout"',
  'href="/logo.png"',
  'href="/todos/3/delete"',
  'href="/deleteUser/3"',
  'href="/cart/add_item"',
  'href="/?action=trash"',
  'href="/?a=1&#038;b=2"',
  'href="/wp-admin/install.php"',
  'href="/todos/3" data-turbo-method="delete"',
  'href="/todos/3" rel="nofollow"',
])('<a %s> is not followed', (attributes) => expect(links(`<a ${attributes}>x</a>`)).toEqual([]));

test('pages of one kind count once', () => {
  const paths = ['/?p=1', '/?p=2', '/?cat=1', '/posts/first', '/posts/second/', '/posts', '/about'];
  expect(new Set(paths.map((path) => kindOf(new URL(path, PAGE)))).size).toBe(5);
});

function isProbed(name: string, image: string, port: number, protocol?: 'http' | 'redis'): boolean {
  const ports = [{ container: port, host: 40_000, protocol: 'tcp' as const }];
  const service = { service: name, image, ports, hostNetwork: false, interactive: false };
  return webPortsOf([{ node: name, service }], protocol ? [{ to: name, port, protocol }] : []).length > 0;
}

test('a port is not probed if its number, service, image, protocol or process suggests a store', () => {
  expect(isProbed('app', 'app', 7000)).toBe(true);
  expect(isProbed('feedback', 'postgrest/postgrest:v12', 3000, 'http')).toBe(true);
  expect(isProbed('app', 'app', 5432)).toBe(false);
  expect(isProbed('orders-db', 'app', 7000)).toBe(false);
  expect(isProbed('app', 'registry:5000/bitnami/redis:7', 7000)).toBe(false);
  expect(isProbed('app', 'app', 7000, 'redis')).toBe(false);
  expect(mayBeStore(7000, ['sh', 'redis-server'])).toBe(true);
  expect(mayBeStore(80, ['nginx', 'redis-server'])).toBe(false);
});
