/** Claim: a service's health check fails when most of its requests do. */
import { exceeds, TOLERANCES } from '../../../shared/statistics.ts';
import { edgeOf } from '../edge.ts';
import { elapsedMs, isInFlightAt, maxOf } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { message } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { holds, inconclusive, notApplicable, violated, type Claim, type Result } from './claim.ts';

const MIN_REQUESTS = 3;
/** Only the end of the fault counts. Earlier requests may still have been served from a cache. */
const FINAL_MS = 4_000;

function healthCheckFailsToo(facts: CheckFacts): Result {
  const { edge, timeline, trial, company } = facts;
  if (facts.inbound.length < MIN_REQUESTS) return notApplicable('the caller gets too few requests');
  const unserved = timeline.services.get(edge.from)?.hasHealthCheck ? unservedRequests(facts) : [];
  if (unserved.length === 0) return holds(facts.inbound);
  // Another fault could make the requests fail, or the health check.
  if (company.has(edge.from)) return inconclusive(message('resilience.said.concurrent'));
  const unchecked = message('resilience.said.health-unchecked');
  if (!trial.health) return inconclusive(unchecked, trial.health === undefined ? { awaits: 'health' } : {});
  if (trial.health[edge.from] !== true) return holds(unserved);
  return violated(message('resilience.weak.health-check-lies', edgeOf(edge)), 'caller', unserved.slice(0, 2));
}

/** The caller's last requests under the fault, if most of them fail or hang. */
export function unservedRequests({ inbound, during, normal }: CheckFacts): Call[] {
  const begun = inbound.filter(({ startMs }) => startMs >= during.startMs);
  const last = begun.filter(({ startMs }) => startMs >= during.endMs - FINAL_MS);
  const sample = last.length < MIN_REQUESTS ? begun.slice(-MIN_REQUESTS) : last;
  const isOpen = (request: Call): boolean => isInFlightAt(request, during.endMs);
  const longestMs = (some: Call[]): number => maxOf(some.map((request) => elapsedMs(request, during.endMs)));
  // A caller that falls back after a timeout always has requests in flight. It hangs only if one of them has waited
  // clearly longer than any request that succeeded.
  const served = begun.filter((request) => !isOpen(request) && !normal.fails(request));
  const isHanging = exceeds(longestMs(begun.filter(isOpen)), longestMs(served), TOLERANCES.noticeable);
  const unserved = sample.filter((request) => (isOpen(request) ? isHanging : normal.fails(request)));
  return sample.length >= MIN_REQUESTS && unserved.length * 2 > sample.length ? unserved : [];
}

export const healthCheckLies: Claim = {
  kind: 'health-check-lies',
  faults: ['hung', 'refused'],
  evaluate: healthCheckFailsToo,
  texts: {
    'resilience.title.health-check-lies': ['Misleading health check', 'Health check trompeur', 'Health check engañoso'],
    'resilience.kind.health-check-lies': ['health check passes', 'le health check réussit', 'el health check pasa'],
    'resilience.weak.health-check-lies': [
      '{from} reports healthy while its requests fail without {to}',
      '{from} se dit en bonne santé alors que ses requêtes échouent sans {to}',
      '{from} se declara sano mientras sus peticiones fallan sin {to}',
    ],
    'resilience.remedy.health-check-lies': [
      'Report these dependencies in a separate readiness check, and alert on it. Keep them out of a check that restarts or unroutes the service (a liveness probe, Swarm, Traefik): all replicas would go down together.',
      'Signalez ces dépendances dans un contrôle de readiness distinct, avec une alerte. Excluez-les d’un contrôle qui redémarre le service ou le retire du routage (sonde liveness, Swarm, Traefik) : toutes les répliques tomberaient ensemble.',
      'Informe de estas dependencias en una comprobación de readiness aparte, con una alerta. Exclúyalas de una que reinicie el servicio o lo saque del enrutamiento (sonda liveness, Swarm, Traefik): todas las réplicas caerían a la vez.',
    ],
  },
};
