// An ordinary smoke test of the routes in depot.mjs.
import { setTimeout as delay } from 'node:timers/promises';
import { send } from './client.mjs';

await send('POST', '/depot/tickets', { email: 'ada@example.org' });
for (const name of ['orders', 'invoices', 'reviews', 'bays']) await send('POST', `/depot/${name}`);
await send('POST', '/depot/deposits');
while ((await send('GET', '/depot/credit')).credit === 0) await delay(100);
await send('POST', '/depot/hooks/scans', { eventId: 'evt_2' });
await delay(500);
await send('PUT', '/depot/rate', { rate: 12 });
await send('GET', '/depot/rate');
await send('PUT', '/depot/toll', { toll: 4 });
await send('GET', '/depot/toll');
