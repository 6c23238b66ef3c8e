// Writes that leave a stale cache, a lock or an unfinished job. Their reads also show a clock and a counter, which say nothing about a write.
import { add, first, isFixed, sql, transaction } from './database.mjs';

const cache = (method, key, body) => fetch(`http://files:8000/${key}`, { method, body }).then((r) => r.text());

let views = 0;
async function cached(key, load) {
  const known = await cache('GET', key);
  const value = known || JSON.stringify(await load());
  if (!known) await cache('PUT', key, value);
  return [200, { value: JSON.parse(value), views: (views += 1), now: new Date().toUTCString() }];
}

export const shelfRoutes = {
  // A read, as an RPC interface sends it.
  'POST /books/list': () => cached('books', async () => (await sql('select title from books order by id')).rows),
  'GET /books/*': (_, id) => cached(`book-${id}`, () => first(sql('select price from books where id = $1', id))),
  async 'POST /books'({ title }) {
    await cache('DELETE', 'books');
    const response = await add('insert into books (title) values ($1)', title);
    if (isFixed) setTimeout(() => cache('DELETE', 'books').catch(console.error), 500);
    return response;
  },
  async 'PUT /books/*'({ price }, id) {
    await transaction(async (run) => {
      await run('update books set price = $1 where id = $2', price, id);
      await cache('DELETE', `book-${id}`);
    });
    if (isFixed) await cache('DELETE', `book-${id}`);
    return [200];
  },
  async 'POST /books/*/bids'(_, id) {
    const book = await first(sql('update books set price = price + 1 where id = $1 returning price', id));
    await (isFixed ? cache('DELETE', `book-${id}`) : cache('PUT', `book-${id}`, JSON.stringify(book)));
    return [200];
  },
  'POST /books/*/lend': (_, id) =>
    transaction(async (run) => {
      const claim = `update books set state = 'lending' where id = $1 and state = 'free'`;
      if ((await (isFixed ? run : sql)(claim, id)).rowCount === 0) return [409];
      await run('insert into loans (book) values ($1)', id);
      await run(`update books set state = 'lent' where id = $1 returning id`, id);
      return [200];
    }),
  async 'POST /scans'({ title }) {
    const [status, scan] = await add('insert into scans (title) values ($1)', title);
    const finish = () =>
      sql(`update scans set state = 'ready' where id = $1`, scan.id).catch(() => isFixed && finish());
    setTimeout(finish, 3_000);
    return [status, scan];
  },
  // Correct in both: the list is allowed to stay old, whenever it is read.
  async 'PUT /books/*/title'({ title }, id) {
    await cache('DELETE', `book-${id}`);
    await sql('update books set title = $1 where id = $2', title, id);
    return [200];
  },
};
