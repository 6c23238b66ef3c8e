// An ordinary smoke test of the route in clinic.mjs that calls a host outside the project, and of one that does not.
import { send } from './client.mjs';

await send('POST', '/referrals');
await send('POST', '/doctors', { name: 'Ada' });
