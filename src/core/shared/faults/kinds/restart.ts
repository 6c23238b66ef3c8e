/** The `restart` fault: stops nodes and starts them again on the same data. */
import { z } from 'zod';
import type { FaultKind } from '../fault-kind.ts';
import { instantFault } from '../node-fault.ts';
import { nodes } from '../spec-fields.ts';

const schema = z.strictObject({
  kind: z.literal('restart'),
  nodes,
  /** Gives containers of a Compose project new IP addresses, as a redeployment does. */
  newAddress: z.boolean().exactOptional(),
  /** Containers of a Compose project that are stopped meanwhile, so that their names do not resolve. */
  without: nodes.exactOptional(),
  /** How long containers of a Compose project stay stopped. */
  downForMs: z.int().min(1).max(300_000).exactOptional(),
  /** Ends containers of a Compose project with SIGKILL, as a crash does: no stop signal and no `pre_stop` hook. */
  kills: z.boolean().exactOptional(),
  /** Runs a container's health check until it passes. Docker runs it only once per interval, by default 30 s. */
  probesHealth: z.boolean().exactOptional(),
});
type RestartSpec = z.infer<typeof schema>;

const common = instantFault('restart', {
  effect: 'A stop, then a start on the same data.',
  injectedBy: 'engine',
  text: ['Restart {nodes}', 'Redémarrer {nodes}', 'Reiniciar {nodes}'],
  nodesHelp: 'Nodes that get SIGTERM and then restart.',
  summary: 'stop nodes and start them again, on the same data',
  action: {
    icon: 'restart',
    label: ['Restart', 'Redémarrer', 'Reiniciar'],
    hint: [
      'Stops it and starts it again on the same data.',
      'L’arrête et le relance sur les mêmes données.',
      'Lo detiene y lo arranca de nuevo con los mismos datos.',
    ],
    isFor: () => true,
  },
  inject: (site, spec: RestartSpec) => site.end(spec.nodes, 'restart', spec),
});

export const restart: FaultKind<RestartSpec> = {
  ...common,
  schema,
  validate(spec, targets) {
    const builtInNode = targets.find(({ node, role }) => spec.nodes.includes(node) && role !== 'service');
    if (spec.newAddress !== undefined && builtInNode !== undefined) return `${builtInNode.node} keeps its address`;
    if (
      (spec.without !== undefined || spec.downForMs !== undefined || spec.kills === true) &&
      builtInNode !== undefined
    )
      return `${builtInNode.node} is not in a Compose project`;
    return common.validate(spec);
  },
};
