/** HTTP lets any client or proxy repeat a DELETE. Finds one that then moves a counter again. Pure. */
import type { Experiment } from '../../recording/experiment-events.ts';
import { columnOf, differencesOf, isSurplus, type Difference } from '../model/differences.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import { meaningOf } from '../noise/rising-numbers.ts';

/** A number that rises by one may be a version, or count the requests. */
export const isAmount = (by: number | undefined): boolean => by !== undefined && by !== 1;

/** Whether a repeat has moved a number further, and that is not known to be such a count. */
export const movesFurther = ({ setting }: NormalOutcome, difference: Difference): boolean =>
  difference.op === 'update' &&
  isSurplus(difference) &&
  (isAmount(difference.expected?.by) || meaningOf(setting, columnOf(difference, difference.column)) !== 'count');

/** `inTurn` sent it twice. One that only moves numbers, or removes another row each time, may be meant to take one item after another. */
export function deletesAgain(normal: NormalOutcome, inTurn: Experiment): boolean {
  const removes = normal.effect.some(
    ({ op, cells }) =>
      op === 'delete' ||
      (op === 'update' && Object.values(cells).some(({ by, wasSet }) => by === undefined || (by === 1 && !wasSet))),
  );
  const more = differencesOf(normal.effect, normal.compared(inTurn.changes)).filter(({ op }) => op !== 'insert');
  return (
    removes &&
    more.every((difference) => difference.op === 'update' && difference.type !== 'extra') &&
    more.some((difference) => movesFurther(normal, difference))
  );
}
