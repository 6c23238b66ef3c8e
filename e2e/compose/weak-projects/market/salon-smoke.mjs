// An ordinary smoke test of the routes in salon.mjs.
import { send } from './client.mjs';

await send('POST', '/salon/clients');
await send('POST', '/salon/rotate');
await send('POST', '/salon/visits');
// No such route exists.
await send('POST', '/salon/close').catch(() => undefined);
