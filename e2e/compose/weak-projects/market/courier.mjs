// Defects that an outage shows. The queue's worker is van.mjs. FIXED has their twins.
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { isFixed, sql } from './database.mjs';

const options = { lazyConnect: true, maxRetriesPerRequest: 0, autoResendUnfulfilledCommands: false };
const queue = new Redis({ host: 'queue', ...options }).on('error', () => undefined);

export const courierRoutes = {
  async 'POST /fares'() {
    const key = randomUUID();
    const insert = () => sql('insert into fares values ($1) on conflict do nothing', isFixed ? key : randomUUID());
    if ((await Promise.race([insert(), delay(8_000, 'timeout')])) === 'timeout') await insert();
    return [200];
  },
  async 'POST /pickups'() {
    await queue.lpush('pickups', randomUUID()).catch((error) => (isFixed ? Promise.reject(error) : undefined));
    return [202];
  },
};
