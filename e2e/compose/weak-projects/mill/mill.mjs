import { existsSync, writeFileSync } from 'node:fs';
import { createServer, get } from 'node:http';

if (process.argv[2] === 'silo') {
  const status = existsSync('/stale.lock') ? 500 : 200;
  writeFileSync('/stale.lock', '');
  createServer((_, response) => response.writeHead(status).end()).listen(8000);
} else
  setInterval(() => {
    get('http://silo:8000/grain', { agent: false }, (response) => response.resume()).on('error', () => undefined);
  }, 250);
