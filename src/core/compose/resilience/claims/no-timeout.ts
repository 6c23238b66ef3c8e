/**
 * Claim: every call ends, and so does the request that waits for it.
 *
 * - `hung`: the caller closes each call or moves on, whether it got nothing or half a response.
 * - `hung`, `refused`: no request waits for ever in a pool, a retry loop or a driver's offline queue.
 * - `cut`: no request goes on waiting for a call whose connection is gone.
 */
import { median } from '../../../shared/statistics.ts';
import { edgeOf } from '../edge.ts';
import {
  elapsedMs,
  hasResponse,
  isBlockingRead,
  isHousekeeping,
  isInFlightAt,
  isLogin,
  maxOf,
  nameOf,
  REPORTED_WITHIN_MS,
  UNKNOWN_COMMAND,
} from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { lateAfterMs } from '../facts/operations.ts';
import { keyOfCall } from '../facts/usage.ts';
import {
  callsToEnd,
  closedCalls,
  endedWithWorker,
  lostCalls,
  lostRequests,
  openCalls,
  OUTLAST_MS,
} from '../facts/waiting-calls.ts';
import { formatRoundedMs, message, timed } from '../message.ts';
import type { Call } from '../recording/events.ts';
import {
  awaitsRecovery,
  holds,
  inconclusive,
  notApplicable,
  unobservable,
  violated,
  type Claim,
  type Result,
} from './claim.ts';
import { OVERDUE_MS, waitingAgain } from './earlier-wait.ts';
import { firstUseMs, patienceMs, reconnectedReads, SAMPLES } from './exposure.ts';

/** A call that has waited this much longer than the others' timeout may have none. */
const TIMEOUT_MARGIN_MS = 2_000;
/** A caller with more calls than this for each request is in a retry loop. */
const MIN_RETRIES = 5;
/** A response that follows the first by this fraction of a timeout belongs to a later attempt. */
const SECOND_ROUND = 0.9;
const WORST_FIRST = ['violated', 'inconclusive', 'unobservable', 'holds'] as const;

function evaluate(facts: CheckFacts): Result {
  if (facts.fault === 'cut') return noRequestIsStranded(facts);
  const ofCalls = facts.fault === 'hung' ? [everyCallEnds(facts), lostTrack(lostCalls(facts, 'early'))] : [];
  const results = [...ofCalls, everyRequestEnds(facts)];
  const [worst] = WORST_FIRST.flatMap((is) => results.filter((result) => result.is === is));
  return worst ?? notApplicable('nothing had to wait');
}

function everyCallEnds(facts: CheckFacts): Result {
  const { endMs } = facts.during;
  const calls = callsToEnd(facts);
  if (calls.length === 0) {
    const reads = reconnectedReads(facts);
    return reads.length > 0 ? holds(reads) : notApplicable('no call had to wait');
  }

  const { timely, killed, outlasting } = closedCalls(facts);
  const timeoutMs = median(timely.map((call) => elapsedMs(call)));
  // If other calls show the same timeout in time for their clients, only this call's client was impatient.
  const tooLate = [...killed, ...outlasting].find((call) => elapsedMs(call) >= (timeoutMs ?? -Infinity) + OUTLAST_MS);
  if (tooLate && !killed.includes(tooLate)) return waitsTooLong(facts, tooLate);
  if (tooLate) return stillWaits(facts, endedWithWorker(facts, tooLate) ? '.worker' : '', tooLate);

  const open = openCalls(facts, calls);
  const pending = open.filter(({ state }) => state !== 'abandoned');
  const awaited = pending.filter(({ state }) => state !== 'unknown');
  const overdue = awaited.filter(({ call }) => elapsedMs(call, endMs) >= OVERDUE_MS);
  const waiting = pending.map(({ call }) => call);
  const [first] = overdue;
  if (first) {
    const part = uncoveredPart(
      overdue.map(({ call }) => call),
      timely,
    );
    return stillWaits(facts, part ?? (first.state === 'stuck' ? '.job' : ''), first.call);
  }

  const again = waitingAgain(facts);
  if (again) return stillWaits(facts, '.earlier', again);

  const longestMs = maxOf(waiting.map((call) => elapsedMs(call, endMs)));
  const waits = timed('resilience.said.waits', longestMs);
  if (longestMs >= OVERDUE_MS && awaited.length === 0) return inconclusive(waits);
  if (mayLackTimeout(facts, calls, waiting, timely)) return inconclusive(waits, { awaits: 'fault' });
  if (areOnlyPoolChecks(facts, calls)) return unobservable(message('resilience.unseen.query-timeout'));
  if (timeoutMs !== null) return holds(timely, () => timed('resilience.said.gives-up', timeoutMs));
  return holds(calls, () => (open.length > 0 ? message('resilience.said.lets-go') : []));
}

