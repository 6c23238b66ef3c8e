import { instantFault } from '../node-fault.ts';

export const kill = instantFault('kill', {
  effect: 'SIGKILL. A worker or datanode leaves a tombstone; master and headnode restart automatically.',
  injectedBy: 'engine',
  text: ['Kill {nodes}', 'Tuer {nodes}', 'Matar {nodes}'],
  nodesHelp: 'Nodes that get SIGKILL.',
  summary: 'kill nodes (SIGKILL)',
  inject: (site, spec) => site.end(spec.nodes, 'kill'),
});
