// Mails each reply to the topic's subscribers. Jobs are leased from a collection.
const { MongoClient } = require('mongodb');
const { createTransport } = require('nodemailer');
const { every, isFixed } = require('../web.js');

const jobs = new MongoClient(process.env.DATABASE_URL).db().collection('jobs');
const mail = createTransport(`${process.env.SMTP_URL}?connectionTimeout=5000&greetingTimeout=5000&socketTimeout=5000`);
const after = (seconds) => new Date(Date.now() + seconds * 1000);
// notify-retry: a retry starts again at the first subscriber. The fix disables retries.
const maxAttempts = isFixed ? 1 : 25;

async function runNext() {
  const job = await jobs.findOneAndUpdate(
    { status: 'queued', run_at: { $lte: new Date() } },
    { $set: { run_at: after(30) } },
  );
  if (!job) return;
  const attempts = job.attempts + 1;
  let result = { status: 'done' };
  try {
    for (const to of job.recipients)
      await mail.sendMail({ from: 'forum@example.test', to, subject: job.subject, text: job.text });
  } catch (error) {
    result = {
      status: attempts < maxAttempts ? 'queued' : 'failed',
      run_at: after(5 + attempts ** 4),
      last_error: error.message,
    };
  }
  await jobs.updateOne({ _id: job._id }, { $set: { ...result, attempts, updated_at: new Date() } });
}
let running;
void every(500, () => (running = runNext()));
process.on('SIGTERM', () => void running.finally(() => process.exit(0)));
