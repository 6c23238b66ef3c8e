// Defects that the form of their SQL, their timing, or a read that normally works could hide. ./README.md lists them with their correct twins.
import { setTimeout as delay } from 'node:timers/promises';
import { add, connect, created, first, isFixed, sql, transaction } from './database.mjs';

/** Adds a row for the doctor, unless `query` finds one of the other kind. */
const exclusive = (table, query) => (body) =>
  transaction(async (run) => {
    if (isFixed) await run('select pg_advisory_xact_lock($1)', body.owner);
    if (await first(run(`${query} where owner_id = $1`, body.owner))) return [409];
    return created(await first(run(`insert into ${table} (owner_id) values ($1) returning id`, body.owner)));
  });

/** The correct twin lets the error through. */
const orNothing = (read) => (isFixed ? read : read.catch(() => undefined));

export const clinicRoutes = {
  async 'POST /allergies'({ name }) {
    const { allergies = [] } = (await orNothing(first(sql('select allergies from patients')))) ?? {};
    await sql('update patients set allergies = $1', [...allergies, name]);
    return [200];
  },
  // Correct in both: the checkup is stored without the weather.
  async 'POST /checkups'() {
    const weather = await fetch('http://files:8000/weather').then(
      () => 'sunny',
      () => 'unknown',
    );
    return add('insert into checkups (weather) values ($1)', weather);
  },
  // What follows a successful call cannot run in a sandbox.
  async 'POST /referrals'() {
    await add('insert into doctors (name) values ($1)', 'referred');
    if (await fetch('http://registry.example:8025/').catch(() => null))
      await add('insert into checkups default values');
    return [202, {}];
  },
  'POST /doctors': (body) => add('insert into doctors (name) values ($1)', body.name),
  'POST /duties': exclusive('"public"."Duty"', 'select 1 from doctors join "public"."Leave" on owner_id = doctors.id'),
  'POST /leaves': exclusive('"public"."Leave"', 'SELECT 1 FROM ON_DUTY'),
  // The request is so slow that the worker always comes first.
  'POST /bills': () =>
    transaction(async (run) => {
      const invoice = await first(run('insert into invoices default values returning id'));
      await (isFixed ? run : sql)('insert into jobs (invoice_id) values ($1)', invoice.id);
      await delay(400);
      return created(invoice);
    }),
  async 'POST /surgeries'() {
    const client = await connect();
    try {
      await client.query(`begin; ${isFixed ? 'lock table surgeries;' : ''} insert into surgeries default values`);
      const isFree = (await client.query('select id from surgeries')).rowCount === 1;
      await client.query(isFree ? 'commit' : 'rollback');
      client.release();
      return [isFree ? 201 : 409];
    } catch (error) {
      client.release(error);
      throw error;
    }
  },
};
