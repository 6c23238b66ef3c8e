import { expect, test } from 'vitest';
import type { Client } from '#contract/contract.ts';
import { sizeForMachine, readClusterOptions } from './cluster-options.ts';

const client = { call: async () => ({ offer: { workers: 1, datanodes: 2, small: true } }) } as unknown as Client;

test('sizes the cluster to the machine, unless a node count or a name is given', async () => {
  const plain = readClusterOptions([]);
  expect(await sizeForMachine(client, plain, false)).toEqual({ ...plain, workers: 1, datanodes: 2 });
  expect(await sizeForMachine(client, plain, true)).toBe(plain);
  const named = readClusterOptions(['--name', 'lab']);
  expect(await sizeForMachine(client, named, false)).toBe(named);
});
