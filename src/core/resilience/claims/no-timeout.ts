/**
 * Claim: every call ends, and so does the request that waits for it.
 *
 * A call that is still open need not block anything, because some clients time out and leave the socket open. Such a
 * call is *abandoned* if the caller has demonstrably moved on: it responded to the request, or its job ran again.
 */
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
  REPORTED_WITHIN_MS,
} from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { lateAfterMs } from '../facts/operations.ts';
import { isRare } from '../facts/traffic-pattern.ts';
import { keyOfCall } from '../facts/usage.ts';
import { formatRoundedMs, message, timed } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { holds, inconclusive, notApplicable, unobservable, violated, type Claim, type Result } from './claim.ts';
import { firstUseMs, OVERDUE_MS, patienceMs, SAMPLES } from './exposure.ts';

/** A timeout is too long if the call outlasts all of the caller's own clients by this much. */
const OUTLAST_MS = 5_000;
/** Servers such as gunicorn kill a worker after 30 s. Their timer can start a few seconds before the call. */
const WORKER_KILL_MS = 26_000;
/** A call that has waited this much longer than the others' timeout may have none. */
const TIMEOUT_MARGIN_MS = 2_000;

const MIN_RETRIES = 5;

export const noTimeout: Claim = {
  kind: 'no-timeout',
  faults: ['hung', 'refused'],
  evaluate(facts) {
    const results = facts.fault === 'hung' ? [everyCallEnds(facts), requestsEnd(facts)] : [requestsEnd(facts)];
    const first = (is: Result['is']): Result | undefined => results.find((result) => result.is === is);
    return (
      first('violated') ??
      first('inconclusive') ??
      first('unobservable') ??
      first('holds') ??
      notApplicable('nothing had to wait')
    );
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

function everyCallEnds(facts: CheckFacts): Result {
  const { during, requests, usage } = facts;
  const waitMs = (call: Call): number => elapsedMs(call, during.endMs);
  // A read of an empty queue waits without any fault. A driver's own probes block no request.
  const isHarmless = (call: Call): boolean =>
    isBlockingRead(call) ? isRare(usage.traffic) : isHousekeeping(call) && usage.parents.size > 0;
  const calls = facts.calls.filter((call) => !isHarmless(call) && call.startMs <= during.endMs - REPORTED_WITHIN_MS);
  if (calls.length === 0) return notApplicable('no call had to wait');

  const clientsEndMs = latestEnd(requests, during.endMs);
  const endedBy = (outcome: string) =>
    latestEnd(
      requests.filter((one) => one.outcome === outcome),
      during.endMs,
    );
  const [gaveUpMs, resetMs] = [endedBy('gave-up'), endedBy('reset')];
  const outlastsClients = ({ startMs, endMs }: Call): boolean =>
    gaveUpMs(startMs) > startMs && (endMs ?? 0) - clientsEndMs(startMs) >= OUTLAST_MS;
  const isKilled = (call: Call): boolean => waitMs(call) >= WORKER_KILL_MS && resetMs(call.startMs) > call.startMs;
  const closed = timedOutCalls(facts);
  const late = new Set(
    closed.filter((call) => facts.roleOf(call) !== 'background' && (outlastsClients(call) || isKilled(call))),
  );
  const timeoutsMs = closed.flatMap((call) => (late.has(call) ? [] : waitMs(call)));
  // If other calls show the same timeout in time for their clients, only this call's client was impatient.
  const tooLate = [...late].find(
    (call) => timeoutsMs.length === 0 || waitMs(call) >= (median(timeoutsMs) ?? 0) + OUTLAST_MS,
  );
  if (tooLate !== undefined) return isKilled(tooLate) ? stillWaits(facts, '', tooLate) : waitsTooLong(facts, tooLate);

  const open = calls.filter((call) => isInFlightAt(call, during.endMs));
  const isBlocking = ({ startMs }: Call): boolean => clientsEndMs(startMs) === Infinity || gaveUpMs(startMs) > startMs;
  const openByName = Map.groupBy(open, nameOf);
  const movedOnAfter = jobsMovedOn(facts, calls);
  // A connect timeout always closes its socket, so a login says nothing about other calls.
  const closesCalls = closed.some((call) => usage.roles.has(nameOf(call)));
  const stateOf = (call: Call): 'blocking' | 'stuck' | 'abandoned' | 'unknown' => {
    const role = facts.roleOf(call);
    if (role === 'background') return movedOnAfter(call) ? 'abandoned' : 'stuck';
    if (isBlocking(call)) return 'blocking';
    // A client that closes the calls that time out has no timeout on one that stays open, unless it leaves many so.
    const isTypical = !closesCalls || (openByName.get(nameOf(call))?.length ?? 0) > 2;
    if (role === 'request' && isTypical && clientsEndMs(call.startMs) > call.startMs) return 'abandoned';
    return closed.length > 0 ? 'stuck' : 'unknown';
  };
  const undecided = open.filter((call) => stateOf(call) !== 'abandoned');
  const overdue = undecided.filter((call) => waitMs(call) >= OVERDUE_MS);
  const guilty = overdue.find((call) => stateOf(call) !== 'unknown');
  if (guilty !== undefined) return stillWaits(facts, stateOf(guilty) === 'stuck' ? '.job' : '', guilty);
  const longestMs = maxOf(undecided.map(waitMs));
  if (overdue.length > 0 && undecided.every((call) => stateOf(call) === 'unknown'))
    return inconclusive(timed('resilience.said.waits', longestMs));

  const sampleEndMs = (firstUseMs(facts) ?? during.startMs) + SAMPLES.hung.ms;
  const pending = new Set(undecided);
  const ended = new Set(calls.flatMap((call) => (pending.has(call) ? [] : nameOf(call))));
  const limitMs = timeoutsMs.length > 0 ? maxOf(timeoutsMs) + TIMEOUT_MARGIN_MS : Infinity;
  const mayLackTimeout = (call: Call): boolean =>
    call.startMs <= sampleEndMs || !ended.has(nameOf(call)) || waitMs(call) > limitMs;
  if (undecided.some(mayLackTimeout))
    return inconclusive(timed('resilience.said.waits', longestMs), { awaits: 'fault' });
  const timeoutMs = median(timeoutsMs);
  if (timeoutMs !== null) return holds(closed, () => timed('resilience.said.gives-up', timeoutMs));
  return open.length > 0 ? holds(open, () => message('resilience.said.lets-go')) : holds(calls);
}

function waitsTooLong(facts: CheckFacts, call: Call): Result {
  const clients = facts.requests.filter(({ outcome }) => outcome === 'gave-up');
  const left = formatRoundedMs(median(clients.map((request) => elapsedMs(request))) ?? 0);
  const description = timed('resilience.weak.no-timeout.in-vain', elapsedMs(call), { ...edgeOf(facts.edge), left });
  const details = { label: message('resilience.kind.no-timeout.in-vain'), topic: 'timeout' } as const;
  return violated(description, 'connection', [...clients.slice(0, 1), call], details);
}

/**
 * Returns whether a job waited for a call, and then made the next one. Calls that pile up at their normal rate show only
 * a timer, not a timeout.
 */
function jobsMovedOn({ normal }: CheckFacts, calls: readonly Call[]): (call: Call) => boolean {
  const movedOn = new Set<Call>();
  for (const group of Map.groupBy(calls, nameOf).values()) {
    const intervalMs = (group[0] && normal.kind(keyOfCall(group[0]))?.intervalMs) ?? Infinity;
    const paused = group.filter(
      (call, index) => (group[index + 1]?.startMs ?? 0) - call.startMs > 1.5 * intervalMs + 250,
    );
    // One pause may be chance. A timeout pauses the job after every call.
    if (paused.length >= 2) for (const call of group) movedOn.add(call);
  }
  return (call) => movedOn.has(call);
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
