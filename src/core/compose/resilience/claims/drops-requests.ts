/** Claim: a service that is told to stop finishes every request that it has accepted. */
import { USUAL_HEALTH_PATHS } from '../../workload/found-requests.ts';
import { elapsedMs, hasResponse, isInFlightAt, nameOf, REPORTED_WITHIN_MS } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import type { Normal } from '../facts/normal.ts';
import { isRare } from '../facts/traffic-pattern.ts';
import type { Usage } from '../facts/usage.ts';
import { message } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { holds, inconclusive, unobservable, violated, type Claim, type Result } from './claim.ts';
import { stopOf, type Stop } from './ignores-stop.ts';

/** The signal arrives a little after Orrery asks for it, so a request that ends sooner may not have met it. */
const SIGNAL_MS = 150;
/** A server that drains rejects new requests faster than this. */
const REJECTION_MS = 150;
/** The two taps of a connection see the start of a call within this time. */
const SAME_CALL_MS = 2;
/** Requests that begin closer together may have connected in the other order. */
const REORDER_MS = 500;
/** A saturated service may still be working on requests that began this long before the check. */
const BACKLOG_MS = 60_000;

function drainsAtStop(facts: CheckFacts): Result {
  const { normal, edge, usages, nowMs } = facts;
  const stop = stopOf(facts);
  const served = usages.filter(({ parents, traffic }) => parents.size > 0 && !isRare(traffic));
  if (stop === null) return inconclusive(message('resilience.said.not-restarted'));
  if (served.length === 0)
    return unobservable(message(`resilience.unseen.${normal.serves(edge.from) ? 'requests' : 'work'}-at-stop`));
  if (nowMs - stop.exitMs < REPORTED_WITHIN_MS)
    return inconclusive(message('resilience.said.none-in-flight'), { awaits: 'recovery' });
  const result = finishesRequests(facts, served, stop);
  const overtaken = overtakenRequests(facts, stop);
  if (result.is === 'violated' || overtaken.length === 0) return result;
  const description = message('resilience.weak.drops-requests.overtaken', { from: edge.from, count: overtaken.length });
  return violated(description, 'connection', overtaken.slice(0, 1), { topic: 'drops-requests' });
}

/**
 * The user's requests that the stop reset, although a later one got its response. Each has a new connection, and those are
 * accepted in order, so they were in no listen queue. A service that was killed may only have lacked the time.
 */
function overtakenRequests({ requests }: CheckFacts, { signalMs, exitMs, wasKilled }: Stop): Call[] {
  const own = wasKilled ? [] : requests.filter((one) => one.own !== undefined && one.startMs < signalMs);
  return own.filter(
    (one) =>
      one.outcome === 'reset' &&
      isInFlightAt(one, signalMs) &&
      // An end that no tap reported is recorded as a reset at the exit.
      one.endMs !== exitMs &&
      own.some((later) => hasResponse(later) && later.port === one.port && later.startMs > one.startMs + REORDER_MS),
  );
}

function finishesRequests(facts: CheckFacts, served: readonly Usage[], stop: Stop): Result {
  const { normal, edge } = facts;
  const { signalMs, exitMs, graceMs, wasKilled } = stop;
  const begun = facts.requests.filter(({ startMs }) => startMs < exitMs);
  const { met = [], before = [] } = Object.groupBy(begun, (one) => (isInFlightAt(one, signalMs) ? 'met' : 'before'));
  const failedBefore = inconclusive(message('resilience.said.failed-before'));
  if (normal.excessFailures(before).length > 0) return failedBefore;
  const backlog = backlogOf(facts);
  const finished = [...backlog, ...met].filter(
    ({ outcome, endMs }) => outcome === 'answered' && (endMs ?? 0) > signalMs + SIGNAL_MS,
  );
  const unfinished = unfinishedCalls(facts, served, [...backlog, ...facts.inbound], stop);
  // A service that accepts requests until it is killed ignores the signal, which is a weak spot of its own.
  // The grace period begins only after the `pre_stop` hooks, so it is counted back from the kill.
  const lateMs = wasKilled ? exitMs - graceMs / 2 : Infinity;
  const failed = met.filter((one) => one.startMs <= lateMs && isDropped(one, normal, signalMs, before, unfinished));
  const dropped = failed.filter((one) => !reportsNotReady(one));
  const [first] = dropped;
  if (first !== undefined) {
    if (finished.length > 0 && dropped.every((one) => mayHaveQueued(one, unfinished, signalMs)))
      return unobservable(message('resilience.unseen.queued-at-stop', { count: dropped.length }));
    // Error responses that are no more frequent than without a fault may have nothing to do with the stop.
    const accepted = met.filter((one) => dropped.includes(one) || !normal.fails(one));
    if (dropped.every(hasResponse) && normal.excessFailures(accepted).length === 0) return failedBefore;
    const description = message('resilience.weak.drops-requests', { from: edge.from, count: dropped.length });
    const example = [first, callDuring(first, unfinished) ?? []].flat();
    return violated(description, 'connection', example, { topic: 'drops-requests' });
  }
  if (failed.length > 0 && met.every((one) => isHealthRequest(one) || !hasResponse(one)))
    return unobservable(message('resilience.unseen.health-at-stop'));
  return finished.length === 0
    ? inconclusive(message('resilience.said.none-in-flight'))
    : holds(finished, (count) => message('resilience.said.finishes', { count }));
}

