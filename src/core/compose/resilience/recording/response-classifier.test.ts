import { expect, test } from 'vitest';
import { compareResponse, ResponseClassifier, type HttpResponse } from './response-classifier.ts';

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
const lines = (...values: unknown[]): string => values.map((json) => `${JSON.stringify({ json })}\n`).join('');
const HEAD = [{ 0: [[0], [null, 0, 0]] }];
const BEGUN = [...HEAD, [0, 0, [[{ result: 0 }], ['result', 0, 1]]], [1, 0, [[{ data: 0 }], ['data', 0, 2]]]];
/** As tRPC 11 streams them. */
const TRPC = {
  success: lines(...BEGUN, [2, 0, [[{ name: 'x' }]]]),
  empty: lines(...BEGUN, [2, 0, [[]]]),
  failure: lines(...HEAD, [0, 0, [[{ error: { message: 'down', code: -32_603 } }]]]),
};
const flight = (result: unknown): string => `0:{"a":"$@1","f":"","b":"dev"}\n1:${JSON.stringify(result)}\n`;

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
  ['an error in place of its result', { edit: { id: 1 } }, { error: { code: 'db' }, servedby: 'a' }, 'isFailed'],
  ['other fields in place of its result', { id: 1 }, { fehler: 'kaputt' }, 'isFailed', 'isUnusual'],
  ['other fields in its wrapper', { d: [{ id: 1 }] }, { d: [{ motif: 'x' }] }, 'isFailed', 'isUnusual'],
  ['another outcome and other fields', { r: 'oui', id: 1 }, { r: 'non', motif: 'x' }, 'isFailed', 'isUnusual'],
  [
    'other fields in its envelope',
    { status: 0, d: { code: 1, id: 1 } },
    { status: 0, d: { code: 5, motif: 'x' } },
    'isFailed',
    'isUnusual',
  ],
  ['other fields in a part of its record', { total: 1, d: { a: 1 } }, { total: 1, d: { b: 'x' } }, ''],
  ['a page in place of JSON', { id: 1 }, '<b>Fatal error</b>', 'isFailed', 'isUnusual'],
  ['an error in a stream', TRPC.success, TRPC.failure, 'isFailed'],
  ['a stream without its result', TRPC.success, TRPC.empty, 'isUnusual'],
  ['an error in one call of a batch', [{ result: 1 }, { result: 1 }], [{ result: 1 }, { error: 'x' }], 'isFailed', ''],
  ['a status in its body', { type: 'x', status: 204, data: '' }, { type: 'y', status: 500 }, 'isFailed', ''],
  ['another type of result', { type: 'success', n: 1 }, { type: 'failure', n: 1 }, 'isFailed', ''],
  ['an error code', { code: 0, data: { id: 1 } }, { code: 7, data: null }, 'isFailed'],
  ['a denial in a row', flight({ success: true }), flight({ success: false }), 'isFailed'],
  ['an error in a row', flight('$undefined'), flight({ error: 'down' }), 'isFailed', 'isUnusual'],
  ['a new state beside its success', { ok: true, lowStock: false }, { ok: true, lowStock: true }, 'isUnusual'],
  ['a new state beside another flag', { saved: true, low: false }, { saved: true, low: true }, 'isUnusual'],
  ['a lost state beside its success', { ok: true, inStock: true }, { ok: true, inStock: false }, 'isUnusual'],
  ['a new state beside its content', { id: 1, lowStock: false }, { id: 2, lowStock: true }, 'isUnusual'],
  ['a new word beside its content', { id: 1, stock: 'ok' }, { id: 2, stock: 'low' }, ''],
  ['a success without its content', { ok: true, id: 1 }, { ok: true, warning: 'down' }, 'isUnusual'],
  ['a constant and other fields', { status: 'ok', id: 1 }, { status: 'ok', note: 'later' }, 'isUnusual'],
  ['a promise in place of its content', { id: 1 }, { queued: true }, 'isUnusual'],
  ['other ids as keys', { a1: { n: 1 } }, { b2: { n: 1 } }, ''],
  ['other words on its page', '<p>Saved 1</p>', '<p>Sorry 1</p>', 'isUnusual', ''],
  ['other values', { id: 1, user: { isNew: true } }, { id: 2, user: { isNew: false } }, ''],
  ['a missing field', { id: 1 }, {}, 'isUnusual'],
])('a body with %s', (_, normal, body, ofWrite, ofRead = ofWrite) => {
  const results = [true, false].map((isWrite) => classify(new ResponseClassifier(isWrite), [ok(normal)], ok(body)));
  expect(results).toEqual([ofWrite, ofRead]);
});

test('a new id shows that a write worked, whatever state has changed beside it', () => {
  const normal = [1, 2].map((id) => ok({ id, inStock: true }));
  const results = [3, null].map((id) => compareResponse(ok({ id, inStock: false }), normal));
  expect(results).toEqual(['unusual', 'failed']);
});

test('status 202 acknowledges a write with any body but an error', () => {
  const bodies = [{ ticket: 'a' }, { error: 'a' }];
  expect(bodies.map((body) => compareResponse({ ...ok(body), status: 202 }, [ok({ id: 1 })]))).toEqual([
    'unusual',
    'failed',
  ]);
});

test.each([
  ['usual', ['/orders/1', '/orders/2'], '/orders/3'],
  ['usual', ['/posts/a', '/posts/b'], '/posts/c'],
  ['usual', ['/posts/a'], '/posts/c'],
  ['failed', ['/thanks', '/thanks'], '/cart'],
  ['failed', ['/orders/1'], '/cart'],
  ['failed', ['/thanks'], null],
])('a response is %s if successes redirect to %j, and it to %s', (result, normal, location) => {
  const to = (path: string | null): HttpResponse =>
    path === null ? ok('') : { ...ok('', { location: path }), status: 302 };
  expect(compareResponse(to(location), normal.map(to))).toBe(result);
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

test('an expected text may be on the page after a redirect, which is requested only while it matters', () => {
  const redirect = { ...ok('', { location: '/orders' }), status: 302 };
  const [saved, sorry] = ['Saved', 'Sorry'].map((page) => ({ ...redirect, page })) as [HttpResponse, HttpResponse];
  const results = [saved, sorry].map((normal) => {
    const classifier = new ResponseClassifier(true, ['Saved']);
    return [classifier.needsPage(redirect), classify(classifier, [normal], sorry), classifier.needsPage(redirect)];
  });
  expect(results).toEqual([
    [true, 'isFailed', true],
    [true, '', false],
  ]);
  expect(new ResponseClassifier(true).needsPage(redirect)).toBe(false);
});

test('a forgotten persisted query is told from other errors', () => {
  const errors = [{ message: 'PersistedQueryNotFound' }];
  expect(classify(new ResponseClassifier(false), [ok(ORDER)], ok({ errors }))).toBe('isFailed,isForgotten');
});
