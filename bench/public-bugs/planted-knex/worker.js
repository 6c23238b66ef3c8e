// Runs the jobs of an outbox table, each in the transaction that removes it, and those of a BullMQ queue.
const { setTimeout: delay } = require('node:timers/promises');
const { Worker } = require('bullmq-new');
const { db, isFixed } = require('../web.js');

const mailer = require('nodemailer').createTransport({ host: 'mail', port: 2525, ignoreTLS: true });

const jobs = {
  async videos(trx, { id }) {
    const video = await trx('videos').where({ id }).first();
    await trx('videos')
      .where({ id })
      .update({ ...(!isFixed && video), state: 'ready', seconds: 90 });
  },
  async documents(trx, { id }) {
    if (await (isFixed ? trx('documents').forShare() : trx('documents')).where({ id }).first())
      await trx('pages').insert([1, 2].map((number) => ({ document: id, number })));
  },
  mail: (_, mail) => mailer.sendMail(mail),
  purge: (_, { key }) => fetch(`http://files:8000/photos/${key}`, { method: 'DELETE' }),
};

new Worker('work', ({ name, data }) => jobs[name](db, data), { connection: { host: 'redis' } }).on(
  'error',
  console.error,
);

async function poll() {
  for (; ; await delay(200))
    await db
      .transaction(async (trx) => {
        const job = await trx('outbox').orderBy('id').forUpdate().skipLocked().first();
        if (!job) return;
        await jobs[job.name](trx, job.data);
        await trx('outbox').where({ id: job.id }).del();
      })
      .catch(console.error);
}
void poll();
