// An ordinary smoke test of the routes in kiosk.mjs.
import { send } from './client.mjs';

await send('POST', '/discounts', { code: 'WELCOME', cents: 40 });
await send('POST', '/stamps', { cents: 85 });
await send('PATCH', '/stall', { sign: 'Papers' });
await send('DELETE', `/papers/${(await send('POST', '/papers')).id}`);
await send('DELETE', '/poster');
await send('DELETE', `/coats/${(await send('POST', '/coats')).id}`);
await send('POST', `/umbrellas/${(await send('POST', '/umbrellas')).id}/return`, { clerk_id: 1 });
await send('DELETE', '/bike');
await send('POST', '/purchase/callback');
await send('GET', '/purchase/return');
await send('POST', '/topups', { card: 'blue' });
await send('POST', '/daypasses', { day: 'monday' });
await send('POST', '/regulars', { name: 'Ada' });
await send('POST', '/tips');
await send('GET', '/tips');
