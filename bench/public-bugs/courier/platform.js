const express = require('express');
const { connect } = require('nats');
const { Pool } = require('pg');

const legacy = process.env.V === 'old';
const pool = new Pool({ connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 5000 });
pool.on('error', console.error);
pool.on('connect', (client) => client.on('error', console.error));

const one = async (db, sql, ...values) => (await db.query(sql, values)).rows[0];

function fail(status, message) {
  throw Object.assign(new Error(message), { status });
}

async function transaction(work) {
  const client = await pool.connect();
  let broken;
  try {
    await client.query('begin');
    const result = await work(client);
    await client.query('commit');
    return result;
  } catch (error) {
    await client.query('rollback').catch((e) => (broken = e));
    throw error;
  } finally {
    client.release(broken);
  }
}

async function connectBus() {
  const nats = await connect({ servers: 'nats', waitOnFirstConnect: true, maxReconnectAttempts: -1 });
  const manager = await nats.jetstreamManager();
  await manager.streams.add({ name: 'shipments', subjects: ['shipment.*'] });
  return { manager, stream: nats.jetstream() };
}

function serve(router) {
  express()
    .use(express.json(), router)
    .use((error, _req, res, _next) => {
      // SQLSTATE classes 22 and 23 are invalid data and constraint violations.
      const status = error.status ?? (/^2[23]/.test(error.code) ? 422 : 500);
      if (status === 500) console.error(error);
      res.status(status).json({ error: error.message });
    })
    .listen(8000);
}

module.exports = { legacy, pool, one, fail, transaction, connectBus, serve };
