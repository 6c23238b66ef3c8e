import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const [sessions, tokens, drafts] = [new Set(), new Set(), new Set()];
const failed = new Set();
let deletions = 0;

function issue(set) {
  const secret = `s3cret-${randomUUID()}`;
  set.add(secret);
  return secret;
}

async function web({ method, url, headers }, body) {
  if (url === '/deletions') return [200, String(deletions)];
  if (url === '/failed') return [200, JSON.stringify([...failed])];
  if (url === '/login') return [200, issue(sessions)];
  if (!sessions.has(headers.cookie)) return [401];
  if (url === '/form') return [200, issue(tokens)];
  if (url === '/votes' && !tokens.delete(JSON.parse(body).token)) return [403];
  if (url === '/votes' && !drafts.delete(JSON.parse(body).draft)) return [409];
  if (method === 'DELETE') deletions += 1;
  const response = await fetch('http://roster:8000/names', { method, signal: AbortSignal.timeout(2_000) });
  const names = await response.text();
  return [200, url === '/drafts' ? JSON.stringify({ id: issue(drafts) }) : names];
}

const serve = process.argv[2] === 'web' ? web : async () => [200, 'ok'];
createServer((request, response) => {
  text(request)
    .then((body) => serve(request, body))
    .catch(() => {
      failed.add(request.url);
      return [503];
    })
    .then(([status, body]) => response.writeHead(status).end(body))
    .catch(() => response.destroy());
}).listen(8000);
