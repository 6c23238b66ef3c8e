// An ordinary smoke test of the routes in studio.mjs.
import { send } from './client.mjs';

const post = (...request) => send('POST', ...request);

const [ada, bob] = [await post('/dancers', { name: 'Ada' }), await post('/dancers', { name: 'Bob' })];
await post('/offers', { from: ada.id, to: bob.id });
await send('PUT', `/dancers/${bob.id}/teacher`, { teacher: ada.id });
await post(`/dancers/${ada.id}/leave`, { password: 'correct-horse' });
await post('/auth/refresh', { token: (await post('/vouchers')).token });
await post('/recover', { token: '5f2b8c1d9e7a4036', password: 'battery-staple' });
await post('/notices', { text: 'No class today' });
await post('/rosters', { week: 12 });
await post('/lessons', { amount: 1900, day: 'monday' });
await post('/quotes', { amount: 1900 });
await post('/applause');
await post('/payouts', { month: 'May' });
await send('PATCH', `/clips/${(await post('/clips', { title: 'Waltz' })).id}`, { title: 'Tango' });
await post('/genres', { name: 'Swing' });
await post('/tickets/reserve');
await send('GET', '/tickets');
await post('/plan/events', { id: 'evt_9f8e7d6c5b4a', state: 'active' });
await post('/plan/events', { id: 'evt_0a1b2c3d4e5f', state: 'cancelled' });
await import('./shelf-smoke.mjs');
