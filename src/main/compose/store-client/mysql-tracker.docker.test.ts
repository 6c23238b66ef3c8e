/**
 * @module-tag real-apps
 * @module-tag mysql
 */
import { createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import type { Login } from '#protocol/store-client.ts';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import { docker } from '../tap/tapped-project.testing.ts';
import { startServer, type TestServer } from './test-server.testing.ts';
import {
  expectExactRestores,
  expectFailingWrites,
  expectTrackedAddition,
  summaryOf,
  track,
  type Draw,
} from './tracker.testing.ts';

const NO_SYNC = '--innodb-flush-log-at-trx-commit=2 --sync-binlog=0';
const SERVERS: Record<string, () => Promise<TestServer>> = {
  MySQL: () =>
    startServer((folder, port) =>
      ['--initialize-insecure', '--mysqlx=OFF'].map(
        (flag) =>
          `/opt/orrery-tests/mysql/bin/mysqld --no-defaults --user=root --datadir=${folder} --socket=${folder}/socket --bind-address=127.0.0.1 --port=${port} ${NO_SYNC} ${flag}`,
      ),
    ),
  async MariaDB() {
    const port = await freePort();
    const server = `mariadbd --user=mysql --bind-address=0.0.0.0 --skip-name-resolve --socket=/tmp/socket --pid-file=/tmp/pid ${NO_SYNC}`;
    const container = await docker(
      'run',
      '--detach',
      '--publish',
      `127.0.0.1:${port}:3306`,
      'debian-real-apps:test',
      ...server.split(' '),
    );
    const sql = (text: string) =>
      vi.waitFor(() => docker('exec', container, 'mariadb', '-S', '/tmp/socket', '-e', text), PROGRAM_POLL);
    await sql(`CREATE USER root@'%'; GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION`);
    return {
      port,
      async crashAndRestart() {
        await docker('restart', '--signal', 'KILL', container);
        await sql('SELECT 1');
      },
      remove: () => docker('rm', '--force', '--volumes', container).then(() => undefined),
    };
  },
};

const SCHEMA = `
  CREATE TABLE users (id int AUTO_INCREMENT PRIMARY KEY, name varchar(40) CHARACTER SET latin1 UNIQUE, size int AS (length(name)) STORED,
    boss int, FOREIGN KEY (boss) REFERENCES users (id) ON DELETE SET NULL);
  CREATE TABLE orders (id bigint AUTO_INCREMENT PRIMARY KEY, user_id int, price decimal(30, 2), ratio float, at timestamp(3) NULL, details json,
    file blob, flags bit(9), kind enum('a', 'b'), place point, FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE ON UPDATE CASCADE);
  CREATE TABLE items (order_id bigint, at timestamp DEFAULT '2030-01-01', PRIMARY KEY (order_id, at),
    FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE ON UPDATE CASCADE);
  CREATE TABLE \`a.\`\`log\` (note text, n int);
  CREATE TABLE parts (n int, note varchar(9), KEY (n)) PARTITION BY HASH (n) PARTITIONS 2;
  CREATE TABLE search (id int AUTO_INCREMENT PRIMARY KEY) ENGINE = MyISAM;
  INSERT INTO users (name) VALUES ('ann'), ('bob');`;
const TRIGGER = `CREATE TRIGGER note AFTER INSERT ON orders FOR EACH ROW BEGIN INSERT INTO \`a.\`\`log\` VALUES ('it''s \\\\', 1); END`;
const TABLES = ['users', 'orders', 'items', '`a.``log`', 'parts', 'search'];

function randomStatement(draw: Draw): string {
  const pick = (table: string) => `(SELECT id FROM (SELECT id FROM ${table} ORDER BY id LIMIT 1 OFFSET ${draw(2)}) t)`;
  const order = `INSERT INTO orders VALUES (NULL, ${pick('users')}, ${draw(99)}.5, 1 / 3, now(3), '{"a": "😀"}', 0x00ff, 257, 'b', POINT(1, 2))`;
  const statements = [
    `INSERT INTO users (name, boss) VALUES ('é${draw(1e6)} ''\\\\', ${pick('users')})`,
    `UPDATE users SET name = upper(name) ORDER BY id LIMIT 1`,
    `DELETE FROM users ORDER BY id LIMIT 1`,
    `REPLACE INTO users (id, name, boss) SELECT id, name, NULL FROM users ORDER BY id LIMIT 1`,
    `UPDATE orders SET id = id + 1 ORDER BY id DESC LIMIT 1`,
    `${order}; INSERT INTO items VALUES (LAST_INSERT_ID(), now())`,
    `${order}; INSERT INTO items (order_id) VALUES (LAST_INSERT_ID())`,
    `UPDATE orders SET ratio = ratio / 7, details = 'null' WHERE id % 2 = ${draw(2)}`,
    `INSERT INTO parts VALUES (${draw(3)}, NULL), (NULL, ''), (1, 'x')`,
    `DELETE FROM parts LIMIT 1; DELETE FROM \`a.\`\`log\` LIMIT 1`,
    `INSERT INTO search VALUES (); BEGIN; INSERT INTO users (name) VALUES ('gone'); ROLLBACK`,
    ['TRUNCATE items', 'TRUNCATE `a.``log`; TRUNCATE search', 'ALTER TABLE parts TRUNCATE PARTITION p1'][draw(3)],
  ];
  return statements[draw(statements.length)] ?? '';
}

describe.for(Object.entries(SERVERS))('%s', ([product, start]) => {
  let server: TestServer;
  beforeAll(async () => {
    server = await start();
  });
  afterAll(() => server.remove());

  async function connect(user = 'app') {
    const connection = await createConnection({
      host: '127.0.0.1',
      port: server.port,
      user,
      allowPublicKeyRetrieval: true,
      multipleStatements: true,
      dateStrings: true,
    });
    onTestFinished(() => connection.destroy());
    connection.on('error', () => undefined);
    if (user === 'app') await connection.query(`USE shop; SET time_zone = '+05:30'`);
    return async (sql: string) => (await connection.query(sql))[0];
  }

  async function setUp(logins: Login[] = [{ user: 'app' }, {}]) {
    const root = await connect('root');
    await root(
      `DROP DATABASE IF EXISTS shop; DROP DATABASE IF EXISTS orrery_tracking; CREATE DATABASE shop; CREATE USER IF NOT EXISTS app; GRANT ALL ON shop.* TO app`,
    );
    const app = await connect();
    await app(SCHEMA);
    // With a binary log, only an administrator creates triggers.
    if (product === 'MariaDB') await app(TRIGGER);
    else if (logins.length > 1) await root(`USE shop; ${TRIGGER}`);
    const store = { system: 'mysql', port: server.port } as const;
    return { app, store, tracked: await track(store, logins, 'shop') };
  }

  async function dump(sql: (text: string) => Promise<unknown>) {
    const read = async (table: string) => [
      ((await sql(`SELECT *${table === 'orders' ? ', ratio * 1e9' : ''} FROM ${table}`)) as object[])
        .map((row) => JSON.stringify(row))
        .toSorted(),
      await sql(`SHOW CREATE TABLE ${table}`),
    ];
    return Promise.all(TABLES.map(read));
  }

  test('the tables are listed with their foreign keys', async () => {
    const { tracked } = await setUp();
    expect(tracked.tables).toContainEqual({ store: 'db', table: 'orders', references: { user_id: 'users' } });
  });

  test('without an administrator, each database is tracked once, with a login that may open it', async () => {
    await setUp([{ user: 'app' }]);
    const root = await connect('root');
    onTestFinished(() => root('DROP DATABASE ledger; DROP USER clerk').then(() => undefined));
    await root(`CREATE DATABASE ledger; CREATE TABLE ledger.entries (n int PRIMARY KEY); CREATE USER clerk;
      GRANT ALL ON ledger.* TO clerk; GRANT ALL ON shop.* TO clerk;
      CREATE FUNCTION ledger.book() RETURNS int DETERMINISTIC BEGIN INSERT INTO ledger.entries VALUES (1); RETURN 1; END`);
    const tracked = await track({ system: 'mysql', port: server.port }, [{ user: 'app' }, { user: 'clerk' }], 'shop');
    expect(tracked.writingFunctions).toEqual(['book']);
    const state = await tracked.save();
    await root('SELECT ledger.book(); INSERT INTO shop.search VALUES ()');
    expect(summaryOf(await tracked.changes())).toEqual(['ledger.entries: ∅ → 1', 'search: ∅ → 1']);
    await tracked.restore(state);
    expect(await root('SELECT n FROM ledger.entries UNION SELECT id FROM shop.search')).toEqual([]);
  });

  test('a boolean is read as one, and another small number is not', async () => {
    const { app, tracked } = await setUp();
    await app('CREATE TABLE flags (n tinyint PRIMARY KEY, paid boolean, sent bit(1))');
    await tracked.save();
    await app('INSERT INTO flags VALUES (1, 1, 0)');
    expect((await tracked.changes()).map(({ after }) => after)).toEqual([{ n: 1, paid: true, sent: false }]);
  });

  test('a trigger that a restore has skipped still fires in each later session, without a binary log', async () => {
    const { app, tracked } = await setUp();
    await app('CREATE TABLE tallies (n int PRIMARY KEY); INSERT INTO tallies VALUES (1)');
    const state = await tracked.save();
    await app('INSERT INTO tallies VALUES (2)');
    // Every 16th session shares the tracker's table cache.
    for (let sessions = 0; sessions < 20; sessions += 1) {
      await tracked.restore(state);
      await (
        await connect('root')
      )('SET sql_log_bin = 0; DELETE FROM shop.tallies WHERE n = 1');
      expect(await tracked.changes()).toHaveLength(1);
    }
  });

  test('a number that Orrery has lowered is restored', async () => {
    const { app, tracked } = await setUp();
    await app(
      `CREATE TABLE coupons (code varchar(9) PRIMARY KEY, uses int); INSERT INTO coupons VALUES ('a', 7), ('it''s', 100)`,
    );
    await expectTrackedAddition(tracked);
    await app(`DROP TABLE coupons; CREATE TABLE coupons (id binary(16) PRIMARY KEY, uses int);
      INSERT INTO coupons VALUES (0x01, 7), (0xff, 100)`);
    await expectTrackedAddition(tracked);
  });

  test.for(['', 'BEGIN; SELECT * FROM ids'])(
    'a spared table reports its LAST_INSERT_ID(…), after "%s"',
    async (use) => {
      const { app, tracked } = await setUp();
      await app('CREATE TABLE ids (n int PRIMARY KEY, value int); INSERT INTO ids VALUES (1, 1000)');
      const draw = () => app('UPDATE ids SET value = LAST_INSERT_ID(value + 1)');
      const state = await tracked.save();
      if (use) await app(use);
      await tracked.spare('db', 'ids');
      await app('COMMIT');
      if (use) await tracked.restore(state);
      expect(await draw()).toMatchObject({ insertId: 1001 });
      expect((await tracked.changes()).map(({ after }) => after)).toEqual([{ n: 1, value: 1001 }]);
      await tracked.restore(state);
      expect(await draw()).toMatchObject({ insertId: 1001 });
    },
  );

  test('a write under LOCK TABLES is tracked, as is SET NULL in a table without a key', async () => {
    const { app, tracked } = await setUp();
    await app(`CREATE TABLE visits (user_id int, n int, FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE SET NULL);
      INSERT INTO visits VALUES (2, 7)`);
    await tracked.save();
    await app(`LOCK TABLES parts WRITE, users WRITE; INSERT INTO parts VALUES (1, 'x');
      DELETE FROM users WHERE id = 2; UNLOCK TABLES`);
    expect(summaryOf(await tracked.changes())).toEqual([
      'parts: ∅ → 1,x',
      'users: 2,bob,3, → ∅',
      'visits: 2,7 → ∅',
      'visits: ∅ → ,7',
    ]);
  });

  test('a range of ids that Hibernate reserves is no change, and stays reserved', async () => {
    const { app, tracked } = await setUp();
    const [create, reserve, read] =
      product === 'MariaDB'
        ? ['CREATE SEQUENCE ids INCREMENT 50 NOCACHE', 'DO NEXTVAL(ids)', 'SELECT NEXTVAL(ids) AS next_val']
        : [
            'CREATE TABLE ids (next_val bigint); INSERT INTO ids VALUES (1)',
            'UPDATE ids SET next_val = 51',
            'TABLE ids',
          ];
    await app(create);
    const state = await tracked.save();
    await app(reserve);
    expect(await tracked.changes()).toEqual([]);
    await tracked.restore(state);
    expect(await app(read)).toEqual([{ next_val: 51 }]);
  });

  test('without any privilege, a wait for a row or a named lock is told from an open transaction', async () => {
    const [{ app, tracked }, other] = [await setUp([{ user: 'app' }]), await connect()];
    for (const [take, release] of [
      ['BEGIN; SELECT * FROM users FOR UPDATE', 'COMMIT'],
      [`SELECT GET_LOCK('a', 600)`, `SELECT RELEASE_LOCK('a')`],
    ] as const) {
      await app(take);
      await expect.poll(() => tracked.hasLockWait()).toBe(false);
      const waiting = other(`${take}; ${release}`);
      await expect.poll(() => tracked.hasLockWait()).toBe(true);
      await Promise.all([app(release), waiting]);
    }
  });

  test('writes fail until that is ended, or its time is over', async () => {
    const { app, tracked } = await setUp();
    await app('CREATE TABLE tallies (n int)');
    await expectFailingWrites(tracked, () => app('INSERT INTO tallies VALUES (1)'), 'ER_LOCK_WAIT_TIMEOUT');
  });

  test.for([[{ user: 'app' }, {}], [{ user: 'app' }]])(
    'with the logins %j %j, every restored state equals the saved one',
    async (logins) => {
      const { app, tracked } = await setUp(logins);
      await expectExactRestores(tracked, {
        write: (draw) => app(randomStatement(draw)),
        dump: () => dump(app),
        rounds: 25,
      });
    },
  );

  test('changes are net, committed and typed, with those of cascades and triggers', async () => {
    const { app, tracked } = await setUp();
    await app('INSERT INTO orders (user_id) VALUES (2); INSERT INTO items (order_id) VALUES (1)');
    await (
      await connect()
    )(`BEGIN; INSERT INTO parts VALUES (1, 'open')`);
    await tracked.save();
    await app(`UPDATE users SET name = 'x' WHERE id = 1; UPDATE users SET name = 'ann' WHERE id = 1; DELETE FROM users WHERE id = 2; INSERT INTO users (id, name) VALUES (2, 'bob');
      INSERT INTO orders VALUES (9007199254740993, 1, 1.50, 0.5, '2030-01-02 05:30:00', '[]', 0x00ff, 257, 'b', NULL)`);
    const changes = await tracked.changes();
    expect(changes).toContainEqual({
      store: 'db',
      table: 'orders',
      key: ['id'],
      before: null,
      after: {
        id: '9007199254740993',
        user_id: 1,
        price: 1.5,
        ratio: 0.5,
        at: '2030-01-02 00:00:00.000',
        details: '[]',
        file: '0x00ff',
        flags: 257,
        kind: 'b',
        place: null,
      },
    });
    expect(summaryOf(changes.filter(({ table, after }) => table !== 'orders' || after === null))).toEqual([
      `"a.\`log": ∅ → it's \\,1`,
      'items: 1,2029-12-31 18:30:00 → ∅',
      'orders: 1,2,,,,,,,, → ∅',
    ]);
  });

  test('the application sees the same counts and ids, and no new conflict', async () => {
    const { app, tracked } = await setUp();
    const [state, other] = [await tracked.save(), await connect()];
    for (const round of [1, 2]) {
      for (const sql of [app, other]) await sql('SET innodb_lock_wait_timeout = 1; BEGIN');
      expect(await app(`INSERT INTO users (name) VALUES ('c'), ('d')`), `round ${round}`).toMatchObject({
        affectedRows: 2,
        insertId: 3,
        warningStatus: 0,
      });
      expect(await other(`INSERT INTO parts SELECT 1, 'x'`)).toMatchObject({ affectedRows: 1, insertId: 0 });
      expect(await other(`UPDATE users SET boss = NULL WHERE id = 1`)).toMatchObject({ changedRows: 0 });
      expect(await app('SELECT LAST_INSERT_ID() AS id')).toEqual([{ id: 3 }]);
      for (const sql of [app, other]) await sql('COMMIT');
      await tracked.restore(state);
    }
  });

  test('later tables and sequences are tracked, and an altered table is named', async () => {
    const { app, tracked } = await setUp();
    const first = await tracked.save();
    await app('CREATE TABLE late (n serial); INSERT INTO late VALUES ()');
    expect(summaryOf(await tracked.changes())).toEqual(['late: ∅ → 1']);
    await tracked.restore(first);
    expect(await app('INSERT INTO late VALUES ()')).toMatchObject({ insertId: 1 });
    if (product === 'MariaDB') {
      await app('CREATE SEQUENCE tickets; SELECT NEXTVAL(tickets)');
      const second = await tracked.save();
      const next = await app('SELECT NEXTVAL(tickets)');
      await tracked.restore(second);
      expect(await app('SELECT NEXTVAL(tickets)')).toEqual(next);
    }
    await app('ALTER TABLE parts ADD extra int; DELETE FROM users');
    await expect(tracked.restore(first)).rejects.toThrow('dropped or altered since: parts');
    expect(await app('SELECT id FROM users')).toHaveLength(2);
  });

  test('an open transaction fails a restore, which works after it and after a crash', async () => {
    const { app, tracked } = await setUp();
    const [state, content] = [await tracked.save(), await dump(app)];
    await app('BEGIN; DELETE FROM users');
    await expect(tracked.restore(state)).rejects.toThrow('a transaction or lock of the application was open');
    await app('COMMIT');
    await server.crashAndRestart();
    await tracked.restore(state);
    expect(await dump(await connect())).toEqual(content);
  });
});
