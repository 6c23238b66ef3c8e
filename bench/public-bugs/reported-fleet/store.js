const Redis = require('ioredis');
const { Pool } = require('pg');

const isFixed = process.env.V === 'new';
const log = (error) => console.error(error.message);
const pool = new Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 5000,
  query_timeout: 15_000,
  idle_in_transaction_session_timeout: 15_000,
});
pool.on('error', log).on('connect', (client) => client.on('error', log));

const connectRedis = () =>
  new Redis(process.env.REDIS_URL, { commandTimeout: 5000, socketTimeout: 10_000 }).on('error', log);
const first = async (db, text, ...values) => (await db.query(text, values)).rows[0];

async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await work(client);
    await client.query('commit');
    client.release();
    return result;
  } catch (error) {
    // Closing the connection rolls back, whatever its state.
    client.release(true);
    throw error;
  }
}

module.exports = { connectRedis, first, isFixed, log, pool, transaction };
