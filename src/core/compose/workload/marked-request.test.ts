import { expect, test } from 'vitest';
import { isMarked, isWrite, withMark } from './marked-request.ts';
import { parseRequests } from './parse-requests.ts';

const requestOf = (line: string) => parseRequests(line)[0] ?? expect.unreachable();

test.each([
  [`--json '{"note":"{value}"}'`, '{"note":"zq1"}'],
  ['--json {"note":"{value}"}', '{"note":"zq1"}'],
  [
    '--json [{"a": "it\'s \\"}\\"", "b": "", "note": "{value}@example.com"}] -b s=1',
    '[{"a": "it\'s \\"}\\"", "b": "", "note": "zq1@example.com"}]',
  ],
  ['-d note={VALUE}&copy={value}', 'note=zq1&copy=zq1'],
  [`--data-urlencode 'note=é {value}'`, expect.stringMatching(/^note=%C3%A9(?:%20|\+)zq1$/)],
])('the body of %s gets the mark', (options, body) => {
  const request = requestOf(`POST web:8000/orders ${options}`);
  expect(isMarked(request)).toBe(true);
  expect(atob(withMark(request, 'zq1').body ?? '')).toEqual(body);
});

test('a mark in a cookie alone is counted, and one in an idempotency key is not', () => {
  const options = ['-b voter={value}', '-H Idempotency-Key:{value}'];
  expect(options.map((one) => isMarked(requestOf(`POST web:8000/votes ${one}`)))).toEqual([true, false]);
});

test('the path, the query and the headers get the mark', () => {
  const request = withMark(requestOf('PUT web:8000/orders/{value}?copy=%7Bvalue%7D -H Idempotency-Key:{value}'), 'zq1');
  expect(request).toMatchObject({ address: 'web:8000/orders/zq1?copy=zq1', headers: { 'Idempotency-Key': ['zq1'] } });
});

test.each([
  ['POST web:8000/orders', true],
  ['GET web:8000/add?note={value}', true],
  ['GET web:8000/orders', false],
  ['POST web:8000/graphql --json {"query":"{ orders { id } }"}', false],
])('%s is a write: %s', (line, writes) => {
  expect(isWrite(requestOf(line))).toBe(writes);
});
