// An ordinary smoke test of the routes in billing.mjs.
import { createHmac } from 'node:crypto';
import { send } from './client.mjs';

const [event, time] = [{ id: 'evt_1', type: 'invoice.paid' }, Math.ceil(Date.now() / 1000)];
const digest = createHmac('sha256', 'whsec_test').update(`${time}.${JSON.stringify(event)}`);
await send('POST', '/billing/events', event, { 'stripe-signature': `t=${time},v1=${digest.digest('hex')}` });
await send('POST', '/billing/confirm', { title: 'A new roof' });
await send('POST', '/billing/audit');
await send('POST', '/billing/refunds');
