const { bodyParser } = require('@koa/bodyparser');
const { Router } = require('@koa/router');
const Redis = require('ioredis');
const Koa = require('koa');
const { Op, UniqueConstraintError, ValidationError } = require('sequelize');
const { sequelize, Vehicle, Reservation, CreditNote, AuditLog, isFixed } = require('./models');

const CACHE_SECONDS = 3600;
const redis = new Redis({ host: 'redis', enableOfflineQueue: false, maxRetriesPerRequest: 0, commandTimeout: 1000 });
const logCacheError = (error) => console.error('cache:', error.message);
redis.on('error', logCacheError);

const router = new Router();
const isDate = (value) => /^\d{4}-\d\d-\d\d$/.test(value) && !Number.isNaN(Date.parse(value));
const isPrice = (value) => Number.isInteger(value) && value > 0;
const days = (from, to) => (Date.parse(to) - Date.parse(from)) / 86_400_000;

async function find(ctx, model, id, options) {
  return (await model.findByPk(id, options)) ?? ctx.throw(404, `${model.name} not found`);
}

async function assertFree(ctx, vehicleId, from, to, transaction) {
  const where = { vehicleId, status: 'confirmed', startsOn: { [Op.lt]: to }, endsOn: { [Op.gt]: from } };
  if (await Reservation.count({ where, transaction })) ctx.throw(409, 'the vehicle is not available');
}

async function invalidate(id) {
  if (!isFixed) await redis.del(`vehicle:${id}`).catch(logCacheError);
}

router.post('/vehicles', async (ctx) => {
  const { plate, model, dailyCents } = ctx.request.body;
  if (!isPrice(dailyCents)) ctx.throw(400, 'invalid price');
  ctx.body = await sequelize.transaction((transaction) =>
    Vehicle.create({ plate, model, dailyCents }, { transaction }),
  );
  ctx.status = 201;
});

router.get('/vehicles/:id', async (ctx) => {
  let key = `vehicle:${ctx.params.id}`;
  if (isFixed) key += `:v${(await find(ctx, Vehicle, ctx.params.id, { attributes: ['version'] })).version}`;
  let json = await redis.get(key).catch(logCacheError);
  if (!json) {
    const vehicle = await find(ctx, Vehicle, ctx.params.id);
    json = JSON.stringify(vehicle);
    if (isFixed) key = `vehicle:${vehicle.id}:v${vehicle.version}`;
    await redis.set(key, json, 'EX', CACHE_SECONDS).catch(logCacheError);
  }
  ctx.body = JSON.parse(json);
});

router.patch('/vehicles/:id', async (ctx) => {
  const { dailyCents } = ctx.request.body;
  if (!isPrice(dailyCents)) ctx.throw(400, 'invalid price');
  ctx.body = await sequelize.transaction(async (transaction) => {
    const vehicle = await find(ctx, Vehicle, ctx.params.id, { transaction, lock: true });
    return vehicle.update({ dailyCents }, { transaction });
  });
  await invalidate(ctx.params.id);
});

router.delete('/vehicles/:id', async (ctx) => {
  await sequelize.transaction(async (transaction) => {
    const vehicle = await find(ctx, Vehicle, ctx.params.id, { transaction, lock: isFixed });
    const where = { vehicleId: vehicle.id, status: 'confirmed' };
    if (await Reservation.count({ where, transaction })) ctx.throw(409, 'the vehicle has reservations');
    await vehicle.destroy({ transaction });
  });
  await invalidate(ctx.params.id);
  ctx.status = 204;
});

router.post('/reservations', async (ctx) => {
  const { reference, customer, vehicleId, startsOn, endsOn } = ctx.request.body;
  if (!isDate(startsOn) || !isDate(endsOn) || startsOn >= endsOn) ctx.throw(400, 'invalid dates');
  ctx.body = await sequelize.transaction(async (transaction) => {
    const { dailyCents } = await find(ctx, Vehicle, vehicleId, { transaction, lock: true });
    await assertFree(ctx, vehicleId, startsOn, endsOn, transaction);
    const totalCents = dailyCents * days(startsOn, endsOn);
    return Reservation.create(
      { reference, customer, vehicleId, startsOn, endsOn, dailyCents, totalCents },
      { transaction },
    );
  });
  ctx.status = 201;
});

router.get('/reservations/:id', async (ctx) => {
  ctx.body = await find(ctx, Reservation, ctx.params.id, { include: CreditNote });
});

router.get('/reservations/:id/history', async (ctx) => {
  ctx.body = await AuditLog.findAll({ where: { entity: 'reservation', entityId: ctx.params.id }, order: ['id'] });
});

router.post('/reservations/:id/extend', async (ctx) => {
  const { endsOn } = ctx.request.body;
  if (!isDate(endsOn)) ctx.throw(400, 'invalid date');
  const { vehicleId } = await find(ctx, Reservation, ctx.params.id);
  ctx.body = await sequelize.transaction(async (transaction) => {
    await find(ctx, Vehicle, vehicleId, { transaction, lock: isFixed });
    const reservation = await find(ctx, Reservation, ctx.params.id, { transaction, lock: true });
    if (reservation.status !== 'confirmed' || endsOn <= reservation.endsOn) ctx.throw(409, 'cannot be extended');
    await assertFree(ctx, vehicleId, reservation.endsOn, endsOn, transaction);
    const totalCents = reservation.dailyCents * days(reservation.startsOn, endsOn);
    return reservation.update({ endsOn, totalCents }, { transaction });
  });
});

router.post('/reservations/:id/cancel', async (ctx) => {
  ctx.body = await sequelize.transaction(async (transaction) => {
    const reservation = await find(ctx, Reservation, ctx.params.id, { transaction, lock: true });
    if (reservation.status !== 'confirmed') ctx.throw(409, 'already cancelled');
    await CreditNote.create({ reservationId: reservation.id, cents: reservation.totalCents }, { transaction });
    return reservation.update({ status: 'cancelled' }, { transaction });
  });
});

const app = new Koa();
app.use(async (ctx, next) => {
  try {
    await next();
  } catch (error) {
    if (error instanceof ValidationError) ctx.status = error instanceof UniqueConstraintError ? 409 : 400;
    else ctx.status = error.status ?? 500;
    if (ctx.status >= 500) console.error(error.message);
    ctx.body = { error: ctx.status >= 500 ? 'internal error' : error.message };
  }
});
app.use(bodyParser()).use(router.routes());

sequelize.sync().then(() => app.listen(8000));
