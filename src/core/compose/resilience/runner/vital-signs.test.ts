/** Which stores a repair restarts. */
import { expect, test } from 'vitest';
import { CALM, shop } from '../simulator/cases.testing.ts';
import { needlessRepairs, simulate } from '../simulator/simulate.testing.ts';
import type { World } from '../simulator/world.testing.ts';

test.each([
  ['responds with errors', false, (world: World) => (world.modelOf('db').failsEvery = 1)],
  ['no longer listens', true, (world: World) => Object.assign(world.processes.get('db') ?? {}, { isListening: false })],
])('whether a database is restarted that %s after a fault: %s', { tags: ['slow'] }, (_, isRestarted, damage) => {
  const { events } = simulate(shop({})(CALM), {
    faults: ['slow'],
    onEffect: (action, world) => action.type === 'heal' && action.trial === 1 && damage(world),
  });
  expect(needlessRepairs(events).includes('db')).toBe(isRestarted);
});
