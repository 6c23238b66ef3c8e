/** The public site: the programme and the checkout. */
import { createServer } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';

const ROUTES = { 'GET /': '/shows', 'POST /buy': '/bookings', 'GET /bookings': '/bookings' };

/** Tries once more if the connection fails. Both attempts together have two seconds. */
async function callApi(method, path) {
  const signal = AbortSignal.timeout(2000);
  const attempt = () => fetch(`http://api:8000${path}`, { method, signal });
  const response = await attempt().catch(async (error) => {
    if (signal.aborted) throw error;
    await delay(100);
    return attempt();
  });
  if (!response.ok) throw new Error(`api responded with ${response.status}`);
  return response.json();
}

const server = createServer(async ({ method, url }, response) => {
  const { pathname, search } = new URL(url, 'http://web');
  const path = ROUTES[`${method} ${pathname}`];
  try {
    if (path === undefined) send(response, 404, { error: 'not found' });
    else send(response, 200, await callApi(method, path + search));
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

process.on('SIGTERM', () => process.exit());
