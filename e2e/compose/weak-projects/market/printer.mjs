// Prints what is queued, and resumes its job after a crash. The defect skips a print that it had claimed, and has no sweep.
import { Redis } from 'ioredis';
import { first, isFixed, sql } from './database.mjs';

const redis = new Redis({ host: 'redis' }).on('error', () => undefined);

async function print(id) {
  const claim = `update prints set status = 'printing' where id = $1 and status ${isFixed ? "<> 'done'" : "= 'pending'"}`;
  if ((await sql(claim, id)).rowCount > 0) await sql(`update prints set status = 'done' where id = $1`, id);
}

async function work() {
  const id = (await redis.lindex('printing', 0)) ?? (await redis.brpoplpush('prints', 'printing', 1));
  if (id !== null) return print(id).then(() => redis.lrem('printing', 1, id));
  const forgotten = isFixed && (await first(sql(`select id from prints where status <> 'done' and due_at < now()`)));
  return forgotten && print(forgotten.id);
}

for (;;) await work().catch(console.error);
