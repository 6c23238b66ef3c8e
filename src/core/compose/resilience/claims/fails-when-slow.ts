/** Claim: no more requests fail than normal although each call takes a little longer. */
import { edgeOf } from '../edge.ts';
import { nameOf } from '../facts/calls.ts';
import { DELAY_MS, type CheckFacts } from '../facts/check-facts.ts';
import type { Normal } from '../facts/normal.ts';
import { namesOf, type OperationSample } from '../facts/operations.ts';
import { keyOfCall, operationKey } from '../facts/usage.ts';
import { message, timed } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { holds, inconclusive, notApplicable, violated, type Claim, type Result } from './claim.ts';

/** Failures that are this many times as frequent as normal are suspect, even if chance could explain them. */
const SUSPECT_FACTOR = 2;

function toleratesDelay(facts: CheckFacts): Result {
  const { operations, upstream, calls, normal } = facts;
  const judged = upstream.length > 0 ? upstream : operations;
  const failing = operations.filter(({ result }) => result.state === 'fails' || result.state === 'fails-partly');
  const failed = failing.flatMap((sample) => sample.failed);
  const timedOut = calls.filter(({ outcome }) => outcome === 'gave-up');
  if (failed.length === 0) {
    const suspects = failedByTimeout(facts, timedOut);
    return suspects.length > 1
      ? tooShort(facts, suspects, timedOut, namesOf(suspects.map((request) => ({ name: nameOf(request) }))))
      : asOftenAsNormal(judged, normal, suspects.length > 0);
  }
  // A single failure may be chance, unless a call timed out too. It is a reason to look longer.
  if (failed.length === 1 && timedOut.length === 0) {
    const count = judged.flatMap(({ ended }) => ended).length;
    return inconclusive(message('resilience.said.one-failed', { count }), { awaits: 'fault', isContrary: true });
  }
  return tooShort(facts, failed, timedOut, namesOf(failing.map(({ result }) => result)));
}

/**
 * The requests that failed with a call that timed out. A few such failures vanish among those of normal operation, unless
 * they are counted among the requests with such a call.
 */
function failedByTimeout(facts: CheckFacts, timedOut: readonly Call[]): Call[] {
  const { normal, usage } = facts;
  if (usage.calls.some(({ outcome }) => outcome === 'gave-up')) return [];
  // A request that fails on a timeout ends right after it, which the linker of normal traffic does not expect.
  const byEnd = facts.requests.toSorted((a, b) => (a.endMs ?? 0) - (b.endMs ?? 0));
  const endedAfter = (call: Call): Call | undefined =>
    byEnd.find(({ startMs, endMs }) => startMs <= call.startMs && (endMs ?? -Infinity) >= (call.endMs ?? Infinity));
  const requests = new Set(timedOut.flatMap((call) => endedAfter(call) ?? []));
  return normal.excessFailures(requests).filter((request) => normal.kind(keyOfCall(request))?.failed !== 0);
}

/** For operations none of which fails significantly more often. Some may fail without any fault. */
function asOftenAsNormal(samples: readonly OperationSample[], normal: Normal, hasTimedOut: boolean): Result {
  const ended = samples.flatMap((sample) => sample.ended);
  if (ended.length === 0) return notApplicable('no request has ended');
  const failed = samples.flatMap((sample) => sample.failed).length;
  if (failed === 0) return holds(ended, (count) => message('resilience.said.none-failed', { count }));
  const kinds = samples.map(({ result }) => normal.kind(operationKey(result)));
  const before = {
    failedBefore: kinds.reduce((sum, kind) => sum + (kind?.failed ?? 0), 0),
    countBefore: kinds.reduce((sum, kind) => sum + (kind?.requests.length ?? 0), 0),
  };
  const describe = (count: number) => message('resilience.said.some-failed', { failed, count, ...before });
  const expected = (ended.length * before.failedBefore) / Math.max(1, before.countBefore);
  return hasTimedOut || failed > Math.max(1, SUSPECT_FACTOR * expected)
    ? inconclusive(describe(ended.length), { awaits: 'fault', isContrary: true })
    : holds(ended, describe);
}

function tooShort({ edge }: CheckFacts, failed: readonly Call[], timedOut: readonly Call[], names: string): Result {
  const description = timed('resilience.weak.fails-when-slow', DELAY_MS, { ...edgeOf(edge), names });
  return violated(description, 'operations', [...failed.slice(0, 1), ...timedOut.slice(0, 1)], { topic: 'timeout' });
}

export const failsWhenSlow: Claim = {
  kind: 'fails-when-slow',
  faults: ['slow'],
  evaluate: toleratesDelay,
  texts: {
    'resilience.title.fails-when-slow': ['Timeout too short', 'Timeout trop court', 'Timeout demasiado corto'],
    'resilience.kind.fails-when-slow': ['timeout too short', 'timeout trop court', 'timeout demasiado corto'],
    'resilience.weak.fails-when-slow': [
      '{names} fails when {to} responds {time} later',
      '{names} échoue quand {to} répond {time} plus tard',
      '{names} falla cuando {to} responde {time} más tarde',
    ],
    'resilience.remedy.fails-when-slow': [
      'Raise the timeout, or fall back to a response that does not need this call.',
      'Augmentez le timeout, ou prévoyez une réponse de repli sans cet appel.',
      'Aumente el timeout, o use una respuesta alternativa que no necesite esta llamada.',
    ],
    'resilience.said.none-failed': [
      '0 of {count} requests failed',
      '0 requête sur {count} a échoué',
      'fallaron 0 de {count} peticiones',
    ],
    'resilience.said.some-failed': [
      '{failed} of {count} requests failed, and {failedBefore} of {countBefore} before the fault',
      '{failed} requêtes en échec sur {count}, et {failedBefore} sur {countBefore} avant la panne',
      'fallaron {failed} de {count} peticiones, y {failedBefore} de {countBefore} antes del fallo',
    ],
    'resilience.said.one-failed': [
      '1 of {count} requests failed, and none before the fault',
      '1 requête sur {count} a échoué, et aucune avant la panne',
      'falló 1 de {count} peticiones, y ninguna antes del fallo',
    ],
  },
};
