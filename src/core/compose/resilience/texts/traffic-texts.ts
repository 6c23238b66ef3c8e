/** Messages about message flows, rare traffic, replicas and statuses. They are part of `resilienceTexts`. Pure. */
import type { Text } from '../../../shared/texts.ts';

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
  'resilience.said.clients-left': [
    'the requests from outside stopped before it could be seen to recover',
    'les requêtes extérieures ont cessé avant que son rétablissement soit visible',
    'las peticiones externas cesaron antes de que se viera su recuperación',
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
  'resilience.said.disturbed': [
    'the caller had to be restarted for another check',
    'l’appelant a dû être redémarré pour une autre vérification',
    'hubo que reiniciar el cliente por otra comprobación',
  ],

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
    'upstream responses are encrypted or in an unknown protocol, so errors cannot be seen',
    'les réponses en amont sont chiffrées ou d’un protocole inconnu : les erreurs ne sont pas visibles',
    'las respuestas aguas arriba están cifradas o en un protocolo desconocido, así que no se ven los errores',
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
  'resilience.said.still-waits': [
    'still waits after {time}',
    'attend encore après {time}',
    'sigue esperando tras {time}',
  ],
  'resilience.said.concurrent': [
    'a concurrent fault may have interfered',
    'une panne simultanée a pu interférer',
    'un fallo simultáneo puede haber interferido',
  ],
  'resilience.said.gap': [
    'the traffic of {names} was not captured completely',
    'le trafic de {names} n’a pas été entièrement capturé',
    'el tráfico de {names} no se capturó por completo',
  ],
  'resilience.said.exited': ['{names} exited', '{names} s’est arrêté', '{names} terminó'],
  'resilience.said.idle': [
    'idle; the caller keeps working',
    'inactive ; l’appelant continue de fonctionner',
    'inactiva; el cliente sigue funcionando',
  ],
  'resilience.said.repeated': [
    'the first attempt was inconclusive',
    'le premier essai n’était pas concluant',
    'el primer intento no fue concluyente',
  ],
  'resilience.said.copes': ['no weak spot', 'aucun point faible', 'ningún punto débil'],
  'resilience.untested.host': [
    'from a program on the host',
    'depuis un programme de l’hôte',
    'desde un programa del host',
  ],
  'resilience.note.host': [
    'Orrery cannot stop or start the application on the host, so those faults do not apply to it',
    'Orrery ne peut ni arrêter ni démarrer l’application de l’hôte : ces pannes ne la concernent pas',
    'Orrery no puede parar ni arrancar la aplicación del host, así que esos fallos no se le aplican',
  ],
  'resilience.note.host-down': [
    'The application on the host no longer works, so the run ended early. Restart it',
    'L’application de l’hôte ne fonctionne plus, le test a donc été écourté. Redémarrez-la',
    'La aplicación del host ya no funciona, así que la prueba terminó antes. Reiníciela',
  ],
  'resilience.note.cut-short': [
    'The recording ends before the run did',
    'L’enregistrement se termine avant le test',
    'La grabación termina antes que la prueba',
  ],
  'resilience.comparison.outdated': [
    'it is from an earlier Orrery, so nothing counts as worse until you write it again',
    'elle vient d’un Orrery antérieur : rien ne compte comme pire tant que vous ne l’avez pas réécrite',
    'es de un Orrery anterior, así que nada cuenta como peor hasta que la escriba de nuevo',
  ],
} satisfies Record<string, Text>;