function everyRequestEnds(facts: CheckFacts): Result {
  const { requests, during } = facts;
  const late = lateRequests(facts, during.endMs);
  const ended = requests.filter((request) => !isInFlightAt(request, during.endMs));
  if (keepTimingOut(late, facts)) return holds(ended);

  const oldest = late.find((request) => isInFlightAt(request, during.endMs) && !isHalf(request));
  if (oldest === undefined) {
    const lost = lostRequests(facts);
    return lost.length === 0 && ended.length > 0 ? holds(ended) : lostTrack(lost);
  }

  const waitMs = elapsedMs(oldest, during.endMs);
  // No longer fault would show more. Under `hung`, the calls show the timeout.
  if (clientsLeaveEarly(late, facts))
    return facts.fault === 'hung' && closedCalls(facts).timely.length > 0
      ? notApplicable('the clients leave before the timeout')
      : unobservable(timed('resilience.unseen.timeout', waitMs));
  if (waitMs >= OVERDUE_MS) {
    // A starved caller may only be slow to work through a limited number of retries.
    const isRetrying = facts.calls.length > MIN_RETRIES * requests.length;
    return facts.isStarved && isRetrying
      ? inconclusive(message('resilience.said.too-busy'))
      : requestWaits(facts, oldest, late);
  }
  return facts.faultMs >= patienceMs(facts) && facts.known.has('no-timeout')
    ? unobservable(timed('resilience.unseen.timeout', waitMs))
    : inconclusive(timed('resilience.said.still-waits', waitMs), { awaits: 'fault' });
}

function noRequestIsStranded(facts: CheckFacts): Result {
  const { requests, calls, recovery, during, nowMs } = facts;
  if (requests.length === 0) return notApplicable('no request uses the connection');
  if (recovery === null) return awaitsRecovery();
  if (recovery.missing.length > 0) return notApplicable('all requests wait, which `no-recovery` reports');
  const unanswered = lateRequests(facts, nowMs).filter((one) => one.startMs >= during.startMs && !hasResponse(one));
  const oldest = unanswered.find((one) => isInFlightAt(one, nowMs) || elapsedMs(one) >= OVERDUE_MS);
  const broken = oldest && calls.find(({ outcome, startMs }) => outcome === 'reset' && startMs >= oldest.startMs);
  if (oldest === undefined || broken === undefined) {
    const answered = requests.filter(hasResponse);
    return unanswered.length === 0 && answered.length > 0
      ? holds(answered)
      : notApplicable('the clients left too soon');
  }

  const waitMs = elapsedMs(oldest, nowMs);
  if (waitMs < OVERDUE_MS) return inconclusive(timed('resilience.said.still-waits', waitMs), { awaits: 'recovery' });
  const values = { ...edgeOf(facts.edge), name: nameOf(oldest) };
  return violated(timed('resilience.weak.no-timeout.stranded', waitMs, values), 'caller', [oldest, broken], {
    label: message('resilience.kind.no-timeout.stranded'),
    remedy: message('resilience.remedy.no-timeout.stranded'),
    topic: 'timeout',
  });
}

/** The requests that had taken much longer than normal by `atMs`. */
const lateRequests = ({ requests, normal }: CheckFacts, atMs: number): Call[] =>
  requests.filter(
    (one) => elapsedMs(one, atMs) > lateAfterMs(normal.kind(keyOfCall(one))?.longestMs ?? 0) && !isBlockingRead(one),
  );

/**
 * Whether the requests that still wait only queue behind others that time out. The first timeouts do not show that: they
 * may be those of the open connections, while a new connection has none, or a driver may fail its queue only once.
 */
