import { instantFault } from '../node-fault.ts';

export const stop = instantFault('stop', {
  effect: 'SIGTERM: the node finishes its current work first.',
  injectedBy: 'engine',
  text: ['Stop {nodes}', 'Arrêter {nodes}', 'Detener {nodes}'],
  nodesHelp: 'Nodes that get SIGTERM.',
  summary: 'stop nodes (SIGTERM)',
  action: {
    icon: 'stop',
    label: ['Stop', 'Arrêter', 'Detener'],
    hint: [
      'SIGTERM: finishes what it is doing, then exits.',
      'SIGTERM : finit ce qu’il fait, puis s’arrête.',
      'SIGTERM: termina lo que hace y luego sale.',
    ],
    isFor: () => true,
  },
  inject: (site, spec) => site.end(spec.nodes, 'stop'),
});
