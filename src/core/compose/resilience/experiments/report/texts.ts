/** What a report says about a sandbox's writes. */
import type { Text } from '../../../../shared/texts.ts';
import type { ResilienceMessage } from '../../message.ts';
import { coverageTexts } from './coverage-texts.ts';
import { outageTexts } from './outage-texts.ts';
import { reviewTexts } from './review-texts.ts';
import { setupTexts } from './setup-texts.ts';
import { harmTexts } from './harm-texts.ts';

type Texts = Record<ResilienceMessage['text'], Text>;

const after = ([en, fr, es]: Text): Text => [
  `${en}{previous, select, none {} other {, after {previous}}}`,
  `${fr}{previous, select, none {} other {, après {previous}}}`,
  `${es}{previous, select, none {} other {, tras {previous}}}`,
];
const again = ([en, fr, es]: Text): Text => [
  `${en}{again, select, true {, and the request is delivered again} other {}}`,
  `${fr}{again, select, true {, puis la requête est livrée de nouveau} other {}}`,
  `${es}{again, select, true {, y la petición se entrega de nuevo} other {}}`,
];

const findings: Texts = {
  'resilience.write.seen.false-success': [
    '{request} responds with {status}, but has changed nothing after {time}',
    '{request} répond {status}, mais n’a rien modifié après {time}',
    '{request} responde {status}, pero no ha cambiado nada tras {time}',
  ],
  'resilience.write.seen.lost-work': [
    '{request} responds with {status}, but its change of {places} is missing after {time}',
    '{request} répond {status}, mais sa modification de {places} manque après {time}',
    '{request} responde {status}, pero su cambio en {places} falta tras {time}',
  ],
  'resilience.write.seen.partial-write': [
    '{request} fails, and keeps {kept, select, none {a part of its changes} other {its change of {kept}}} without that of {places}',
    '{request} échoue et conserve {kept, select, none {une partie de ses modifications} other {sa modification de {kept}}} sans celle de {places}',
    '{request} falla y conserva {kept, select, none {una parte de sus cambios} other {su cambio en {kept}}} sin el de {places}',
  ],
  'resilience.write.seen.repeated-write': [
    '{request} changes {places} more than once',
    '{request} modifie {places} plusieurs fois',
    '{request} cambia {places} más de una vez',
  ],
  'resilience.write.seen.repeated-job': [
    'The job of {request} changes {places} more than once',
    'La tâche de {request} modifie {places} plus d’une fois',
    'La tarea de {request} cambia {places} más de una vez',
  ],
  'resilience.write.seen.fallback': [
    '{request} responds with {status} although a read has failed, and leaves wrong data in {places}',
    '{request} répond {status} alors qu’une lecture a échoué, et laisse des données fausses dans {places}',
    '{request} responde {status} aunque una lectura ha fallado, y deja datos erróneos en {places}',
  ],
  'resilience.write.seen.renewed-key': [
    '{request} fails after {places} was served, and its retry sends another idempotency key',
    '{request} échoue après le traitement de {places}, et son nouvel essai envoie une autre clé d’idempotence',
    '{request} falla después de atenderse {places}, y su reintento envía otra clave de idempotencia',
  ],
  'resilience.write.seen.second-count': [
    '{request} changes {places} again, although its repeat neither adds nor removes the row that is counted there',
    '{request} modifie de nouveau {places}, alors que sa répétition n’ajoute ni ne supprime la ligne qui y est comptée',
    '{request} vuelve a cambiar {places}, aunque su repetición no añade ni elimina la fila que allí se cuenta',
  ],
  'resilience.write.seen.second-transition': [
    '{request} changes {places} again, although its record already has its new state',
    '{request} modifie de nouveau {places}, alors que son enregistrement a déjà son nouvel état',
    '{request} cambia {places} de nuevo, aunque su registro ya tiene su nuevo estado',
  ],
  'resilience.write.seen.second-deletion': [
    '{request} changes {places} again, although its record is already deleted',
    '{request} modifie de nouveau {places}, alors que son enregistrement est déjà supprimé',
    '{request} cambia {places} de nuevo, aunque su registro ya está eliminado',
  ],
  'resilience.write.seen.deviation': [
    '{request} responds with {status}, and leaves {places} as no run without a fault does',
    '{request} répond {status} et laisse {places} comme aucune exécution sans panne',
    '{request} responde {status} y deja {places} como ninguna ejecución sin fallos',
  ],
  'resilience.write.seen.left-open': [
    '{request} leaves its transaction open after an error, which breaks later requests',
    '{request} laisse sa transaction ouverte après une erreur, ce qui perturbe les requêtes suivantes',
    '{request} deja abierta su transacción tras un error, lo que afecta a las peticiones siguientes',
  ],
  'resilience.write.seen.twice': [
    'Two {request} at once get {status}, and leave {places} differently than when sent in turn',
    'Deux {request} simultanées reçoivent {status} et laissent {places} autrement que l’une après l’autre',
    'Dos {request} a la vez reciben {status} y dejan {places} de otro modo que una tras otra',
  ],
  'resilience.write.seen.pair': [
    '{request} and {other} at once get {status}, and leave {places} as neither order does',
    '{request} et {other} simultanées reçoivent {status} et laissent {places} comme aucun des deux ordres',
    '{request} y {other} a la vez reciben {status} y dejan {places} como ningún orden lo hace',
  ],
  'resilience.write.seen.both-twice': [
    'Two {request} at once both succeed, although the second is rejected when they are sent in turn',
    'Deux {request} simultanées réussissent toutes deux, alors que la seconde est rejetée si elles se suivent',
    'Dos {request} a la vez tienen éxito, aunque la segunda se rechaza si se envían una tras otra',
  ],
  'resilience.write.seen.both': [
    '{request} and {other} at once both succeed, although each order rejects one',
    '{request} et {other} simultanées réussissent toutes deux, alors que chaque ordre en rejette une',
    '{request} y {other} a la vez tienen éxito, aunque cada orden rechaza una',
  ],
  'resilience.write.seen.limit': [
    'Two {request} both succeed where only one more fits; a client that begins later is refused',
    'Deux {request} réussissent là où une seule a encore sa place ; un client qui commence plus tard est refusé',
    'Dos {request} tienen éxito donde solo cabe una más; un cliente que empieza después es rechazado',
  ],
  'resilience.write.seen.unusual': [
    'That response was unusual; if it means failure, name a success with --expect',
    'Cette réponse était inhabituelle ; si c’est un échec, décrivez un succès avec --expect',
    'Esa respuesta fue inusual; si indica un fallo, describa un éxito con --expect',
  ],
  'resilience.write.seen.also': ['Also: {names}', 'Également : {names}', 'También: {names}'],
  'resilience.write.when.cut-before': again(
    after([
      '{edge} is cut before {command}',
      '{edge} est coupée avant {command}',
      '{edge} se corta antes de {command}',
    ]),
  ),
  'resilience.write.when.sqlite': again(
    after([
      '{callee} fails {command} with “integer overflow”',
      '{callee} fait échouer {command} avec « integer overflow »',
      '{callee} hace fallar {command} con «integer overflow»',
    ]),
  ),
  'resilience.write.when.error': again(
    after([
      '{edge} gets a deadlock or lock timeout error for {command}',
      '{edge} reçoit une erreur d’interblocage ou de délai de verrou pour {command}',
      '{edge} recibe un error de interbloqueo o de espera de bloqueo en {command}',
    ]),
  ),
  'resilience.write.when.cut-after': again(
    after([
      '{edge} loses the response to {command}',
      '{edge} perd la réponse à {command}',
      '{edge} pierde la respuesta a {command}',
    ]),
  ),
  'resilience.write.when.cut-always': again(
    after([
      '{edge} is cut before {command} and before each retry',
      '{edge} est coupée avant {command} et avant chaque nouvel essai',
      '{edge} se corta antes de {command} y antes de cada reintento',
    ]),
  ),
  'resilience.write.when.repeat': [
    'the request is delivered again, and {edge} is then cut before {command}',
    'la requête est livrée de nouveau, puis {edge} est coupée avant {command}',
    'la petición se entrega de nuevo, y entonces {edge} se corta antes de {command}',
  ],
  'resilience.write.when.kill': again(
    after([
      '{service} is killed before {command}',
      '{service} est tué avant {command}',
      '{service} se termina a la fuerza antes de {command}',
    ]),
  ),
  'resilience.write.when.hold': after([
    'the first waits before {command}',
    'la première attend avant {command}',
    'la primera espera antes de {command}',
  ]),
  'resilience.write.when.lowered': after([
    'Orrery lowers {lowered} until only one more fits, and the first waits before {command}',
    'Orrery abaisse {lowered} jusqu’à ne laisser qu’une place, et la première attend avant {command}',
    'Orrery reduce {lowered} hasta que solo cabe una más, y la primera espera antes de {command}',
  ]),
  'resilience.write.when.at-once': after([
    'both are sent together, their calls to Redis are delayed, and one waits before {command}',
    'les deux partent ensemble, leurs appels à Redis sont retardés, et l’une attend avant {command}',
    'ambas se envían juntas, sus llamadas a Redis se retrasan, y una espera antes de {command}',
  ]),
  'resilience.write.when.overlap': [
    'both execute {command} before either has committed it',
    'les deux exécutent {command} avant que l’une ne l’ait validé',
    'ambas ejecutan {command} antes de que ninguna lo confirme',
  ],
  'resilience.write.when.delay': after([
    'its job runs while {command} is delayed',
    'sa tâche s’exécute pendant que {command} est retardé',
    'su trabajo se ejecuta mientras {command} se retrasa',
  ]),
  'resilience.write.when.late': [
    'the same request, with its signature or id, is delivered again after a later write',
    'la même requête, avec sa signature ou son identifiant, est livrée de nouveau après une écriture ultérieure',
    'la misma petición, con su firma o su id, se entrega de nuevo tras una escritura posterior',
  ],
  'resilience.write.when.deleted': [
    'the same request is sent again, after the first has ended',
    'la même requête est renvoyée après la fin de la première',
    'la misma petición se envía de nuevo, tras terminar la primera',
  ],
  'resilience.write.when.again': [
    'the same request, with its signature or id, is delivered again',
    'la même requête, avec sa signature ou son identifiant, est livrée de nouveau',
    'la misma petición, con su firma o su id, se entrega de nuevo',
  ],
  'resilience.write.rows.insert': [
    '{count, plural, =0 {no new row} one {# new row} other {# new rows}}',
    '{count, plural, =0 {aucune nouvelle ligne} one {# nouvelle ligne} other {# nouvelles lignes}}',
    '{count, plural, =0 {ninguna fila nueva} one {# fila nueva} other {# filas nuevas}}',
  ],
  'resilience.write.rows.delete': [
    '{count, plural, =0 {no deleted row} one {# deleted row} other {# deleted rows}}',
    '{count, plural, =0 {aucune ligne supprimée} one {# ligne supprimée} other {# lignes supprimées}}',
    '{count, plural, =0 {ninguna fila eliminada} one {# fila eliminada} other {# filas eliminadas}}',
  ],
  'resilience.write.rows.insert-file': [
    '{count, plural, =0 {no new file} one {# new file} other {# new files}}',
    '{count, plural, =0 {aucun nouveau fichier} one {# nouveau fichier} other {# nouveaux fichiers}}',
    '{count, plural, =0 {ningún archivo nuevo} one {# archivo nuevo} other {# archivos nuevos}}',
  ],
  'resilience.write.rows.delete-file': [
    '{count, plural, =0 {no deleted file} one {# deleted file} other {# deleted files}}',
    '{count, plural, =0 {aucun fichier supprimé} one {# fichier supprimé} other {# fichiers supprimés}}',
    '{count, plural, =0 {ningún archivo eliminado} one {# archivo eliminado} other {# archivos eliminados}}',
  ],
  'resilience.write.rows.call': [
    '{count, plural, =0 {no call} one {# call} other {# calls}}',
    '{count, plural, =0 {aucun appel} one {# appel} other {# appels}}',
    '{count, plural, =0 {ninguna llamada} one {# llamada} other {# llamadas}}',
  ],
  'resilience.write.rows.unchanged': ['no change', 'aucune modification', 'sin cambios'],
  'resilience.write.rows.value': ['a new value', 'une nouvelle valeur', 'un valor nuevo'],
  'resilience.write.rows.other': ['another value', 'une autre valeur', 'otro valor'],
};

