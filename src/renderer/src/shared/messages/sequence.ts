/** Texts of the sequence diagrams. */
import { sequenceTexts } from '#core/shared/sequence/texts.ts';
import type { Messages } from './i18n.ts';

export const sequence = {
  ...sequenceTexts,
  'sequence.hint': [
    'Time runs down; rows show order, not duration. Hover over a row or use the arrow keys for its details.',
    'Le temps descend ; les lignes montrent l’ordre, pas la durée. Survolez une ligne ou utilisez les flèches pour ses détails.',
    'El tiempo avanza hacia abajo; las filas muestran el orden, no la duración. Señale una fila o use las flechas para ver sus detalles.',
  ],
  'sequence.steps': ['Steps, in order', 'Étapes, dans l’ordre', 'Pasos, en orden'],
  'sequence.save-svg': ['Save as SVG', 'Enregistrer en SVG', 'Guardar como SVG'],
  'sequence.close': ['Close', 'Fermer', 'Cerrar'],
  'action.explain': ['What happened?', 'Que s’est-il passé ?', '¿Qué ha pasado?'],
  'hint.explain': [
    'Shows who detected the failure and how the cluster recovered.',
    'Montre qui a détecté la panne et comment le cluster s’est rétabli.',
    'Muestra quién detectó el fallo y cómo se recuperó el clúster.',
  ],
  'outage.title': ['What happened to {node}?', 'Qu’est-il arrivé à {node} ?', '¿Qué le pasó a {node}?'],
  'outage.declared-dead-ago': ['declared dead {age} ago', 'déclaré mort il y a {age}', 'declarado muerto hace {age}'],
} satisfies Messages;
