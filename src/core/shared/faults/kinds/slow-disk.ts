/** The `slow-disk` fault: adds a delay to every sync on the chosen nodes. */
import { z } from 'zod';
import { briefMs, formatDuration } from '../../format.ts';
import { capabilitiesOf } from '../../state/node-role.ts';
import { duration, nodeNames } from '../../input/value-schemas.ts';
import { faultStep, type FaultKind } from '../fault-kind.ts';
import { listNodes } from '../fault-texts.ts';
import { addedMs, forMs, lasting, nodes, writeNames } from '../spec-fields.ts';

const schema = z.strictObject({ kind: z.literal('slow-disk'), nodes, delayMs: addedMs, forMs });

export const slowDisk: FaultKind<z.infer<typeof schema>> = {
  kind: 'slow-disk',
  schema,
  reference: [
    {
      fault: 'slow disk',
      effect: 'Every sync of a datanode, the master or the headnode takes longer.',
      injectedBy: 'fault shim',
    },
  ],
  nodesOf: (spec) => spec.nodes,
  describe: ({ nodes: slowed, delayMs }, t) =>
    t(
      [
        'Slow disk: {nodes}, +{delay} per sync',
        'Disque lent : {nodes}, +{delay} par synchronisation',
        'Disco lento: {nodes}, +{delay} por sincronización',
      ],
      { nodes: listNodes(slowed, t), delay: briefMs(delayMs) },
    ),
  validate(spec, targets) {
    const diskless = targets.find(({ node, role }) => spec.nodes.includes(node) && !capabilitiesOf(role).hasDisk);
    if (diskless !== undefined) return `${diskless.node} has no disk that can be slowed`;
    return spec.nodes.length === 0 ? 'no node is named' : null;
  },
  // No node's heartbeats are blocked.
  silences: () => [],
  describeOnNode: (spec, t) =>
    t(['disk +{delay}', 'disque +{delay}', 'disco +{delay}'], { delay: briefMs(spec.delayMs) }),
  action: {
    icon: 'disk',
    label: ['Slow the disk by 100 ms', 'Ralentir le disque de 100 ms', 'Frenar el disco 100 ms'],
    hint: [
      'Every sync to disk takes 100 ms longer.',
      'Chaque synchronisation du disque prend 100 ms de plus.',
      'Cada sincronización del disco tarda 100 ms más.',
    ],
    isFor: (role) => capabilitiesOf(role).hasDisk,
    spec: (chosen, ms) => ({ kind: 'slow-disk', nodes: chosen, delayMs: 100, forMs: ms }),
  },
  step: faultStep(
    {
      nodes: nodeNames('Datanodes, the master or the headnode.'),
      by: duration('Added to each sync.'),
      ...lasting,
    },
    (step) => ({ kind: 'slow-disk', nodes: step.nodes, delayMs: step.by, forMs: step.for }),
    (spec) => ({
      nodes: writeNames(spec.nodes),
      by: formatDuration(spec.delayMs),
      for: formatDuration(spec.forMs),
    }),
  ),
  commands: [
    {
      name: 'slow-disk',
      summary: 'slow down every sync to disk',
      arguments: { nodes: ['<node...>', 'datanodes, the master or the headnode'] },
      options: { by: { flags: '--by <time>', summary: 'added to each sync', isRequired: true } },
    },
  ],
  inject: (site, { nodes: slowed, delayMs }) =>
    site.injectDiskFault(slowed, {
      effect: { kind: 'slow-disk', delayMs },
      evaluate: ({ syncMs }, before) => ({
        quantity: 'sync-ms',
        asked: (before.syncMs ?? 0) + delayMs,
        found: syncMs,
        ok: syncMs === null ? null : syncMs >= delayMs,
      }),
    }),
};
