/** Sends the user's requests to a local server that stands in for a project's published port. */
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { parseHar } from '#core/compose/workload/har-requests.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import { checkRequest } from '#core/compose/resilience/facts/preflight.ts';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { Recorder } from '#core/compose/resilience/recording/recorder.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { retryAfterMs } from './retry-after.ts';
import { recordingObserver } from './synthetic-traffic-observer.ts';
import { describeWorkload, startTraffic, type TrafficOptions } from './synthetic-traffic.ts';

async function openProject() {
  const server = http.createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const closing = new AbortController();
  onTestFinished(() => {
    closing.abort();
    server.close();
  });
  const service = { service: 'web', ports: [{ container: 80, host: port, protocol: 'tcp' }] };
  const snapshot = { nodes: [{ node: 'web', service }] } as ClusterSnapshot;
  const start = (...inputs: (string | RequestSpec)[]) =>
    startTraffic({ snapshot: async () => snapshot, closed: closing.signal }, inputs);
  const nextRequest = async () => (await once(server, 'request')) as [http.IncomingMessage, http.ServerResponse];
  const record = async (inputs: string[], options?: TrafficOptions) => {
    const [events, recorder] = [[] as RecordedEvent[], new Recorder()];
    const observer = recordingObserver(recorder, 'zqtest', (...more) => events.push(...more));
    const traffic = await startTraffic(
      { snapshot: async () => snapshot, closed: closing.signal },
      inputs,
      observer,
      options,
    );
    recorder.targets = traffic.requests.map(({ target }) => target);
    return { events, traffic, request: traffic.requests[0] ?? expect.unreachable() };
  };
  return { port, server, start, record, nextRequest, nodes: snapshot.nodes, signal: closing.signal };
}

test('a curl command arrives with its host name, credentials and bytes, and a new trace id each time', async () => {
  const { port, start, nextRequest } = await openProject();
  const { requests } = await start(
    String.raw`curl 'http://ada:pw@shop.localhost:${port}/a?b=é' -X PUT -b id=1 --data-binary $'\x08\xff'`,
  );
  for (const request of requests) request.isPaused = false;
  const [first] = await nextRequest();
  expect(first).toMatchObject({ method: 'PUT', url: '/a?b=%C3%A9' });
  expect(first.headers).toMatchObject({
    host: `shop.localhost:${port}`,
    cookie: 'id=1',
    authorization: 'Basic YWRhOnB3',
  });
  expect([...(await buffer(first))]).toEqual([0x08, 0xff]);
  const [second] = await nextRequest();
  expect(second.headers['traceparent']).not.toBe(first.headers['traceparent']);
});

test('secrets are redacted from the label of a request and from its redirect location', async () => {
  const { server, start, nodes, signal } = await openProject();
  server.on('request', (_, response) => response.writeHead(303, { location: '/login;id=s3cret?next=s3cret' }).end());
  const { requests } = await start('http://ada:s3cret@web:80/reset/s3cret?token=s3cret#s3cret');
  const request = requests[0] ?? expect.unreachable();
  await request.send(nodes, signal);
  expect(checkRequest(request.evidenceSince(0), null).check).toEqual({
    request: 'GET web:80/reset/*?token=…',
    status: 303,
    location: '/login',
    services: null,
    isRedacted: true,
    problem: 'rejected',
  });
});

test('HTTPS to a plain HTTP port fails with a hint to use http://', async () => {
  const { start, nodes, signal } = await openProject();
  const request = (await start('https://web:80/')).requests[0] ?? expect.unreachable();
  await request.send(nodes, signal);
  expect(request.evidenceSince(0)).toMatchObject({ responses: [], error: 'the port does not use TLS; write http://' });
});

test('a port outside the project is skipped in a HAR file, and rejected in a curl command', async () => {
  const [{ port, start }, other] = [await openProject(), await openProject()];
  const har = (urls: string[]) => {
    const entries = urls.map((url) => ({ request: { method: 'GET', url } }));
    return parseHar(JSON.stringify({ log: { entries } }), 'site.har').requests;
  };
  const outside = `http://localhost:${other.port}/`;
  const pages = 'a b c d e f g h i j k l'.split(' ').map((page) => `http://localhost:${port}/${page}`);
  const { requests, warnings } = await start(...har([outside, ...pages]));
  expect(requests.map(({ label }) => label)).toEqual(
    'a b c d e f g h i j'.split(' ').map((page) => `GET web:80/${page}`),
  );
  expect(warnings.map(({ values }) => values)).toEqual([
    { count: 1, ports: String(other.port) },
    { used: 10, count: 12 },
  ]);
  await expect(start(...har([outside]))).rejects.toThrow('no request of the HAR file goes to the project');
  await expect(start(`curl ${outside}`)).rejects.toThrow('does not belong to the project');
});

const WRITE = 'POST web:80/notes?text={value}';

