/**
 * Claim: a write that is acknowledged is stored. The audit decides that. Without it, packets can show that a write never
 * arrived, but not that it did.
 */
import { hasFailed } from '../../project/requests.ts';
import { isNowhere } from '../audit/outcome.ts';
import type { Tally } from '../audit/tally.ts';
import { edgeOf } from '../edge.ts';
import { isDatabase, isInFlightAt, maxOf, nameOf, REPORTED_WITHIN_MS } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { namesOf } from '../facts/operations.ts';
import { typicalCount } from '../facts/usage.ts';
import { commitsOf, isWriteRequest, mayWrite } from '../facts/writes.ts';
import { message } from '../message.ts';
import { FAULT_NAMES, type Call } from '../recording/events.ts';
import {
  inconclusive,
  notApplicable,
  unobservable,
  violated,
  type Claim,
  type Discrepancy,
  type Result,
} from './claim.ts';
import { isLostUpdate } from './race.ts';
import { withoutAudit } from './cut-writes.ts';
import { RECOVERY_MS } from './no-recovery.ts';

/** A kind of request writes if this fraction of its requests do. */
const MIN_WRITE_RATIO = 0.8;

function acknowledgedWritesArrive(facts: CheckFacts): Result {
  if (facts.isAudited) return notApplicable('the audit decides');
  if (facts.fault === 'cut') return ignoredCommits(facts) ?? withoutAudit(facts);
  return facts.fault === 'refused' || facts.fault === 'hung'
    ? duringOutage(facts)
    : notApplicable('packets show lost writes only under an outage');
}

const isWrite = ({ write }: Call): boolean => write !== undefined;

/** A write that waits in a queue is `lost-work`, and so is one that some destination has. */
function storedNowhere(tally: Tally): Discrepancy | null {
  const { acknowledged, marked, totals, name: request } = tally;
  const writes = acknowledged.filter(
    (write) => write.missing.length > 0 && isNowhere(write) && tally.waitingIn(write).length === 0,
  );
  const lacking = marked.length > 0 ? marked : totals.map(({ destination }) => destination);
  const count = marked.length > 0 ? writes.length : tally.absentFromAllTotals;
  if (count === 0) return null;
  const values = { count, total: acknowledged.length, request, places: lacking.map(({ key }) => key).join(', ') };
  return { description: message('resilience.weak.false-success.audit', values), writes, lacking, wrong: [] };
}

function duringOutage(facts: CheckFacts): Result {
  const { usage, during, edge, timeline, normal } = facts;
  const succeeding = facts.upstream.filter(
    ({ result, ended }) => isWriteRequest(result.name) && ended.some((request) => !normal.fails(request)),
  );
  const writes = usage.calls.filter((call) => mayWrite(call) && facts.roleOf(call) !== 'background');
  if (succeeding.length === 0 || writes.length === 0) return notApplicable('no request that may write here succeeded');
  if (facts.calls.some((call) => mayWrite(call) && call.startMs >= during.startMs && facts.bypassesFault(call)))
    return notApplicable('the fault was not in force');
  const lost = facts.fault === 'refused' ? lostWrites(facts) : null;
  if (lost !== null) return lost;
  // A hung callee still gets the writes, and so may another replica.
  const usual = new Set(writes.map(nameOf));
  const arrived = timeline.edges
    .filter(({ from, port }) => from === edge.from && port === edge.port)
    .flatMap((one) => timeline.seen(one, { ...during, endMs: during.endMs + REPORTED_WITHIN_MS }, 'callee'))
    .filter((call) => call.startMs < during.endMs && usual.has(nameOf(call)) && !hasFailed(call));
  const count = succeeding.flatMap(({ ended }) => ended.filter((request) => !normal.fails(request))).length;
  if (arrived.length >= MIN_WRITE_RATIO * count) return unobservable(message('resilience.unseen.writes'));
  const names = namesOf(succeeding.map(({ result: { name } }) => ({ name })));
  return inconclusive(message('resilience.said.write-unseen', { names, to: edge.to }), { isFinal: true });
}

/** Null unless the packets show that the main writes of acknowledged requests reached no service, then or later. */
function lostWrites(facts: CheckFacts): Result | null {
  const { usage, during, after, edge, timeline, normal } = facts;
  const lost = facts.requests.filter(
    (request) =>
      isMainWrite(facts, nameOf(request)) &&
      request.startMs >= during.startMs &&
      !isInFlightAt(request, during.endMs) &&
      !normal.fails(request),
  );
  const [example] = lost;
  const isNewWrite = (call: Call): boolean =>
    isWrite(call) && !hasFailed(call) && !normal.usage(call)?.roles.has(nameOf(call));
  if (example === undefined || after === null) return null;
  // The caller may have kept the writes somewhere else, or sent them later, also as one batch.
  if (
    timeline.outbound(edge.from, { ...during, endMs: after.endMs }).some(isNewWrite) ||
    hasSurplusWrites(facts, after.startMs)
  )
    return null;
  if (after.endMs - after.startMs < RECOVERY_MS)
    return inconclusive(message('resilience.said.writes-unsure'), { awaits: 'recovery', isContrary: true });
  const names = [...new Set(lost.map(nameOf))].join(', ');
  const values = { ...edgeOf(usage), names, count: lost.length, status: example.status ?? 200 };
  const attempts = facts.calls.filter(({ startMs }) => startMs >= example.startMs && startMs <= (example.endMs ?? 0));
  return violated(message('resilience.weak.false-success', values), 'connection', [example, ...attempts.slice(0, 2)]);
}

