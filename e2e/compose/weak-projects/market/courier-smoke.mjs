// An ordinary smoke test of the routes in courier.mjs.
import { send } from './client.mjs';

await send('POST', '/fares');
await send('POST', '/pickups');
