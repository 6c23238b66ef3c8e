/** What the differences between a write's plain repeats show about its columns. Pure. */
import type { Change } from '../../recording/experiment-events.ts';
import { columnOf, differencesOf, volatileColumns } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';

/** The JSON columns that differ between two repeats, and have the same paths in both. A random key would be new each time. */
export function partedColumnsIn(repeats: readonly Change[][]): string[] {
  const pathsIn = (changes: readonly Change[], column: string): string =>
    changes
      .flatMap((row) => Object.entries(row.cells).filter(([name]) => columnOf(row, name) === column))
      .flatMap(([, { parts = {} }]) => Object.keys(parts))
      .toSorted()
      .join();
  const [first = [], second = []] = repeats;
  return volatileColumns(repeats).filter((column) => {
    const paths = pathsIn(first, column);
    return paths !== '' && paths === pathsIn(second, column);
  });
}

/** The rows of `secondChanges` with a number that has moved as in `firstChanges`, but in another row, such as a random shard of a counter. */
export function movedElsewhere(firstChanges: readonly Change[], secondChanges: readonly Change[]): Change[] {
  const movesOf = (row: Change): string[] =>
    Object.entries(row.cells).flatMap(([name, { by }]) =>
      row.op === 'update' && by ? `${columnOf(row, name)} ${by}` : [],
    );
  const [moves, varying] = [new Set(firstChanges.flatMap(movesOf)), volatileColumns([firstChanges, secondChanges])];
  return secondChanges.filter((row) =>
    movesOf(row).some((move) => moves.has(move) && varying.includes(move.replace(/ \S+$/, ''))),
  );
}

/** The columns of new rows that a second request moves on. */
export function countersOf(once: readonly Change[], twice: readonly Change[]): Set<string> {
  const doubled = differencesOf(once, twice);
  const grown = new Set(doubled.filter(({ column }) => column === undefined).map(placeOf));
  return new Set(
    doubled.flatMap((cell) =>
      cell.op === 'insert' && cell.column && !cell.seen?.isLabel && !grown.has(placeOf(cell))
        ? columnOf(cell, cell.column)
        : [],
    ),
  );
}
