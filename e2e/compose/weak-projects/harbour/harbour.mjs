import { createServer, get } from 'node:http';

const status = (url) =>
  new Promise((resolve) => {
    get(url, { agent: false }, (response) => resolve(response.resume().statusCode)).on('error', () => resolve(null));
  });

const roles = {
  idle: () => setInterval(() => undefined, 1e9),
  berths() {
    createServer((_, response) => response.end('free')).listen(8000);
    createServer((_, response) => {
      response.writeHead(200, { 'content-type': 'text/event-stream' });
      setInterval(() => response.write('data: tide\n\n'), 200);
    }).listen(8001);
  },
  site() {
    createServer(async (_, response) => {
      response.writeHead((await status('http://gate:8000/berths')) ?? 404).end();
    }).listen(8000);
  },
  visitors: () => setInterval(() => status('http://site:8000/berths'), 250),
  /** Retries until its first connection, and never after it. */
  radio() {
    roles.idle();
    const request = get('http://gate:8001/events', (events) => events.on('error', () => undefined).resume());
    request.on('error', () => request.res ?? setTimeout(roles.radio, 250));
  },
};

roles[process.argv[2]]();
