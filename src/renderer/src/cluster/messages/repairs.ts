import type { Messages } from '../../shared/messages/i18n.ts';

export const repairs = {
  'repair.title': ['Repairs', 'Réparations', 'Reparaciones'],
  'repair.none': [
    'No repairs since this cluster started. Kill a datanode and watch.',
    'Aucune réparation depuis le démarrage. Tuez un datanode et observez.',
    'Ninguna reparación desde el inicio. Mate un datanode y observe.',
  ],
  'repair.summary': [
    '{copies, plural, one {# transfer} other {# transfers}} · {finished} finished',
    '{copies, plural, one {# transfert} other {# transferts}} · {finished} terminés',
    '{copies, plural, one {# transferencia} other {# transferencias}} · {finished} terminadas',
  ],
  'repair.waiting': [
    '{count, plural, one {# shard} other {# shards}} waiting for a transfer',
    '{count, plural, one {# shard} other {# shards}} en attente de transfert',
    '{count, plural, one {# shard} other {# shards}} a la espera de transferencia',
  ],
  'repair.given-up': ['{count} aborted', '{count} annulés', '{count} canceladas'],
  'repair.running': ['{count} running', '{count} en cours', '{count} en curso'],
  'repair.chain': ['Chain of events', 'Chaîne des événements', 'Cadena de eventos'],
  'repair.transfers': [
    'Transfers of this repair',
    'Transferts de cette réparation',
    'Transferencias de esta reparación',
  ],
  'repair.step.asked': [
    '{node}: termination requested by {by}',
    '{node} : arrêt demandé par {by}',
    '{node}: terminación pedida por {by}',
  ],
  'repair.step.exited': ['{node} {cause}', '{node} {cause}', '{node} {cause}'],
  'repair.step.dead': [
    'The headnode declared {node} dead',
    'Le headnode a déclaré {node} mort',
    'El headnode declaró muerto a {node}',
  ],
  'repair.step.back': ['{node} was restarted', '{node} a été relancé', '{node} se lanzó de nuevo'],
  'repair.step.lost': [
    '{nodes} removed from {shards, plural, one {# replica set} other {# replica sets}}: {reason}',
    'Retrait de {nodes} de {shards, plural, one {# ensemble} other {# ensembles}} de répliques : {reason}',
    'Retirada de {nodes} de {shards, plural, one {# conjunto} other {# conjuntos}} de réplicas: {reason}',
  ],
  'repair.step.started': [
    '{copies, plural, one {# transfer} other {# transfers}} started',
    '{copies, plural, one {# transfert démarré} other {# transferts démarrés}}',
    '{copies, plural, one {# transferencia iniciada} other {# transferencias iniciadas}}',
  ],
  'repair.step.finished': [
    '{copies, plural, one {# transfer} other {# transfers}} finished: {count, plural, one {{records} record} other {{records} records}}, {bytes}',
    '{copies, plural, one {# transfert terminé} other {# transferts terminés}} : {count, plural, one {{records} enregistrement} other {{records} enregistrements}}, {bytes}',
    '{copies, plural, one {# transferencia terminada} other {# transferencias terminadas}}: {count, plural, one {{records} registro} other {{records} registros}}, {bytes}',
  ],
  'repair.step.abandoned': [
    '{copies, plural, one {# transfer} other {# transfers}} aborted: {reason}',
    '{copies, plural, one {# transfert annulé} other {# transferts annulés}} : {reason}',
    '{copies, plural, one {# transferencia cancelada} other {# transferencias canceladas}}: {reason}',
  ],
  'repair.step.unseen': [
    '{copies, plural, one {# transfer} other {# transfers}} ended while the headnode was unreachable',
    '{copies, plural, one {# transfert terminé} other {# transferts terminés}} pendant que le headnode était injoignable',
    '{copies, plural, one {# transferencia terminó} other {# transferencias terminaron}} mientras el headnode era inaccesible',
  ],
  'repair.step.joined': [
    'New replicas are in sync for {shards, plural, one {# shard} other {# shards}}',
    'Nouvelles répliques synchronisées pour {shards, plural, one {# shard} other {# shards}}',
    'Réplicas nuevas sincronizadas en {shards, plural, one {# shard} other {# shards}}',
  ],
  'repair.end.finished': ['finished', 'terminé', 'terminada'],
  'repair.end.abandoned': ['aborted', 'annulé', 'cancelada'],
  'repair.end.unseen': ['unknown', 'inconnu', 'desconocido'],
  'repair.end.running': ['running', 'en cours', 'en curso'],
} satisfies Messages;
