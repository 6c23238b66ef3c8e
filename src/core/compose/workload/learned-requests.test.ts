import { describe, expect, test } from 'vitest';
import { captured, FORM, noted, responseOf } from './captured.testing.ts';
import { expiryOf, kindOf, markingsOf, methodOf, rejectionOf, specOf, withCredentialsOf } from './learned-requests.ts';
import { isWrite, withMark } from './marked-request.ts';

test.each([
  ['read', 'GET /orders', { status: 304 }],
  ['read', 'POST /graphql', { body: '{"query":"{ orders { id } }"}' }],
  ['write', 'POST /graphql', { body: '{"query":"mutation { order { id } }"}' }],
  ['write', 'POST /orders', { status: 302, location: '/orders/1' }],
  ['write', 'PUT /files/a.png', {}],
  ['login', 'POST /me', { body: 'action=unregister&password=b' }],
  ['logout', 'POST /users/sign_out', {}],
  ['logout', 'POST /api/2/signoff', {}],
  ['logout', 'POST /Account/LogOff', {}],
  ['logout', 'POST /userlogoutall', {}],
  ['logout', 'GET /timesheets/12/sign-off', {}],
  ['write', 'POST /timesheets/12/sign-off', {}],
  ['write', 'POST /catalog-offers', {}],
  ['write', 'POST /builds/3/log-output', {}],
  ['write', 'POST /auth?/register', { body: 'email=a&password=b' }],
  ['write', 'POST /login', { body: 'intent=register&email=a&password=b' }],
  ['login', 'POST /auth?/login', { body: 'email=a&password=b' }],
  ['login', 'POST /account?/login', { body: 'email=a&password=b' }],
  ['write', 'POST /auth/register', { body: 'email=a&password=b', status: 302, location: '/login' }],
  ['write', 'POST /api/users/', { body: '{"email":"a","password":"b"}' }],
  ['write', 'POST /payments/7/authorize', {}],
  ['write', 'POST /checkout/sessions', {}],
  ['write', 'POST /admin/auth/group/add/', { status: 302, location: '/admin/auth/group/' }],
  ['login', 'POST /api/v1/sessions', { body: 'email=a&password=b', status: 201 }],
  ['login', 'POST /ghost/api/admin/session/', { body: '{"username":"a","password":"b"}', status: 201 }],
  ['login', 'POST /account', { body: 'old_password=a&password=b' }],
  ['login', 'POST /graphql', { body: JSON.stringify({ query: 'mutation { enter(password: "b") { id } }' }) }],
  ['logout', 'POST /graphql', { body: '{"query":"mutation { logout { success } }"}' }],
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
  if (kind === 'read' || kind === 'write') expect(isWrite(specOf({ kind, captured: request }))).toBe(kind === 'write');
});

