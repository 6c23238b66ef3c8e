// Defects between two steps that normally cancel out. V=new fixes them; expected.json lists them.
const { add, db, isFixed, route, start } = require('../web.js');

const atomically = (work) => (isFixed ? db.transaction(work) : work(db));

route('put', '/posts/:id', ({ title, tags }, id) =>
  atomically(async (trx) => {
    if (isFixed) await trx('posts').where({ id }).forUpdate();
    await trx('post_tags').where({ post: id }).delete();
    await trx('post_tags').insert(tags.map((tag) => ({ post: id, tag })));
    await trx('posts').where({ id }).update({ title });
    return { saved: true };
  }),
);

route('put', '/teams/:id', ({ name, members }, id) =>
  db.transaction(async (trx) => {
    if (isFixed) await trx('teams').where({ id }).forUpdate();
    await trx('members').where({ team: id }).delete();
    await trx('members').insert(members.map((member) => ({ team: id, member })));
    await trx('teams').where({ id }).update({ name });
    return { saved: true };
  }),
);

route('put', '/addresses/:id', ({ street, isDefault }, id) =>
  atomically(async (trx) => {
    if (isDefault) await trx('addresses').update({ is_default: false });
    await trx('addresses').where({ id }).update({ street, is_default: isDefault });
    return { saved: true };
  }),
);

route('put', '/lines/:id', ({ note, quantity }, id) =>
  atomically(async (trx) => {
    const line = await trx('lines').where({ id }).forUpdate().first();
    await trx('products').increment('stock', line.quantity);
    await trx('products').decrement('stock', quantity);
    await trx('lines').where({ id }).update({ note, quantity });
    return { saved: true };
  }),
);

// Harmless: an attempt counts until it has succeeded.
route('post', '/codes/:id/check', async (_, id) => {
  await db('codes').where({ id }).increment('attempts', 1);
  await db('codes').where({ id }).update({ attempts: 0, is_verified: true });
  return { verified: true };
});

// Harmless: a time in a table without a key tells the other processes to drop their caches.
route('post', '/pages', async ({ title }) => {
  await db('caches').where({ name: 'pages' }).update({ cleared_at: db.fn.now() });
  return add(db, 'pages', { title });
});

start(
  'create table if not exists posts (id serial primary key, title text)',
  'create table if not exists post_tags (post int, tag text, primary key (post, tag))',
  'create table if not exists teams (id serial primary key, name text)',
  'create table if not exists members (team int, member text)',
  'create table if not exists addresses (id serial primary key, street text, is_default bool)',
  'create table if not exists products (id serial primary key, stock int)',
  'create table if not exists lines (id serial primary key, note text, quantity int)',
  'create table if not exists codes (id serial primary key, attempts int default 0, is_verified bool default false)',
  'create table if not exists caches (name text, cleared_at timestamptz)',
  'create table if not exists pages (id serial primary key, title text)',
  `do $$ begin if not exists (select from posts) then
    insert into posts (title) values ('Draft'); insert into post_tags values (1, 'news'), (1, 'tech');
    insert into teams (name) values ('Red'); insert into members values (1, 'ada'), (1, 'bob');
    insert into addresses (street, is_default) values ('Old Road', true);
    insert into products (stock) values (8); insert into lines (note, quantity) values ('', 2);
    insert into codes default values; insert into caches values ('pages', now());
  end if; end $$`,
);
