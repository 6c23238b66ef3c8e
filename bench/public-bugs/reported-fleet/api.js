// A fleet's API in Twirp's JSON protocol: every call is a POST.
const { readFileSync } = require('node:fs');
const express = require('express');
const { connectRedis, first, isFixed, log, pool, transaction } = require('./store');

const STATUSES = {
  invalid_argument: 400,
  unauthenticated: 401,
  not_found: 404,
  bad_route: 404,
  already_exists: 409,
  failed_precondition: 412,
  internal: 500,
};
const SQL_STATES = {
  23502: 'invalid_argument',
  23503: 'not_found',
  23505: 'already_exists',
  23514: 'invalid_argument',
};
const redis = connectRedis();

function fail(twirpCode, message) {
  throw Object.assign(new Error(message), { twirpCode });
}
const one = async (...query) => (await first(...query)) ?? fail('not_found', 'No such record');
const enqueue = (db, queue, id) => db.query('insert into outbox (queue, record_id) values ($1, $2)', [queue, id]);

async function transactionOnPool(work) {
  await pool.query('begin');
  try {
    const result = await work(pool);
    await pool.query('commit');
    return result;
  } catch (error) {
    await pool.query('rollback');
    throw error;
  }
}

// Unlike a delete after the commit, a versioned key also tolerates crashes and slow readers.
async function statusKey(vehicleId) {
  if (!isFixed) return `status:${vehicleId}`;
  const vehicle = await one(pool, 'select status_version from vehicles where id = $1', vehicleId);
  return `status:${vehicleId}:${vehicle.status_version}`;
}

const methods = {
  CreateVehicle: ({ plate }) => one(pool, 'insert into vehicles (plate) values ($1) returning id, plate', plate),

  GetVehicle: ({ vehicleId }) => one(pool, 'select id, plate, labels, odometer from vehicles where id = $1', vehicleId),

  // https://github.com/bytedance/deer-flow/issues/4488
  UpdateLabels: ({ vehicleId, labels }) =>
    transaction(async (db) => {
      const vehicle = await one(
        db,
        `select labels from vehicles where id = $1${isFixed ? ' for update' : ''}`,
        vehicleId,
      );
      return one(db, 'update vehicles set labels = $2 where id = $1 returning id, labels', vehicleId, {
        ...vehicle.labels,
        ...labels,
      });
    }),

  async GetVehicleStatus({ vehicleId }) {
    const key = await statusKey(vehicleId);
    const cached = await redis.get(key).catch(log);
    if (cached) return JSON.parse(cached);
    const status = await one(pool, 'select id, maintenance from vehicles where id = $1', vehicleId);
    await redis.set(key, JSON.stringify(status), 'EX', 3600).catch(log);
    return status;
  },

  // https://github.com/omegaup/omegaup/issues/10043
  SetMaintenance: ({ vehicleId, enabled }) =>
    transaction(async (db) => {
      const nextVersion = isFixed ? ', status_version = status_version + (maintenance <> $2)::int' : '';
      const status = await one(
        db,
        `update vehicles set maintenance = $2${nextVersion} where id = $1 returning id, maintenance`,
        vehicleId,
        enabled,
      );
      if (!isFixed) await redis.del(await statusKey(vehicleId));
      return status;
    }),

  CreateDriver: ({ name, licence }) =>
    one(pool, 'insert into drivers (name, licence) values ($1, $2) returning *', name, licence),

  GetDriver: ({ driverId }) =>
    one(
      pool,
      'select *, array(select vehicle_id from assignments where driver_id = $1) as "vehicleIds" from drivers where id = $1',
      driverId,
    ),

  AssignVehicle: ({ driverId, vehicleId }) =>
    transaction(async (db) => {
      const driver = await one(db, 'select status from drivers where id = $1 for share', driverId);
      if (driver.status !== 'active') fail('failed_precondition', 'The driver is suspended');
      await db.query('insert into assignments values ($1, $2)', [vehicleId, driverId]);
      return {};
    }),

  // https://github.com/levy-street/world-of-claudecraft/issues/126
  SuspendDriver: ({ driverId, reason }) =>
    (isFixed ? transaction : transactionOnPool)(async (db) => {
      const driver = await first(
        db,
        "update drivers set status = 'suspended' where id = $1 and status = 'active' returning *",
        driverId,
      );
      if (!driver) fail('failed_precondition', 'The driver is not active');
      await db.query('insert into suspensions (driver_id, reason) values ($1, $2)', [driverId, reason]);
      await db.query('delete from assignments where driver_id = $1', [driverId]);
      return driver;
    }),

  RecordTrip: ({ requestId, vehicleId, km }) =>
    transaction(async (db) => {
      const trip = await one(
        db,
        'insert into trips (request_id, vehicle_id, km) values ($1, $2, $3) returning id',
        requestId,
        vehicleId,
        km,
      );
      await enqueue(db, 'trips', trip.id);
      return trip;
    }),

  CreateReport: ({ requestId, vehicleId }) =>
    transaction(async (db) => {
      const report = await first(
        db,
        'insert into reports (request_id, vehicle_id) values ($1, $2) on conflict do nothing returning id',
        requestId,
        vehicleId,
      );
      if (!report)
        return one(db, 'select id from reports where request_id = $1 and vehicle_id = $2', requestId, vehicleId);
      await enqueue(db, 'reports', report.id);
      return report;
    }),

  GetReport: ({ reportId }) => one(pool, 'select id, status, csv from reports where id = $1', reportId),
};

async function handle(request, response) {
  const { method } = request.params;
  try {
    if (request.get('Authorization') !== `Bearer ${process.env.API_TOKEN}`) fail('unauthenticated', 'Invalid token');
    if (!Object.hasOwn(methods, method)) fail('bad_route', 'No such method');
    response.json(await methods[method](request.body ?? {}));
  } catch (error) {
    log(error);
    const code = error.twirpCode ?? SQL_STATES[error.code] ?? 'internal';
    response.status(STATUSES[code]).json({ code, msg: error.message });
  }
}

const app = express();
app.get('/health', (_request, response) => response.send('ok'));
app.post('/twirp/fleet.v1.FleetService/:method', express.json(), (request, response) => void handle(request, response));
void pool.query(readFileSync(`${__dirname}/schema.sql`, 'utf8')).then(() => app.listen(8000));
