import type { Messages } from './i18n.ts';

export const elastic = {
  'page.elastic': ['Autoscaling', 'Autoscaling', 'Escalado'],
  'elastic.p95': ['p95', 'p95', 'p95'],
  'scaling.changed': ['{from} → {to} workers: {why}', '{from} → {to} workers : {why}', '{from} → {to} workers: {why}'],
  'scaling.stays': ['stays at {to}: {why}', 'reste à {to} : {why}', 'se queda en {to}: {why}'],
  'scaling.unchanged': [
    'stays at {to}, needs {need}: {why}',
    'reste à {to}, il en faudrait {need} : {why}',
    'se queda en {to}, harían falta {need}: {why}',
  ],
  'scaling.off': ['Autoscaler off', 'Autoscaler arrêté', 'Autoescalador apagado'],
  'scaling.on': [
    'Autoscaler on: {policy}, p95 within {threshold}, {minimum} to {maximum} workers, {standby} standby',
    'Autoscaler en marche : {policy}, p95 sous {threshold}, {minimum} à {maximum} workers, {standby} en réserve',
    'Autoescalador encendido: {policy}, p95 bajo {threshold}, {minimum} a {maximum} workers, {standby} de reserva',
  ],
  'scaling.rates': [
    '{now} now, {minute} over a minute',
    '{now} maintenant, {minute} sur une minute',
    '{now} ahora, {minute} en un minuto',
  ],
  'scaling.service': ['service {service}', 'service {service}', 'servicio {service}'],
  'scaling.p95': ['p95 {p95}', 'p95 {p95}', 'p95 {p95}'],
  'scaling.queued': [
    '{queued} queued for {wait}',
    '{queued} en file depuis {wait}',
    '{queued} en cola desde hace {wait}',
  ],
  'scaling.next-more': ['scales up at {rate}', 'plus à partir de {rate}', 'más desde {rate}'],
  'scaling.next-fewer': [
    'at this load, scales down to {count} in {in}',
    'à cette charge, réduction à {count} dans {in}',
    'con esta carga, reducción a {count} en {in}',
  ],
  'scaling.policy.erlang-c': ['queueing model (Erlang C)', 'file d’attente (Erlang C)', 'modelo de colas (Erlang C)'],
  'scaling.policy.fixed': ['fixed size', 'nombre fixe', 'número fijo'],
  'scaling.policy.grow': ['scale up only', 'augmenter seulement', 'solo aumentar'],
  'scaling.policy.grow-shrink': ['scale up and down', 'augmenter et réduire', 'aumentar y reducir'],
  'scaling.policy.threshold': ['threshold ± 1', 'seuil ± 1', 'umbral ± 1'],
  'scaling.waiting': [
    'waiting for {count, plural, one {# worker} other {# workers}}',
    'en attente de {count, plural, one {# worker} other {# workers}}',
    'esperando {count, plural, one {# worker} other {# workers}}',
  ],
  'scaling.verdict.enough': ['enough workers', 'assez de workers', 'hay suficientes workers'],
  'scaling.verdict.learning': [
    'not enough requests yet',
    'pas encore assez de requêtes',
    'aún no hay suficientes peticiones',
  ],
  'scaling.verdict.needs-more': [
    'the request rate requires more',
    'le débit des requêtes en demande plus',
    'la tasa de peticiones necesita más',
  ],
  'scaling.verdict.trend': [
    'the one-minute rate requires more',
    'le débit de la dernière minute en demande plus',
    'la tasa del último minuto necesita más',
  ],
  'scaling.verdict.backlog': [
    'the backlog would take too long to drain',
    'vider la file prendrait trop de temps',
    'vaciar la cola tardaría demasiado',
  ],
  'scaling.verdict.late': [
    'p95 is too high, although the model predicts enough capacity',
    'le p95 est trop élevé, alors que le modèle prévoit assez de workers',
    'el p95 es demasiado alto, aunque el modelo prevé suficientes workers',
  ],
  'scaling.verdict.spare': [
    'fewer workers have been enough for a while',
    'moins de workers suffisent depuis un moment',
    'desde hace un rato bastan menos workers',
  ],
  'scaling.verdict.minimum': ['the minimum was raised', 'le minimum a été relevé', 'se subió el mínimo'],
  'scaling.verdict.maximum': ['the maximum was lowered', 'le maximum a été abaissé', 'se bajó el máximo'],
  'scaling.verdict.at-maximum': ['maximum reached', 'le maximum est atteint', 'se alcanzó el máximo'],
  'scaling.verdict.unachievable': [
    'unachievable: the service time alone exceeds the threshold',
    'inatteignable : le service seul est plus lent que le seuil',
    'inalcanzable: el servicio solo es más lento que el umbral',
  ],
  'scaling.verdict.contention': [
    'CPU contention: service time rises with the number of workers',
    'les temps de service augmentent avec le nombre de workers : il ne reste plus de processeurs',
    'los tiempos de servicio suben con el número de workers: no quedan procesadores',
  ],
  'scaling.verdict.unwatched': [
    'fewer would be enough, but Orrery is not connected',
    'moins suffiraient, mais Orrery n’est pas connecté',
    'bastarían menos, pero Orrery no está conectado',
  ],
  'scaling.verdict.above': [
    'p95 is above the threshold',
    'le p95 est au-dessus du seuil',
    'el p95 está por encima del umbral',
  ],
  'scaling.verdict.below': [
    'p95 has been well below the threshold',
    'le p95 est resté bien sous le seuil',
    'el p95 ha estado muy por debajo del umbral',
  ],
  'scaling.verdict.fixed': ['the pool size is fixed', 'le nombre est fixe', 'el número es fijo'],
  'event.member-standby': ['{node} is on standby', '{node} est en réserve', '{node} está de reserva'],
  'event.member-promoted': ['{node} promoted to active', '{node} promu actif', '{node} promovido a activo'],
  'event.took-over': [
    '{node} took over: first request {given} after it was needed, response after {answered}',
    '{node} a pris le relais : première requête {given} après le besoin, réponse après {answered}',
    '{node} tomó el relevo: primera petición {given} tras la necesidad, respuesta tras {answered}',
  ],
  'event.took-over-cold': [
    '{node} started cold: first request {given} after it was needed, response after {answered}',
    '{node} démarré à froid : première requête {given} après le besoin, réponse après {answered}',
    '{node} arrancado en frío: primera petición {given} tras la necesidad, respuesta tras {answered}',
  ],
} satisfies Messages;
