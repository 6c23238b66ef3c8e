/** Texts of an audit's proof, for the window and for HTML reports. */
import type { Text } from '../../shared/texts.ts';

export const proofTexts = {
  title: [
    'Each {request}, in the order sent',
    'Chaque {request}, dans l’ordre d’envoi',
    'Cada {request}, en orden de envío',
  ],
  select: [
    'is drawn below. Select another with a click or the arrow keys.',
    'est dessinée ci-dessous. Choisissez-en une autre d’un clic ou avec les flèches.',
    'se dibuja debajo. Elija otra con un clic o con las flechas.',
  ],
  responses: ['Response', 'Réponse', 'Respuesta'],
  acknowledged: ['acknowledged', 'acquittée', 'confirmada'],
  failed: ['failed', 'en échec', 'fallida'],
  unanswered: ['no response', 'sans réponse', 'sin respuesta'],
  stored: ['stored', 'stockée', 'guardada'],
  absent: ['not stored', 'non stockée', 'no guardada'],
  missing: ['missing', 'manquante', 'falta'],
  doubled: ['duplicated', 'en double', 'duplicada'],
  stuck: ['stuck', 'bloquée', 'atascada'],
  other: ['{sign}, outside this weak spot', '{sign}, hors de ce point faible', '{sign}, fuera de este punto débil'],
  missingCount: [
    '{count} missing',
    '{count, plural, one {# manquante} other {# manquantes}}',
    '{count, plural, one {falta #} other {faltan #}}',
  ],
  doubledCount: ['{count} duplicated', '{count} en double', '{count, plural, one {# duplicada} other {# duplicadas}}'],
  stuckCount: [
    '{count} stuck',
    '{count, plural, one {# bloquée} other {# bloquées}}',
    '{count, plural, one {# atascada} other {# atascadas}}',
  ],
  fault: ['fault, {time}', 'panne, {time}', 'fallo, {time}'],
  exit: ['{service} exits', '{service} s’arrête', '{service} termina'],
  counted: ['last count', 'au comptage', 'al contar'],
  holds: [
    '{place} holds {mark} {count, plural, one {once} =2 {twice} other {# times}}',
    '{place} contient {mark} {count} fois',
    '{place} contiene {mark} {count, plural, one {una vez} other {# veces}}',
  ],
  stays: [
    '{mark} stays in {place} as {state}',
    '{mark} reste dans {place} à l’état {state}',
    '{mark} queda en {place} como {state}',
  ],
  lacks: ['{place} does not hold {mark}', '{place} ne contient pas {mark}', '{place} no contiene {mark}'],
  expected: [
    'Without a fault, it holds each write {count, plural, one {once} =2 {twice} other {# times}}.',
    'Sans panne, chaque écriture s’y trouve {count} fois.',
    'Sin fallos, contiene cada escritura {count, plural, one {una vez} other {# veces}}.',
  ],
  counter: ['Counted in total', 'Compté au total', 'Contado en total'],
  acknowledgedWrites: ['Acknowledged', 'Acquittées', 'Confirmadas'],
  failedWrites: ['Failed', 'En échec', 'Fallidas'],
  storedWrites: ['Stored', 'Stockées', 'Guardadas'],
  difference: ['Stored − acknowledged', 'Stockées − acquittées', 'Guardadas − confirmadas'],
} satisfies Record<string, Text>;
