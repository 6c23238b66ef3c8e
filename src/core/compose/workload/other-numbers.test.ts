import { expect, test } from 'vitest';
import type { Captured } from './learned-requests.ts';
import { otherNumbers } from './other-numbers.ts';

test.each([
  ['json', '{"stars":5, "count": 1}', ['{"stars":4, "count": 1}', '{"stars":5, "count": 2}']],
  ['json', '{"price":"9.50"}', ['{"price":"9.51"}']],
  ['json', '{"shopId":7,"title":"Top 10","day":"2026-01-05"}', []],
  ['x-www-form-urlencoded', 'item[id]=3&token=12&item[price]=9%2C99', ['item[id]=3&token=12&item[price]=9%2C98']],
])('the other numbers in %s %s', (type, body, bodies) => {
  const request = { headers: [['content-type', `application/${type}`]], body } as Captured;
  expect(otherNumbers(request).map((one) => one.body)).toEqual(bodies);
});
