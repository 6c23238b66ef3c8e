/** The advice for each cause that a sandbox finds. */
import type { Text } from '../../../shared/texts.ts';
import type { ResilienceMessage } from '../message.ts';

export const writeRemedies: Record<ResilienceMessage['text'], Text> = {
  'resilience.write.fix.fallback': [
    'The code goes on without the result of that read. Tell an error from an empty result, and then retry, or fail the request or job.',
    'Le code continue sans le résultat de cette lecture. Distinguez une erreur d’un résultat vide, puis réessayez, ou faites échouer la requête ou la tâche.',
    'El código continúa sin el resultado de esa lectura. Distinga un error de un resultado vacío, y entonces reintente, o haga fallar la petición o el trabajo.',
  ],
  'resilience.write.fix.rollback': [
    'The request goes on after an error inside its transaction. Roll back, and then fail the request or repeat the whole transaction from its original input. Give an optional step a savepoint.',
    'La requête continue après une erreur dans sa transaction. Annulez celle-ci, puis faites échouer la requête ou reprenez toute la transaction avec ses données d’origine. Donnez un point de sauvegarde à une étape facultative.',
    'La petición continúa tras un error en su transacción. Reviértala, y después haga fallar la petición o repita toda la transacción con sus datos originales. Use un punto de guardado para un paso opcional.',
  ],
  'resilience.write.fix.deviation': [
    'Check the code that handles this error. A retry must begin from fresh values, and a step may be undone only if its transaction has certainly not committed.',
    'Vérifiez le code qui traite cette erreur. Un nouvel essai doit repartir de valeurs neuves, et une étape ne peut être annulée que si sa transaction n’a certainement pas été validée.',
    'Revise el código que trata este error. Un reintento debe partir de valores nuevos, y un paso solo puede deshacerse si su transacción no se confirmó con certeza.',
  ],
  'resilience.write.fix.rerun': [
    'The retry repeats a step that was not rolled back. Roll back before each attempt, and move calls to other services and connections out of the retried block.',
    'La reprise répète une étape qui n’a pas été annulée. Annulez la transaction avant chaque tentative, et sortez du bloc repris les appels à d’autres services et connexions.',
    'El reintento repite un paso que no se revirtió. Revierta antes de cada intento, y saque del bloque reintentado las llamadas a otros servicios y conexiones.',
  ],
  'resilience.write.fix.left-open': [
    'After any error, send ROLLBACK or close the connection, before it returns to the pool.',
    'Après toute erreur, envoyez ROLLBACK ou fermez la connexion avant qu’elle ne retourne au pool.',
    'Tras cualquier error, envíe ROLLBACK o cierre la conexión antes de que vuelva al pool.',
  ],
  'resilience.write.fix.error': [
    'Check the result of each write and of the COMMIT, and fail the request if one has failed.',
    'Vérifiez le résultat de chaque écriture et du COMMIT, et faites échouer la requête si l’un a échoué.',
    'Compruebe el resultado de cada escritura y del COMMIT, y haga fallar la petición si alguno falló.',
  ],
  'resilience.write.fix.doubt': [
    'The request takes back its earlier steps, but not the one whose response was lost. Choose the ids beforehand and take that step back too, or use one transaction.',
    'La requête annule ses étapes précédentes, mais pas celle dont la réponse s’est perdue. Choisissez les identifiants à l’avance et annulez aussi cette étape, ou utilisez une seule transaction.',
    'La petición deshace sus pasos anteriores, pero no aquel cuya respuesta se perdió. Elija los identificadores de antemano y deshaga también ese paso, o use una sola transacción.',
  ],
  'resilience.write.fix.transaction': [
    'Make all of these changes in one transaction, and fail the request if it fails.',
    'Faites toutes ces modifications dans une seule transaction, et faites échouer la requête si elle échoue.',
    'Haga todos estos cambios en una sola transacción, y haga fallar la petición si esta falla.',
  ],
  'resilience.write.fix.outbox': [
    'No transaction spans two services. Store the pending step with the row (an outbox), and retry it until it succeeds.',
    'Aucune transaction ne couvre deux services. Enregistrez l’étape restante avec la ligne (une outbox), et réessayez-la jusqu’à ce qu’elle réussisse.',
    'Ninguna transacción abarca dos servicios. Guarde el paso pendiente con la fila (un outbox) y reinténtelo hasta que tenga éxito.',
  ],
  'resilience.write.fix.atomic': [
    'Both requests read the key before either writes it. Use one atomic command, such as INCRBY or SET with NX, or a Lua script.',
    'Les deux requêtes lisent la clé avant que l’une ne l’écrive. Utilisez une seule commande atomique, comme INCRBY ou SET avec NX, ou un script Lua.',
    'Ambas peticiones leen la clave antes de que ninguna la escriba. Use un único comando atómico, como INCRBY o SET con NX, o un script Lua.',
  ],
  'resilience.write.fix.overlap': [
    'A single statement does not see what another has yet to commit. Add a constraint, or lock a row that both share in an earlier statement of one transaction (SELECT … FOR UPDATE).',
    'Une instruction ne voit pas ce qu’une autre n’a pas encore validé. Ajoutez une contrainte, ou verrouillez une ligne commune dans une instruction précédente de la même transaction (SELECT … FOR UPDATE).',
    'Una sentencia no ve lo que otra aún no ha confirmado. Añada una restricción, o bloquee una fila común en una sentencia anterior de la misma transacción (SELECT … FOR UPDATE).',
  ],
  'resilience.write.fix.files': [
    'A rollback does not reach files. Write a new file before its row is committed, and delete or replace one only afterwards.',
    'Un rollback n’atteint pas les fichiers. Écrivez un nouveau fichier avant de valider sa ligne, et n’en supprimez ou n’en remplacez un qu’ensuite.',
    'Un rollback no alcanza los archivos. Escriba un archivo nuevo antes de confirmar su fila, y elimine o sustituya uno solo después.',
  ],
  'resilience.write.fix.sqlite-lock': [
    'Both requests read before either writes. Begin the transaction with BEGIN IMMEDIATE, before the read, or put the condition into the write.',
    'Les deux requêtes lisent avant d’écrire. Commencez la transaction par BEGIN IMMEDIATE, avant la lecture, ou mettez la condition dans l’écriture.',
    'Ambas peticiones leen antes de escribir. Empiece la transacción con BEGIN IMMEDIATE, antes de leer, o ponga la condición en la escritura.',
  ],
  'resilience.write.fix.final': [
    'A mail or a deletion cannot be rolled back. Store it as a pending step in the transaction (an outbox), and carry it out after the COMMIT.',
    'Un courriel ou une suppression ne s’annule pas. Enregistrez cette étape en attente dans la transaction (une outbox), et exécutez-la après le COMMIT.',
    'Un correo o un borrado no se puede revertir. Guárdelo como paso pendiente en la transacción (un outbox), y ejecútelo tras el COMMIT.',
  ],
  'resilience.write.fix.renewed-key': [
    'The other service takes the retry for a new call. Derive the key from something that is committed before the call, such as the id of the cart.',
    'L’autre service prend le nouvel essai pour un nouvel appel. Dérivez la clé d’une valeur validée avant l’appel, comme l’id du panier.',
    'El otro servicio toma el reintento por una llamada nueva. Derive la clave de algo confirmado antes de la llamada, como el id del carrito.',
  ],
  'resilience.write.fix.amount': [
    'The state shows the failure, but an amount stays moved. Make both halves of a transfer in one transaction, and give a reservation back in the one that records the failure.',
    'L’état montre l’échec, mais un montant reste déplacé. Faites les deux moitiés d’un virement dans une seule transaction, et rendez une réservation dans celle qui enregistre l’échec.',
    'El estado muestra el fallo, pero un importe sigue movido. Haga las dos mitades de una transferencia en una sola transacción, y devuelva una reserva en la que registra el fallo.',
  ],
  'resilience.write.fix.second-count': [
    'Change the count or the sum only if the INSERT or DELETE has affected a row, in the same transaction.',
    'Ne modifiez le compteur ou la somme que si l’INSERT ou le DELETE a touché une ligne, dans la même transaction.',
    'Cambie el contador o la suma solo si el INSERT o el DELETE ha afectado a una fila, en la misma transacción.',
  ],
  'resilience.write.fix.second-transition': [
    'Make the update of the state conditional on the old state, and move the amount only if that has changed a row.',
    'Conditionnez la mise à jour de l’état à l’ancien état, et ne déplacez le montant que si elle a modifié une ligne.',
    'Condicione la actualización del estado al estado anterior, y mueva el importe solo si ha cambiado una fila.',
  ],
  'resilience.write.fix.second-deletion': [
    'Clients and proxies may repeat a DELETE. Change the number only if this request has deleted the record.',
    'Les clients et les proxys peuvent répéter un DELETE. Ne modifiez le nombre que si cette requête a supprimé l’enregistrement.',
    'Los clientes y los proxies pueden repetir un DELETE. Cambie el número solo si esta petición ha eliminado el registro.',
  ],
  'resilience.write.fix.abandoned': [
    'The other service has acted, but the request records a failure without its id. Undo that call, or keep the row pending and let a job ask the service.',
    'L’autre service a agi, mais la requête enregistre un échec sans son identifiant. Annulez cet appel, ou laissez la ligne en attente et faites interroger le service par une tâche.',
    'El otro servicio ha actuado, pero la petición registra un fallo sin su identificador. Deshaga esa llamada, o deje la fila pendiente y haga que una tarea consulte al servicio.',
  ],
  'resilience.write.fix.pending': [
    'The other service has acted, and nothing records that, so a retry acts again. Before the call, commit a pending row that a retry finds again, and send its id as the Idempotency-Key.',
    'L’autre service a agi sans que rien ne l’enregistre, et une nouvelle tentative agit de nouveau. Avant l’appel, validez une ligne en attente qu’un nouvel essai retrouve, et envoyez son id comme Idempotency-Key.',
    'El otro servicio ha actuado y nada lo registra, así que un reintento actúa de nuevo. Antes de la llamada, confirme una fila pendiente que un reintento vuelva a encontrar, y envíe su id como Idempotency-Key.',
  ],
  'resilience.write.fix.claim': [
    'The job has marked its row as begun, and nothing has ended that. Retry the job from a durable queue, and let it take over a row that is not done. For a long lease, raise --arrival-timeout.',
    'La tâche a marqué sa ligne comme commencée, et rien n’y a mis fin. Relancez-la depuis une file durable, et laissez-la reprendre une ligne inachevée. Pour un bail long, augmentez --arrival-timeout.',
    'El trabajo marcó su fila como iniciada, y nada la terminó. Reinténtelo desde una cola duradera, y deje que retome una fila sin terminar. Si el bloqueo dura más, aumente --arrival-timeout.',
  ],
  'resilience.write.fix.job': [
    'Keep the job in a durable queue until its changes are committed, and retry it after an error.',
    'Gardez la tâche dans une file durable jusqu’à la validation de ses modifications, et réessayez-la après une erreur.',
    'Mantenga el trabajo en una cola duradera hasta confirmar sus cambios, y reinténtelo tras un error.',
  ],
  'resilience.write.fix.commit': [
    'The job can start before the transaction has committed, and then misses its rows, or has its result overwritten. Enqueue it after the COMMIT, or in the transaction itself.',
    'La tâche peut démarrer avant la validation de la transaction, et ne trouve alors pas ses lignes, ou voit son résultat écrasé. Mettez-la en file après le COMMIT, ou dans la transaction elle-même.',
    'El trabajo puede empezar antes de que se confirme la transacción, y entonces no encuentra sus filas, o su resultado se sobrescribe. Encólelo tras el COMMIT, o en la propia transacción.',
  ],
  'resilience.write.fix.cursor': [
    'Ids can be committed out of order, so a job that continues after the last id skips a row. Let it mark or delete each row that it has handled, or let the writers take turns.',
    'Les identifiants peuvent être validés dans le désordre, et une tâche qui reprend après le dernier saute alors une ligne. Faites-lui marquer ou supprimer chaque ligne traitée, ou faites écrire les requêtes à tour de rôle.',
    'Los ids pueden confirmarse en desorden, así que un trabajo que sigue tras el último se salta una fila. Haga que marque o borre cada fila atendida, o que las peticiones escriban por turnos.',
  ],
  'resilience.write.fix.retry': [
    'A call whose response is lost may have succeeded. Create a unique key before the first attempt, and reuse it in every retry.',
    'Un appel dont la réponse est perdue peut avoir réussi. Créez une clé unique avant la première tentative, et réutilisez-la à chaque reprise.',
    'Una llamada cuya respuesta se pierde puede haber tenido éxito. Cree una clave única antes del primer intento y reutilícela en cada reintento.',
  ],
  'resilience.write.fix.step': [
    'A job or a call that is retried does its work again. Record each step under a unique key, and skip the steps that are recorded. Send another service the same idempotency key in each attempt.',
    'Une tâche ou un appel réessayé refait son travail. Enregistrez chaque étape sous une clé unique, et sautez les étapes enregistrées. Envoyez à un autre service la même clé d’idempotence à chaque tentative.',
    'Un trabajo o una llamada que se reintenta repite su labor. Registre cada paso con una clave única y omita los pasos registrados. Envíe a otro servicio la misma clave de idempotencia en cada intento.',
  ],
  'resilience.write.fix.limit': [
    'Only an earlier step checks the limit. Check it again in this write’s transaction, under a lock.',
    'Seule une étape antérieure vérifie la limite. Vérifiez-la de nouveau dans la transaction de cette écriture, sous un verrou.',
    'Solo un paso anterior comprueba el límite. Compruébelo de nuevo en la transacción de esta escritura, con un bloqueo.',
  ],
  'resilience.write.fix.afterwards': [
    'The service does this after its response, and loses it on an error or a restart. Store it as a job in the request’s transaction, and let a sweep take up unfinished jobs, also at each start.',
    'Le service le fait après sa réponse, et le perd en cas d’erreur ou de redémarrage. Stockez-le comme tâche dans la transaction de la requête, et faites reprendre les tâches inachevées par un balayage, aussi à chaque démarrage.',
    'El servicio lo hace después de responder, y lo pierde ante un error o un reinicio. Guárdelo como tarea en la transacción de la petición, y deje que un barrido retome las tareas sin terminar, también en cada arranque.',
  ],
  'resilience.write.fix.keys': [
    'A rollback does not reach Redis. Delete the key only after the COMMIT.',
    'Un rollback n’atteint pas Redis. Ne supprimez la clé qu’après le COMMIT.',
    'Un rollback no alcanza a Redis. Borre la clave solo después del COMMIT.',
  ],
  'resilience.write.fix.delivery': [
    'Store the request’s id under a unique constraint, in the transaction of its changes, and ignore an id that is known.',
    'Enregistrez l’identifiant de la requête sous une contrainte d’unicité, dans la transaction de ses modifications, et ignorez un identifiant connu.',
    'Guarde el id de la petición con una restricción de unicidad, en la transacción de sus cambios, e ignore un id conocido.',
  ],
  'resilience.write.fix.count': [
    'Both requests count before either adds its row. Before counting, lock the row to which the limit belongs (SELECT … FOR UPDATE), or keep a counter there and raise it only while it is below the limit.',
    'Les deux requêtes comptent avant que l’une n’ajoute sa ligne. Avant de compter, verrouillez la ligne à laquelle la limite appartient (SELECT … FOR UPDATE), ou tenez-y un compteur et ne l’augmentez que sous la limite.',
    'Ambas peticiones cuentan antes de que una añada su fila. Antes de contar, bloquee la fila a la que pertenece el límite (SELECT … FOR UPDATE), o lleve allí un contador y auméntelo solo mientras esté por debajo del límite.',
  ],
  'resilience.write.fix.duplicate': [
    'Both requests pass the check before either writes. Add a unique constraint, or take a lock before the check and keep it until the COMMIT.',
    'Les deux requêtes passent la vérification avant que l’une n’écrive. Ajoutez une contrainte d’unicité, ou prenez un verrou avant la vérification et gardez-le jusqu’au COMMIT.',
    'Ambas peticiones pasan la comprobación antes de que una escriba. Añada una restricción de unicidad, o tome un bloqueo antes de la comprobación y manténgalo hasta el COMMIT.',
  ],
  'resilience.write.fix.update': [
    'Both requests read before either writes. Lock the row while reading it (SELECT … FOR UPDATE), or put the condition into the write and check how many rows it changed.',
    'Les deux requêtes lisent avant que l’une n’écrive. Verrouillez la ligne à la lecture (SELECT … FOR UPDATE), ou mettez la condition dans l’écriture et vérifiez le nombre de lignes modifiées.',
    'Ambas peticiones leen antes de que una escriba. Bloquee la fila al leerla (SELECT … FOR UPDATE), o ponga la condición en la escritura y compruebe cuántas filas cambió.',
  ],
  'resilience.write.fix.apart': [
    'Each request changes another row, so neither waits for the other. First lock a row that they share, such as their parent (SELECT … FOR UPDATE), or add a unique constraint.',
    'Chaque requête modifie une autre ligne, donc aucune n’attend l’autre. Verrouillez d’abord une ligne commune, comme leur parent (SELECT … FOR UPDATE), ou ajoutez une contrainte d’unicité.',
    'Cada petición cambia una fila distinta, así que ninguna espera a la otra. Bloquee primero una fila común, como la principal (SELECT … FOR UPDATE), o añada una restricción de unicidad.',
  ],
  'resilience.write.fix.orphan': [
    'One request adds a row to a record that the other deletes. Add a foreign key, or lock that record in both before anything else (SELECT … FOR UPDATE).',
    'Une requête ajoute une ligne à un enregistrement que l’autre supprime. Ajoutez une clé étrangère, ou verrouillez d’abord cet enregistrement dans les deux (SELECT … FOR UPDATE).',
    'Una petición añade una fila a un registro que la otra elimina. Añada una clave foránea, o bloquee primero ese registro en ambas (SELECT … FOR UPDATE).',
  ],
  'resilience.write.fix.document-lock': [
    'Both requests read before either writes. Put the condition into the filter of the update, and check matchedCount. Across documents, begin withTransaction by changing one that both share ($inc), which needs a replica set.',
    'Les deux requêtes lisent avant d’écrire. Mettez la condition dans le filtre de la mise à jour, et vérifiez matchedCount. Sur plusieurs documents, commencez withTransaction en modifiant un document commun ($inc), ce qui demande un replica set.',
    'Ambas peticiones leen antes de escribir. Ponga la condición en el filtro de la actualización y compruebe matchedCount. Con varios documentos, empiece withTransaction cambiando uno común ($inc), lo que requiere un replica set.',
  ],
  'resilience.write.fix.document-duplicate': [
    'Both requests find nothing before either inserts. Add a unique index, partial if need be, and insert with an upsert.',
    'Les deux requêtes ne trouvent rien avant d’insérer. Ajoutez un index unique, partiel au besoin, et insérez par un upsert.',
    'Ambas peticiones no encuentran nada antes de insertar. Añada un índice único, parcial si hace falta, e inserte con un upsert.',
  ],
  'resilience.write.fix.pair': [
    'The first request acts on what it read before the other changed it. Lock that row in both (SELECT … FOR UPDATE), or make the write conditional on it.',
    'La première requête agit d’après ce qu’elle a lu avant que l’autre ne le modifie. Verrouillez cette ligne dans les deux (SELECT … FOR UPDATE), ou conditionnez l’écriture à son état.',
    'La primera petición actúa según lo que leyó antes de que la otra lo cambiara. Bloquee esa fila en ambas (SELECT … FOR UPDATE), o condicione la escritura a ella.',
  ],
};
