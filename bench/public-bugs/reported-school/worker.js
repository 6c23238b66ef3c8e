const { UnrecoverableError, Worker } = require('bullmq-new');
const mailer = require('nodemailer').createTransport(process.env.SMTP_URL);
const { db, enqueueImport, isFixed, redis } = require('./stores');

const jobs = {
  async mailComment(id) {
    const comment = await db('comments').where({ id }).first();
    if (!comment) throw new UnrecoverableError(`Comment ${id} not found`);
    const { email } = await db('students').where({ id: comment.student_id }).first();
    await mailer.sendMail({ from: 'office@example.test', to: email, subject: 'New comment', text: comment.text });
  },

  // https://github.com/ibutsu/ibutsu-server/pull/1116
  async importGrades(id) {
    const { scores, status } = await db('imports').where({ id }).first();
    if (status === 'done') return;
    await db('imports').where({ id }).update({ status: 'running' });
    const save = async (trx) => {
      for (const [student, score] of Object.entries(scores)) {
        const key = { import_id: id, student_id: Number(student) };
        const existing = isFixed && (await trx('grades').where(key).first());
        await (existing ? trx('grades').where(key).update({ score }) : trx('grades').insert({ ...key, score }));
      }
      await trx('imports').where({ id }).update({ status: 'done' });
    };
    await (isFixed ? db.transaction(save) : save(db));
  },
};

async function enqueuePending() {
  for (const id of await db('imports').where({ status: 'pending' }).pluck('id')) await enqueueImport(id);
}

const worker = new Worker('default', ({ name, data }) => jobs[name](data.id), {
  connection: redis.duplicate({ maxRetriesPerRequest: null }),
})
  .on('failed', (job, error) => console.error(`${job?.name} failed:`, error.message))
  .on('error', console.error);
setInterval(() => enqueuePending().catch(console.error), 10_000);
process.on('SIGTERM', () => worker.close().then(() => process.exit(0)));
