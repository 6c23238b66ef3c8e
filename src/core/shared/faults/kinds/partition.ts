/** The `partition` fault: drops all messages between two groups of nodes. */
import { z } from 'zod';
import { formatDuration } from '../../format.ts';
import { nodeNames } from '../../input/value-schemas.ts';
import { faultStep, type FaultKind } from '../fault-kind.ts';
import { edgesOf } from '../fault-rules.ts';
import { listNodes } from '../fault-texts.ts';
import { forMs, lasting, nodes, oneWay, writeNames } from '../spec-fields.ts';

const schema = z.strictObject({
  kind: z.literal('partition'),
  sideA: nodes,
  sideB: nodes,
  /** If true, only messages from side A to side B are dropped. */
  oneWay: z.boolean(),
  forMs,
});
export type PartitionSpec = z.infer<typeof schema>;

const hasMonitor = (side: readonly string[]): boolean => side.includes('master') || side.includes('headnode');

export const partition: FaultKind<PartitionSpec> = {
  kind: 'partition',
  schema,
  reference: [
    {
      fault: 'partition',
      effect:
        'No messages pass between two groups of nodes, or none in one direction. New connections and probes fail, too.',
      injectedBy: 'fault shim or tap',
    },
  ],
  nodesOf: (spec) => [...new Set([...spec.sideA, ...spec.sideB])],
  validate(spec, targets) {
    if (spec.sideA.length === 0) return 'side A of the partition is empty';
    if (spec.sideB.length === 0) return 'side B of the partition is empty';
    const shared = spec.sideA.find((node) => spec.sideB.includes(node));
    if (shared !== undefined) return `${shared} is on both sides`;
    return edgesOf(spec, targets).length > 0 ? null : 'these nodes do not talk to each other';
  },
  // Heartbeats are blocked for the nodes that the partition separates from the master or headnode.
  silences: ({ sideA, sideB }) => (hasMonitor(sideA) ? sideB : hasMonitor(sideB) ? sideA : []),
  describe: (spec, t) =>
    t(
      spec.oneWay
        ? [
            'One-way partition: nothing from {a} to {b}',
            'Partition à sens unique : rien de {a} vers {b}',
            'Partición en un sentido: nada de {a} a {b}',
          ]
        : ['Partition: {a} cut off from {b}', 'Partition : {a} coupé de {b}', 'Partición: {a} aislado de {b}'],
      { a: listNodes(spec.sideA, t), b: listNodes(spec.sideB, t) },
    ),
  step: faultStep(
    {
      between: nodeNames('One side.'),
      and: nodeNames('The other side.'),
      'one-way': oneWay('Only messages from the first side to the second are lost.'),
      ...lasting,
    },
    (step) => ({
      kind: 'partition',
      sideA: step.between,
      sideB: step.and,
      oneWay: step['one-way'],
      forMs: step.for,
    }),
    (spec) => ({
      between: writeNames(spec.sideA),
      and: writeNames(spec.sideB),
      ...(spec.oneWay && { 'one-way': true }),
      for: formatDuration(spec.forMs),
    }),
  ),
  commands: [
    {
      name: 'partition',
      summary: 'block all messages between two groups of nodes',
      arguments: {
        between: ['<sideA>', 'nodes, separated by commas'],
        and: ['<sideB>', 'nodes, separated by commas'],
      },
      options: { 'one-way': { flags: '--one-way', summary: 'block only messages from side A to side B' } },
    },
  ],
  inject: (site, spec) => site.injectNetworkFault(spec),
};
