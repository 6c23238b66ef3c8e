// An ordinary smoke test of the routes in office.mjs, and then of those in forum.mjs.
import { send } from './client.mjs';

const post = (...request) => send('POST', ...request);

const user = await post('/users', { email: 'ada@example.org' });
await send('PUT', `/addresses/${(await post(`/users/${user.id}/addresses`, { street: 'Mill Lane' })).id}/default`);
const page = await post('/pages', { title: 'About us' });
await send('PATCH', `/pages/${page.id}`, { slug: 'about' });
await post(`/pages/${page.id}/likes`, { userId: user.id });
await post(`/payments/${(await post('/payments', { cents: 12000 })).id}/refunds`, { cents: 1500 });
const account = await post('/accounts');
await post(`/accounts/${account.id}/deposits`, { amount: '250.00' });
await post(`/accounts/${account.id}/withdrawals`, { amount: '19.90' });
await post(`/invites/${(await post('/invites')).token}/accept`, { email: 'bob@example.org' });
await post('/charges', { cents: 900 }, { 'idempotency-key': crypto.randomUUID() });
const project = await post('/projects');
const tasks = [
  await post(`/projects/${project.id}/tasks`, { title: 'Draft' }),
  await post(`/projects/${project.id}/tasks`, { title: 'Review' }),
];
for (const { id } of tasks) await post(`/tasks/${id}/done`);
const slot = await post('/slots', { at: 'Monday' });
await send('PUT', `/appointments/${(await post('/appointments', { patient: 'Cy' })).id}/slot`, { slotId: slot.id });
const team = await post('/teams');
await post(`/teams/${team.id}/admins`, { name: 'Ada' });
await send('DELETE', `/admins/${(await post(`/teams/${team.id}/admins`, { name: 'Bob' })).id}`);
await post(`/tickets/${(await post('/tickets', { title: 'Broken lamp' })).id}/claim`, { userId: user.id });
await import('./forum-smoke.mjs');
