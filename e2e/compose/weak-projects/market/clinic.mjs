// Races whose SQL is written as ORMs and JDBC write it. With FIXED, each takes a lock before its check.
import { add, connect, created, first, isFixed, transaction } from './database.mjs';

/** Adds a row for the doctor, unless `query` finds one of the other kind. */
const exclusive = (table, query) => (body) =>
  transaction(async (run) => {
    if (isFixed) await run('select pg_advisory_xact_lock($1)', body.owner);
    if (await first(run(`${query} where owner_id = $1`, body.owner))) return [409];
    return created(await first(run(`insert into ${table} (owner_id) values ($1) returning id`, body.owner)));
  });

export const clinicRoutes = {
  'POST /doctors': (body) => add('insert into doctors (name) values ($1)', body.name),
  'POST /duties': exclusive('"public"."Duty"', 'select 1 from doctors join "public"."Leave" on owner_id = doctors.id'),
  'POST /leaves': exclusive('"public"."Leave"', 'SELECT 1 FROM ON_DUTY'),
  async 'POST /surgeries'() {
    const client = await connect();
    try {
      await client.query(`begin; ${isFixed ? 'lock table surgeries;' : ''} insert into surgeries default values`);
      const isFree = (await client.query('select id from surgeries')).rowCount === 1;
      await client.query(isFree ? 'commit' : 'rollback');
      return [isFree ? 201 : 409];
    } finally {
      client.release();
    }
  },
};
