// An ordinary smoke test of the routes in clinic.mjs that depend on a read.
import { send } from './client.mjs';

await send('POST', '/allergies', { name: 'nuts' });
await send('POST', '/checkups');
