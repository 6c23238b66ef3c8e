// Keeps what is put in memory, so no restore reaches it. It serves as the file store, the cache and the payment service.
import { randomUUID } from 'node:crypto';
import http from 'node:http';
import { json, text } from 'node:stream/consumers';

const [files, events] = [new Map(), new Set()];

/** A request that names a `callback` is sent there a second later, but only once for each `eventId`. */
function withCallback(body) {
  const call = () => fetch(body.callback, { method: 'POST', body: JSON.stringify(body) }).catch(console.error);
  if (body.callback && !events.has(body.eventId)) setTimeout(call, 1_000);
  if (body.eventId) events.add(body.eventId);
  return body;
}

http
  .createServer(async (request, response) => {
    const { method, url } = request;
    if (method === 'POST')
      return response.end(JSON.stringify({ id: randomUUID(), ...withCallback(await json(request)) }));
    if (method === 'PUT') files.set(url, await text(request));
    if (method === 'DELETE') files.delete(url);
    return response.end(method === 'GET' ? files.get(url) : '');
  })
  .listen(8000);
