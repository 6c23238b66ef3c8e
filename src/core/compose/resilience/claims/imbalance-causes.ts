/** Numbers show that destinations disagree, but not why. The check's traffic decides which claim that violates. Pure. */
import type { AuditedCheck } from '../audit/audited-check.ts';
import type { Drift, Imbalance } from '../audit/imbalances.ts';
import type { Tally } from '../audit/tally.ts';
import { overlapping } from '../audit/total.ts';
import { message } from '../message.ts';
import { lostUpdateRemedy } from '../races/explain.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import type { Discrepancy } from './claim.ts';

/** How much of the difference retries explain. Marks show their own repeats. */
export function repeatsIn({ ahead: [place], count }: Imbalance, tally: Tally, check: AuditedCheck): number {
  return place?.counter && check.hasSurvivor ? Math.min(count, check.survivedCuts(place, tally)) : 0;
}

function kindOf({ destination }: Drift, tally: Tally, check: AuditedCheck): WeaknessKind {
  const isHarmless = check.fault === 'slow' && !check.hasFailedCalls;
  if (isHarmless || (destination.isContended && overlapping(tally.writes) > 0)) return 'race';
  return check.survivedCuts(destination, tally) > 0 ? 'repeated-write' : 'partial-write';
}

/** A balance that has changed, if that is a weak spot of this kind. */
export function driftAs(kind: WeaknessKind, tally: Tally, check: AuditedCheck): Discrepancy | null {
  const drift = tally.drifts.find((one) => kindOf(one, tally, check) === kind);
  if (drift === undefined) return null;
  const { destination, amount } = drift;
  return {
    description: message('resilience.weak.balance', {
      request: tally.name,
      places: destination.key,
      amount: `${amount > 0 ? '+' : ''}${amount}`,
    }),
    ...(kind === 'race' && { remedy: lostUpdateRemedy(destination) }),
    writes: [],
    lacking: [destination],
    wrong: [],
  };
}
