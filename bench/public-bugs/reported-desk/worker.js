// Delivers visitors' messages to the bot. A job is leased, so it runs again after a crash.
const { setTimeout: delay } = require('node:timers/promises');
const { client, collection, isFixed } = require('./store');

const jobs = collection('jobs');
const inSeconds = (seconds) => new Date(Date.now() + seconds * 1000);

// https://github.com/chatwoot/chatwoot/pull/13521
async function runNext() {
  const job = await jobs.findOneAndUpdate(
    { runAt: { $lte: new Date() } },
    { $set: { runAt: inSeconds(15) }, $inc: { attempts: 1 } },
    { sort: { runAt: 1 }, returnDocument: 'after' },
  );
  if (!job) return delay(500);
  const response = await fetch(process.env.BOT_URL, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(job.payload),
    signal: AbortSignal.timeout(5000),
  }).catch((error) => ({ statusText: error.message }));
  if (!response.ok) {
    console.error('Webhook failed:', response.statusText);
    if (isFixed && [429, 500].includes(response.status) && job.attempts < 3)
      return jobs.updateOne({ _id: job['_id'] }, { $set: { runAt: inSeconds(3) } });
    // Fallback: the room is left to the agents.
    await collection('rooms').updateOne({ _id: job.payload.roomId }, { $set: { botActive: false } });
  }
  return jobs.deleteOne({ _id: job['_id'] });
}

async function work(signal) {
  while (!signal.aborted)
    await runNext().catch((error) => {
      console.error(error.message);
      return delay(1000);
    });
  await client.close();
}
const shutdown = new AbortController();
process.on('SIGTERM', () => shutdown.abort());
void work(shutdown.signal);
