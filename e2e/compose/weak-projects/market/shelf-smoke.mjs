// An ordinary smoke test of the routes in shelf.mjs.
import { send } from './client.mjs';

const { id } = await send('POST', '/books', { title: 'Emma' });
await send('POST', '/books/list');
await send('PUT', `/books/${id}`, { price: 12 });
await send('GET', `/books/${id}`);
await send('PUT', `/books/${id}/title`, { title: 'Persuasion' });
await send('POST', `/books/${id}/bids`, {});
await send('POST', `/books/${id}/lend`, {});
