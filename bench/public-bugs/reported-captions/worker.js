// Transcribes queued recordings.
const { db, every, isFixed } = require('../web.js');
const callProvider = require('./provider.js');

const inSeconds = (seconds) => db.raw('now() + make_interval(secs => ?)', seconds);

// While a job is processing, run_at is the end of its lease.
async function claim() {
  const next = db('transcripts')
    .select('id')
    .whereIn('status', isFixed ? ['queued', 'processing'] : ['queued'])
    .where('run_at', '<=', db.fn.now())
    .orderBy('run_at')
    .limit(1)
    .forUpdate()
    .skipLocked();
  const [job] = await db('transcripts')
    .where('id', next)
    .update({ status: 'processing', attempts: db.raw('attempts + 1'), run_at: inSeconds(8) }, '*');
  return job;
}

every(500, async () => {
  const job = await claim();
  if (!job) return;
  const owned = { id: job.id, status: 'processing', attempts: job.attempts };
  try {
    const text = await callProvider('transcribe', { file: job.file });
    await db('transcripts')
      .where(isFixed ? owned : { id: job.id })
      .update({ status: 'done', text });
  } catch (error) {
    console.error(`transcript ${job.id}:`, error.message);
    await db('transcripts')
      .where(owned)
      .update({ status: 'queued', run_at: inSeconds(2) });
  }
});
