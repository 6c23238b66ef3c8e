import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

let notes = [];

/** POST /notes?text=a adds a note, DELETE /notes removes all, and every request lists them. */
async function store({ method, url }) {
  if (method === 'POST') notes.push(new URL(url, 'http://store').searchParams.get('text'));
  if (method === 'DELETE') notes = [];
  if (method !== 'GET' && process.env.BACKUP) writeFileSync(process.env.BACKUP, JSON.stringify(notes));
  return JSON.stringify(notes);
}

/** The defect: a write whose response was lost is sent again. */
async function web({ method, url }) {
  if (url === '/exit') process.exit(1);
  const call = async () =>
    (await fetch(`http://store:8000${url}`, { method, signal: AbortSignal.timeout(2_000) })).text();
  return method === 'POST' ? call().catch(call) : call();
}

createServer((request, response) => {
  ({ store, web })[process.argv[2]](request).then(
    (body) => response.writeHead(200, { 'content-type': 'application/json' }).end(body),
    () => response.writeHead(503).end(),
  );
}).listen(8000);
