// Pairs of writes that each check the other's table, which their SQL names in a different way. V=new takes a lock.
const { add, db, route, start, isFixed } = require('../web.js');

/** Adds a row for the person, unless `query` finds one for them. */
const exclusive = (path, table, query) =>
  route('post', path, ({ person }) =>
    db.transaction(async (trx) => {
      if (isFixed) await trx.raw('select pg_advisory_xact_lock(?)', [person]);
      const { rowCount } = await trx.raw(`${query} where person_id = ?`, [person]);
      return rowCount > 0 ? 409 : add(trx, table, { person_id: person });
    }),
  );

route('post', '/people', ({ name }) => add(db, 'people', { name }));
exclusive('/holidays', 'public.Holiday', 'select 1 from "public"."Duty"');
exclusive('/duties', 'public.Duty', 'select 1 from "public"."Holiday"');
exclusive('/loans', 'loans', 'SELECT 1 FROM BANS');
exclusive('/bans', 'bans', 'SELECT 1 FROM LOANS');
exclusive('/trips', 'trips', 'select 1 from people join exams on person_id = people.id');
exclusive('/exams', 'exams', 'select 1 from people join trips on person_id = people.id');
exclusive('/sales', 'sales', 'select 1 from lessees');
exclusive('/leases', 'leases', 'select 1 from buyers');
exclusive('/votes', 'votes', 'select 1 from proxies');
exclusive('/proxies', 'proxies', 'select 1 from votes');
exclusive('/shifts', 'shifts', 'select 1 from leaves');
exclusive('/leaves', 'leaves', 'select 1 from shifts');

const tables = '"Holiday" "Duty" loans bans trips exams sales leases club.votes club.proxies shifts leaves'.split(' ');
db.client.pool.on('createSuccess', (_, connection) => connection.query('set search_path = public, club'));
void start(
  'create schema if not exists club',
  'create table if not exists people (id serial primary key, name text)',
  ...tables.map(
    (name) => `create table if not exists ${name} (id serial primary key, person_id int references people)`,
  ),
  'create or replace view buyers as select person_id from sales',
  'create or replace view lessees as select person_id from leases',
);
