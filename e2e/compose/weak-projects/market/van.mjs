// Stores each pickup that it takes from its queue. The defect exits at SIGTERM without finishing it.
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { isFixed, sql } from './database.mjs';

const queue = new Redis({ host: 'queue' }).on('error', () => undefined);
const store = (id) =>
  sql('insert into pickups values ($1) on conflict do nothing', id).catch(() => delay(500).then(() => store(id)));

let isStopping = false;
process.on('SIGTERM', () => (isFixed ? (isStopping = true) : process.exit()));
for (;;) {
  const job = await queue.brpop('pickups', 1).catch(() => null);
  if (job !== null) await store(job[1]);
  if (isStopping) process.exit();
}
