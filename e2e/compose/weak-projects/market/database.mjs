import pg from 'pg';

let lostMs = 0;
function onLost() {
  if (process.env.ON_LOSS === 'exit') process.exit(1);
  lostMs = Date.now();
}
/** As behind a circuit breaker, or with a client that reconnects after a backoff. */
export const isUnavailable = () => process.env.ON_LOSS === 'pause' && Date.now() - lostMs < 1_500;

const open = (host) =>
  new pg.Pool({ connectionString: process.env.DATABASE_URL.replace('@db', `@${host}`) })
    .on('error', () => undefined)
    .on('connect', (client) => client.on('error', onLost));
const [pool, replica] = [open('db'), open('replica')];

export const isFixed = Boolean(process.env.FIXED);
export const sql = (query, ...values) => pool.query(query, values);
export const connect = () => pool.connect();
export const onReplica = (query, ...values) => replica.query(query, values);
export const first = async (result) => (await result).rows[0];
export const created = (row) => [row ? 201 : 409, row];
export const lock = isFixed ? 'for update' : '';
export const add = async (insert, ...values) => created(await first(sql(`${insert} returning *`, ...values)));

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
