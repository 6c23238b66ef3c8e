/** Shows a difference as a row of a table: where it is, what was expected, and what was seen. Pure. */
import type { LogTexts } from '../../logs/circumstances.ts';
import { message, type ResilienceMessage } from '../../message.ts';
import type { ChangedCell } from '../../recording/experiment-events.ts';
import { columnOf, type Difference } from '../model/differences.ts';
import { type Values } from '../model/encode.ts';
import { placeOf } from '../model/places.ts';
import { valueKey } from '../model/write-row.ts';
import { FILES } from '#protocol/file-client.ts';

export type DifferenceRow = { subject: string; expected: ResilienceMessage; seen: ResilienceMessage };

const quote = (text: string): ResilienceMessage => message('resilience.said.quote', { text });

const counted = ({ op, store }: Difference, count: number): ResilienceMessage =>
  message(`resilience.write.rows.${op}${store === FILES ? '-file' : ''}`, { count });

/** The keys under which the texts of these differences' values are kept. */
export const valueIdsIn = (differences: readonly Difference[]): number[] =>
  differences.flatMap((difference) =>
    difference.column === undefined
      ? []
      : [difference.expected, difference.seen].flatMap((cell) => (cell ? [cell.from ?? cell.to, cell.to] : [])),
  );

/** The texts of these differences' values, each by its key. */
export const valueTextsOf = (differences: readonly Difference[], runMs: number, values: Values): [string, string][] =>
  differences.flatMap((difference) => {
    if (difference.column === undefined) return [];
    // The two results are compared with each other, and only a single one with its earlier value.
    const counterparts = [difference.expected?.to, difference.seen?.to, (difference.expected ?? difference.seen)?.from];
    return valueIdsIn([difference]).map((id): [string, string] => {
      const beside = counterparts.find((counterpartId) => counterpartId !== undefined && counterpartId !== id);
      return [valueKey(runMs, id), values.textOf(id, beside)];
    });
  });

/** Without `texts`, as in a file, a value is only described. */
export function differenceRows(
  differences: readonly Difference[],
  runMs: number,
  texts: LogTexts = {},
): DifferenceRow[] {
  const describe = (
    cell: ChangedCell | null,
    counterpart: ChangedCell | null,
    fallback: 'value' | 'other',
  ): ResilienceMessage => {
    if (cell === null) return message('resilience.write.rows.unchanged');
    const [from, to, otherTo] = [cell.from, cell.to, counterpart?.to].map((id) =>
      id === undefined ? undefined : texts[valueKey(runMs, id)],
    );
    // Long values may differ only in the part that is not shown.
    if (to !== undefined && to !== otherTo) return quote(from === undefined ? to : `${from} → ${to}`);
    return cell.by ? quote(cell.by > 0 ? `+${cell.by}` : `−${-cell.by}`) : message(`resilience.write.rows.${fallback}`);
  };
  return differences.map((difference) =>
    difference.column === undefined
      ? {
          subject: placeOf(difference),
          expected: counted(difference, difference.expected),
          seen:
            difference.type === 'value' ? message('resilience.write.rows.body') : counted(difference, difference.seen),
        }
      : {
          subject: columnOf(difference, difference.column),
          expected: describe(difference.expected, difference.seen, 'value'),
          seen: describe(difference.seen, difference.expected, difference.expected ? 'other' : 'value'),
        },
  );
}
