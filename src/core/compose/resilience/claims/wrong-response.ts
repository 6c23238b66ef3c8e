/** Claim: a successful read has its own body. Pages vary, so only reads are judged whose body is constant without a fault. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { edgeOf } from '../edge.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { ownsOf } from '../facts/write-path.ts';
import { message } from '../message.ts';
import type { Call } from '../recording/events.ts';
import type { Read } from '../recording/responses.ts';
import { holds, NETWORK_FAULTS, notApplicable, violated, type Claim, type Result } from './claim.ts';

/** This many reads before a fault show the state in which it found the project. */
const CONTROL_READS = 3;

function readsAreRight(facts: CheckFacts): Result {
  const { normal, timeline, trial, nowMs, usages, edge } = facts;
  const isSwapped = (read: Read): boolean => normal.reads.swappedWith(read) !== undefined;
  const isIntact = (own: number): boolean =>
    !timeline.responses.readsOf(own, 0, trial.atMs).slice(-CONTROL_READS).some(isSwapped);
  const requests = new Set(usages.flatMap(({ origins }) => origins.flatMap((origin) => ownsOf(normal, origin))));
  const constant = [...requests].filter((own) => normal.reads.bodies.has(own) && isIntact(own));
  const compared = new Set(normal.reads.bodies.values()).size > 1 ? constant : [];
  const reads = compared.flatMap((own) => timeline.responses.readsOf(own, trial.atMs, nowMs));
  const wrong = reads.filter(isSwapped);
  const [first] = wrong;
  if (first !== undefined) {
    const values = { ...edgeOf(edge), name: normal.nameOf(first.own), status: first.status, count: wrong.length };
    return violated(message('resilience.weak.wrong-response', values), 'operations', callsOf(facts, wrong.slice(0, 2)));
  }
  const witnesses = callsOf(facts, reads);
  return witnesses.length > 0 ? holds(witnesses) : notApplicable('no read has a body that can be predicted');
}

function callsOf({ timeline, trial, nowMs }: CheckFacts, reads: readonly Read[]): Call[] {
  const traces = new Set(reads.map(({ trace }) => trace));
  return timeline
    .outbound(OUTSIDE, { startMs: trial.atMs, endMs: nowMs })
    .filter(({ own, trace }) => own !== undefined && traces.has(trace));
}

export const wrongResponse: Claim = {
  kind: 'wrong-response',
  faults: [...NETWORK_FAULTS, 'restarted'],
  neverWaits: [...NETWORK_FAULTS, 'restarted'],
  evaluate: readsAreRight,
  texts: {
    'resilience.title.wrong-response': ['Wrong response', 'Réponse erronée', 'Respuesta errónea'],
    'resilience.kind.wrong-response': ['wrong response', 'réponse erronée', 'respuesta errónea'],
    'resilience.weak.wrong-response': [
      '{name} gets the body of another request, with status {status} ({count} ×)',
      '{name} reçoit le corps d’une autre requête, avec le statut {status} ({count} ×)',
      '{name} recibe el cuerpo de otra petición, con el estado {status} ({count} ×)',
    ],
    'resilience.remedy.wrong-response': [
      'Close a connection whose call timed out or was cancelled, or the next request reads its reply. If a library pools the connections, try its latest release. Keep a fallback value for each request, not one for all.',
      'Fermez une connexion dont l’appel a expiré ou a été annulé, sinon la requête suivante lit sa réponse. Si une bibliothèque gère le pool, essayez sa dernière version. Gardez une valeur de repli par requête, pas une pour toutes.',
      'Cierre la conexión cuya llamada expiró o se canceló, o la siguiente petición leerá su respuesta. Si una biblioteca gestiona el pool, pruebe su última versión. Guarde un valor de reserva por petición, no uno para todas.',
    ],
  },
};
