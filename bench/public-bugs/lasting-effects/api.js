// Defects that leave the usual rows. V=new fixes them; expected.json lists them.
const { setTimeout: delay } = require('node:timers/promises');
const { createHmac, randomUUID, scryptSync } = require('node:crypto');
const Redis = require('ioredis');
const { add, app, db, isFixed, route, start } = require('../web.js');

const redis = new Redis({ host: 'redis' }).on('error', console.error);
const sign = (user) => `${user}.${createHmac('sha256', 'secret').update(String(user)).digest('hex')}`;

/** Returns the link's user, once. */
async function redeem(token) {
  const link = await db('links').where({ token, purpose: 'open' }).first();
  const deleted = link && (await db('links').where({ token }).delete());
  return deleted || !isFixed ? link?.user : undefined;
}
route('post', '/users', ({ name }) => add(db, 'users', { name }));
route('post', '/users/:id/links', ({ purpose }, user) => add(db, 'links', { user, purpose, token: randomUUID() }));
route('post', '/links/open', async ({ token }) => {
  const user = await redeem(token);
  return user ? { access: sign(user) } : 410;
});
app.get('/me', (request, response) => response.json({ token: request.get('authorization')?.length }));
route('post', '/recover', ({ token, password }) =>
  db.transaction(async (trx) => {
    const query = trx('links').where({ token, purpose: 'recover' });
    const link = await (isFixed ? query.clone().forUpdate() : query.clone()).first();
    if (!link) return 410;
    await trx('users')
      .where({ id: link.user })
      .update({ hash: scryptSync(password, randomUUID(), 16, { N: 16 }) });
    await query.delete();
    return { saved: true };
  }),
);

// Correct in both: it does no harm if two confirmations succeed.
route('post', '/confirm', async ({ token }) => {
  if (!(await db('links').where({ token, purpose: 'confirm' }).first())) return 410;
  await db('links').where({ token }).delete();
  return { confirmed: true };
});

route('post', '/searches', async ({ text }) => {
  const count = isFixed
    ? (await redis.multi().incr('rate:searches').expire('rate:searches', 600, 'NX').exec())[0][1]
    : await redis.incr('rate:searches');
  if (count === 1 && !isFixed) await redis.expire('rate:searches', 600);
  return count > 1000 ? 403 : add(db, 'searches', { text });
});

// Correct in both: the next request sets the expiry again.
route('post', '/lookups', async ({ text }) => {
  await redis.incr('rate:lookups');
  await redis.expire('rate:lookups', 60);
  return add(db, 'lookups', { text });
});

route('post', '/exports', async ({ format }) => {
  if (!(await redis.set('lock:export', 1, ...(isFixed ? ['EX', 30] : []), 'NX'))) return 409;
  try {
    return await add(db, 'exports', { format });
  } finally {
    await redis.del('lock:export');
  }
});

route('post', '/pages', ({ text }) => add(db, 'pages', { text }));
route('put', '/pages/:id', async ({ text, version }, id) => {
  if ((await db('pages').where({ id }).first()).version !== version) return 409;
  const page = db('pages').where({ id, ...(isFixed && { version }) });
  return (await page.update({ text, version: version + 1 })) ? { saved: true } : 409;
});

route('post', '/orders', ({ item }) =>
  db.transaction(async (trx) => {
    // Ids become visible in their order only if the writers take turns.
    if (isFixed) await trx.raw('select pg_advisory_xact_lock(1)');
    const order = await add(trx, 'orders', { item });
    await trx('events').insert({ order: order.id });
    return order;
  }),
);
async function project() {
  const { position } = await db('cursors').first();
  const event = await db('events').where('id', '>', position).orderBy('id').first();
  if (event)
    await db.transaction(async (trx) => {
      await trx('shipments').insert({ order: event.order });
      await trx('cursors').update({ position: event.id });
    });
}

void start(
  ...[
    'users (id serial primary key, name text, hash bytea)',
    'links (id serial primary key, "user" int, purpose text, token text)',
    'searches (id serial primary key, text text)',
    'lookups (id serial primary key, text text)',
    'exports (id serial primary key, format text)',
    'pages (id serial primary key, text text, version int default 1)',
    'orders (id serial primary key, item text)',
    'events (id serial primary key, "order" int)',
    'shipments (id serial primary key, "order" int)',
    'cursors (id int primary key, position int)',
  ].map((table) => `create table if not exists ${table}`),
  'insert into cursors values (1, 0) on conflict do nothing',
).then(async () => {
  for (; ; await delay(300)) await project().catch(console.error);
});
