// Writes that recognize an equal request, and so race only with a different one. ./README.md lists their defects.
import { hash } from 'node:crypto';
import { created, first, lock, transaction } from './database.mjs';

export const once = (key, work) =>
  transaction(async (run) =>
    (await run('insert into bank_keys values ($1) on conflict do nothing', key)).rowCount === 0 ? [200] : work(run),
  );

export const count = (name) => async (run) => {
  const { total } = await first(run(`select total from bank_counts where name = $1 ${lock}`, name));
  await run('update bank_counts set total = $2 where name = $1', name, total + 1);
  return [200];
};

export const bankRoutes = {
  'POST /bank/hook': ({ id, account, cents }) =>
    once(id, async (run) => {
      const { balance } = await first(run(`select balance from savings where id = $1 ${lock}`, account));
      await run('update savings set balance = $2 where id = $1', account, balance + cents);
      return [200];
    }),
  'POST /bank/cash': ({ cents }, _, headers) =>
    once(headers['idempotency-key'], async (run) => {
      if ((await first(run(`select cents from tills ${lock}`))).cents < cents) throw new Error('not enough cash');
      await run('update tills set cents = cents - $1', cents);
      return [200];
    }),
  'POST /bank/goals': ({ title }) =>
    transaction(async (run) => {
      if (lock) await run('lock table goals in exclusive mode');
      const { rowCount } = await run('select from goals');
      const insert = 'insert into goals (title, position) values ($1, $2) on conflict do nothing returning id';
      return created(await first(run(insert, title, rowCount)));
    }),
  'POST /bank/signed': (event, _, headers) =>
    headers['x-signature'] === hash('sha256', JSON.stringify(event)) ? once(event.id, count('events')) : [401],
  'POST /bank/boxes': ({ number }) =>
    transaction(async (run) => {
      await run('insert into boxes values ($1)', number);
      return count('boxes')(run);
    }),
  'POST /bank/clients': ({ email, name }) =>
    transaction(async (run) => {
      if (lock) await run('lock table savers in exclusive mode');
      if (await first(run('select from savers where email = $1 or name = $2', email, name))) return [409];
      return created(await first(run('insert into savers (email, name) values ($1, $2) returning id', email, name)));
    }),
};
