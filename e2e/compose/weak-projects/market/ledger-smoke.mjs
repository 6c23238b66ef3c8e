// An ordinary smoke test of the routes in ledger.mjs.
import { send } from './client.mjs';

await send('POST', '/ledger/post');
await send('POST', '/ledger/close');
await send('POST', '/ledger/open');
await send('POST', '/ledger/import', { amounts: [250, 975] });
