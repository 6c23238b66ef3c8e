import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { TAP_REPORT_INTERVAL_MS } from '#protocol/tap.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import type { RequestReport } from '#core/compose/requests/request-buffer.ts';
import { SELF_SIGNED } from '../../shared/load/self-signed.testing.ts';
import type { RequestListener } from './request-feed.ts';
import type { TracingContext } from './trace-sampler.ts';
import { traceOneRequest } from './trace-one-request.ts';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

async function refusalOf(server: Server, signal = AbortSignal.timeout(WAIT_TIMEOUT_MS)): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const ports = [{ container: 8443, host: port }];
  const snapshot = { project: {}, endpoints: null, nodes: [{ node: 'pay', tombstone: {}, service: { ports } }] };
  const taps = { watchRequests: () => ({ isOn: Promise.resolve(), stop: () => undefined }) };
  const options = { taps, getSnapshot: () => snapshot, keep: () => undefined } as unknown as TracingContext;
  const asked = { address: 'pay:8443/cards', method: 'GET', headers: {}, body: null };
  return traceOneRequest(options, asked, signal).then(
    () => 'none',
    (error: unknown) => String(error),
  );
}

test('a plain request to a TLS port fails with a hint to use the https:// URL', async () => {
  expect(await refusalOf(https.createServer(SELF_SIGNED))).toContain(
    'pay:8443/cards speaks TLS; write https://pay:8443/cards',
  );
  const plain = http.createServer((_, response) => response.writeHead(400).end());
  const refused = new AbortController();
  plain.once('clientError', (_, socket) => {
    socket.destroy();
    refused.abort();
  });
  expect(await refusalOf(plain, refused.signal)).toContain('AbortError');
});

test('an event stream is shown as unfinished, although a tap reports it only once it ends', async () => {
  const ended: RequestReport['requests'][number][] = [];
  const server = http.createServer(({ headers, socket }, response) => {
    const askedUs = Date.now() * 1_000;
    const times = { askedUs, sentUs: askedUs, answeredUs: askedUs, endedUs: askedUs + 1_000 };
    const ends = { from: OUTSIDE, to: 'web', seenBy: 'callee', port: 8000, callerPort: 1, protocol: 'http' } as const;
    const trace = String(headers['traceparent']).split('-')[1] ?? null;
    socket.once('close', () => ended.push({ ...ends, ...times, command: 'GET /events', outcome: 'answered', trace }));
    response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: tick\n\n');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  // The 30 s for the response are over as soon as its status has arrived.
  const deadline = new AbortController();
  const onStatus = () => void setImmediate(() => deadline.abort());
  subscribe('http.client.response.finish', onStatus);
  vi.spyOn(AbortSignal, 'timeout').mockReturnValue(deadline.signal);
  onTestFinished(() => {
    unsubscribe('http.client.response.finish', onStatus);
    vi.restoreAllMocks();
    server.close();
  });
  const watchRequests = (listener: RequestListener) => {
    const report = () => listener({ node: 'web', atMs: Date.now(), requests: ended.splice(0), leftOut: 0 });
    const timer = setInterval(report, TAP_REPORT_INTERVAL_MS);
    return { isOn: Promise.resolve(), stop: () => clearInterval(timer) };
  };
  const ports = [{ container: 8000, host: (server.address() as AddressInfo).port }];
  const nodes = [{ node: 'web', measuring: { state: 'on' }, tombstone: null, service: { ports } }];
  const snapshot = { project: {}, endpoints: null, faults: [], nodes };
  const context = { taps: { watchRequests }, getSnapshot: () => snapshot, keep: () => undefined };
  const input = { address: 'web:8000/events', method: 'GET', headers: {}, body: null };
  expect(
    await traceOneRequest(context as unknown as TracingContext, input, new AbortController().signal),
  ).toMatchObject({
    status: null,
    response: { outcome: 'unfinished', status: 200 },
    request: { call: { kind: 'GET /events', hasFailed: false } },
  });
});
