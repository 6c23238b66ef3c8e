/** Defects whose evidence looks like noise, each beside its correct twin. */
import { expect, test } from 'vitest';
import { findingsOf } from '../../resilience/result/findings.ts';
import { englishText } from '../../resilience/texts/texts.ts';
import { applicationOf, ROUTE, type Design } from './designs.testing.ts';
import type { Process } from './process.testing.ts';
import { simulate, statesOf } from './simulate.testing.ts';
import type { Application } from './world.testing.ts';

async function cut(application: Application) {
  const { report } = await simulate(application, { faults: ['cut'] });
  const harms = findingsOf(report).flatMap(({ writes }) => writes?.harm.map(englishText) ?? []);
  return { state: statesOf(report)[ROUTE]?.['cut'], harms: harms.join('\n') };
}

test.each<[string, Design, string]>([
  [
    'a plan is not extended',
    { steps: ['line', 'renewal'], defect: 'ignored-error', times: 'milliseconds' },
    'renewals.renewal has a wrong value',
  ],
  [
    'a setting beside a time is lost',
    { steps: ['line', 'option'], defect: 'ignored-error' },
    'options.option has a wrong value',
  ],
  [
    'a credit beside a queue is doubled',
    { steps: ['line', 'fee'], extras: ['credit'], job: 'swept', defect: 'resent-credit' },
    'credits:*.value is 7 too high',
  ],
  [
    'a first credit beside a queue is doubled',
    { steps: ['line'], extras: ['credit'], job: 'swept', defect: 'resent-credit' },
    'credits:*.value has a wrong value',
  ],
  [
    'a first credit that equals a new id is doubled',
    { steps: ['import'], extras: ['credit'], defect: 'resent-credit' },
    'credits:*.value has a wrong value',
  ],
  [
    'a card is charged another amount',
    { steps: ['state'], extras: ['charge'], defect: 'stale-retry' },
    'POST /charges is called with different data',
  ],
  ['hundreds of prices are too high', { steps: ['import'], defect: 'stale-retry' }, 'imports.import has a wrong value'],
  [
    'a failed checkout empties the cart',
    { steps: ['line'], extras: ['cart'], defect: 'early-removal', retries: false },
    'already deleted data in redis: cart:*',
  ],
  [
    'a failed checkout empties a cart beside a queue',
    { steps: ['line'], extras: ['cart'], job: 'swept', defect: 'early-removal', retries: false },
    'already deleted data in redis: cart:*',
  ],
])('%s', async (_, design, harm) => {
  const [defective, twin] = [
    await cut(applicationOf(design)),
    await cut(applicationOf({ ...design, defect: undefined, retries: true })),
  ];
  expect([defective.state, twin.harms]).toEqual(['weak', '']);
  expect(defective.harms).toContain(harm);
});

const routeOf = (handler: (process: Process) => Promise<unknown>, more: Partial<Application> = {}): Application => ({
  tables: { orders: [], users: [{ id: 1, seen_at: '2026-01-01T00:00:00Z' }] },
  routes: { [ROUTE]: (process) => handler(process).then(() => 200) },
  ...more,
});
const touch = (process: Process) =>
  process.sql.update('users', 1, () => ({ seen_at: new Date(process.now()).toISOString() }));
const order = (process: Process) => process.sql.insert('orders', { cents: 900 });
const ignore = () => undefined;

test.each<[string, string, (process: Process) => Promise<unknown>]>([
  [
    'a time that a success does not write',
    'review',
    (process) => order(process).then(() => touch(process).catch(ignore)),
  ],
  ['a time of last use that a failure has written', 'fine', (process) => touch(process).then(() => order(process))],
  [
    'a cache that a failure has cleared',
    'review',
    (process) => process.redis('DEL', 'page', (redis) => redis.delete('page:1')).then(() => order(process)),
  ],
  [
    'a key that expires before the longest wait is over',
    'fine',
    (process) => process.redis('SET', 'limit', (redis) => redis.set('limit:1', 1, 60_000)).then(() => order(process)),
  ],
])('%s is %s', async (_, state, handler) => {
  expect((await cut(routeOf(handler, { keys: [['page:1', 'cached', 3_600_000]] }))).state).toBe(state);
});

test('a lock that outlasts the longest wait, and keeps the retry out, gets no ✓', async () => {
  const application: Application = {
    tables: { orders: [] },
    routes: {
      async [ROUTE](process) {
        const take = (redis: Parameters<Parameters<Process['redis']>[2]>[0]) =>
          redis.get('lock:1') === null && (redis.set('lock:1', 1, 3_600_000), true);
        if (!(await process.redis('SET', 'lock', take))) return 409;
        await order(process);
        await process.redis('DEL', 'lock', (redis) => redis.delete('lock:1'));
        return 200;
      },
    },
  };
  expect((await cut(application)).state).toBe('unclear');
});

