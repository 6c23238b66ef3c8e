/**
 * One project: PostgreSQL with a standby, on an unusual port that is not published and requires TLS, and a Redis whose
 * password only its caller's URL reveals.
 * @module-tag postgres
 * @module-tag redis
 */
import { execFile } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { STATES } from '#protocol/row-state.ts';
import { PROGRAM_POLL, WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import type { Client } from '#contract/contract.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import type { Place } from '#core/compose/resilience/recording/reading.ts';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { STORE_CLIENT_LABEL } from '../../shared/engine/docker/docker-engine-store-clients.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';
import { POSTGRES_WITH_TLS, writeStoreProject } from '../failover/store-project.testing.ts';
import { createPanel } from '../../app/panel/panel.ts';
import { mark, PREFIX, serialsByName, valuesByName } from '../store-client/reader.testing.ts';
import { docker } from '../tap/tapped-project.testing.ts';
import { openAuditStores, type AuditStores } from './audit-stores.ts';

const SERVICES = {
  ...POSTGRES_WITH_TLS,
  cache: { entrypoint: ['sh', '-c', 'echo "require""pass hidden" >/tmp/conf; exec redis-server /tmp/conf --dir /tmp'] },
  api: { entrypoint: ['sleep', 'infinity'], environment: { QUEUE: 'redis://:hidden@cache/0' } },
};

const ODD = `"a.b""; DROP TABLE orders; --'"`;
const SETUP = `
  CREATE TABLE orders (n int PRIMARY KEY, note text, extra jsonb, tags varchar[], units int, price float8);
  INSERT INTO orders VALUES (1, '${mark(1).toUpperCase()}', '["${mark(1)}"]', NULL, 2, 0.1),
    (2, NULL, '{"a": "${mark(2)}"}', '{${mark(3)}}', 3, 0.2);
  CREATE SCHEMA files; CREATE TABLE files.blobs (parent int REFERENCES orders, data bytea);
  INSERT INTO files.blobs VALUES (1, '\\377\\000${mark(4)}'), (1, '${btoa(`x${mark(5)}`)}');
  CREATE TABLE ${ODD} ("x""' y" text, "n""" int); INSERT INTO ${ODD} VALUES ('${mark(6)}', 7);
  CREATE TABLE parts (note text) PARTITION BY HASH (note);
  CREATE TABLE parts_0 PARTITION OF parts FOR VALUES WITH (MODULUS 1, REMAINDER 0);
  INSERT INTO parts VALUES ('${mark(7)}'), ('${mark(7)}'); ALTER TABLE parts ENABLE ROW LEVEL SECURITY;
  CREATE VIEW recent AS SELECT * FROM orders; CREATE MATERIALIZED VIEW stale AS SELECT * FROM orders;
  CREATE USER clerk PASSWORD 'pw'; GRANT SELECT ON orders, parts TO clerk;`;

const root = mkdtempSync(path.join(os.tmpdir(), 'orrery-audit-'));
const project = path.basename(root).toLowerCase();
const closed = new AbortController();
let panel: Awaited<ReturnType<typeof createPanel>>;
let client: Client;
let stores: AuditStores;

const exec = (service: string, ...command: string[]) => docker('exec', `${project}-${service}-1`, ...command);
const psql = (service: string, database: string, ...statements: string[]) =>
  exec(
    service,
    'sh',
    '-c',
    'PGPASSWORD=s3cret exec $(ls /usr/lib/postgresql/*/bin/psql | tail -n 1) -h /tmp -p 5544 -U shop -Atq "$@"',
    'psql',
    database,
    ...statements.flatMap((statement) => ['-c', statement]),
  );
const table = (name: string): Place => ({ store: 'primary', name, kind: 'table' });
const storeClients = () => docker('ps', '--quiet', '--filter', `label=${STORE_CLIENT_LABEL}=${project}`);

beforeAll(async () => {
  chmodSync(root, 0o755);
  const [folder, home] = [path.join(root, project), path.join(root, 'home')];
  writeStoreProject(folder, SERVICES);
  shareCache(home);
  panel = await createPanel({ home, host: 'web' });
  client = localClient(panel.handlers);
  await client.call('projects.open', { path: folder });
  await vi.waitFor(() => psql('standby', 'postgres', 'SELECT 1'), PROGRAM_POLL);
  await psql('primary', 'postgres', 'CREATE DATABASE shop', `CREATE TABLE elsewhere AS SELECT '${mark(8)}'::text`);
  await psql('primary', 'shop', SETUP);
  await exec('cache', 'redis-cli', '-a', 'hidden', 'rpush', 'jobs', mark(9));
  stores = openAuditStores(client, PREFIX, closed.signal);
});

afterAll(async () => {
  closed.abort();
  await panel.close();
  client.close();
  rmSync(root, { recursive: true, force: true });
});

test('all stores are found and read once, and their calls are not the project’s traffic', async () => {
  const reading = await stores.read('all');
  expect(reading.stores.toSorted()).toEqual(['cache', 'primary']);
  expect(reading.unread).toEqual([]);
  expect(serialsByName(reading)).toEqual({
    orders: [1, 2, 3],
    'files.blobs': [4, 5],
    [ODD]: [6],
    parts: [7, 7],
    'postgres.public.elsewhere': [8],
    jobs: [9],
  });
  expect(valuesByName(reading)).toEqual({
    orders: 2,
    'orders/units': 5,
    'orders/price': 0.3,
    'files.blobs': 2,
    [ODD]: 1,
    [`${ODD}/n"`]: 7,
    parts: 2,
    'postgres.public.elsewhere': 1,
    jobs: 1,
  });

  // The tap reports in order, so it has reported the reader's calls by the time that this one shows.
  const callers = async () =>
    (await client.call('projects.connections', undefined)).filter(({ to }) => to === 'cache').map(({ from }) => from);
  await expect
    .poll(() => exec('api', 'redis-cli', '-h', 'cache', '-a', 'hidden', 'ping').then(callers))
    .toContain('api');
  expect(await callers()).toEqual(['api']);
});

test('a fault on all connections to a store spares the reader', async () => {
  const link = { kind: 'link', bothWays: false, refusalShare: 1, forMs: WAIT_TIMEOUT_MS } as const;
  for (const from of ['api', OUTSIDE]) await client.call('faults.inject', { ...link, from: [from], to: ['cache'] });
  await expect(exec('api', 'redis-cli', '-h', 'cache', '-a', 'hidden', 'ping')).rejects.toThrow('redis-cli');
  expect(serialsByName(await stores.read('all'))).toMatchObject({ jobs: [9] });
  await client.call('faults.heal', { fault: 'all' });
});

test('a user who may read only some tables gets the others listed, and the server logs only reads', async () => {
  await psql('primary', 'shop', `ALTER USER clerk SET log_statement = 'all'`);
  const reading = await openAuditStores(client, PREFIX, closed.signal, { user: 'clerk', password: 'pw' }).read('all');
  expect(serialsByName(reading)).toEqual({ orders: [1, 2, 3], jobs: [9] });
  const forbidden = [ODD, 'files.blobs', 'parts', 'postgres.public.elsewhere'];
  expect(reading.unread.toSorted((a, b) => String(a.name).localeCompare(String(b.name)))).toEqual(
    forbidden.map((name) => ({ store: 'primary', name, cause: 'the user may not read it' })),
  );

  const { stderr: log } = await promisify(execFile)('docker', ['logs', `${project}-primary-1`]);
  const statements = [...log.matchAll(/\[(\d+)\] LOG: {2}(?:statement|execute \S+): (.*)/g)];
  expect(statements.map(([, , text]) => text)).toContainEqual(expect.stringContaining('FROM "public"."orders"'));
  for (const [[, , first] = [], ...others] of Map.groupBy(statements, ([, session]) => session).values()) {
    expect(first).toMatch(/^SET default_transaction_read_only = on; SET statement_timeout = 20000; /);
    expect(others.filter(([, , text]) => !text?.startsWith('SELECT '))).toEqual([]);
  }
});

test('a later search finds old marks, changed rows, and a transaction that was open during the one before', async () => {
  const marked = async () => serialsByName(await stores.read({ marks: [table('notes')], numbers: [] }))['notes'];
  const insert = (text: string) => `INSERT INTO notes VALUES ('${text}')`;
  await psql('primary', 'shop', 'CREATE TABLE notes (note text)', insert('plain'));
  const untilChanged = `DO $$ BEGIN WHILE EXISTS (SELECT FROM notes WHERE note = 'plain') LOOP PERFORM pg_sleep(0.05); END LOOP; END $$`;
  const slow = psql('primary', 'shop', 'BEGIN', insert(mark(1)), untilChanged, 'COMMIT');
  const waiting = `SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'DO %'`;
  await expect.poll(() => psql('primary', 'shop', waiting)).toBe('1');
  await psql('primary', 'shop', insert(mark(2)));
  expect(await marked()).toEqual([2]);
  await psql('primary', 'shop', `UPDATE notes SET note = '${mark(3)}' WHERE note = 'plain'`);
  await slow;
  expect(await marked()).toEqual([1, 2, 3]);
  await psql('primary', 'shop', 'VACUUM (FULL, FREEZE) notes');
  expect(await marked()).toEqual([1, 2, 3]);
});

test('only short labels of marked rows are read as their states', async () => {
  await psql(
    'primary',
    'shop',
    `CREATE TYPE kind AS ENUM ('new');
    CREATE TABLE tasks (note text, step varchar, status int, sent bool, sent_at timestamptz, kind kind, extra json, password text);
    INSERT INTO tasks VALUES ('${mark(1)}', 'terminé', 2, true, now(), 'new', '{}', 'sesame'),
      ('${mark(2)}', 'ann@example.com', NULL, false, NULL, NULL, NULL, NULL), ('other', 'private', 3, true, NULL, NULL, NULL, NULL)`,
  );
  const { marks } = await stores.read({ marks: [table('tasks')], numbers: [] });
  expect(marks[0]?.states).toEqual([
    {
      state: {
        note: '(data)',
        step: 'terminé',
        status: '2',
        sent: 'true',
        sent_at: '(set)',
        kind: 'new',
        extra: '(data)',
      },
      serials: [1],
    },
    { state: { note: '(data)', step: '(data)', sent: 'false' }, serials: [2] },
  ]);
});

test('the labels of an enum are states, with digits and at any length', async () => {
  const label = 'awaiting_3ds_v2_confirmation_by_the_issuer';
  await psql(
    'primary',
    'shop',
    `CREATE TYPE payment_state AS ENUM ('${label}'); CREATE TABLE payments (note text, status payment_state, code text);
    INSERT INTO payments VALUES ('${mark(1)}', '${label}', '${label}'), ('other', NULL, NULL)`,
  );
  const reading = await stores.read({ marks: [table('payments')], numbers: [{ ...table('payments'), field: STATES }] });
  expect(reading.marks[0]?.states).toEqual([
    { state: { note: '(data)', status: label, code: '(data)' }, serials: [1] },
  ]);
  expect(valuesByName(reading)).toMatchObject({ [`payments/(state ${label})`]: 1, 'payments/(state (null))': 1 });
});

test('large objects are listed as unread', async () => {
  const id = await psql('primary', 'shop', `SELECT lo_from_bytea(0, '${mark(1)}')`);
  const { unread } = await stores.read('all');
  await psql('primary', 'shop', `SELECT lo_unlink(${id})`);
  const cause = 'large objects are not searched';
  expect(unread).toEqual([{ store: 'primary', name: 'pg_catalog.pg_largeobject', cause }]);
});

test('rows are counted by their state, without other text', async () => {
  await psql(
    'primary',
    'shop',
    `CREATE TABLE exports ("jobStatus" text);
    INSERT INTO exports VALUES ('klaar'), ('klaar'), ('bezig'), (NULL), ('ann@example.com'), ('bob@example.com')`,
  );
  expect(valuesByName(await stores.read({ marks: [], numbers: [{ ...table('exports'), field: STATES }] }))).toEqual({
    'exports/(states)': 6,
    'exports/(state klaar)': 2,
    'exports/(state bezig)': 1,
    'exports/(state (null))': 1,
    'exports/(state (data))': 2,
  });
});

test('a wrong password is reported with the remedy, and without the password', async () => {
  const reading = await openAuditStores(client, PREFIX, closed.signal, { password: 'wr0ng' }).read('all');
  expect(reading.stores).toEqual([]);
  const cause = 'it rejected the given login; give a login in ORRERY_STORE_USER and ORRERY_STORE_PASSWORD';
  expect(reading.unread).toContainEqual({ store: 'primary', name: null, cause });
});

test('a store that is down is reported, and is read again once a replica has taken over', async () => {
  const scope = {
    marks: [table(ODD), table('gone')],
    numbers: [
      { ...table('orders'), field: 'units' },
      { ...table('gone'), field: null },
    ],
  };
  const before = await stores.read(scope);
  expect([serialsByName(before), valuesByName(before)]).toEqual([
    { [ODD]: [6], gone: [] },
    { 'orders/units': 5, gone: 0 },
  ]);
  await expect.poll(() => psql('standby', 'shop', 'SELECT count(*) FROM orders')).toBe('2');
  await docker('kill', `${project}-primary-1`);
  await expect
    .poll(async () => (await stores.read(scope)).unread)
    .toEqual([{ store: 'primary', name: null, cause: 'it is not running' }]);
  await psql('standby', 'shop', 'SELECT pg_promote()');
  expect(await stores.read(scope)).toEqual(before);
});

test('a store is read at its new address, and closing removes the store clients', async () => {
  const address = () =>
    docker('inspect', '--format', '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}', `${project}-cache-1`);
  const former = await address();
  await client.call('faults.inject', { kind: 'restart', nodes: ['cache'], newAddress: true });
  await expect.poll(async () => [former, ''].includes(await address())).toBe(false);
  await expect.poll(() => exec('cache', 'redis-cli', '-a', 'hidden', 'set', 'note', mark(10))).toBe('OK');
  const reading = await stores.read({ marks: [{ store: 'cache', name: 'note', kind: 'keys' }], numbers: [] });
  expect(serialsByName(reading)).toEqual({ note: [10] });

  // The panel has one more client, which polls the replicas' roles.
  const running = (await storeClients()).split('\n').length;
  closed.abort();
  await expect
    .poll(async () => (await storeClients()).split('\n').filter(Boolean).length, PROGRAM_POLL)
    .toBe(running - 3);
  await expect(stores.read('all')).rejects.toThrow('aborted');
});
