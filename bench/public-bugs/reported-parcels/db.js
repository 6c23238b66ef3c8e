import { drizzle } from 'drizzle-orm/node-postgres';
import { integer, pgTable, text, timestamp, uuid } from 'drizzle-orm/pg-core';
import pg from 'pg';

export const FIXED = process.env.V === 'new';
export const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 3000 });
pool.on('error', console.error);
pool.on('connect', (client) => client.on('error', console.error));
export const db = drizzle(pool, { casing: 'snake_case' });

const id = () => uuid().primaryKey().defaultRandom();
const time = () => timestamp({ withTimezone: true });
const updatedAt = () => time().$onUpdate(() => new Date());
export const users = pgTable('users', { id: id(), email: text(), passwordHash: text() });
export const sessions = pgTable('sessions', { id: text().primaryKey(), userId: uuid(), expiresAt: time() });
export const contacts = pgTable('contacts', {
  id: id(),
  userId: uuid(),
  remoteId: text(),
  name: text(),
  notes: text(),
  updatedAt: updatedAt(),
});
export const orders = pgTable('orders', {
  id: id(),
  userId: uuid(),
  reference: text(),
  email: text(),
  address: text(),
  archivedAt: time(),
  updatedAt: updatedAt(),
});
export const shipments = pgTable('shipments', {
  id: id(),
  orderId: uuid(),
  idempotencyKey: text(),
  grams: integer(),
  address: text(),
  trackingCode: text(),
  createdAt: time().defaultNow(),
});
export const trackingEvents = pgTable('tracking_events', {
  id: text().primaryKey(),
  trackingCode: text(),
  status: text(),
  occurredAt: time(),
});
export const reminders = pgTable('reminders', {
  id: id(),
  shipmentId: uuid(),
  email: text(),
  dueAt: time(),
  sentAt: time(),
});
