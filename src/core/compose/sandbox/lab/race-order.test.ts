import { expect, test } from 'vitest';
import { call } from '../../resilience/experiments/experiments.testing.ts';
import { orderOf } from './race-order.ts';

test('a statement that is prepared and then executed is one step of its request', () => {
  const calls = [call('SELECT stars'), call('DELETE stars', { role: 'setup' }), call('DELETE stars'), call('COMMIT')];
  const seen = calls.map((one, atMs) => ({ call: one, atMs }));
  const race = {
    plan: { action: { type: 'hold' } },
    hold: { held: seen[2], beside: new Set([seen[3]]) },
    log: { seen },
  };
  const order = orderOf(race as never, [{ table: 'stars' }] as never, () => false);
  expect(order?.map(({ side, command }) => `${side} ${command}`)).toEqual([
    '1 SELECT stars',
    '2 COMMIT',
    '1 DELETE stars',
  ]);
});
