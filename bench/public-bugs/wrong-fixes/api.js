// Races after a fix that does not work. V=new has one that does; expected.json lists them.
const Redis = require('ioredis');
const { app, db, start, isFixed } = require('../web.js');

const redis = new Redis({ host: 'redis', maxRetriesPerRequest: 0 }).on('error', console.error);
/** `work` returns the row that it has written, if any. */
const post = (path, work) =>
  app.post(path, async ({ body, params }, response) => {
    const row = await work(body, params.id);
    response.status(row ? 201 : 409).json(row ?? { error: 'refused' });
  });
const first = async (result) => (await result).rows[0];
const insert = async (trx, table, row) => (await trx(table).insert(row, '*'))[0];
const unlessKnown = async (trx, table, row) =>
  (await trx(table).where(row).first()) ? undefined : insert(trx, table, row);
const locked = (key, work) =>
  db.transaction(async (trx) => (await trx.raw('select pg_advisory_xact_lock(?)', [key]), work(trx)));
const guarded = (key, work) => (isFixed ? locked(key, work) : work(db));

post('/tags', ({ name }) =>
  guarded(1, (trx) =>
    first(
      trx.raw(
        'insert into tags (name) select :name where not exists (select from tags where name = :name) returning *',
        { name },
      ),
    ),
  ),
);
post('/cards', ({ title }) =>
  (isFixed ? (work) => locked(2, work) : (work) => db.transaction(work))((trx) =>
    first(
      trx.raw('insert into cards (title, position) select ?, coalesce(max(position), 0) + 1 from cards returning *', [
        title,
      ]),
    ),
  ),
);
post('/courses', ({ seats }) => insert(db, 'courses', { seats }));
post('/courses/:id/enrol', ({ name }, id) => first(db.raw('select * from enrol(?, ?)', [id, name])));

let turn = Promise.resolve();
const synchronized = (work) => {
  const result = turn.then(work);
  turn = result.catch(() => undefined);
  return result;
};
post('/rooms', ({ name }) =>
  isFixed
    ? locked(3, (trx) => unlessKnown(trx, 'rooms', { name }))
    : db.transaction((trx) => synchronized(() => unlessKnown(trx, 'rooms', { name }))),
);

async function withRedisLock(work) {
  if (!(await redis.set('lock', 1, 'EX', 5, 'NX'))) return undefined;
  return work().finally(() => redis.del('lock').catch(console.error));
}
post('/payouts', ({ month }) =>
  isFixed
    ? withRedisLock(() => db.transaction((trx) => unlessKnown(trx, 'payouts', { month })))
    : db.transaction((trx) => withRedisLock(() => unlessKnown(trx, 'payouts', { month }))),
);

const move = (from, to) => async (_, id) =>
  (await db('posts').where({ id, state: from }).update({ state: to }, '*'))[0];
post('/posts', ({ title }) => insert(db, 'posts', { title }));
post('/posts/:id/publish', move('draft', 'publishing'));
post('/posts/:id/withdraw', async (_, id) =>
  (await db('posts').where({ id }).whereNot({ state: 'draft' }).update({ state: 'withdrawn' }, '*')).at(0),
);
async function publishNext() {
  const next = await db('posts').where({ state: 'publishing' }).first();
  if (next)
    await db('posts')
      .where({ id: next.id, ...(isFixed && { state: 'publishing' }) })
      .update({ state: 'live' });
}

void start(
  ...[
    'tags (id serial primary key, name text)',
    'cards (id serial primary key, title text, position int)',
    'courses (id serial primary key, seats int)',
    'students (id serial primary key, course int, name text)',
    'rooms (id serial primary key, name text)',
    'payouts (id serial primary key, month text)',
    "posts (id serial primary key, title text, state text default 'draft')",
  ].map((table) => `create table if not exists ${table}`),
  `create or replace function enrol(int, text) returns setof students language plpgsql as $$ declare places int; begin
     select seats into places from courses where id = $1 ${isFixed ? 'for update' : ''};
     if (select count(*) from students where course = $1) < places then
       return query insert into students (course, name) values ($1, $2) returning *;
     end if;
   end $$`,
).then(() => setInterval(() => publishNext().catch(console.error), 300));
