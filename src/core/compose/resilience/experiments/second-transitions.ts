/** Finds a request that sets a record's state, and whose repeat moves an amount elsewhere again, as a second refund does. Pure. */
import type { Row, RowChange } from '#protocol/store-changes.ts';
import { isKeyName } from '#protocol/store-reading.ts';
import { EPSILON } from '../audit/counters.ts';
import type { Experiment } from '../recording/experiment-events.ts';
import { columnOf, differencesOf } from './differences.ts';
import { placeOf } from './encode.ts';
import { isSurplus } from './judge.ts';
import type { NormalOutcome } from './normal-outcome.ts';
import { isAmount, isGivenBack } from './second-deletions.ts';

/** `records` are the tables whose rows have gone from one state to another. */
type Moved = { column: string; by: number; records: string[] };

const isEqual = (value: unknown, by: number): boolean => Math.abs(Math.abs(Number(value)) - Math.abs(by)) < EPSILON;

/** A row holds a one by chance. */
export const holdsAmount = (row: Row | null, by: number): boolean =>
  !isEqual(1, by) && Object.entries(row ?? {}).some(([name, value]) => !isKeyName(name) && isEqual(value, by));

/** `inTurn` sent the write twice. Empty unless the first has set a state that the second leaves alone. */
export function amountsMovedAgain(normal: NormalOutcome, inTurn: Experiment): Moved[] {
  const more = differencesOf(normal.effect, normal.compared(inTurn.changes));
  const states = normal.effect
    .filter((row) => row.op === 'update' && !more.some((one) => placeOf(one) === placeOf(row)))
    .flatMap((row) => Object.values(row.cells).flatMap(({ isLabel, wasNull }) => (isLabel ? { row, wasNull } : [])));
  const records = states.flatMap(({ row, wasNull }) => (wasNull ? [] : placeOf(row)));
  // Beside a further row, such as a message, one more may be the count of those rows.
  const addsNoRow = more.every(({ op }) => op === 'update');
  return more.flatMap((one) =>
    states.length > 0 &&
    one.op === 'update' &&
    isSurplus(one) &&
    (isAmount(one.expected?.by) || (addsNoRow && isGivenBack(normal, one)))
      ? { column: columnOf(one, one.column), by: one.expected?.by ?? 0, records }
      : [],
  );
}

/**
 * Whether the record itself holds the amount or gives one back, which is then due only once. An amount that the `request`
 * names may be an instalment. A write that sets a date after `tomorrow` may buy another period.
 * `rows` are the changes of one write.
 */
export function isDueOnce(
  { by, records }: Moved,
  rows: readonly RowChange[],
  request: string,
  tomorrow: string,
): boolean {
  const own = rows.filter((row) => records.includes(placeOf(row)));
  const renews = own.some(({ before, after }) =>
    Object.entries((before && after) ?? {}).some(
      ([name, to]) => before?.[name] !== to && /^\d{4}-\d\d-\d\d/.test(String(to)) && String(to) > tomorrow,
    ),
  );
  const named = request.match(/\b\d+(?:\.\d+)?\b/g) ?? [];
  return (
    !renews && !named.some((one) => isEqual(one, by)) && own.some(({ before }) => by === 1 || holdsAmount(before, by))
  );
}
