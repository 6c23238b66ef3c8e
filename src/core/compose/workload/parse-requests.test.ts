import { describe, expect, test } from 'vitest';
import { parseRequests } from './parse-requests.ts';
import { fromByteString } from './shell-words.ts';

const FILES: Record<string, Uint8Array> = {
  'my order.bin': Uint8Array.of(0x08, 0x96, 0x01, 0xff, 0x0a),
  jar: new TextEncoder().encode('# Netscape HTTP Cookie File\n\n#HttpOnly_localhost\tFALSE\t/\tFALSE\t0\tid\t42\r\n'),
};
const parse = (text: string) => parseRequests(text, (file) => FILES[file] ?? expect.unreachable(file));
const bytesOf = (text: string): string => atob(parse(text)[0]?.body ?? '');

describe('a request copied from a browser', () => {
  const body = '{"note":"it\'s 100%off \\"é\\" a\\\\b & c!"}';
  test.each([
    [
      'Chrome for bash',
      String.raw`curl 'http://localhost:3000/api?tags\[\]=a%20b&x=1' \
  -H 'content-type: application/json' \
  -b 'id=42; theme=dark' \
  -H 'if-none-match: W/"7"' \
  --data-raw $'{"note":"it\'s 100%off \\"é\\" a\\\\b & c\u0021"}' \
  --insecure`,
    ],
    [
      'Chrome for cmd',
      String.raw`curl ^"http://localhost:3000/api?tags^\[^\]=a^%^20b^&x=1^" ^
  -H ^"content-type: application/json^" ^
  -b ^"id=42; theme=dark^" ^
  --data-raw ^"^{^\^"note^\^":^\^"it's 100^%^off ^\^\^\^"^é^\^\^\^" a^\^\^\^\b ^& c^!^\^"^}^"`.replaceAll('\n', '\r\n'),
    ],
    [
      'Firefox for bash',
      String.raw`curl 'http://localhost:3000/api?tags[]=a%20b&x=1' --globoff --compressed -X POST -H 'content-type: application/json' -H 'Connection: keep-alive' -H 'Cookie: id=42; theme=dark' --data-raw $'{"note":"it\'s 100%off \\"\xc3\xa9\\" a\\\\b & c\041"}'`,
    ],
    [
      'an older Firefox for cmd',
      String.raw`curl.exe "http://localhost:3000/api?tags[]=a"%"20b&x=1" -X POST -H "content-type: application/json" -H "Cookie: id=42; theme=dark" --data-raw "{""note"":""it's 100"%"off \\""é\\"" a\\\\b & c!""}"`,
    ],
    [
      'Safari',
      String.raw`curl 'http://localhost:3000/api?tags[]=a%20b&x=1' \
-X 'POST' \
-H 'content-type: application/json' \
-H 'Content-Length: 41' \
-H 'Cookie: id=42; theme=dark' \
--data-binary $'{"note":"it\'s 100%off \\"\u00e9\\" a\\\\b & c!"}'`,
    ],
  ])('%s', (_, command) => {
    expect(parse(command)).toEqual([
      {
        method: 'POST',
        address: 'http://localhost:3000/api?tags[]=a%20b&x=1',
        headers: { 'content-type': ['application/json'], Cookie: ['id=42; theme=dark'] },
        body: expect.any(String),
        bodyEncoding: 'base64',
        source: 'curl',
      },
    ]);
    expect(fromByteString(bytesOf(command))).toBe(body);
  });
});

test.each([
  ['bash', "curl 'web:80/a' \\\n  -H 'A: 1' ;\ncurl 'web:80/b'"],
  ['cmd', 'curl ^"web:80/a^" ^\r\n  -H ^"A: 1^" &\r\ncurl ^"web:80/b^"'],
  ['lines', '\uFEFF# pages\r\n\r\n get\u00a0 web:80/a -H "A: 1"\r\n"web:80/b"\r\n'],
  ['a terminal', '$ curl -sSL -XGET --header="A: 1" --url web:80/a\nGET web:80/b HTTP/1.1'],
])('several requests from %s', (_, text) => {
  expect(parse(text)).toMatchObject([
    { method: 'GET', address: 'web:80/a', headers: { A: ['1'] }, body: null },
    { method: 'GET', address: 'web:80/b' },
  ]);
});

test('a body is sent byte for byte', () => {
  expect(bytesOf('PUT web:80/ --data-binary "@my order.bin"')).toBe('\x08\x96\x01\xff\n');
  expect(bytesOf(String.raw`curl web:80/ --data-raw $'\x08\x96\r\n\ud83d\ude00'`)).toBe('\x08\x96\r\n\xf0\x9f\x98\x80');
  expect(bytesOf('curl ^"web:80/^" --data-raw ^"a^\n\nb^"')).toBe('a\nb');
  expect(bytesOf('curl web:80/ --data-raw @jar')).toBe('@jar');
});

