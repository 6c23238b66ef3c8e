// A CRM with background jobs. V=new fixes its four bugs, one of them in worker.js; expected.json lists them.
const { setTimeout: delay } = require('node:timers/promises');
const { Queue } = require('bullmq-new');
const Redis = require('ioredis');
const { add, db, isFixed, route, start } = require('../web.js');
const { accounts, audit, authenticated, table, update } = require('../reported-shop/accounts.js');

const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: 1, commandTimeout: 5000 });
const defaultJobOptions = { attempts: 10, backoff: { type: 'exponential', delay: 1000 } };
const queue = new Queue('messages', { connection, defaultJobOptions }).on('error', console.error);

for (const name of ['imports', 'campaigns', 'schedules'])
  authenticated('get', `/${name}/:id`, ({ user, id }) => db(name).where({ id, user_id: user.id }).first());
for (const name of ['messages', 'invoices']) authenticated('get', `/${name}`, () => db(name).orderBy('id'));

async function runImport({ id, user_id }, emails) {
  try {
    await db.transaction(async (trx) => {
      for (const email of emails.toSorted()) await trx('contacts').insert({ user_id, email }).onConflict().ignore();
      await update(trx, 'imports', { id }, { status: 'finished' });
      await audit(trx, user_id, 'contacts.imported', id);
    });
  } catch (error) {
    const fail = () => update(db, 'imports', { id, status: 'running' }, { status: 'failed', error: error.message });
    while ((await fail().catch(console.error)) === undefined) await delay(1000);
  }
}

authenticated('post', '/imports', async ({ user, body: { emails } }) => {
  const run = await add(db, 'imports', { user_id: user.id, total: emails.length, status: 'running' });
  void runImport(run, emails);
  return run;
});

authenticated('post', '/campaigns', ({ user, body: { subject } }) =>
  add(db, 'campaigns', { user_id: user.id, subject }),
);

authenticated('post', '/campaigns/:id/send', ({ user, id }) =>
  db.transaction(async (trx) => {
    if (!(await update(trx, 'campaigns', { id, user_id: user.id, status: 'draft' }, { status: 'queued' }))) return 409;
    await trx.raw('insert into deliveries (campaign_id, email) select ?, email from contacts where user_id = ?', [
      id,
      user.id,
    ]);
    await audit(trx, user.id, 'campaign.queued', id);
    return { queued: true };
  }),
);

route('post', '/webhooks/messages', async ({ event_id, sender, text }) => {
  const mark = () => db('webhook_events').insert({ event_id }).onConflict().ignore();
  if (await db('webhook_events').where({ event_id }).first()) return { received: true };
  if (!isFixed) await mark();
  try {
    await queue.add('receive', { event_id, sender, text });
  } catch (error) {
    console.error('Enqueue failed:', error.message);
    if (isFixed) return 503;
  }
  if (isFixed) await mark();
  return { received: true };
});

authenticated('post', '/schedules', ({ user, body: { customer, amount } }) =>
  add(db, 'schedules', { user_id: user.id, customer, amount }),
);

route('post', '/cron/recurring', async ({ key }) => {
  if (key !== process.env.CRON_KEY) return 403;
  const due = await db('schedules').whereRaw('next_date <= current_date').orderBy('id');
  for (const { id, user_id, amount, next_date } of due)
    await db.transaction(async (trx) => {
      const advance = (where) =>
        update(trx, 'schedules', where, { next_date: db.raw("?::date + interval '1 month'", [next_date]) });
      if (isFixed && !(await advance({ id, next_date }))) return;
      const invoice = await add(trx, 'invoices', { schedule_id: id, amount, issued_on: next_date });
      await audit(trx, user_id, 'invoice.created', invoice.id);
      if (!isFixed) await advance({ id });
    });
  return { due: due.length };
});

start(
  ...accounts,
  table('imports', 'user_id int, total int, status text, error text'),
  table('contacts', 'user_id int, email text, unique (user_id, email)'),
  table('campaigns', "user_id int, subject text, status text default 'draft'"),
  table('deliveries', 'campaign_id int references campaigns, email text, sent_at timestamptz'),
  table('webhook_events', 'event_id text unique'),
  table('messages', 'event_id text unique, sender text, text text'),
  table('schedules', 'user_id int, customer text, amount int, next_date date default current_date'),
  table('invoices', "schedule_id int references schedules, amount int, issued_on date, status text default 'open'"),
  ...(isFixed
    ? ["update imports set status = 'failed', error = 'Interrupted', updated_at = now() where status = 'running'"]
    : []),
);
