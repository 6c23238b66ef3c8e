import { expect, test } from 'vitest';
import { completePlan } from '#core/shared/load/load-plan.ts';
import { withoutSecrets } from '#core/shared/load/redact-plan.ts';
import { compileRequest, type HttpRequest } from './request-bytes.ts';

const GET: HttpRequest = { method: 'GET', url: 'http://localhost/', headers: {}, body: null };
const NASTY = 'é "a"\\ &b=c/../#{n}';
const INPUTS = [JSON.stringify({ name: NASTY }), '{"name":12345678901234567890}'];

function sent(request: Partial<HttpRequest>, inputs: string[] = [], number = 1) {
  const [head = '', body = ''] = compileRequest({ ...GET, ...request }, inputs)
    .bytes({ number, random: 77 })
    .toString()
    .split('\r\n\r\n');
  return { head, body, path: head.split(' ')[1] ?? '' };
}

test('a value stays one value in a path and in a query', () => {
  const url = new URL(sent({ url: 'http://localhost/users/{name}/{n}?q={name}&r={random}' }, INPUTS).path, GET.url);
  expect(url.pathname.split('/').map(decodeURIComponent)).toEqual(['', 'users', NASTY, '1']);
  expect(Object.fromEntries(url.searchParams)).toEqual({ q: NASTY, r: '77' });
});

test('a value stays one value in JSON, inside a string or not, and the length follows it', () => {
  const request = { method: 'POST', body: '{"a":"\\"x {name}","b":{name},"c":{"d":{n}},"e":{input}}' };
  const { head, body } = sent(request, INPUTS);
  expect(JSON.parse(body)).toEqual({ a: `"x ${NASTY}`, b: NASTY, c: { d: 1 }, e: { name: NASTY } });
  expect(head).toContain(`Content-Length: ${Buffer.byteLength(body)}`);
  expect(sent(request, INPUTS, 2).body).toContain('"b":12345678901234567890,');
  expect(JSON.parse(sent(request, INPUTS, 3).body).b).toBe(NASTY);
});

test('a value stays one value in a form', () => {
  const { body } = sent(
    { method: 'POST', headers: { 'content-type': 'application/x-www-form-urlencoded' }, body: 'a={name}' },
    INPUTS,
  );
  expect([...new URLSearchParams(body)]).toEqual([['a', NASTY]]);
});

test('other braces are sent as before, and doubled ones as single', () => {
  const request = {
    method: 'POST',
    url: 'http://localhost/{a b}/%7Bn%7D/{{n}}',
    body: '{user{name}} {{x}} {{random}}',
  };
  expect(sent(request)).toMatchObject({ path: '/%7Ba%20b%7D/%7Bn%7D/{n}', body: '{user{name}} {{x}} {random}' });
  expect(compileRequest({ ...GET, ...request }).isFixed).toBe(true);
});

test.each<[Partial<HttpRequest>, string[], string]>([
  [{ headers: { 'X-Id': '{input}' } }, ['"a"', '"b\\r\\nHost: c"'], '{input} of input 2 has a line break'],
  [{ url: 'http://localhost/{name}' }, ['{"name":1}', '{"id":2}'], 'input 2 has no field name'],
  [{ url: 'http://localhost/{nmae}' }, INPUTS, 'put {input} or {name} into it'],
  [{ url: 'http://{n}.localhost/' }, [], 'the host of a URL cannot vary'],
])('%j with %j is refused', (request, inputs, reason) => expect(() => sent(request, inputs)).toThrow(reason));

test('a saved plan keeps its placeholders beside a secret', () => {
  const plan = completePlan({
    seed: 's',
    target: { kind: 'http', ...GET, url: 'http://localhost/{n}?id={n}&token=abc' },
  });
  expect(withoutSecrets(plan).target).toMatchObject({ url: 'http://localhost/{n}?id={n}&token=not-kept' });
});
