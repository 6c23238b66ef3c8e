/** The servers of the readers' benchmark: how each is started on loopback, filled and written to. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import { createConnection } from 'mysql2/promise';
import type { Login } from '#protocol/store-client.ts';
import type { ReadableSystem } from '#protocol/store-reading.ts';

export const HOST = '127.0.0.1';
const DATABASE = 'shop';

export type Writer = {
  /** Adds an order for each note. `firstId` is 0 for a new table. */
  insert(table: string, firstId: number, notes: string[]): Promise<unknown>;
  /** Adds a unit to the first order. */
  update(table: string): Promise<unknown>;
  close(): Promise<void>;
};

export type Store = {
  system: ReadableSystem;
  login: Login;
  /** The size of the large table. */
  rows: number;
  /** Command lines. The last one is the server. */
  commands(folder: string, port: number): string[];
  connect(port: number): Promise<Writer>;
};

/** About 170 bytes of text in four fields, and a number. */
const orderOf = (id: number, note: string) => ({
  email: `customer${id}@example.com`,
  status: 'paid',
  note,
  details: { token: hash('md5', String(id)), street: `${id % 900} Long Street`, gift: id % 2 === 0 },
  units: id % 7,
});

const sqlInsert =
  (query: (sql: string) => Promise<unknown>): Writer['insert'] =>
  async (table, firstId, notes) => {
    const columns = 'id int PRIMARY KEY, email varchar(99), status varchar(20), note text, details json, units int';
    if (firstId === 0) await query(`CREATE TABLE ${table} (${columns})`);
    const rows = notes.map((note, index) => {
      const { email, status, details, units } = orderOf(firstId + index, note);
      return `(${firstId + index}, '${email}', '${status}', '${note}', '${JSON.stringify(details)}', ${units})`;
    });
    await query(`INSERT INTO ${table} VALUES ${rows.join()}`);
  };

const sqlUpdate = (table: string): string => `UPDATE ${table} SET units = units + 1 WHERE id = 0`;

const mysql: Omit<Store, 'commands'> = {
  system: 'mysql',
  login: { database: DATABASE },
  rows: 1_000_000,
  async connect(port) {
    const connection = await createConnection({ host: HOST, port, user: 'root', multipleStatements: true });
    await connection.query(`CREATE DATABASE ${DATABASE}; USE ${DATABASE}`);
    return {
      insert: sqlInsert((sql) => connection.query(sql)),
      update: (table) => connection.query(sqlUpdate(table)),
      close: () => connection.end(),
    };
  },
};
const mysqlFlags = (folder: string, port: number): string =>
  `--no-defaults --datadir=${folder} --socket=${folder}/socket --bind-address=${HOST} --port=${port} --skip-log-bin`;

const redis = (program: string): Store => ({
  system: 'redis',
  login: {},
  // The reader skips a pattern of more than 100,000 keys.
  rows: 90_000,
  commands: (folder, port) => [`${program} --dir ${folder} --bind ${HOST} --port ${port} --save 86400 1`],
  async connect(port) {
    const client = new Redis({ host: HOST, port, lazyConnect: true, retryStrategy: null });
    await client.on('error', () => undefined).connect();
    const insert: Writer['insert'] = (table, firstId, notes) => {
      const pipeline = client.pipeline();
      for (const [index, note] of notes.entries()) {
        const order = orderOf(firstId + index, note);
        pipeline.hset(`${table}:${firstId + index}`, { ...order, details: JSON.stringify(order.details) });
      }
      return pipeline.exec();
    };
    return {
      insert,
      update: (table) => client.hincrby(`${table}:0`, 'units', 1),
      close: async () => client.disconnect(),
    };
  },
});

export const STORES: Record<string, Store> = {
  postgres: {
    system: 'postgres',
    login: {},
    rows: 1_000_000,
    commands: (folder, port) => [
      `initdb --no-sync -U postgres -E UTF8 -D ${folder}`,
      `postgres -D ${folder} -k ${folder} -h ${HOST} -p ${port}`,
    ],
    async connect(port) {
      const query = async (input: string) =>
        execFileSync('psql', ['-v', 'ON_ERROR_STOP=1', `postgres://postgres@${HOST}:${port}`], {
          input,
          stdio: 'pipe',
        });
      await query('SELECT 1');
      return { insert: sqlInsert(query), update: (table) => query(sqlUpdate(table)), close: async () => undefined };
    },
  },
  mysql: {
    ...mysql,
    commands: (...place) =>
      ['--initialize-insecure', '--mysqlx=OFF'].map((flag) => `mysqld ${mysqlFlags(...place)} ${flag}`),
  },
  mariadb: { ...mysql, commands: (...place) => [`mariadbd ${mysqlFlags(...place)} --skip-grant-tables`] },
  mongodb: {
    system: 'mongodb',
    login: {},
    rows: 1_000_000,
    commands: (folder, port) => [`mongod --dbpath ${folder} --bind_ip ${HOST} --port ${port} --nounixsocket`],
    async connect(port) {
      const client = await MongoClient.connect(`mongodb://${HOST}:${port}/${DATABASE}`);
      const insert: Writer['insert'] = (table, firstId, notes) =>
        client
          .db()
          .collection(table)
          .insertMany(notes.map((note, index) => orderOf(firstId + index, note)));
      const update: Writer['update'] = async (table) => {
        const orders = client.db().collection(table);
        return orders.updateOne({ _id: (await orders.findOne())?.['_id'] as never }, { $inc: { units: 1 } });
      };
      return { insert, update, close: () => client.close() };
    },
  },
  redis: redis('redis-server'),
  valkey: redis('valkey-server'),
};
