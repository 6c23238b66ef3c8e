import { describe, expect, test } from 'vitest';
import {
  expiryOf,
  kindOf,
  markingsOf,
  methodOf,
  rejectionOf,
  specOf,
  withCredentialsOf,
  type Captured,
} from './learned-requests.ts';
import { isWrite, withMark } from './marked-request.ts';

const FORM = 'application/x-www-form-urlencoded';

function captured(line: string, change: Partial<Captured> & { type?: string } = {}): Captured {
  const [method = '', target = ''] = line.split(' ');
  const response = { status: 200, contentType: 'text/html', location: '' };
  const headers: Captured['headers'] = [['Content-Type', change.type ?? FORM]];
  return { node: 'web', port: 80, method, target, headers, body: '', ...response, ...change };
}

test.each([
  ['read', 'GET /orders', { status: 304 }],
  ['read', 'POST /graphql', { body: '{"query":"{ orders { id } }"}' }],
  ['write', 'POST /graphql', { body: '{"query":"mutation { order { id } }"}' }],
  ['write', 'POST /orders', { status: 302, location: '/orders/1' }],
  ['write', 'PUT /files/a.png', {}],
  ['static', 'GET /app.js?v=1', {}],
  ['static', 'GET /avatar', { contentType: 'image/png' }],
  ['stream', 'GET /events', { contentType: 'text/event-stream' }],
  ['stream', 'GET /live', { status: 101 }],
  ['login', 'POST /auth/refresh', {}],
  ['login', 'POST /enter', { body: 'user=a&user%5Bpassword%5D=b' }],
  ['logout', 'GET /index.php?action=logout', {}],
  ['logout', 'POST /session', { body: '_method=delete' }],
  ['unsuccessful', 'GET /orders', { status: 302 }],
  ['unsuccessful', 'POST /orders', { status: 302, location: '/login?back=1' }],
  ['unsuccessful', 'POST /orders', { status: 422 }],
])('%s: %s %o', (kind, line, change) => {
  const request = captured(line, change);
  expect(kindOf(request)).toBe(kind);
  if (kind === 'read' || kind === 'write') expect(isWrite(specOf(request))).toBe(kind === 'write');
});

describe('marks', () => {
  const bodiesOf = (body: string, type = FORM): string[] => {
    const request = captured('POST /a', { body, type });
    return markingsOf(request).map((fields) => atob(withMark(specOf(request, fields), 'M').body ?? ''));
  };

  test('in JSON, the likeliest field first, and all other bytes as they were', () => {
    const json = (colour: string, title: string) =>
      `{"id":12345678901234567890,"tags":["a","b"],"colour" : "${colour}","data":{"title":"${title}"},"at":"2026-01-01"}`;
    const [colour, title] = ['red', 'a \\"b\\": \\"c\xc3\xa9'];
    expect(bodiesOf(json(colour, title), 'application/json')).toEqual([
      json(colour, 'M'),
      json('M', title),
      json('M', 'M'),
      json(colour, title),
    ]);
  });

  test('in a form, never in a token, an id or a button', () => {
    const rest = 'authenticity_token=abc&issue%5Btracker_id%5D=x&commit=Create&issue%5Bdue%5D=';
    expect(bodiesOf(`${rest}&issue%5Bsubject%5D=a+b`)).toEqual([
      `${rest}&issue%5Bsubject%5D=M`,
      `${rest}&issue%5Bsubject%5D=a+b`,
    ]);
    expect(bodiesOf('email=a%40b.org')[0]).toBe('email=M%40example.com');
  });

  test('in a multipart body, never in a file', () => {
    const part = (name: string, value: string) => `--b\r\nContent-Disposition: form-data; ${name}\r\n\r\n${value}\r\n`;
    const body = (title: string) =>
      `${part('name="name"; filename="a"', '\x00\xff')}${part('name="title"', title)}--b--\r\n`;
    expect(bodiesOf(body('a\r\nb'), 'multipart/form-data; boundary=b')).toEqual([body('M'), body('a\r\nb')]);
  });

  test('in an idempotency key', () => {
    const spec = specOf(captured('POST /a', { headers: [['Idempotency-Key', 'one']] }));
    expect(withMark(spec, 'M').headers).toEqual({ 'Idempotency-Key': ['M'] });
  });
});

test.each([
  [null, 'a=b', { status: 303, location: '/orders/2' }, false],
  ['status', 'a=b', { status: 200 }, false],
  ['token', 'a=b&form_nonce=1', { status: 403 }, false],
  ['status', 'a=b', { status: 403 }, false],
  ['session', 'a=b', { status: 302, location: '/login' }, false],
  ['logged-out', 'a=b', { status: 401 }, true],
  ['gone', 'a=b', { status: 404 }, true],
  ['no-response', 'a=b', { status: null }, false],
])('a copy of a form is rejected as %s: %s, %o', (rejection, body, response, sawLogout) => {
  const original = captured('POST /orders', { body, status: 302 });
  expect(rejectionOf(original, { location: '', ...response }, sawLogout)).toBe(rejection);
});

test('a form that deletes is named as a DELETE', () => {
  expect(['_method=delete', 'a=delete'].map((body) => methodOf(captured('POST /a', { body })))).toEqual([
    'DELETE',
    'POST',
  ]);
});

test('a later login replaces credentials, and states its expiry', () => {
  const bearing = (token: string) => captured('GET /a', { headers: [['Authorization', `Bearer ${token}`]] });
  const [before, later] = [specOf(bearing('opaque')), bearing(`eyJh.${btoa('{"exp":1700}').replaceAll('=', '')}.x`)];
  expect([expiryOf([before]), expiryOf([withCredentialsOf(before, later)])]).toEqual([Infinity, 1_700_000]);
  const anonymous = specOf(captured('GET /a'));
  expect(withCredentialsOf(anonymous, later)).toEqual(anonymous);
});
