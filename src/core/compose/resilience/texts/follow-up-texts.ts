/** What a report says about a job and a later request, of which one undoes the other. */
import type { Text } from '../../../shared/texts.ts';
import type { ResilienceMessage } from '../message.ts';

export const followUpTexts: Record<ResilienceMessage['text'], Text> = {
  'resilience.write.seen.follow-up': [
    '{other} succeeds, and the job of {request} then undoes its change of {places}',
    '{other} réussit, puis la tâche de {request} annule sa modification de {places}',
    '{other} tiene éxito, y después el trabajo de {request} deshace su cambio en {places}',
  ],
  'resilience.write.when.follow-up': [
    'the request runs while the job in {service} waits before {command}{previous, select, none {} other {, after {previous}}}',
    'la requête s’exécute pendant que la tâche dans {service} attend avant {command}{previous, select, none {} other {, après {previous}}}',
    'la petición se ejecuta mientras el trabajo en {service} espera antes de {command}{previous, select, none {} other {, tras {previous}}}',
  ],
  'resilience.write.fix.follow-up': [
    'The job acts on a record that has changed since it read it. Let it write only its own columns, on the condition that what it has read is unchanged. Or lock the row and read it again in the transaction that writes.',
    'La tâche agit sur un enregistrement qui a changé depuis sa lecture. Faites-lui écrire ses seules colonnes, à condition que ce qu’elle a lu n’ait pas changé. Ou bien verrouillez et relisez la ligne dans la transaction qui écrit.',
    'El trabajo actúa sobre un registro que cambió desde que lo leyó. Haga que escriba solo sus columnas, a condición de que lo leído no haya cambiado. O bien bloquee y relea la fila en la transacción que escribe.',
  ],
  'resilience.write.seen.stale-edit': [
    '{other} undoes the change of {places} that the job of {request} has just made',
    '{other} annule la modification de {places} que la tâche de {request} vient de faire',
    '{other} deshace el cambio en {places} que el trabajo de {request} acaba de hacer',
  ],
  'resilience.write.when.stale-edit': [
    'the job ends while the request waits before {command}{previous, select, none {} other {, after {previous}}}',
    'la tâche se termine pendant que la requête attend avant {command}{previous, select, none {} other {, après {previous}}}',
    'el trabajo termina mientras la petición espera antes de {command}{previous, select, none {} other {, tras {previous}}}',
  ],
  'resilience.write.fix.stale-edit': [
    'The request saves values that it read before the job changed them. Let it write only the columns that it edits, or lock the row when it reads it.',
    'La requête enregistre des valeurs lues avant que la tâche les modifie. Faites-lui écrire les seules colonnes qu’elle modifie, ou verrouiller la ligne à sa lecture.',
    'La petición guarda valores que leyó antes de que el trabajo los cambiara. Haga que escriba solo las columnas que edita, o que bloquee la fila al leerla.',
  ],
};
