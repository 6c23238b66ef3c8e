import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import net, { type AddressInfo } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { completePlan, PLAN_LIMITS, type LoadPlan } from '#core/shared/load/load-plan.ts';
import type { LoadSecond } from '#core/shared/load/load-second.ts';
import { summarise } from '#core/shared/load/load-summary.ts';
import { coverageText } from '#core/shared/load/report-numbers.ts';
import { reportInEnglish } from '#core/shared/load/report-texts.ts';
import { startGenerator } from './generator.ts';
import { SELF_SIGNED } from './self-signed.testing.ts';
import { wireTarget } from './target-requests.ts';

const servers: (http.Server | net.Server)[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) {
    if (server instanceof http.Server) server.closeAllConnections();
    server.close();
    await once(server, 'close');
  }
});

async function listen(server: http.Server | net.Server, host = '127.0.0.1'): Promise<string> {
  servers.push(server);
  server.listen(0, host);
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}
const serve = (handle: http.RequestListener) => listen(http.createServer(handle));

/** Real sockets, so only counts are asserted here. Timing is tested on a virtual clock in generator.test.ts. */
async function run(url: string, given: Partial<LoadPlan>) {
  const plan = completePlan({
    seed: 'real',
    warmupMs: 0,
    durationMs: PLAN_LIMITS.durationMsMax,
    timeoutMs: PLAN_LIMITS.timeoutMsMax,
    target: { kind: 'http', method: 'GET', url, headers: {}, body: null },
    ...given,
  });
  const rows = new Map<number, LoadSecond>();
  const generator = await startGenerator({
    plan,
    target: wireTarget(plan.target, null, 'run-1'),
    onReport(report) {
      for (const row of report.seconds) rows.set(row.second, { ...row, atMs: 0, ready: null });
    },
  });
  const { cpuS } = await generator.finished;
  return { plan, cpuS, summary: summarise(plan, [...rows.values()]) };
}
const constant = (rate: number): LoadPlan['loop'] => ({ kind: 'open', rate, shape: { kind: 'constant' } });

describe('generator', () => {
  test('sends everything that is due', async () => {
    let received = 0;
    const url = await serve((_, response) => response.end(String(++received)));
    const { summary, cpuS } = await run(url, { loop: constant(400), durationMs: 1_000 });
    expect(summary).toMatchObject({ offered: 400, sent: 400, ok: 400, failed: 0, notSent: 0 });
    expect(received).toBe(400);
    expect(cpuS).toBeGreaterThan(0);
  });

  test('opens one connection per concurrent request, and reuses it', async () => {
    const ports = new Set<number | undefined>();
    const url = await serve((request, response) => {
      ports.add(request.socket.remotePort);
      response.end('ok');
    });
    const { summary } = await run(url, { loop: { kind: 'closed', users: 4, thinkMs: 0 }, requestsMax: 400 });
    expect([summary.ok, ports.size]).toEqual([400, 4]);
  });

  test.each(['Content-Length: 10\r\n\r\nhalf', 'Transfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n'])(
    'fails a response that is truncated after %j',
    async (rest) => {
      const url = await serve(({ socket }) => socket.end(`HTTP/1.1 200 OK\r\n${rest}`));
      const { summary } = await run(url, { loop: constant(100), requestsMax: 5 });
      expect(summary).toMatchObject({ ok: 0, errors: { reset: 5 }, verdict: 'all-failed' });
    },
  );

  test('counts refusals, timeouts, statuses and broken connections by kind', async () => {
    const url = await serve((_, response) => response.writeHead(503).end());
    const refused = await run(url, { loop: constant(50), durationMs: 500 });
    expect(refused.summary.errors).toEqual({ 'status-503': 25 });
    const silent = await listen(net.createServer((socket) => void socket.resume()));
    expect((await run(silent, { loop: constant(50), durationMs: 500, timeoutMs: 200 })).summary).toMatchObject({
      ok: 0,
      failed: 25,
      errors: { timeout: 25 },
    });
    const rude = await listen(net.createServer((socket) => void socket.on('data', () => socket.destroy())));
    expect((await run(rude, { loop: constant(50), durationMs: 500 })).summary.errors).toEqual({ reset: 25 });
    const odd = await listen(
      net.createServer((socket) => void socket.on('data', () => socket.write('220 mail\r\n\r\n'))),
    );
    expect((await run(odd, { loop: constant(50), durationMs: 500 })).summary.errors).toEqual({ 'not-http': 25 });
    const gone = net.createServer();
    const nobody = await listen(gone);
    servers.splice(servers.indexOf(gone), 1);
    gone.close();
    await once(gone, 'close');
    expect((await run(nobody, { loop: constant(50), durationMs: 500 })).summary.errors).toEqual({ refused: 25 });
  });

  test.each(['127.0.0.1', '::1'])('reaches a server by name that listens on %s only', async (host) => {
    const server = http.createServer((_, response) => response.end('ok'));
    const url = (await listen(server, host)).replace('127.0.0.1', 'localhost');
    const { summary } = await run(url, { loop: constant(50), durationMs: 500 });
    expect(summary).toMatchObject({ ok: 25, errors: {} });
  });

  test('retries an idempotent request if the server has just closed its connection', async () => {
    // Closes a connection when a request takes it over 150 bytes: the third GET, or the second POST.
    const url = await serve((request, response) => {
      if (request.socket.bytesRead > Number(request.headers['x-size'])) request.socket.destroy();
      else response.end('ok');
    });
    const send = (method: string, size: number) =>
      run(url, {
        loop: { kind: 'closed', users: 1, thinkMs: 0 },
        requestsMax: 20,
        thresholds: [{ metric: 'errors', limitShare: 0.5 }],
        target: { kind: 'http', method, url, headers: { 'x-size': String(size) }, body: null },
      });
    const { summary } = await send('GET', 150);
    expect(summary).toMatchObject({ ok: 20, failed: 0, resent: 9, judgements: [{ verdict: 'inconclusive' }] });
    expect(coverageText(summary, reportInEnglish)).toContain('9 resent after their connection closed');
    expect((await send('POST', 150)).summary).toMatchObject({ ok: 10, errors: { reset: 10 } });
  });

  test('reports a certificate error, and accepts the certificate in insecure mode', async () => {
    const server = https.createServer(SELF_SIGNED, (_, response) => response.end('ok'));
    const url = (await listen(server)).replace('http://127.0.0.1', 'https://localhost');
    const target = { kind: 'http', method: 'GET', url, headers: {}, body: null } as const;
    const strict = await run(url, { loop: constant(50), durationMs: 200, target });
    expect(strict.summary.errors).toEqual({ 'certificate-self-signed': 10 });
    const insecure = await run(url, { loop: constant(50), durationMs: 200, target: { ...target, insecure: true } });
    expect(insecure.summary).toMatchObject({ ok: 10, errors: {} });
  });

  test('sends 1,000 requests sequentially', async () => {
    let under = 0;
    let most = 0;
    const url = await serve((_, response) => {
      most = Math.max(most, ++under);
      setImmediate(() => {
        under -= 1;
        response.end('ok');
      });
    });
    const loop = { kind: 'closed', users: 1, thinkMs: 0 } as const;
    const { summary } = await run(url, { loop, requestsMax: 1_000 });
    expect(summary).toMatchObject({ sent: 1_000, ok: 1_000 });
    expect(most).toBe(1);
  });
});
