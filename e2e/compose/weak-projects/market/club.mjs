// Sessions in memory, each of which serves one request at a time, as in PHP. ./README.md lists the defects with the correct twins.
import { randomInt, randomUUID } from 'node:crypto';
import { first, isFixed, lock, sql, transaction } from './database.mjs';

const sessions = new Map();

const inSession =
  (route) =>
  (body, _, { cookie }) => {
    const session = sessions.get(cookie);
    if (!session) return [401];
    const response = session.turn.then(() => route(body, session));
    session.turn = response.catch(() => undefined);
    return response;
  };
const form = (route) => inSession((body, session) => (body.csrf === session.csrf ? route(body, session) : [403]));

/** Lists the columns in any order, as a Perl client does. */
function insert(run, table, row) {
  const names = Object.keys(row).toSorted(() => Math.random() - 0.5);
  const values = names.map((_, index) => `$${index + 1}`);
  return run(`insert into ${table} (${names.join()}) values (${values.join()})`, ...names.map((name) => row[name]));
}

async function enrol(run) {
  await insert(run, 'club_members', { name: 'Ann', town: 'Ely', age: 31, level: 2, note: null });
  await insert(run, 'club_cards', { name: 'Ann', colour: 'red', year: 2027, visits: 0, note: null });
  return [201];
}

/** The second statement has a generated alias, and so another text each time. */
async function issueCards(run) {
  const alias = randomUUID().replaceAll(/[\d-]/g, 'x');
  await run(`insert into club_cards (name) values ('Ann')`);
  await run(`insert into club_cards as ${alias} (name) values ('Guest')`);
  return [201];
}

export const clubRoutes = {
  'POST /club/login'({ user }) {
    const cookie = `sid=${randomUUID()}`;
    sessions.set(cookie, { user, basket: 0, csrf: randomUUID(), turn: Promise.resolve() });
    return [200, {}, { 'set-cookie': cookie }];
  },
  'POST /club/logout': (_, __, { cookie }) => [sessions.delete(cookie) ? 200 : 401],
  'GET /club/form': inSession((_, { csrf }) => [200, { csrf }]),
  'POST /club/fees': form(() =>
    transaction(async (run) => {
      const { total } = await first(run(`select total from club_fees ${lock}`));
      await run('update club_fees set total = $1', total + 5);
      return [200];
    }),
  ),
  'POST /club/members': form(() => (isFixed ? transaction(enrol) : enrol(sql))),
  'POST /club/cards': form(() => (isFixed ? transaction(issueCards) : issueCards(sql))),
  'POST /club/basket': form((_, session) => [200, { items: (session.basket += 1) }]),
  'POST /club/checkout': form((_, session) =>
    transaction(async (run) => {
      const { basket } = session;
      session.basket = 0;
      const { stock } = await first(run(`select stock from club_shirts ${lock}`));
      if (basket === 0 || basket > stock) return [409];
      await run('update club_shirts set stock = stock - $1', basket);
      return [201];
    }),
  ),
  'POST /club/pupils': form((_, { user }) =>
    transaction(async (run) => {
      const { id, seats } = await first(run(`select * from club_courses ${lock}`));
      if ((await run('select name from club_pupils')).rowCount >= seats) return [409];
      const { rowCount } = await run('insert into club_pupils values ($1, $2) on conflict do nothing', id, user);
      return [rowCount > 0 ? 201 : 409];
    }),
  ),
  'POST /club/refund': form(() =>
    transaction(async (run) => {
      const { amount, state } = await first(run('select * from club_deposits for update'));
      if (isFixed && state !== 'held') return [409];
      await run(`update club_deposits set state = 'refunded'`);
      await run('update club_fees set total = total - $1', amount);
      return [200];
    }),
  ),
  // Correct in both: a name that is taken gets a random number.
  'POST /club/teams': form(async () => {
    const add = (slug) => sql('insert into club_teams (slug) values ($1) on conflict do nothing', slug);
    if ((await add('reds')).rowCount === 0) await add(`reds-${randomInt(10, 40)}`);
    return [201];
  }),
};
