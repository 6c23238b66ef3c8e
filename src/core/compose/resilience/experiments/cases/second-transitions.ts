/** Finds a request that sets a record's state, and whose repeat moves an amount elsewhere again, as a second refund does. Pure. */
import type { Row, RowChange } from '#protocol/store-changes.ts';
import { isKeyName } from '#protocol/store-reading.ts';
import { EPSILON } from '../../epsilon.ts';
import type { Experiment } from '../../recording/experiment-events.ts';
import { columnOf, differencesOf } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import type { Moves } from '../noise/rising-numbers.ts';
import { movesFurther } from './second-deletions.ts';
import { isFuture } from '../model/times.ts';

/** `records` are the tables whose rows have gone from one state to another. `addsRows`: the repeat also adds or removes a row. */
type Moved = { column: string; by: number; records: string[]; addsRows: boolean };
/** One write with its changes, and what each step of the smoke test has lowered and changed. */
type Sent = { rows: readonly RowChange[]; request: string; steps: readonly (Moves & { changed?: string[] })[] };

/** A number in a query, a form or JSON, with the name of its field if it has one. The first `\b` keeps a long word from taking quadratic time. */
const NAMED_NUMBER = /(?:\b(\w+)"?\s*[:=]\s*"?)?\b(\d+(?:\.\d+)?)\b/g;

const isEqual = (value: unknown, by: number): boolean => Math.abs(Math.abs(Number(value)) - Math.abs(by)) < EPSILON;

/** A row holds a one by chance. */
export const holdsAmount = (row: Row | null, by: number): boolean =>
  !isEqual(1, by) && Object.entries(row ?? {}).some(([name, value]) => !isKeyName(name) && isEqual(value, by));

/** `inTurn` sent the write twice. Empty unless the first has set a state that the second leaves alone. */
export function amountsMovedAgain(normal: NormalOutcome, inTurn: Experiment): Moved[] {
  const more = differencesOf(normal.effect, normal.compared(inTurn.changes));
  const states = normal.effect
    .filter((row) => row.op === 'update' && !more.some((difference) => placeOf(difference) === placeOf(row)))
    .flatMap((row) => Object.values(row.cells).flatMap(({ isLabel, wasNull }) => (isLabel ? { row, wasNull } : [])));
  const records = states.flatMap(({ row, wasNull }) => (wasNull ? [] : placeOf(row)));
  const addsRows = more.some(({ op }) => op !== 'update');
  return more.flatMap((difference) =>
    states.length > 0 && difference.op === 'update' && movesFurther(normal, difference)
      ? { column: columnOf(difference, difference.column), by: difference.expected?.by ?? 0, records, addsRows }
      : [],
  );
}

/**
 * Whether the record itself holds the amount or gives one back, which is then due only once. An amount that the request
 * names may be an instalment. A write that sets a future date may buy another period.
 */
export function isDueOnce({ column, by, records, addsRows }: Moved, sent: Sent, nowMs: number): boolean {
  const recordRows = sent.rows.filter((row) => records.includes(placeOf(row)));
  const renews = recordRows.some(({ before, after }) =>
    Object.entries((before && after) ?? {}).some(([name, to]) => before?.[name] !== to && isFuture(to, nowMs)),
  );
  if (renews || recordRows.length === 0) return false;
  const isNamed = [...sent.request.matchAll(NAMED_NUMBER)].some(
    ([, name = '', number]) => !isKeyName(name) && isEqual(number, by),
  );
  if (by !== 1) return !isNamed && recordRows.some(({ before }) => holdsAmount(before, by));
  // One more may count the further row, such as a message. It does not if the record has taken one when it was stored.
  const wasTaken = sent.steps.some(
    ({ lowered, changed }) => lowered?.includes(column) && changed?.some((place) => records.includes(place)),
  );
  return !addsRows || (wasTaken && !isNamed);
}
