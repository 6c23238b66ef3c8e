import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { LABEL_PREFIX, labelKeys } from '../../shared/engine/engine-names.ts';
import { ApiClient } from './api-client.ts';
import { ClusterObjects } from './cluster-objects.ts';

/** Counts its runs in the file of its first argument, and prints the token in the file of its second. */
const LOGIN = `const fs = require('fs');
fs.appendFileSync(process.argv[1], '.');
const token = fs.readFileSync(process.argv[2], 'utf8');
if (token === '') process.exit(Number(process.stderr.write('the session has expired')));
console.log(JSON.stringify({ status: { token } }));`;

const newFile = (): string => path.join(mkdtempSync(path.join(tmpdir(), 'orrery-api-')), 'file');

async function clientOf(server: Server, user: object = {}): Promise<ApiClient> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const clusters = [{ name: 'a', cluster: { server: url, 'insecure-skip-tls-verify': true } }];
  const contexts = [{ name: 'a', context: { cluster: 'a', user: 'a' } }];
  const file = newFile();
  writeFileSync(file, JSON.stringify({ clusters, users: [{ name: 'a', user }], contexts }));
  return new ApiClient({ context: 'a' }, { KUBECONFIG: file });
}

test('a large cluster is deleted object by object, over a few connections', async () => {
  const pods = new Set(Array.from({ length: 50 }, (_, index) => `worker-${index}`));
  await using server = createServer(({ method, url = '' }, response) => {
    // A collection would time out.
    if (method === 'DELETE' && !pods.delete(path.basename(url))) response.statusCode = 504;
    response.end(JSON.stringify({ items: [...pods].map((name) => ({ metadata: { name } })) }));
  });
  let connections = 0;
  server.on('connection', () => (connections += 1));
  await new ClusterObjects(await clientOf(server), labelKeys(LABEL_PREFIX)).delete('pods', { cluster: 'lab' });
  expect(pods.size).toBe(0);
  expect(connections).toBeLessThan(20);
});

test('a failing login program is reported, is not run for every request, and is tried again later', async () => {
  await using server = createServer(({ headers }, response) => response.end(JSON.stringify(headers)));
  const [runs, token] = [newFile(), newFile()];
  writeFileSync(token, '');
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const api = await clientOf(server, { exec: { command: process.execPath, args: ['-e', LOGIN, runs, token] } });
  const request = () => api.request('GET', '/version');

  for (let tries = 0; tries < 5; tries++)
    await expect(Promise.all([request(), request()])).rejects.toThrow(/login to context a .*: the session has expired/);
  expect(readFileSync(runs, 'utf8')).toBe('..');
  writeFileSync(token, 'fresh');
  vi.advanceTimersByTime(60_000);
  expect(await request()).toMatchObject({ authorization: 'Bearer fresh' });
});
