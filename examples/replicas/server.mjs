/** Serves one request at a time, for 40 ms each. */
import { createServer } from 'node:http';
import { hostname } from 'node:os';

let freeAtMs = 0;

createServer((request, response) => {
  if (request.url === '/health') return void response.end();
  freeAtMs = Math.max(freeAtMs, Date.now()) + 40;
  setTimeout(() => response.end(`served by ${hostname()}\n`), freeAtMs - Date.now());
}).listen(8000);