/**
 * Whether the request may only have waited for a worker: it got no part of a response, and no call was cut short. One that
 * was made and served between the signal and the reset may follow another request's response, as a write to a cache does.
 */
const mayHaveQueued = (request: Call, unfinished: readonly Call[], signalMs: number): boolean =>
  !hasResponse(request) &&
  request.status === undefined &&
  unfinished.every(
    (call) => hasResponse(call) && call.startMs > signalMs && isInFlightAt(request, call.endMs ?? Infinity),
  );

const isHealthRequest = (request: Call): boolean =>
  USUAL_HEALTH_PATHS.some((path) => nameOf(request) === `GET ${path}`);
/** A service that drains may fail its health path on purpose, to be taken out of rotation. */
const reportsNotReady = (request: Call): boolean =>
  isHealthRequest(request) && hasResponse(request) && request.status === 503;

/** The requests that began long before the check, and were served in the end. Others may be stuck since an earlier fault. */
const backlogOf = ({ timeline, edge, during, inbound }: CheckFacts): Call[] =>
  timeline
    .inbound(edge.from, { startMs: during.startMs - BACKLOG_MS, endMs: during.startMs })
    .filter((one) => one.outcome === 'answered' && isInFlightAt(one, during.startMs) && !inbound.includes(one));

/** The calls for requests that the service left unfinished: it closed them, or they outlived every request. */
function unfinishedCalls(
  facts: CheckFacts,
  served: readonly Usage[],
  inbound: readonly Call[],
  { signalMs, exitMs }: Stop,
): Call[] {
  const { timeline, normal, during } = facts;
  // A request whose end no tap reported is recorded as reset at the exit, so it may have finished.
  const requests = inbound.filter(({ outcome, endMs }) => outcome !== 'reset' || endMs === exitMs);
  const outlivesItsRequest = (call: Call): boolean =>
    normal.usage(call)?.roles.get(nameOf(call)) === 'request' &&
    !requests.some(({ startMs, endMs }) => startMs <= call.startMs && (endMs ?? Infinity) >= (call.endMs ?? Infinity));
  const seenBy = (end: Call['seenBy']): Call[] =>
    served.flatMap((usage) => timeline.seen(usage, { ...during, endMs: exitMs }, end));
  // The callee's tap stands in for a last report that the exit lost. It can also miss a response that the caller got.
  const answered = seenBy('caller').filter(hasResponse);
  const onlyAtCallee = seenBy('callee').filter((call) => !answered.some((other) => isSameCall(call, other)));
  return [...seenBy('caller'), ...onlyAtCallee]
    .filter((call) => normal.usage(call)?.roles.get(nameOf(call)) !== 'background' && isInFlightAt(call, signalMs))
    .filter((call) => call.outcome === 'gave-up' || outlivesItsRequest(call));
}

const isSameCall = (a: Call, b: Call): boolean =>
  a.to === b.to && a.callerPort === b.callerPort && Math.abs(a.startMs - b.startMs) < SAME_CALL_MS;

const callDuring = (request: Call, calls: readonly Call[]): Call | undefined =>
  calls.find(({ startMs }) => request.startMs <= startMs && isInFlightAt(request, startMs));

/**
 * Whether the service had accepted the request and failed it. One without a response may only have waited in the kernel's
 * queue, or crossed the closing of an idle connection. `before` are the requests that ended before the signal.
 */
