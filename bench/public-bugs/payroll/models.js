const Knex = require('knex');
const { Model, knexSnakeCaseMappers } = require('objection');

const knex = Knex({
  client: 'pg',
  connection: process.env.DATABASE_URL,
  pool: { min: 0, max: 10 },
  acquireConnectionTimeout: 10_000,
  ...knexSnakeCaseMappers(),
});
Model.knex(knex);

class Employee extends Model {
  static tableName = 'employees';
}
class Payslip extends Model {
  static tableName = 'payslips';
}
class PayRun extends Model {
  static tableName = 'payRuns';
  static relationMappings = {
    payslips: {
      relation: Model.HasManyRelation,
      modelClass: Payslip,
      join: { from: 'payRuns.id', to: 'payslips.payRunId' },
    },
  };
}
class Bonus extends Model {
  static tableName = 'bonuses';
}
class IdempotencyKey extends Model {
  static tableName = 'idempotencyKeys';
  static idColumn = 'key';
}
class Outbox extends Model {
  static tableName = 'outbox';
}

const migrate = () =>
  knex.raw(`
    create table if not exists employees (
      id serial primary key, email text not null unique, account text not null, hourly_cents int not null);
    create table if not exists pay_runs (
      id serial primary key, name text not null unique, status text not null default 'draft',
      total_cents int not null default 0, approved_at timestamptz);
    create table if not exists payslips (
      id serial primary key, pay_run_id int not null references pay_runs, employee_id int not null references employees,
      hours int not null, cents int not null, status text not null default 'draft', transfer_id text,
      unique (pay_run_id, employee_id));
    create table if not exists bonuses (
      id serial primary key, employee_id int not null references employees, cents int not null,
      status text not null default 'queued', transfer_id text, created_at timestamptz not null default now());
    create table if not exists idempotency_keys (key text primary key, response jsonb not null);
    create table if not exists outbox (
      id uuid primary key default gen_random_uuid(), topic text not null, payload jsonb not null,
      created_at timestamptz not null default now(), processed_at timestamptz)`);

module.exports = {
  knex,
  migrate,
  Employee,
  Payslip,
  PayRun,
  Bonus,
  IdempotencyKey,
  Outbox,
  isFixed: process.env.V === 'new',
};
