import { createServer, get } from 'node:http';

let hasConnected = false;
function fail(error) {
  if (hasConnected) throw new Error(`${error.code} with the key ${['open', 'sesame'].join('-')}`);
}

function read(response) {
  hasConnected = true;
  response.resume();
}

if (process.argv[2] === 'archive') createServer((_, response) => response.end()).listen(8000);
else setInterval(() => get('http://archive:8000/issues', { agent: false }, read).on('error', fail), 250);
