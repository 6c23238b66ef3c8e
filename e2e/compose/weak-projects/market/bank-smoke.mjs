// An ordinary smoke test of the routes in bank.mjs.
import { hash, randomUUID } from 'node:crypto';
import { send } from './client.mjs';

await send('POST', '/bank/hook', { account: 'acct_1', id: 'evt_1', cents: 250 });
await send('POST', '/bank/cash', { cents: 300 }, { 'idempotency-key': randomUUID() });
await send('POST', '/bank/goals', { title: 'A new bicycle' });
for (const event of [{ id: 'evt_2' }, { id: 'evt_3' }])
  await send('POST', '/bank/signed', event, { 'x-signature': hash('sha256', JSON.stringify(event)) });
await send('POST', '/bank/boxes', { number: 17 });
await send('POST', '/bank/clients', { email: 'ada@example.com', name: 'Ada' });
