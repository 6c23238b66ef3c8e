/**
 * @module-tag real-apps
 */
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { STATES } from '#protocol/row-state.ts';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import { docker } from '../tap/tapped-project.testing.ts';
import { mark, readOrThrow, serialsByName, tryReading, valuesByName } from './reader.testing.ts';

const ODD = '`a.b``; DROP TABLE orders; ?\\`';
const SETUP = `
  CREATE DATABASE shop; CREATE DATABASE logs; USE shop;
  CREATE TABLE orders (n int PRIMARY KEY, note varchar(99) COLLATE utf8mb4_bin, extra json, units int, price double);
  INSERT INTO orders VALUES (1, '${mark(1).toUpperCase()}', '["${mark(1)}"]', 2, 0.1), (2, 'é', '{"a":"${mark(2)}"}', 3, 0.2);
  CREATE TABLE files (parent int, data blob, wide text CHARACTER SET utf16, FOREIGN KEY (parent) REFERENCES orders (n));
  INSERT INTO files VALUES (1, CONCAT(0xff00, '${mark(3)}'), NULL), (1, TO_BASE64('x${mark(4)}'), '${mark(5)}');
  CREATE TABLE ${ODD} (\`x\`\`' y\` text, \`n\`\`\` int); INSERT INTO ${ODD} VALUES ('${mark(6)}', 7);
  CREATE TABLE logs.parts (n int, note text) PARTITION BY HASH (n) PARTITIONS 2;
  INSERT INTO logs.parts VALUES (1, '${mark(7)}'), (2, '${mark(7)}');
  CREATE VIEW recent AS SELECT * FROM orders;
  CREATE USER app IDENTIFIED BY 's3cret'; GRANT ALL ON *.* TO app;
  CREATE USER clerk IDENTIFIED BY 'pw'; GRANT SELECT ON shop.orders TO clerk; GRANT SELECT (parent) ON shop.files TO clerk;`;
const ODD_NAME = '"a.b`; DROP TABLE orders; ?\\"';
const APP = { user: 'app', password: 's3cret', database: 'shop' };

const store = { system: 'mysql' as const, port: 0 };
let container = '';
const sql = (text: string) =>
  docker('exec', container, 'mariadb', '-S', '/tmp/socket', '--default-character-set=utf8mb4', '-Nre', text);

beforeAll(async () => {
  const server = [
    'mariadbd',
    '--user=mysql',
    '--bind-address=0.0.0.0',
    '--skip-name-resolve',
    '--socket=/tmp/socket',
    '--pid-file=/tmp/pid',
  ];
  container = await docker('run', '--detach', '--publish', '127.0.0.1::3306', 'debian-real-apps:test', ...server);
  store.port = Number((await docker('port', container, '3306')).split(':').at(-1));
  await vi.waitFor(() => sql('SELECT 1'), PROGRAM_POLL);
  await sql(SETUP);
});
afterAll(() => docker('rm', '--force', '--volumes', container));

test('marks and numbers are found in every table, and the general log shows only reads', async () => {
  await sql(`SET GLOBAL log_output = 'TABLE', general_log = 1`);
  const reading = await readOrThrow(store, APP, 'all');
  expect(serialsByName(reading)).toEqual({ orders: [1, 2], files: [3, 4, 5], [ODD_NAME]: [6], 'logs.parts': [7, 7] });
  expect(valuesByName(reading)).toEqual({
    orders: 2,
    'orders/units': 5,
    'orders/price': 0.3,
    files: 2,
    [ODD_NAME]: 1,
    [`${ODD_NAME}/n\``]: 7,
    'logs.parts': 2,
    'logs.parts/n': 3,
  });
  expect(reading.unread).toEqual([]);

  const log = await sql(
    `SELECT argument FROM mysql.general_log WHERE user_host LIKE 'app%' AND command_type = 'Query'`,
  );
  const statements = log.split('\n');
  expect(statements[0]).toBe('SET SESSION TRANSACTION READ ONLY');
  expect(statements[2]).toContain('max_statement_time = 20,');
  expect(statements.filter((statement) => !/^(SELECT|SHOW|SET SESSION) /.test(statement))).toEqual([]);
});

test('a narrow read returns what was requested, also where there is nothing', async () => {
  const numbers = [
    { name: 'orders', field: 'units' },
    { name: 'gone', field: null },
  ];
  const reading = await readOrThrow(store, APP, { marks: [ODD_NAME, 'logs.parts', 'gone'], numbers });
  expect(serialsByName(reading)).toEqual({ [ODD_NAME]: [6], 'logs.parts': [7, 7], gone: [] });
  expect(valuesByName(reading)).toEqual({ 'orders/units': 5, gone: 0 });
});

