import { BSON } from 'mongodb';
import { expect, test } from 'vitest';
import { BsonSums } from './bson-numbers.ts';

function sumsOf(...documents: object[]): Record<string, number> {
  const sums = new BsonSums('orq7x2');
  for (const document of documents) sums.add(Buffer.from(BSON.serialize(document)));
  return Object.fromEntries(sums.sums());
}

test('numbers of every type are summed, after values of every other type', () => {
  const others = {
    id: new BSON.ObjectId(),
    text: 'é',
    list: [1, 2],
    bytes: new BSON.Binary(Buffer.from([0, 1])),
    isOpen: true,
    at: new Date(0),
    nothing: null,
    pattern: /a/i,
    code: new BSON.Code('1'),
    scoped: new BSON.Code('a', { a: 1 }),
    stamp: new BSON.Timestamp({ t: 1, i: 1 }),
    least: new BSON.MinKey(),
  };
  const numbers = [1, 0.5, BSON.Long.fromNumber(2 ** 40), BSON.Decimal128.fromString('2.25')];
  expect(sumsOf(...numbers.map((n) => ({ ...others, n, total: { cents: 3 } })))).toEqual({
    n: 2 ** 40 + 3.75,
    'total.cents': 12,
  });
});

test('keys are left out, and no data appears in the name of a field', () => {
  const votes = { 'jane@example.com': 1, orq7x200017: 2 };
  expect(sumsOf({ _id: 1, userId: 2, order_id: 3, paid: 4, votes })).toEqual({ paid: 4, 'votes.*': 3 });
});
