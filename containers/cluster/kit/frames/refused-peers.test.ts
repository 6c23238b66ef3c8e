import { expect, test } from 'vitest';
import { ManualClock } from '../manual-clock.testing.ts';
import { RefusedPeers, type RefusedPeer } from './refused-peers.ts';

test('2,000 rejected hellos are logged in a few short lines, the first immediately', () => {
  const clock = new ManualClock();
  const told: RefusedPeer[] = [];
  const peers = new RefusedPeers(clock, (refused) => told.push(refused));
  for (let n = 0; n < 2_000; n++) peers.note(`\u001b[2J${n}${'x'.repeat(60_000)}`, 'wrong-cluster', 'y'.repeat(60_000));
  peers.note('datanode-9', 'unauthorized', 'the secret is wrong');
  expect(told.map(({ code, times }) => [code, times])).toEqual([
    ['wrong-cluster', 1],
    ['unauthorized', 1],
  ]);
  clock.advance(10_000);
  expect(told.slice(2).map(({ code, times }) => [code, times])).toEqual([['wrong-cluster', 1_999]]);
  expect(JSON.stringify(told).length).toBeLessThan(2_000);
  expect(told[0]?.peer).not.toContain('\u001b');
  clock.advance(20_000);
  peers.note('datanode-9', 'unauthorized', 'the secret is wrong');
  expect(told).toHaveLength(4);
});
