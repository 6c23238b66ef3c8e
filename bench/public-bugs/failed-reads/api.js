// Defects in which a failed read is taken for an empty result. V=new fixes them; expected.json lists them.
const { add, db, every, isFixed, route, start } = require('../web.js');

const orElse = (read, fallback) => (isFixed ? read : read.catch(() => fallback));
const ask = async (path) => (await fetch(`http://catalog:8000${path}`, { signal: AbortSignal.timeout(2000) })).json();

route('post', '/customers', ({ email }) => add(db, 'customers', { email, settings: { language: 'fr' } }));

route('patch', '/customers/:id', async (patch, id) => {
  const { settings } = await orElse(db('customers').where({ id }).first(), { settings: {} });
  await db('customers')
    .where({ id })
    .update({ settings: { ...settings, ...patch } });
  return { saved: true };
});

route('post', '/subscriptions', ({ email }) =>
  orElse(db('customers').where({ email }).first(), undefined).then((known) =>
    db.transaction(async (trx) => {
      const customer = known ?? (await add(trx, 'customers', { email }));
      return add(trx, 'subscriptions', { customer: customer.id });
    }),
  ),
);

route('post', '/sync', async () => {
  const names = await orElse(ask('/items'), []);
  await db.transaction(async (trx) => {
    await trx('items').whereNotIn('name', names).delete();
    for (const name of names) await trx('items').insert({ name }).onConflict('name').ignore();
  });
  return { synced: true };
});

route('post', '/orders', async ({ item }) => {
  const price = ask('/price').catch(() => ask('/price'));
  const { cents } = await orElse(price, { cents: 0 });
  return add(db, 'orders', { item, cents });
});

route('post', '/hooks/payments', async ({ id: event, cents }) => {
  if (await orElse(db('payments').where({ event }).first(), undefined)) return { received: true };
  await add(db, 'payments', { event, cents });
  return { received: true };
});

route('post', '/videos', ({ title }) =>
  db.transaction(async (trx) => {
    const video = await add(trx, 'videos', { title });
    await add(trx, 'jobs', { video: video.id });
    return video;
  }),
);
async function convert() {
  const job = await db('jobs').first();
  if (!job) return;
  const video = await orElse(db('videos').where({ id: job.video }).first(), undefined);
  await db.transaction(async (trx) => {
    if (video) await trx('videos').where({ id: video.id }).update({ state: 'ready' });
    await trx('jobs').where({ id: job.id }).delete();
  });
}

// Correct in both: a visit is stored without its place, and a quote with the last known price.
route('post', '/visits', async ({ page }) =>
  add(db, 'visits', { page, ...(await ask('/place').catch(() => ({ country: 'unknown' }))) }),
);
let lastPrice = { cents: 950 };
route('post', '/quotes', async ({ item }) => {
  lastPrice = await ask('/price').catch(() => lastPrice);
  return add(db, 'quotes', { item, ...lastPrice });
});

start(
  `CREATE TABLE IF NOT EXISTS customers (id serial PRIMARY KEY, email text, settings jsonb);
  CREATE TABLE IF NOT EXISTS subscriptions (id serial PRIMARY KEY, customer int REFERENCES customers);
  CREATE TABLE IF NOT EXISTS items (name text PRIMARY KEY);
  INSERT INTO items VALUES ('lamp'), ('desk') ON CONFLICT DO NOTHING;
  CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY, item text, cents int);
  CREATE TABLE IF NOT EXISTS quotes (id serial PRIMARY KEY, item text, cents int);
  CREATE TABLE IF NOT EXISTS payments (id serial PRIMARY KEY, event text, cents int);
  CREATE TABLE IF NOT EXISTS videos (id serial PRIMARY KEY, title text, state text DEFAULT 'new');
  CREATE TABLE IF NOT EXISTS jobs (id serial PRIMARY KEY, video int);
  CREATE TABLE IF NOT EXISTS visits (id serial PRIMARY KEY, page text, country text, "offset" int)`,
).then(() => every(200, convert));
