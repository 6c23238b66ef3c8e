// What a smoke test would send: a cart, and its checkout.
import { execSync } from 'node:child_process';

const address = execSync('docker compose port api 8000', { cwd: import.meta.dirname, encoding: 'utf8' }).trim();
const headers = { 'content-type': 'application/json' };
const post = (path, body) =>
  fetch(`http://${address}${path}`, { method: 'POST', headers, body: JSON.stringify(body) }).then((r) => r.json());

const { id } = await post('/carts', { note: 'two lamps' });
await post(`/carts/${id}/checkout`, {});
