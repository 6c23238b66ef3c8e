/** Finds a repeat that adds or removes no row, and still moves the number that counts those rows, as a second like does. Pure. */
import type { RowChange } from '#protocol/store-changes.ts';
import type { Change, Experiment } from '../recording/experiment-events.ts';
import { columnOf, differencesOf, type Difference } from './differences.ts';
import { placeOf } from './encode.ts';
import { isSurplus, judgeLate, split, type Judgement } from './judge.ts';
import { isShared } from './log-tables.ts';
import type { NormalOutcome } from './normal-outcome.ts';
import { isAmount } from './second-deletions.ts';
import { holdsAmount } from './second-transitions.ts';

const stemsOf = (name: string): string[] =>
  name.split(/[^a-zA-Z]+|(?<=[a-z])(?=[A-Z])/).map((word) => word.toLowerCase().replace(/(?:ies|es|[sey])$/, ''));

/** As `likeCount` is after `post_likes`, and `followers` after `follows`. */
const isNamedAfter = (column: string, { table }: Change): boolean =>
  stemsOf(column).some((stem) => stem !== '' && [stem, stem.replace(/er$/, '')].includes(stemsOf(table).at(-1) ?? ''));

/** The rows that the write adds or removes in a database, outside of the tables in `again`. */
const skippedRows = ({ effect, setting }: NormalOutcome, again: readonly (Change | Difference)[]): Change[] =>
  effect.filter(
    (row) =>
      row.op !== 'update' &&
      !setting.keyStores.includes(row.store) &&
      again.every((one) => placeOf(one) !== placeOf(row)),
  );

/**
 * `inTurn` sent the write twice. A sum is recognized by its amount in `rows`, the changes of one write. Without those, any amount
 * may be one.
 */
export function countsAgain(normal: NormalOutcome, inTurn: Experiment, rows?: readonly RowChange[]): boolean {
  const more = differencesOf(normal.effect, normal.compared(inTurn.changes));
  const moved = more.flatMap((one) => (one.op === 'update' && isSurplus(one) ? one : []));
  const isCounted = (row: Change): boolean => {
    const counts = normal.effect.flatMap((change) =>
      Object.entries(change.cells).flatMap(([name, { by, isTime }]) =>
        by && !isTime && isNamedAfter(name, row) ? columnOf(change, name) : [],
      ),
    );
    // Beside a count of unique views, another may count all of them.
    return counts.length > 0 && counts.every((name) => moved.some((one) => columnOf(one, one.column) === name));
  };
  const isSummed = (row: Change): boolean =>
    moved.some(({ expected }) => {
      const holds = (table: Change | Difference): boolean | undefined =>
        rows?.some((one) => placeOf(one) === placeOf(table) && holdsAmount(one.after ?? one.before, expected?.by ?? 0));
      // A ledger accounts for the second amount. A log without that amount does not.
      const isLog = (one: Difference): boolean =>
        one.op === 'insert' && isShared(normal.setting, placeOf(one)) && !holds(one);
      return isAmount(expected?.by) && (holds(row) ?? true) && more.every((one) => one.op === 'update' || isLog(one));
    });
  return skippedRows(normal, more).some((row) => isCounted(row) || isSummed(row));
}

/** The experiment starts from the state after the first request. One that renews the row's time has taken note of its repeat. */
export function judgeSecondCount(normal: NormalOutcome, experiment: Experiment): Judgement {
  const { differences, remarks } = judgeLate(normal, experiment);
  const skipped = skippedRows(normal, experiment.changes);
  const isMoved = (one: Difference): boolean =>
    differences.includes(one) &&
    one.op === 'update' &&
    one.seen?.by !== undefined &&
    skipped.some((row) => isAmount(one.seen?.by) || isNamedAfter(one.column, row));
  const judged = split([...differences, ...remarks], isMoved);
  return { kind: judged.differences.length > 0 ? 'repeated-write' : null, trigger: 'second-count', ...judged };
}
