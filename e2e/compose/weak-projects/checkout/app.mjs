// A shop with the habits of real applications. DEFECT chooses variants; see README.md.
import http from 'node:http';
import { text } from 'node:stream/consumers';
import { Redis } from 'ioredis';
import pg from 'pg';

const is = (...names) => process.env.DEFECT.split(',').some((name) => names.includes(name));
const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 4000,
  query_timeout: 4000,
  max: 20,
});
pool.on('error', () => {});
pool.on('connect', (client) => client.on('error', () => {}));
const sql = (query, ...values) => pool.query(query, values);
const insert = (table, note) => sql(`insert into ${table} (note) values ($1)`, note);
const post = (host, body) =>
  fetch(`http://${host}:8000/`, { method: 'POST', body, signal: AbortSignal.timeout(3000) }).then((r) => r.text());
const retryOnce = (act) => act().catch(act);
let served = 0;

async function order({ note, email }) {
  served += 1;
  if (is('swallows', 'swallows-and-drops')) {
    await insert('orders', note);
    if (is('swallows') || served % 10 !== 0) await insert('receipts', note).catch(() => {});
  } else if (is('prints-twice')) {
    await insert('orders', note);
    await retryOnce(() => insert('print_jobs', note));
  } else if (is('charges-twice')) {
    await retryOnce(() => post('pay', note));
    await insert('orders', note);
  } else if (is('keeps-failed')) {
    await sql(`insert into orders (note, state) values ($1, 'unpaid')`, note);
    await post('pay', note);
    await sql(
      `with o as (update orders set state = 'paid' where note = $1) insert into payments (note) values ($1)`,
      note,
    );
  } else {
    await sql('with o as (insert into orders (note) values ($1)) insert into receipts (note) values ($1)', note);
    if (is('mails')) await post('provider', `${email} ${note}`).catch(() => {});
  }
  return [201, { note }];
}

async function join({ name }) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    if (!is('joins-twice')) await client.query('select pg_advisory_xact_lock(hashtext($1))', [name]);
    const { rowCount } = await client.query('select from members where name = $1', [name]);
    if (rowCount === 0) await client.query('insert into members (name) values ($1)', [name]);
    await client.query('commit');
    client.release();
    return [rowCount === 0 ? 201 : 409, {}];
  } catch (error) {
    client.release(error);
    throw error;
  }
}

async function sell({ note }) {
  if (is('loses-update')) {
    const { rows } = await sql('select units from stock');
    await sql('with s as (update stock set units = $2) insert into orders (note) values ($1)', note, rows[0].units - 1);
  } else await sql('with s as (update stock set units = units - 1) insert into orders (note) values ($1)', note);
  return [201, {}];
}

async function checkOut(id) {
  if (is('checks-out-twice') && (await sql('select from carts where id = $1 and is_open', id)).rowCount === 0)
    return [409, {}];
  const guard = is('checks-out-twice') ? '' : 'and is_open';
  const { rowCount } = await sql(
    `with c as (update carts set is_open = false where id = $1 ${guard} returning note) insert into orders (note) select note from c`,
    id,
  );
  return [rowCount === 1 ? 201 : 409, {}];
}

const queue = new Redis({ host: 'queue', lazyConnect: true, enableOfflineQueue: false }).on('error', () => {});
if (process.env.PROFILES.includes('jobs')) await queue.connect();

async function ship({ note }) {
  await queue.rpush('labels', note);
  await insert('reminders', note);
  return [201, {}];
}

let minute = { startedMs: 0, used: 0 };
function secondsToWait() {
  if (Date.now() - minute.startedMs > 60_000) minute = { startedMs: Date.now(), used: 0 };
  return (minute.used += 1) <= 120 ? 0 : Math.ceil((minute.startedMs + 60_000 - Date.now()) / 1000);
}

async function route(method, path, body) {
  const wait = is('limited') ? secondsToWait() : 0;
  if (wait > 0) return [429, {}, { 'retry-after': wait }];
  if (method === 'GET') return [200, (await sql('select note from orders')).rows];
  if (path === '/graphql')
    return order(body.variables).then(
      ([, order]) => [200, { data: { order } }],
      () => [200, { data: null, errors: [{ message: 'not saved' }] }],
    );
  if (path === '/members') return join(body);
  if (path === '/parcels') return ship(body);
  if (path === '/sales') return sell(body);
  if (path === '/carts')
    return [201, (await sql('insert into carts (note) values ($1) returning id', body.note)).rows[0]];
  if (path.endsWith('/checkout')) return checkOut(path.split('/')[2]);
  return order(body);
}

const server = http
  .createServer(async (request, response) => {
    const [status, body, headers] = await text(request)
      .then((sent) => route(request.method, request.url, JSON.parse(sent || '{}')))
      .catch((error) => (console.error(error), [503, {}]));
    response
      .writeHead(status, {
        'content-type': 'application/json',
        ...(server.listening ? {} : { connection: 'close' }),
        ...headers,
      })
      .end(JSON.stringify(body));
  })
  .listen(8000);
process.on('SIGTERM', () => server.close(() => process.exit()));
