/** Claim: a write whose response is lost is not sent again, unless repeating it is harmless. */
import { edgeOf, type ServiceEdge } from '../edge.ts';
import { isOpaque, nameOf, REPORTED_WITHIN_MS } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { commitsOf, servedCalls } from '../facts/writes.ts';
import { message } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { holds, inconclusive, notApplicable, violated, type Claim, type Result } from './claim.ts';

/** This many writes more than the requests account for cannot be an effect of the fault's start and end. */
const MIN_SURPLUS = 3;
/** One, with a margin for wrong links. */
const MAX_RATIO_SUM = 1.2;
/** A job's retry is expected within this time. */
const RETRY_MS = 3_000;

export const repeatedWrite: Claim = {
  kind: 'repeated-write',
  faults: ['cut'],
  evaluate(facts) {
    const { usage, timeline, edge, during, after, nowMs } = facts;
    const usual = commitsOf(usage.calls);
    if (usual.size === 0) {
      const mayWrite =
        isOpaque(usage.protocol) && [...usage.parents.keys()].some((name) => /^(?:POST|PATCH) /.test(name));
      return mayWrite
        ? inconclusive(message('resilience.said.writes-hidden'))
        : notApplicable('no write was seen in normal operation');
    }
    // In a transaction, a write takes effect with its COMMIT. One whose connection breaks earlier is rolled back.
    const inTransaction = new Set([...usual].flatMap(([write, commit]) => (commit === null ? [] : nameOf(write))));
    const accepted = [edge, ...alternativesOf(facts)].flatMap((one) =>
      [...commitsOf(servedCalls(timeline, one, { ...during, endMs: nowMs }))].flatMap(([write, commit]) => {
        const decisive = inTransaction.has(nameOf(write)) ? commit : write;
        return decisive?.outcome === 'answered' && write.outcome === 'answered'
          ? { write, isCut: decisive.isCut === true }
          : [];
      }),
    );
    const cut = new Set(accepted.flatMap(({ write, isCut }) => (isCut ? write : [])));
    const count = cut.size;
    if (count === 0) return inconclusive(message('resilience.said.no-write-cut'), { awaits: 'fault' });
    const once = message('resilience.said.written-once', { count });
    if (after === null || after.endMs - after.startMs < REPORTED_WITHIN_MS)
      return inconclusive(once, { awaits: 'recovery' });
    const names = new Set([...cut].map(nameOf));
    const writes = accepted
      .flatMap(({ write }) => (write.to === edge.to || names.has(nameOf(write)) ? write : []))
      .toSorted((a, b) => a.startMs - b.startMs);
    return repeatedForRequest(facts, writes, cut) ?? repeatedByJob(facts, writes, cut) ?? holds([...cut], () => once);
  },
  texts: {
    'resilience.title.repeated-write': ['Repeated write', 'Écriture répétée', 'Escritura repetida'],
    'resilience.kind.repeated-write': ['writes twice', 'écrit deux fois', 'escribe dos veces'],
    'resilience.weak.repeated-write': [
      'When the response is lost, {from} sends {name} twice, and {to} accepts it twice',
      'Quand la réponse se perd, {from} envoie {name} deux fois, et {to} l’accepte deux fois',
      'Cuando se pierde la respuesta, {from} envía {name} dos veces, y {to} lo acepta dos veces',
    ],
    'resilience.remedy.repeated-write': [
      'Do not retry a write that may have arrived, or give it an idempotency key.',
      'Ne répétez pas une écriture qui a pu arriver, ou donnez-lui une clé d’idempotence.',
      'No reintente una escritura que puede haber llegado, o dele una clave de idempotencia.',
    ],
    'resilience.said.written-once': [
      '0 of {count} writes repeated',
      '0 écriture répétée sur {count}',
      '0 de {count} escrituras repetidas',
    ],
    'resilience.said.no-write-cut': [
      'no write met the fault',
      'aucune écriture n’a subi la panne',
      'ninguna escritura sufrió el fallo',
    ],
    'resilience.said.writes-hidden': [
      'writes cannot be seen in this protocol',
      'les écritures ne sont pas visibles dans ce protocole',
      'las escrituras no se ven en este protocolo',
    ],
    'resilience.said.may-repeat': [
      '{name} may have been repeated',
      '{name} a peut-être été répété',
      'puede que {name} se haya repetido',
    ],
  },
};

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

