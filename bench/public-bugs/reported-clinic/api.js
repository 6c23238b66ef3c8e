// Appointments, prescriptions and patient announcements. V=new fixes the five bugs that ./confirm lists.
const Redis = require('ioredis');
const { add, db, isFixed, route, start } = require('../web.js');

const redis = new Redis({ host: 'cache', enableOfflineQueue: false, commandTimeout: 1000 });
const logCacheError = (error) => console.error('redis:', error.message);
redis.on('error', logCacheError);

const find = (table, id, trx = db) => trx(table).where({ id }).first();
const addOnce = async (trx, table, row) => (await trx(table).insert(row, '*').onConflict().ignore())[0];
const isFee = (cents) => Number.isInteger(cents) && cents >= 0;

route('post', '/doctors', async ({ license, name, fee_cents }) => {
  if (!license || !name || !isFee(fee_cents)) return 400;
  return (await addOnce(db, 'doctors', { license, name, fee_cents })) ?? 409;
});

// With the revision in the key, neither a failed DEL nor a slow reader's late fill can serve a stale profile.
const profileKey = (id, revision) => (isFixed ? `doctor:${id}:${revision}` : `doctor:${id}`);

route('get', '/doctors/:id', async (_, id) => {
  const current = isFixed ? await find('doctors', id).select('revision') : {};
  if (!current) return 404;
  const cached = await redis.get(profileKey(id, current.revision)).catch(logCacheError);
  if (cached) return JSON.parse(cached);
  const doctor = await find('doctors', id);
  if (!doctor) return 404;
  await redis.set(profileKey(id, doctor.revision), JSON.stringify(doctor), 'EX', 3600).catch(logCacheError);
  return doctor;
});

route('patch', '/doctors/:id', async ({ name, fee_cents }, id) => {
  if (fee_cents !== undefined && !isFee(fee_cents)) return 400;
  const [doctor] = await db('doctors')
    .where({ id })
    .update({ name, fee_cents, revision: db.raw('revision + 1') }, '*');
  if (!doctor) return 404;
  await redis.del(profileKey(id, doctor.revision - 1)).catch(logCacheError);
  return doctor;
});

route('post', '/patients', async ({ name, phone }) => {
  if (!name || !phone) return 400;
  return (await addOnce(db, 'patients', { name, phone })) ?? 409;
});
route('get', '/patients/:id', async (_, id) => (await find('patients', id)) ?? 404);

route('patch', '/patients/:id/preferences', async (changes, id) => {
  if (!changes || Array.isArray(changes)) return 400;
  const patient = await find('patients', id);
  if (!patient) return 404;
  const preferences = isFixed
    ? db.raw('preferences || ?::jsonb', JSON.stringify(changes))
    : { ...patient.preferences, ...changes };
  const [updated] = await db('patients').where({ id }).update({ preferences }, '*');
  return updated;
});

route('post', '/doctors/:id/appointments', async ({ patient_id, starts_at, ends_at }, doctor_id) => {
  if (!Number.isInteger(patient_id) || !(Date.parse(starts_at) < Date.parse(ends_at))) return 400;
  return db.transaction(async (trx) => {
    const doctor = find('doctors', doctor_id, trx);
    if (!(await (isFixed ? doctor.forNoKeyUpdate() : doctor))) return 404;
    if (!(await find('patients', patient_id, trx))) return 404;
    const overlap = await trx('appointments')
      .where({ doctor_id })
      .whereNot({ status: 'cancelled' })
      .where('starts_at', '<', ends_at)
      .where('ends_at', '>', starts_at)
      .first();
    return overlap ? 409 : add(trx, 'appointments', { doctor_id, patient_id, starts_at, ends_at });
  });
});
route('get', '/doctors/:id/appointments', (_, doctor_id) => db('appointments').where({ doctor_id }).orderBy('id'));

route('post', '/appointments/:id/cancel', async (_, id) => {
  await db('appointments').where({ id, status: 'booked' }).update({ status: 'cancelled' });
  const appointment = await find('appointments', id);
  if (!appointment) return 404;
  return appointment.status === 'cancelled' ? appointment : 409;
});

route('post', '/appointments/:id/prescription', ({ items }, id) => {
  if (!Array.isArray(items) || !items.length || !items.every((item) => item?.drug && item.dose)) return 400;
  const prescribe = async (trx) => {
    if (!(await trx('appointments').where({ id, status: 'booked' }).update({ status: 'completed' }))) return 409;
    const prescription = await add(trx, 'prescriptions', { appointment_id: id });
    const rows = items.map(({ drug, dose }) => ({ prescription_id: prescription.id, drug, dose }));
    return { ...prescription, items: await trx('prescription_items').insert(rows, '*') };
  };
  return isFixed ? db.transaction(prescribe) : prescribe(db);
});
route('get', '/prescriptions/:id', async (_, id) => {
  const prescription = await find('prescriptions', id);
  if (!prescription) return 404;
  return { ...prescription, items: await db('prescription_items').where({ prescription_id: id }).orderBy('id') };
});

// `reference` is the client's idempotency key.
route('post', '/doctors/:id/announcements', async ({ reference, text }, doctor_id) => {
  if (!reference || !text) return 400;
  if (!(await find('doctors', doctor_id))) return 404;
  return db.transaction(async (trx) => {
    const announcement = await addOnce(trx, 'announcements', { doctor_id, reference, text });
    if (!announcement) return (await trx('announcements').where({ doctor_id, reference, text }).first()) ?? 409;
    await trx.raw(
      `insert into recipients (announcement_id, phone) select distinct ?::int, phone
       from appointments join patients on patients.id = patient_id where doctor_id = ? and status = 'booked'`,
      [announcement.id, doctor_id],
    );
    return announcement;
  });
});
route('get', '/announcements/:id', async (_, id) => {
  const announcement = await find('announcements', id);
  if (!announcement) return 404;
  return { ...announcement, recipients: await db('recipients').where({ announcement_id: id }).orderBy('id') };
});

const table = (name, columns) => `create table if not exists ${name} (id serial primary key, ${columns})`;
start(
  table('doctors', 'license text unique, name text not null, fee_cents int not null, revision int default 0'),
  table('patients', `name text, phone text unique, preferences jsonb default '{"language":"en","largePrint":false}'`),
  table(
    'appointments',
    `doctor_id int references doctors, patient_id int references patients,
     starts_at timestamptz, ends_at timestamptz, status text default 'booked'`,
  ),
  table('prescriptions', 'appointment_id int unique references appointments'),
  table('prescription_items', 'prescription_id int references prescriptions, drug text, dose text'),
  table(
    'announcements',
    `doctor_id int references doctors, reference text, text text, status text default 'queued',
     run_at timestamptz default now(), unique (doctor_id, reference)`,
  ),
  table('recipients', 'announcement_id int references announcements, phone text, sent boolean default false'),
);
