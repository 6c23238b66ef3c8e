// Writes that clear a cache too early. Their reads also show a clock and a counter, which say nothing about a write.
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
  'GET /books': () => cached('books', async () => (await sql('select title from books order by id')).rows),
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
  // Correct in both: the list is allowed to stay old, whenever it is read.
  async 'PUT /books/*/title'({ title }, id) {
    await cache('DELETE', `book-${id}`);
    await sql('update books set title = $1 where id = $2', title, id);
    return [200];
  },
};
