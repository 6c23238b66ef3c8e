const { Kysely, PostgresDialect, CompiledQuery } = require('kysely');
const { Pool, types } = require('pg');
const PgBoss = require('pg-boss');

types.setTypeParser(types.builtins.DATE, (value) => value);
const pool = new Pool({ connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 5000 });
pool.on('error', (error) => console.error('pool:', error.message));
pool.on('connect', (client) => client.on('error', (error) => console.error('connection:', error.message)));

const db = new Kysely({ dialect: new PostgresDialect({ pool }) });
const boss = new PgBoss({
  db: { executeSql: (text, values) => pool.query(text, values) },
  schedule: false,
  maintenanceIntervalSeconds: 5,
});
boss.on('error', (error) => console.error('pg-boss:', error.message));

const enqueue = (executor, name, data) =>
  boss.send(name, data, {
    retryLimit: 20,
    retryDelay: 1,
    expireInSeconds: 10,
    db: { executeSql: (text, values) => executor.executeQuery(CompiledQuery.raw(text, values)) },
  });

async function migrate() {
  await pool.query(`
    create table if not exists members (
      id serial primary key, email text not null unique, password_hash text not null,
      balance_cents int not null default 0, created_at timestamptz not null default now());
    create table if not exists cards (
      id serial primary key, member_id int not null unique references members, barcode text not null);
    create table if not exists books (
      id serial primary key, isbn text not null unique, title text not null,
      copies int not null, available int not null);
    create table if not exists loans (
      id serial primary key, book_id int not null references books, member_id int not null references members,
      due_on date not null default current_date + 21, renewed boolean not null default false,
      returned_at timestamptz, created_at timestamptz not null default now());
    create unique index if not exists loans_open on loans (book_id, member_id) where returned_at is null;
    create table if not exists fines (
      id serial primary key, loan_id int not null references loans, member_id int not null references members,
      cents int not null, paid_at timestamptz, created_at timestamptz not null default now())`);
  await boss.start();
  await boss.createQueue('issue-card');
  await boss.createQueue('assess-damage');
}

module.exports = { db, boss, enqueue, migrate, isFixed: process.env.V === 'new' };
