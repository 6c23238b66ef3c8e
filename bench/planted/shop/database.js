import { Pool } from 'pg';

const pool = new Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 3000,
  query_timeout: 3000,
});
pool.on('error', (error) => console.error(error));
pool.on('connect', (client) => client.on('error', () => {}));

export const query = async (text, ...values) => (await pool.query(text, values)).rows;

export async function reliably(work, attempts = 3) {
  try {
    return await work();
  } catch (error) {
    if (attempts === 1) throw error;
    console.warn(error);
    await new Promise((resolve) => setTimeout(resolve, 150));
    return reliably(work, attempts - 1);
  }
}

export async function snapshot(work) {
  const client = await pool.connect();
  await client.query('begin isolation level repeatable read');
  try {
    return await work(client);
  } finally {
    await client.query('rollback');
    client.release();
  }
}