const cells: Texts = {
  'resilience.write.fine.cut': [
    '{count, plural, one {the cut} other {each of # cuts}} left a right outcome',
    '{count, plural, one {la coupure} other {chacune des # coupures}} a laissé un résultat correct',
    '{count, plural, one {el corte} other {cada uno de los # cortes}} dejó un resultado correcto',
  ],
  'resilience.write.fine.kill': [
    '{count, plural, one {the kill} other {each of # kills}} left a right outcome',
    '{count, plural, one {l’arrêt forcé} other {chacun des # arrêts forcés}} a laissé un résultat correct',
    '{count, plural, one {la terminación forzada} other {cada una de las # terminaciones forzadas}} dejó un resultado correcto',
  ],
  'resilience.write.fine.twice': [
    'two at once end as two in turn do, in {count, plural, one {# experiment} other {# experiments}}',
    'deux simultanées finissent comme deux successives, dans {count, plural, one {# expérience} other {# expériences}}',
    'dos a la vez terminan como dos seguidas, en {count, plural, one {# experimento} other {# experimentos}}',
  ],
  'resilience.write.fine.pair': [
    'beside another write it ends as one of their orders does, in {count, plural, one {# experiment} other {# experiments}}',
    'avec une autre écriture, elle finit comme l’un de leurs ordres, dans {count, plural, one {# expérience} other {# expériences}}',
    'junto a otra escritura termina como uno de sus órdenes, en {count, plural, one {# experimento} other {# experimentos}}',
  ],
  'resilience.write.none.cut': [
    'it makes no call that can be cut',
    'elle ne fait aucun appel qui puisse être coupé',
    'no hace ninguna llamada que se pueda cortar',
  ],
  'resilience.write.none.kill': [
    'it commits in one step, or runs outside the project',
    'elle valide en une étape, ou s’exécute hors du projet',
    'confirma en un solo paso, o se ejecuta fuera del proyecto',
  ],
  'resilience.write.none.twice': [
    'it makes no call that can be held',
    'elle ne fait aucun appel qui puisse être retenu',
    'no hace ninguna llamada que se pueda retener',
  ],
  'resilience.write.none.pair': [
    'no tried write changes the same table and is valid in the same state',
    'aucune écriture essayée ne modifie la même table en étant valide dans le même état',
    'ninguna escritura probada cambia la misma tabla y es válida en el mismo estado',
  ],
  'resilience.write.unmet.cut': [
    'the calls to cut were not made again',
    'les appels à couper n’ont pas été refaits',
    'las llamadas que cortar no se repitieron',
  ],
  'resilience.write.unmet.kill': [
    'the calls at which to kill were not made again',
    'les appels prévus pour l’arrêt forcé n’ont pas été refaits',
    'las llamadas previstas para la terminación no se repitieron',
  ],
  'resilience.write.unmet.twice': [
    'the requests did not overlap; the service may serve one at a time; if production runs several workers, start two for the test',
    'les requêtes ne se sont pas chevauchées ; le service en traite peut-être une à la fois ; si la production a plusieurs processus, lancez-en deux pour le test',
    'las peticiones no se solaparon; quizá el servicio atienda una a la vez; si en producción hay varios procesos, inicie dos para la prueba',
  ],
  'resilience.write.missed': [
    'the fault could not be tried at {names}: the call was not made again',
    'la panne n’a pas pu être essayée à {names} : l’appel n’a pas été refait',
    'el fallo no se pudo probar en {names}: la llamada no se repitió',
  ],
  'resilience.write.unmet': [
    '{names} more could not be carried out',
    '{names} de plus n’ont pas pu être menées',
    '{names} más no se pudieron realizar',
  ],
  'resilience.write.unfailed': [
    'statements that could not be made to fail: {names}',
    'instructions qui n’ont pas pu être mises en échec : {names}',
    'sentencias que no se pudieron hacer fallar: {names}',
  ],
  'resilience.write.uncut': [
    'reads that were not cut: {names}',
    'lectures non coupées : {names}',
    'lecturas que no se cortaron: {names}',
  ],
  'resilience.write.rows.body': [
    'a call with another body',
    'un appel avec un autre corps',
    'una llamada con otro cuerpo',
  ],
  'resilience.write.unsteady': [
    'not compared, because plain repeats differ there: {names}',
    'non comparé, car de simples répétitions y diffèrent : {names}',
    'sin comparar, porque las repeticiones simples difieren ahí: {names}',
  ],
  'resilience.write.unconfirmed': [
    '{places} was wrong, but a repeat or the run without a fault did not confirm it',
    '{places} était erroné, mais une répétition ou l’essai sans panne ne l’a pas confirmé',
    '{places} fue incorrecto, pero una repetición o la prueba sin fallo no lo confirmó',
  ],
  'resilience.write.unconfirmed.places': [
    '{names} is no longer compared',
    '{names} n’est plus comparé',
    '{names} ya no se compara',
  ],
  'resilience.write.unconfirmed.race': [
    'the race that showed it could not be set up again: {names}',
    'la concurrence qui l’avait révélé n’a pas pu être reproduite : {names}',
    'no se pudo preparar de nuevo la carrera que lo mostró: {names}',
  ],
  'resilience.write.gone': [
    'this run did not see that write',
    'ce test n’a pas vu cette écriture',
    'esta prueba no vio esa escritura',
  ],
};

export const experimentTexts: Texts = {
  ...findings,
  ...cells,
  ...reviewTexts,
  ...setupTexts,
  ...coverageTexts,
  ...harmTexts,
  ...outageTexts,
};
