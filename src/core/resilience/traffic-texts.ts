/** Messages about message flows, rare traffic, replicas and statuses. They are part of `resilienceTexts`. Pure. */
import type { Text } from '../texts.ts';

export const trafficTexts = {
  'resilience.said.messages-continue': [
    'messages keep flowing',
    'les messages circulent toujours',
    'los mensajes siguen fluyendo',
  ],
  'resilience.said.messages-stop': ['messages stop', 'les messages s’arrêtent', 'los mensajes se detienen'],
  'resilience.said.messages-resume': ['resumes after {time}', 'reprend après {time}', 'se reanuda tras {time}'],
  'resilience.said.messages-missing': [
    'about {count} fewer messages than normal',
    'environ {count} messages de moins que d’habitude',
    'unos {count} mensajes menos de lo normal',
  ],
  'resilience.said.producers-idle': [
    'its producers sent nothing after the fault',
    'ses producteurs n’ont rien envoyé après la panne',
    'sus productores no enviaron nada tras el fallo',
  ],
  'resilience.said.round-trips': [
    '{calls} calls with {roundTrips} round trips in a row',
    '{calls} appels avec {roundTrips} allers-retours à la suite',
    '{calls} llamadas con {roundTrips} viajes de ida y vuelta seguidos',
  ],
  'resilience.said.recovers': ['recovers', 'se rétablit', 'se recupera'],
  'resilience.said.failed-over': [
    'recovers at {replica} after {time}',
    'rétabli sur {replica} après {time}',
    'se recupera en {replica} tras {time}',
  ],
  'resilience.said.calls-unseen': [
    'requests are affected, but no waiting call was seen',
    'des requêtes sont touchées, mais aucun appel en attente n’a été vu',
    'hay peticiones afectadas, pero no se vio ninguna llamada en espera',
  ],
  'resilience.said.long-polls': [
    'only long polls, which also wait without a fault',
    'uniquement du long polling, qui attend aussi sans panne',
    'solo long polling, que también espera sin un fallo',
  ],
  'resilience.said.too-slow': [
    'requests are too slow without the fault for the delay to show',
    'les requêtes sont trop lentes sans panne pour que le délai soit visible',
    'las peticiones son demasiado lentas sin el fallo para que se note el retardo',
  ],
  'resilience.said.disturbed': [
    'the caller had to be restarted for another check',
    'l’appelant a dû être redémarré pour une autre vérification',
    'hubo que reiniciar el cliente por otra comprobación',
  ],
  'resilience.said.out-of-time': [
    'not run: traffic is too rare for the time limit; select this connection alone',
    'non exécuté : trafic trop rare pour la durée limite ; sélectionnez cette connexion seule',
    'no ejecutado: tráfico demasiado escaso para el límite de tiempo; seleccione solo esta conexión',
  ],

  'resilience.kind.no-recovery.within': [
    'no recovery within {time}',
    'aucune reprise en {time}',
    'sin recuperación en {time}',
  ],
  'resilience.kind.no-recovery.address': [
    'still calls the old address after {time}',
    'appelle encore l’ancienne adresse après {time}',
    'sigue llamando a la dirección anterior tras {time}',
  ],
  'resilience.weak.no-recovery.subscription': [
    '{from} receives no messages from {to} within {time} after the fault',
    '{from} ne reçoit aucun message de {to} dans les {time} qui suivent la panne',
    '{from} no recibe mensajes de {to} en los {time} posteriores al fallo',
  ],
  'resilience.weak.no-recovery.publisher': [
    'No message from {from} reaches {to} within {time} after the fault',
    'Aucun message de {from} n’atteint {to} dans les {time} qui suivent la panne',
    'Ningún mensaje de {from} llega a {to} en los {time} posteriores al fallo',
  ],

  'resilience.kind.misleading-status': ['misleading status', 'statut trompeur', 'estado engañoso'],
  'resilience.weak.misleading-status': [
    'When {from} cannot use {to}, the status is below 500: {names}',
    'Quand {from} ne peut pas utiliser {to}, le statut est inférieur à 500 : {names}',
    'Cuando {from} no puede usar {to}, el estado es inferior a 500: {names}',
  ],
  'resilience.remedy.misleading-status': [
    'Alerts on 5xx miss this outage. Respond with 503, or monitor the dependency and this status.',
    'Les alertes sur les 5xx ignorent cette panne. Répondez 503, ou surveillez la dépendance et ce statut.',
    'Las alertas de 5xx no ven este fallo. Responda con 503, o vigile la dependencia y este estado.',
  ],

  'resilience.title.caller-ends': ['A service exits', 'Un service s’arrête', 'Un servicio termina'],
  'resilience.title.no-recovery': ['No recovery', 'Aucune reprise', 'Sin recuperación'],
  'resilience.title.misleading-status': ['Misleading status', 'Statut trompeur', 'Estado engañoso'],
  'resilience.title.no-timeout': ['Long or missing timeout', 'Timeout long ou absent', 'Timeout largo o ausente'],
  'resilience.title.retry-storm': ['Retry storm', 'Tempête de tentatives', 'Tormenta de reintentos'],
  'resilience.title.health-check-lies': ['Misleading health check', 'Health check trompeur', 'Health check engañoso'],
  'resilience.title.cache-needed': ['Cache without fallback', 'Cache sans repli', 'Caché sin alternativa'],
  'resilience.title.fails-when-slow': ['Timeout too short', 'Timeout trop court', 'Timeout demasiado corto'],

  'resilience.summary.links': [
    '{count} links among {names}',
    '{count} liens entre {names}',
    '{count} enlaces entre {names}',
  ],
  'resilience.untested.replication': [
    'replication within a store; see orrery failover',
    'réplication au sein d’un stockage ; voir orrery failover',
    'replicación dentro de un almacén; véase orrery failover',
  ],
  'resilience.untested.monitoring': [
    'monitoring of a replicated store',
    'supervision d’un stockage répliqué',
    'supervisión de un almacén replicado',
  ],

  'resilience.note.pollers': [
    'Traffic is rare on {edges}, so their checks take longer and rest on single requests',
    'Le trafic est rare sur {edges} : leurs vérifications durent plus longtemps et reposent sur des requêtes isolées',
    'El tráfico es escaso en {edges}: sus comprobaciones tardan más y se basan en peticiones sueltas',
  ],
  'resilience.note.logged-out': [
    'Requests are no longer logged in after a restart, so the remaining checks were not run: {names}',
    'Les requêtes ne sont plus authentifiées après un redémarrage ; les autres vérifications n’ont pas eu lieu : {names}',
    'Las peticiones perdieron la sesión tras un reinicio; las demás comprobaciones se omitieron: {names}',
  ],
  'resilience.note.overloaded': [
    'The machine was overloaded (load {load} on {cores} cores), so latencies and recovery times may be too high',
    'La machine était surchargée (charge {load} sur {cores} cœurs) : latences et temps de reprise peuvent être surestimés',
    'La máquina estaba sobrecargada (carga {load} en {cores} núcleos): las latencias y los tiempos de recuperación pueden ser excesivos',
  ],
  'resilience.note.unobserved': [
    'These containers could not be observed, so connections may be missing: {names}',
    'Ces conteneurs n’ont pas pu être observés ; des connexions peuvent manquer : {names}',
    'No se pudieron observar estos contenedores, así que pueden faltar conexiones: {names}',
  ],
  'resilience.said.too-busy': [
    'the machine was too busy to measure the backoff',
    'la machine était trop chargée pour mesurer le backoff',
    'la máquina estaba demasiado ocupada para medir el backoff',
  ],
  'resilience.said.opaque': [
    'upstream responses are encrypted, so errors cannot be seen',
    'les réponses en amont sont chiffrées : les erreurs ne sont pas visibles',
    'las respuestas aguas arriba están cifradas, así que no se ven los errores',
  ],
  'resilience.said.health-unchecked': [
    'the health checks could not be run',
    'les health checks n’ont pas pu être lancés',
    'no se pudieron ejecutar los health checks',
  ],
  'resilience.note.exited': [
    '{names} exited during the fault “{fault}” on {edges}',
    '{names} : arrêt pendant la panne « {fault} » sur {edges}',
    '{names}: terminó durante el fallo «{fault}» en {edges}',
  ],
  'resilience.note.moved': [
    'These services have a new IP address: {names}',
    'Ces services ont une nouvelle adresse IP : {names}',
    'Estos servicios tienen una nueva dirección IP: {names}',
  ],
} satisfies Record<string, Text>;
