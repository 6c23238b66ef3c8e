/** Claim: a request that normally writes gets a success only if its write is accepted, at once or after the fault. */
import { hasFailed } from '../../compose/requests.ts';
import { edgeOf, isOnEdge } from '../edge.ts';
import { isInFlightAt, maxOf, nameOf, REPORTED_WITHIN_MS } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { typicalCount } from '../facts/usage.ts';
import { commitsOf } from '../facts/writes.ts';
import { message } from '../message.ts';
import type { Call } from '../recording/events.ts';
import type { TimeRange } from '../recording/timeline.ts';
import { awaitsRecovery, holds, inconclusive, notApplicable, violated, type Claim, type Result } from './claim.ts';
import { RECOVERY_MS } from './no-recovery.ts';

/** A kind of request writes if this fraction of its requests do. */
const MIN_WRITE_RATIO = 0.8;
const SAFE_METHOD = /^(?:GET|HEAD|OPTIONS) /;
/** Writes that hand work to another service. Losing one is never a side effect. */
const ENQUEUES = /^(?:[LR]PUSH|XADD|ZADD|EVAL)/i;
const EXPIRES = /^(?:P?EXPIRE|P?SETEX)/i;

const isWrite = ({ write }: Call): boolean => write !== undefined;

export const falseSuccess: Claim = {
  kind: 'false-success',
  faults: ['refused', 'cut'],
  neverWaits: ['cut'],
  evaluate(facts) {
    if (facts.fault === 'cut') return ignoredCommits(facts);
    const { usage, during, after, edge, timeline, normal } = facts;
    const writers = facts.requests.filter(
      (request) =>
        (usage.parents.get(nameOf(request))?.writeRatio ?? 0) >= MIN_WRITE_RATIO &&
        request.startMs >= during.startMs &&
        !isInFlightAt(request, during.endMs),
    );
    const acknowledged = writers.filter((request) => !hasFailed(request) && (request.status ?? 500) < 300);
    // If writes got through, the fault was not in force, and the check is inconclusive for that reason.
    const wasBypassed = facts.calls.some(
      (call) => isWrite(call) && call.startMs >= during.startMs && facts.bypassesFault(call),
    );
    if (writers.length === 0 || wasBypassed) return notApplicable('no request that writes has met the fault');
    if (acknowledged.length === 0) return holds(writers);
    if (after === null) return awaitsRecovery();
    const lost = acknowledged.filter((request) => !isSideEffect(facts, nameOf(request)));
    const names = [...new Set((lost.length > 0 ? lost : acknowledged).map(nameOf))].join(', ');
    if (lost.length === 0) return holds(acknowledged, () => message('resilience.said.side-write', { names }));

    const isNewWrite = (call: Call): boolean =>
      isWrite(call) && !hasFailed(call) && !normal.usage(call)?.roles.has(nameOf(call));
    const elsewhere = timeline.outbound(edge.from, during).find((call) => !isOnEdge(edge, call) && isNewWrite(call));
    if (elsewhere !== undefined)
      return holds(acknowledged, () => message('resilience.said.writes-elsewhere', { to: elsewhere.to }));
    const madeUp =
      surplusWrites(facts, { ...after, endMs: after.endMs - REPORTED_WITHIN_MS }) / expectedWrites(facts, lost);
    if (madeUp >= MIN_WRITE_RATIO) return holds(acknowledged, () => message('resilience.said.writes-later'));
    const unsure = message('resilience.said.writes-unsure');
    if (after.endMs - after.startMs < RECOVERY_MS)
      return inconclusive(unsure, { awaits: 'recovery', isContrary: true });
    // One batch may hold many writes, and packets do not show how many.
    if (madeUp > 0 || timeline.seen(edge, after, 'callee').some(isNewWrite))
      return inconclusive(unsure, { isContrary: true });
    const description = message('resilience.weak.false-success', {
      ...edgeOf(edge),
      names,
      count: lost.length,
      status: lost[0]?.status ?? 200,
    });
    const [example] = lost;
    const attempts = facts.calls.filter(
      ({ startMs }) => startMs >= (example?.startMs ?? 0) && startMs <= (example?.endMs ?? 0),
    );
    return violated(description, 'connection', [...lost.slice(0, 1), ...attempts.slice(0, 2)]);
  },
  texts: {
    'resilience.title.false-success': ['False success', 'Faux succès', 'Éxito falso'],
    'resilience.kind.false-success': [
      'succeeds without its write',
      'réussit sans son écriture',
      'tiene éxito sin su escritura',
    ],
    'resilience.weak.false-success': [
      '{from} responded with {status} to {count} × {names}, but {to} never got their writes',
      '{from} a répondu {status} à {count} × {names}, mais {to} n’a jamais reçu leurs écritures',
      '{from} respondió {status} a {count} × {names}, pero {to} nunca recibió sus escrituras',
    ],
    'resilience.weak.false-success.commit': [
      '{from} responded with {status} to {count} × {names}, although the connection to {to} broke at their COMMIT',
      '{from} a répondu {status} à {count} × {names}, bien que la connexion à {to} ait été coupée à leur COMMIT',
      '{from} respondió {status} a {count} × {names}, aunque la conexión con {to} se cortó en su COMMIT',
    ],
    'resilience.remedy.false-success': [
      'Pass the error on to the client, or keep the write and repeat it later.',
      'Transmettez l’erreur au client, ou conservez l’écriture pour la répéter plus tard.',
      'Transmita el error al cliente, o conserve la escritura y repítala más tarde.',
    ],
    'resilience.said.side-write': [
      'drops a secondary write: {names}',
      'abandonne une écriture secondaire : {names}',
      'descarta una escritura secundaria: {names}',
    ],
    'resilience.said.writes-elsewhere': [
      'writes to {to} instead',
      'écrit plutôt dans {to}',
      'escribe en {to} en su lugar',
    ],
    'resilience.said.writes-later': ['makes up its writes', 'rattrape ses écritures', 'recupera sus escrituras'],
    'resilience.said.writes-unsure': [
      'requests succeed without their writes, which may be made up later',
      'des requêtes réussissent sans leurs écritures, peut-être rattrapées plus tard',
      'hay peticiones con éxito sin sus escrituras, que quizá se recuperen después',
    ],
  },
};

