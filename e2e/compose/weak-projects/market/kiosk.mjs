// Defects that need a state or a request which no smoke test has. ./README.md lists them with their correct twins.
import { randomUUID } from 'node:crypto';
import { add, created, first, isFixed, lock, sql, transaction } from './database.mjs';

/** Only the correct twin of the return page takes the lock that the callback takes. */
const complete = (locking) => () =>
  transaction(async (run) => {
    if ((await first(run(`select state from purchases ${locking}`))).state === 'paid') return [200];
    await run("update purchases set state = 'paid'");
    await run('insert into receipts default values');
    return [200];
  });

const metered = (route) => async (body) => (await sql('update meters set requests = requests + 1'), route(body));

export const kioskRoutes = {
  'POST /discounts': ({ code, cents }) =>
    transaction(async (run) => {
      const coupon = await first(run(`select * from coupons where code = $1 ${lock}`, code));
      if (!coupon || cents > coupon.max_cents) return [400];
      if ((await run('select from discounts')).rowCount >= coupon.max_uses) return [409];
      return created(await first(run('insert into discounts (code) values ($1) returning id', code)));
    }),
  'POST /stamps': ({ cents }) =>
    transaction(async (run) => {
      if ((await first(run(`select cents from credits ${lock}`))).cents < cents) return [402];
      await run('update credits set cents = cents - $1', cents);
      return [200];
    }),
  'PATCH /stall': (body) =>
    transaction(async (run) => {
      const stall = { ...(await first(run(`select * from stalls ${lock}`))), ...body };
      await run('update stalls set sign = $1, is_lit = $2', stall.sign, stall.is_lit);
      return [200, stall];
    }),
  'POST /papers': () =>
    transaction(async (run) => {
      await run('update racks set papers = papers + 1');
      return created(await first(run('insert into papers default values returning id')));
    }),
  'DELETE /papers/*': (_, id) =>
    transaction(async (run) => {
      if (!(await first(run(`select id from papers where id = $1 ${lock}`, id)))) return [404];
      await run('delete from papers where id = $1', id);
      await run('update racks set papers = greatest(papers - 1, 0)');
      return [200];
    }),
  'DELETE /poster': () =>
    transaction(async (run) => {
      const { rowCount } = await run('delete from posters');
      await run('update walls set posters = posters - $1', isFixed ? rowCount : 1);
      return [200];
    }),
  'POST /coats': () =>
    transaction(async (run) => {
      await run('update cloakrooms set hooks = hooks - 1');
      return created(await first(run('insert into coats default values returning id')));
    }),
  'DELETE /coats/*': (_, id) =>
    transaction(async (run) => {
      const { rowCount } = await run('delete from coats where id = $1', id);
      await run('update cloakrooms set hooks = hooks + $1', isFixed ? rowCount : 1);
      return [200];
    }),
  'POST /umbrellas': () =>
    transaction(async (run) => {
      await run('update cloakrooms set hooks = hooks - 1');
      return created(await first(run('insert into umbrellas default values returning id')));
    }),
  'POST /umbrellas/*/return': (_, id) =>
    transaction(async (run) => {
      const { rowCount } = await run("update umbrellas set state = 'returned' where id = $1 and state = 'kept'", id);
      await run('update cloakrooms set hooks = hooks + $1', isFixed ? rowCount : 1);
      await run('insert into handovers (umbrella_id) values ($1)', id);
      return [200];
    }),
  'DELETE /bike': () =>
    transaction(async (run) => {
      const { rowCount } = await run('delete from bikes');
      await run('update sheds set slots = slots + $1', isFixed ? rowCount : 1);
      return [200];
    }),
  async 'POST /parcels'() {
    const reference = randomUUID();
    const store = () => add('insert into parcels (reference) values ($1)', reference);
    const early = isFixed && (await store());
    const body = JSON.stringify({ reference, callback: 'http://api:8000/parcels/label' });
    await fetch('http://files:8000/labels', { method: 'POST', body }).then((response) => response.text());
    return early || store();
  },
  'POST /parcels/label': async ({ reference }) => (
    await sql("update parcels set state = 'labelled' where reference = $1", reference),
    [200]
  ),
  'POST /purchase/callback': complete('for update'),
  'GET /purchase/return': complete(lock),
  'POST /topups': metered(async ({ card }) => {
    const headers = { 'idempotency-key': isFixed ? card : randomUUID() };
    const charge = await fetch('http://files:8000/charges', { method: 'POST', headers, body: '{}' });
    const store = 'insert into topups (charge, key) values ($1, $2) on conflict (key) do update set key = $2';
    return add(store, (await charge.json()).id, isFixed ? card : null);
  }),
  async 'POST /daypasses'({ day }) {
    const claim = 'insert into daypasses (day) values ($1) on conflict (day) do update set day = $1 returning id';
    const { id } = await first(sql(claim, isFixed ? day : null));
    const headers = isFixed ? { 'idempotency-key': `pass-${id}` } : {};
    try {
      const charge = await (await fetch('http://files:8000/charges', { method: 'POST', headers, body: '{}' })).json();
      return await add("update daypasses set state = 'paid', charge = $1 where id = $2", charge.id, id);
    } catch (error) {
      if (!isFixed) await sql("update daypasses set state = 'failed' where id = $1", id);
      throw error;
    }
  },
  'POST /regulars': ({ name }) =>
    transaction(async (run) => {
      await run('select pg_advisory_xact_lock(0)');
      const known = first(sql('select id from regulars where name = $1', name));
      if (await (isFixed ? known : known.catch(() => undefined))) return [409];
      return created(await first(run('insert into regulars (name) values ($1) returning id', name)));
    }),
  // Correct in both: every request is counted, also one that fails.
  'POST /tips': metered(() => add('insert into tips default values')),
  'GET /tips': metered(async () => [200, (await sql('select id from tips')).rows]),
};
