import { createServer, get } from 'node:http';

const ignore = () => undefined;
const call = () => get('http://dock:8000/tide', { agent: false }, (response) => response.resume()).on('error', ignore);

if (process.argv[2] === 'dock')
  createServer({ headersTimeout: 0, requestTimeout: 0 }, (_, response) => response.end()).listen(8000);
else setInterval(call, 250);
