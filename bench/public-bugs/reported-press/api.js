// A publishing platform. V=new fixes its five bugs, one of them in mail.js.
const { db, isFixed, route, start } = require('../web.js');
const { accounts, authenticated, table, update } = require('../reported-shop/accounts.js');
const { queue, runQueue, welcome } = require('./mail.js');

const create = async (name, row) => (await db(name).insert(row, '*').onConflict().ignore())[0];

for (const name of ['exports', 'members', 'newsletters', 'posts'])
  authenticated('get', `/${name}/:id`, ({ id }) => db(name).where({ id }).first());
authenticated('get', '/posts/:id/tags', ({ id }) =>
  db('post_tags').join('tags', 'tags.id', 'tag_id').where({ post_id: id }).orderBy('name').pluck('name'),
);
authenticated(
  'post',
  '/posts',
  async ({ body: { slug, title, text } }) => (await create('posts', { slug, title, text })) ?? 409,
);
authenticated(
  'post',
  '/posts/:id/exports',
  async ({ id, body: { paper } }) => (await create('exports', { post_id: id, paper })) ?? 409,
);
authenticated('post', '/posts/:id/newsletter', async ({ id, body: { subject } }) => {
  const newsletter = await create('newsletters', { post_id: id, subject });
  if (!newsletter) return 409;
  queue.add(newsletter.id);
  return newsletter;
});

// signup-without-mail: https://github.com/GeoNode/geonode/issues/1591
// The fix leaves the mail to the worker: a rollback could not recall it.
route('post', '/members', async ({ name, email }) => {
  const member = await create('members', { name, email });
  if (!member) return 409;
  if (!isFixed) await welcome(email);
  return member;
});

// whole-record-save: https://github.com/bcosca/fatfree/issues/986
authenticated('patch', '/posts/:id', async ({ id, body: { title, text } }) => {
  const post = await db('posts').where({ id }).first('slug', 'title', 'text');
  if (!post) return 404;
  // Knex omits undefined values.
  const changes = isFixed ? { title, text } : { ...post, title: title ?? post.title, text: text ?? post.text };
  return (await update(db, 'posts', { id }, changes).returning('*'))[0];
});

// stripped-tags: https://github.com/ujeenet/rustango/pull/1568
async function setTags(trx, id, names) {
  const query = trx('posts').where({ id }).first();
  if (!(await (isFixed ? query.forUpdate() : query))) return 404;
  await trx('post_tags').where({ post_id: id }).delete();
  // Sorted, so that two transactions lock new tags in the same order.
  for (const name of names.toSorted()) {
    await trx('tags').insert({ name }).onConflict().ignore();
    const tag = await trx('tags').where({ name }).first();
    await trx('post_tags').insert({ post_id: id, tag_id: tag.id }).onConflict().ignore();
  }
  return { tags: names };
}
authenticated('post', '/posts/:id/tags', ({ id, body: { tags } }) =>
  isFixed ? db.transaction((trx) => setTags(trx, id, tags)) : setTags(db, id, tags),
);

// late-cancel: https://github.com/quantified-uncertainty/roast-my-post/pull/233 (a review comment)
authenticated('post', '/exports/:id/cancel', async ({ id }) => {
  const job = await db('exports').where({ id }).first();
  if (!job) return 404;
  if (job.status !== 'pending') return 409;
  const where = isFixed ? { id, status: 'pending' } : { id };
  return (await update(db, 'exports', where, { status: 'cancelled' }).returning('*'))[0] ?? 409;
});

void start(
  ...accounts,
  table('members', `name text, email text not null unique${isFixed ? ', welcomed boolean default false' : ''}`),
  table('posts', 'slug text not null unique, title text, text text'),
  table('tags', 'name text not null unique'),
  'create table if not exists post_tags (post_id int references posts, tag_id int references tags, primary key (post_id, tag_id))',
  table('newsletters', "post_id int unique references posts, subject text, status text default 'pending'"),
  table(
    'exports',
    "post_id int references posts, paper text not null, status text default 'pending', file text, unique (post_id, paper)",
  ),
).then(runQueue);
