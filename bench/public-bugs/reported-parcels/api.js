import { serve } from '@hono/node-server';
import { and, desc, eq, gt, isNull, notInArray, sql } from 'drizzle-orm';
import { Hono } from 'hono';
import { deleteCookie, getCookie, setCookie } from 'hono/cookie';
import { HTTPException } from 'hono/http-exception';
import { createHash, createHmac, randomUUID, scrypt, timingSafeEqual } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { ZodError, z } from 'zod';
import { FIXED, contacts, db, orders, pool, reminders, sessions, shipments, trackingEvents, users } from './db.js';
import { buyLabel, connectBroker, request, startCron } from './services.js';

const fail = (status, message) => {
  throw new HTTPException(status, { message });
};
const one = async (query, status = 404) => (await query)[0] ?? fail(status, status === 404 ? 'Not found' : 'Rejected');
const parse = async (c, shape) => z.object(shape).parse(await c.req.json());
const sha = (text) => createHash('sha256').update(text).digest('hex');
const same = (a, b) => timingSafeEqual(Buffer.from(sha(a)), Buffer.from(sha(b)));
const hash = async (password, salt) =>
  `${salt}$${(await promisify(scrypt)(password, salt, 32, { N: 2048 })).toString('hex')}`;
const words = z
  .string()
  .min(1)
  .max(200)
  .regex(/^[^\0]*$/);
const credentials = { email: z.string().email(), password: z.string().min(8) };
const mine = (c, table) => eq(table.userId, c.get('userId'));
const pathId = (c) => z.string().uuid().parse(c.req.param('id'));
const thisOrder = (c) =>
  and(mine(c, orders), eq(orders.reference, c.req.param('reference')), isNull(orders.archivedAt));
const ownShipment = (c) =>
  one(
    db
      .select()
      .from(shipments)
      .innerJoin(orders, eq(orders.id, shipments.orderId))
      .where(and(mine(c, orders), eq(shipments.id, pathId(c)))),
  );

let channel;
const app = new Hono();
app.onError((error, c) => {
  if (error instanceof HTTPException) return c.json({ error: error.message }, error.status);
  if (error instanceof ZodError) return c.json({ error: error.issues }, 422);
  console.error(error);
  return c.json({ error: 'Internal error' }, 500);
});

app.post('/auth/sign-up', async (c) => {
  const { email, password } = await parse(c, credentials);
  const passwordHash = await hash(password, randomUUID());
  return c.json(
    await one(db.insert(users).values({ email, passwordHash }).onConflictDoNothing().returning({ id: users.id }), 409),
    201,
  );
});
app.post('/auth/sign-in', async (c) => {
  const { email, password } = await parse(c, credentials);
  const user = await one(db.select().from(users).where(eq(users.email, email)), 401);
  if (!same(user.passwordHash, await hash(password, user.passwordHash.split('$')[0]))) fail(401, 'Rejected');
  const token = randomUUID();
  await db.insert(sessions).values({ id: sha(token), userId: user.id, expiresAt: new Date(Date.now() + 864e5) });
  setCookie(c, 'session', token, { httpOnly: true, sameSite: 'Strict' });
  return c.json({ id: user.id });
});
app.post('/webhooks/carrier', async (c) => {
  const signature = createHmac('sha256', process.env.WEBHOOK_SECRET)
    .update(await c.req.text())
    .digest('hex');
  if (!same(signature, c.req.header('x-signature') ?? '')) fail(401, 'Bad signature');
  const event = await parse(c, { id: words, trackingCode: words, status: words, occurredAt: z.string().datetime() });
  await new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error('No publisher confirm')), 3000);
    channel.sendToQueue('tracking', Buffer.from(JSON.stringify(event)), { persistent: true }, (error) =>
      error ? reject(error) : resolve(),
    );
  });
  return c.json({ received: true }, 202);
});

app.use(async (c, next) => {
  const valid = and(eq(sessions.id, sha(getCookie(c, 'session') ?? '')), gt(sessions.expiresAt, new Date()));
  c.set('userId', (await one(db.select().from(sessions).where(valid), 401)).userId);
  await next();
});
app.post('/auth/sign-out', async (c) => {
  await db.delete(sessions).where(eq(sessions.id, sha(deleteCookie(c, 'session'))));
  return c.body(null, 204);
});

