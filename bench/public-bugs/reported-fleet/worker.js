// Relays the outbox to Redis lists, at least once, and consumes them.
const { setTimeout: delay } = require('node:timers/promises');
const { connectRedis, first, isFixed, log, pool, transaction } = require('./store');

async function relay(redis) {
  const { rows } = await pool.query('select * from outbox order by id limit 50');
  for (const job of rows) {
    await redis.lpush(`queue:${job.queue}`, job.record_id);
    await pool.query('delete from outbox where id = $1', [job.id]);
  }
  await delay(500);
}

// A job stays in the processing list until it succeeds.
async function consume(redis, queue, handle) {
  const processing = `${queue}:processing`;
  const id = (await redis.lindex(processing, -1)) ?? (await redis.brpoplpush(queue, processing, 2));
  if (!id) return;
  await handle(id);
  await redis.lrem(processing, 1, id);
}

// https://github.com/own-pay/OwnPay/issues/171
async function consumeWithoutRecovery(redis, queue, handle) {
  const [, id] = (await redis.brpop(queue, 2)) ?? [];
  if (!id) return;
  await redis.hset('processing', id, queue);
  try {
    await handle(id);
  } catch (error) {
    await redis.lpush(queue, id);
    throw error;
  } finally {
    await redis.hdel('processing', id);
  }
}

// https://github.com/openlinker-project/openlinker/issues/1084
const countTrip = (id) =>
  transaction(async (db) => {
    const trip = await first(db, 'select * from trips where id = $1', id);
    if (!trip) return;
    const result = await db.query('insert into counted_trips values ($1) on conflict do nothing', [id]);
    const isNew = isFixed ? result.rowCount > 0 : Boolean(result.rows);
    if (isNew) await db.query('update vehicles set odometer = odometer + $2 where id = $1', [trip.vehicle_id, trip.km]);
  });

async function buildReport(id) {
  const { rows } = await pool.query(
    'select trips.id, km from trips join reports using (vehicle_id) where reports.id = $1 order by 1',
    [id],
  );
  const csv = ['trip,km', ...rows.map((trip) => `${trip.id},${trip.km}`)].join('\n');
  await pool.query("update reports set status = 'ready', csv = $2 where id = $1 and status = 'pending'", [id, csv]);
}

async function loop(step, ...args) {
  const redis = connectRedis();
  for (;;) {
    try {
      await step(redis, ...args);
    } catch (error) {
      log(error);
      await delay(1000);
    }
  }
}

void loop(relay);
void loop(consume, 'queue:trips', countTrip);
void loop(isFixed ? consume : consumeWithoutRecovery, 'queue:reports', buildReport);