function keepTimingOut(late: readonly Call[], { during: { endMs } }: CheckFacts): boolean {
  const answered = late.filter((request) => hasResponse(request) && !isInFlightAt(request, endMs));
  const [first] = answered.toSorted((a, b) => (a.endMs ?? 0) - (b.endMs ?? 0));
  if (first === undefined) return false;
  const secondRoundMs = (first.endMs ?? 0) + SECOND_ROUND * elapsedMs(first);
  const limitMs = maxOf(answered.map((request) => elapsedMs(request))) + OUTLAST_MS;
  const isSuspect = (request: Call): boolean =>
    isInFlightAt(request, endMs) &&
    (request.startMs <= first.startMs + SAMPLES.hung.ms || elapsedMs(request, endMs) > limitMs);
  // The second round of a long timeout comes too late to tell a queue from a hang.
  return (
    2 * elapsedMs(first) >= OVERDUE_MS ||
    answered.some((request) => (request.endMs ?? 0) >= secondRoundMs) ||
    !late.some(isSuspect)
  );
}

/** Whether the requests that still wait only replace earlier ones, whose clients had a short timeout of their own. */
function clientsLeaveEarly(late: readonly Call[], { during: { endMs }, faultMs }: CheckFacts): boolean {
  const left = new Set(late.filter((one) => one.outcome === 'gave-up' && !isInFlightAt(one, endMs)).map(keyOfCall));
  return (
    faultMs >= SAMPLES.hung.ms + OUTLAST_MS &&
    late.every((one) => elapsedMs(one, endMs) < OUTLAST_MS && (!isInFlightAt(one, endMs) || left.has(keyOfCall(one))))
  );
}

/** The part of a call that an existing timeout does not cover: the rest of a response, or the login to a database. */
function uncoveredPart(stuck: readonly Call[], timely: readonly Call[]): '.body' | '.login' | null {
  const [first] = stuck;
  const alike = timely.filter((other) => first && nameOf(other) === nameOf(first));
  if (first && isHalf(first) && alike.length > 0 && !alike.some(isHalf)) return '.body';
  return stuck.every(isLogin) && timely.some(isQuery) ? '.login' : null;
}

/** False if each waiting call began after the sample, and is like one that has ended in about as much time. */
function mayLackTimeout(facts: CheckFacts, calls: Call[], waiting: Call[], timely: Call[]): boolean {
  const { startMs, endMs } = facts.during;
  const unfinished = new Set(waiting);
  const endedNames = new Set(calls.filter((call) => !unfinished.has(call)).map(nameOf));
  const sampleEndMs = (firstUseMs(facts) ?? startMs) + SAMPLES.hung.ms;
  const limitMs = timely.length > 0 ? maxOf(timely.map((call) => elapsedMs(call))) + TIMEOUT_MARGIN_MS : Infinity;
  const hasHalfEnded = calls.filter(isHalf).length > waiting.filter(isHalf).length;
  // A busy tap may report a young call only after the runner has ended the fault.
  const reportedMs = facts.after === null ? endMs : Math.max(sampleEndMs, endMs - 2 * REPORTED_WITHIN_MS);
  return waiting
    .filter((call) => call.startMs <= reportedMs)
    .some(
      (call) =>
        call.startMs <= sampleEndMs ||
        !endedNames.has(nameOf(call)) ||
        (isHalf(call) && !hasHalfEnded) ||
        elapsedMs(call, endMs) > limitMs,
    );
}

const isHalf = ({ isStalled }: Call): boolean => isStalled === true;
const isQuery = (call: Call): boolean =>
  call.command !== null && call.command !== UNKNOWN_COMMAND && !isHousekeeping(call);

/** A pool checks an idle connection before it hands it out, and that check has a timeout of its own. */
const areOnlyPoolChecks = ({ usage }: CheckFacts, calls: readonly Call[]): boolean =>
  usage.calls.some(isQuery) && !calls.some(isQuery) && calls.some(({ command }) => command === UNKNOWN_COMMAND);

/** A call or request whose end the tap has missed may have no timeout. */
const lostTrack = ([lost]: readonly Call[]): Result =>
  lost ? inconclusive(message('resilience.said.lost', { name: nameOf(lost) })) : notApplicable('nothing was lost');

