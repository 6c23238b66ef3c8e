const { Router } = require('express');
const { nanos } = require('nats');
const { legacy, pool, one, fail, transaction, connectBus, serve } = require('./platform');

// Accounts are postpaid, so a balance may be negative.
const schema = `
  create table if not exists accounts (
    name text primary key, balance_cents bigint not null, updated_at timestamptz default now());
  create table if not exists entries (
    id serial primary key, account text not null references accounts, kind text not null,
    reference text not null, cents int not null, created_at timestamptz default now());
  create table if not exists processed (key text primary key)`;
const router = Router();

const claim = (db, key) => one(db, 'insert into processed values ($1) on conflict do nothing returning key', key);

async function post(db, account, kind, reference, cents) {
  const upsert = `insert into accounts (name, balance_cents) values ($1, $2) on conflict (name)
    do update set balance_cents = accounts.balance_cents + excluded.balance_cents, updated_at = now()`;
  await one(db, upsert, account, cents);
  const insert = 'insert into entries (account, kind, reference, cents) values ($1, $2, $3, $4)';
  await one(db, insert, account, kind, reference, cents);
}

async function statement(name) {
  const sql = `select name, balance_cents::float8,
    (select json_agg(e order by id) from entries e where account = name) as entries from accounts where name = $1`;
  return (await one(pool, sql, name)) ?? fail(404, 'no such account');
}

router.get('/accounts/:name', async (req, res) => res.json(await statement(req.params.name)));

router.get('/quote', async (req, res) => {
  if (!(req.query.grams > 0)) fail(422, 'invalid weight');
  if (!(await one(pool, 'select 1 from accounts where name = $1', req.query.account))) fail(422, 'no such account');
  res.json({ cents: 500 + 100 * Math.ceil(req.query.grams / 1000) });
});

router.post('/accounts/:name/payments', async (req, res) => {
  const key = req.get('Idempotency-Key') ?? fail(400, 'Idempotency-Key is required');
  const { name } = req.params;
  if (!(req.body.cents > 0)) fail(422, 'invalid amount');
  await transaction(async (db) => {
    if (await claim(db, `payment:${name}:${key}`)) await post(db, name, 'payment', key, req.body.cents);
  });
  res.status(201).json(await statement(name));
});

const handlers = {
  async 'shipment.booked'(db, { id, account, price_cents }) {
    if (legacy || (await claim(db, `charge:${id}`))) await post(db, account, 'charge', id, -price_cents);
  },
  async 'shipment.delivered'(db, { id, courier_id, price_cents }) {
    const cents = Math.round(price_cents * 0.7);
    if (await claim(db, `earning:${id}`)) await post(db, `courier-${courier_id}`, 'earning', id, cents);
  },
  async 'shipment.cancelled'(db, { id, account, price_cents }, message) {
    if (legacy) message.ack();
    if (await claim(db, `refund:${id}`)) await post(db, account, 'refund', id, price_cents);
  },
};

async function main() {
  await pool.query(schema);
  const { manager, stream } = await connectBus();
  await manager.consumers.add('shipments', { durable_name: 'billing', ack_policy: 'explicit', ack_wait: nanos(5000) });
  const consumer = await stream.consumers.get('shipments', 'billing');
  serve(router);
  for await (const message of await consumer.consume({ max_messages: 10, expires: 5000 })) {
    try {
      await transaction((db) => handlers[message.subject](db, message.json(), message));
      message.ack();
    } catch (error) {
      console.error(error);
      message.nak(1000);
    }
  }
  throw new Error('consumer stopped');
}

main();
