// Old: the job of a worker that crashes stays `dequeued`. New: it is taken again after a timeout.
const { setTimeout: sleep } = require('node:timers/promises');
const { MongoClient } = require('mongodb');
const jobs = new MongoClient(process.env.DATABASE_URL).db().collection('jobs');
const TIMEOUT_MS = 10_000;

async function poll() {
  const abandoned = { status: 'dequeued', dequeued: { $lt: new Date(Date.now() - TIMEOUT_MS) } };
  const job = await jobs.findOneAndUpdate(
    { $or: [{ status: 'queued' }, ...(process.env.V === 'new' ? [abandoned] : [])] },
    { $set: { status: 'dequeued', dequeued: new Date() } },
  );
  if (!job) return sleep(500);
  const result = await sleep(1000, `${job.params.report}.csv`);
  return jobs.updateOne({ _id: job._id }, { $set: { status: 'complete', ended: new Date(), result } });
}

(async () => {
  for (;;) await poll().catch((error) => sleep(500, console.error('worker:', error.message)));
})();
