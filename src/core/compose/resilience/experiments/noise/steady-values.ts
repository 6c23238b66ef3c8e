/** What plain repeats agree on, within a column that varies or that looks like an id. Pure. */
import type { Change, ChangedCell } from '../../recording/experiment-events.ts';
import { ANY_ROW, columnOf, STAMP } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';

/** An existing row's cell is known by its row, and that of a new row by its value. */
export const cellKey = (row: Change, name: string, cell: ChangedCell): string =>
  `${columnOf(row, name)} ${row.op === 'insert' ? `= ${cell.masked ?? cell.to}` : row.key}`;

/** The `cellKey` of each cell that has one value in all repeats, as a setting does in a table in which another row holds a time. */
export function steadyCellsOf(repeats: readonly (readonly Change[])[]): Set<string> {
  const [first = new Map<string, number>(), ...laterRepeats] = repeats.map(
    (changes) =>
      new Map(
        changes.flatMap((row) =>
          Object.entries(row.cells).flatMap(([name, cell]): [string, number][] =>
            // Two times are equal by chance if their resolution is low.
            cell.isTime || row.key === ANY_ROW ? [] : [[cellKey(row, name, cell), cell.masked ?? cell.to]],
          ),
        ),
      ),
  );
  return new Set(
    [...first].flatMap(([key, value]) => (laterRepeats.every((cells) => cells.get(key) === value) ? key : [])),
  );
}

/** Leaves only the fact that the cell was written, and whether it is empty. */
export const withoutValue = (cell: ChangedCell): ChangedCell => (cell.isEmpty ? cell : { ...cell, masked: STAMP });

/**
 * In a young table a quantity of 1 equals the new id, and would match a 2 in a row with the next id. These columns have kept their
 * values in a second request's rows, so they hold no id. A second request that adds no row to one of the tables may refer to the first's.
 */
export function constantColumnsOf(once: readonly Change[], twice: readonly Change[]): Set<string> {
  const [first, both] = [once, twice].map((changes) =>
    Map.groupBy(
      changes.filter(({ op }) => op === 'insert'),
      placeOf,
    ),
  );
  const tables = [...(first ?? [])].map(([place, rows]) => ({ rows, doubled: both?.get(place) ?? [] }));
  if (tables.some(({ rows, doubled }) => doubled.length <= rows.length)) return new Set();
  const countIn = (rows: readonly Change[], name: string): number =>
    new Set(rows.map(({ cells }) => cells[name]?.to)).size;
  return new Set(
    tables.flatMap(({ rows, rows: [row], doubled }) =>
      Object.keys(row?.cells ?? {}).flatMap((name) =>
        row && countIn([...rows, ...doubled], name) === countIn(rows, name) ? columnOf(row, name) : [],
      ),
    ),
  );
}
