import { expect, test } from 'vitest';
import { ResponseClassifier, type HttpResponse } from './response-classifier.ts';

const ok = (body: unknown, headers = {}): HttpResponse => ({
  status: 200,
  headers,
  body: typeof body === 'string' ? body : JSON.stringify(body),
});

function classify(classifier: ResponseClassifier, normal: HttpResponse[], response: HttpResponse): string {
  for (const one of [...normal, ...normal, ...normal]) classifier.classify(one, 'zq1');
  classifier.freeze();
  return Object.keys(classifier.classify(response, 'zq2')).join();
}

const ORDER = { data: { order: { __typename: 'Order', id: 1 } } };
const PARTIAL = { ...ORDER, errors: [{ message: 'forbidden', path: ['order', 'cost'] }] };
const RPC = { jsonrpc: '2.0', id: 1 };

test.each<[string, unknown, unknown, string, string?]>([
  ['GraphQL errors', ORDER, { data: null, errors: [{ message: 'down' }] }, 'isFailed'],
  [
    'GraphQL errors beside a field of the server',
    { ...ORDER, requestId: 1 },
    { data: null, errors: [{ message: 'down' }], requestId: 2 },
    'isFailed',
  ],
  ['errors in a batch', [ORDER, ORDER], [ORDER, { errors: [{ message: 'down' }] }], 'isFailed'],
  ['errors beside a result', ORDER, PARTIAL, 'isFailed'],
  ['the errors that it always has', PARTIAL, PARTIAL, ''],
  ['an empty list of errors', ORDER, { ...ORDER, errors: [] }, ''],
  [
    'errors in the result of a mutation',
    { data: { add: { id: 1, userErrors: [] } } },
    { data: { add: { id: null, userErrors: [{}] } } },
    'isFailed',
  ],
  ['another type', ORDER, { data: { order: { __typename: 'OrderError', message: 'no' } } }, 'isFailed'],
  ['a JSON-RPC error', { ...RPC, result: 1 }, { ...RPC, error: { code: -1 } }, 'isFailed'],
  ['a null error', { ...RPC, result: 1 }, { ...RPC, result: 2, error: null }, ''],
  ['a changed boolean', { saved: true }, { saved: false }, 'isFailed'],
  ['an error in place of a boolean', { saved: true }, { error: 'down' }, 'isFailed'],
  ['a changed boolean and no content', { found: true, items: [1] }, { found: false, items: [] }, 'isFailed'],
  ['a changed boolean and its content', { cached: true, id: 1 }, { cached: false, id: 1 }, 'isFailed', 'isUnusual'],
  ['other values', { id: 1, user: { isNew: true } }, { id: 2, user: { isNew: false } }, ''],
  ['a missing field', { id: 1 }, {}, 'isUnusual'],
])('a body with %s', (_, normal, body, ofWrite, ofRead = ofWrite) => {
  const results = [true, false].map((isWrite) => classify(new ResponseClassifier(isWrite), [ok(normal)], ok(body)));
  expect(results).toEqual([ofWrite, ofRead]);
});

test('a boolean that varies without a fault says nothing', () => {
  expect(classify(new ResponseClassifier(true), [ok({ won: true }), ok({ won: false })], ok({ won: false }))).toBe('');
});

test.each([
  ['Saved', ok('<p>Saved</p>'), ok('<p>Not saved</p>')],
  [' thank YOU ', ok('Thank\n  you'), ok('Sorry')],
  ['"state": "créé"', ok(String.raw`{"state":"cr\u00e9\u00e9"}`), ok({ state: 'refusé' })],
  ["You're in", ok('You&#39;re in'), ok('')],
  ['order placed', ok('', { location: '/?flash=order%20placed' }), ok('', { location: '/?flash=error' })],
])('the expected text %j tells success from failure', (text, success, failure) => {
  const results = [success, failure].map((one) => classify(new ResponseClassifier(true, [text]), [success], one));
  expect(results).toEqual(['', 'isFailed']);
});

test('an expected text can hold the mark, and applies only to the write that has it', () => {
  const results = ['zq2', 'zq1'].map((body) =>
    classify(new ResponseClassifier(true, ['{value}', 'Welcome']), [ok('zq1')], ok(body)),
  );
  expect(results).toEqual(['', 'isFailed']);
});