/** Whether the request's writes on this connection are its purpose: they go to a database, or it has no others. */
function isMainWrite({ usage, normal }: CheckFacts, request: string): boolean {
  const others = normal.usages.filter((other) => other !== usage && other.from === usage.from);
  return (
    isWriteRequest(request) &&
    (usage.parents.get(request)?.writeRatio ?? 0) >= MIN_WRITE_RATIO &&
    (isDatabase(usage.protocol) || !others.some(({ parents }) => parents.get(request)?.samples.flat().some(mayWrite)))
  );
}

/** Whether the callee has accepted more writes since the fault than the requests of that time account for. */
function hasSurplusWrites(facts: CheckFacts, healedMs: number): boolean {
  const { timeline, edge, during, usage, nowMs } = facts;
  const range = { startMs: healedMs, endMs: nowMs - REPORTED_WITHIN_MS };
  const accepted = timeline
    .seen(edge, range, 'callee')
    .filter((call) => isWrite(call) && !hasFailed(call) && facts.roleOf(call) !== 'background');
  const expected = timeline
    .inbound(edge.from, { ...range, startMs: during.startMs })
    .filter((request) => isInFlightAt(request, healedMs) && !hasFailed(request))
    .reduce((sum, request) => sum + typicalCount(usage.parents.get(nameOf(request)), isWrite), 0);
  return accepted.length > expected;
}

/**
 * `refused` fails a transaction at its first statement, so only `cut` shows what follows a failed COMMIT. The caller cannot
 * know that this one arrived. If it reports success without another call, it does so for a COMMIT that was lost, too.
 */
function ignoredCommits(facts: CheckFacts): Result | null {
  const { edge, after } = facts;
  if (after === null) return null;
  const ignored = successesAfterFailedCommit(facts);
  const [first] = ignored;
  if (first === undefined) return null;
  // If there are more writes than requests to account for them, the failed transactions were retried.
  const sent = facts.calls.filter((call) => isWrite(call) && facts.roleOf(call) !== 'background').length;
  const expected = facts.requests.reduce(
    (sum, one) => sum + typicalCount(facts.usage.parents.get(nameOf(one)), isWrite),
    0,
  );
  if (sent - expected >= ignored.length) return null;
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

/** The successful requests whose last call, apart from a ROLLBACK, was their only COMMIT, and failed. */
function successesAfterFailedCommit(facts: CheckFacts): { request: Call; last: Call }[] {
  const { timeline, edge, during, nowMs, normal } = facts;
  const range = { ...during, endMs: nowMs };
  const commits = new Set(commitsOf(timeline.calls(edge, range)).values());
  const failedMs = [...commits].flatMap((commit) => (commit && hasFailed(commit) ? commit.startMs : []));
  // Linking is costly, so it is limited to the successful requests that were in flight at a failed COMMIT.
  const suspects = facts.requests.filter(
    (request) =>
      isWriteRequest(nameOf(request)) &&
      !normal.fails(request) &&
      failedMs.some((ms) => request.startMs <= ms && isInFlightAt(request, ms)),
  );
  if (suspects.length === 0) return [];
  const links = facts.link(
    timeline.outbound(edge.from, {
      startMs: suspects[0]?.startMs ?? 0,
      endMs: maxOf(suspects.map(({ endMs }) => endMs ?? 0)),
    }),
  );
  return [...Map.groupBy(links, ([, { parent }]) => parent)].flatMap(([request, linked]) => {
    const calls = linked.map(([call]) => call).filter((call) => !/^ROLLBACK/i.test(nameOf(call)));
    const last = calls.at(-1);
    const isIgnored =
      last !== undefined &&
      hasFailed(last) &&
      calls.find((call) => commits.has(call)) === last &&
      !linked.some(([, { isDoubtful }]) => isDoubtful) &&
      suspects.includes(request);
    return isIgnored ? { request, last } : [];
  });
}

export const falseSuccess: Claim = {
  kind: 'false-success',
  faults: FAULT_NAMES,
  neverWaits: FAULT_NAMES.filter((fault) => fault !== 'refused'),
  evaluate: acknowledgedWritesArrive,
  audit(tally, check) {
    const isRace = tally.marked.length === 0 && tally.totals.every((total) => isLostUpdate(total, tally, check));
    return check.isWorker || isRace || check.hasEmptiedQueue(tally) ? null : storedNowhere(tally);
  },
  texts: {
    'resilience.title.false-success': ['False success', 'Faux succès', 'Éxito falso'],
    'resilience.kind.false-success': [
      'succeeds without its write',
      'réussit sans son écriture',
      'tiene éxito sin su escritura',
    ],
    'resilience.weak.false-success.audit': [
      '{count} of {total} acknowledged {request} {count, plural, one {was} other {were}} never stored in {places}',
      '{count} {request} acquittés sur {total} n’ont jamais été stockés dans {places}',
      '{count} de {total} {request} confirmados nunca se guardaron en {places}',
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
    'resilience.said.write-unseen': [
      '{names} succeeds without {to}, and what it usually writes there may be lost. To decide, the audit has to find the request’s mark in the result of that write, in a store or with --read',
      '{names} réussit sans {to}, et ce qu’elle y écrit d’habitude est peut-être perdu. Pour trancher, l’audit doit trouver la marque de la requête dans le résultat de cette écriture, dans un stockage ou avec --read',
      '{names} tiene éxito sin {to}, y lo que suele escribir allí puede haberse perdido. Para decidir, la auditoría debe encontrar la marca de la petición en el resultado de esa escritura, en un almacén o con --read',
    ],
    'resilience.said.writes-unsure': [
      'requests succeed without their writes, which may be made up later',
      'des requêtes réussissent sans leurs écritures, peut-être rattrapées plus tard',
      'hay peticiones con éxito sin sus escrituras, que quizá se recuperen después',
    ],
  },
};
