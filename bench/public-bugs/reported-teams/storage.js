// A mock object store.
const express = require('express');

const objects = new Map();
express()
  .use(express.json())
  .all('/attachments/:key', ({ method, body, params: { key } }, response) => {
    if (method === 'GET') return objects.has(key) ? response.json(objects.get(key)) : response.sendStatus(404);
    if (method === 'PUT') objects.set(key, body);
    if (method === 'DELETE') objects.delete(key);
    return response.json({});
  })
  .listen(8000);
