/** A queue's own entries depend on how far its workers have come, and on how often they have tried. Pure. */
import type { Difference } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';
import type { NormalOutcome, UsualCall } from './normal-outcome.ts';

export const isEntry = (normal: NormalOutcome, difference: Difference): boolean =>
  normal.isInQueue(difference) || (difference.op !== 'update' && normal.jobTables.has(placeOf(difference)));

/** Whether the difference is noise. An entry that is missing because its call is among the `unserved` ones is none. */
export function isBookkeeping(normal: NormalOutcome, unserved: readonly UsualCall[], difference: Difference): boolean {
  const wouldAdd = ({ to, command }: UsualCall): boolean =>
    to === difference.store && (normal.isQueue(to) || command === `INSERT ${difference.table}`);
  return isEntry(normal, difference) && !(difference.type === 'missing' && unserved.some(wouldAdd));
}

export const queuesJob = ({ repeats, jobTables }: NormalOutcome): boolean =>
  repeats.some(({ changes }) => changes.some((row) => jobTables.has(placeOf(row))));