test('Safari’s \\xNN is a character in a body that must be UTF-8, and a byte in any other', () => {
  const command = (type: string) => String.raw`curl web:80/ -H 'Content-Type: ${type}' -d $'"Zo\xeb \u20ac \xc3\xa9"'`;
  for (const type of ['application/json', 'application/ld+json', 'text/plain;charset=UTF-8'])
    expect(fromByteString(bytesOf(command(type)))).toBe('"Zoë € é"');
  for (const type of ['application/x-protobuf', 'application/json; charset=ISO-8859-1'])
    expect(bytesOf(command(type))).toContain('Zo\xeb ');
  expect(bytesOf('PUT web:80/ --json "@my order.bin"')).toBe('\x08\x96\x01\xff\n');
});

test('a multipart form that was copied for cmd gets its CRLF line ends back', () => {
  const lines = ['--b', 'Content-Disposition: form-data; name=a', '', 'one', '--b--', ''];
  const command = 'curl ^"web:80/^" -H ^"content-type: multipart/form-data; boundary=b^" --data-raw ';
  expect(bytesOf(`${command}^"${lines.join('^\n\n')}^"`)).toBe(lines.join('\r\n'));
  const withFile = String.raw`curl web:80/ -H 'Content-Type: multipart/form-data; boundary=b' -d $'--b\r\n\r\na\nb'`;
  expect(bytesOf(withFile)).toBe('--b\r\n\r\na\nb');
});

test('options imply the same method, headers and address as in curl', () => {
  expect(parse('curl web:80/ -u ada:pw -b jar -b a=1 --json {}')[0]).toMatchObject({
    method: 'POST',
    headers: { Authorization: ['Basic YWRhOnB3'], Cookie: ['id=42; a=1'], 'Content-Type': ['application/json'] },
  });
  expect(parse("curl -G web:80/?a=1&b=2 --data-urlencode 'q=é &'")[0]).toMatchObject({
    method: 'GET',
    address: 'web:80/?a=1&b=2&q=%C3%A9+%26',
    body: null,
  });
  expect(parse("web:80/items?$filter=name'a'")[0]?.address).toBe("web:80/items?$filter=name'a'");
});

test.each([
  ['GTE web:80/?s3cret', 'GTE is not an HTTP method'],
  ['GET', 'GET has no address'],
  ['/orders?s3cret', 'needs a service and a port'],
  ['web:80a/?s3cret', 'the port of web is not a number'],
  ['ws://web:80/s3cret', 'ws:// is not supported'],
  ['curl file:///s3cret', 'file:// is not supported'],
  ['GET web:80/my s3cret', 'one address'],
  ["curl web:80 -H 'A: s3cret", 'unclosed quote'],
  ['curl ^"web:80^" -H ^"A: s3cret', 'unclosed quote'],
  ['curl web:80 -H s3cret', 'no colon'],
  ["curl web:80 -H $'A: s3cret\\r\\nB: 1'", 'the header A has a line break'],
  ['curl web:80 -H "A: $s3cret"', 'does not expand'],
  ['curl web:80 -d $(s3cret)', 'does not expand'],
  ['curl web:80 -d `s3cret`', 'does not expand'],
  ['curl web:80 | s3cret', 'a pipe'],
  ['curl web:80 -H “A: s3cret”', 'typographic quotes'],
  ['curl web:80 --proxy=s3cret', '--proxy is not supported'],
  ['curl web:80 -F a=s3cret', '-F is not supported'],
  ['curl web:80 -u s3cret', 'needs a password'],
  ['curl web:80 -H', '-H needs a value'],
  ["curl web:80\n-H 'A: s3cret'", 'backslash'],
  ['curl -s', 'no URL'],
  ['curl web:80 -d @s3cret', 'only on the command line'],
  ['fetch("http://localhost/s3cret")', 'Copy as cURL'],
  ['curl.exe "http://localhost" `\n -H "A: s3cret"', 'PowerShell'],
  ['web:80/\n'.repeat(21), 'at most 20'],
])('%j is rejected with a reason that omits its secret', (text, cause) => {
  expect(() => parseRequests(text)).toThrow(cause);
  expect(() => parseRequests(text)).not.toThrow('s3cret');
});

test('lines that end in a bare carriage return are read like others', () => {
  const text = "curl 'web:80/a' \\\n  -H 'A: 1'\nGET web:80/b\n";
  expect(parse(text.replaceAll('\n', '\r'))).toEqual(parse(text));
  expect(parse(text)).toHaveLength(2);
});