const twice = ({ edge }: CheckFacts, calls: Call[]): Result =>
  violated(
    message('resilience.weak.repeated-write', { ...edgeOf(edge), name: nameOf(calls.at(-1) as Call) }),
    'connection',
    calls,
    {
      topic: 'repeated-write',
    },
  );

function repeatedForRequest(facts: CheckFacts, writes: readonly Call[], cut: ReadonlySet<Call>): Result | null {
  const { usage, timeline, edge, during, nowMs } = facts;
  const requests = [...facts.inbound, ...timeline.inbound(edge.from, { startMs: during.endMs, endMs: nowMs })];
  // The 90th percentile, because a few of the links in normal operation are wrong.
  const allowed = (request: Call, name: string): number => {
    const counts = (usage.parents.get(nameOf(request))?.samples ?? []).map(
      (calls) => calls.filter((call) => nameOf(call) === name).length,
    );
    return counts.toSorted((a, b) => a - b)[Math.floor(0.9 * counts.length)] ?? 0;
  };
  let doubt: Result | null = null;
  for (const [name, sameName] of Map.groupBy(writes, nameOf)) {
    const limits = new Map(
      [...Map.groupBy(requests, nameOf)].map(([kind, [first]]) => [kind, first ? allowed(first, name) : 0]),
    );
    const writers = requests.filter((request) => (limits.get(nameOf(request)) ?? 0) > 0);
    const links = facts.link(sameName, writers);
    // Whichever request made which write, there are more writes than all of them account for.
    const surplus = links.size - writers.reduce((sum, one) => sum + (limits.get(nameOf(one)) ?? 0), 0);
    const isSurplus = surplus > 0;
    if (isSurplus)
      doubt =
        surplus >= MIN_SURPLUS
          ? twice(facts, sameName.slice(0, 2))
          : inconclusive(message('resilience.said.may-repeat', { name }), { isContrary: true });
    for (const [parent, calls] of Map.groupBy(sameName, (write) => links.get(write)?.parent)) {
      const [first, ...later] = calls.slice(
        Math.max(
          0,
          calls.findIndex((call) => cut.has(call)),
        ),
      );
      const again = later.find(({ startMs }) => startMs >= (first?.endMs ?? Infinity));
      if (
        !parent ||
        !first ||
        !again ||
        !cut.has(first) ||
        calls.length <= Math.max(1, limits.get(nameOf(parent)) ?? 0)
      )
        continue;
      if (isSurplus || calls.every((call) => !links.get(call)?.isDoubtful)) return twice(facts, [parent, first, again]);
      doubt ??= inconclusive(message('resilience.said.may-repeat', { name }), { isContrary: true });
    }
  }
  return doubt;
}

/** A job has no request to count by. Its repeated write shows if the content is equal, and normally never is. */
function repeatedByJob(facts: CheckFacts, writes: readonly Call[], cut: ReadonlySet<Call>): Result | null {
  const own = writes.filter((write) => facts.roleOf(write) === 'background');
  for (const calls of Map.groupBy(own, (write) => `${nameOf(write)} ${write.hash}`).values()) {
    const index = calls.findIndex((call) => cut.has(call));
    const [first, again] = index === -1 ? [] : calls.slice(index);
    if (first === undefined || again === undefined) continue;
    const usual = facts.usage.calls.filter((call) => nameOf(call) === nameOf(first));
    if (usual.length > 1 && new Set(usual.map(({ hash }) => hash)).size === usual.length)
      return twice(facts, [first, again]);
    const shortestMs = Math.min(
      RETRY_MS,
      ...usual.slice(1).map((call, at) => call.startMs - (usual[at]?.startMs ?? 0)),
    );
    if (again.startMs - first.startMs < shortestMs / 2)
      return inconclusive(message('resilience.said.may-repeat', { name: nameOf(first) }), { isContrary: true });
  }
  return null;
}
