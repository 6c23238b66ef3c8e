// Keeps what is put in memory, so no restore reaches it. It serves as the file store and as the cache.
import http from 'node:http';
import { text } from 'node:stream/consumers';

const files = new Map();

http
  .createServer(async (request, response) => {
    if (request.method === 'PUT') files.set(request.url, await text(request));
    if (request.method === 'DELETE') files.delete(request.url);
    response.end(request.method === 'GET' ? files.get(request.url) : '');
  })
  .listen(8000);
