/** Why an outcome is shown for review, and what to check. */
import type { Text } from '../../../../shared/texts.ts';
import type { Reason } from '../model/write-row.ts';

export const reviewTexts: Record<`resilience.write.review.${Reason}`, Text> = {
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
  'resilience.write.review.retry': [
    'it lacks {names} until its client sends it again; check that clients do',
    'il lui manque {names} jusqu’à ce que son client la renvoie ; vérifiez que les clients le font',
    'le falta {names} hasta que su cliente la reenvía; compruebe que los clientes lo hacen',
  ],
};
