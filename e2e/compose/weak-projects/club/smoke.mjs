// An ordinary smoke test. Its argument is the site's URL.
const site = process.argv[2];
const cookie = await (await fetch(`${site}/login`, { method: 'POST' })).text();

async function send(method, path, fields) {
  const headers = { cookie, 'x-note': 's3cret' };
  const response = await fetch(site + path, { method, headers, ...(fields && { body: JSON.stringify(fields) }) });
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status}`);
  return response.text();
}

await send('GET', `/events/${Date.now()}?view=s3cret`);
await send('POST', '/events', { title: 's3cret', agenda: ['s3cret'.repeat(20_000)] });
const { id } = JSON.parse(await send('POST', '/drafts', {}));
await send('POST', '/votes', { draft: id, token: await send('GET', '/form') });
await send('DELETE', '/events/1');
