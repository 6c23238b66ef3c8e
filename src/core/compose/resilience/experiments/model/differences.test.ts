import { expect, test } from 'vitest';
import { differencesOf } from './differences.ts';
import { Values } from './encode.ts';
import { inserted } from '../experiments.testing.ts';

test.each([
  ['the same orders', [1, 2], []],
  ['the same orders the other way round', [2, 1], []],
  ['another order', [1, 7], ['orderId']],
])('payments whose orders have ids like their own, compared with those of %s', (_, orders, columns) => {
  const values = new Values();
  const paying = (...some: number[]) =>
    values.encode(some.map((orderId, index) => inserted('payments', { id: index + 1, orderId })));
  expect(differencesOf([...paying(1), ...paying(2)], paying(...orders)).map(({ column }) => column)).toEqual(columns);
});
