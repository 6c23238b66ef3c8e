import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { FIXED, db, trackingEvents } from './db.js';
import { connectBroker, startCron } from './services.js';

async function handle(channel, message) {
  if (!message) return channel.close();
  try {
    const event = JSON.parse(message.content);
    await db
      .insert(trackingEvents)
      .values({ ...event, occurredAt: new Date(event.occurredAt) })
      .onConflictDoNothing();
  } catch (error) {
    console.error(error);
    if (FIXED) await sleep(1000).then(() => channel.nack(message));
    return;
  }
  if (FIXED) channel.ack(message);
}

await connectBroker(async (channel) => {
  await channel.prefetch(10);
  await channel.consume('tracking', (message) => handle(channel, message).catch(console.error), { noAck: !FIXED });
});
if (FIXED) startCron();
writeFileSync('/tmp/ready', '');
