/** Groups the weak spots of a report by their cause. Pure. */
import { WEAKNESS_KINDS } from '../claims/claims.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import { sightingsOf, weakSpotKey, type ReportedWeakness, type ResilienceReport } from './report.ts';
import { isShownByExperiments } from './shown-by-experiments.ts';

/** `weaknesses` has each weak spot from the check that shows it best. `sightings` has those first, and then the others. */
type Cause = {
  key: string;
  kind: WeaknessKind;
  isToReview: boolean;
  weaknesses: ReportedWeakness[];
  sightings: ReportedWeakness[];
};

/** A liveness check may ignore the database, an exit may be meant to be restarted, and a cache may be more than one. */
const MAY_BE_INTENDED = new Set<WeaknessKind>(['crashes', 'health-check-lies', 'cache-needed']);

export const countOf = ({ said }: ReportedWeakness): number => Number(said.values?.['count'] ?? 0);
export const needsNoFault = ({ said }: Pick<ReportedWeakness, 'said'>): boolean =>
  said.text.startsWith('resilience.weak.unfaulted.');

/** Two requests side by side show most, then a single call that was cut, then a place in the code. */
function precisionOf({ race, circumstances: { cuts, log = [] } = {} }: ReportedWeakness): number {
  return (
    8 * Number(race !== undefined) +
    4 * Number(cuts !== undefined) +
    2 * Number(log[0]?.source !== undefined) +
    Number(log.length > 0)
  );
}

/** The service that logged the error, or else the caller. One restart hits all callers, so the check cannot tell. */
export const culpritOf = ({ edge, fault, circumstances }: ReportedWeakness): string =>
  (fault === 'restarted' && circumstances?.log?.[0]?.service) || edge.from;

/** Equal for weak spots that one change fixes. */
function causeOf(weakness: ReportedWeakness): string {
  const { kind, edge, said, remedy, proof, race, circumstances } = weakness;
  if (needsNoFault(weakness) || race) return JSON.stringify(said);
  // A worker that loses jobs lacks their redelivery, whatever interrupts them.
  if (proof && circumstances?.worker && kind !== 'repeated-write')
    return [culpritOf(weakness), proof.request].join(' ');
  if (proof) return [edge.from, proof.request, remedy.text].join(' ');
  // A timeout is missing from a client's settings, wherever the wait is logged.
  if (kind === 'no-timeout') return `${kind} ${remedy.text}`;
  const isOwn = MAY_BE_INTENDED.has(kind) || circumstances?.log?.length;
  return JSON.stringify([kind, remedy, isOwn ? [edge.from, circumstances?.log?.[0]?.source] : null]);
}

const writesOf = ({ sightings }: Cause): number =>
  sightings.reduce((sum, one) => sum + (one.proof ? countOf(one) : 0), 0);

/** In a report of an earlier release, each write that was counted wrong has a cause of its own. What only the packets showed belongs to the first. */
function byRequest(sightings: readonly ReportedWeakness[]): ReportedWeakness[][] {
  const first = sightings.find(({ proof }) => proof)?.proof;
  return [...Map.groupBy(sightings, ({ proof = first }) => proof?.request).values()];
}

/** Wrong data first, by the number of writes; then outages that last, and last what may be intended. */
export function causesOf(report: ResilienceReport, only?: readonly ReportedWeakness[]): Cause[] {
  const spots = sightingsOf(report)
    .flatMap(byRequest)
    .flatMap((all) => {
      const [best, ...others] = all.toSorted((a, b) => precisionOf(b) - precisionOf(a) || countOf(b) - countOf(a));
      if (best === undefined || only?.every((one) => weakSpotKey(one) !== weakSpotKey(best))) return [];
      return isShownByExperiments(report.writes ?? [], all) ? [] : { best, others };
    });
  return [...Map.groupBy(spots, ({ best }) => causeOf(best))]
    .flatMap(([key, group]): Cause | [] => {
      const weaknesses = group.map(({ best }) => best);
      const sightings = [...weaknesses, ...group.flatMap(({ others }) => others)];
      const kind = weaknesses[0]?.kind;
      return kind === undefined ? [] : { key, kind, isToReview: MAY_BE_INTENDED.has(kind), weaknesses, sightings };
    })
    .toSorted(
      (a, b) =>
        Number(a.isToReview) - Number(b.isToReview) ||
        WEAKNESS_KINDS.indexOf(a.kind) - WEAKNESS_KINDS.indexOf(b.kind) ||
        writesOf(b) - writesOf(a),
    );
}