test('a user who may read only some tables or columns is told so, though the server hides the others', async () => {
  const clerk = { user: 'clerk', password: 'pw' };
  const reading = await readOrThrow(store, clerk, 'all');
  expect(serialsByName(reading)).toEqual({ orders: [1, 2] });
  expect(reading.unread).toEqual([
    { name: 'shop.*', cause: 'the user may read only some of its tables' },
    { name: 'files', cause: 'the user may not read it' },
  ]);
  expect(await readOrThrow(store, clerk, { marks: ['logs.parts'], numbers: [] })).toMatchObject({
    marks: [],
    unread: [{ name: 'logs.parts', cause: 'the user may not read it' }],
  });
});

test('only short labels of marked rows are read as their states', async () => {
  await sql(`USE shop;
    CREATE TABLE tasks (note text, step varchar(40) CHARACTER SET latin1, status tinyint, sent bool, sent_at datetime, kind enum('new'), extra json, password text);
    INSERT INTO tasks VALUES ('${mark(1)}', 'terminé', 2, true, now(), 'new', '{}', 'sesame'),
      ('${mark(2)}', 'ann@example.com', NULL, false, NULL, NULL, NULL, NULL), ('other', 'private', 3, true, NULL, NULL, NULL, NULL)`);
  const { marks } = await readOrThrow(store, APP, { marks: ['tasks'], numbers: [] });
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
  await sql(`USE shop; CREATE TABLE payments (note text, status enum('${label}'), code text);
    INSERT INTO payments VALUES ('${mark(1)}', '${label}', '${label}'), ('other', NULL, NULL)`);
  const numbers = [{ name: 'payments', field: STATES }];
  const reading = await readOrThrow(store, APP, { marks: ['payments'], numbers });
  expect(reading.marks[0]?.states).toEqual([
    { state: { note: '(data)', status: label, code: '(data)' }, serials: [1] },
  ]);
  expect(valuesByName(reading)).toMatchObject({ [`payments/(state ${label})`]: 1, 'payments/(state (null))': 1 });
});

test('rows are counted by their state, without other text', async () => {
  await sql(`USE shop;
    CREATE TABLE exports (job_status varchar(40));
    INSERT INTO exports VALUES ('klaar'), ('klaar'), ('bezig'), (NULL), ('ann@example.com'), ('bob@example.com')`);
  const numbers = [{ name: 'exports', field: STATES }];
  expect(valuesByName(await readOrThrow(store, APP, { marks: [], numbers }))).toEqual({
    'exports/(states)': 6,
    'exports/(state klaar)': 2,
    'exports/(state bezig)': 1,
    'exports/(state (null))': 1,
    'exports/(state (data))': 2,
  });
});

test('a wrong password is denied', async () => {
  expect(await tryReading(store, { ...APP, password: 'wrong' }, 'all')).toMatchObject({ status: 'denied' });
});

test('an interim count of a large table reads only its new rows, for as long as they hold every mark', async () => {
  onTestFinished(async () => {
    await sql('DROP TABLE shop.large');
  });
  await sql(`USE shop; CREATE TABLE large (\`n\`\`\` serial PRIMARY KEY, note text);
    INSERT INTO large SELECT 9007199254740993 + seq, seq FROM seq_1_to_50000`);
  await readOrThrow(store, APP, 'all');
  const count = async (change: string, isInterim = true) => {
    await sql(`USE shop; ${change}`);
    return serialsByName(await readOrThrow(store, APP, { marks: ['large'], numbers: [], isInterim }))['large'];
  };
  const insert = (serial: number) => `INSERT INTO large (note) VALUES ('${mark(serial)}');`;
  const update = (serial: number) => `UPDATE large SET note = '${mark(serial)}' WHERE note = '${serial}';`;

  expect(await count(insert(1) + update(1))).toEqual([1, 1]);
  expect(await count(update(2))).toEqual([1, 1, 2]);
  expect(await count(`DELETE FROM large ORDER BY \`n\`\`\` LIMIT 2`)).toEqual([1]);
  expect(await count(insert(3) + insert(3))).toEqual([1, 3, 3]);
  expect(await count(insert(4) + update(4)), 'old rows are left out').toEqual([1, 3, 3, 4]);
  expect(await count('', false)).toEqual([1, 3, 3, 4, 4]);
  expect(await count('')).toEqual([1, 3, 3, 4, 4]);
  expect(await count(`TRUNCATE large; ${insert(5)}`)).toEqual([5]);
});
