/** What a report says about a job that undoes a later request. */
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
    'The job acts on a record that has changed since it read it. Let it write only its own columns, or lock the row and read it again in the transaction that writes.',
    'La tâche agit sur un enregistrement qui a changé depuis sa lecture. Faites-lui écrire ses seules colonnes, ou verrouiller et relire la ligne dans la transaction qui écrit.',
    'El trabajo actúa sobre un registro que cambió desde que lo leyó. Haga que escriba solo sus columnas, o que bloquee y relea la fila en la transacción que escribe.',
  ],
};
