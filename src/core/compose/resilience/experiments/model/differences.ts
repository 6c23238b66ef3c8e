/** Compares what two experiments changed. Pure. */
import { isStateName } from '#protocol/row-state.ts';
import type { Change, ChangedCell } from '../../recording/experiment-events.ts';
import { placeOf } from './places.ts';

/**
 * One way in which an outcome differs from the expected one. It is stored and printed as JSON.
 * - `missing`, `extra`: a change that only the expected, or only the seen outcome has.
 * - `value`: both change the same thing, to different values, or make the same call with different contents.
 */
export type Difference = { type: 'missing' | 'extra' | 'value'; store: string; table: string } & (
  | { op: 'insert' | 'delete' | 'call'; column?: undefined; expected: number; seen: number }
  | { op: 'insert' | 'update'; column: string; expected: ChangedCell | null; seen: ChangedCell | null }
);

/** Pairing new rows takes quadratic time. Beyond this number, they are compared column by column. */
export const PAIRED_ROWS_MAX = 200;

/** The `masked` of a value of which only the presence is compared. No value has this number. */
export const STAMP = -1;
/** The `key` of a row in whose place the write could have taken another, such as a free seat. */
export const ANY_ROW = -1;

export const columnOf = (change: Pick<Change, 'store' | 'table'>, column: string): string =>
  `${placeOf(change)}.${column}`;

/** Two words with digits are rather two numbers of a sequence, such as `ORD-0041`. */
export const isOtherState = (difference: Difference): boolean =>
  difference.column !== undefined &&
  difference.type === 'value' &&
  Boolean(difference.expected?.isLabel && difference.seen?.isLabel) &&
  !(difference.expected?.isNumbered && difference.seen?.isNumbered && !isStateName(difference.column));

/** Two runs may have agreed on a time of low resolution by chance. */
export const isOtherTime = (difference: Difference): boolean =>
  difference.column !== undefined && difference.expected?.isTime === true && difference.seen?.isTime === true;

/** A retry gets new ids, so a value also matches if it differs only in those. */
const isSame = (a: ChangedCell | undefined, b: ChangedCell | undefined): boolean =>
  a?.to === b?.to || (a?.masked !== undefined && a.masked === b?.masked);

export function differencesOf(expected: readonly Change[], seen: readonly Change[]): Difference[] {
  const [wanted, found] = [expected, seen].map((changes) => Map.groupBy(changes, groupOf));
  const groups = new Map([...expected, ...seen].map((change) => [groupOf(change), change]));
  return [...groups].flatMap(([group, { store, table, op }]) => {
    const compare = { insert: compareInserts, update: compareUpdates, delete: compareDeletes }[op];
    return compare({ store, table }, wanted?.get(group) ?? [], found?.get(group) ?? []);
  });
}

const groupOf = (change: Change): string => `${change.op} ${placeOf(change)}`;

type Table = Pick<Change, 'store' | 'table'>;

export function compareCounts(
  table: Table,
  op: 'insert' | 'delete' | 'call',
  expected: number,
  seen: number,
): Difference[] {
  return expected === seen ? [] : [{ ...table, type: seen < expected ? 'missing' : 'extra', op, expected, seen }];
}

function compareDeletes(table: Table, expected: Change[], seen: Change[]): Difference[] {
  const keys = new Set(expected.map(({ key }) => key));
  const shared = seen.filter(({ key }) => keys.has(key)).length;
  return [
    ...compareCounts(table, 'delete', expected.length, Math.min(shared, expected.length)),
    ...compareCounts(table, 'delete', expected.length, expected.length + seen.length - shared),
  ];
}

function compareUpdates(table: Table, expected: Change[], seen: Change[]): Difference[] {
  const [wanted, found] = [expected, seen].map((rows) => Map.groupBy(rows, ({ key }) => key));
  return [...new Set([...expected, ...seen].map(({ key }) => key))].flatMap((key) => {
    const [expectedRows, seenRows] = [wanted?.get(key) ?? [], found?.get(key) ?? []];
    const { values, paired } = pairRows(table, 'update', expectedRows, seenRows);
    return [
      ...values,
      ...expectedRows.flatMap((row) => (paired.has(row) ? [] : compareCells(table, 'update', row.cells, {}))),
      ...seenRows.flatMap((row) => (paired.has(row) ? [] : compareCells(table, 'update', {}, row.cells))),
    ];
  });
}

function compareCells(
  table: Table,
  op: 'insert' | 'update',
  expected: Change['cells'],
  seen: Change['cells'],
): Difference[] {
  return Object.keys({ ...expected, ...seen }).flatMap((column): Difference | [] => {
    const [wanted, found] = [expected[column], seen[column]];
    if (isSame(wanted, found)) return [];
    const type = op === 'insert' || (wanted && found) ? 'value' : wanted ? 'missing' : 'extra';
    return { ...table, type, op, column, expected: wanted ?? null, seen: found ?? null };
  });
}

