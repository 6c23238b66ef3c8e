/** A limit that only an earlier step checks, such as a coupon's when it is added to a cart. */
import { expect, test } from 'vitest';
import type { Row, RowChange } from '#protocol/store-changes.ts';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';

const order = (cart: number, id: number, more: Row = {}) =>
  inserted('orders', { id, cart_id: cart, cents: 80, ...more });
const coupon = (changed: Row) => updated('coupons', { id: 1, uses: 0, is_used: false }, changed);
const wallet = (id: number, by: number) => updated('wallets', { id, balance: 500 }, { balance: 500 + by });

function kindOf(alone: (cart: number) => RowChange[], both: RowChange[]) {
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]).learn(0, { rows: alone(1) });
  for (const write of [2, 3]) notes.record({ type: 'write-derived', atMs: 0, write, of: 0, isLast: true });
  for (const cart of [2, 3]) notes.run({ write: 2, sent: [cart] }, { rows: alone(cart) });
  const plan = { write: 2, sent: [2, 3] };
  notes.run(plan, { rows: both });
  const race = notes.run({ ...plan, action: at('hold', call('INSERT orders')) }, { rows: both });
  return notes.experiments.judge(race).kind;
}

test.each<[string, Row, Row, number, string | null]>([
  ['both count their use', { uses: 1 }, { uses: 2 }, 80, 'race'],
  ['both mark it as used', { is_used: true }, { is_used: true }, 80, 'race'],
  ['the second pays the full price', { is_used: true }, { is_used: true }, 100, null],
  ['only the first is counted', { uses: 1 }, { uses: 1 }, 80, null],
])('two carts hold the last use of a coupon, and %s', (_, once, twice, cents, kind) => {
  const both = [order(2, 50), order(3, 51, { cents }), coupon(twice)];
  expect(kindOf((cart) => [order(cart, 50), coupon(once)], both)).toBe(kind);
});

test.each([
  [80, 'race'],
  [100, null],
])('the second of two carts with a coupon takes %i from its wallet', (cents, kind) => {
  expect(kindOf((cart) => [wallet(cart, -80)], [wallet(2, -80), wallet(3, -cents)])).toBe(kind);
});

test('the next order number does not show that the second cart has lost its coupon', () => {
  const both = [order(2, 50, { number: 'ORD-1001' }), order(3, 51, { number: 'ORD-1002' })];
  expect(kindOf((cart) => [order(cart, 50, { number: 'ORD-1001' })], both)).toBe('race');
});
