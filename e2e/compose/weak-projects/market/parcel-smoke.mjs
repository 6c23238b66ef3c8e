// An ordinary smoke test of the route in kiosk.mjs whose provider calls back.
import { send } from './client.mjs';

await send('POST', '/parcels');
