/** HTTP lets any client or proxy repeat a DELETE. Finds one that then moves a counter again. Pure. */
import type { Experiment } from '../recording/experiment-events.ts';
import { columnOf, differencesOf, type Difference } from './differences.ts';
import { isSurplus, judgeLate, split, type Judgement } from './judge.ts';
import type { NormalOutcome } from './normal-outcome.ts';

/** A number that rises by one may be a version, or count the requests. */
export const isAmount = (by: number | undefined): boolean => by !== undefined && by !== 1;

/** Neither of those ever falls. So one more in a number that the smoke test has also lowered is a seat or an item that is given back. */
export const isGivenBack = ({ setting }: NormalOutcome, one: Difference): boolean =>
  one.op === 'update' && (one.seen?.by ?? 0) > 0 && setting.lowered?.includes(columnOf(one, one.column)) === true;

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
    more.some(
      (one) => one.op === 'update' && isSurplus(one) && (isAmount(one.expected?.by) || isGivenBack(normal, one)),
    )
  );
}

/** The experiment starts from the state after the first deletion. */
export function judgeSecondDeletion(normal: NormalOutcome, experiment: Experiment): Judgement {
  const { differences, remarks } = judgeLate(normal, experiment);
  const isMoved = (one: Difference): boolean =>
    differences.includes(one) && one.op === 'update' && (isAmount(one.seen?.by) || isGivenBack(normal, one));
  const judged = split([...differences, ...remarks], isMoved);
  return { kind: judged.differences.length > 0 ? 'repeated-write' : null, trigger: 'second-deletion', ...judged };
}
