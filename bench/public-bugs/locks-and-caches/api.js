// Locks that stay, and caches that keep an old value. V=new fixes them; expected.json lists them.
const Redis = require('ioredis');
const { add, db, every, isFixed, route, start } = require('../web.js');

// Two connections in turn, as several processes would have. A single one keeps its commands in order.
const pool = [0, 1].map(() => new Redis({ host: 'redis' }).on('error', console.error));
let turn = 0;
const redis = () => pool[(turn += 1) % pool.length];
const leaseStart = () => db.raw(`now() - interval '8 seconds'`);

route('post', '/backups', async ({ name }) => {
  if (isFixed) await db('locks').where('taken', '<', leaseStart()).delete();
  const lock = { name: 'backup', ...(isFixed && { taken: db.fn.now() }) };
  if ((await db('locks').insert(lock).onConflict().ignore()).rowCount === 0) return 409;
  try {
    return await add(db, 'backups', { name });
  } finally {
    await db('locks').where({ name: 'backup' }).delete();
  }
});

route('post', '/invoices', ({ total }) => add(db, 'invoices', { total }));
route('post', '/invoices/:id/book', (_, id) => {
  const move = (trx, from, state) => trx('invoices').where({ id, state: from }).update({ state, updated: db.fn.now() });
  const book = async (outer) =>
    (await move(outer, 'open', 'booking'))
      ? outer.transaction(async (trx) => (await move(trx, 'booking', 'booked'), add(trx, 'entries', { invoice: id })))
      : 409;
  return isFixed ? db.transaction(book) : book(db);
});

// Correct in both: a failed shipment is recorded and final, and an interrupted one can be resumed.
route('post', '/parcels', ({ city }) => add(db, 'parcels', { city }));
route('post', '/parcels/:id/ship', async (_, id) => {
  const move = (trx, state) => trx('parcels').where({ id }).whereIn('state', ['open', 'packing']).update({ state });
  if (!(await move(db, 'packing'))) return 409;
  return db
    .transaction(async (trx) => ((await move(trx, 'shipped')) ? add(trx, 'labels', { parcel: id }) : 409))
    .catch(async () => (await move(db, 'failed'), 502));
});

const LOCK = `if redis.call('hsetnx', KEYS[1], 'owner', 1) == 0 then return 0 end
  ${isFixed ? `redis.call('expire', KEYS[1], 600)` : ''} return 1`;
route('post', '/imports', async ({ name }) => {
  if (!(await redis().eval(LOCK, 1, 'lock:import'))) return 429;
  try {
    return await add(db, 'imports', { name });
  } finally {
    await redis().del('lock:import');
  }
});

route('post', '/profiles', ({ motto }) => add(db, 'profiles', { motto }));
route('put', '/profiles/:id', async ({ motto }, id) => {
  const [profile] = await db('profiles').where({ id }).update({ motto }, '*');
  await (isFixed ? redis().del(`profile:${id}`) : redis().setex(`profile:${id}`, 600, JSON.stringify(profile)));
  return profile;
});
route('post', '/profiles/:id/likes', async (_, id) => {
  const [profile] = await db('profiles').where({ id }).increment('likes').returning('*');
  await (isFixed ? redis().del(`profile:${id}`) : redis().setex(`profile:${id}`, 600, JSON.stringify(profile)));
  return { liked: true };
});
// No race in either: the row's lock orders the writes to the cache.
route('put', '/profiles/:id/motto', ({ motto }, id) =>
  db
    .transaction(async (trx) => {
      const [profile] = await trx('profiles').where({ id }).update({ motto }, '*');
      await redis().setex(`profile:${id}`, 600, JSON.stringify(profile));
      return profile;
    })
    .catch(async () => (await redis().del(`profile:${id}`), 500)),
);
route('get', '/profiles/:id', async (_, id) => {
  const cached = await redis().get(`profile:${id}`);
  const profile = cached ? JSON.parse(cached) : await db('profiles').where({ id }).first();
  if (profile && !cached) await redis().setex(`profile:${id}`, 600, JSON.stringify(profile));
  return profile ?? 404;
});

route('post', '/orders', ({ item }) =>
  db.transaction(async (trx) => {
    if (isFixed) await trx.raw('select pg_advisory_xact_lock(1)');
    return add(trx, 'orders', { item });
  }),
);
async function ship(trx) {
  const { position } = await trx('cursors').first();
  for (const { id } of await trx('orders').where('id', '>', position).orderBy('id')) {
    await trx('shipments').insert({ order: id });
    await trx('cursors').update({ position: id });
  }
}

// Its job polls every 5 s, and removes the row before it has done the work.
route('post', '/signups', ({ name }) =>
  db.transaction(async (trx) => {
    await trx('outbox').insert({ name });
    return add(trx, 'members', { name });
  }),
);
async function welcome(trx) {
  for (const { name } of await trx('outbox').delete('*')) await trx('welcomes').insert({ name });
}

void start(
  ...[
    'locks (name text primary key, taken timestamptz)',
    'backups (id serial primary key, name text)',
    `invoices (id serial primary key, total int, state text default 'open', updated timestamptz default now())`,
    'entries (id serial primary key, invoice int)',
    `parcels (id serial primary key, city text, state text default 'open')`,
    'labels (id serial primary key, parcel int)',
    'imports (id serial primary key, name text)',
    'profiles (id serial primary key, motto text, likes int default 0)',
    'orders (id serial primary key, item text)',
    'shipments (id serial primary key, "order" int)',
    'cursors (id int primary key, position int)',
    'members (id serial primary key, name text)',
    'outbox (id serial primary key, name text)',
    'welcomes (id serial primary key, name text)',
  ].map((table) => `create table if not exists ${table}`),
  'insert into cursors values (1, 0) on conflict do nothing',
).then(() => {
  void every(2_000, () => db.transaction(ship));
  void every(5_000, () => (isFixed ? db.transaction(welcome) : welcome(db)));
});
