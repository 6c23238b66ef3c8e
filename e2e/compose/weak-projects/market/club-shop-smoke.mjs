// An ordinary smoke test of the limits in club.mjs. USERS names who logs in; the last one writes.
import { send } from './client.mjs';

for (const user of (process.env.USERS ?? 'ann').split(','))
  await send('POST', '/club/login', { user, password: 'test' });
for (const name of ['pupils', 'refund', 'basket', 'checkout'])
  await send('POST', `/club/${name}`, await send('GET', '/club/form'));
