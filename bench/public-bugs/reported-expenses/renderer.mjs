import { createServer } from 'node:http';

createServer((request, response) => {
  let body = '';
  request.on('data', (chunk) => (body += chunk));
  request.on('end', () => setTimeout(() => response.end(`REPORT\n${body}`), 300));
}).listen(8000);
