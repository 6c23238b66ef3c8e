/**
 * @module-tag postgres
 */
import { execFile, execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { promisify } from 'node:util';
import pg from 'pg';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { TestPostgres } from '#containers/cluster/mirror/postgres.testing.ts';
import {
  expectExactRestores,
  expectFailingWrites,
  expectTrackedAddition,
  summaryOf,
  track,
  type Draw,
} from './tracker.testing.ts';

const SCHEMA = `
  CREATE SCHEMA billing;
  CREATE TABLE users (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text UNIQUE DEFERRABLE INITIALLY DEFERRED,
    size int GENERATED ALWAYS AS (length(name)) STORED, boss int REFERENCES users ON DELETE SET NULL);
  CREATE TABLE billing.orders (id bigserial PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, price numeric(30, 2),
    ratio float8, at timestamptz, details json, tags text[], file bytea, paid bool);
  CREATE TABLE "a.""log" (t text, count int, image point);
  CREATE TABLE events (n int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE) PARTITION BY RANGE (n);
  CREATE TABLE events_low PARTITION OF events FOR VALUES FROM (0) TO (10);
  CREATE TABLE events_high PARTITION OF events DEFAULT;
  CREATE SEQUENCE tickets CACHE 20;
  CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO public."a.""log" VALUES (TG_OP, 1); RETURN NULL; END $$;
  CREATE TRIGGER note AFTER INSERT OR DELETE ON billing.orders FOR EACH ROW EXECUTE FUNCTION note();
  CREATE TRIGGER note AFTER DELETE ON users FOR EACH ROW EXECUTE FUNCTION note();
  ALTER TABLE users ENABLE ALWAYS TRIGGER note;
  INSERT INTO users (name) VALUES ('ann'), ('bob');`;

let postgres: TestPostgres;
let databases = 0;

beforeAll(async () => {
  postgres = await TestPostgres.create();
  await postgres.start();
  await promisify(execFile)('psql', [postgres.url, '-c', 'CREATE USER app; CREATE USER clerk']);
});
afterAll(() => postgres.remove());

async function connect(database: string, user = 'app') {
  const client = new pg.Client({ host: '127.0.0.1', port: postgres.port, user, database });
  await client.on('error', () => undefined).connect();
  onTestFinished(() => client.end());
  return client;
}

async function createDatabase(): Promise<string> {
  const database = `shop${(databases += 1)}`;
  const psql = (text: string) => promisify(execFile)('psql', [postgres.url, '-c', text]);
  await psql(`CREATE DATABASE ${database} OWNER app`);
  onTestFinished(() => psql(`DROP DATABASE ${database} WITH (FORCE)`).then(() => undefined));
  return database;
}

async function setUp(users = ['orrery']) {
  const database = await createDatabase();
  const app = await connect(database);
  await app.query(`${SCHEMA} SET TimeZone = 'Asia/Kolkata'; SET DateStyle = German; SET extra_float_digits = -5`);
  const store = { system: 'postgres', port: postgres.port } as const;
  const logins = users.map((user) => ({ user, database }));
  const dump = async () => {
    const url = postgres.url.replace(/postgres$/, database);
    const { stdout } = await promisify(execFile)('pg_dump', [url, '--data-only', '--inserts', '-N', 'orrery_tracking']);
    return stdout
      .split('\n')
      .filter((line) => /^(INSERT|SELECT)/.test(line))
      .toSorted();
  };
  return { database, app, dump, tracked: await track(store, logins, database) };
}

function randomStatement(draw: Draw): string {
  const user = `(SELECT id FROM users ORDER BY id OFFSET ${draw(3)} LIMIT 1)`;
  const statements = [
    `INSERT INTO users (name, boss) VALUES ('u${draw(1e6)} "\\,()''', ${user})`,
    `INSERT INTO users (name) VALUES ('t' || nextval('tickets') || '-${draw(1e6)}')`,
    `UPDATE users u SET name = (SELECT name FROM users o WHERE o.id = (SELECT min(id) + max(id) FROM users) - u.id) WHERE id IN (SELECT min(id) FROM users UNION SELECT max(id) FROM users)`,
    `DELETE FROM users WHERE id = ${user}`,
    `INSERT INTO billing.orders VALUES (DEFAULT, ${user}, ${draw(999)}.5, 1 / 3.0, now(), '{"b": 1,  "a": null}', '[2:3]={"",NULL}', '\\x00ff', true)`,
    `UPDATE billing.orders SET ratio = ratio / 7, details = 'null' WHERE id % 2 = ${draw(2)}`,
    `INSERT INTO events VALUES (${draw(20)}, ${user}) ON CONFLICT (n) DO UPDATE SET user_id = NULL`,
    `UPDATE events SET n = n + 20 WHERE n = (SELECT min(n) FROM events) AND n + 20 NOT IN (SELECT n FROM events)`,
    `INSERT INTO "a.""log" VALUES ('', ${draw(2)}, '(1,2)'), ('', 0, '(1,2)')`,
    `DELETE FROM "a.""log" WHERE ctid = (SELECT min(ctid) FROM "a.""log")`,
    `BEGIN; INSERT INTO users (name) VALUES ('gone'); ROLLBACK`,
    [`TRUNCATE events, "a.""log"`, 'TRUNCATE users RESTART IDENTITY CASCADE', 'VACUUM FULL "a.""log"'][draw(3)],
  ];
  return statements[draw(statements.length)] ?? '';
}

test.for(['orrery', 'app'])('as %s, every restored state has the dump of the saved one', async (user) => {
  const { app, tracked, dump } = await setUp([user]);
  await expectExactRestores(tracked, { write: (draw) => app.query(randomStatement(draw)), dump, rounds: 20 });
  await expect(app.query('INSERT INTO events VALUES (999, 999)')).rejects.toThrow('foreign key');
});

test('changes are net, committed, typed, and named by their table', async () => {
  const { app, tracked, database } = await setUp();
  await app.query(`INSERT INTO events VALUES (1, 1), (2, 2)`);
  await tracked.save();
  await app.query(`
    INSERT INTO billing.orders VALUES (9007199254740993, 1, 1.50, 0.1, '2030-01-02 03:04:05Z', '{"a": "\\\\"}', '{x}', '\\x00ff', true);
    UPDATE users SET name = 'x'; UPDATE users SET name = CASE id WHEN 1 THEN 'ann' ELSE '' END;
    UPDATE events SET user_id = NULL WHERE n = 1; DELETE FROM events WHERE n = 2`);
  await (await connect(database)).query(`BEGIN; INSERT INTO users (name) VALUES ('uncommitted')`);
  const changes = await tracked.changes();
  expect(changes.find(({ table }) => table === 'billing.orders')).toEqual({
    store: 'db',
    table: 'billing.orders',
    key: ['id'],
    before: null,
    after: {
      id: '9007199254740993',
      user_id: 1,
      price: 1.5,
      ratio: 0.1,
      at: '2030-01-02 03:04:05+00',
      details: '{"a": "\\\\"}',
      tags: '{x}',
      file: '0x00ff',
      paid: true,
    },
  });
  expect(summaryOf(changes.filter(({ table }) => table !== 'billing.orders'))).toEqual([
    '"a.""log": ∅ → INSERT,1,',
    'events: 1,1 → 1,',
    'events: 2,2 → ∅',
    'users: 2,bob,3, → 2,,0,',
  ]);
});

test('a change names the columns that a sequence fills beside the key', async () => {
  const { app, tracked } = await setUp();
  await app.query(`CREATE TABLE cards (name text PRIMARY KEY, number serial, copies int DEFAULT 1,
    ticket int DEFAULT nextval('tickets'), rank int GENERATED BY DEFAULT AS IDENTITY)`);
  await tracked.save();
  await app.query(`INSERT INTO cards VALUES ('ada')`);
  const [change] = await tracked.changes();
  expect(change?.serials?.toSorted()).toEqual(['number', 'rank', 'ticket']);
});

test('the application sees the same counts, ids and permissions, and no new conflict', async () => {
  const { app, tracked, database } = await setUp(['clerk', 'orrery']);
  await app.query('GRANT INSERT ON users TO clerk');
  const [state, clerk] = [await tracked.save(), await connect(database, 'clerk')];
  for (const round of [1, 2]) {
    for (const client of [clerk, app]) await client.query('BEGIN ISOLATION LEVEL SERIALIZABLE');
    expect((await clerk.query(`INSERT INTO users (name) VALUES ('c'), ('d')`)).rowCount).toBe(2);
    expect((await app.query(`INSERT INTO users (name) VALUES ('e') RETURNING id`)).rows, `round ${round}`).toEqual([
      { id: 5 },
    ]);
    expect((await app.query('SELECT lastval()::int')).rows).toEqual([{ lastval: 5 }]);
    for (const client of [clerk, app]) await client.query('COMMIT');
    await tracked.restore(state);
  }
});

test('during a pause, two statements both pass their check before either commits', async () => {
  const { app, tracked, database } = await setUp();
  const clients = [await connect(database), await connect(database)];
  await tracked.pause(600_000);
  const insert = 'INSERT INTO billing.orders (user_id) SELECT 1 WHERE NOT EXISTS (SELECT FROM billing.orders)';
  const results = Promise.all(clients.map((client) => client.query(insert)));
  const waiting = `SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'`;
  await expect.poll(async () => (await app.query(waiting)).rowCount).toBe(2);
  await tracked.pause(0);
  expect((await results).map(({ rowCount }) => rowCount)).toEqual([1, 1]);
});

test('the tables are listed with their foreign keys', async () => {
  const { tracked } = await setUp();
  expect(tracked.tables).toContainEqual({ store: 'db', table: 'billing.orders', references: { user_id: 'users' } });
});

test('a number that Orrery has lowered is restored', async () => {
  const { app, tracked } = await setUp();
  await app.query(
    `CREATE TABLE coupons (code varchar(9) PRIMARY KEY, uses int); INSERT INTO coupons VALUES ('a', 7), ('it''s', 100)`,
  );
  await expectTrackedAddition(tracked);
});

test('ids are skipped until the next restore, except those that could run out', async () => {
  const { app, tracked } = await setUp();
  await app.query('CREATE SEQUENCE wide; CREATE SEQUENCE narrow AS smallint');
  const next = async () =>
    (await app.query(`SELECT nextval('wide')::int AS wide, nextval('narrow')::int AS narrow`)).rows;
  const state = await tracked.save();
  await tracked.skipIds(50_000);
  expect(await next()).toEqual([{ wide: 50_002, narrow: 1 }]);
  await tracked.restore(state);
  expect(await next()).toEqual([{ wide: 1, narrow: 1 }]);
});

test('a restore puts rows back in the order of their key, and reserves no range of ids twice', async () => {
  const { app, tracked } = await setUp();
  await app.query('CREATE SEQUENCE ranges INCREMENT 50; INSERT INTO billing.orders VALUES (9), (10)');
  const state = await tracked.save();
  await app.query(`SELECT nextval('ranges'); DELETE FROM billing.orders`);
  await tracked.restore(state);
  expect((await app.query('SELECT id FROM billing.orders')).rows).toEqual([{ id: '9' }, { id: '10' }]);
  expect((await app.query(`SELECT nextval('ranges')`)).rows).toEqual([{ nextval: '51' }]);
});

test('when a number is lowered, a trigger finds the tables of its schema', async () => {
  const { app, tracked } = await setUp();
  await app.query(`SET search_path = billing; CREATE TABLE prices (n int); INSERT INTO orders (price) VALUES (9);
    CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO prices VALUES (NEW.price); RETURN NULL; END';
    CREATE TRIGGER keep AFTER UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION keep()`);
  await tracked.add('db', { table: 'billing.orders', key: { id: 1 }, amounts: { price: -2 } });
  expect((await app.query('TABLE prices')).rows).toEqual([{ n: 7 }]);
});

test('writes fail until that is ended, or its time is over', async () => {
  const { app, tracked } = await setUp();
  await app.query('CREATE TABLE tallies (n int)');
  await expectFailingWrites(tracked, () => app.query('INSERT INTO tallies VALUES (1)'), '40P01');
});

test('a wait for a lock is told from an open transaction', async () => {
  const { app, tracked, database } = await setUp();
  await app.query('BEGIN; SELECT FROM users FOR UPDATE');
  expect(await tracked.hasLockWait()).toBe(false);
  const waiter = await connect(database);
  const [port = 0] = (await waiter.query<{ port: number }>('SELECT inet_client_port() AS port')).rows.map(
    (row) => row.port,
  );
  const waiting = waiter.query('SELECT FROM users FOR UPDATE');
  await expect.poll(() => tracked.hasLockWait()).toBe(true);
  expect([await tracked.hasLockWait([port]), await tracked.hasLockWait([port + 1])]).toEqual([true, false]);
  await Promise.all([app.query('COMMIT'), waiting]);
});

test('a wait from before the restore is not the experiment’s', async () => {
  const { app, tracked, database } = await setUp();
  const state = await tracked.save();
  await app.query('SELECT pg_advisory_lock(1)');
  const standby = (await connect(database)).query('SELECT pg_advisory_lock(1)');
  await expect.poll(() => tracked.hasLockWait()).toBe(true);
  await tracked.restore(state);
  expect(await tracked.hasLockWait()).toBe(false);
  await Promise.all([app.query('SELECT pg_advisory_unlock(1)'), standby]);
});

test('without an administrator, each database is tracked with the login that may open it', async () => {
  const [shop, ledger] = [await createDatabase(), await createDatabase()];
  const handOver = `ALTER DATABASE ${ledger} OWNER TO clerk; REVOKE CONNECT ON DATABASE ${shop}, ${ledger} FROM PUBLIC`;
  await promisify(execFile)('psql', [postgres.url, '-c', handOver]);
  const logins = [
    { user: 'app', database: shop },
    { user: 'clerk', database: ledger },
  ];
  const clients = await Promise.all(logins.map(({ user, database }) => connect(database, user)));
  for (const client of clients) await client.query('CREATE TABLE entries (n int PRIMARY KEY)');
  const tracked = await track({ system: 'postgres', port: postgres.port }, logins, shop);
  const state = await tracked.save();
  for (const client of clients) await client.query('INSERT INTO entries VALUES (1)');
  expect(summaryOf(await tracked.changes())).toEqual(['entries: ∅ → 1', `${ledger}.public.entries: ∅ → 1`]);
  await tracked.restore(state);
  for (const client of clients) expect((await client.query('SELECT FROM entries')).rowCount).toBe(0);
});

const RESET =
  'ALTER TABLE users DISABLE TRIGGER USER; DELETE FROM users WHERE id = 2; ALTER TABLE users ENABLE TRIGGER USER';

test('a reset that disables the triggers is tracked all the same', async () => {
  const { app, tracked } = await setUp();
  const state = await tracked.save();
  await app.query(RESET);
  await tracked.restore(state);
  expect((await app.query('TABLE users')).rowCount).toBe(2);
});

test('without a superuser, the states from before such a reset are lost', async () => {
  const { app, tracked } = await setUp(['app']);
  const state = await tracked.save();
  await app.query(RESET);
  await expect(tracked.restore(state)).rejects.toThrow('altered since: users');
});

test('lists the functions that write', async () => {
  const database = await createDatabase();
  await (
    await connect(database)
  ).query(`CREATE TABLE stock (n int);
    CREATE FUNCTION take() RETURNS int LANGUAGE sql AS 'UPDATE stock SET n = n - 1 RETURNING n';
    CREATE FUNCTION level() RETURNS int LANGUAGE sql AS 'SELECT n AS updated FROM stock'`);
  const tracked = await track({ system: 'postgres', port: postgres.port }, [{ user: 'app', database }], database);
  expect(tracked.writingFunctions).toEqual(['take']);
});

test('a user who does not own the tables is refused', async () => {
  await expect(setUp(['clerk'])).rejects.toThrow("give an administrator's login");
});

test('later tables and databases are tracked, and a dropped or altered table is named', async () => {
  const { app, tracked } = await setUp();
  const first = await tracked.save();
  const other = await createDatabase();
  const late = 'CREATE TABLE late (n serial PRIMARY KEY); INSERT INTO late DEFAULT VALUES';
  for (const client of [app, await connect(other)]) await client.query(late);
  expect(summaryOf(await tracked.changes())).toEqual(['late: ∅ → 1', `${other}.public.late: ∅ → 1`]);
  const second = await tracked.save();
  await tracked.restore(first);
  expect((await app.query('INSERT INTO late DEFAULT VALUES; TABLE late')) as unknown).toMatchObject([
    {},
    { rows: [{ n: 1 }] },
  ]);
  await app.query('DROP TABLE late; ALTER TABLE events DROP user_id; DELETE FROM users');
  await expect(tracked.restore(second)).rejects.toThrow('dropped or altered since: events, late');
  expect((await app.query('TABLE users')).rowCount).toBe(2);
});

test('an open transaction fails a restore, which works after it and after a crash', async () => {
  const { app, tracked, dump } = await setUp();
  const [state, content] = [await tracked.save(), await dump()];
  await app.query(`BEGIN; DELETE FROM users`);
  await expect(tracked.restore(state)).rejects.toThrow('a transaction or lock of the application was open');
  await app.query('COMMIT');
  await postgres.stop('crash');
  await postgres.start();
  await tracked.restore(state);
  expect(await dump()).toEqual(content);
});

test('a restore keeps the transactions of a background writer whole', async () => {
  const { app, tracked, dump, database } = await setUp();
  await app.query('INSERT INTO events VALUES (100, 1)');
  const [state, content, observer] = [await tracked.save(), await dump(), await connect(database)];
  const stop = new AbortController();
  const writing = (async () => {
    while (!stop.signal.aborted) await app.query(`UPDATE events SET n = n + 1; INSERT INTO users DEFAULT VALUES`);
  })();
  for (let round = 0; round < 10; round += 1) {
    await tracked.restore(state);
    const { rows } = await observer.query('SELECT n - (SELECT count(*)::int FROM users) AS gap FROM events');
    expect(rows).toEqual([{ gap: 98 }]);
  }
  stop.abort();
  await writing;
  await tracked.restore(state);
  expect(await dump()).toEqual(content);
});

test('tables from single-user mode, which have low object ids, are tracked', async () => {
  const { rows } = await (
    await connect('postgres', 'orrery')
  ).query(`SELECT setting FROM pg_config WHERE name = 'BINDIR'`);
  const fresh = await TestPostgres.create();
  onTestFinished(() => fresh.remove());
  const { uid, gid } = statSync(fresh.folder);
  const input = 'CREATE TABLE orders (n int)';
  execFileSync(`${rows[0].setting}/postgres`, ['--single', '-F', '-D', 'data', 'postgres'], {
    cwd: fresh.folder,
    uid,
    gid,
    input,
  });
  await fresh.start();
  const tracked = await track({ system: 'postgres', port: fresh.port }, [{ user: 'orrery' }], 'postgres');
  await promisify(execFile)('psql', [fresh.url, '-c', 'INSERT INTO orders VALUES (1)']);
  expect(summaryOf(await tracked.changes())).toEqual(['orders: ∅ → 1']);
});
