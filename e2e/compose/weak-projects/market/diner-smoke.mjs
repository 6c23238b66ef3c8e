// An ordinary smoke test of the routes in diner.mjs.
import { send } from './client.mjs';

await send('POST', '/diner/wish');
const { dishes } = await send('POST', '/diner/menu');
await send('POST', '/diner/price', { dishId: dishes[0].id, cents: 950 });
await send('POST', '/diner/leave', { cookId: 1 });
await send('POST', '/diner/photo');
await send('POST', '/diner/hours', { hours: { monday: 8 } });
await send('POST', '/diner/cheer');
await send('POST', '/diner/close');
await send('POST', '/diner/sign');
