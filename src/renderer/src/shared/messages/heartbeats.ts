import type { Messages } from './i18n.ts';

export const heartbeats = {
  'hint.kill-service': [
    'SIGKILL: exits immediately. Its callers get no response.',
    'SIGKILL : fin immédiate. Qui l’appelle n’a plus de réponse.',
    'SIGKILL: termina al instante. Quien lo llama no recibe respuesta.',
  ],
  'hint.kill': [
    'SIGKILL: exits immediately. Other nodes take over its work.',
    'SIGKILL : arrêt immédiat. D’autres nœuds reprennent son travail.',
    'SIGKILL: termina al instante. Otros nodos asumen su trabajo.',
  ],
  'hint.remove': [
    'Drains its work, then leaves the cluster permanently.',
    'Finit son travail, puis se retire définitivement.',
    'Termina su trabajo y se retira definitivamente.',
  ],
  'hint.hold-down': [
    'After a kill it stays down instead of restarting.',
    'Après un arrêt forcé, il reste arrêté au lieu de redémarrer.',
    'Tras matarlo, se queda caído en vez de reiniciarse.',
  ],
  'hint.missed': [
    'Heartbeats that were expected in the last minute but did not arrive.',
    'Battements attendus dans la dernière minute qui ne sont pas arrivés.',
    'Latidos esperados en el último minuto que no llegaron.',
  ],
  'hint.suspect-in': [
    'Without another heartbeat: time until φ suspect reaches its threshold and the node gets no new work.',
    'Si aucun battement ne vient : jusqu’à ce que φ suspect atteigne son seuil et que le nœud ne reçoive plus de travail.',
    'Si no llega ningún latido: hasta que φ sospecha alcance su umbral y el nodo no reciba más trabajo.',
  ],
  'hint.dead-in': [
    'Without another heartbeat: time until φ dead reaches its threshold and the node is probed. If the probe fails, it is declared dead.',
    'Si aucun battement ne vient : jusqu’à ce que φ mort atteigne son seuil et que le nœud soit sondé ; si la sonde échoue, il est mort.',
    'Si no llega ningún latido: hasta que φ muerte alcance su umbral y el nodo sea sondeado; si la sonda falla, está muerto.',
  ],
  'hint.phi-route': [
    'At its threshold the node gets no new work. False positives are cheap.',
    'À son seuil, le nœud ne reçoit plus de travail. Une fausse alerte coûte peu.',
    'En su umbral, el nodo no recibe más trabajo. Una falsa alarma cuesta poco.',
  ],
  'hint.phi-dead': [
    'Tolerates a pause. At its threshold the node is probed, and declared dead if the probe fails.',
    'Tolère une pause. À son seuil, le nœud est sondé, et déclaré mort si la sonde échoue.',
    'Tolera una pausa. En su umbral se sondea el nodo, y se declara muerto si la sonda falla.',
  ],
  'hint.detection': [
    'Time from the last heartbeat to the state change. For “trusted again”: how long it was suspect.',
    'Du dernier battement au changement d’état. Pour fiable : combien de temps il a été suspect.',
    'Desde el último latido hasta el cambio de estado. En fiable: cuánto tiempo fue sospechoso.',
  ],
  'verdict.cause.phi-and-probe': [
    'silent, and the probe failed',
    'muet, et la sonde a échoué',
    'silencioso, y la sonda falló',
  ],
  'verdict.cause.engine': [
    'the runtime reported its exit',
    'arrêt signalé par le runtime',
    'el runtime informó de su salida',
  ],
  'verdict.cause.replaced': [
    'replaced by a new incarnation',
    'remplacé par une nouvelle incarnation',
    'sustituido por una nueva encarnación',
  ],
  'verdict.cause.health-check': [
    'its health check failed',
    'son contrôle de santé a échoué',
    'su control de salud falló',
  ],
  'verdict.cause.silence': [
    'heartbeat timeout',
    'aucun signe de vie depuis trop longtemps',
    'sin señales de vida durante demasiado tiempo',
  ],
  'verdict.cause.hung-up': ['its connection was closed', 'sa connexion a été fermée', 'se cerró su conexión'],
} satisfies Messages;
