import { lastingFault } from '../node-fault.ts';

export const pause = lastingFault('pause', {
  effect: 'The process freezes: connections stay open, but it sends no responses and no heartbeats.',
  injectedBy: 'engine',
  text: ['Pause {nodes}', 'Geler {nodes}', 'Congelar {nodes}'],
  describeOnNode: (_, t, left) => t(['paused, {left}', 'gelé, {left}', 'congelado, {left}'], { left }),
  nodesHelp: 'Nodes that freeze.',
  summary: 'freeze nodes: their connections stay open, but they do not respond',
  action: {
    icon: 'pause',
    label: ['Pause', 'Geler', 'Congelar'],
    hint: [
      'Frozen: connections stay open, but they do not respond.',
      'Gelé : les connexions restent ouvertes, rien ne répond.',
      'Congelado: las conexiones siguen abiertas, nada responde.',
    ],
    isFor: () => true,
  },
  inject: (site, spec) => site.freeze(spec.nodes, spec.forMs),
});
