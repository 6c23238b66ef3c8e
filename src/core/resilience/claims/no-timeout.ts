/** Claim: every call ends, and so does the request that waits for it. */
import { median } from '../../statistics.ts';
import { edgeOf } from '../edge.ts';
import { timedOutCalls } from '../facts/caller-timing.ts';
import {
  elapsedMs,
  hasResponse,
  isBlockingRead,
  isHousekeeping,
  isInFlightAt,
  latestEnd,
  maxOf,
  nameOf,
} from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { lateAfterMs } from '../facts/operations.ts';
import { keyOfCall } from '../facts/usage.ts';
import { callsToEnd, latestEndBy, lostCalls, lostRequests, openCalls, type OpenCall } from '../facts/waiting-calls.ts';
import { formatRoundedMs, message, timed } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { holds, inconclusive, notApplicable, unobservable, violated, type Claim, type Result } from './claim.ts';
import { firstUseMs, OVERDUE_MS, patienceMs, reconnectedReads, SAMPLES } from './exposure.ts';

/** A timeout is too long if the call outlasts all of the caller's own clients by this much. */
const OUTLAST_MS = 5_000;
/** Servers such as gunicorn kill a worker after 30 s. Their timer can start a few seconds before the call. */
const WORKER_KILL_MS = 26_000;
/** A call that has waited this much longer than the others' timeout may have none. */
const TIMEOUT_MARGIN_MS = 2_000;

const MIN_RETRIES = 5;
const WORST_FIRST = ['violated', 'inconclusive', 'unobservable', 'holds'] as const;

