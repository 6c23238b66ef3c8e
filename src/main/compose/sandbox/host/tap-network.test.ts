import { expect, test } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import { TapNetwork } from './tap-network.ts';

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
  const link = { node: 'replica', direction: 'in', peers: ['primary'] } as const;
  expect(await new TapNetwork(session as never, []).delay([link], 1_000, async (told) => told)).toBe(isComplete);
});
