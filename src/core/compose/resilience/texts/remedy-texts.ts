/** The advice that follows from the circumstances of a weak spot. `result/remedy.ts` chooses it. */
import type { Text } from '../../../shared/texts.ts';
import type { ResilienceMessage } from '../message.ts';

export const remedyTexts: Record<ResilienceMessage['text'], Text> = {
  'resilience.fix.transaction': [
    'Write {kept} and {missing} in one transaction, and fail the request if it does not commit.',
    'Écrivez {kept} et {missing} dans une seule transaction, et faites échouer la requête si elle n’est pas validée.',
    'Escriba {kept} y {missing} en una sola transacción, y haga fallar la petición si no se confirma.',
  ],
  'resilience.fix.outbox': [
    'Store the pending work for {missing} in the same transaction as {kept} (an outbox). Deliver it from there until it succeeds, and let its receiver ignore a second copy.',
    'Stockez le travail restant pour {missing} dans la même transaction que {kept} (outbox). Livrez-le de là jusqu’à réussir, et faites ignorer une seconde copie à son destinataire.',
    'Guarde el trabajo pendiente para {missing} en la misma transacción que {kept} (outbox). Entréguelo desde allí hasta lograrlo, y haga que su receptor ignore una segunda copia.',
  ],
  'resilience.fix.after-commit': [
    'A delay alone loses it, so the job probably runs before {kept} is committed. Queue it after the commit.',
    'Un simple retard suffit à le perdre : la tâche s’exécute sans doute avant la validation de {kept}. Mettez-la en file après le commit.',
    'Basta un retraso para perderlo: la tarea probablemente se ejecuta antes de confirmar {kept}. Encólela después del commit.',
  ],
  'resilience.fix.persistence': [
    'Make {to} keep its data across a restart: turn on its persistence, and put its data on a volume.',
    'Faites conserver ses données à {to} après un redémarrage : activez sa persistance, et placez ses données sur un volume.',
    'Haga que {to} conserve sus datos tras un reinicio: active su persistencia, y ponga sus datos en un volumen.',
  ],
  'resilience.fix.retry-job': [
    'When a job’s call to {to} fails, retry the job until it succeeds. That call may have been served, so a second run must store nothing twice.',
    'Quand l’appel d’une tâche à {to} échoue, réessayez-la jusqu’à réussir. Cet appel a pu être servi : une seconde exécution ne doit donc rien stocker deux fois.',
    'Cuando falle la llamada de una tarea a {to}, reinténtela hasta lograrlo. Esa llamada pudo haberse servido, así que una segunda ejecución no debe guardar nada dos veces.',
  ],
  'resilience.fix.keep-job': [
    'Keep each job in its queue until {from} has finished it, and soon deliver failed or interrupted ones again. A second run must store nothing twice.',
    'Gardez chaque tâche dans sa file jusqu’à ce que {from} l’ait terminée, et relivrez vite celles qui échouent ou sont interrompues. Une seconde exécution ne doit rien stocker deux fois.',
    'Mantenga cada tarea en su cola hasta que {from} la termine, y vuelva a entregar pronto las fallidas o interrumpidas. Una segunda ejecución no debe guardar nada dos veces.',
  ],
  'resilience.fix.queue-loses': [
    '{library} can lose a job on its way from Redis. Make jobs idempotent, record them in your database, and requeue unfinished ones.',
    '{library} peut perdre une tâche à sa sortie de Redis, avant toute nouvelle tentative. Notez chaque tâche dans votre base, et remettez en file celles qui sont inachevées ; elles doivent être idempotentes.',
    '{library} puede perder una tarea al salir de Redis, antes de cualquier reintento. Anote cada tarea en su base de datos, y vuelva a encolar las inacabadas; deben ser idempotentes.',
  ],
  'resilience.fix.finish-jobs': [
    'On the stop signal, take no more jobs, and exit only when those in progress are done.',
    'Au signal d’arrêt, ne prenez plus de tâches, et ne quittez qu’une fois celles en cours terminées.',
    'Con la señal de parada, no tome más tareas, y salga solo cuando terminen las que están en curso.',
  ],
  'resilience.fix.respond-last': [
    'In {from}, check the result of the write before responding, and pass a failure on as a 5xx status.',
    'Dans {from}, vérifiez le résultat de l’écriture avant de répondre, et répondez par un statut 5xx en cas d’échec.',
    'En {from}, compruebe el resultado de la escritura antes de responder, y responda con un estado 5xx si falla.',
  ],
  'resilience.fix.unique-key': [
    'Give the write a key that stays the same in every attempt, put a unique constraint on it in {places}, and treat a conflict as success.',
    'Donnez à l’écriture une clé identique à chaque tentative, posez-y une contrainte d’unicité dans {places}, et traitez un conflit comme un succès.',
    'Dé a la escritura una clave igual en cada intento, póngale una restricción de unicidad en {places}, y trate un conflicto como un éxito.',
  ],
  'resilience.fix.deduplicate': [
    'Give the write a key that stays the same in every attempt, and let its receiver skip a key that it has seen. If it cannot, record each step when it is done, and retry only the others.',
    'Donnez à l’écriture une clé identique à chaque tentative, et faites ignorer au destinataire une clé déjà vue. S’il ne le peut pas, notez chaque étape terminée, et ne réessayez que les autres.',
    'Dé a la escritura una clave igual en cada intento, y haga que el receptor omita una clave ya vista. Si no puede, anote cada paso terminado, y reintente solo los demás.',
  ],
  'resilience.fix.resolve-again': [
    'Resolve the host name again for each new connection.',
    'Résolvez de nouveau le nom d’hôte à chaque nouvelle connexion.',
    'Resuelva de nuevo el nombre del host en cada conexión nueva.',
  ],
  'resilience.fix.exit-on-signal': [
    'The init process passes the signal on, so the program catches or ignores it. Make its handler end with an exit, or name the signal that it expects in `stop_signal`.',
    'Le processus init transmet le signal : le programme l’intercepte donc ou l’ignore. Terminez son gestionnaire par une sortie, ou indiquez le signal attendu dans `stop_signal`.',
    'El proceso init transmite la señal, así que el programa la captura o la ignora. Haga que su manejador termine con una salida, o indique la señal que espera en `stop_signal`.',
  ],
  'resilience.fix.listener': [
    'Listen for the client’s `error` event, and replace the connection that failed.',
    'Écoutez l’événement `error` du client, et remplacez la connexion en échec.',
    'Escuche el evento `error` del cliente, y reemplace la conexión que falló.',
  ],
  'resilience.fix.queue-release': [
    '{library} manages this connection itself: try a newer release. Until then, restart stuck workers.',
    '{library} gère lui-même cette connexion : essayez-en une version plus récente. D’ici là, redémarrez un worker qui ne prend plus de tâches.',
    '{library} gestiona esta conexión por sí mismo: pruebe una versión más reciente. Mientras tanto, reinicie un worker que no tome tareas.',
  ],
  'resilience.fix.library-release': [
    'The stack trace has no frame of yours, and begins in {library}: a newer release of it may have the fix.',
    'La trace d’appels ne passe pas par votre code, et commence dans {library} : une version plus récente peut contenir le correctif.',
    'La traza no pasa por su código, y empieza en {library}: una versión más reciente puede traer la corrección.',
  ],
};
