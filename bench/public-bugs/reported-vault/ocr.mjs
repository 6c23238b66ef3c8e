import { createServer } from 'node:http';

createServer((request, response) => {
  let text = '';
  request.on('data', (chunk) => (text += chunk));
  request.on('end', () => setTimeout(() => response.end(JSON.stringify({ text, pages: 1 })), 500));
}).listen(8000);
