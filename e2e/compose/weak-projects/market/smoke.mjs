// An ordinary smoke test: each write once, and never two at a time.
import { send } from './client.mjs';

const member = await send('POST', '/members', { name: 'Ada' });
await send('POST', `/orders/${(await send('POST', '/orders', { sku: 'lamp' })).id}/pay`);
await send('POST', `/orders/${(await send('POST', '/orders', { sku: 'desk' })).id}/cancel`);
await send('POST', '/transfers', { amount: 7 });
await send('PATCH', '/product/title', { title: 'Desk lamp' });
await send('PATCH', '/product/price', { price: 25 });
await send('POST', `/carts/${(await send('POST', '/carts')).id}/checkout`);
await send('POST', '/webhook', { id: 'evt_1a2b3c4d5e6f', amount: 30 });
await send('POST', '/uploads', { name: 'photo' });
await send('POST', '/folders', { name: 'Holidays' });
await send('POST', '/keys');
const show = await send('POST', '/shows', { seats: 8 });
await send('POST', `/shows/${show.id}/bookings`, { guest: 'Ada' });
await send('POST', `/shows/${show.id}/passes`, { memberId: member.id, note: 'On the aisle' });
const list = await send('POST', '/lists', { name: 'Wishes' });
await send('POST', `/lists/${list.id}/entries`, { text: 'A shelf' });
await send('DELETE', `/lists/${list.id}`);
await send('POST', '/settings', { name: 'colour', text: 'dark blue' });
await send('POST', '/purses/up');
await send('POST', '/purses/down');
await send('PUT', '/note', { text: 'Closed on Sunday' });
await send('POST', '/comments', { text: 'Nice lamp' });
await send('POST', '/alarms');
await send('POST', '/invoices');
await send('POST', '/basket', { sku: 'shelf' });
await send('POST', '/basket/order');
