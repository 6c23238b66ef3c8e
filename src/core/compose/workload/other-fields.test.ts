import { expect, test } from 'vitest';
import type { Captured } from './learned-requests.ts';
import { otherFields, otherKey } from './other-fields.ts';

const exchange = (target: string, body: unknown, response: unknown) =>
  ({ target, body: JSON.stringify(body), response: { body: JSON.stringify(response) } }) as Captured;
const bodiesOf = (request: Captured, ...others: Captured[]): unknown[] =>
  otherFields(request, [request, ...others]).map(({ body }) => JSON.parse(body));

test('each kind of value gets a turn, and ids, times and the name in the URL stay', () => {
  const record = {
    id: 4,
    slug: 'lamp',
    title: 'Desk',
    isNew: true,
    isSold: false,
    note: 'Red',
    cents: 5,
    at: '2030-01-01',
  };
  expect(bodiesOf(exchange('/products/lamp', { title: 'Desk' }, record))).toEqual([
    { isNew: false },
    { note: 'Res' },
    { cents: 6 },
    { isSold: true },
  ]);
});

test('a read may show the record, and what surrounds the fields stays', () => {
  const edit = exchange('/graphql', { query: 'mutation', variables: { input: { id: 4, title: 'Desk' } } }, {});
  const read = exchange('/products', null, [
    { title: 'Lamp', isNew: false },
    { title: 'Desk', isNew: true },
  ]);
  expect(bodiesOf(edit, read)).toEqual([{ query: 'mutation', variables: { input: { id: 4, isNew: false } } }]);
});

test('a request that sends the whole record, or no JSON, has no other field', () => {
  expect(bodiesOf(exchange('/a', { title: 'Desk' }, { id: 4, title: 'Desk' }))).toEqual([]);
  expect(bodiesOf({ ...exchange('/a', null, { title: 'Desk', isNew: true }), body: 'title=Desk' })).toEqual([]);
});

test('only a key that is stored as data gets another name', () => {
  const request = exchange('/labels', { id: 1, labels: { depot: 'north' } }, {});
  expect(otherKey(request, (name) => name === 'depot')?.body).toBe('{"id":1,"labels":{"depot2":"north"}}');
  expect(otherKey(request, () => false)).toBeNull();
});
