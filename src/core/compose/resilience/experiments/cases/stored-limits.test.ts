import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import { inserted, updated } from '../experiments.testing.ts';
import { additionFor, capsOf, storedLimitsOf } from './stored-limits.ts';

const valuesOf = (repeats: RowChange[][], rows: RowChange[] = []) =>
  storedLimitsOf(repeats, rows, []).map(({ values }) => values);
const limitOf = (values: Record<string, number>) => ({ store: 'db', table: 'plans', key: { id: 1 }, values });

test('a large stock is lowered alone; ids, times and what the write raises are not', () => {
  const row = { id: 70, shop_id: 80, stock: 900, boxes: 9, sold: 40, price: 15, created: 1_900_000_000 };
  expect(valuesOf([[updated('products', row, { stock: 898, boxes: 8, sold: 42 })]])).toEqual([
    { stock: 900 },
    { price: 15 },
  ]);
});

test('only rows that both clients refer to count, by a code or through another row', () => {
  const rows = [
    inserted('coupons', { id: 1, code: 'WELCOME', uses: 100 }),
    inserted('coupons', { id: 2, code: 'SPRING', uses: 200 }),
    inserted('teams', { id: 2, plan_id: 3 }),
    inserted('plans', { id: 3, orders: 50 }),
    inserted('carts', { id: 1, total: 30 }),
  ];
  const order = (id: number) => [inserted('orders', { id, cart_id: id, team_id: 2, coupon: 'WELCOME' })];
  expect(valuesOf([order(1), order(2)], rows)).toEqual([{ uses: 100 }, { orders: 50 }]);
});

test('a cap raises no number', () => {
  expect(additionFor(limitOf({ seats: 8, budget: 99.5 }), 10).amounts).toEqual({ seats: 0, budget: -89 });
});

test('the search finds where exactly one more fits', () => {
  const some = fc.integer({ min: 1, max: 100_000 });
  fc.assert(
    fc.property(fc.nat(5_000), some, some, (used, amount, spare) => {
      const caps = capsOf(limitOf({ max: used + 2 * amount + spare }));
      const fitting = (cap: number) => Math.max(0, Math.min(2, Math.floor((cap - used) / amount)));
      let [cap, probes] = [caps.next(), 1];
      for (; !cap.done && fitting(cap.value) !== 1; probes += 1) cap = caps.next(fitting(cap.value));
      expect([cap.done, probes <= 20]).toEqual([false, true]);
    }),
  );
});

test('a number that limits nothing costs one experiment', () => {
  const caps = capsOf(limitOf({ size: 5_000 }));
  expect([caps.next().value, caps.next(2).done]).toEqual([1, true]);
});
