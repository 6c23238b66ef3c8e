// Effects that show only after the response. V=new fixes them; expected.json lists them.
const { setTimeout: delay } = require('node:timers/promises');
const Redis = require('ioredis');
const { add, db, every, isFixed, route, start } = require('../web.js');

const redis = new Redis({ host: 'redis' }).on('error', console.error);
const ago = (seconds) => db.raw(`now() - interval '${seconds} seconds'`);

route('post', '/products', ({ price }) => add(db, 'products', { price }));
route('put', '/products/:id', ({ price }, id) =>
  db
    .transaction(async (trx) => {
      const [product] = await trx('products').where({ id }).update({ price }, '*');
      await redis.setex(`product:${id}`, 600, JSON.stringify(product));
      return product;
    })
    .catch(async () => (isFixed && (await redis.del(`product:${id}`)), 500)),
);
// Correct in both: the read also shows the last attempt, which may have failed.
route('put', '/products/:id/name', ({ name }, id) =>
  db.transaction(async (trx) => {
    await redis.setex(`attempt:${id}`, 600, name);
    return (await trx('products').where({ id }).update({ name }, '*'))[0];
  }),
);
route('get', '/products/:id', async (_, id) => ({
  ...(JSON.parse(await redis.get(`product:${id}`)) ?? (await db('products').where({ id }).first())),
  attempt: await redis.get(`attempt:${id}`),
}));

route('post', '/exports', async ({ name }) => {
  const isExpired = async () => isFixed && Number(await redis.get('lock')) < Date.now() - 5_000;
  if (!(await redis.setnx('lock', Date.now())) && !(await isExpired())) return 409;
  try {
    return await add(db, 'exports', { name });
  } finally {
    await redis.del('lock');
  }
});

route('post', '/photos', async ({ title }) => {
  const photo = await add(db, 'photos', { title });
  if (!isFixed) setTimeout(() => finish(photo).catch(console.error), 3_000);
  return photo;
});
const finish = ({ id }) => db('photos').where({ id }).update({ state: 'ready' });
route('get', '/report', () => delay(5_500, {}));

route('post', '/comments', async ({ text }) => {
  const comment = await add(db, 'comments', { text });
  if (!isFixed) setTimeout(() => notify(comment).catch(console.error), 3_000);
  return comment;
});
const notify = ({ id }) => db('notices').insert({ comment: id });

async function catchUp() {
  const due = (table) => db(table).where('created', '<', ago(3));
  for (const photo of await due('photos').where({ state: 'new' })) await finish(photo);
  for (const comment of await due('comments').whereNotIn('id', db('notices').select('comment'))) await notify(comment);
}

route('post', '/invitations', ({ name }) => add(db, 'invitations', { name }));
async function invite(trx) {
  for (const { id } of await trx('invitations').where({ state: 'new' })) {
    await trx('invitations').where({ id }).update({ state: 'sent' });
    await trx('letters').insert({ invitation: id });
  }
}

void start(
  ...[
    `products (id serial primary key, price int, name text default 'No name')`,
    'exports (id serial primary key, name text)',
    `photos (id serial primary key, title text, state text default 'new', created timestamptz default now())`,
    'comments (id serial primary key, text text, created timestamptz default now())',
    'notices (id serial primary key, comment int)',
    `invitations (id serial primary key, name text, state text default 'new')`,
    'letters (id serial primary key, invitation int)',
    'samples (id serial primary key, uptime float)',
  ].map((table) => `create table if not exists ${table}`),
).then(() => {
  if (isFixed) void every(300, catchUp);
  void every(7_000, () => (isFixed ? db.transaction(invite) : invite(db)));
  // Correct in both: it is no job of any write.
  void every(14_000, () => add(db, 'samples', { uptime: process.uptime() }));
});
