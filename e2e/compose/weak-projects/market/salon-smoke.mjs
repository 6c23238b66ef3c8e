// An ordinary smoke test of the routes in salon.mjs.
import { send } from './client.mjs';

await send('POST', '/salon/clients');
await send('POST', '/salon/rotate');
await send('POST', '/salon/visits');
await send('POST', '/salon/stamps');
await send('POST', '/salon/chair', { name: 'Ada King' });
await send('POST', '/salon/styles', { styles: ['Perm'] });
await send('POST', '/salon/chat');
// No such route exists.
await send('POST', '/salon/close').catch(() => undefined);
