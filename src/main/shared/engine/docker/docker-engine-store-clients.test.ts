import { expect, test } from 'vitest';
import type { DockerClient } from './docker-engine-client.ts';
import { DockerStoreClients } from './docker-engine-store-clients.ts';

test('without a process list, a container’s program is its entrypoint with all arguments', async () => {
  const container = {
    top: () => Promise.reject(new Error('ps failed')),
    inspect: async () => ({ Path: 'etcd', Args: ['--name', 'a'], Config: { Cmd: ['--name', 'a'] } }),
  };
  const client = { docker: { getContainer: () => container }, call: (response: unknown) => response };
  const clients = new DockerStoreClients({
    client: client as unknown as DockerClient,
    image: async () => '',
    labels: {},
  });
  expect(await clients.processes('1')).toEqual(['etcd --name a']);
});
