// Keeps what is put in memory, so no restore reaches it. It serves as the file store, the cache and the payment service.
import { randomUUID } from 'node:crypto';
import http from 'node:http';
import { json, text } from 'node:stream/consumers';

const files = new Map();

http
  .createServer(async (request, response) => {
    const { method, url } = request;
    if (method === 'POST') return response.end(JSON.stringify({ id: randomUUID(), ...(await json(request)) }));
    if (method === 'PUT') files.set(url, await text(request));
    if (method === 'DELETE') files.delete(url);
    return response.end(method === 'GET' ? files.get(url) : '');
  })
  .listen(8000);
