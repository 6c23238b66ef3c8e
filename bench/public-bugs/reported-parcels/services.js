import amqp from 'amqplib';
import { and, eq, isNull, lt } from 'drizzle-orm';
import { setTimeout as sleep } from 'node:timers/promises';
import { FIXED, db, reminders, sessions, shipments } from './db.js';

export async function request(url, body, key) {
  const response = await fetch(url, {
    signal: AbortSignal.timeout(3000),
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
    headers: { 'content-type': 'application/json', ...(key && { 'idempotency-key': key }) },
  });
  if (!response.ok) throw new Error(`${url}: ${response.status}`);
  return response.json();
}

async function stayConnected(onChannel, ready) {
  for (; ; await sleep(1000)) {
    let connection;
    try {
      connection = (await amqp.connect(process.env.AMQP_URL, { timeout: 3000 })).on('error', console.error);
      const channel = (await connection.createConfirmChannel()).on('error', console.error);
      const closed = new Promise((resolve) => channel.once('close', resolve));
      await channel.assertQueue('tracking', { durable: true });
      await onChannel(channel);
      ready();
      await closed;
    } catch (error) {
      console.error(error.message);
    }
    connection?.close().catch(() => {});
  }
}

// Resolves on the first connection and reconnects for the life of the process.
export const connectBroker = (onChannel) => new Promise((ready) => void stayConnected(onChannel, ready));

export async function buyLabel({ id, grams, address }) {
  const label = await request('http://carrier:8000/labels', { grams, address }, id);
  return (await db.update(shipments).set({ trackingCode: label.id }).where(eq(shipments.id, id)).returning())[0];
}

async function reconcileLabels() {
  const stale = and(isNull(shipments.trackingCode), lt(shipments.createdAt, new Date(Date.now() - 4000)));
  for (const shipment of await db.select().from(shipments).where(stale).limit(50)) await buyLabel(shipment);
}

async function sendReminders() {
  const due = await db
    .select()
    .from(reminders)
    .where(and(isNull(reminders.sentAt), lt(reminders.dueAt, new Date())))
    .limit(50);
  for (const { id, email, shipmentId } of due) {
    await request('http://mailer:8000/messages', { to: email, subject: `Collect parcel ${shipmentId}` }, FIXED && id);
    await db.update(reminders).set({ sentAt: new Date() }).where(eq(reminders.id, id));
  }
}

export function startCron() {
  const purgeSessions = () => db.delete(sessions).where(lt(sessions.expiresAt, new Date()));
  [sendReminders, purgeSessions, ...(FIXED ? [reconcileLabels] : [])].forEach(async (task) => {
    for (;;) {
      // Aligned to the clock, like the cron expression */2.
      await sleep(2000 - (Date.now() % 2000));
      await task().catch(console.error);
    }
  });
}
