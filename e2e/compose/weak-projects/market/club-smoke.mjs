// An ordinary smoke test of the routes in club.mjs.
import { send } from './client.mjs';

await send('POST', '/club/login', { user: 'ann', password: 'test' });
for (const name of ['fees', 'members', 'cards', 'teams'])
  await send('POST', `/club/${name}`, await send('GET', '/club/form'));
await send('POST', '/club/logout');
