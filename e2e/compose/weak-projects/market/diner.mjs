// An RPC interface, whose reads are POSTs too. ./README.md lists its defects with their correct twins.
import { add, first, isFixed, lock, sql, transaction } from './database.mjs';

/** A session is greeted on its first use, whichever request that is. */
const greeted = (route) => async (body) => (await sql('update guests set greetings = 1'), route(body));

async function ask(path, options) {
  const response = await fetch(`http://files:8000/${path}`, options);
  if (isFixed && !response.ok) throw new Error(`files responded with ${response.status}`);
  return response.text();
}

export const dinerRoutes = {
  'POST /diner/wish': greeted(() => add('insert into wishes default values')),
  'POST /diner/menu': greeted(async () => [200, await first(sql('select dishes from menus'))]),
  'POST /diner/price': ({ dishId, cents }) =>
    transaction(async (run) => {
      const { dishes } = await first(run(`select dishes from menus ${lock}`));
      dishes.find(({ id }) => id === dishId).cents = cents;
      await run('update menus set dishes = $1', JSON.stringify(dishes));
      return [200];
    }),
  'POST /diner/leave': ({ cookId }) =>
    transaction(async (run) => {
      if ((await run(`select id from cooks where is_in order by id ${lock}`)).rowCount < 2) return [409];
      await run('update cooks set is_in = false where id = $1', cookId);
      return [200];
    }),
  'POST /diner/hours': ({ hours }) =>
    transaction(async (run) => {
      const { pairs } = await first(run(`select pairs from settings ${lock}`));
      await run('update settings set pairs = $1', { ...pairs, ...hours });
      return [200];
    }),
  'POST /diner/cheer': () =>
    transaction(async (run) => {
      const { rowCount } = await run('insert into diner_cheers values (1) on conflict do nothing');
      await run(
        'update diner_totals set cheer_count = cheer_count + $1, version = version + 1',
        isFixed ? rowCount : 1,
      );
      return [200];
    }),
  'POST /diner/close': () =>
    transaction(async (run) => {
      const closed = await (isFixed ? run : sql)('update diner_tabs set closed_at = now() where closed_at is null');
      if (closed.rowCount === 0) return [404];
      await run('insert into diner_bills default values');
      return [200];
    }),
  // It is public, and so greets no session.
  'POST /diner/sign': async () => [200, await first(sql('select text from notes'))],
  async 'POST /diner/photo'() {
    // Most of this body is still to be sent when its error status arrives.
    await ask('photo', { method: 'PUT', body: 'x'.repeat(500_000) });
    return add("insert into uploads (name) values ('photo')");
  },
};
