/** Earlier releases also counted writes under traffic. In their reports, a defect that experiments show is listed only once. Pure. */
import { isService } from '../edge.ts';
import { familyOf, type WriteRow, type WriteWeakness } from '../experiments/model/write-row.ts';
import type { ReportedWeakness } from './report.ts';

/** The audit names a request by its method and path alone. */
const segmentsOf = (request: string): string[] =>
  request
    .replace(/ [^/]*/, ' ')
    .replace(/(?:\?| [#(]).*/, '')
    .split('/');

/** A row also masks the names that the smoke test has chosen, which the audit shows. */
function rowsOf(writes: readonly WriteRow[], request: string): WriteRow[] {
  const shown = segmentsOf(request);
  const fits = (row: WriteRow, masks: boolean): boolean => {
    const parts = segmentsOf(row.request);
    return parts.length === shown.length && parts.every((part, at) => part === shown[at] || (masks && part === '*'));
  };
  const exact = writes.filter((row) => fits(row, false));
  return exact.length > 0 ? exact : writes.filter((row) => fits(row, true));
}

const losesAcknowledged = ({ kind }: Pick<WriteWeakness, 'kind'>): boolean =>
  kind === 'lost-work' || kind === 'false-success';

/** Only an outage may show that a call is given up on, and no experiment restarts a store. A worker loses its job at any call. */
const isSameLoss = (found: WriteWeakness, { edge, fault, circumstances }: ReportedWeakness): boolean =>
  losesAcknowledged(found) &&
  fault !== 'restarted' &&
  found.edge.from === edge.from &&
  (found.edge.to === edge.to || isService(edge) || Boolean(circumstances?.worker));

/** `sightings` are those of one weak spot and one request. */
export const isShownByExperiments = (writes: readonly WriteRow[], sightings: readonly ReportedWeakness[]): boolean =>
  sightings.some((one) =>
    rowsOf(writes, one.proof?.request ?? '')
      .flatMap(({ cells }) => cells.flatMap(({ weaknesses }) => weaknesses))
      .some((found) => (losesAcknowledged(one) ? isSameLoss(found, one) : familyOf(found) === familyOf(one))),
  );
