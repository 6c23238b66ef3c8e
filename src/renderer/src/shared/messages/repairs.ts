import type { Messages } from './i18n.ts';

export const repairs = {
  'repair.reason.new': ['New store', 'Le stockage est nouveau', 'El almacén es nuevo'],
  'repair.reason.found-again': [
    'Recovered from block reports',
    'Retrouvé d’après les rapports des datanodes',
    'Recuperado de lo que informaron los datanodes',
  ],
  'repair.reason.unsafe-recovery': [
    'Recovered from the remaining replicas',
    'Repris avec les répliques restantes',
    'Se continuó con las réplicas que quedaban',
  ],
  'repair.reason.recreated': ['Recreated empty', 'Recréé vide', 'Recreado vacío'],
  'repair.reason.short': ['Under-replicated', 'Sous-répliqué', 'Subreplicado'],
  'repair.reason.rebalanced': ['Rebalancing', 'Rééquilibrage', 'Reequilibrio'],
  'repair.reason.view-changed': ['The view changed', 'La vue a changé', 'La vista cambió'],
  'repair.reason.stalled': ['Transfer stalled', 'Transfert bloqué', 'Transferencia detenida'],
  'repair.reason.dead': ['{node} is dead', '{node} est mort', '{node} está muerto'],
  'repair.reason.silent': [
    '{node} does not acknowledge writes',
    '{node} ne confirme pas les écritures',
    '{node} no confirma las escrituras',
  ],
  'repair.reason.lacks': [
    '{node} is missing log entries',
    'Il manque des entrées à {node}',
    'A {node} le faltan entradas',
  ],
  'repair.reason.damaged': [
    'The replica on {node} is corrupt',
    'La réplique sur {node} est corrompue',
    'La réplica en {node} está corrupta',
  ],
  'repair.reason.disk-full': [
    'The disk of {node} is full',
    'Le disque de {node} est plein',
    'El disco de {node} está lleno',
  ],
  'repair.reason.disk-lost': ['{node} lost its disk', '{node} a perdu son disque', '{node} perdió su disco'],
  'repair.reason.leaves': ['{node} is leaving', '{node} se retire', '{node} se retira'],
  'repair.reason.restarted': ['{node} restarted', '{node} a redémarré', '{node} se reinició'],
  'repair.reason.joined': ['{node} holds a replica', '{node} détient une réplique', '{node} tiene una réplica'],
  'repair.reason.refused': [
    '{node} cannot accept a replica',
    '{node} ne peut pas prendre de réplique',
    '{node} no puede recibir una réplica',
  ],
  'repair.reason.surplus': [
    '{node} holds a surplus replica',
    '{node} détient une réplique de trop',
    '{node} tiene una réplica de más',
  ],
  'repair.reason.leads-few': [
    '{node} is primary for too few shards',
    '{node} est primaire de trop peu de shards',
    '{node} es primario de muy pocos shards',
  ],
} satisfies Messages;
