/** Claim: a request that fails because of the fault gets a 5xx status, so that alerts on server errors see it. */
import { edgeOf } from '../edge.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { namesOf } from '../facts/operations.ts';
import { message } from '../message.ts';
import { holds, NETWORK_FAULTS, notApplicable, violated, type Claim, type Result } from './claim.ts';

/** These tell the client to retry later, or that a dependency has failed. */
const TRUTHFUL = [408, 424, 429];

function failuresAreServerErrors({ edge, upstream }: CheckFacts): Result {
  const ended = upstream.flatMap((sample) => sample.ended);
  if (ended.length === 0) return notApplicable('no request has ended');
  const misleading = upstream.filter(({ result: { status } }) => status && !TRUTHFUL.includes(status.during));
  if (misleading.length === 0)
    return upstream.some(({ result }) => result.state === 'stalls')
      ? notApplicable('requests get no status')
      : holds(ended);
  const names = namesOf(misleading.map(({ result }) => result));
  const examples = misleading.flatMap(({ failed }) => failed.filter(({ status = 500 }) => status < 500).slice(0, 1));
  return violated(message('resilience.weak.misleading-status', { ...edgeOf(edge), names }), 'operations', examples);
}

export const misleadingStatus: Claim = {
  kind: 'misleading-status',
  faults: NETWORK_FAULTS,
  evaluate: failuresAreServerErrors,
  texts: {
    'resilience.title.misleading-status': ['Misleading status', 'Statut trompeur', 'Estado engañoso'],
    'resilience.kind.misleading-status': ['misleading status', 'statut trompeur', 'estado engañoso'],
    'resilience.weak.misleading-status': [
      'When {from} cannot use {to}, the status is below 500: {names}',
      'Quand {from} ne peut pas utiliser {to}, le statut est inférieur à 500 : {names}',
      'Cuando {from} no puede usar {to}, el estado es inferior a 500: {names}',
    ],
    'resilience.remedy.misleading-status': [
      'Alerts on 5xx miss this outage. Respond with 503, or monitor the dependency and this status.',
      'Les alertes sur les 5xx ignorent cette panne. Répondez 503, ou surveillez la dépendance et ce statut.',
      'Las alertas de 5xx no ven este fallo. Responda con 503, o vigile la dependencia y este estado.',
    ],
  },
};
