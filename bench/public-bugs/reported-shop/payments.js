// A mock payment provider: every payment succeeds, and a repeated idempotency key returns the first result.
const { randomUUID } = require('node:crypto');
const { createServer } = require('node:http');

const objects = new Map();
createServer((request, response) => {
  let body = '';
  request
    .on('data', (chunk) => (body += chunk))
    .on('end', () => {
      const [, kind, id] = request.url.split('/');
      const key = request.headers['idempotency-key'] ?? randomUUID();
      if (request.method === 'POST' && !objects.has(key)) {
        objects.set(key, {
          id: randomUUID(),
          ...JSON.parse(body),
          status: kind === 'subscriptions' ? 'active' : 'succeeded',
        });
        console.log('created', kind);
      }
      const object = objects.get(key) ?? [...objects.values()].find((each) => each.id === id);
      response.writeHead(object ? 200 : 404, { 'Content-Type': 'application/json' }).end(JSON.stringify(object ?? {}));
    });
}).listen(8000);
