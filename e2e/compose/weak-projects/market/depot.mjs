// Counters that give out numbers, counters that only look like those, a provider that calls back once, and a cache.  FIXED has the twins.
import { Redis } from 'ioredis';
import { add, first, isFixed, sql, transaction } from './database.mjs';

const redis = new Redis({ host: 'redis', lazyConnect: true, maxRetriesPerRequest: 0 }).on('error', () => undefined);
const atomicIfFixed = (work) => (isFixed ? transaction(work) : work(sql));

const cached = (name) => async () => {
  const known = await redis.get(name).catch(console.error);
  const row = known ? JSON.parse(known) : await first(sql(`select ${name} from depot_rates`));
  if (!known) await redis.set(name, JSON.stringify(row), 'EX', isFixed ? 60 : 3_600).catch(console.error);
  return [200, row];
};

async function nextInvoice() {
  const raise = `update depot_counters set value = value + 1 where name = 'invoice' returning value`;
  if (isFixed) return (await first(sql(raise))).value;
  const { value } = await first(sql(`select value from depot_counters where name = 'invoice'`));
  await sql(`update depot_counters set value = $1 where name = 'invoice'`, value + 1);
  return value + 1;
}

export const depotRoutes = {
  async 'POST /depot/tickets'({ email }) {
    const raise = `insert into depot_counters values ('ticket', 1) on conflict (name) do update set value = depot_counters.value + 1`;
    const { value } = await first(sql(`${raise} returning value`));
    return add('insert into depot_tickets (number, email) values ($1, $2) on conflict do nothing', value, email);
  },
  'POST /depot/orders': async () => add('insert into depot_orders (id) values ($1)', await redis.incr('order')),
  'POST /depot/invoices': async () =>
    add('insert into depot_invoices (number) values ($1)', `INV-${await nextInvoice()}`),
  'POST /depot/reviews': () =>
    atomicIfFixed(async (run) => {
      await run(`update depot_counters set value = value + 1 where name = 'reviews'`);
      await run('insert into depot_reviews (stars) values (1)');
      return [201];
    }),
  'POST /depot/bays': () =>
    atomicIfFixed(async (run) => {
      const yard = await first(run('update depot_yards set taken = taken + 1 where taken < bays returning taken'));
      if (yard) await run('insert into depot_bookings (bay) values ($1)', yard.taken);
      return [yard ? 201 : 409];
    }),
  async 'POST /depot/deposits'() {
    const body = JSON.stringify({ eventId: 'evt_1', callback: 'http://api:8000/depot/hooks' });
    return [(await fetch('http://files:8000/deposits', { method: 'POST', body })).status];
  },
  'POST /depot/hooks': ({ eventId }) =>
    transaction(async (run) => {
      if (isFixed && (await run('insert into deliveries values ($1) on conflict do nothing', eventId)).rowCount === 0)
        return [200];
      await run('update depot_rates set credit = credit + 50');
      return [200];
    }),
  'POST /depot/hooks/scans'({ eventId }) {
    const store = () => sql('insert into depot_scans values ($1) on conflict do nothing', eventId);
    setTimeout(() => store().catch((error) => (isFixed ? store() : console.error(error))), 200);
    return [202];
  },
  'GET /depot/credit': async () => [200, await first(sql('select credit from depot_rates'))],
  'GET /depot/rate': cached('rate'),
  async 'PUT /depot/rate'({ rate }) {
    await sql('update depot_rates set rate = $1', rate);
    await redis.del('rate').catch(console.error);
    return [200];
  },
  'GET /depot/toll': cached('toll'),
  async 'PUT /depot/toll'({ toll }) {
    await sql('update depot_rates set toll = $1', toll);
    const clear = () => redis.del('toll');
    await clear().catch(clear).catch(clear).catch(console.error);
    return [200];
  },
};
