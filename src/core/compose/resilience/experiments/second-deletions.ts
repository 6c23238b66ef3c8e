/** HTTP lets any client or proxy repeat a DELETE. Finds one that then moves a counter again. Pure. */
import { message } from '../message.ts';
import type { Experiment } from '../recording/experiment-events.ts';
import { columnOf, differencesOf, type Difference } from './differences.ts';
import { isSurplus, judgeLate, split, type Judgement } from './judge.ts';
import type { NormalOutcome } from './normal-outcome.ts';
import { meaningOf } from './rising-numbers.ts';

/** A number that rises by one may be a version, or count the requests. */
export const isAmount = (by: number | undefined): boolean => by !== undefined && by !== 1;

/** Whether a repeat has moved a number further, and that is not known to be such a count. */
export const movesFurther = ({ setting }: NormalOutcome, one: Difference): boolean =>
  one.op === 'update' &&
  isSurplus(one) &&
  (isAmount(one.expected?.by) || meaningOf(setting, columnOf(one, one.column)) !== 'count');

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
    more.every((one) => one.op === 'update' && one.type !== 'extra') &&
    more.some((one) => movesFurther(normal, one))
  );
}

/** The experiment starts from the state after the first deletion. */
export function judgeSecondDeletion(normal: NormalOutcome, experiment: Experiment): Judgement {
  const { differences, remarks } = judgeLate(normal, experiment);
  const moved = differences.flatMap((one) => {
    if (one.op !== 'update' || one.seen?.by === undefined) return [];
    const column = columnOf(one, one.column);
    return { one, column, meaning: isAmount(one.seen.by) ? 'stock' : meaningOf(normal.setting, column) };
  });
  const judged = split([...differences, ...remarks], (difference) =>
    moved.some(({ one, meaning }) => one === difference && meaning === 'stock'),
  );
  const names = moved.flatMap(({ column, meaning }) => (meaning === 'unknown' ? column : [])).join(', ');
  return {
    kind: judged.differences.length > 0 ? 'repeated-write' : null,
    trigger: 'second-deletion',
    ...judged,
    ...(names && { doubt: message('resilience.write.raised-again', { names }) }),
  };
}
