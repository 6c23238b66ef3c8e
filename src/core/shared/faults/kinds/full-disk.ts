/** The `full-disk` fault: every write on the chosen datanodes fails. */
import type { FaultTarget } from '../fault-kind.ts';
import { lastingFault } from '../node-fault.ts';

const common = lastingFault('full-disk', {
  effect:
    'A datanode can no longer write. Its replicas move to other datanodes; it restarts when there is space again.',
  injectedBy: 'fault shim',
  text: ['Full disk: {nodes}', 'Disque plein : {nodes}', 'Disco lleno: {nodes}'],
  describeOnNode: (_, t, left) => t(['disk full, {left}', 'disque plein, {left}', 'disco lleno, {left}'], { left }),
  nodesHelp: 'Datanodes.',
  argument: 'datanodes',
  summary: 'fail every disk write, as if the disk were full',
  action: {
    icon: 'disk',
    label: ['Fill the disk', 'Remplir le disque', 'Llenar el disco'],
    hint: [
      'Every write fails, as on a disk without space.',
      'Toute écriture échoue, comme sur un disque sans place.',
      'Toda escritura falla, como en un disco sin espacio.',
    ],
    isFor: (role) => role === 'datanode',
  },
  inject: (site, spec) =>
    site.injectDiskFault(spec.nodes, {
      effect: { kind: 'full-disk' },
      // `refused` is the fraction of test writes that failed; null if it was not measured.
      evaluate: ({ refused }) => ({
        quantity: 'refused-writes',
        asked: 1,
        found: refused,
        ok: refused === null ? null : refused === 1,
      }),
    }),
});

export const fullDisk = {
  ...common,
  validate(spec: Parameters<typeof common.validate>[0], targets: readonly FaultTarget[]) {
    const nonDatanode = targets.find(({ node, role }) => spec.nodes.includes(node) && role !== 'datanode');
    return nonDatanode === undefined ? common.validate(spec) : `${nonDatanode.node} is not a datanode`;
  },
  // No node's heartbeats are blocked.
  silences: () => [],
};
