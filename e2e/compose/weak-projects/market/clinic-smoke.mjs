// An ordinary smoke test of the routes in clinic.mjs.
import { send } from './client.mjs';

for (const path of ['/duties', '/leaves'])
  await send('POST', path, { owner: (await send('POST', '/doctors', { name: 'Ada' })).id });
await send('POST', '/bills');
await send('POST', '/surgeries');
