// Four writes of smoke.mjs, which need no replica.
import { send } from './client.mjs';

await send('POST', '/members', { name: 'Ada' });
await send('POST', '/transfers', { amount: 7 });
await send('POST', '/webhook', { id: 'evt_1a2b3c4d5e6f', amount: 30 });
await send('POST', '/invoices');
