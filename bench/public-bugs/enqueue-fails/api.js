// An event is committed, and then its job is queued. Old: if that fails, the event stays, and the client's retry is
// refused as a duplicate. New: the event is deleted.
const { Queue } = require('bullmq-new');
const { app, db, start, isFixed } = require('../web');
// Like Sidekiq's client, it fails while Redis is down.
const queue = new Queue('events', {
  connection: { host: 'redis', enableOfflineQueue: false, maxRetriesPerRequest: 1 },
});
queue.on('error', (error) => console.error('queue:', error.message));

app.get('/events/:id/fees', async ({ params }, response) =>
  response.json(await db('fees').where({ event_id: params.id })),
);
app.post('/events', async ({ body: { transaction_id, code, units } }, response) => {
  const [event] = await db('events')
    .insert({ transaction_id, code, units }, 'id')
    .onConflict('transaction_id')
    .ignore();
  if (!event) return response.status(422).json({ error: 'value_already_exist' });
  try {
    await queue.add('post-process', event, { attempts: 5, backoff: 1000, removeOnComplete: true });
  } catch (error) {
    if (isFixed) await db('events').where(event).delete();
    throw error;
  }
  return response.json(event);
});
start(
  'create table if not exists events (id uuid primary key default gen_random_uuid(), transaction_id text unique, code text, units int)',
  'create table if not exists fees (id serial primary key, event_id uuid unique references events on delete cascade, cents int)',
);
