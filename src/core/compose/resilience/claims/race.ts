/** Claim: two simultaneous writes leave what they leave in turn. `twice-cell.ts` decides it under `twice`. */
import type { AuditedCheck } from '../audit/audited-check.ts';
import { keysOf } from '../audit/outcome.ts';
import type { Tally } from '../audit/tally.ts';
import { overlapping, type Total } from '../audit/total.ts';
import { message } from '../message.ts';
import { losesUpdates } from '../races/compare.ts';
import type { Series } from '../races/rounds.ts';
import { lostUpdateRemedy } from '../races/explain.ts';
import { raceTexts } from '../races/texts.ts';
import type { Weakness } from './cell.ts';
import { notApplicable, type Claim, type Discrepancy } from './claim.ts';
import { driftAs } from './imbalance-causes.ts';

/**
 * Whether writes that overlapped explain what a number lacks. If calls failed, an update may as well have been dropped, so
 * simultaneous writes must have moved the number too little without any fault.
 */
export function isLostUpdate({ destination, deficit }: Total, { writes }: Tally, check: AuditedCheck): boolean {
  if (deficit === 0 || !destination.counter?.field) return false;
  const isHarmless = check.fault === 'slow' && !check.hasFailedCalls;
  // Jobs also overlap if their requests did not.
  if (isHarmless && check.isWorker) return true;
  return (isHarmless || destination.isContended === true) && deficit <= overlapping(writes);
}

function lostUpdates(tally: Tally, check: AuditedCheck): Discrepancy | null {
  const found = tally.totals.find((total) => isLostUpdate(total, tally, check));
  if (found === undefined) return null;
  const { destination, deficit: count, acknowledged: total } = found;
  return {
    description: message('resilience.weak.race.total', { request: tally.name, places: destination.key, count, total }),
    remedy: lostUpdateRemedy(destination),
    writes: [],
    lacking: [destination],
    wrong: [],
  };
}

/** The same missing writes as a race, if each overlapped another where `twice` has proven a lost update; otherwise null. */
export function asLostUpdates(discrepancy: Discrepancy, tally: Tally, series: readonly Series[]): Discrepancy | null {
  const { writes, lacking } = discrepancy;
  const isExplained =
    writes.length > 0 &&
    writes.every(
      (write) =>
        write.isAcknowledged &&
        tally.writes.some((other) => other !== write && other.startMs < write.atMs && write.startMs < other.atMs),
    ) &&
    lacking.every(({ key }) => losesUpdates(series, tally.request.own, key));
  if (!isExplained || lacking[0] === undefined) return null;
  const description = message('resilience.weak.race.total', {
    request: tally.name,
    places: keysOf(lacking),
    count: writes.length,
    total: tally.acknowledged.length,
  });
  return { description, remedy: lostUpdateRemedy(lacking[0]), writes, lacking, wrong: [] };
}

/** Identifies a race across checks and runs; null for other weak spots. Outside of `twice`, only a lost update shows. */
export function raceKey({ kind, said, race: proof }: Weakness): string | null {
  if (kind !== 'race') return null;
  return proof?.effect === 'duplicate' ? `${proof.request} ${proof.place}` : `${said.values?.['request']} lost-update`;
}

export const race: Claim = {
  kind: 'race',
  faults: ['twice'],
  evaluate: () => notApplicable('the counts decide'),
  audit: (tally, check) => lostUpdates(tally, check) ?? driftAs('race', tally, check),
  texts: raceTexts,
};
