import { expect, test } from 'vitest';
import type { DockerClient } from './docker-engine-client.ts';
import { dockerInfo } from './docker-engine-info.ts';

test('identifies Docker by its ID, and gives Podman a stable ID although each response has a new one', async () => {
  const facts = { ServerVersion: '5.4.2', OSType: 'linux', Architecture: 'x86_64', NCPU: 4, MemTotal: 1 };
  const idOf = async (response: object): Promise<string | undefined> => {
    const client = { info: () => ({ ...facts, ...response }) };
    const candidate = { url: 'unix:///run/engine.sock', target: { socketPath: '/run/engine.sock' }, because: '' };
    return (await dockerInfo(client as unknown as DockerClient, candidate)).engine.id;
  };
  expect(await idOf({ ID: 'a' })).toBe('a');
  const podman = await idOf({ ID: 'b', BuildahVersion: '1.39' });
  expect(podman).toBe(await idOf({ ID: 'c', BuildahVersion: '1.39' }));
  expect(podman).toBeDefined();
});