test.each(['postage', 'shipping'])('a failed order that keeps %s at 0 is a weak spot', async (column) => {
  const handler = async ({ sql }: Process) =>
    sql.update('orders', await sql.insert('orders', { [column]: 0 }), () => ({ [column]: 5 }));
  expect((await cut(routeOf(handler))).state).toBe('weak');
});

test('a quantity of 2 under the id 2 is not taken for a quantity of 1 under the id 1', async () => {
  const stateOf = async (retried: number) => {
    const handler = (process: Process) => {
      const line = (quantity: number) => process.transaction((sql) => sql.insert('orders', { quantity }));
      return line(1).catch((error: unknown) =>
        String(error).includes('deadlock') ? line(retried) : Promise.reject(error),
      );
    };
    return (await cut(routeOf(handler))).state;
  };
  expect([await stateOf(2), await stateOf(1)]).toEqual(['review', 'fine']);
});

test('a time in a column of settings is no time of last use', async () => {
  const application = applicationOf({ steps: ['option'], defect: 'autocommit' });
  expect(statesOf((await simulate(application, { faults: ['kill'] })).report)[ROUTE]).toEqual({ kill: 'review' });
});

test.each([700, 1_900])(
  'an earlier entry that a poll takes after %i ms is no change of the next write',
  async (periodMs) => {
    const poll = async (process: Process) => {
      for (;;) {
        await process.sleep(periodMs);
        await process.redis('LPOP', 'jobs', (redis) => redis.delete('jobs')).catch(ignore);
      }
    };
    const checkout = async (process: Process) => {
      await process.sleep(2_000);
      await order(process);
      await process.redis('SET', 'seen', (redis) => redis.set('seen:1', 1, 1_000)).catch(ignore);
      return 200;
    };
    const enqueue = (process: Process) =>
      process.redis('LPUSH', 'jobs', (redis) => redis.push('jobs', 1)).then(() => 200);
    const application = {
      tables: { orders: [] },
      routes: { 'POST /jobs': enqueue, [ROUTE]: checkout },
      loops: { worker: [poll] },
    };
    const { report } = await simulate(application, { faults: ['cut'] });
    expect(statesOf(report)[ROUTE]).toEqual({ cut: 'fine' });
  },
);

const move = ({ sql }: Process, id: number, by: number) =>
  sql.update('wallets', id, (row) => ({ cents: Number(row['cents']) + by }));
const wallets = [1, 2].map((id) => ({ id, cents: 100, source: 'none' }));

test('a finding shows the lost money, although the cut of a later statement came first', async () => {
  const transfer = async (process: Process) => {
    await move(process, 1, -7);
    await move(process, 2, 7);
    await order(process);
  };
  expect((await cut(routeOf(transfer, { tables: { wallets, orders: [] } }))).harms).toContain(
    'wallets.cents is 7 too low',
  );
});

test('a finding shows the missing row, and not a failure that has kept only a setting', async () => {
  const purchase = async (process: Process) => {
    await process.sql.update('wallets', 2, () => ({ source: 'card' }));
    await move(process, 1, -7);
    await order(process);
  };
  expect((await cut(routeOf(purchase, { tables: { wallets, orders: [] } }))).harms).toContain(
    'orders is missing an entry',
  );
});

test.each([
  ['seconds', (ms: number) => Math.floor(ms / 1_000)],
  ['text', (ms: number) => new Date(ms).toISOString().slice(0, 19)],
])('a time in %s varies, although both plain repeats of a quick write fall into one second', async (_, timeOf) => {
  const stamp = (process: Process) =>
    process
      .transaction(async (sql) => {
        await sql.update('users', 1, (row) => ({ visits: Number(row['visits']) + 1, updated: timeOf(process.now()) }));
        await sql.insert('orders', { cents: 900 });
      })
      .then(() => 200);
  const routes = ['a', 'b', 'c', 'd'].map((name) => `POST /${name}`);
  const { report } = await simulate({
    tables: { orders: [], users: [{ id: 1, visits: 0, updated: timeOf(Date.UTC(2026, 0)) }] },
    routes: Object.fromEntries(routes.map((route) => [route, stamp])),
  });
  expect(Object.values(statesOf(report)).map((states) => [states['cut'], states['twice']])).toEqual(
    routes.map(() => ['fine', 'fine']),
  );
});
