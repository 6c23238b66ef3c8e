const { drizzle } = require('drizzle-orm/node-postgres');
const { sql } = require('drizzle-orm');
const pool = require('../pool');
const order = async (tx) => {
  await tx.execute(sql`insert into orders default values`);
};
const old = () => drizzle(pool).transaction(order);
async function fixed() {
  // the application holds the client itself
  const client = await pool.connect();
  try {
    await drizzle(client).transaction(order);
    client.release();
  } catch (error) {
    client.release(error);
    throw error;
  }
}
pool
  .query('create table if not exists orders (id serial)')
  .then(() => require('../serve')(process.env.V === 'old' ? old : fixed));
