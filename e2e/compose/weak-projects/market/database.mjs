import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => undefined);
pool.on('connect', (client) => client.on('error', () => undefined));

export const isFixed = Boolean(process.env.FIXED);
export const sql = (query, ...values) => pool.query(query, values);

export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await work((query, ...values) => client.query(query, values));
    await client.query('commit');
    client.release();
    return result;
  } catch (error) {
    client.release(error);
    throw error;
  }
}
