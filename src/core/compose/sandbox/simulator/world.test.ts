import { test } from 'vitest';
import { STORE_CASES, type Subject } from '../stores-contract.testing.ts';
import { Transaction } from './database.testing.ts';
import { World } from './world.testing.ts';

test.each(Object.entries(STORE_CASES))('%s', async (_, check) => {
  const { stores, database, redis, clock } = new World({ tables: { orders: [] }, routes: {} }, 1);
  const commit = async (work: (transaction: Transaction) => unknown): Promise<void> => {
    const transaction = new Transaction(database);
    await work(transaction);
    transaction.commit();
  };
  const subject: Subject = {
    stores,
    insertOrder: (cents) => commit((sql) => sql.insert('orders', [{ cents }])),
    updateOrder: (id, cents) => commit((sql) => sql.update('orders', id, () => (cents === null ? null : { cents }))),
    set: async (key, value, ttlMs) => redis.set(key, value, ttlMs),
    push: async (key, item) => redis.push(key, item),
  };
  await clock.run(check(subject));
});
