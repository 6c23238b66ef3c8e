// Outcomes that lie in random values, numeric states and unusual responses. ./README.md lists its defects with their correct twins.
import { randomBytes } from 'node:crypto';
import { first, isFixed, lock, sql, transaction } from './database.mjs';

const [OPEN, BOOKED, FAILED] = [0, 1, 2];
const secret = () => `$x$${randomBytes(24).toString('base64')}`;
const atomicIfFixed = (work) => (isFixed ? transaction(work) : work(sql));

export const salonRoutes = {
  'POST /salon/clients': () =>
    atomicIfFixed(async (run) => {
      const { id } = await first(run('insert into salon_clients default values returning id'));
      await run('update salon_clients set secret = $1 where id = $2', secret(), id);
      return [201];
    }),
  'POST /salon/rotate': () =>
    atomicIfFixed(async (run) => {
      if ((await run('delete from salon_codes')).rowCount === 0) return [404];
      await run('update salon_clients set secret = $1 where id = 1', secret());
      return [200];
    }),
  // Its repeat succeeds with a flag that is false.
  'POST /salon/stamps': () =>
    transaction(async (run) => {
      const { stamps } = await first(run(`select stamps from salon_cards ${lock}`));
      await run('update salon_cards set stamps = $1', stamps + 1);
      return [200, { isFirst: (await first(run("select nextval('salon_stamps') as n"))).n === '1', card: 'gold' }];
    }),
  'POST /salon/chair': ({ name }) =>
    transaction(async (run) => {
      if ((await first(run(`select guest from salon_chairs ${lock}`))).guest) return [409];
      await run('update salon_chairs set guest = $1', name);
      return [200];
    }),
  // Its key refuses an equal request.
  'POST /salon/styles': ({ styles }) =>
    transaction(async (run) => {
      if (isFixed) await run('lock table salon_styles in exclusive mode');
      await run('delete from salon_styles');
      await run('insert into salon_styles select unnest($1::text[])', styles);
      return [200];
    }),
  async 'POST /salon/chat'() {
    const stored = sql('insert into salon_messages default values');
    await (isFixed ? stored : stored.catch(console.error));
    return [200, 'data: {"text":"Hello"}\n\n', { 'content-type': 'text/event-stream' }];
  },
  async 'POST /salon/visits'() {
    const { id } = await first(sql('insert into salon_visits (status) values ($1) returning id', OPEN));
    const end = (run, to) => run('update salon_visits set status = $1 where id = $2 and status = $3', to, id, OPEN);
    try {
      await atomicIfFixed(async (run) => {
        await run('update salon_clients set credits = credits - 30 where id = 1');
        await end(run, BOOKED);
      });
      return [201];
    } catch {
      await end(sql, FAILED);
      return [503];
    }
  },
};