describe('marks', () => {
  const bodiesOf = (body: string, type = FORM): string[] => {
    const request = captured('POST /a', { body, type });
    return markingsOf(request).map((fields) =>
      atob(withMark(specOf({ kind: 'write', captured: request }, fields), 'M').body ?? ''),
    );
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

  test('in a multipart body, never in a binary file', () => {
    const part = (name: string, value: string) => `--b\r\nContent-Disposition: form-data; ${name}\r\n\r\n${value}\r\n`;
    const body = (title: string) =>
      `${part('name="name"; filename=""', '\x00\x01\x02\x03\xff a@b.org')}${part('name="title"', title)}--b--\r\n`;
    expect(bodiesOf(body('a\r\nb'), 'multipart/form-data; boundary=b')).toEqual([body('M'), body('a\r\nb')]);
  });

  test.each([
    ['a.txt', 'one\ntwo\n', 'one\nM\n'],
    ['a.csv', '\xef\xbb\xbfid;name\r\n1,5;"A; b"\r\n', '\xef\xbb\xbfid;name\r\n1,5;"M"\r\n'],
    ['a.csv', 'name,mail\nAnn,ann@corp.org', 'name,mail\nM,ann@example.com'],
    ['a.csv', 'id, name\n1, A\0\n,\n', 'id, name\n1, M\n,\n'],
    ['a.json', '[{"id":1,"title":"a"}]', '[{"id":1,"title":"M"}]'],
    ['a.xml', '<a><title>b</title></a>', '<a><title>M</title></a>'],
  ])('in the uploaded file %s', (name, content, marked) => {
    const body = (text: string) =>
      `--b\r\nContent-Disposition: form-data; name="f"; filename="${name}"\r\n\r\n${text}\r\n--b--\r\n`;
    expect(bodiesOf(body(content), 'multipart/form-data; boundary=b')[0]).toBe(body(marked));
  });

  test('in a title together with its slug, and never in embedded JSON', () => {
    const rest = 'state=%7B%22a%22%3A1%7D&kind=post';
    const bodies = bodiesOf(`title=Rye+bread&slug=rye-bread&${rest}`);
    expect(bodies).toContain(`title=M&slug=M&${rest}`);
    expect(bodies.filter((body) => body.includes('state=M'))).toEqual([]);
  });

  test('in a path, as the last resort', () => {
    expect(bodiesOf('old_path=%2Fold-1')).toEqual(['old_path=%2Fold-1', 'old_path=%2FM']);
  });

  test('with a signed field as it was', () => {
    const snapshot = JSON.stringify({ data: { mail: 'ann@corp.org' }, checksum: 'ab' });
    const body = (cc: string) => JSON.stringify({ snapshot, updates: { cc } });
    expect(bodiesOf(body('bob@corp.org'), 'application/json')).toEqual([
      body('M@example.com'),
      body('bob@example.com'),
    ]);
  });

  test('in the arguments of a call', () => {
    const mutation = (note: string) => JSON.stringify({ query: `mutation { add(itemId: "a", note: "${note}") }` });
    expect([bodiesOf(mutation('b'))[0], bodiesOf('["a",1]', 'text/plain')[0]]).toEqual([mutation('M'), '["M",1]']);
  });

  test.each([
    '{"message":"hi","to":["Ann <ann@corp.org>","bob+x\\u0040mail.corp.org"]}',
    'message=hi&to=ann%40corp.org%2C+BOB%40CORP.ORG&cc=eve%40m%C3%BCller.corp.org',
  ])('with no real recipient in any marking of %s', (body) => {
    expect(bodiesOf(body).join()).not.toMatch(/corp/i);
    expect(specOf(noted('POST /invite?to=ann%40corp.org')).address).toBe('web:80/invite?to=ann%40example.com');
  });

  test('with no real recipient in a UTF-16 file', () => {
    const file = (domain: string) => `\xff\xfe${`Ann\tann@${domain}\r\n`.replaceAll(/[^]/g, '$&\0')}`;
    expect(bodiesOf(file('corp.org'), 'text/csv')).toEqual([file('example.com')]);
  });

  test('with other uses of @ as they were', () => {
    const body = '{"a":["logo@2x.png","pkg@1.2.3","https://u:p@git.corp.org/","@ann.lee"]}';
    expect(bodiesOf(body)).toEqual([body]);
  });

  test('in an idempotency key', () => {
    const spec = specOf(noted('POST /a', { headers: [['Idempotency-Key', 'one']] }));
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
  ['redirect', 'a=b', { status: 302, location: '/cart' }, false],
  ['gone', 'a=b', { status: 404 }, true],
  ['no-response', 'a=b', null, false],
])('a copy of a form is rejected as %s: %s, %o', (rejection, body, response, sawLogout) => {
  const original = noted('POST /orders', { body, status: 302, location: '/orders/1' });
  expect(rejectionOf(original, response && responseOf(response), sawLogout)).toBe(rejection);
});

test('a GraphQL result of another type is a rejection', () => {
  const paid = (result: object) => ({ reply: { data: { pay: result } } });
  const original = noted('POST /graphql', paid({ id: 1 }));
  const results = [{ id: 2 }, { errorCode: 'NO_ORDER' }, {}];
  expect(results.map((one) => rejectionOf(original, responseOf(paid(one)), false))).toEqual([null, 'body', 'body']);
});

test('a form that deletes is named as a DELETE', () => {
  expect(['_method=delete', 'a=delete'].map((body) => methodOf(captured('POST /a', { body })))).toEqual([
    'DELETE',
    'POST',
  ]);
});

test('a later login replaces credentials, and states its expiry', () => {
  const bearing = (token: string) => captured('GET /a', { headers: [['Authorization', `Bearer ${token}`]] });
  const [before, later] = [
    specOf({ kind: 'read', captured: bearing('opaque') }),
    bearing(`eyJh.${btoa('{"exp":1700}').replaceAll('=', '')}.x`),
  ];
  expect([expiryOf([before]), expiryOf([withCredentialsOf(before, later)])]).toEqual([Infinity, 1_700_000]);
  const anonymous = specOf(noted('GET /a'));
  expect(withCredentialsOf(anonymous, later)).toEqual(anonymous);
});
