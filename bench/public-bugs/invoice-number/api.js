// An invoice gets the highest number plus one. Old: two orders can read the same maximum. New: the read locks.
const { app, db, start, isFixed } = require('../web');

app.get('/orders/:id/invoice', async ({ params }, response) =>
  response.json(await db('invoices').where({ order_id: params.id }).first()),
);
app.post('/carts', async ({ body: { product, total } }, response) => {
  const [id] = await db('carts').insert({ product, total });
  response.status(201).json({ id });
});
app.post('/carts/:id/validate', async ({ params }, response) => {
  const id = await db.transaction(async (trx) => {
    const cart = await trx('carts').where({ id: params.id }).forUpdate().first();
    if (await trx('orders').where({ cart_id: cart.id }).first()) return undefined;
    const [order_id] = await trx('orders').insert({ cart_id: cart.id, total: cart.total });
    const highest = trx('invoices').max({ last: 'number' });
    const [{ last }] = await (isFixed ? highest.forUpdate() : highest);
    await trx('invoices').insert({ order_id, number: last + 1 });
    return order_id;
  });
  return id ? response.status(201).json({ id }) : response.status(409).json({ error: 'already ordered' });
});
start(
  'create table if not exists carts (id serial primary key, product text, total int)',
  'create table if not exists orders (id serial primary key, cart_id bigint unique, total int, created_at datetime default now())',
  'create table if not exists invoices (id serial primary key, order_id bigint, number int, created_at datetime default now())',
  'insert ignore into invoices (id, order_id, number) values (1, 0, 1000)',
);
