// Old: the host's availability is checked, and the booking inserted afterwards. New: both happen under a lock on the host.
const { app, db, start, isFixed } = require('../web');

const isTaken = (sql, { host_id, starts_at, ends_at }) =>
  sql('bookings').where({ host_id }).where('starts_at', '<', ends_at).where('ends_at', '>', starts_at).first();

app.get('/bookings/:id', async ({ params }, response) =>
  response.json(await db('attendees').where({ booking_id: params.id })),
);
app.post('/bookings', async ({ body }, response) => {
  const host = await db('hosts').where({ id: body.host }).first();
  const starts_at = new Date(body.start);
  const slot = { host_id: host.id, starts_at, ends_at: new Date(+starts_at + host.minutes * 60_000) };
  if (await isTaken(db, slot)) return response.status(409).json({ error: 'not available' });
  const booking = await db.transaction(async (trx) => {
    if (isFixed) {
      await trx('hosts').where({ id: host.id }).forUpdate();
      if (await isTaken(trx, slot)) return undefined;
    }
    const [row] = await trx('bookings').insert({ ...slot, uid: crypto.randomUUID() }, '*');
    await trx('attendees').insert({ booking_id: row.id, email: body.guest });
    return row;
  });
  return booking ? response.status(201).json(booking) : response.status(409).json({ error: 'not available' });
});
start(
  'create table if not exists hosts as select 1 as id, 30 as minutes',
  'create table if not exists bookings (id serial primary key, uid uuid unique, host_id int, starts_at timestamptz, ends_at timestamptz, created_at timestamptz default now())',
  'create table if not exists attendees (id serial primary key, booking_id int references bookings, email text)',
);