function isDropped(request: Call, normal: Normal, signalMs: number, before: Call[], unfinished: Call[]): boolean {
  const { startMs, status, outcome, from, callerPort } = request;
  if (hasResponse(request)) return normal.fails(request) && (startMs <= signalMs || elapsedMs(request) > REJECTION_MS);
  // A connection that it had served before, and that was busy at the signal, is no queue.
  const isOnServedConnection =
    startMs < signalMs - SIGNAL_MS && before.some((one) => one.from === from && one.callerPort === callerPort);
  const wasBrokenOff = outcome === 'reset' && (status !== undefined || isOnServedConnection);
  return wasBrokenOff || callDuring(request, unfinished) !== undefined;
}

export const dropsRequests: Claim = {
  kind: 'drops-requests',
  faults: ['stop'],
  evaluate: drainsAtStop,
  texts: {
    'resilience.title.drops-requests': [
      'Requests dropped at a stop',
      'Requêtes perdues à l’arrêt',
      'Peticiones perdidas al parar',
    ],
    'resilience.kind.drops-requests': ['drops requests', 'perd des requêtes', 'pierde peticiones'],
    'resilience.weak.drops-requests': [
      'When it is stopped, {from} fails {count, plural, one {# request} other {# requests}} that it had accepted',
      'À son arrêt, {from} fait échouer {count, plural, one {# requête acceptée} other {# requêtes acceptées}}',
      'Al detenerse, {from} hace fallar {count, plural, one {# petición aceptada} other {# peticiones aceptadas}}',
    ],
    'resilience.weak.drops-requests.overtaken': [
      'When it is stopped, {from} resets at least {count, plural, one {# request} other {# requests}} that it had accepted',
      'À son arrêt, {from} coupe au moins {count, plural, one {# requête acceptée} other {# requêtes acceptées}}',
      'Al detenerse, {from} corta al menos {count, plural, one {# petición aceptada} other {# peticiones aceptadas}}',
    ],
    'resilience.remedy.drops-requests': [
      'On the stop signal, stop accepting connections, finish the requests in flight, and only then close pools and exit.',
      'Au signal d’arrêt, cessez d’accepter des connexions, terminez les requêtes en cours, puis seulement fermez les pools et quittez.',
      'Con la señal de parada, deje de aceptar conexiones, termine las peticiones en curso, y solo entonces cierre los pools y salga.',
    ],
    'resilience.unseen.work-at-stop': [
      'not seen: whether work in progress is finished at a stop',
      'non observé : si le travail en cours est terminé à l’arrêt',
      'no observado: si el trabajo en curso se termina al parar',
    ],
    'resilience.unseen.requests-at-stop': [
      'not seen: whether requests and jobs are finished at a stop, because no frequent request calls another service',
      'non observé : si les requêtes et les tâches sont terminées à l’arrêt, car aucune requête fréquente n’appelle un autre service',
      'no observado: si las peticiones y las tareas se terminan al parar, porque ninguna petición frecuente llama a otro servicio',
    ],
    'resilience.unseen.health-at-stop': [
      'not seen: whether requests are finished at a stop; only a health path met it, and its 503 may be deliberate',
      'non observé : si les requêtes sont terminées à l’arrêt ; seul un chemin de santé l’a subi, et son 503 peut être voulu',
      'no observado: si las peticiones se terminan al parar; solo había una ruta de salud en curso, y su 503 puede ser deliberado',
    ],
    'resilience.unseen.queued-at-stop': [
      'not seen: whether {count, plural, one {# request that was reset at the stop was} other {# requests that were reset at the stop were}} accepted or only queued; the service finished the others, and all of its calls',
      'non observé : si {count, plural, one {# requête coupée à l’arrêt était acceptée} other {# requêtes coupées à l’arrêt étaient acceptées}} ou seulement en attente ; le service a terminé les autres, et tous ses appels',
      'no observado: si {count, plural, one {# petición cortada al parar estaba aceptada} other {# peticiones cortadas al parar estaban aceptadas}} o solo en cola; el servicio terminó las demás, y todas sus llamadas',
    ],
    'resilience.said.finishes': [
      'finishes {count, plural, one {# request} other {# requests}}',
      'termine {count, plural, one {# requête} other {# requêtes}}',
      'termina {count, plural, one {# petición} other {# peticiones}}',
    ],
    'resilience.said.none-in-flight': [
      'no request was in flight at the stop',
      'aucune requête n’était en cours à l’arrêt',
      'no había peticiones en curso al parar',
    ],
    'resilience.said.failed-before': [
      'requests already failed before the stop',
      'des requêtes échouaient déjà avant l’arrêt',
      'ya fallaban peticiones antes de la parada',
    ],
  },
};
