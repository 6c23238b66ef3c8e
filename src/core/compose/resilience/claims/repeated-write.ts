/**
 * Claim: no write is stored more often than normal. The audit decides that. Without it, packets can show that a write was
 * sent and accepted twice, but not that it took effect only once.
 */
import type { AuditedCheck } from '../audit/audited-check.ts';
import { keysOf, type TalliedWrite } from '../audit/outcome.ts';
import type { Tally } from '../audit/tally.ts';
import { edgeOf, type ServiceEdge } from '../edge.ts';
import { isDatabase, nameOf, REPORTED_WITHIN_MS } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { takesJobs, type Usage } from '../facts/usage.ts';
import { commitsOf, servedCalls } from '../facts/writes.ts';
import { message } from '../message.ts';
import { FAULT_NAMES, type Call } from '../recording/events.ts';
import {
  awaitsRecovery,
  inconclusive,
  notApplicable,
  violated,
  type Claim,
  type Discrepancy,
  type Result,
} from './claim.ts';
import { uncutWrites, withoutAudit } from './cut-writes.ts';
import { driftAs, repeatsIn } from './imbalance-causes.ts';

/** This many writes more than the requests account for cannot be an effect of the fault's start and end. */
const MIN_SURPLUS = 3;
/** One, with a margin for wrong links. */
const MAX_RATIO_SUM = 1.2;
/** A job's retry is expected within this time. */
const RETRY_MS = 3_000;

function noWriteIsRepeated(facts: CheckFacts): Result {
  if (facts.fault !== 'cut') return notApplicable('packets show repeated writes only under `cut`');
  if (facts.isAudited) return uncutWrites(facts) ?? notApplicable('the audit decides');
  return sentTwice(facts) ?? withoutAudit(facts);
}

function storedTwice(tally: Tally, { hasSurvivor, edge }: AuditedCheck): Discrepancy | null {
  // An unfinished row beside a finished one records an attempt, unless the call that stored it was itself repeated.
  const repeatedIn = ({ surplus, abandoned }: TalliedWrite) => [
    ...surplus,
    ...abandoned.filter(({ place }) => hasSurvivor && place.store === edge.to),
  ];
  const writes = tally.writes.filter((write) => repeatedIn(write).length > 0);
  // Unless a retry was seen, a single step of a counter may be the work of a rare job.
  const totals = tally.totals.filter(({ surplus, allowsSurplus }) =>
    hasSurvivor ? surplus > 0 : surplus > 1 && !allowsSurplus,
  );
  const wrong = [...new Set([...writes.flatMap(repeatedIn), ...totals.map((one) => one.destination)])];
  const [total] = totals;
  if (wrong.length === 0) return null;
  const [request, places] = [tally.name, wrong.map(({ key }) => key).join(', ')];
  const description =
    writes.length > 0 || total === undefined
      ? message('resilience.weak.repeated-write.audit', {
          count: writes.length,
          total: tally.writes.length,
          request,
          places,
        })
      : message('resilience.weak.repeated-write.total', {
          request,
          places,
          count: total.surplus,
        });
  return { description, writes, lacking: [], wrong };
}

/** A failed write could explain what a counter has too much, but the other destinations show that it was not stored. */
function countedTwice(tally: Tally, check: AuditedCheck): Discrepancy | null {
  const found = tally.imbalances.find((imbalance) => repeatsIn(imbalance, tally, check) > 0);
  if (found === undefined) return null;
  const { ahead, behind, mayRunAhead } = found;
  const description = message('resilience.weak.repeated-write.uneven', {
    request: tally.name,
    places: keysOf(ahead),
    others: keysOf(behind),
    count: repeatsIn(found, tally, check),
  });
  return { description, writes: [], lacking: mayRunAhead ? [] : behind, wrong: ahead };
}

/** Null unless a write whose response was cut seems to have been accepted again, or the check has to wait for that. */
function sentTwice(facts: CheckFacts): Result | null {
  const { usage, edge, after } = facts;
  if (commitsOf(usage.calls).size === 0) return null;
  const accepted = acceptedWrites(facts);
  const cut = new Set(accepted.flatMap(({ write, isCut }) => (isCut ? write : [])));
  const unmet = message('resilience.said.no-write-cut');
  if (cut.size === 0) return after === null ? inconclusive(unmet, { awaits: 'fault' }) : null;
  if (after === null || after.endMs - after.startMs < REPORTED_WITHIN_MS) return awaitsRecovery();
  const names = new Set([...cut].map(nameOf));
  const writes = accepted
    .flatMap(({ write }) => (write.to === edge.to || names.has(nameOf(write)) ? write : []))
    .toSorted((a, b) => a.startMs - b.startMs);
  return repeatedForRequest(facts, writes, cut) ?? repeatedByJob(facts, writes, cut);
}

