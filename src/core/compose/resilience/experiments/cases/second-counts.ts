/** Finds a repeat that adds or removes no row, and still moves the number that counts those rows, as a second like does. Pure. */
import type { RowChange } from '#protocol/store-changes.ts';
import type { Change, Experiment } from '../../recording/experiment-events.ts';
import { columnOf, differencesOf, isSurplus, type Difference } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';
import { isShared } from '../noise/log-tables.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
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
      again.every((change) => placeOf(change) !== placeOf(row)),
  );

/**
 * `inTurn` sent the write twice. A sum is recognized by its amount in `rows`, the changes of one write. Without those, any amount
 * may be one.
 */
export function countsAgain(normal: NormalOutcome, inTurn: Experiment, rows?: readonly RowChange[]): boolean {
  const more = differencesOf(normal.effect, normal.compared(inTurn.changes));
  const moved = more.flatMap((difference) => (difference.op === 'update' && isSurplus(difference) ? difference : []));
  const isCounted = (row: Change): boolean => {
    const counts = normal.effect.flatMap((change) =>
      Object.entries(change.cells).flatMap(([name, { by, isTime }]) =>
        by && !isTime && isNamedAfter(name, row) ? columnOf(change, name) : [],
      ),
    );
    // Beside a count of unique views, another may count all of them.
    return (
      counts.length > 0 &&
      counts.every((name) => moved.some((difference) => columnOf(difference, difference.column) === name))
    );
  };
  const isSummed = (row: Change): boolean =>
    moved.some(({ expected }) => {
      const holds = (table: Change | Difference): boolean | undefined =>
        rows?.some(
          (change) =>
            placeOf(change) === placeOf(table) && holdsAmount(change.after ?? change.before, expected?.by ?? 0),
        );
      // A ledger accounts for the second amount. A log without that amount does not.
      const isLog = (difference: Difference): boolean =>
        difference.op === 'insert' && isShared(normal.setting, placeOf(difference)) && !holds(difference);
      return (
        isAmount(expected?.by) &&
        (holds(row) ?? true) &&
        more.every((difference) => difference.op === 'update' || isLog(difference))
      );
    });
  return skippedRows(normal, more).some((row) => isCounted(row) || isSummed(row));
}
