import { expect, test } from 'vitest';
import type { DockerClient } from './docker-engine-client.ts';
import { DockerTaps } from './docker-engine-taps.ts';

test('a tap that cannot be attached to leaves no container behind', async () => {
  const containers = new Set<string>();
  const tap = {
    remove: async () => containers.delete('tap'),
  };
  const createContainer = async () => {
    containers.add('tap');
    return tap;
  };
  const modem = { dial: (_: unknown, done: (error: Error) => void) => done(new Error('connection lost')) };
  const client = {
    docker: { createContainer, modem },
    call: (response: unknown) => response,
  } as unknown as DockerClient;
  const taps = new DockerTaps({ client, image: async () => 'orrery', labels: {}, hasControlGroups: async () => true });
  await expect(taps.startTap(null)).rejects.toMatchObject({ code: 'engine-unavailable' });
  await expect(taps.takeAddresses('net', ['172.18.0.2'])).rejects.toThrow('connection lost');
  expect(containers).toEqual(new Set());
});

test('rejects a tap on the host network without cgroups, with the reason', async () => {
  const client = {} as DockerClient;
  const taps = new DockerTaps({ client, image: async () => 'orrery', labels: {}, hasControlGroups: async () => false });
  await expect(taps.startTap(null)).rejects.toMatchObject({
    code: 'tap-refused',
    details: { reason: 'this Docker has no cgroups' },
  });
});