app.get('/contacts', async (c) =>
  c.json(await db.select().from(contacts).where(mine(c, contacts)).orderBy(contacts.name)),
);
app.patch('/contacts/:id', async (c) => {
  const values = await parse(c, { notes: words });
  return c.json(
    await one(
      db
        .update(contacts)
        .set(values)
        .where(and(mine(c, contacts), eq(contacts.id, pathId(c))))
        .returning(),
    ),
  );
});
app.post('/contacts/sync', async (c) => {
  const remote = await request('http://storefront:8000/customers').catch((error) => {
    console.error(error);
    return FIXED ? fail(502, 'The storefront is unavailable') : [];
  });
  await db.transaction(async (tx) => {
    await tx
      .select()
      .from(users)
      .where(eq(users.id, c.get('userId')))
      .for('no key update');
    for (const { id, name } of remote) {
      await tx
        .insert(contacts)
        .values({ userId: c.get('userId'), remoteId: id, name })
        .onConflictDoUpdate({ target: [contacts.userId, contacts.remoteId], set: { name } });
    }
    if (FIXED && !remote.length) return;
    await tx.delete(contacts).where(
      and(
        mine(c, contacts),
        notInArray(
          contacts.remoteId,
          remote.map(({ id }) => id),
        ),
      ),
    );
  });
  return c.json({ synced: remote.length });
});

app.get('/orders', async (c) => {
  const page = z.coerce
    .number()
    .int()
    .min(1)
    .parse(c.req.query('page') ?? 1);
  return c.json(
    await db
      .select()
      .from(orders)
      .where(and(mine(c, orders), isNull(orders.archivedAt)))
      .orderBy(desc(orders.reference))
      .limit(20)
      .offset(20 * (page - 1)),
  );
});
app.put('/orders/:reference', async (c) => {
  const values = await parse(c, { email: z.string().email(), address: words });
  const upsert = db
    .insert(orders)
    .values({ ...values, userId: c.get('userId'), reference: c.req.param('reference') })
    .onConflictDoUpdate({
      target: [orders.userId, orders.reference],
      set: values,
      setWhere: isNull(orders.archivedAt),
    });
  return c.json(await one(upsert.returning(), 409));
});
app.get('/orders/:reference', async (c) => {
  const order = await one(db.select().from(orders).where(thisOrder(c)));
  return c.json({ ...order, shipments: await db.select().from(shipments).where(eq(shipments.orderId, order.id)) });
});
app.delete('/orders/:reference', async (c) =>
  c.json(
    await one(
      db
        .update(orders)
        .set({ archivedAt: sql`now()` })
        .where(thisOrder(c))
        .returning(),
    ),
  ),
);

app.post('/orders/:reference/shipments', async (c) => {
  const { grams } = await parse(c, { grams: z.number().int().positive().max(30000) });
  const { id: orderId, address } = await one(db.select().from(orders).where(thisOrder(c)));
  if (!FIXED) {
    const label = await request('http://carrier:8000/labels', { grams, address });
    return c.json(
      await one(db.insert(shipments).values({ orderId, grams, address, trackingCode: label.id }).returning()),
      201,
    );
  }
  const idempotencyKey = words.parse(c.req.header('idempotency-key'));
  await db.insert(shipments).values({ orderId, grams, address, idempotencyKey }).onConflictDoNothing();
  const shipment = await one(
    db
      .select()
      .from(shipments)
      .where(and(eq(shipments.orderId, orderId), eq(shipments.idempotencyKey, idempotencyKey))),
  );
  if (shipment.grams !== grams) fail(409, 'The key was used for another request');
  if (shipment.trackingCode) return c.json(shipment, 201);
  // After a failure the worker finishes the purchase with the same key.
  return buyLabel(shipment).then(
    (bought) => c.json(bought, 201),
    () => c.json(shipment, 202),
  );
});
app.get('/shipments/:id', async (c) => {
  const { shipments: shipment } = await ownShipment(c);
  const events = await db
    .select()
    .from(trackingEvents)
    .where(eq(trackingEvents.trackingCode, shipment.trackingCode))
    .orderBy(desc(trackingEvents.occurredAt));
  const [reminder] = await db.select().from(reminders).where(eq(reminders.shipmentId, shipment.id));
  return c.json({ ...shipment, status: events[0]?.status ?? 'created', events, reminder });
});
app.post('/shipments/:id/reminder', async (c) => {
  const { inSeconds } = await parse(c, { inSeconds: z.number().min(0).max(864000) });
  const row = await ownShipment(c);
  const values = {
    shipmentId: row.shipments.id,
    email: row.orders.email,
    dueAt: new Date(Date.now() + inSeconds * 1000),
  };
  return c.json(await one(db.insert(reminders).values(values).onConflictDoNothing().returning(), 409), 201);
});

await pool.query(readFileSync(new URL('schema.sql', import.meta.url), 'utf8'));
await connectBroker((opened) => void (channel = opened));
if (!FIXED) startCron();
serve({ fetch: app.fetch, port: 8000 });
