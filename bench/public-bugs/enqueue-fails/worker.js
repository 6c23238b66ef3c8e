const { Worker } = require('bullmq-new');
const { db } = require('../web');

async function charge({ data }) {
  const event = await db('events').where(data).first();
  if (event)
    await db('fees')
      .insert({ event_id: event.id, cents: event.units * 25 })
      .onConflict('event_id')
      .ignore();
}
new Worker('events', charge, { connection: { host: 'redis' } })
  .on('failed', (_, error) => console.error('job failed:', error.message))
  .on('error', (error) => console.error('worker:', error.message));