test('a compressed body is read, and the recording gets only the result', async () => {
  const { server, record, nodes, signal } = await openProject();
  const bodies = { POST: '{"errors":[{"message":"s3cret"}]}', GET: 's3cret' };
  server.on('request', ({ method }, response) =>
    response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(bodies[method as 'GET'])),
  );
  const { events, traffic, request } = await record([WRITE, 'GET web:80/notes']);
  for (const one of traffic.requests) await one.send(nodes, signal);
  expect(events.find(({ type }) => type === 'write')).toMatchObject({ status: 200, isFailed: true });
  expect(events.at(-1)).toMatchObject({ type: 'read', own: 1, body: 1 });
  expect(JSON.stringify(events)).not.toContain('s3cret');
  expect(checkRequest(request.evidenceSince(0), null).warning?.text).toBe('resilience.preflight.failed');
});

test('an expected text that no response has is an error', async () => {
  const { server, record, nodes, signal } = await openProject();
  server.on('request', (_, response) => response.end('Saved'));
  const { traffic, request } = await record([WRITE], { expected: ['Saved', 'Stored'] });
  await request.send(nodes, signal);
  expect(() => describeWorkload(traffic, 0)).toThrow('contains "Stored"');
  await expect(record(['GET web:80/'], { expected: ['Saved'] })).rejects.toThrow('no request writes');
});

test('nothing is sent before Retry-After, and nothing at all once the quota is used up', async () => {
  const { server, record, nodes, signal } = await openProject();
  const waits = ['1', '3600'];
  server.on('request', (_, response) => response.writeHead(429, { 'retry-after': waits.shift() ?? '' }).end());
  const { events, request } = await record([WRITE]);
  for (let copy = 0; copy < 3; copy += 1) await request.send(nodes, signal);
  const [first, last] = events.flatMap((event) => (event.type === 'paced' ? (event.limit ?? []) : []));
  const writes = events.filter((event) => event.type === 'write');
  expect(writes).toMatchObject([{ isThrottled: true }, { isThrottled: true }]);
  expect(writes[1]?.startMs).toBeGreaterThanOrEqual(first?.untilMs ?? Infinity);
  expect([first?.isUsedUp, last?.isUsedUp]).toEqual([undefined, true]);
});

test.each([
  ['between a success and the end of the observation', 200, false, true],
  ['before any success', 503, false, undefined],
  ['after the observation', 200, true, undefined],
])('whether 503 with Retry-After is throttling: %s', async (_, firstStatus, isObserved, expected) => {
  const { server, record, nodes, signal } = await openProject();
  const statuses = [firstStatus];
  server.on('request', (__, response) => response.writeHead(statuses.shift() ?? 503, { 'retry-after': '1' }).end());
  const { events, traffic, request } = await record([WRITE]);
  await request.send(nodes, signal);
  if (isObserved) describeWorkload(traffic, 0);
  await request.send(nodes, signal);
  expect(events.findLast((event) => event.type === 'write')?.isThrottled).toBe(expected);
  expect(events.some(({ type }) => type === 'paced')).toBe(expected === true);
});

test.each([
  [{ 'retry-after': ' 30 ' }, 30_000],
  [{ 'retry-after': 'Fri, 15 Jan 2027 09:00:30 GMT', date: 'Fri, 15 Jan 2027 09:00:00 GMT' }, 30_000],
  [{ 'x-ratelimit-reset': '1800000030' }, 30_000],
  [{ 'x-ratelimit-reset': '2027-01-15T08:00:30.000Z' }, 30_000],
  [{ ratelimit: 'limit=100, remaining=0, reset=30' }, 30_000],
  [{ ratelimit: '"day";r=900;t=79200, "burst";r=0;t=30' }, 30_000],
  [{ ratelimit: ['"a, t=9";r=0;t=1', '"minute";t=30;r=0', '"day";r=5;t=79200'] }, 30_000],
  [{ 'x-ratelimit-remaining': '0, 900', 'x-ratelimit-reset': '30, 79200' }, 30_000],
  [{ 'x-ratelimit-reset': 'Fri, 15 Jan 2027 08:00:30 GMT' }, 30_000],
  [{ 'retry-after': 'soon' }, null],
  [{}, null],
])('the headers %j ask for a wait of %s ms', (headers, waitMs) => {
  expect(retryAfterMs(headers, 1_800_000_000_000)).toBe(waitMs);
});

test('an expected text is found on the page to which a form redirects', async () => {
  const { server, record, nodes, signal } = await openProject();
  let flash = 'Saved';
  server.on('request', ({ method, headers }: http.IncomingMessage, response: http.ServerResponse) => {
    if (method === 'POST') response.writeHead(302, { location: '/orders', 'set-cookie': `flash=${btoa(flash)}` }).end();
    else response.end(atob(headers.cookie?.replace('flash=', '') ?? ''));
  });
  const { events, request } = await record(['POST web:80/orders -d note={value}'], { expected: ['Saved'] });
  for (flash of ['Saved', 'Sorry', 'Saved']) await request.send(nodes, signal);
  expect(events.map((event) => 'isFailed' in event)).toEqual([false, true, false]);
});
