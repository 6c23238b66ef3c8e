// Jobs that run again after a backoff, although their only statement has succeeded. V=new makes it idempotent.
const { randomUUID } = require('node:crypto');
const { Queue, Worker } = require('bullmq-new');
const { add, db, every, isFixed, route, start } = require('../web.js');

const connection = { host: 'redis' };
const store = (table, job) => db(table).insert({ job }, 'id').onConflict().ignore();

const remove = (id) => db('jobs').where({ id }).delete();

async function payNext() {
  const { id } = (await db('jobs').where('run_at', '<=', db.fn.now()).first()) ?? {};
  if (id === undefined) return;
  await store('payouts', id).then(
    () => remove(id).catch(() => remove(id)),
    () => db.raw("update jobs set run_at = now() + interval '20 seconds' where id = ?", [id]),
  );
}

async function sweep() {
  for (const { job } of await db('retries'))
    await store('notices', job).then(() => db('retries').where({ job }).delete());
}

if (process.argv[2] === 'worker') {
  new Worker('credits', ({ id }) => store('credits', id), { connection }).on('error', console.error);
  void every(300, payNext);
  void every(15_000, sweep);
} else {
  const defaultJobOptions = { attempts: 5, backoff: 3_000, removeOnComplete: true };
  const queue = new Queue('credits', { connection, defaultJobOptions }).on('error', console.error);
  route('post', '/credits', () => queue.add('credit', {}, { jobId: randomUUID() }).then(() => ({})));
  route('post', '/payouts', () => add(db, 'jobs', { run_at: db.fn.now() }));
  // A notice that cannot be stored is left to a later sweep.
  route('post', '/notices', async () => {
    const job = randomUUID();
    await store('notices', job).catch(() => store('retries', job));
    return {};
  });
  const columns = `id serial primary key, job text ${isFixed ? 'unique' : ''}`;
  void start(
    'create table if not exists jobs (id serial primary key, run_at timestamptz)',
    ...['credits', 'payouts', 'notices', 'retries'].map((name) => `create table if not exists ${name} (${columns})`),
  );
}
