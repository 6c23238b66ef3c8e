/** A defect and its correct twin in each kind of database server. `pantry` has those in SQLite and files. */
import { expect, test } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const STORES = ['postgres', 'mysql', 'mongodb', 'redis'];

test('finds each lost update, and passes each atomic one', { tags: STORES, timeout: RUN_LIMIT_MS }, async () => {
  const report = await openMarket('smoke.mjs', '', { project: 'counters' }).test('--faults', 'twice');
  expect([checksIn(report, 'weak'), checksIn(report, 'fine')], JSON.stringify(report)).toEqual(
    ['racy', 'atomic'].map((design) => STORES.map((store) => `POST /${store}/${design} twice`)),
  );
});
