import { expect, test } from 'vitest';
import { areAlike, compareResponse } from './response-classifier.ts';

const responseOf = (text: string) =>
  text.startsWith('/')
    ? { status: 302, headers: { location: text }, body: '' }
    : { status: 200, headers: {}, body: text };

test.each([
  ['{"status":0,"msg":"No"}', '{"status":1,"msg":"Saved"}', true],
  ['{"success":0}', '{"success":1}', true],
  ['{"code":-1}', '{"code":200}', true],
  ['{"_id":4,"status":0}', '{"_id":4,"status":1}', false],
  ['{"left":0}', '{"left":1}', false],
  ['error', 'ok', true],
  ['queued', 'ok', false],
  ['null', '{"id":4}', false],
  ['/orders/new', '/orders/17', true],
  ['/orders/18', '/orders/17', false],
  ['/orders/undefined', '/orders/17', false],
])('%s in place of %s', (seen, usual, hasFailed) => {
  expect(compareResponse(responseOf(seen), [usual, usual].map(responseOf)) === 'failed').toBe(hasFailed);
});

test('a slug with another number is alike, and a form is not', () => {
  const results = ['/posts/hello-3', '/posts/new'].map((one) =>
    areAlike(responseOf(one), responseOf('/posts/hello-2')),
  );
  expect(results).toEqual([true, false]);
});
