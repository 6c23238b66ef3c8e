/**
 * Texts of the sequence diagrams for failover tests and violated guarantees. They appear both in the window and in HTML
 * reports.
 */
import { translator, type Text, type Translate } from '../texts.ts';

/** In these texts, the `term` argument is `leader` or `primary`, whichever the store's own documentation uses. */
export const sequenceTexts = {
  'sequence.legend.fault': ['fault active', 'panne active', 'fallo activo'],
  'sequence.legend.busy': ['request in flight', 'requête en cours', 'petición en curso'],
  'sequence.legend.violation': ['violation', 'violation', 'violación'],
  'sequence.fault': ['fault', 'panne', 'fallo'],
  'sequence.healed': ['healed', 'réparé', 'reparado'],
  'sequence.fault-ended': [
    'The fault ended after {took}',
    'La panne a pris fin après {took}',
    'El fallo terminó tras {took}',
  ],
  'sequence.role.leader': [
    '{term, select, leader {leader} other {primary}}',
    '{term, select, leader {leader} other {primaire}}',
    '{term, select, leader {líder} other {primario}}',
  ],
  'sequence.role.replica': [
    '{term, select, leader {follower} other {replica}}',
    '{term, select, leader {suiveur} other {réplique}}',
    '{term, select, leader {seguidor} other {réplica}}',
  ],
  'sequence.role.stepped-down': ['stepped down', 'retiré', 'renunció'],
  'sequence.role.unreachable': ['no response', 'injoignable', 'sin respuesta'],
  'sequence.became.leader': [
    '{node} reported itself as the {role}',
    '{node} se déclare {role}',
    '{node} se declara {role}',
  ],
  'sequence.became.replica': ['{node} is now a {role}', '{node} est maintenant {role}', '{node} es ahora {role}'],
  'sequence.became.stepped-down': [
    '{node} stepped down, and is not yet in sync',
    '{node} s’est retiré et n’est pas encore à jour',
    '{node} renunció y aún no está al día',
  ],
  'sequence.became.unreachable': [
    '{node} did not respond when asked for its role',
    '{node} n’a pas répondu à la demande de son rôle',
    '{node} no respondió a la consulta de su papel',
  ],
  'sequence.split-brain': [
    'Split brain: {others} still claims this role too.',
    'Split-brain : {others} revendique aussi ce rôle.',
    'Split-brain: {others} también reclama este papel.',
  ],
  'sequence.elected': ['{node} became the leader', '{node} est devenu le leader', '{node} pasó a ser el líder'],
  'sequence.trial.title': [
    '{product}: {fault, select, kill {kill} pause {pause} other {partition}} of {leader}',
    '{product} : {fault, select, kill {arrêt forcé} pause {gel} other {partition}} de {leader}',
    '{product}: {fault, select, kill {terminación} pause {pausa} other {partición}} de {leader}',
  ],
  'sequence.trial.kill': ['Killed {nodes}', 'Arrêt forcé de {nodes}', 'Terminación forzada de {nodes}'],
  'sequence.trial.pause': ['Paused {nodes}', 'Gel de {nodes}', 'Pausa de {nodes}'],
  'sequence.trial.partition': [
    'Isolated {nodes} from the others',
    'Isolement de {nodes} du reste',
    'Aislamiento de {nodes} del resto',
  ],
  'sequence.trial.label.kill': ['killed', 'tué', 'matado'],
  'sequence.trial.label.pause': ['paused', 'gelé', 'congelado'],
  'sequence.trial.label.partition': ['isolated', 'isolé', 'aislado'],
  'sequence.outcome.acknowledged': ['acknowledged', 'confirmée', 'confirmada'],
  'sequence.outcome.lost': ['acknowledged, then lost', 'confirmée, puis perdue', 'confirmada y luego perdida'],
  'sequence.outcome.unknown': ['outcome unknown', 'issue inconnue', 'resultado desconocido'],
  'sequence.outcome.failed': ['rejected', 'refusée', 'rechazada'],
  'sequence.label.acknowledged': ['ok', 'ok', 'ok'],
  'sequence.label.lost': ['ok, then lost', 'ok, perdue', 'ok, perdida'],
  'sequence.label.not-replicated': ['not replicated', 'non répliquées', 'sin replicar'],
  'sequence.label.discarded': ['discarded', 'effacées', 'descartadas'],
  'sequence.label.unknown': ['unknown', 'inconnue', 'incierta'],
  'sequence.label.failed': ['failed', 'échec', 'fallo'],
  'sequence.writes.acknowledged': [
    '{count, plural, one {# write} other {# writes}} acknowledged',
    '{count, plural, one {# écriture confirmée} other {# écritures confirmées}}',
    '{count, plural, one {# escritura confirmada} other {# escrituras confirmadas}}',
  ],
  'sequence.writes.lost': [
    '{count, plural, one {# acknowledged write} other {# acknowledged writes}} lost',
    '{count, plural, one {# écriture confirmée perdue} other {# écritures confirmées perdues}}',
    '{count, plural, one {# escritura confirmada perdida} other {# escrituras confirmadas perdidas}}',
  ],
  'sequence.writes.unknown': [
    '{count, plural, one {# write} other {# writes}} with an unknown outcome',
    '{count, plural, one {# écriture} other {# écritures}} à l’issue inconnue',
    '{count, plural, one {# escritura} other {# escrituras}} con resultado desconocido',
  ],
  'sequence.writes.failed': [
    '{count, plural, one {# write} other {# writes}} failed',
    '{count, plural, one {# écriture} other {# écritures}} en échec',
    '{count, plural, one {# escritura fallida} other {# escrituras fallidas}}',
  ],
  'sequence.writes.missing': [
    'Acknowledged by {node}, but missing from the final read.',
    'Confirmation de {node}, mais absence dans la lecture finale.',
    'Confirmación de {node}, pero ausencia en la lectura final.',
  ],
  'sequence.writes.not-replicated': [
    'The lost writes never reached {successor}',
    'Les écritures perdues n’ont jamais atteint {successor}',
    'Las escrituras perdidas nunca llegaron a {successor}',
  ],
  'sequence.writes.not-awaited': [
    '{node} acknowledged them without waiting for {successor}.',
    '{node} les a confirmées sans attendre {successor}.',
    '{node} las confirmó sin esperar a {successor}.',
  ],
  'sequence.writes.discarded': [
    '{node} discarded {count, plural, one {# acknowledged write} other {# acknowledged writes}}',
    '{node} a effacé {count, plural, one {# écriture confirmée} other {# écritures confirmées}}',
    '{node} descartó {count, plural, one {# escritura confirmada} other {# escrituras confirmadas}}',
  ],
  'sequence.writes.overwritten': [
    'To follow {successor}, it gave up all data that {successor} does not have.',
    'Pour suivre {successor}, il a abandonné toutes les données que {successor} n’a pas.',
    'Para seguir a {successor}, abandonó todos los datos que {successor} no tiene.',
  ],
  'sequence.writes.values': ['write {values}', 'écriture de {values}', 'escritura de {values}'],
  'sequence.writes.latency': [
    'median duration {median}, maximum {max}',
    'durée médiane {median}, maximum {max}',
    'duración mediana {median}, máximo {max}',
  ],
  'sequence.service': ['service', 'service', 'servicio'],
  'sequence.operation.write': ['write', 'écriture', 'escritura'],
  'sequence.operation.read': ['read', 'lecture', 'lectura'],
  'sequence.operation.request': ['request', 'requête', 'petición'],
  'sequence.operation.response': ['response', 'réponse', 'respuesta'],
  'sequence.operation.took': ['took {took}', 'durée {took}', 'duró {took}'],
  'sequence.operation.no-response': [
    'No response: the request may or may not have taken effect.',
    'Aucune réponse : la requête a pu prendre effet ou non.',
    'Sin respuesta: la petición pudo surtir efecto o no.',
  ],
} satisfies Record<string, Text>;

export type TranslateSequence = Translate<keyof typeof sequenceTexts | Text>;

/** The translator for HTML reports, which are always in English. */
export const sequenceInEnglish: TranslateSequence = translator(sequenceTexts, 'en');
