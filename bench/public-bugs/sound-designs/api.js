// Correct designs whose rows depend on chance or on timing. V=old breaks each of them; expected.json lists how.
const { setTimeout: delay } = require('node:timers/promises');
const { randomInt } = require('node:crypto');
const { app, db, start, isFixed } = require('../web.js');

/** Serves `work` in a transaction. It returns a body, or the status of a refusal. */
const route = (method, path, work) =>
  app[method](path, async (request, response) => {
    const result = await db.transaction((trx) => work(trx, request.body, request.params.id));
    return typeof result === 'number' ? response.status(result).json({ error: 'refused' }) : response.json(result);
  });
const add = async (trx, table, row) => (await trx(table).insert(row, '*'))[0];
const locked = (query) => (isFixed ? query.forUpdate() : query);

// Several changes share one pending job, and finished jobs stay as a history.
const reindex = (trx, article) =>
  trx.raw(
    `insert into jobs (article) values (?) on conflict (article) where state = 'pending' do update set article = excluded.article`,
    [article],
  );
route('post', '/articles', (trx, { title }) => add(trx, 'articles', { title }));
route('post', '/articles/:id/likes', async (trx, _, id) => {
  await reindex(isFixed ? trx : db, id);
  return add(trx, 'likes', { article: id });
});
const runJob = () =>
  db.transaction(async (trx) => {
    const job = await trx('jobs').where({ state: 'pending' }).forUpdate().skipLocked().first();
    if (!job) return;
    const { count } = await trx('likes').where({ article: job.article }).count().first();
    await trx('articles').where({ id: job.article }).update({ likes: count });
    await trx('jobs').where({ id: job.id }).update({ state: 'done' });
  });

// A variant of an experiment, a shard of a counter and a voucher are chosen at random.
route('post', '/visitors', async (trx, { name }) => {
  if (isFixed) await trx.raw('select pg_advisory_xact_lock(1)');
  if (await trx('visitors').where({ name }).first()) return 409;
  const { id } = await add(trx, 'visitors', { name, variant: ['control', 'treatment'][randomInt(2)] });
  return { id };
});
route('post', '/downloads', async (trx, { file }) => {
  await (isFixed ? trx : db)('shards')
    .where({ id: randomInt(3) })
    .increment('downloads');
  return add(trx, 'downloads', { file });
});
route('post', '/vouchers/claim', async (trx, { owner }) => {
  const free = trx('vouchers').where({ owner: null });
  const voucher = await (isFixed ? free.forUpdate().skipLocked() : free).first();
  return voucher ? { claimed: await trx('vouchers').where({ id: voucher.id }).update({ owner }) } : 409;
});

// A request that is refused has used up a number of the sequence.
route('post', '/tickets', async (trx, { reference }) => {
  const { rows } = await trx.raw(`select 'T-' || nextval('ticket_numbers') as number`);
  if (isFixed) await trx.raw('select pg_advisory_xact_lock(2)');
  return (await trx('tickets').where({ reference }).first()) ? 409 : add(trx, 'tickets', { reference, ...rows[0] });
});

// Every request of this API is counted, also a read or one that fails, and the key's last use is noted.
app.use('/metered', async (_request, _response, next) => {
  await db('usage').increment('requests').catch(console.error);
  next();
});
app.get('/metered/balance', async (_, response) => response.json(await db('wallets').first()));
route('post', '/metered/debits', async (trx, { amount }) => {
  const { balance } = await locked(trx('wallets')).first();
  await trx('wallets').update({ balance: balance - amount });
  return add(trx, 'debits', { amount });
});
route('post', '/keys', (trx, { name }) => add(trx, 'keys', { name }));
app.post('/keys/:id/imports', async ({ params: { id }, body: { file } }, response) => {
  await db('keys').where({ id }).update({ last_used_at: db.fn.now() }).catch(console.error);
  const imported = add(db, 'imports', { file });
  response.json({ ok: Boolean(await (isFixed ? imported : imported.catch(() => true))) });
});

// A job sets the state that an edit resets.
route('post', '/sites', (trx, { theme }) => add(trx, 'sites', { theme }));
route('patch', '/sites/:id', async (trx, { theme }, id) => ({
  saved: await trx('sites').where({ id }).update({ theme, state: 'queued' }),
}));
async function buildSite() {
  const { id, theme } = (await db('sites').where({ state: 'queued' }).first()) ?? {};
  if (id)
    await db('sites')
      .where({ id, ...(isFixed && { theme }) })
      .update({ state: 'built', built_theme: theme });
}

// A job finishes a report that a request renames.
route('post', '/reports', (trx, { title }) => add(trx, 'reports', { title }));
route('patch', '/reports/:id', async (trx, { title }, id) => {
  const report = await locked(trx('reports')).where({ id }).first();
  return {
    saved: await trx('reports')
      .where({ id })
      .update({ ...report, title }),
  };
});
const renderReport = () =>
  db.transaction(async (trx) => {
    const report = await trx('reports').where({ state: 'rendering' }).forUpdate().first();
    if (report && !(await trx('rendered').where({ id: report.id }).first())) {
      await trx('reports').where({ id: report.id }).update({ state: 'ready', pages: 4 });
      await trx('rendered').insert({ id: report.id });
    }
  });

void start(
  ...[
    'articles (id serial primary key, title text, likes int default 0)',
    'likes (id serial primary key, article int)',
    "jobs (id serial primary key, article int, state text default 'pending')",
    'visitors (id serial primary key, name text, variant text)',
    'downloads (id serial primary key, file text)',
    'shards as select generate_series(0, 2) as id, 0 as downloads',
    'vouchers as select generate_series(1, 20) as id, null::text as owner',
    'tickets (id serial primary key, reference text, number text)',
    'usage as select 1 as id, 0 as requests',
    'wallets as select 1 as id, 5000 as balance',
    'debits (id serial primary key, amount int)',
    'keys (id serial primary key, name text, last_used_at timestamptz)',
    "reports (id serial primary key, title text, pages int, state text default 'rendering')",
    'rendered (id int primary key)',
    'imports (id serial primary key, file text)',
    "sites (id serial primary key, theme text, built_theme text, state text default 'queued')",
  ].map((table) => `create table if not exists ${table}`),
  ...['shards', 'vouchers', 'usage', 'wallets'].map(
    (table) => `alter table ${table} drop constraint if exists ${table}_pkey, add primary key (id)`,
  ),
  "create unique index if not exists pending_jobs on jobs (article) where state = 'pending'",
  'create sequence if not exists ticket_numbers start 1000',
).then(async () => {
  for (; ; await delay(300)) await Promise.all([runJob(), buildSite(), renderReport()]).catch(console.error);
});