/** The writes that took effect since the fault began. `isCut` is set if the caller never learned that. */
function acceptedWrites(facts: CheckFacts): { write: Call; isCut: boolean }[] {
  const { usage, timeline, edge, during, nowMs } = facts;
  const usual = commitsOf(usage.calls);
  // In a transaction, a write takes effect with its COMMIT. One whose connection breaks earlier is rolled back.
  const inTransaction = new Set([...usual].flatMap(([write, commit]) => (commit === null ? [] : nameOf(write))));
  return [edge, ...alternativesOf(facts)].flatMap((one) =>
    [...commitsOf(servedCalls(timeline, one, { ...during, endMs: nowMs }))].flatMap(([write, commit]) => {
      const decisive = inTransaction.has(nameOf(write)) ? commit : write;
      return decisive?.outcome === 'answered' && write.outcome === 'answered'
        ? { write, isCut: decisive.isCut === true }
        : [];
    }),
  );
}

/**
 * The other callees to which a retry may go, such as a load balancer's second upstream. Normally a request writes to
 * either, not to both.
 */
const alternativesOf = ({ timeline, normal, edge, usage }: CheckFacts): ServiceEdge[] =>
  timeline.edges.filter(
    (other) =>
      other.from === edge.from &&
      other.to !== edge.to &&
      usage.parents.size > 0 &&
      [...usage.parents].every(
        ([name, { writeRatio }]) =>
          writeRatio + (normal.usage(other)?.parents.get(name)?.writeRatio ?? 0) <= MAX_RATIO_SUM,
      ),
  );

/**
 * A store that accepts a plain write twice has it twice. A service, or the worker of a queue, may recognise the second copy
 * by a key in its body, unless other writes have the very same content, apart from their marks.
 */
function twice({ edge, usage, normal }: CheckFacts, calls: Call[]): Result {
  const last = calls.at(-1) as Call;
  const values = { ...edgeOf(edge), name: nameOf(last) };
  const isStore = isDatabase(last.protocol) || last.protocol === 'redis' || last.protocol === 'memcached';
  const hashes = usage.calls.flatMap(({ hash, command }) => (command === last.command ? (hash ?? []) : []));
  const isJob =
    /^(?:[LR]PUSH|XADD)$/.test(nameOf(last)) && normal.usages.some((one) => one.to === edge.to && takesJobs(one));
  const isPlain = (isStore && !isJob) || hashes.some((hash) => hash === last.hash);
  const hasNoKey = hashes.some((hash) => withoutMarks(hash) === withoutMarks(last.hash));
  return isPlain || hasNoKey
    ? violated(message(`resilience.weak.repeated-write${isPlain ? '' : '.unkeyed'}`, values), 'connection', calls, {
        topic: 'repeated-write',
      })
    : inconclusive(message('resilience.said.sent-twice', values), { isContrary: true, isFinal: true });
}

const withoutMarks = (hash: string | undefined): string | undefined => hash?.split('.').at(-1);

function repeatedForRequest(facts: CheckFacts, writes: readonly Call[], cut: ReadonlySet<Call>): Result | null {
  const { usage, timeline, edge, during, nowMs } = facts;
  const requests = [...facts.inbound, ...timeline.inbound(edge.from, { startMs: during.endMs, endMs: nowMs })];
  let suspicion: Result | null = null;
  for (const [name, sameName] of Map.groupBy(writes, nameOf)) {
    const usual = usualCounts(usage, name);
    const allowedFor = (request: Call): number => usual.get(nameOf(request)) ?? 0;
    const writers = requests.filter((request) => allowedFor(request) > 0);
    const links = facts.link(sameName, writers);
    // Whichever request made which write, there are more writes than all of them account for.
    const surplus = links.size - writers.reduce((sum, request) => sum + allowedFor(request), 0);
    if (surplus > 0) suspicion = surplus >= MIN_SURPLUS ? twice(facts, sameName.slice(0, 2)) : mayRepeat(name);
    for (const [request, calls] of Map.groupBy(sameName, (write) => links.get(write)?.parent)) {
      if (request === undefined || calls.length <= Math.max(1, allowedFor(request))) continue;
      const [first, ...later] = fromFirstCut(calls, cut);
      const retry = later.find(({ startMs }) => startMs >= (first?.endMs ?? Infinity));
      if (first === undefined || retry === undefined) continue;
      const isCertain = surplus > 0 || calls.every((call) => !links.get(call)?.isDoubtful);
      if (isCertain) return twice(facts, [request, first, retry]);
      suspicion ??= mayRepeat(name);
    }
  }
  return suspicion;
}

/** How often each kind of request normally makes this call: the 90th percentile, because a few links are wrong. */
function usualCounts({ parents }: Usage, name: string): Map<string, number> {
  return new Map(
    [...parents].map(([request, { samples }]) => {
      const counts = samples.map((calls) => calls.filter((call) => nameOf(call) === name).length);
      return [request, counts.toSorted((a, b) => a - b)[Math.floor(0.9 * counts.length)] ?? 0];
    }),
  );
}

function fromFirstCut(calls: readonly Call[], cut: ReadonlySet<Call>): Call[] {
  const index = calls.findIndex((call) => cut.has(call));
  return index === -1 ? [] : calls.slice(index);
}

const mayRepeat = (name: string): Result =>
  inconclusive(message('resilience.said.may-repeat', { name }), { isContrary: true });

