/** What a report says about a write under an outage, and about one whose experiments cannot vouch for it. */
import type { Text } from '../../../../shared/texts.ts';
import type { ResilienceMessage } from '../../message.ts';

const again = ([en, fr, es]: Text): Text => [
  `${en}{again, select, true {, and the request is delivered again} other {}}`,
  `${fr}{again, select, true {, puis la requête est livrée de nouveau} other {}}`,
  `${es}{again, select, true {, y la petición se entrega de nuevo} other {}}`,
];

export const outageTexts: Record<ResilienceMessage['text'], Text> = {
  'resilience.write.blind.untracked': [
    'it adds rows to {names}, which Orrery does not track; if that is in another database, give an administrator’s login',
    'elle ajoute des lignes à {names}, qu’Orrery ne suit pas ; si c’est dans une autre base, donnez un compte administrateur',
    'añade filas a {names}, que Orrery no sigue; si está en otra base de datos, indique un usuario administrador',
  ],
  'resilience.write.blind.other-code': [
    'its repeats ran other code than in the smoke test, without {names}; the application may remember the request outside its stores',
    'ses répétitions ont exécuté un autre code que dans le test de fumée, sans {names} ; l’application mémorise peut-être la requête hors de ses bases',
    'sus repeticiones ejecutaron otro código que en la prueba de humo, sin {names}; quizá la aplicación recuerde la petición fuera de sus almacenes',
  ],
  'resilience.write.when.refuse': again([
    '{edge} is refused from {command} until after the response',
    '{edge} est refusée à partir de {command} et jusqu’après la réponse',
    '{edge} se rechaza desde {command} hasta después de la respuesta',
  ]),
  'resilience.write.when.hang': again([
    '{edge} hangs at {command}, which arrives late',
    '{edge} se bloque à {command}, qui arrive en retard',
    '{edge} se bloquea en {command}, que llega tarde',
  ]),
  'resilience.write.when.stop': again([
    '{service} gets SIGTERM while it waits for {command}',
    '{service} reçoit SIGTERM pendant qu’il attend {command}',
    '{service} recibe SIGTERM mientras espera {command}',
  ]),
  'resilience.write.when.busy': [
    '{service} is killed before {command}, after a second job has reached it',
    '{service} est tué avant {command}, après l’arrivée d’une seconde tâche',
    '{service} se termina a la fuerza antes de {command}, tras llegarle una segunda tarea',
  ],
  'resilience.write.when.restart': [
    '{callee} restarts after {command}, before any worker has run',
    '{callee} redémarre après {command}, avant le passage d’un worker',
    '{callee} se reinicia tras {command}, antes de que actúe ningún worker',
  ],
  'resilience.write.fix.restart': [
    'Let the queue outlast a restart: turn on persistence in Redis, or publish persistent messages to a durable queue.',
    'Faites survivre la file à un redémarrage : activez la persistance de Redis, ou publiez des messages persistants dans une file durable.',
    'Haga que la cola sobreviva a un reinicio: active la persistencia de Redis, o publique mensajes persistentes en una cola duradera.',
  ],
  'resilience.write.fix.stop': [
    'On SIGTERM, take no new work, finish the requests and jobs in flight, and only then exit.',
    'À SIGTERM, ne prenez plus de travail, terminez les requêtes et les tâches en cours, puis seulement quittez.',
    'Al recibir SIGTERM, no acepte más trabajo, termine las peticiones y tareas en curso, y solo entonces salga.',
  ],
  'resilience.write.fine.refused': [
    '{count, plural, one {the refused connection} other {each of # refused connections}} left a right outcome',
    '{count, plural, one {la connexion refusée} other {chacune des # connexions refusées}} a laissé un résultat correct',
    '{count, plural, one {la conexión rechazada} other {cada una de las # conexiones rechazadas}} dejó un resultado correcto',
  ],
  'resilience.write.fine.hung': [
    '{count, plural, one {the late call} other {each of # late calls}} left a right outcome',
    '{count, plural, one {l’appel retardé} other {chacun des # appels retardés}} a laissé un résultat correct',
    '{count, plural, one {la llamada retrasada} other {cada una de las # llamadas retrasadas}} dejó un resultado correcto',
  ],
  'resilience.write.fine.stop': [
    '{count, plural, one {the stop} other {each of # stops}} left a right outcome',
    '{count, plural, one {l’arrêt} other {chacun des # arrêts}} a laissé un résultat correct',
    '{count, plural, one {la parada} other {cada una de las # paradas}} dejó un resultado correcto',
  ],
  'resilience.write.fine.restarted': [
    '{count, plural, one {the restart} other {each of # restarts}} left a right outcome',
    '{count, plural, one {le redémarrage} other {chacun des # redémarrages}} a laissé un résultat correct',
    '{count, plural, one {el reinicio} other {cada uno de los # reinicios}} dejó un resultado correcto',
  ],
  'resilience.write.none.refused': [
    'it makes no call that can be refused',
    'elle ne fait aucun appel qui puisse être refusé',
    'no hace ninguna llamada que se pueda rechazar',
  ],
  'resilience.write.none.hung': [
    'it makes no call that can be held',
    'elle ne fait aucun appel qui puisse être retenu',
    'no hace ninguna llamada que se pueda retener',
  ],
  'resilience.write.none.stop': [
    'it commits in one step, or runs outside the project',
    'elle valide en une étape, ou s’exécute hors du projet',
    'confirma en un solo paso, o se ejecuta fuera del proyecto',
  ],
  'resilience.write.none.restarted': [
    'it leaves no job in Redis or a broker',
    'elle ne laisse aucune tâche dans Redis ou un courtier',
    'no deja ninguna tarea en Redis ni en un bróker',
  ],
  'resilience.write.unmet.refused': [
    'the calls to refuse were not made again',
    'les appels à refuser n’ont pas été refaits',
    'las llamadas que rechazar no se repitieron',
  ],
  'resilience.write.unmet.hung': [
    'the calls to hold were not made again',
    'les appels à retenir n’ont pas été refaits',
    'las llamadas que retener no se repitieron',
  ],
  'resilience.write.unmet.stop': [
    'the calls at which to stop were not made again',
    'les appels prévus pour l’arrêt n’ont pas été refaits',
    'las llamadas previstas para la parada no se repitieron',
  ],
  'resilience.write.unmet.restarted': [
    'the request did not succeed while its workers were down',
    'la requête n’a pas abouti pendant l’arrêt de ses workers',
    'la petición no tuvo éxito mientras sus workers estaban parados',
  ],
};