/**
 * `refused` fails a transaction at its first statement, so only `cut` shows what follows a failed COMMIT. The caller cannot
 * know that this one arrived. If it reports success without another call, it does so for a COMMIT that was lost, too.
 */
function ignoredCommits(facts: CheckFacts): Result {
  const { timeline, edge, during, after, nowMs } = facts;
  if (after === null) return awaitsRecovery();
  const range = { ...during, endMs: nowMs };
  const commits = new Set(commitsOf(timeline.calls(edge, range)).values());
  const failed = [...commits].flatMap((commit) => (commit && hasFailed(commit) ? commit : []));
  if (failed.length === 0) return notApplicable('no COMMIT failed');
  const failedMs = failed.map(({ startMs }) => startMs);
  // Linking is costly, so it is limited to the successful requests that were in flight at a failed COMMIT.
  const suspects = facts.requests.filter(
    (request) =>
      (request.status ?? 500) < 300 && failedMs.some((ms) => request.startMs <= ms && isInFlightAt(request, ms)),
  );
  if (suspects.length === 0) return holds(failed);
  const links = facts.link(
    timeline.outbound(edge.from, {
      startMs: suspects[0]?.startMs ?? 0,
      endMs: maxOf(suspects.map(({ endMs }) => endMs ?? 0)),
    }),
  );
  const ignored = [...Map.groupBy(links, ([, { parent }]) => parent)].flatMap(([request, linked]) => {
    const calls = linked.map(([call]) => call).filter((call) => !/^ROLLBACK/i.test(nameOf(call)));
    const last = calls.at(-1);
    const isIgnored =
      last !== undefined &&
      hasFailed(last) &&
      calls.find((call) => commits.has(call)) === last &&
      !linked.some(([, { isDoubtful }]) => isDoubtful) &&
      (request.status ?? 500) < 300 &&
      !isSideEffect(facts, nameOf(request));
    return isIgnored ? { request, last } : [];
  });
  const [first] = ignored;
  if (first === undefined) return holds(failed);
  // One alone may be a wrong link.
  if (ignored.length === 1) return inconclusive(message('resilience.said.writes-unsure'));
  const description = message('resilience.weak.false-success.commit', {
    ...edgeOf(edge),
    names: [...new Set(ignored.map(({ request }) => nameOf(request)))].join(', '),
    count: ignored.length,
    status: first.request.status ?? 200,
  });
  return violated(description, 'connection', [first.request, first.last]);
}

/** Whether the request's writes on this connection are beside its main work: a cache, a session, a rate limit, a metric. */
function isSideEffect({ usage, normal }: CheckFacts, request: string): boolean {
  const commands = (usage.parents.get(request)?.samples ?? []).flat().map(nameOf);
  if (SAFE_METHOD.test(request) || usage.protocol === 'memcached') return true;
  if (!['redis', 'http', 'http2'].includes(usage.protocol) || commands.some((name) => ENQUEUES.test(name)))
    return false;
  const others = normal.usages
    .filter((other) => other !== usage && other.from === usage.from)
    .flatMap(({ parents }) => parents.get(request) ?? []);
  // A call to another service is the main work, unless the request also writes somewhere else.
  return usage.protocol === 'redis'
    ? others.length > 0 || commands.some((name) => EXPIRES.test(name))
    : others.some(({ writeRatio }) => writeRatio > 0);
}

const expectedWrites = ({ usage }: CheckFacts, requests: readonly Call[]): number =>
  requests.reduce((sum, request) => sum + typicalCount(usage.parents.get(nameOf(request)), isWrite), 0);

/** How many more of the requests' usual writes the callee accepted than the requests of that period account for. */
function surplusWrites(facts: CheckFacts, range: TimeRange): number {
  const { timeline, edge, during } = facts;
  const accepted = timeline
    .seen(edge, range, 'callee')
    .filter((call) => isWrite(call) && !hasFailed(call) && facts.roleOf(call) !== 'background');
  const requests = timeline
    .inbound(edge.from, { ...range, startMs: during.startMs })
    .filter((request) => isInFlightAt(request, range.startMs));
  return (
    accepted.length -
    expectedWrites(
      facts,
      requests.filter((request) => !hasFailed(request)),
    )
  );
}
