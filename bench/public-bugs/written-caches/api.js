// Requests that put their new value into a cache. V=new fixes them; expected.json lists them.
const Redis = require('ioredis');
const { add, app, db, isFixed, route, start } = require('../web.js');

const redis = new Redis({ host: 'redis' }).on('error', console.error);
const TABLES = ['rooms', 'fares', 'plans', 'seats', 'rates', 'fees'];

const cache = (table, row) => redis.setex(`${table}:${row.id}`, 600, JSON.stringify(row)).then(() => row);
const clear = (table, id) => redis.del(`${table}:${id}`);
const find = async (table, id) => JSON.parse(await redis.get(`${table}:${id}`)) ?? db(table).where({ id }).first();
const update = async (trx, table, id, cents) => (await trx(table).where({ id }).update({ cents }, '*'))[0];

const cacheThenCommit = (table, id, cents) =>
  db.transaction(async (trx) => cache(table, await update(trx, table, id, cents)));
const commitThenCache = async (table, id, cents) => cache(table, await update(db, table, id, cents));
const commitThenClear = (table, id, cents) => update(db, table, id, cents).finally(() => clear(table, id));
const refuse = (table, id) => async () => (isFixed && (await clear(table, id)), 500);

route('put', '/rooms/:id', ({ cents }, id) => cacheThenCommit('rooms', id, cents).catch(refuse('rooms', id)));
app.get('/rooms/:id', async ({ params }, response) => {
  const { cents } = await find('rooms', params.id);
  response.send(`<p>From ${(cents / 100).toLocaleString('de', { minimumFractionDigits: 2 })} € a night</p>`);
});

route('put', '/fares/:id', ({ cents }, id) => {
  const attempt = () => cacheThenCommit('fares', id, cents);
  return attempt().catch(attempt).catch(attempt).catch(refuse('fares', id));
});

route('put', '/plans/:id', ({ cents }, id) =>
  cacheThenCommit('plans', id, cents).catch(() => (isFixed ? refuse('plans', id)() : process.exit(1))),
);

const save = isFixed ? commitThenClear : commitThenCache;
route('put', '/seats/:id', ({ cents }, id) => save('seats', id, cents));
route('put', '/rates/:id', ({ cents, currency }, id) => (currency === 'EUR' ? save('rates', id, cents) : 422));

// Correct in both: the page also shows the last attempt, which may have failed.
route('put', '/fees/:id', ({ cents }, id) =>
  db.transaction(async (trx) => {
    await redis.setex(`attempt:${id}`, 600, cents);
    return update(trx, 'fees', id, cents);
  }),
);
app.get('/fees/:id', async ({ params: { id } }, response) => {
  const [{ cents }, attempt] = await Promise.all([find('fees', id), redis.get(`attempt:${id}`)]);
  response.send(`<p>Fee: ${cents}</p><p>Last requested: ${Number(attempt)}</p>`);
});

for (const table of TABLES) {
  route('post', `/${table}`, ({ cents }) => add(db, table, { cents }));
  route('get', `/${table}/:id`, (_, id) => find(table, id));
}

void start(...TABLES.map((table) => `create table if not exists ${table} (id serial primary key, cents int)`));
