// Planted defects of writes. V=new has their correct twins; expected.json lists them.
const { randomUUID } = require('node:crypto');
const { Queue } = require('bullmq-new');
const Redis = require('ioredis');
const { app, db, start, isFixed } = require('../web.js');

const queue = new Queue('work', { connection: { host: 'redis' } }).on('error', console.error);
const carts = new Redis({ host: 'carts', maxRetriesPerRequest: 0 }).on('error', console.error);
const mailer = require('nodemailer').createTransport({ host: 'mail', port: 2525, ignoreTLS: true });
const file = (method, key) => fetch(`http://files:8000/photos/${key}`, { method });

/** Serves `work` in a transaction. It returns a body, or the status of a refusal. */
const route = (method, path, work) =>
  app[method](path, async (request, response) => {
    const result = await db.transaction((trx) => work(trx, request.body, request.params.id));
    return typeof result === 'number' ? response.status(result).json({ error: 'refused' }) : response.json(result);
  });
const add = async (trx, table, row) => (await trx(table).insert(row, '*'))[0];
const find = (trx, table, id) => (isFixed ? trx(table).forUpdate() : trx(table)).where({ id }).first();
const enqueue = (trx, name, data) => (isFixed ? trx('outbox').insert({ name, data }) : queue.add(name, data));

for (const table of ['videos', 'documents'])
  app.post(`/${table}`, async ({ body }, response) => {
    const row = await db.transaction(async (trx) => {
      const added = await add(trx, table, { id: randomUUID(), title: body.title });
      await trx('outbox').insert({ name: table, data: { id: added.id } });
      return added;
    });
    response.status(201).json(row);
  });
route('patch', '/videos/:id', async (trx, { title }, id) =>
  (await trx('videos').where({ id }).update({ title })) ? { title } : 404,
);
route('delete', '/documents/:id', async (trx, _, id) => {
  if (!(await trx('documents').where({ id }).del())) return 404;
  return { pages: await trx('pages').where({ document: id }).del() };
});

route('post', '/invoices', (trx, { customer }) => add(trx, 'invoices', { customer }));
route('post', '/invoices/:id/lines', async (trx, { amount }, id) =>
  (await find(trx, 'invoices', id))?.state === 'draft' ? add(trx, 'lines', { invoice: id, amount }) : 409,
);
route('post', '/invoices/:id/finalize', async (trx, _, id) => {
  if ((await find(trx, 'invoices', id))?.state !== 'draft') return 409;
  const { sum } = await trx('lines').where({ invoice: id }).sum('amount').first();
  await trx('invoices').where({ id }).update({ state: 'final', total: sum });
  return { state: 'final' };
});

route('post', '/categories', (trx, { name }) => add(trx, 'categories', { name }));
route('post', '/products', async (trx, { name, category_id: category }) =>
  (await find(trx, 'categories', category)) ? add(trx, 'products', { name, category }) : 422,
);
route('delete', '/categories/:id', async (trx, _, id) => {
  if (!(await find(trx, 'categories', id))) return 404;
  return (await trx('products').where({ category: id }).first())
    ? 409
    : { deleted: await trx('categories').where({ id }).del() };
});

route('post', '/bookings', async (trx, { email }) => {
  const booking = await add(trx, 'bookings', { email });
  const mail = { from: 'desk@example.org', to: email, text: 'Your table is booked.' };
  await (isFixed ? enqueue(trx, 'mail', mail) : mailer.sendMail(mail));
  return booking;
});
route('post', '/refunds', async (trx, { email }) => {
  const refund = await add(trx, 'refunds', { email });
  await enqueue(trx, 'mail', { from: 'desk@example.org', to: email, text: 'Your refund is on its way.' });
  return refund;
});

route('post', '/photos', async (trx, { name }) => {
  const key = randomUUID();
  await file('PUT', key);
  return add(trx, 'photos', { name, key });
});
route('delete', '/photos/:id', async (trx, _, id) => {
  const photo = await trx('photos').where({ id }).forUpdate().first();
  if (!photo) return 404;
  await (isFixed ? enqueue(trx, 'purge', { key: photo.key }) : file('DELETE', photo.key));
  return { deleted: await trx('photos').where({ id }).del() };
});

route('post', '/notes', (trx, { text }) => add(trx, 'notes', { text }));
route('patch', '/notes/:id', async (trx, { text }, id) => {
  const note = await find(trx, 'notes', id);
  return note && !note.deleted_at
    ? {
        saved: await trx('notes')
          .where({ id })
          .update({ ...note, text }),
      }
    : 404;
});
route('delete', '/notes/:id', async (trx, _, id) =>
  (await trx('notes').where({ id, deleted_at: null }).update({ deleted_at: trx.fn.now() })) ? {} : 404,
);

const cartOf = async (user) =>
  isFixed ? carts.hgetall(`cart:${user}`) : JSON.parse((await carts.get(`cart:${user}`)) ?? '{}');
app.get('/carts/:user', async ({ params }, response) => response.json(await cartOf(params.user)));
app.post('/carts/:user/items', async ({ params: { user }, body: { sku } }, response) => {
  if (isFixed) await carts.multi().hincrby(`cart:${user}`, sku, 1).expire(`cart:${user}`, 3600).exec();
  else {
    const cart = await cartOf(user);
    await carts.setex(`cart:${user}`, 3600, JSON.stringify({ ...cart, [sku]: (cart[sku] ?? 0) + 1 }));
  }
  response.json({ ok: true });
});
// Correct in both: the key only counts requests, and no response depends on it.
app.post('/search', async (_, response) => {
  await carts.multi().incr('searches').expire('searches', 3600).exec().catch(console.error);
  response.json({ hits: [] });
});

void start(
  ...[
    'outbox (id serial primary key, name text, data json)',
    "videos (id uuid primary key, title text, state text default 'processing', seconds int)",
    'documents (id uuid primary key, title text)',
    'pages (id serial primary key, document uuid, number int)',
    "invoices (id serial primary key, customer text, state text default 'draft', total int)",
    'lines (id serial primary key, invoice int, amount int)',
    'categories (id serial primary key, name text)',
    'products (id serial primary key, name text, category int)',
    'bookings (id serial primary key, email text)',
    'refunds (id serial primary key, email text)',
    'notes (id serial primary key, text text, deleted_at timestamptz)',
    'photos (id serial primary key, name text, key uuid)',
  ].map((table) => `create table if not exists ${table}`),
);
