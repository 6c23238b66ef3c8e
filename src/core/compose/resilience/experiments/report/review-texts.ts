/** Why an outcome is shown for review, and what to check. */
import type { Text } from '../../../../shared/texts.ts';
import type { Reason } from '../model/write-row.ts';

export const reviewTexts: Record<`resilience.write.review.${Reason | 'server-error' | 'both'}`, Text> = {
  'resilience.write.review.record': [
    'it leaves {names} unfinished or locked; check that something completes or clears that',
    'elle laisse {names} inachevé ou verrouillé ; vérifiez que quelque chose le termine ou le libère',
    'deja {names} sin terminar o bloqueado; compruebe que algo lo completa o lo libera',
  ],
  'resilience.write.review.log': [
    'it also writes to {names}; check that this is only a log',
    'elle écrit aussi dans {names} ; vérifiez que ce n’est qu’un journal',
    'también escribe en {names}; compruebe que solo es un registro',
  ],
  'resilience.write.review.count': [
    'it moves {names} on; check that this is a version, a count of attempts, or a number that may have gaps',
    'elle fait avancer {names} ; vérifiez que c’est une version, un nombre d’essais ou un numéro qui tolère des trous',
    'hace avanzar {names}; compruebe que es una versión, un recuento de intentos o un número que admite huecos',
  ],
  'resilience.write.review.optional': [
    'it goes on without {names}; check that this is optional',
    'elle continue sans {names} ; vérifiez que c’est facultatif',
    'continúa sin {names}; compruebe que es opcional',
  ],
  'resilience.write.review.call': [
    'it fails after {names} was served; check that this leaves nothing there, or is undone',
    'elle échoue après le traitement de {names} ; vérifiez que cela n’y laisse rien, ou est annulé',
    'falla después de atenderse {names}; compruebe que no deja nada allí, o que se deshace',
  ],
  'resilience.write.review.content': [
    'it sends {names} with another body; check that only an id or a count of attempts differs',
    'elle envoie {names} avec un autre corps ; vérifiez que seul un identifiant ou un nombre d’essais diffère',
    'envía {names} con otro cuerpo; compruebe que solo difiere un id o un recuento de intentos',
  ],
  'resilience.write.review.varying': [
    'it writes {names} only in this run, or only in a plain one; check that nothing depends on that value',
    'elle n’écrit {names} que dans cette exécution, ou que sans panne ; vérifiez que rien ne dépend de cette valeur',
    'solo escribe {names} en esta ejecución, o solo sin fallo; compruebe que nada depende de ese valor',
  ],
  'resilience.write.review.expiring': [
    'it leaves {names} different until that expires; check that this is only a cache, a session or a rate limit',
    'elle laisse {names} différent jusqu’à son expiration ; vérifiez que ce n’est qu’un cache, une session ou une limite de débit',
    'deja {names} distinto hasta que caduca; compruebe que solo es una caché, una sesión o un límite de peticiones',
  ],
  'resilience.write.review.repeat': [
    'it sends {names} again with the same generated id; check that the receiver ignores such a repeat',
    'elle renvoie {names} avec le même identifiant généré ; vérifiez que le destinataire ignore cette répétition',
    'reenvía {names} con el mismo id generado; compruebe que el receptor ignora esa repetición',
  ],
  'resilience.write.review.message': [
    'it sends {names} once more, because nothing had recorded it yet; check that a duplicate does no harm',
    'elle envoie {names} une fois de plus, car rien ne l’avait encore noté ; vérifiez qu’un doublon est sans danger',
    'envía {names} una vez más, porque nada lo había registrado aún; compruebe que un duplicado no hace daño',
  ],
  'resilience.write.review.queue': [
    'its job has its results without an entry in {names}; check that this entry had no other work',
    'sa tâche a ses résultats sans entrée dans {names} ; vérifiez que cette entrée n’avait pas d’autre travail',
    'su tarea tiene sus resultados sin una entrada en {names}; compruebe que esa entrada no tenía más trabajo',
  ],
  'resilience.write.review.file': [
    'it leaves a file too many in {names}; check that nothing shows it, and that something clears it',
    'elle laisse un fichier de trop dans {names} ; vérifiez que rien ne l’affiche, et que quelque chose le supprime',
    'deja un archivo de más en {names}; compruebe que nada lo muestra y que algo lo elimina',
  ],
  'resilience.write.review.server-error': [
    '{names} fails with {status} beside a simultaneous request, and never when sent in turn; the data stays right, so retry the conflict or report it to the client as one',
    '{names} échoue avec {status} à côté d’une requête simultanée, et jamais à tour de rôle ; les données restent justes : réessayez le conflit ou signalez-le comme tel au client',
    '{names} falla con {status} junto a una petición simultánea, y nunca por turnos; los datos quedan bien: reintente el conflicto o indíquelo como tal al cliente',
  ],
  'resilience.write.review.both': [
    'two requests at once both succeed, although one is refused when they are sent in turn; the data is that of one, so check that no client acts on the second success',
    'deux requêtes simultanées réussissent, alors que l’une est refusée à tour de rôle ; les données sont celles d’une seule : vérifiez qu’aucun client n’agit sur le second succès',
    'dos peticiones simultáneas tienen éxito, aunque una se rechaza por turnos; los datos son los de una: compruebe que ningún cliente actúa por el segundo éxito',
  ],
  'resilience.write.review.retry': [
    'it lacks {names} until its client sends it again; check that clients do',
    'il lui manque {names} jusqu’à ce que son client la renvoie ; vérifiez que les clients le font',
    'le falta {names} hasta que su cliente la reenvía; compruebe que los clientes lo hacen',
  ],
};
