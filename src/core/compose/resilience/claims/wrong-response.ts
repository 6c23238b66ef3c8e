/**
 * Claim: a successful read has its own body, and shows the last acknowledged write once the fault is over. Pages vary,
 * so only reads are judged that always did so without a fault.
 */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { ARRIVAL_MS } from '../audit/ledger.ts';
import { ownsOf } from '../audit/write-path.ts';
import { edgeOf } from '../edge.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import type { View } from '../facts/normal-reads.ts';
import { message, timed } from '../message.ts';
import type { Call, FaultName } from '../recording/events.ts';
import type { Read, Write } from '../recording/responses.ts';
import { holds, NETWORK_FAULTS, notApplicable, unobservable, violated, type Claim, type Result } from './claim.ts';

/** The faults before whose end the runner can stop the writes, and under which a call can fail. */
const OUTAGES: readonly FaultName[] = ['hung', 'refused', 'cut'];
/** This many reads before a fault show the state in which it found the project. */
const CONTROL_READS = 3;

function readsAreRight(facts: CheckFacts): Result {
  const { normal, timeline, trial, nowMs } = facts;
  const views = viewsOf(facts);
  const isIntact = (own: number): boolean =>
    controlOf(facts, own).every((read) => normal.reads.swappedWith(read) === undefined);
  const constant = requestsOn(facts).filter((own) => normal.reads.bodies.has(own) && isIntact(own));
  const compared = new Set(normal.reads.bodies.values()).size > 1 ? constant : [];
  const readsOf = (own: number): Read[] => timeline.responses.readsOf(own, trial.atMs, nowMs);
  const results = [swapped(facts, compared.flatMap(readsOf)), ...views.map((view) => stale(facts, view))];
  const witnesses = callsOf(facts, [...compared, ...views.map(({ reader }) => reader)].flatMap(readsOf));
  return (
    results.find((result) => result?.is === 'violated') ??
    results.find((result) => result !== null) ??
    (witnesses.length > 0 ? holds(witnesses) : notApplicable('no read has a body that can be predicted'))
  );
}

/** The indexes of the user's requests that use the connection. */
export const requestsOn = ({ normal, usages }: CheckFacts): number[] => [
  ...new Set(usages.flatMap(({ origins }) => origins.flatMap((origin) => ownsOf(normal, origin)))),
];

const controlOf = ({ timeline, trial }: CheckFacts, own: number): Read[] =>
  timeline.responses.readsOf(own, 0, trial.atMs).slice(-CONTROL_READS);

/** The views that the fault can make stale, and that were up to date when it began. */
export function viewsOf(facts: CheckFacts): View[] {
  const { reads } = facts.normal;
  return reads.views.filter(
    (view) =>
      OUTAGES.includes(facts.fault) &&
      (facts.isAudited || requestsOn(facts).includes(view.writer)) &&
      controlOf(facts, view.reader).some((read) => reads.shownBy(read, view) && !reads.missedBy(read, view)),
  );
}

function swapped(facts: CheckFacts, reads: readonly Read[]): Result | null {
  const wrong = reads.filter((read) => facts.normal.reads.swappedWith(read) !== undefined);
  const [first] = wrong;
  if (first === undefined) return null;
  const values = {
    ...edgeOf(facts.edge),
    name: facts.normal.nameOf(first.own),
    status: first.status,
    count: wrong.length,
  };
  return violated(message('resilience.weak.wrong-response', values), 'operations', callsOf(facts, wrong.slice(0, 2)));
}

function stale(facts: CheckFacts, view: View): Result | null {
  const { after, timeline, normal, edge } = facts;
  if (after === null) return null;
  const reads = timeline.responses.readsOf(view.reader, after.startMs, after.endMs);
  const outdated = reads.flatMap((read) => {
    const write = normal.reads.missedBy(read, view);
    return write === undefined ? [] : { read, write };
  });
  const { arrivalMs = ARRIVAL_MS } = timeline.responses;
  const overdue = outdated.find(({ read, write }) => read.startMs - Math.max(after.startMs, write.atMs) >= arrivalMs);
  const { read, write } = overdue ?? outdated.at(-1) ?? {};
  if (read === undefined || write === undefined) return null;
  const values = { ...edgeOf(edge), name: normal.nameOf(read.own), write: normal.nameOf(write.own) };
  const later = reads.flatMap((one) => (one.startMs > read.startMs && !normal.reads.missedBy(one, view) ? one : []));
  if (overdue === undefined && later.some((one) => normal.reads.shownBy(one, view) === write)) return null;
  // A list that grows stops showing new writes for good when its page is full.
  if (overdue === undefined || (later.length === 0 && grows(facts, view, read)))
    return unobservable(message('resilience.unseen.wrong-response', values));
  return violated(
    timed('resilience.weak.wrong-response.stale', read.startMs - after.startMs, values),
    'operations',
    callsOf(facts, [write, read]),
    { remedy: message('resilience.remedy.wrong-response.stale') },
  );
}

/** Whether no other write has ever been the newest among as many marks as this read shows. */
const grows = ({ timeline, normal }: CheckFacts, view: View, read: Read): boolean =>
  timeline.responses
    .readsOf(view.reader, 0, read.startMs)
    .every((one) => one.marks !== read.marks || normal.reads.shownBy(one, view) === normal.reads.shownBy(read, view));

function callsOf({ timeline, trial, nowMs }: CheckFacts, responses: readonly (Read | Write)[]): Call[] {
  const traces = new Set(responses.map(({ trace }) => trace));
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
    'resilience.weak.wrong-response.stale': [
      '{write} is acknowledged, but {name} still shows an older write {time} after the fault',
      '{write} est acquitté, mais {name} montre encore une écriture antérieure {time} après la panne',
      '{write} se confirma, pero {name} aún muestra una escritura anterior {time} después del fallo',
    ],
    'resilience.unseen.wrong-response': [
      'not seen: whether {name} catches up with the last {write}',
      'non observé : si {name} rattrape le dernier {write}',
      'no observado: si {name} llega a mostrar el último {write}',
    ],
    'resilience.remedy.wrong-response': [
      'Close a connection whose call timed out or was cancelled, or the next request reads its reply. If a library pools the connections, try its latest release. Keep a fallback value for each request, not one for all.',
      'Fermez une connexion dont l’appel a expiré ou a été annulé, sinon la requête suivante lit sa réponse. Si une bibliothèque gère le pool, essayez sa dernière version. Gardez une valeur de repli par requête, pas une pour toutes.',
      'Cierre la conexión cuya llamada expiró o se canceló, o la siguiente petición leerá su respuesta. Si una biblioteca gestiona el pool, pruebe su última versión. Guarde un valor de reserva por petición, no uno para todas.',
    ],
    'resilience.remedy.wrong-response.stale': [
      'Do not ignore a failed update or cache invalidation: fail the write, or retry the call until it succeeds.',
      'N’ignorez pas l’échec d’une mise à jour ou d’une invalidation du cache : faites échouer l’écriture, ou réessayez jusqu’au succès.',
      'No ignore el fallo de una actualización o de una invalidación de la caché: haga fallar la escritura, o reintente hasta que funcione.',
    ],
  },
};
