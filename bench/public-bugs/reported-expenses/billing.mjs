import { createServer } from 'node:http';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

const file = '/tmp/subscriptions.json';
const subscriptions = existsSync(file) ? JSON.parse(readFileSync(file)) : {};
createServer((request, response) => {
  const id = request.url.split('/')[2];
  if (request.method === 'PUT') subscriptions[id] = { id, status: 'active' };
  if (request.method === 'DELETE' && subscriptions[id]) subscriptions[id].status = 'canceled';
  if (request.method !== 'GET') {
    writeFileSync(`${file}.tmp`, JSON.stringify(subscriptions));
    renameSync(`${file}.tmp`, file);
  }
  response.writeHead(subscriptions[id] ? 200 : 404, { 'content-type': 'application/json' });
  response.end(JSON.stringify(subscriptions[id] ?? {}));
}).listen(8000);
