/** Sends the user's requests to a local server that stands in for a project's published port. */
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { parseHar } from '#core/compose/workload/har-requests.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import { checkRequest } from '#core/compose/resilience/facts/preflight.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { startTraffic } from './synthetic-traffic.ts';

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
  return { port, server, start, nextRequest, nodes: snapshot.nodes, signal: closing.signal };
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
