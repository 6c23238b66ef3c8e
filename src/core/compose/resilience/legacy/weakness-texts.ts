/** How earlier releases described wrong writes under traffic. Stored reports refer to these keys. */
import type { Text } from '../../../shared/texts.ts';

export const countedWeaknessTexts: Record<string, Text> = {
  'resilience.weak.false-success.audit': [
    '{count} of {total} acknowledged {request} {count, plural, one {was} other {were}} never stored in {places}',
    '{count} {request} acquittés sur {total} n’ont jamais été stockés dans {places}',
    '{count} de {total} {request} confirmados nunca se guardaron en {places}',
  ],
  'resilience.weak.false-success': [
    '{from} responded with {status} to {count} × {names}, but {to} never got their writes',
    '{from} a répondu {status} à {count} × {names}, mais {to} n’a jamais reçu leurs écritures',
    '{from} respondió {status} a {count} × {names}, pero {to} nunca recibió sus escrituras',
  ],
  'resilience.weak.false-success.commit': [
    '{from} responded with {status} to {count} × {names}, although the connection to {to} broke at their COMMIT',
    '{from} a répondu {status} à {count} × {names}, bien que la connexion à {to} ait été coupée à leur COMMIT',
    '{from} respondió {status} a {count} × {names}, aunque la conexión con {to} se cortó en su COMMIT',
  ],
  'resilience.said.write-unseen': [
    '{names} succeeds without {to}, and what it usually writes there may be lost. To decide, the audit has to find the request’s mark in the result of that write, in a store or with --read',
    '{names} réussit sans {to}, et ce qu’elle y écrit d’habitude est peut-être perdu. Pour trancher, l’audit doit trouver la marque de la requête dans le résultat de cette écriture, dans un stockage ou avec --read',
    '{names} tiene éxito sin {to}, y lo que suele escribir allí puede haberse perdido. Para decidir, la auditoría debe encontrar la marca de la petición en el resultado de esa escritura, en un almacén o con --read',
  ],
  'resilience.said.writes-unsure': [
    'requests succeed without their writes, which may be made up later',
    'des requêtes réussissent sans leurs écritures, peut-être rattrapées plus tard',
    'hay peticiones con éxito sin sus escrituras, que quizá se recuperen después',
  ],
  'resilience.kind.lost-work.waiting': ['work stays waiting', 'du travail reste en attente', 'queda trabajo en espera'],
  'resilience.weak.lost-work': [
    '{count} of {total} acknowledged {request} never reached {places} (waited {time})',
    '{count} {request} acquittés sur {total} n’ont jamais atteint {places} (après {time} d’attente)',
    '{count} de {total} {request} confirmados nunca llegaron a {places} (tras esperar {time})',
  ],
  'resilience.weak.lost-work.fewer': [
    '{count} of {total} acknowledged {request} {count, plural, one {is} other {are}} stored in {places}, but less often than without a fault (waited {time})',
    '{count} {request} acquittés sur {total} sont stockés dans {places}, mais moins souvent que sans panne (après {time} d’attente)',
    '{count} de {total} {request} confirmados están guardados en {places}, pero menos veces que sin fallo (tras esperar {time})',
  ],
  'resilience.weak.lost-work.waiting': [
    '{count} of {total} acknowledged {request} {count, plural, one {has} other {have}} not reached {places} {time} after the recovery; {waiting} of them {waiting, plural, one {is} other {are}} still in {queues}',
    '{count} {request} acquittés sur {total} n’ont pas atteint {places} {time} après la reprise ; {waiting} d’entre eux sont encore dans {queues}',
    '{count} de {total} {request} confirmados no han llegado a {places} {time} después de la recuperación; {waiting} de ellos siguen en {queues}',
  ],
  'resilience.kind.lost-work.state': [
    'leaves work unfinished',
    'laisse du travail inachevé',
    'deja trabajo sin terminar',
  ],
  'resilience.weak.lost-work.state': [
    '{count} of {total} acknowledged {request} {count, plural, one {stays} other {stay}} in {places} as {states} (waited {time})',
    '{count} {request} acquittés sur {total} restent dans {places} à l’état {states} (après {time} d’attente)',
    '{count} de {total} {request} confirmados quedan en {places} como {states} (tras esperar {time})',
  ],
  'resilience.weak.lost-work.state.total': [
    '{count, plural, one {# row stays} other {# rows stay}} in {places} as {states}, {time} after the recovery',
    '{count, plural, one {# ligne reste} other {# lignes restent}} dans {places} à l’état {states}, {time} après la reprise',
    '{count, plural, one {# fila queda} other {# filas quedan}} en {places} como {states}, {time} después de la recuperación',
  ],
  'resilience.kind.lost-work.stuck': [
    'leaves jobs unfinished',
    'laisse des tâches inachevées',
    'deja tareas sin terminar',
  ],
  'resilience.weak.lost-work.stuck': [
    '{count, plural, one {# job is} other {# jobs are}} still marked as in progress in {places}, {time} after the recovery',
    '{count, plural, one {# tâche reste marquée} other {# tâches restent marquées}} en cours dans {places}, {time} après la reprise',
    '{count, plural, one {# tarea sigue marcada} other {# tareas siguen marcadas}} en curso en {places}, {time} después de la recuperación',
  ],
  'resilience.weak.lost-work.total': [
    '{places} lacks {count} of {total} acknowledged {request}, {time} after the recovery',
    'Il manque à {places} {count} {request} acquittés sur {total}, {time} après la reprise',
    'A {places} le faltan {count} de {total} {request} confirmados, {time} después de la recuperación',
  ],
  'resilience.weak.lost-work.restart': [
    'The restart removed {count} × {request} from {places}, which had stored them before',
    'Le redémarrage a supprimé {count} × {request} de {places}, qui les avait stockés auparavant',
    'El reinicio eliminó {count} × {request} de {places}, que ya los había guardado',
  ],
  'resilience.remedy.lost-work.stuck': [
    'On the stop signal, take no more jobs, and exit only when those in progress are marked as done; a library’s stop call may return sooner. For crashes, let unfinished jobs expire soon, and retry them.',
    'Au signal d’arrêt, ne prenez plus de tâches, et ne quittez qu’une fois celles en cours marquées comme terminées ; l’appel d’arrêt d’une bibliothèque peut revenir plus tôt. Contre les plantages, faites vite expirer les tâches inachevées, et réessayez-les.',
    'Con la señal de parada, no tome más tareas, y salga solo cuando las que están en curso consten como terminadas; la llamada de parada de una biblioteca puede volver antes. Ante caídas, haga expirar pronto las tareas sin terminar, y reinténtelas.',
  ],
  'resilience.remedy.lost-work.queue': [
    'Make {to} keep its waiting messages across a restart: declare the queue durable and send persistent messages, or turn on its persistence. Put its data on a volume.',
    'Faites conserver à {to} ses messages en attente après un redémarrage : déclarez la file durable et envoyez des messages persistants, ou activez sa persistance. Placez ses données sur un volume.',
    'Haga que {to} conserve sus mensajes en espera tras un reinicio: declare la cola duradera y envíe mensajes persistentes, o active su persistencia. Ponga sus datos en un volumen.',
  ],
  'resilience.weak.partial-write': [
    '{count} of {total} failed {request} {count, plural, one {is} other {are}} stored in {kept}, but not in {places}',
    '{count} {request} en échec sur {total} sont stockés dans {kept}, mais pas dans {places}',
    '{count} de {total} {request} fallidos están guardados en {kept}, pero no en {places}',
  ],
  'resilience.weak.partial-write.mixed': [
    '{count} of {total} failed {request} {count, plural, one {is} other {are}} stored only in part in {places}',
    '{count} {request} en échec sur {total} ne sont stockés qu’en partie dans {places}',
    '{count} de {total} {request} fallidos están guardados solo en parte en {places}',
  ],
  'resilience.weak.partial-write.total': [
    'After {total} failed {request}, {kept} counts {count} more of them than {places}',
    'Après {total} {request} en échec, {kept} en compte {count} de plus que {places}',
    'Tras {total} {request} fallidos, {kept} cuenta {count} más que {places}',
  ],
  'resilience.weak.balance': [
    'The sum of {places} changed by {amount}, although {request} normally only moves values between its rows',
    'La somme de {places} a varié de {amount}, alors que {request} ne fait normalement que déplacer des valeurs entre ses lignes',
    'La suma de {places} cambió en {amount}, aunque {request} normalmente solo mueve valores entre sus filas',
  ],
  'resilience.weak.repeated-write.audit': [
    '{count} of {total} {request} {count, plural, one {was} other {were}} stored more than once in {places}',
    '{count} {request} sur {total} ont été stockés plusieurs fois dans {places}',
    '{count} de {total} {request} se guardaron más de una vez en {places}',
  ],
  'resilience.weak.repeated-write.total': [
    '{places} counted {count} more {request} than had been sent',
    '{places} a compté {count} {request} de plus que le nombre envoyé',
    '{places} contó {count} {request} más de los enviados',
  ],
  'resilience.weak.repeated-write.uneven': [
    'After a retry, {places} counts {count} more {request} than {others}',
    'Après une nouvelle tentative, {places} compte {count} {request} de plus que {others}',
    'Tras un reintento, {places} cuenta {count} {request} más que {others}',
  ],
  'resilience.weak.repeated-write': [
    'When the response is lost, {from} sends {name} twice, and {to} accepts it twice. Audit the request to see whether it is stored twice',
    'Quand la réponse se perd, {from} envoie {name} deux fois, et {to} l’accepte deux fois. Auditez la requête pour voir si elle est stockée deux fois',
    'Cuando se pierde la respuesta, {from} envía {name} dos veces, y {to} lo acepta dos veces. Audite la petición para ver si se guarda dos veces',
  ],
  'resilience.weak.repeated-write.unkeyed': [
    'When the response is lost, {from} sends {name} twice without an idempotency key, and {to} accepts it twice. A --read of {to} would show whether it is stored twice',
    'Quand la réponse se perd, {from} envoie {name} deux fois sans clé d’idempotence, et {to} l’accepte deux fois. Un --read de {to} montrerait s’il est stocké deux fois',
    'Cuando se pierde la respuesta, {from} envía {name} dos veces sin clave de idempotencia, y {to} lo acepta dos veces. Un --read de {to} mostraría si se guarda dos veces',
  ],
  'resilience.said.may-repeat': [
    '{name} may have been repeated',
    '{name} a peut-être été répété',
    'puede que {name} se haya repetido',
  ],
  'resilience.said.sent-twice': [
    '{name} was sent twice, and only {to} knows whether it took effect twice. To decide, the audit needs a --read that shows the request’s mark in its result',
    '{name} a été envoyé deux fois, et seul {to} sait s’il a agi deux fois. Pour trancher, l’audit a besoin d’un --read qui montre la marque de la requête dans son résultat',
    '{name} se envió dos veces, y solo {to} sabe si tuvo efecto dos veces. Para decidir, la auditoría necesita un --read que muestre la marca de la petición en su resultado',
  ],
  'resilience.said.no-write-cut': [
    'no write met the fault',
    'aucune écriture n’a subi la panne',
    'ninguna escritura sufrió el fallo',
  ],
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
  'resilience.weak.wrong-response.stale': [
    '{write} is acknowledged, but {name} still shows an older write {time} after the fault',
    '{write} est acquitté, mais {name} montre encore une écriture antérieure {time} après la panne',
    '{write} se confirma, pero {name} aún muestra una escritura anterior {time} después del fallo',
  ],
  'resilience.unseen.wrong-response': [
    'not seen: whether {name} catches up with the last {write}',
    'non observé : si {name} rattrape le dernier {write}',
    'no observado: si {name} llega a mostrar el último {write}',
  ],
  'resilience.remedy.wrong-response.stale': [
    'Do not ignore a failed update or cache invalidation: fail the write, or retry the call until it succeeds.',
    'N’ignorez pas l’échec d’une mise à jour ou d’une invalidation du cache : faites échouer l’écriture, ou réessayez jusqu’au succès.',
    'No ignore el fallo de una actualización o de una invalidación de la caché: haga fallar la escritura, o reintente hasta que funcione.',
  ],
  'resilience.note.paced': [
    'Writes reach {place} at only {drained}, so each is sent at {rate}',
    'Les écritures n’atteignent {place} qu’à {drained} ; chacune est donc envoyée à {rate}',
    'Las escrituras solo llegan a {place} a {drained}, así que cada una se envía a {rate}',
  ],
  'resilience.weak.unfaulted.replicas': [
    'Without any fault, {count} of {total} {request} are stored in {places} more often than with one replica of {names}',
    'Sans aucune panne, {count} {request} sur {total} sont stockés dans {places} plus souvent qu’avec un seul réplica de {names}',
    'Sin ningún fallo, {count} de {total} {request} se guardan en {places} más veces que con una sola réplica de {names}',
  ],
  'resilience.weak.unfaulted.replicas.total': [
    'Without any fault, {request} moves {places} more often than with one replica of {names}',
    'Sans aucune panne, {request} modifie {places} plus souvent qu’avec un seul réplica de {names}',
    'Sin ningún fallo, {request} cambia {places} más veces que con una sola réplica de {names}',
  ],
  'resilience.note.one-replica': [
    '{names} ran with one replica for a moment, to see whether each of them stores the write',
    '{names} a tourné un instant avec un seul réplica, pour voir si chacun stocke l’écriture',
    '{names} se ejecutó un momento con una sola réplica, para ver si cada una guarda la escritura',
  ],
};