/** A job has no request to count by. Its repeated write shows if the content is equal, and normally never is. */
function repeatedByJob(facts: CheckFacts, writes: readonly Call[], cut: ReadonlySet<Call>): Result | null {
  const own = writes.filter((write) => facts.roleOf(write) === 'background');
  for (const calls of Map.groupBy(own, (write) => `${nameOf(write)} ${write.hash}`).values()) {
    const [first, again] = fromFirstCut(calls, cut);
    if (first === undefined || again === undefined) continue;
    const usual = facts.usage.calls.filter((call) => nameOf(call) === nameOf(first));
    if (usual.length > 1 && new Set(usual.map(({ hash }) => hash)).size === usual.length)
      return twice(facts, [first, again]);
    const shortestMs = Math.min(
      RETRY_MS,
      ...usual.slice(1).map((call, at) => call.startMs - (usual[at]?.startMs ?? 0)),
    );
    if (again.startMs - first.startMs < shortestMs / 2) return mayRepeat(nameOf(first));
  }
  return null;
}

export const repeatedWrite: Claim = {
  kind: 'repeated-write',
  faults: FAULT_NAMES,
  evaluate: noWriteIsRepeated,
  audit: (tally, check) =>
    storedTwice(tally, check) ?? countedTwice(tally, check) ?? driftAs('repeated-write', tally, check),
  texts: {
    'resilience.title.repeated-write': ['Repeated write', 'Écriture répétée', 'Escritura repetida'],
    'resilience.kind.repeated-write': ['writes twice', 'écrit deux fois', 'escribe dos veces'],
    'resilience.weak.repeated-write.audit': [
      '{count} of {total} {request} {count, plural, one {was} other {were}} stored more than once in {places}',
      '{count} {request} sur {total} ont été stockés plusieurs fois dans {places}',
      '{count} de {total} {request} se guardaron más de una vez en {places}',
    ],
    'resilience.weak.repeated-write.total': [
      '{places} counted {count} more {request} than had been sent',
      '{places} a compté {count} {request} de plus que le nombre envoyé',
      '{places} contó {count} {request} más de los enviados',
    ],
    'resilience.weak.repeated-write.uneven': [
      'After a retry, {places} counts {count} more {request} than {others}',
      'Après une nouvelle tentative, {places} compte {count} {request} de plus que {others}',
      'Tras un reintento, {places} cuenta {count} {request} más que {others}',
    ],
    'resilience.weak.repeated-write': [
      'When the response is lost, {from} sends {name} twice, and {to} accepts it twice. Audit the request to see whether it is stored twice',
      'Quand la réponse se perd, {from} envoie {name} deux fois, et {to} l’accepte deux fois. Auditez la requête pour voir si elle est stockée deux fois',
      'Cuando se pierde la respuesta, {from} envía {name} dos veces, y {to} lo acepta dos veces. Audite la petición para ver si se guarda dos veces',
    ],
    'resilience.weak.repeated-write.unkeyed': [
      'When the response is lost, {from} sends {name} twice without an idempotency key, and {to} accepts it twice. A --read of {to} would show whether it is stored twice',
      'Quand la réponse se perd, {from} envoie {name} deux fois sans clé d’idempotence, et {to} l’accepte deux fois. Un --read de {to} montrerait s’il est stocké deux fois',
      'Cuando se pierde la respuesta, {from} envía {name} dos veces sin clave de idempotencia, y {to} lo acepta dos veces. Un --read de {to} mostraría si se guarda dos veces',
    ],
    'resilience.remedy.repeated-write': [
      'Give the write an idempotency key before its first attempt, and let a unique constraint reject the second copy. A message or a job may always arrive twice, so keep resending those, and make the consumer idempotent.',
      'Donnez à l’écriture une clé d’idempotence avant sa première tentative, et laissez une contrainte d’unicité rejeter la seconde copie. Un message ou une tâche peut toujours arriver deux fois : continuez à les renvoyer, et rendez le consommateur idempotent.',
      'Dé a la escritura una clave de idempotencia antes del primer intento, y deje que una restricción de unicidad rechace la segunda copia. Un mensaje o una tarea siempre puede llegar dos veces: siga reenviándolos, y haga idempotente al consumidor.',
    ],
    'resilience.said.may-repeat': [
      '{name} may have been repeated',
      '{name} a peut-être été répété',
      'puede que {name} se haya repetido',
    ],
    'resilience.said.sent-twice': [
      '{name} was sent twice, and only {to} knows whether it took effect twice. To decide, the audit needs a --read that shows the request’s mark in its result',
      '{name} a été envoyé deux fois, et seul {to} sait s’il a agi deux fois. Pour trancher, l’audit a besoin d’un --read qui montre la marque de la requête dans son résultat',
      '{name} se envió dos veces, y solo {to} sabe si tuvo efecto dos veces. Para decidir, la auditoría necesita un --read que muestre la marca de la petición en su resultado',
    ],
    'resilience.said.no-write-cut': [
      'no write met the fault',
      'aucune écriture n’a subi la panne',
      'ninguna escritura sufrió el fallo',
    ],
  },
};
