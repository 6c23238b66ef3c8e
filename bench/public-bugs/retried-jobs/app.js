// Jobs that BullMQ runs again after a backoff, although their only statement has succeeded. V=new makes it idempotent.
const { randomUUID } = require('node:crypto');
const { Queue, Worker } = require('bullmq-new');
const { db, isFixed, route, start } = require('../web.js');

const BACKOFF_MS = { credits: 3_000, payouts: 30_000 };
const connection = { host: 'redis' };

if (process.argv[2] === 'worker') {
  const store = async ({ name, id }) => void (await db(name).insert({ job: id }).onConflict().ignore());
  new Worker('jobs', store, { connection }).on('error', console.error);
} else {
  const queue = new Queue('jobs', { connection }).on('error', console.error);
  for (const [name, backoff] of Object.entries(BACKOFF_MS))
    route('post', `/${name}`, () =>
      queue.add(name, {}, { jobId: randomUUID(), attempts: 5, backoff, removeOnComplete: true }).then(() => ({})),
    );
  const columns = `id serial primary key, job text ${isFixed ? 'unique' : ''}`;
  void start(...Object.keys(BACKOFF_MS).map((name) => `create table if not exists ${name} (${columns})`));
}
