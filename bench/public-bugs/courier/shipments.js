const { setTimeout: sleep } = require('node:timers/promises');
const { Router } = require('express');
const { legacy, pool, one, fail, transaction, connectBus, serve } = require('./platform');

const schema = `
  create table if not exists couriers (
    id serial primary key, phone text not null unique, name text not null,
    active_shipments int not null default 0 check (active_shipments >= 0), updated_at timestamptz default now());
  create table if not exists shipments (
    id serial primary key, request_key text not null unique, account text not null, address text not null,
    price_cents int not null, status text not null default 'booked', courier_id int references couriers,
    version int not null default 1, updated_at timestamptz default now());
  create table if not exists outbox (id serial primary key, subject text not null, payload jsonb not null)`;
const CAPACITY = 5;
const router = Router();
let stream;

const emit = (db, subject, payload) =>
  one(db, 'insert into outbox (subject, payload) values ($1, $2)', subject, payload);
const publish = (subject, payload) =>
  stream.publish(subject, JSON.stringify(payload), { msgID: `${subject}:${payload.id}` });
const find = async (db, id, lock = '') =>
  (await one(db, `select * from shipments where id = $1 ${lock}`, id)) ?? fail(404, 'no such shipment');

async function finish(db, shipment, status) {
  if (shipment.courier_id)
    await one(db, 'update couriers set active_shipments = active_shipments - 1 where id = $1', shipment.courier_id);
  return one(db, 'update shipments set status = $2, updated_at = now() where id = $1 returning *', shipment.id, status);
}

router.post('/couriers', async (req, res) => {
  const sql = `insert into couriers (phone, name) values ($1, $2)
    on conflict (phone) do update set name = excluded.name, updated_at = now() returning *`;
  res.json(await one(pool, sql, req.body.phone, req.body.name));
});

router.get('/couriers/:id', async (req, res) => {
  res.json((await one(pool, 'select * from couriers where id = $1', req.params.id)) ?? fail(404, 'no such courier'));
});

router.get('/shipments/:id', async (req, res) => res.json(await find(pool, req.params.id)));

router.post('/shipments', async (req, res) => {
  const key = req.get('Idempotency-Key') ?? fail(400, 'Idempotency-Key is required');
  const { account, address, grams } = req.body;
  const url = `http://billing:8000/quote?${new URLSearchParams({ account, grams })}`;
  const quote = await fetch(url, { signal: AbortSignal.timeout(3000) });
  if (!quote.ok) fail(quote.status, 'no quote');
  const { cents } = await quote.json();
  const shipment = await transaction(async (db) => {
    const sql = `insert into shipments (request_key, account, address, price_cents) values ($1, $2, $3, $4)
      on conflict (request_key) do nothing returning *`;
    const created = await one(db, sql, key, account, address, cents);
    if (created) await emit(db, 'shipment.booked', created);
    return created ?? one(db, 'select * from shipments where request_key = $1', key);
  });
  res.status(201).json(shipment);
});

router.patch('/shipments/:id', async (req, res) => {
  const sql = `update shipments set address = $2, version = version + 1, updated_at = now()
    where id = $1 and version = $3 and status = 'booked' returning *`;
  res.json((await one(pool, sql, req.params.id, req.body.address, req.body.version)) ?? fail(409, 'shipment changed'));
});

router.post('/shipments/:id/assign', async (req, res) => {
  const { courierId } = req.body;
  const assigned = await transaction(async (db) => {
    const shipment = await find(db, req.params.id, legacy ? '' : 'for update');
    if (shipment.status === 'assigned' && shipment.courier_id === courierId) return shipment;
    if (shipment.status !== 'booked') fail(409, `shipment is ${shipment.status}`);
    const reserve = `update couriers set active_shipments = active_shipments + 1
      where id = $1 and active_shipments < $2 returning id`;
    if (!(await one(db, reserve, courierId, CAPACITY))) fail(409, 'courier is unavailable');
    const sql = `update shipments set status = 'assigned', courier_id = $2, updated_at = now() where id = $1 returning *`;
    return one(db, sql, shipment.id, courierId);
  });
  res.json(assigned);
});

router.post('/shipments/:id/deliver', async (req, res) => {
  let event;
  const delivered = await transaction(async (db) => {
    const shipment = await find(db, req.params.id, 'for update');
    if (shipment.status === 'delivered') return shipment;
    if (shipment.status !== 'assigned') fail(409, `shipment is ${shipment.status}`);
    event = await finish(db, shipment, 'delivered');
    if (!legacy) await emit(db, 'shipment.delivered', event);
    return event;
  });
  if (legacy && event) await publish('shipment.delivered', event);
  res.json(delivered);
});

router.post('/shipments/:id/cancel', async (req, res) => {
  const cancelled = await transaction(async (db) => {
    const shipment = await find(db, req.params.id, 'for update');
    if (shipment.status === 'cancelled') return shipment;
    if (shipment.status === 'delivered') fail(409, 'shipment is delivered');
    const event = await finish(db, shipment, 'cancelled');
    await emit(db, 'shipment.cancelled', event);
    return event;
  });
  res.json(cancelled);
});

async function relay() {
  for (const { id, subject, payload } of (await pool.query('select * from outbox order by id limit 100')).rows) {
    await publish(subject, payload);
    await one(pool, 'delete from outbox where id = $1', id);
  }
}

async function main() {
  await pool.query(schema);
  ({ stream } = await connectBus());
  serve(router);
  for (;;) {
    await relay().catch(console.error);
    await sleep(500);
  }
}

main();
