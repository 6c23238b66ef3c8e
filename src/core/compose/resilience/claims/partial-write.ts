/** Claim: a write that fails is stored everywhere, nowhere, or in a state that says so. Only the audit can decide that. */
import { isPartial } from '../audit/outcome.ts';
import type { Tally } from '../audit/tally.ts';
import { message } from '../message.ts';
import { FAULT_NAMES } from '../recording/events.ts';
import { notApplicable, type Claim, type Discrepancy } from './claim.ts';

function partialMarks({ writes: all, marked, name: request }: Tally): Discrepancy | null {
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
  };
}

/** Tables that hold all acknowledged writes, and yet differ, differ in the failed ones. */
function unevenTotals({ unevenTotals: totals, name: request }: Tally): Discrepancy | null {
  const sorted = totals.toSorted((a, b) => a.stored - b.stored);
  const [least, most] = [sorted[0], sorted.at(-1)];
  if (least === undefined || most === undefined || least.deficit > 0 || most.surplus > 0) return null;
  const [kept, places] = [most.destination.key, least.destination.key];
  const values = { count: most.stored - least.stored, total: most.failed, request, kept, places };
  return {
    description: message('resilience.weak.partial-write', values),
    writes: [],
    lacking: [least.destination],
    wrong: [],
  };
}

export const partialWrite: Claim = {
  kind: 'partial-write',
  faults: FAULT_NAMES,
  neverWaits: FAULT_NAMES,
  evaluate: () => notApplicable('the audit decides'),
  audit: (tally) => partialMarks(tally) ?? unevenTotals(tally),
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
    'resilience.remedy.partial-write': [
      'Make the writes in one transaction. If they go to different stores, commit one together with a record of the other (an outbox), and deliver that later.',
      'Faites les écritures dans une seule transaction. Si elles vont dans des stockages différents, validez l’une avec une trace de l’autre (outbox), et livrez celle-ci plus tard.',
      'Haga las escrituras en una sola transacción. Si van a almacenes distintos, confirme una junto con un registro de la otra (outbox), y entregue esta más tarde.',
    ],
  },
};
