// Old: a save clears the cache inside its transaction, so a read can cache the old row again. New: after the commit.
const { Redis } = require('ioredis');
const { app, db, start, isFixed } = require('../web');
const cache = new Redis({ host: 'redis' }).on('error', (error) => console.error('cache:', error.message));

app.get('/products/:id', async ({ params: { id } }, response) => {
  let json = await cache.get(`product:${id}`);
  if (json === null) {
    json = JSON.stringify(await db('products').where({ id }).first());
    await cache.set(`product:${id}`, json, 'EX', 7200);
  }
  response.type('json').send(json);
});
app.post('/products', async ({ body: { name, price } }, response) => {
  const [id] = await db('products').insert({ name, price });
  response.status(201).json({ id });
});
app.put('/products/:id', async ({ params: { id }, body: { name, price } }, response) => {
  await db.transaction(async (trx) => {
    await trx('products').where({ id }).update({ name, price });
    if (!isFixed) await cache.del(`product:${id}`);
    await trx('price_index').insert({ product_id: id, price }).onConflict().merge();
  });
  if (isFixed) await cache.del(`product:${id}`);
  response.json({ id, name, price });
});
start(
  'create table if not exists products (id serial primary key, name text, price int)',
  'create table if not exists price_index (product_id bigint primary key, price int)',
);
