/** Claim: a request that fails because of the fault gets a 5xx status, so that alerts on server errors see it. */
import { edgeOf } from '../edge.ts';
import { hasResponse, nameOf } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { classOf, commonStatus } from '../facts/normal.ts';
import { namesOf } from '../facts/operations.ts';
import { keyOfCall } from '../facts/usage.ts';
import { message } from '../message.ts';
import type { Call } from '../recording/events.ts';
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

/** A service that listens before its routes exist responds with 404, and clients do not retry that. */
function startsWithServerErrors({ timeline, normal, edge, trial, nowMs }: CheckFacts): Result {
  const start = timeline.starts.find(({ service, atMs }) => service === edge.from && atMs >= trial.atMs);
  const requests = timeline.inbound(edge.from, { startMs: start?.atMs ?? nowMs, endMs: nowMs }).filter(hasResponse);
  const kinds = [...Map.groupBy(requests, keyOfCall)].flatMap(([key, group]) => {
    const before = normal.kind(key)?.status ?? null;
    const servedAt = group.findIndex((request) => !normal.fails(request));
    // A status that stays, as after a lost session, is no effect of the start.
    if (before === null || before >= 400 || servedAt < 0) return [];
    const early = group
      .slice(0, servedAt)
      .filter(({ status = 500 }) => status < 500 && classOf(status) !== classOf(before) && !TRUTHFUL.includes(status));
    const status = { before, during: commonStatus(early) ?? before };
    return {
      name: nameOf(group[0] as Call),
      status,
      early,
      isMisleading: normal.failsMore(key, early.length, servedAt + 1),
    };
  });
  if (kinds.length === 0) return notApplicable('no request has succeeded since the start');
  const misleading = kinds.filter(({ isMisleading }) => isMisleading);
  if (misleading.length === 0) return holds(requests);
  return violated(
    message('resilience.weak.misleading-status.start', { from: edge.from, names: namesOf(misleading) }),
    'caller',
    misleading.flatMap(({ early }) => early.slice(0, 1)),
    { remedy: message('resilience.remedy.misleading-status.start') },
  );
}

export const misleadingStatus: Claim = {
  kind: 'misleading-status',
  faults: [...NETWORK_FAULTS, 'start'],
  evaluate: (facts) => (facts.fault === 'start' ? startsWithServerErrors(facts) : failuresAreServerErrors(facts)),
  texts: {
    'resilience.title.misleading-status': ['Misleading status', 'Statut trompeur', 'Estado engañoso'],
    'resilience.kind.misleading-status': ['misleading status', 'statut trompeur', 'estado engañoso'],
    'resilience.weak.misleading-status': [
      'When {from} cannot use {to}, the status is below 500: {names}',
      'Quand {from} ne peut pas utiliser {to}, le statut est inférieur à 500 : {names}',
      'Cuando {from} no puede usar {to}, el estado es inferior a 500: {names}',
    ],
    'resilience.weak.misleading-status.start': [
      'While {from} starts, the status is below 500: {names}',
      'Pendant le démarrage de {from}, le statut est inférieur à 500 : {names}',
      'Mientras {from} arranca, el estado es inferior a 500: {names}',
    ],
    'resilience.remedy.misleading-status.start': [
      'Clients do not retry this status. Respond with 503 until the service is ready, or listen only then.',
      'Les clients ne réessaient pas après ce statut. Répondez 503 tant que le service n’est pas prêt, ou n’écoutez qu’ensuite.',
      'Los clientes no reintentan con este estado. Responda con 503 hasta que el servicio esté listo, o escuche solo entonces.',
    ],
    'resilience.remedy.misleading-status': [
      'Alerts on 5xx miss this outage. Respond with 503, or monitor the dependency and this status.',
      'Les alertes sur les 5xx ignorent cette panne. Répondez 503, ou surveillez la dépendance et ce statut.',
      'Las alertas de 5xx no ven este fallo. Responda con 503, o vigile la dependencia y este estado.',
    ],
  },
};
