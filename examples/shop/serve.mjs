/** A minimal HTTP server: the result of `answer(method, path, body)` is sent as JSON; an exception becomes a 502. */
import { createServer } from 'node:http';

let server = null;

// A server finishes its requests before it exits.
process.on('SIGTERM', () => (server === null ? process.exit() : server.close(() => process.exit())));

export function serve(answer) {
  server = createServer(async (request, response) => {
    let body = '';
    for await (const chunk of request) body += chunk;
    const send = (status, value) => {
      // A connection that is kept alive would keep a stopping server running.
      if (!server.listening) response.setHeader('Connection', 'close');
      response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(value));
    };
    try {
      const value = await answer(request.method, request.url, body === '' ? null : JSON.parse(body));
      send(value === undefined ? 404 : 200, value ?? { error: 'not found' });
    } catch (error) {
      console.log(`${request.method} ${request.url} failed: ${error.message}`);
      send(502, { error: error.message });
    }
  }).listen(8000, () => console.log('listens on port 8000'));
}

/** Calls another service. Throws on an error response or after a two-second timeout. */
export async function ask(url, body) {
  const request = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) };
  const response = await fetch(url, { ...request, signal: AbortSignal.timeout(2_000) });
  if (!response.ok) throw new Error(`${url} answered ${response.status}`);
  return response.json();
}
