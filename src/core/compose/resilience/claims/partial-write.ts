/** Claim: a write that fails is stored everywhere, nowhere, or in a state that says so. Only the audit can decide that. */
import type { AuditedCheck } from '../audit/audited-check.ts';
import type { Destination } from '../audit/destinations.ts';
import { isPartial, keysOf } from '../audit/outcome.ts';
import type { Tally } from '../audit/tally.ts';
import { message } from '../message.ts';
import { FAULT_NAMES } from '../recording/events.ts';
import { notApplicable, type Claim, type Discrepancy } from './claim.ts';
import { driftAs, repeatsIn } from './imbalance-causes.ts';

function partialMarks({ writes: all, marked, name: request }: Tally, check: AuditedCheck): Discrepancy | null {
  const failed = all.filter(({ isAcknowledged }) => !isAcknowledged);
  const writes = failed.filter(isPartial);
  if (writes.length === 0) return null;
  const names = (some: typeof marked): string => some.map(({ key }) => key).join(', ');
  const lacking = [...new Set(writes.flatMap(({ missing }) => missing))];
  const kept = names(marked.filter((place) => !lacking.includes(place)));
  const values = {
    count: writes.length,
    total: failed.length,
    request,
    ...(kept && { kept }),
    places: names(lacking),
  };
  return {
    description: message(`resilience.weak.partial-write${kept ? '' : '.mixed'}`, values),
    writes,
    lacking,
    wrong: [],
    // Few requests wait for a worker.
    mayBeChance: check.isWorker,
  };
}

const isRowCount = ({ counter }: Destination): boolean => counter?.field === null;

/** Destinations that hold all acknowledged writes, and yet differ, differ in the failed ones. */
function partialTotals(tally: Tally, check: AuditedCheck): Discrepancy | null {
  const total = tally.writes.length - tally.acknowledged.length;
  const [first] = tally.imbalances
    .map((imbalance) => ({ ...imbalance, count: imbalance.count - repeatsIn(imbalance, tally, check) }))
    .filter(({ count, mayRunAhead }) => count > 0 && !mayRunAhead);
  // A counter that several requests share is judged with those that failed.
  if (first === undefined || total === 0) return null;
  const { ahead, behind, count } = first;
  const values = { count, total, request: tally.name, kept: keysOf(ahead), places: keysOf(behind) };
  return {
    description: message(
      `resilience.weak.partial-write${[...ahead, ...behind].every(isRowCount) ? '' : '.total'}`,
      values,
    ),
    writes: [],
    lacking: behind,
    wrong: ahead.filter(({ counter }) => counter !== null),
    mayBeChance: check.isWorker,
  };
}

export const partialWrite: Claim = {
  kind: 'partial-write',
  faults: FAULT_NAMES,
  neverWaits: FAULT_NAMES,
  evaluate: () => notApplicable('the audit decides'),
  audit: (tally, check) =>
    partialMarks(tally, check) ?? partialTotals(tally, check) ?? driftAs('partial-write', tally, check),
  texts: {
    'resilience.title.partial-write': ['Partial write', 'Écriture partielle', 'Escritura parcial'],
    'resilience.kind.partial-write': [
      'stores half a write',
      'stocke une écriture à moitié',
      'guarda una escritura a medias',
    ],
    'resilience.weak.partial-write': [
      '{count} of {total} failed {request} {count, plural, one {is} other {are}} stored in {kept}, but not in {places}',
      '{count} {request} en échec sur {total} sont stockés dans {kept}, mais pas dans {places}',
      '{count} de {total} {request} fallidos están guardados en {kept}, pero no en {places}',
    ],
    'resilience.weak.partial-write.mixed': [
      '{count} of {total} failed {request} {count, plural, one {is} other {are}} stored only in part in {places}',
      '{count} {request} en échec sur {total} ne sont stockés qu’en partie dans {places}',
      '{count} de {total} {request} fallidos están guardados solo en parte en {places}',
    ],
    'resilience.weak.partial-write.total': [
      'After {total} failed {request}, {kept} counts {count} more of them than {places}',
      'Après {total} {request} en échec, {kept} en compte {count} de plus que {places}',
      'Tras {total} {request} fallidos, {kept} cuenta {count} más que {places}',
    ],
    'resilience.weak.balance': [
      'The sum of {places} changed by {amount}, although {request} normally only moves values between its rows',
      'La somme de {places} a varié de {amount}, alors que {request} ne fait normalement que déplacer des valeurs entre ses lignes',
      'La suma de {places} cambió en {amount}, aunque {request} normalmente solo mueve valores entre sus filas',
    ],
    'resilience.remedy.partial-write': [
      'Make the writes in one transaction. If they go to different stores, commit one together with a record of the other (an outbox), and deliver that later.',
      'Faites les écritures dans une seule transaction. Si elles vont dans des stockages différents, validez l’une avec une trace de l’autre (outbox), et livrez celle-ci plus tard.',
      'Haga las escrituras en una sola transacción. Si van a almacenes distintos, confirme una junto con un registro de la otra (outbox), y entregue esta más tarde.',
    ],
  },
};