function stillWaits(
  facts: CheckFacts,
  kind: '' | '.earlier' | '.job' | '.body' | '.login' | '.worker',
  call: Call,
): Result {
  const { requests, during, edge, earlierWait } = facts;
  const waitMs = (kind === '.earlier' && earlierWait?.waitMs) || elapsedMs(call, during.endMs);
  const description = timed(`resilience.weak.no-timeout${kind}`, waitMs, { ...edgeOf(edge), name: nameOf(call) });
  const request = requests.findLast((one) => one.startMs <= call.startMs && isInFlightAt(one, during.endMs));
  const examples = request && kind !== '.job' ? [request, call] : [call];
  return violated(description, 'connection', examples, {
    label: timed('resilience.said.waits', waitMs),
    ...((kind === '.body' || kind === '.login') && { remedy: message(`resilience.remedy.no-timeout${kind}`) }),
    topic: 'timeout',
  });
}

function requestWaits({ requests, during, edge, fault }: CheckFacts, request: Call, late: readonly Call[]): Result {
  const waitMs = elapsedMs(request, during.endMs);
  const description = timed('resilience.weak.no-timeout.request', waitMs, { ...edgeOf(edge), name: nameOf(request) });
  const beganDuring = ({ startMs }: Call): boolean => startMs >= during.startMs;
  const waiting = late.filter((one) => isInFlightAt(one, during.endMs));
  // If later requests end, a new connection has its timeout. The wait depends on where the fault interrupted this one.
  const isByChance = fault === 'refused' && requests.some(beganDuring) && !waiting.some(beganDuring);
  return violated(description, 'caller', [request], {
    label: timed('resilience.said.waits', waitMs),
    remedy: message('resilience.remedy.no-timeout.request'),
    ...(isByChance ? { isByChance } : { topic: 'timeout' }),
  });
}

function waitsTooLong(facts: CheckFacts, call: Call): Result {
  const clients = facts.requests.filter(({ outcome }) => outcome === 'gave-up');
  const left = formatRoundedMs(median(clients.map((request) => elapsedMs(request))) ?? 0);
  const description = timed('resilience.weak.no-timeout.in-vain', elapsedMs(call), { ...edgeOf(facts.edge), left });
  const details = { label: message('resilience.kind.no-timeout.in-vain'), topic: 'timeout' } as const;
  return violated(description, 'connection', [...clients.slice(0, 1), call], details);
}

