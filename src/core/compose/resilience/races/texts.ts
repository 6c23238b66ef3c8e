/** The messages of the fault `twice` and the weak spot `race`. */
import type { Text } from '../../../shared/texts.ts';

export const raceTexts: Record<string, Text> = {
  'resilience.title.race': ['Race condition', 'Situation de concurrence', 'Condición de carrera'],
  'resilience.kind.race': ['has a race', 'a une situation de concurrence', 'tiene una condición de carrera'],
  'resilience.kind.race.duplicate': [
    'stores {request} twice',
    'stocke {request} deux fois',
    'guarda {request} dos veces',
  ],
  'resilience.kind.race.lost-update': [
    'loses an update of {request}',
    'perd une mise à jour de {request}',
    'pierde una actualización de {request}',
  ],
  'resilience.weak.race.duplicate': [
    'Two equal {request} take effect once in {places} when sent in turn, but twice when sent at once ({count} of {total} pairs)',
    'Deux {request} identiques prennent effet une fois dans {places} s’ils se suivent, mais deux fois s’ils sont simultanés ({count} paires sur {total})',
    'Dos {request} iguales surten efecto una vez en {places} si van seguidos, pero dos veces si son simultáneos ({count} de {total} pares)',
  ],
  'resilience.weak.race.lost-update': [
    'Of two {request} sent at once, {places} loses an acknowledged update, and a later write does not restore it ({count} of {total} pairs)',
    'Sur deux {request} simultanés, {places} perd une mise à jour acquittée, qu’une écriture ultérieure ne rétablit pas ({count} paires sur {total})',
    'De dos {request} simultáneos, {places} pierde una actualización confirmada, que una escritura posterior no restablece ({count} de {total} pares)',
  ],
  'resilience.weak.race.total': [
    '{places} lost the updates of {count} of {total} acknowledged {request}, while these overlapped each other',
    '{places} a perdu les mises à jour de {count} {request} acquittés sur {total}, pendant qu’ils se chevauchaient',
    '{places} perdió las actualizaciones de {count} de {total} {request} confirmados, mientras se solapaban',
  ],
  'resilience.weak.repeated-write.key': [
    'Two {request} with the same Idempotency-Key or signed event, sent in turn, are both stored in {places}',
    'Deux {request} successifs avec la même Idempotency-Key ou le même événement signé sont tous deux stockés dans {places}',
    'Dos {request} seguidos con la misma Idempotency-Key o el mismo evento firmado se guardan ambos en {places}',
  ],
  'resilience.weak.repeated-write.key.partly': [
    'Two {request} with the same Idempotency-Key or signed event, sent in turn, are stored once in {once}, but twice in {places}. If that only logs attempts, name it with --ignore-destination',
    'Deux {request} successifs avec la même Idempotency-Key ou le même événement signé sont stockés une fois dans {once}, mais deux fois dans {places}. Si ce n’est qu’un journal des tentatives, indiquez-le avec --ignore-destination',
    'Dos {request} seguidos con la misma Idempotency-Key o el mismo evento firmado se guardan una vez en {once}, pero dos veces en {places}. Si solo registra intentos, indíquelo con --ignore-destination',
  ],
  'resilience.remedy.repeated-write.key': [
    'Store the key or the event’s id under a unique constraint, in the same transaction as the write to {table}. For a known key, return the first response.',
    'Stockez la clé ou l’identifiant de l’événement sous une contrainte d’unicité, dans la même transaction que l’écriture dans {table}. Pour une clé connue, renvoyez la première réponse.',
    'Guarde la clave o el id del evento con una restricción de unicidad, en la misma transacción que la escritura en {table}. Para una clave conocida, devuelva la primera respuesta.',
  ],
  'resilience.remedy.race': [
    'Make the read and the write one atomic step: with a unique constraint, a conditional update, or a lock that all replicas share.',
    'Rendez la lecture et l’écriture atomiques : par une contrainte d’unicité, une mise à jour conditionnelle, ou un verrou commun à toutes les répliques.',
    'Haga de la lectura y la escritura un paso atómico: con una restricción de unicidad, una actualización condicional o un bloqueo común a todas las réplicas.',
  ],
  'resilience.remedy.race.unique': [
    'Add a unique constraint to {table}, on the fields that the check compares, and respond to its violation as to any other duplicate.',
    'Ajoutez à {table} une contrainte d’unicité sur les champs que la vérification compare, et répondez à sa violation comme à tout autre doublon.',
    'Añada a {table} una restricción de unicidad sobre los campos que compara la comprobación, y responda a su violación como a cualquier otro duplicado.',
  ],
  'resilience.remedy.race.state': [
    'Both requests read {checked} before either wrote {table}. Replace the check by a conditional update, and write {table} only if it changed a row; or lock the checked row until the commit.',
    'Les deux requêtes ont lu {checked} avant toute écriture dans {table}. Remplacez la vérification par une mise à jour conditionnelle, et n’écrivez dans {table} que si elle a modifié une ligne ; ou verrouillez la ligne vérifiée jusqu’à la validation.',
    'Ambas peticiones leyeron {checked} antes de escribir en {table}. Sustituya la comprobación por una actualización condicional, y escriba en {table} solo si cambió una fila; o bloquee la fila comprobada hasta la confirmación.',
  ],
  'resilience.remedy.race.conditional': [
    'Record the request first, with a conditional update or under a unique constraint. Change {table} in the same transaction, and only if that succeeded.',
    'Enregistrez d’abord la requête, par une mise à jour conditionnelle ou sous une contrainte d’unicité. Ne modifiez {table} qu’en cas de succès, dans la même transaction.',
    'Registre primero la petición, con una actualización condicional o una restricción de unicidad. Modifique {table} en la misma transacción, y solo si eso tuvo éxito.',
  ],
  'resilience.remedy.race.key': [
    'Check and set the key in one command (SET … NX), and write {table} only if that succeeded.',
    'Vérifiez et posez la clé en une seule commande (SET … NX), et n’écrivez dans {table} qu’en cas de succès.',
    'Compruebe y fije la clave con un solo comando (SET … NX), y escriba en {table} solo si tuvo éxito.',
  ],
  'resilience.remedy.race.lock': [
    'Lock the entry of {table} from the read to the write; or give it a version, update it only if that is unchanged, and retry otherwise.',
    'Verrouillez l’entrée de {table} de la lecture à l’écriture ; ou donnez-lui une version, ne la modifiez que si celle-ci est inchangée, et réessayez sinon.',
    'Bloquee la entrada de {table} desde la lectura hasta la escritura; o dele una versión, actualícela solo si no ha cambiado, y reintente en caso contrario.',
  ],
  'resilience.remedy.race.atomic.table': [
    'Let the database compute the value (UPDATE {table} SET {field} = {field} + …), or lock the row when you read it (SELECT … FOR UPDATE, in a transaction).',
    'Laissez la base calculer la valeur (UPDATE {table} SET {field} = {field} + …), ou verrouillez la ligne à la lecture (SELECT … FOR UPDATE, dans une transaction).',
    'Deje que la base calcule el valor (UPDATE {table} SET {field} = {field} + …), o bloquee la fila al leerla (SELECT … FOR UPDATE, en una transacción).',
  ],
  'resilience.remedy.race.atomic.collection': [
    'Change {field} in {table} with $inc; or update it only if it still has the value that was read, and retry otherwise.',
    'Modifiez {field} dans {table} avec $inc ; ou seulement s’il a encore la valeur lue, et réessayez sinon.',
    'Modifique {field} en {table} con $inc; o solo si aún tiene el valor leído, y reintente en caso contrario.',
  ],
  'resilience.remedy.race.atomic.keys': [
    'Change {table} with one command (INCRBY, HINCRBY), or in a script.',
    'Modifiez {table} en une seule commande (INCRBY, HINCRBY), ou dans un script.',
    'Modifique {table} con un solo comando (INCRBY, HINCRBY), o en un script.',
  ],
  'resilience.twice.once': [
    'two equal {request} are stored once in {places}, in turn and at once ({count, plural, one {# overlapping pair} other {# overlapping pairs}})',
    'deux {request} identiques sont stockés une fois dans {places}, successifs ou simultanés ({count, plural, one {# paire} other {# paires}} en chevauchement)',
    'dos {request} iguales se guardan una vez en {places}, seguidos o simultáneos ({count, plural, one {# par solapado} other {# pares solapados}})',
  ],
  'resilience.twice.both': [
    'two equal {request} in turn are both stored in {places}, and at once no update is lost ({count, plural, one {# overlapping pair} other {# overlapping pairs}})',
    'deux {request} identiques successifs sont tous deux stockés dans {places} ; simultanés, aucune mise à jour n’est perdue ({count, plural, one {# paire} other {# paires}} en chevauchement)',
    'dos {request} iguales seguidos se guardan ambos en {places}; simultáneos, no se pierde ninguna actualización ({count, plural, one {# par solapado} other {# pares solapados}})',
  ],
  'resilience.twice.status': [
    'a second {request} gets {atOnce} at once, but {inTurn} in turn',
    'un second {request} reçoit {atOnce} s’il est simultané, mais {inTurn} s’il suit',
    'un segundo {request} recibe {atOnce} si es simultáneo, pero {inTurn} si va seguido',
  ],
  'resilience.twice.rejected': [
    'the copies of {request} were rejected, or could not be sent',
    'les copies de {request} ont été rejetées, ou n’ont pas pu être envoyées',
    'las copias de {request} fueron rechazadas, o no se pudieron enviar',
  ],
  'resilience.twice.unread': [
    'the copies of {request} could not be counted in {places}',
    'les copies de {request} n’ont pas pu être comptées dans {places}',
    'las copias de {request} no se pudieron contar en {places}',
  ],
  'resilience.twice.no-overlap': [
    'the calls of two simultaneous {request} did not overlap; {service} may serve one at a time, so try two workers or replicas',
    'les appels de deux {request} simultanés ne se sont pas chevauchés ; {service} n’en traite peut-être qu’un à la fois : essayez deux workers ou répliques',
    'las llamadas de dos {request} simultáneos no se solaparon; quizá {service} atiende de uno en uno: pruebe con dos workers o réplicas',
  ],
  'resilience.twice.lost-once': [
    '{places} lacks one acknowledged {request}, but further pairs lost none',
    'il manque à {places} un {request} acquitté, mais les paires suivantes n’en ont perdu aucun',
    'a {places} le falta un {request} confirmado, pero los demás pares no perdieron ninguno',
  ],
  'resilience.twice.exited': [
    '{names} exited while writes were sent twice',
    '{names} : arrêt pendant l’envoi des écritures en double',
    '{names}: terminó mientras se enviaban escrituras por duplicado',
  ],
  'resilience.unseen.race': [
    'not seen: races in {places}, because the jobs of two simultaneous {request} did not overlap',
    'non observé : la concurrence dans {places}, car les tâches de deux {request} simultanés ne se sont pas chevauchées',
    'no observado: carreras en {places}, porque las tareas de dos {request} simultáneos no se solaparon',
  ],
  'resilience.unseen.race.exclusive': [
    'not seen: lost updates, because only one {request} can be prepared at a time',
    'non observé : les mises à jour perdues, car un seul {request} peut être préparé à la fois',
    'no observado: actualizaciones perdidas, porque solo se puede preparar un {request} a la vez',
  ],
  'resilience.unconfirmed.stored-once': [
    'equal writes in turn are no longer seen to be stored once: {names}',
    'on ne voit plus que des écritures identiques successives sont stockées une seule fois : {names}',
    'ya no se observa que escrituras iguales seguidas se guarden una sola vez: {names}',
  ],
};
