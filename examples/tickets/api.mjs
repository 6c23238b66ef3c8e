/** Lists the free seats and books them. */
import { createServer } from 'node:http';

const ROUTES = { 'GET /shows': '/free', 'POST /bookings': '/take', 'GET /bookings': '/taken' };

async function callSeats(method, path) {
  const response = await fetch(`http://seats:8000${path}`, { method });
  if (!response.ok) throw new Error(`seats responded with ${response.status}`);
  return response.json();
}

const server = createServer(async ({ method, url }, response) => {
  const { pathname, search } = new URL(url, 'http://api');
  const path = ROUTES[`${method} ${pathname}`];
  try {
    if (path === undefined) send(response, 404, { error: 'not found' });
    else send(response, 200, await callSeats(method, path + search));
  } catch (error) {
    console.log(`${method} ${url} failed: ${error.message}`);
    send(response, 502, { error: error.message });
  }
}).listen(8000);

function send(response, status, value) {
  // A connection that is kept alive would keep a stopping server running.
  response.writeHead(status, { 'Content-Type': 'application/json', ...(!server.listening && { Connection: 'close' }) });
  response.end(JSON.stringify(value));
}

process.on('SIGTERM', () => server.close(() => process.exit()));
