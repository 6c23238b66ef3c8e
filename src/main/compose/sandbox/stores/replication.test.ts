import { expect, test } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import { Replication } from './replication.ts';

const working = { apply: async () => undefined, heal: async () => undefined };
const exiting = {
  ...working,
  apply: () => Promise.reject(new OrreryError('container-gone', { container: 'replica' })),
};

test.each([
  ['runs', working, 'running', true],
  ['has exited', null, 'exited', false],
  ['exits meanwhile', exiting, 'running', false],
])('a replica that %s lags only if its delay was applied', async (_, tap, state, isComplete) => {
  const session = { taps: { tapOf: async () => tap }, find: (service: string) => ({ service, state, addresses: [] }) };
  const replication = new Replication(session as never, { stores: [{ nodes: ['primary', 'replica'] }] } as never);
  expect(await replication.delay('replica', 1_000, async (told) => told)).toBe(isComplete);
});
