import { createServer } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';

const call = (url, method) => fetch(url, { method, signal: AbortSignal.timeout(2_000) }).then((one) => one.text());

/**
 * /signups?after=MS queues a mail, and GET /due takes those that are due. GET /resend sends one at once, and so does GET /
 * after POST /greet. Other requests do nothing.
 */
function web() {
  let [jobs, greets] = [[], false];
  createServer((request, response) => {
    const [{ pathname, searchParams }, nowMs] = [new URL(request.url, 'http://web'), Date.now()];
    if (pathname === '/signups') jobs.push(nowMs + Number(searchParams.get('after')));
    greets ||= pathname === '/greet';
    if (pathname === '/resend' || (pathname === '/' && greets))
      return void call('http://provider:8000/', 'POST')
        .finally(() => response.end())
        .catch(() => undefined);
    if (pathname !== '/due') return response.end();
    response.end(String(jobs.filter((atMs) => atMs <= nowMs).length));
    jobs = jobs.filter((atMs) => atMs > nowMs);
  }).listen(8000);
}

async function worker() {
  for (; ; await delay(200))
    for (let due = await call('http://web:8000/due').catch(() => 0); due > 0; due -= 1)
      console.log(
        await call('http://provider:8000/', 'POST').then(
          () => 'sent',
          () => 'failed',
        ),
      );
}

await { web, worker }[process.argv[2]]();