export const noTimeout: Claim = {
  kind: 'no-timeout',
  faults: ['hung', 'refused'],
  evaluate(facts) {
    const ofCalls = facts.fault === 'hung' ? [everyCallEnds(facts), lostTrack(lostCalls(facts, 'early'))] : [];
    const results = [...ofCalls, requestsEnd(facts)];
    const [worst] = WORST_FIRST.flatMap((is) => results.filter((result) => result.is === is));
    return worst ?? notApplicable('nothing had to wait');
  },
  texts: {
    'resilience.title.no-timeout': ['Long or missing timeout', 'Timeout long ou absent', 'Timeout largo o ausente'],
    'resilience.kind.no-timeout': ['no timeout', 'aucun timeout', 'sin timeout'],
    'resilience.kind.no-timeout.in-vain': ['timeout too long', 'timeout trop long', 'timeout demasiado largo'],
    'resilience.weak.no-timeout': [
      '{from} still waits for {to} after {time}',
      '{from} attend encore {to} après {time}',
      '{from} sigue esperando a {to} tras {time}',
    ],
    'resilience.weak.no-timeout.in-vain': [
      '{from} waits {time} for {to}, but its own callers time out after {left}',
      '{from} attend {to} pendant {time}, mais le timeout de ses appelants est de {left}',
      '{from} espera a {to} durante {time}, pero el timeout de sus clientes es de {left}',
    ],
    'resilience.remedy.no-timeout': [
      'Set a timeout on the client, shorter than that of its own callers.',
      'Définissez sur le client un timeout plus court que celui de ses propres appelants.',
      'Configure en el cliente un timeout menor que el de sus propios clientes.',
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
  },
};

function stillWaits(facts: CheckFacts, kind: '' | '.job' | '.request', call: Call): Result {
  const waitMs = elapsedMs(call, facts.during.endMs);
  const description = timed(`resilience.weak.no-timeout${kind}`, waitMs, { ...edgeOf(facts.edge), name: nameOf(call) });
  const waiting = facts.requests.findLast(
    (one) => one.startMs <= call.startMs && isInFlightAt(one, facts.during.endMs),
  );
  const details = { label: timed('resilience.said.waits', waitMs), topic: 'timeout' } as const;
  return violated(
    description,
    kind === '.request' ? 'caller' : 'connection',
    kind === '' && waiting ? [waiting, call] : [call],
    details,
  );
}

/** A call or request whose end the tap has missed may have no timeout. */
const lostTrack = ([lost]: readonly Call[]): Result =>
  lost ? inconclusive(message('resilience.said.lost', { name: nameOf(lost) })) : notApplicable('nothing was lost');

function everyCallEnds(facts: CheckFacts): Result {
  const calls = callsToEnd(facts);
  if (calls.length === 0) {
    const reads = reconnectedReads(facts);
    return reads.length > 0 ? holds(reads) : notApplicable('no call had to wait');
  }
  const closed = timedOutCalls(facts);
  const { timely, violation } = timeoutsOf(facts, closed);
  if (violation !== null) return violation;
  const open = openCalls(facts, calls, closed);
  const pending = open.filter(({ state }) => state !== 'abandoned');
  const unfinished = pendingResult(facts, calls, pending, timely);
  if (unfinished !== null) return unfinished;
  // A pool checks an idle connection before it hands it out, and that check has a timeout of its own.
  const isQuery = (call: Call): boolean => call.command !== null && call.command !== '?' && !isHousekeeping(call);
  if (facts.usage.calls.some(isQuery) && !calls.some(isQuery) && calls.some(({ command }) => command === '?'))
    return unobservable(message('resilience.unseen.query-timeout'));
  const timeoutMs = median(timely.map((call) => elapsedMs(call)));
  if (timeoutMs !== null) return holds(timely, () => timed('resilience.said.gives-up', timeoutMs));
  return holds(calls, () => (open.length > 0 ? message('resilience.said.lets-go') : []));
}

/** Of the calls that were closed, those that timed out in time; and the violation, if one was closed too late. */
function timeoutsOf(facts: CheckFacts, closed: readonly Call[]): { timely: Call[]; violation: Result | null } {
  const clientsEndMs = latestEnd(facts.requests, facts.during.endMs);
  const [gaveUpMs, resetMs] = [latestEndBy(facts, 'gave-up'), latestEndBy(facts, 'reset')];
  const outlastsClients = ({ startMs, endMs }: Call): boolean =>
    gaveUpMs(startMs) > startMs && (endMs ?? 0) - clientsEndMs(startMs) >= OUTLAST_MS;
  const isKilled = (call: Call): boolean => elapsedMs(call) >= WORKER_KILL_MS && resetMs(call.startMs) > call.startMs;
  const { late = [], timely = [] } = Object.groupBy(closed, (call) =>
    facts.roleOf(call) !== 'background' && (outlastsClients(call) || isKilled(call)) ? 'late' : 'timely',
  );
  // If other calls show the same timeout in time for their clients, only this call's client was impatient.
  const limitMs = (median(timely.map((call) => elapsedMs(call))) ?? -Infinity) + OUTLAST_MS;
  const tooLate = late.find((call) => elapsedMs(call) >= limitMs);
  if (tooLate === undefined) return { timely, violation: null };
  return { timely, violation: isKilled(tooLate) ? stillWaits(facts, '', tooLate) : waitsTooLong(facts, tooLate) };
}

/** The result for the calls that something may still wait for; null if all are like others that have timed out. */
function pendingResult(facts: CheckFacts, calls: Call[], pending: OpenCall[], timely: Call[]): Result | null {
  const { startMs, endMs } = facts.during;
  const overdue = pending.filter(({ call }) => elapsedMs(call, endMs) >= OVERDUE_MS);
  const guilty = overdue.find(({ state }) => state !== 'unknown');
  if (guilty !== undefined) return stillWaits(facts, guilty.state === 'stuck' ? '.job' : '', guilty.call);
  const waits = timed('resilience.said.waits', maxOf(pending.map(({ call }) => elapsedMs(call, endMs))));
  if (overdue.length > 0 && pending.every(({ state }) => state === 'unknown')) return inconclusive(waits);

  const waiting = new Set(pending.map(({ call }) => call));
  const endedNames = new Set(calls.filter((call) => !waiting.has(call)).map(nameOf));
  const sampleEndMs = (firstUseMs(facts) ?? startMs) + SAMPLES.hung.ms;
  const limitMs = timely.length > 0 ? maxOf(timely.map((call) => elapsedMs(call))) + TIMEOUT_MARGIN_MS : Infinity;
  const mayLackTimeout = [...waiting].some(
    (call) => call.startMs <= sampleEndMs || !endedNames.has(nameOf(call)) || elapsedMs(call, endMs) > limitMs,
  );
  return mayLackTimeout ? inconclusive(waits, { awaits: 'fault' }) : null;
}

function waitsTooLong(facts: CheckFacts, call: Call): Result {
  const clients = facts.requests.filter(({ outcome }) => outcome === 'gave-up');
  const left = formatRoundedMs(median(clients.map((request) => elapsedMs(request))) ?? 0);
  const description = timed('resilience.weak.no-timeout.in-vain', elapsedMs(call), { ...edgeOf(facts.edge), left });
  const details = { label: message('resilience.kind.no-timeout.in-vain'), topic: 'timeout' } as const;
  return violated(description, 'connection', [...clients.slice(0, 1), call], details);
}

/** Finds requests that wait although no call does: in a pool, a retry loop or a driver's offline queue. */
function requestsEnd(facts: CheckFacts): Result {
  const { requests, during, normal } = facts;
  const waitMs = (request: Call): number => elapsedMs(request, during.endMs);
  const isLate = (request: Call): boolean =>
    waitMs(request) > lateAfterMs(normal.kind(keyOfCall(request))?.longestMs ?? 0);
  const late = requests.filter((request) => isLate(request) && !isBlockingRead(request));
  // Once one of them has had a response, a timeout exists, and the others only queue behind it.
  const hasTimeout = late.some((request) => hasResponse(request) && !isInFlightAt(request, during.endMs));
  const oldest = late.find((request) => isInFlightAt(request, during.endMs));
  const lost = hasTimeout ? [] : lostRequests(facts);
  if (oldest === undefined && lost.length > 0) return lostTrack(lost);
  const ended = requests.filter((request) => !isInFlightAt(request, during.endMs));
  if (oldest === undefined || hasTimeout)
    return ended.length > 0 ? holds(ended) : notApplicable('no request has ended');
  if (waitMs(oldest) >= OVERDUE_MS) {
    // A starved caller may only be slow to work through a limited number of retries.
    const isRetrying = facts.calls.length > MIN_RETRIES * requests.length;
    return facts.isStarved && isRetrying
      ? inconclusive(message('resilience.said.too-busy'))
      : stillWaits(facts, '.request', oldest);
  }
  const waits = timed('resilience.said.still-waits', waitMs(oldest));
  return facts.faultMs >= patienceMs(facts) && facts.known.has('no-timeout')
    ? unobservable(timed('resilience.unseen.timeout', waitMs(oldest)))
    : inconclusive(waits, { awaits: 'fault' });
}
