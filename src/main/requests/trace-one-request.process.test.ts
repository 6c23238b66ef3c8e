import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { SELF_SIGNED } from '../load/self-signed.testing.ts';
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