export const noTimeout: Claim = {
  kind: 'no-timeout',
  faults: ['hung', 'refused', 'cut'],
  evaluate,
  texts: {
    'resilience.title.no-timeout': ['Long or missing timeout', 'Timeout long ou absent', 'Timeout largo o ausente'],
    'resilience.kind.no-timeout': ['no timeout', 'aucun timeout', 'sin timeout'],
    'resilience.kind.no-timeout.in-vain': ['timeout too long', 'timeout trop long', 'timeout demasiado largo'],
    'resilience.weak.no-timeout': [
      '{from} still waits for {to} after {time}',
      '{from} attend encore {to} après {time}',
      '{from} sigue esperando a {to} tras {time}',
    ],
    'resilience.weak.no-timeout.earlier': [
      '{from} still waits for {to} after {time}, as seen while {to} waited for a dependency',
      '{from} attend encore {to} après {time}, comme observé quand {to} attendait une dépendance',
      '{from} sigue esperando a {to} tras {time}, como se vio mientras {to} esperaba a una dependencia',
    ],
    'resilience.weak.no-timeout.worker': [
      '{from} waits for {to} until its worker is killed after {time}',
      '{from} attend {to} jusqu’à ce que son worker soit tué, après {time}',
      '{from} espera a {to} hasta que su worker se termina a la fuerza, tras {time}',
    ],
    'resilience.weak.no-timeout.in-vain': [
      '{from} waits {time} for {to}, but its own callers time out after {left}',
      '{from} attend {to} pendant {time}, mais le timeout de ses appelants est de {left}',
      '{from} espera a {to} durante {time}, pero el timeout de sus clientes es de {left}',
    ],
    'resilience.remedy.no-timeout': [
      'Set a read timeout on the client, shorter than the timeout of its own callers.',
      'Définissez sur le client un timeout de lecture plus court que le timeout de ses propres appelants.',
      'Configure en el cliente un timeout de lectura menor que el timeout de sus propios clientes.',
    ],
    'resilience.said.lost': [
      'the capture lost track of {name} while it waited',
      'la capture a perdu la trace de {name} pendant son attente',
      'la captura perdió el rastro de {name} mientras esperaba',
    ],
    'resilience.unseen.query-timeout': [
      'not seen: whether a query times out; only the pool’s checks of its connections met the fault',
      'non observé : si une requête SQL expire ; seules les vérifications des connexions par le pool ont subi la panne',
      'no observado: si una consulta expira; solo las comprobaciones de las conexiones del pool sufrieron el fallo',
    ],
    'resilience.unseen.timeout': [
      'not seen: whether requests that still wait after {time} ever end',
      'non observé : si les requêtes qui attendent encore après {time} se terminent un jour',
      'no observado: si las peticiones que siguen esperando tras {time} llegan a terminar',
    ],
    'resilience.weak.no-timeout.job': [
      'A background job of {from} ({name}) still waits for {to} after {time}',
      'Une tâche de fond de {from} ({name}) attend encore {to} après {time}',
      'Una tarea de fondo de {from} ({name}) sigue esperando a {to} tras {time}',
    ],
    'resilience.weak.no-timeout.request': [
      'Without {to}, {name} gets no response from {from} within {time}',
      'Sans {to}, {name} ne reçoit aucune réponse de {from} en {time}',
      'Sin {to}, {name} no recibe respuesta de {from} en {time}',
    ],
    'resilience.weak.no-timeout.body': [
      '{from} times out only until a response begins: it still waits for the rest from {to} after {time}',
      'Le timeout de {from} ne couvre que le début d’une réponse : il attend encore la suite de {to} après {time}',
      'El timeout de {from} solo cubre el inicio de una respuesta: sigue esperando el resto de {to} tras {time}',
    ],
    'resilience.remedy.no-timeout.request': [
      'Limit how long a request may wait in all: for the pool, in the client’s queue, and across its retries.',
      'Limitez l’attente totale d’une requête : pour le pool, dans la file du client et sur l’ensemble de ses tentatives.',
      'Limite la espera total de una petición: por el pool, en la cola del cliente y a lo largo de sus reintentos.',
    ],
    'resilience.remedy.no-timeout.body': [
      'Keep the timeout running until the whole response has been read.',
      'Laissez courir le timeout jusqu’à la lecture complète de la réponse.',
      'Mantenga activo el timeout hasta leer la respuesta completa.',
    ],
    'resilience.weak.no-timeout.login': [
      'The queries of {from} time out, but a new connection still waits for its login to {to} after {time}',
      'Les requêtes de {from} expirent, mais une nouvelle connexion attend encore son ouverture de session sur {to} après {time}',
      'Las consultas de {from} expiran, pero una conexión nueva sigue esperando su inicio de sesión en {to} tras {time}',
    ],
    'resilience.remedy.no-timeout.login': [
      'Set a connect timeout too.',
      'Définissez aussi un timeout de connexion.',
      'Configure también un timeout de conexión.',
    ],
    'resilience.kind.no-timeout.stranded': [
      'hangs after a reset',
      'se bloque après une coupure',
      'se bloquea tras un corte',
    ],
    'resilience.weak.no-timeout.stranded': [
      'After a connection to {to} breaks, {name} gets no response from {from} within {time}',
      'Après la coupure d’une connexion à {to}, {name} ne reçoit aucune réponse de {from} en {time}',
      'Tras cortarse una conexión con {to}, {name} no recibe respuesta de {from} en {time}',
    ],
    'resilience.remedy.no-timeout.stranded': [
      'Fail a call when its connection closes, also in mid-response; a newer client library may do so. Set a timeout on the whole call.',
      'Faites échouer un appel dès que sa connexion se ferme, même en cours de réponse ; une bibliothèque plus récente le fait peut-être. Définissez un timeout sur tout l’appel.',
      'Haga fallar una llamada cuando se cierre su conexión, también a mitad de respuesta; quizá una biblioteca más reciente lo haga. Configure un timeout para toda la llamada.',
    ],
  },
};
