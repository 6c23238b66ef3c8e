const fetch = require(`node-fetch-${process.env.V}`);
require('../serve')(async (request) => {
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), 2000);
  const response = await fetch(`http://catalog:8000${request.url}`, { signal: abort.signal }).finally(() =>
    clearTimeout(timer),
  );
  return response.json();
}, 0);
