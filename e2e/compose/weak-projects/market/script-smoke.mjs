// Two writes of smoke.mjs: one with a race, and one that ignores a failed statement.
import { send } from './client.mjs';

await send('POST', '/members', { name: 'Ada' }, { authorization: 'Bearer sesame' });
await send('POST', '/orders', { sku: 'lamp' });
