/** Claim: a write that is acknowledged reaches every destination, and its final state there. Only the audit can decide that. */
import type { AuditedCheck } from '../audit/audited-check.ts';
import { placeKey } from '../recording/reading.ts';
import { hasFewerCopies, isNowhere, keysOf, statesOf, stuckPlacesOf, type TalliedWrite } from '../audit/outcome.ts';
import type { Tally } from '../audit/tally.ts';
import { REPORTED_WITHIN_MS } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { message, timed } from '../message.ts';
import { FAULT_NAMES } from '../recording/events.ts';
import { awaitsRecovery, notApplicable, type Claim, type Discrepancy, type Result } from './claim.ts';
import { isLostUpdate } from './race.ts';

const missingWork = (tally: Tally, check: AuditedCheck): Discrepancy | null =>
  removedByRestart(tally) ??
  droppedByQueue(tally, check) ??
  larger(missingMarks(tally, check.isWorker), stuckRows(tally)) ??
  missingInTotal(tally, check) ??
  stuckJobs(tally, check);

const larger = (a: Discrepancy | null, b: Discrepancy | null): Discrepancy | null =>
  (b?.writes.length ?? 0) > (a?.writes.length ?? 0) ? b : a;

function removedByRestart({ wiped: [first], name: request }: Tally): Discrepancy | null {
  if (first === undefined) return null;
  const { destination, count } = first;
  const description = message('resilience.weak.lost-work.restart', { count, request, places: destination.key });
  return { description, writes: [], lacking: [], wrong: [destination] };
}

function droppedByQueue(tally: Tally, check: AuditedCheck): Discrepancy | null {
  const missing = check.hasEmptiedQueue(tally) ? missingMarks(tally, true) : null;
  // Jobs that still wait in the queue have survived its restart.
  if (missing === null || missing.label !== undefined) return null;
  return { ...missing, remedy: message('resilience.remedy.lost-work.queue', { to: check.edge.to }) };
}

/** A write that is nowhere at all is a `false-success`, unless a worker had taken it over. */
function missingMarks(tally: Tally, isWorker: boolean): Discrepancy | null {
  const { acknowledged, name: request } = tally;
  const isWaiting = (write: TalliedWrite): boolean => tally.waitingIn(write).length > 0;
  const writes = acknowledged.filter(
    (write) => write.missing.length > 0 && (isWorker || !isNowhere(write) || isWaiting(write)),
  );
  if (writes.length === 0) return null;
  const lacking = [...new Set(writes.flatMap(({ missing }) => missing))];
  const waiting = writes.filter(isWaiting);
  const values = {
    count: writes.length,
    total: acknowledged.length,
    request,
    places: lacking.map(({ key }) => key).join(', '),
    waiting: waiting.length,
    queues: [...new Set(waiting.flatMap((write) => tally.waitingIn(write)))].slice(0, 2).join(', '),
  };
  const rule = waiting.length > 0 ? '.waiting' : hasFewerCopies(writes) ? '.fewer' : '';
  return {
    description: timed(`resilience.weak.lost-work${rule}`, tally.arrivalMs, values),
    ...(waiting.length === writes.length && { label: message('resilience.kind.lost-work.waiting') }),
    writes,
    lacking,
    wrong: [],
  };
}

function stuckRows({ acknowledged, arrivalMs, name: request }: Tally): Discrepancy | null {
  const writes = acknowledged.filter(({ stuck }) => stuck.length > 0);
  if (writes.length === 0) return null;
  const lacking = stuckPlacesOf(writes);
  const values = {
    count: writes.length,
    total: acknowledged.length,
    request,
    places: keysOf(lacking),
    states: statesOf(writes),
  };
  const description = timed('resilience.weak.lost-work.state', arrivalMs, values);
  return { description, label: message('resilience.kind.lost-work.state'), writes, lacking, wrong: [] };
}

function stuckJobs(tally: Tally, { isWorker, fault }: AuditedCheck): Discrepancy | null {
  // A request that fails halfway may leave its own row in progress.
  const first = tally.stuck.find(({ count }) => isWorker || count > tally.writes.length - tally.acknowledged.length);
  if (first === undefined) return null;
  const { destination, count, states } = first;
  const description = timed(`resilience.weak.lost-work.${states ? 'state.total' : 'stuck'}`, tally.arrivalMs, {
    count,
    places: placeKey(destination.place),
    ...(states && { states: states.slice(0, 3).join(', ') }),
  });
  return {
    description,
    label: message('resilience.kind.lost-work.stuck'),
    ...(fault === 'stop' && { remedy: message('resilience.remedy.lost-work.stuck') }),
    writes: [],
    lacking: [destination],
    wrong: [],
  };
}

/** What a counter lacks beyond the writes that are missing everywhere. */
function missingInTotal(tally: Tally, check: AuditedCheck): Discrepancy | null {
  const { marked, totals, name: request } = tally;
  const nowhere = marked.length > 0 ? 0 : tally.absentFromAllTotals;
  const total = totals.find((one) => one.deficit > (check.isWorker ? 0 : nowhere) && !isLostUpdate(one, tally, check));
  if (total === undefined) return null;
  const values = { request, places: total.destination.key, count: total.deficit, total: total.acknowledged };
  const description = timed('resilience.weak.lost-work.total', tally.arrivalMs, values);
  return { description, writes: [], lacking: [total.destination], wrong: [] };
}

function awaitLastCalls({ isAudited, trial, nowMs }: CheckFacts): Result {
  // The last calls before a stop or a kill show whether a job was in progress.
  const isUnreported = nowMs - (trial.phases.healing ?? nowMs) < REPORTED_WITHIN_MS;
  return isAudited && trial.phases.signalled !== undefined && isUnreported
    ? awaitsRecovery()
    : notApplicable('the audit decides');
}

export const lostWork: Claim = {
  kind: 'lost-work',
  faults: FAULT_NAMES,
  evaluate: awaitLastCalls,
  audit: missingWork,
  texts: {
    'resilience.title.lost-work': ['Lost or stuck work', 'Travail perdu ou bloqué', 'Trabajo perdido o atascado'],
    'resilience.kind.lost-work': ['loses work', 'perd du travail', 'pierde trabajo'],
    'resilience.kind.lost-work.waiting': [
      'work stays waiting',
      'du travail reste en attente',
      'queda trabajo en espera',
    ],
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
    'resilience.remedy.lost-work': [
      'Store the job in the same transaction as the write (an outbox), or fail the request. Acknowledge a job only when it is done, retry it after an error, and keep it in a store that survives a restart.',
      'Stockez la tâche dans la même transaction que l’écriture (outbox), ou faites échouer la requête. N’acquittez une tâche qu’une fois terminée, réessayez-la après une erreur, et conservez-la dans un stockage qui survit à un redémarrage.',
      'Guarde la tarea en la misma transacción que la escritura (outbox), o haga fallar la petición. Confirme una tarea solo cuando termine, reinténtela tras un error, y consérvela en un almacén que sobreviva a un reinicio.',
    ],
  },
};
