import { execSync } from 'node:child_process';

const address = execSync('docker compose port api 8000', { cwd: import.meta.dirname, encoding: 'utf8' }).trim();

let cookie = '';

export async function send(method, path, body = {}, more = {}) {
  const headers = { 'content-type': 'application/json', ...(cookie && { cookie }), ...more };
  const content = method !== 'GET' && { body: JSON.stringify(body) };
  const response = await fetch(`http://${address}${path}`, { method, headers, ...content });
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status}`);
  cookie = response.headers.get('set-cookie') ?? cookie;
  return response.status === 204 || response.headers.get('content-type')?.startsWith('text/') ? null : response.json();
}
