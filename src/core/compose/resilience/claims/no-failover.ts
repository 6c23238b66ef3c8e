/** Claim: while one replica is frozen, its caller soon serves all requests from the others. */
import { edgeOf } from '../edge.ts';
import { elapsedMs, isInFlightAt, maxOf, REPORTED_WITHIN_MS } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { lateAfterMs } from '../facts/operations.ts';
import { keyOfCall } from '../facts/usage.ts';
import { message, timed } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { holds, inconclusive, violated, type Claim, type Result } from './claim.ts';
import { heldCalls } from './exposure.ts';

/**
 * A replica has 20 s to leave the rotation, and the requests after that are judged. Much later its listen queue is full,
 * and even a check that only connects would fail.
 */
export const FAILOVER_MS = 27_000;
/** The latest requests are judged: those of this period, and at least this many for each replica. */
const [WINDOW_MS, REQUESTS_PER_REPLICA] = [5_000, 8];
/** A passive health check lets a request through now and then. That is far less than this part of a replica's share. */
const SHARE_TOLERATED = 0.25;

function usesOtherReplicas(facts: CheckFacts): Result {
  const { edge, during, normal, timeline, faultMs } = facts;
  const replicas = timeline.services.get(edge.to)?.replicas ?? 2;
  const limitOf = (request: Call): number => lateAfterMs(normal.kind(keyOfCall(request))?.longestMs ?? 0);
  const settledMs = during.endMs - REPORTED_WITHIN_MS - maxOf(facts.requests.map(limitOf));
  const settled = facts.requests
    .filter(({ startMs }) => startMs >= during.startMs && startMs <= settledMs)
    .toSorted((a, b) => a.startMs - b.startMs);
  const countMin = REQUESTS_PER_REPLICA * replicas;
  const latest = settled.filter(
    ({ startMs }, at) => startMs >= settledMs - WINDOW_MS || at >= settled.length - countMin,
  );
  const isLate = (request: Call): boolean => elapsedMs(request, during.endMs) > limitOf(request);
  const late = latest.filter(isLate);
  const failed = normal.excessFailures(
    latest.filter((request) => !isLate(request) && !isInFlightAt(request, during.endMs)),
  );
  const harmed = [...late, ...failed];
  const isTolerable = harmed.length < Math.max(2, (SHARE_TOLERATED * latest.length) / replicas);
  const counts = { count: harmed.length, total: latest.length };
  if (isTolerable && latest.length >= countMin && settledMs - during.startMs >= WINDOW_MS)
    return holds(latest, () => message('resilience.said.fails-over', counts));
  if (faultMs < FAILOVER_MS) return inconclusive(message('resilience.said.few'), { awaits: 'fault' });
  // On a busy machine requests are late by themselves, so the frozen replica must still be getting calls.
  const held = heldCalls(facts).filter((call) => isInFlightAt(call, latest[0]?.startMs ?? 0));
  if (isTolerable || held.length === 0) return inconclusive(message('resilience.said.few'));
  const description = timed('resilience.weak.no-failover', faultMs, { ...edgeOf(edge), ...counts });
  return violated(description, 'operations', [...harmed.slice(0, 1), ...held.slice(-1)]);
}

export const noFailover: Claim = {
  kind: 'no-failover',
  faults: ['frozen'],
  evaluate: usesOtherReplicas,
  texts: {
    'resilience.title.no-failover': [
      'Frozen replica stays in rotation',
      'Réplique figée toujours en rotation',
      'Réplica congelada sigue en rotación',
    ],
    'resilience.kind.no-failover': ['stays in rotation', 'reste en rotation', 'sigue en rotación'],
    'resilience.weak.no-failover': [
      '{time} after a replica of {to} froze, {from} still uses it: {count} of {total} requests fail or wait for over a second',
      '{time} après le gel d’une réplique de {to}, {from} l’utilise encore : {count} requêtes sur {total} échouent ou attendent plus d’une seconde',
      '{time} después de congelarse una réplica de {to}, {from} aún la usa: {count} de {total} peticiones fallan o esperan más de un segundo',
    ],
    'resilience.remedy.no-failover': [
      'Check each replica with a real request that has a timeout, and take it out of rotation when that fails. A frozen server still accepts connections.',
      'Vérifiez chaque réplique par une vraie requête avec un timeout, et retirez-la de la rotation en cas d’échec. Un serveur figé accepte encore les connexions.',
      'Compruebe cada réplica con una petición real con timeout, y sáquela de la rotación si falla. Un servidor congelado aún acepta conexiones.',
    ],
    'resilience.said.fails-over': [
      'uses the other replicas{count, plural, =0 {} other {; # of {total} requests still failed or waited}}',
      'utilise les autres répliques{count, plural, =0 {} other { ; # sur {total} ont encore échoué ou attendu}}',
      'usa las demás réplicas{count, plural, =0 {} other {; # de {total} aún fallaron o esperaron}}',
    ],
    'resilience.said.replica-unused': [
      'no call reached the frozen replica',
      'aucun appel n’a atteint la réplique figée',
      'ninguna llamada llegó a la réplica congelada',
    ],
  },
};
