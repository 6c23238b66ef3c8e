/** What the sandbox expects of a host's stores. The simulator and the trackers of real servers pass the same cases. */
import { expect } from 'vitest';
import type { Stores } from './host.ts';

/** The store `db` has an empty table `orders` with a serial `id` and `cents`, and `redis` is empty. The methods act as an application would. */
export type Subject = {
  stores: Stores;
  insertOrder(cents: number): Promise<unknown>;
  /** Null deletes the order. */
  updateOrder(id: number, cents: number | null): Promise<unknown>;
  set(key: string, value: string, ttlMs?: number): Promise<unknown>;
  push(key: string, item: string): Promise<unknown>;
};

const MINUTE_MS = 60_000;
const order = (id: number, cents: number) => ({ id, cents });
const change = (before: object | null, after: object | null) => ({
  store: 'db',
  table: 'orders',
  key: ['id'],
  before,
  after,
});
const ordersIn = async (stores: Stores) => (await stores.rows('db', 'orders')).map(({ after }) => after);

/** Each case begins in the empty state. */
export const STORE_CASES: Record<string, (subject: Subject) => Promise<void>> = {
  async 'changes are net, and count from the last save'({ stores, insertOrder, updateOrder }) {
    for (const cents of [900, 50]) await insertOrder(cents);
    await updateOrder(1, 950);
    await updateOrder(2, null);
    expect(await stores.changes()).toMatchObject([change(null, order(1, 950))]);
    await stores.save();
    await updateOrder(1, 950);
    expect(await stores.changes()).toEqual([]);
    await updateOrder(1, null);
    expect(await stores.changes()).toMatchObject([change(order(1, 950), null)]);
  },

  async 'a restore reaches any branch, with its sequences'({ stores, insertOrder }) {
    const empty = await stores.save();
    await insertOrder(900);
    const branch = await stores.save();
    await stores.restore(empty);
    await insertOrder(50);
    expect(await ordersIn(stores)).toEqual([order(1, 50)]);
    await stores.restore(branch);
    expect([await ordersIn(stores), await stores.changes()]).toEqual([[order(1, 900)], []]);
  },

  async 'skipped ids last until the next restore'({ stores, insertOrder }) {
    await insertOrder(900);
    const state = await stores.save();
    await stores.skipIds(5);
    await insertOrder(50);
    expect(await stores.changes()).toMatchObject([change(null, order(7, 50))]);
    await stores.restore(state);
    await insertOrder(50);
    expect(await stores.changes()).toMatchObject([change(null, order(2, 50))]);
  },

  async 'a failed statement changes nothing, but has drawn its id'({ stores, insertOrder }) {
    await stores.fail('db', MINUTE_MS);
    await expect(insertOrder(900)).rejects.toThrow(/deadlock/);
    await stores.fail('db', 0);
    await insertOrder(50);
    expect(await stores.changes()).toMatchObject([change(null, order(2, 50))]);
  },

  async 'keys with the same prefix are a table, and each item of a list is a row'({ stores, set, push }) {
    await set('cart:7', 'lamp', MINUTE_MS);
    await push('jobs', 'mail');
    expect((await stores.changes()).toSorted((a, b) => a.table.localeCompare(b.table))).toMatchObject([
      { store: 'redis', table: 'cart:*', before: null, after: { value: 'lamp', expires: true } },
      { store: 'redis', table: 'jobs', before: null, after: { value: 'mail', expires: false } },
    ]);
  },

  async 'only keys that end soon are expired early, and a restore brings them back'({ stores, set }) {
    await Promise.all([set('lock:7', 'held', MINUTE_MS), set('cart:7', 'lamp', 60 * MINUTE_MS), set('plan:7', 'paid')]);
    const state = await stores.save();
    await stores.expire(2 * MINUTE_MS);
    expect(await stores.changes()).toMatchObject([{ table: 'lock:*', after: null }]);
    await stores.restore(state);
    await set('lock:7', 'free', MINUTE_MS);
    expect(await stores.changes()).toMatchObject([{ before: { value: 'held' }, after: { value: 'free' } }]);
  },
};
