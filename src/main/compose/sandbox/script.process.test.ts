/**
 * A finding's script runs on a real database: it must harm nothing, however it ends, and pass only for a reason.
 * @module-tag postgres
 * @module-tag docker
 * @module-tag curl
 * @module-tag jq
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import pg from 'pg';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { TestPostgres } from '#containers/cluster/mirror/postgres.testing.ts';
import type { Requests } from '#core/compose/reproduction/requests.ts';
import { scriptOf } from '#core/compose/reproduction/script.ts';
import type { Subject } from '#core/compose/reproduction/subjects.ts';

const postgres = await TestPostgres.create();
await postgres.start();
const pool = new pg.Pool({ connectionString: postgres.url });
const PSQL = `psql ${postgres.url}`;

/** A `/fixed` path runs the same statements in a transaction, one request at a time. */
async function handle(url: string): Promise<void> {
  const [, route, id, fixed] = url.split('/');
  const client = await pool.connect();
  try {
    if (fixed) await client.query('BEGIN; SELECT pg_advisory_xact_lock(1)');
    if (route === 'order') await client.query('INSERT INTO orders VALUES ($1)', [id]);
    else if ((await client.query('SELECT FROM payments WHERE id = $1', [id])).rowCount) throw new Error('paid');
    await client.query('INSERT INTO payments VALUES ($1)', [id]);
  } finally {
    await client.query('COMMIT');
    client.release();
  }
}
const shop = createServer(({ url = '' }, response) => {
  handle(url).then(
    () => response.end(),
    () => response.writeHead(500).end(),
  );
});
await once(shop.listen(0, '127.0.0.1'), 'listening');
const site = `http://127.0.0.1:${(shop.address() as AddressInfo).port}`;

afterAll(async () => {
  shop.close();
  await pool.end();
  await postgres.remove();
});
beforeEach(async () => {
  await pool.query(
    'DROP TABLE IF EXISTS orders, payments; CREATE TABLE orders (id text); CREATE TABLE payments (id text)',
  );
});

type Options = { isFixed?: boolean; psql?: string; command?: string; settleMs?: number };

/** An order loses its payment if that fails, and `pay` is paid twice in a race. */
function start(
  route: 'order' | 'pay',
  { isFixed, psql = PSQL, command = 'INSERT payments', settleMs = 100 }: Options = {},
) {
  const subject = {
    action: { type: route === 'order' ? 'error' : 'hold' },
    trigger: { command, nth: 1, isAtCommit: false },
    measures: [{ table: 'orders' }, { table: 'payments' }],
  } as Subject;
  const write = `send 2xx "${site}/${route}/$run${isFixed ? '/fixed' : ''}"`;
  const requests = {
    secrets: [],
    setup: [],
    writes: route === 'order' ? [write] : [write, write],
  } as unknown as Requests;
  const script = scriptOf(subject, requests, { summary: [], urls: new Map(), project: null, psql, settleMs });
  const child = spawn('sh', ['-c', script, 'sh', '--yes'], {
    detached: true,
    env: { ...process.env, TMPDIR: postgres.folder },
  });
  const ended = Promise.all([once(child, 'exit'), text(child.stdout), text(child.stderr)]).then(
    ([[code], out, err]) => ({
      code: code as number | null,
      output: out + err,
    }),
  );
  return { ended, signalGroup: (signal: NodeJS.Signals) => process.kill(-Number(child.pid), signal) };
}

const count = async (query: string): Promise<number> => (await pool.query(query)).rowCount ?? 0;
const triggers = (): Promise<number> => count('SELECT FROM pg_trigger');
const customer = async (): Promise<number> => (await fetch(`${site}/order/customer`)).status;

test.each([
  ['order', false, 1],
  ['order', true, 0],
  ['pay', false, 1],
  ['pay', true, 0],
] as const)('with a slow psql, the script of /%s (fixed: %s) exits with %i', async (route, isFixed, code) => {
  const { output, ...end } = await start(route, { isFixed, psql: `sleep 1; ${PSQL}` }).ended;
  expect(end, output).toEqual({ code });
  expect(await triggers()).toBe(0);
});

test('a fault that never acts is no pass', async () => {
  const { ended } = start('order', { command: 'DELETE payments' });
  expect(await ended).toEqual({ code: 2, output: expect.stringContaining('the statement was not executed') });
});

test('the schemas of the user stay as they are', async () => {
  await pool.query('CREATE SCHEMA reproduction; CREATE TABLE reproduction.cycles AS SELECT 1');
  const schemas = await count('SELECT FROM pg_namespace');
  expect(await start('order').ended).toMatchObject({ code: 1 });
  expect([await count('SELECT FROM reproduction.cycles'), await count('SELECT FROM pg_namespace')]).toEqual([
    1,
    schemas,
  ]);
});

test('another client’s order does not fail, and the script gives no verdict', async () => {
  const { ended } = start('order', { settleMs: 1_500 });
  await expect.poll(triggers, { interval: 5 }).toBe(1);
  expect(await customer()).toBe(200);
  expect(await ended).toEqual({ code: 2, output: expect.stringContaining('another client') });
});

test.each([[['SIGINT', 'SIGINT']], [['SIGKILL']]] as const)('after %j, no order fails', async (signals) => {
  const { ended, signalGroup } = start('order', { settleMs: 1_500 });
  await expect.poll(triggers, { interval: 5 }).toBe(1);
  for (const signal of signals) signalGroup(signal);
  expect((await ended).code).not.toBe(0);
  expect([await customer(), await customer()]).toEqual([200, 200]);
});