/** Pairs each row with the most similar one. `values` are the differences that remain. */
function pairRows(
  table: Table,
  op: 'insert' | 'update',
  expected: Change[],
  seen: Change[],
): { values: Difference[]; paired: Set<Change> } {
  const all = expected.flatMap((wanted) =>
    seen.map((found) => ({ wanted, found, values: compareCells(table, op, wanted.cells, found.cells) })),
  );
  // In a young table an old id equals a new one, and so matches several rows. The row with the fewest matches chooses first.
  const matches = Map.groupBy(
    all.flatMap(({ wanted, found, values }) => (values.length === 0 ? [wanted, found] : [])),
    (row) => row,
  );
  const choicesOf = ({ wanted, found }: (typeof all)[number]): number =>
    Math.min(matches.get(wanted)?.length ?? 0, matches.get(found)?.length ?? 0);
  const pairs = all.toSorted(
    (a, b) => a.values.length - b.values.length || (a.values.length === 0 ? choicesOf(a) - choicesOf(b) : 0),
  );
  const paired = new Set<Change>();
  const values = pairs.flatMap(({ wanted, found, values: cellValues }) => {
    if (paired.has(wanted) || paired.has(found)) return [];
    paired.add(wanted).add(found);
    return cellValues;
  });
  return { values, paired };
}

/** New rows have no identity across experiments. */
function compareInserts(table: Table, expected: Change[], seen: Change[]): Difference[] {
  const counts = compareCounts(table, 'insert', expected.length, seen.length);
  if (Math.max(expected.length, seen.length) > PAIRED_ROWS_MAX)
    return counts.length > 0 ? counts : compareColumns(table, expected, seen);
  const { values } = pairRows(table, 'insert', expected, seen);
  const named = new Set(values.map(({ column }) => column));
  const repeated = counts.length > 0 ? [] : repeatedValuesIn(table, expected, seen);
  return [...counts, ...values, ...repeated.filter(({ column }) => !named.has(column))];
}

/** The cells of each side that the other lacks, where equal ones count separately. */
function unmatched(sides: ChangedCell[][], keyOf: (cell: ChangedCell) => number): ChangedCell[][] {
  const groups = sides.map((cells) => Map.groupBy(cells, keyOf));
  return groups.map((sideGroups, side) =>
    [...sideGroups].flatMap(([key, cells]) => cells.slice(groups[1 - side]?.get(key)?.length)),
  );
}

/** For each column, a value that only one side has. It does not show two rows that have swapped a value. */
function compareColumns(table: Table, expected: Change[], seen: Change[]): Difference[] {
  const columns = new Set([...expected, ...seen].flatMap(({ cells }) => Object.keys(cells)));
  return [...columns].flatMap((column): Difference | [] => {
    const sides = [expected, seen].map((rows) => rows.flatMap(({ cells }) => cells[column] ?? []));
    const [wanted = null, found = null] = [
      (cell: ChangedCell) => cell.to,
      (cell: ChangedCell) => cell.masked ?? cell.to,
    ]
      .reduce(unmatched, sides)
      .map(([cell]) => cell);
    return wanted || found ? { ...table, type: 'value', op: 'insert', column, expected: wanted, seen: found } : [];
  });
}

/** In a young table a position or a number equals the new ids, and matches as those do. It must still differ from row to row. */
function repeatedValuesIn(table: Table, expected: Change[], seen: Change[]): Difference[] {
  return Object.keys(expected[0]?.cells ?? {}).flatMap((column): Difference | [] => {
    const [wanted = [], found = []] = [expected, seen].map((rows) => rows.flatMap(({ cells }) => cells[column] ?? []));
    const repeat = found.findLast(({ to }, index) => found.findIndex((cell) => cell.to === to) < index);
    const lost = wanted.findLast(({ to, masked }) => masked !== STAMP && found.every((cell) => cell.to !== to));
    const hasFewer = new Set(found.map(({ to }) => to)).size < new Set(wanted.map(({ to }) => to)).size;
    return repeat && lost && hasFewer
      ? { ...table, type: 'value', op: 'insert', column, expected: lost, seen: repeat }
      : [];
  });
}

/** The columns in which repeats of one experiment differ, such as times and random values. */
export function volatileColumns([first = [], ...laterRepeats]: readonly (readonly Change[])[]): string[] {
  return laterRepeats
    .flatMap((repeat) => differencesOf(first, repeat))
    .flatMap((difference) => (difference.column === undefined ? [] : columnOf(difference, difference.column)));
}

/** The tables, and the columns of existing rows, that are the business of these changes. */
export const scopeOf = (changes: readonly Change[]): Set<string> =>
  new Set(
    changes.flatMap((change) =>
      change.op === 'update' ? Object.keys(change.cells).map((column) => columnOf(change, column)) : placeOf(change),
    ),
  );

export const isSurplus = (difference: Difference): boolean =>
  difference.column === undefined
    ? difference.type === 'extra'
    : (difference.seen?.by ?? 0) / (difference.expected?.by ?? Infinity) > 1;

/** The column of an existing row, or else the table, as `scopeOf` names them. */
export const subjectOf = (difference: Difference): string =>
  difference.op === 'update' ? columnOf(difference, difference.column) : placeOf(difference);
