import fc from 'fast-check';
import { expect, test } from 'vitest';
import { HOME_HOST } from '../../shared/state/node-names.ts';
import { initialDesired, withHost } from './desired.ts';
import { hostFor } from './placement.ts';

/** Places all nodes, one after the other. */
function placed(counts: { worker: number; datanode: number }, hosts: string[]) {
  let desired = initialDesired(counts);
  for (const { node, role } of desired.nodes) desired = withHost(desired, node, hostFor(role, desired, hosts));
  return desired.nodes;
}

test('master and headnode stay on the home host', () => {
  const monitors = placed({ worker: 1, datanode: 1 }, ['a', 'b']).filter(({ role }) => /master|headnode/.test(role));
  expect(monitors.map(({ host }) => host)).toEqual([HOME_HOST, HOME_HOST]);
});

test('nodes of a role are spread as evenly as possible', () => {
  const number = fc.integer({ min: 1, max: 12 });
  fc.assert(
    fc.property(number, number, fc.uniqueArray(fc.constantFrom('a', 'b', 'c', 'd')), (worker, datanode, hosts) => {
      const nodes = placed({ worker, datanode }, hosts);
      for (const role of ['worker', 'datanode'] as const) {
        const counts = [HOME_HOST, ...hosts].map((at) => nodes.filter((n) => n.role === role && n.host === at).length);
        expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
      }
    }),
  );
});
