// An ordinary smoke test of the routes in guestbook.mjs.
import { send } from './client.mjs';

await send('POST', '/guestbook/sign', { name: 'Ada' });
await send('POST', '/guestbook/like');
await send('POST', '/guestbook/pin');
await send('GET', '/guestbook/greet');
await send('POST', '/guestbook/greet', { name: 'Ada' });
await send('POST', '/guestbook/wish', { name: 'Ada' });
await send('POST', '/guestbook/visit');
