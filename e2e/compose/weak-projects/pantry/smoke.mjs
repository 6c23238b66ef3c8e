import { randomBytes } from 'node:crypto';
import fs from 'node:fs';

const { API_PORT, PHOTO_BYTES = 1_000 } = process.env;

async function send(method, path, body) {
  const response = await fetch(`http://127.0.0.1:${API_PORT}${path}`, { method, body });
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status}`);
  return response.json();
}

const { id } = await send('POST', '/jars');
await send('POST', `/jars/${id}/spoons`);
await send('POST', `/jars/${id}/photos`, randomBytes(Number(PHOTO_BYTES)));
await send('DELETE', `/jars/${id}`);
await send('POST', '/reminders');
const list = new URL('data/list.txt', import.meta.url);
fs.mkdirSync(new URL('.', list), { recursive: true });
fs.writeFileSync(list, 'flour');
await send('POST', '/imports');
// As in most suites, one test fails.
await send('POST', '/missing');
