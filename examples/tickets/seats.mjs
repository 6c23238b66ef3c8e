/** Counts the free seats, in memory. */
import { createServer } from 'node:http';

let free = 1_000_000;

const server = createServer(({ method, url }, response) => {
  const isTake = method === 'POST' && url === '/take';
  if (isTake) free -= 1;
  response.writeHead(isTake || url === '/free' ? 200 : 404, { 'Content-Type': 'application/json' });
  response.end(JSON.stringify({ free }));
}).listen(8000);

process.on('SIGTERM', () => server.close(() => process.exit()));
