// The services of the laundry. The argument selects one, and `DEFECT` plants one bug.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Pool } from 'pg';

const { DEFECT, PROFILES = '', DATABASE_URL, PORT = 8000 } = process.env;
const settings = { connectionString: DATABASE_URL, query_timeout: 3000, connectionTimeoutMillis: 3000 };
const log = (error) => console.log(error.message);
const pool = new Pool(settings).on('error', log).on('connect', (client) => client.on('error', log));

function serve(write, read = () => []) {
  const server = createServer(async (request, response) => {
    try {
      if (request.method === 'GET') return response.end(JSON.stringify(read()));
      await write(await json(request));
      return response.writeHead(201).end();
    } catch (error) {
      log(error);
      return response.writeHead(503).end();
    }
  }).listen(Number(PORT));
  process.on('SIGTERM', () => server.close(() => process.exit(0)));
}

async function post(service, body) {
  const options = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(3000) };
  const response = await fetch(`http://${service}:8000/`, options);
  await response.arrayBuffer();
  if (!response.ok) throw new Error(`${service}: ${response.status}`);
}

async function startBoss() {
  // In version 9, `stop()` resolves before the running jobs have ended.
  const version = DEFECT === 'pg-boss-9' ? 9 : 10;
  const { default: PgBoss } = await import(`pg-boss-${version}`);
  const boss = new PgBoss({ ...settings, schema: `pgboss_${version}` }).on('error', log);
  await boss.start();
  await boss.createQueue?.('wash');
  return boss;
}

async function api() {
  const boss = await startBoss();
  serve(async ({ note }) => {
    const client = await pool.connect();
    const db = { executeSql: (text, values) => client.query(text, values) };
    try {
      if (DEFECT !== 'enqueue-after-commit') await client.query('BEGIN');
      await client.query('INSERT INTO orders VALUES ($1)', [note]);
      await sleep(100);
      await boss.send('wash', { note }, { db, retryLimit: 20, retryDelay: 2 });
      if (DEFECT !== 'enqueue-after-commit') await client.query('COMMIT');
      client.release();
    } catch (error) {
      client.release(true);
      throw error;
    }
  });
}

async function wash({ id, data: { note } }) {
  if (PROFILES.includes('mail')) {
    await post('mailer', { note, key: DEFECT === 'sends-twice' ? crypto.randomUUID() : id });
    await post('courier', { note });
  }
  await sleep(1000);
  await pool.query('INSERT INTO washed VALUES ($1) ON CONFLICT DO NOTHING', [note]);
}

async function worker() {
  const boss = await startBoss();
  const options = { batchSize: 50, newJobCheckInterval: 500, pollingIntervalSeconds: 0.5 };
  await boss.work('wash', options, (jobs) => Promise.all(jobs.map(wash)));
  process.on('SIGTERM', async () => {
    await boss.stop({ graceful: true, timeout: 8000 });
    process.exit(0);
  });
}

/** Sends one mail for each idempotency key, and lists the mails on GET. */
function mailer() {
  const sent = new Map();
  serve(
    ({ key, note }) => sent.set(key, note),
    () => [...sent.values()],
  );
}

const courier = () => serve(() => {});

await { api, worker, mailer, courier }[process.argv[2]]();
