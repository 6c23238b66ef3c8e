import fc from 'fast-check';
import { expect, test } from 'vitest';
import { linksIn, quotablePath } from './page-links.ts';
import { parseRequests } from './parse-requests.ts';

const PAGE = new URL('http://localhost:8080/blog/');
const links = (html: string): string[] =>
  linksIn(html, PAGE).map(({ url, text }) => `${url.pathname}${url.search} ${text}`);

test('links are read as a browser reads them', () => {
  const html = `<a class=x href=post>First <b>post</b></a> <A HREF='/?a=1&#038;b=2#top'>Caf&eacute;</A>
    <a href="/news"><img src=x></a> <a\nhref="http://127.0.0.1:8080/news">News</a> <a href="/eliminar/2"><img alt="Eliminar"></a>
    <link href="/feed"> <a name="top"></a> <!-- <a href="/old"> --> <script>'<a href="/code">'</script>`;
  expect(links(html)).toEqual(['/blog/post First post', '/?a=1&b=2 Café', '/news News', '/eliminar/2 Eliminar']);
  expect(links('<base href="/app/"><a href="list">List</a>')).toEqual(['/app/list List']);
});

test.each([
  'href="http://example.com:8080/a"',
  'href="//localhost:5432/a"',
  'href="https://localhost:8080/a"',
  'href="http://ada:pw@localhost:8080/a"',
  'href="mailto:ada@example.com"',
  'href="#top"',
  'href="/"',
  'href="/user/logout"',
  'href="/logo.png"',
  'href="/todos/3" data-turbo-method="delete"',
])('<a %s> is not offered', (attributes) => expect(links(`<a ${attributes}>x</a>`)).toEqual([]));

test('one link of each kind comes first', () => {
  const html = ['/?p=1', '/?p=2', '/posts/first', '/posts/second/', '/about'].map((path) => `<a href="${path}"></a>`);
  expect(links(html.join('')).join('')).toBe('/?p=1 /posts/first /about /?p=2 /posts/second/ ');
});

test('a text is one short line without control characters', () => {
  expect(links('<a href="/a">a\u001b[2J\n\u202eb\u009b</a>')).toEqual(['/a a [2J b']);
  expect(links(`<a href="/a">${'é'.repeat(500)}</a>`)).toEqual([`/a ${'é'.repeat(59)}…`]);
});

test('a page is read up to where it is nested too deeply', () => {
  expect(links(`<a href="/a">A</a>${'<div>'.repeat(100_000)}<a href="/b">B</a>`)).toEqual(['/a A']);
  expect(links(`${'<p><b>text</b>'.repeat(1_000)}<a href="/b">B</a>`)).toEqual(['/b B']);
});

test.each([
  ['/search?q=a+b&page=2', '/search?q=a+b&page=2'],
  ['/café au lait', '/café%20au%20lait'],
  ['/$(id)?a=`id`!\\^', '/%24%28id%29?a=%60id%60%21%5C%5E'],
  ['/%PATH%', '/%25PATH%25'],
  ['/%CD%41', null],
  ['/”', null],
  [`/${'a'.repeat(200)}`, null],
])('%s is offered as %s', (href, path) => expect(quotablePath(new URL(href, PAGE))).toBe(path));

test('any address is inert between double quotes, and is read back as one request', () => {
  const piece = fc.oneof(
    fc.nat(0x30ff).map((code) => String.fromCodePoint(code)),
    fc.constantFrom(...'"\'`$!%\\?&|<>^ \né'.split('')),
  );
  fc.assert(
    fc.property(fc.array(piece), (pieces) => {
      const path = quotablePath(new URL(`${PAGE.href}x${pieces.join('')}`)) ?? '/';
      expect(path).not.toMatch(/["“”„'`$!\\^|<>\s\p{C}]|%[a-z]/iu);
      expect(parseRequests(`GET web:80${path}`)).toMatchObject([{ method: 'GET', address: `web:80${path}` }]);
    }),
  );
});
