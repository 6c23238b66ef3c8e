/** Guesses which row of a table is its header. A row is skipped only with evidence, because it may be data. */
import { namesKeyAndValue } from './record-fields.ts';

type Row = { line: number; cells: readonly string[] };

/** The header must be among this many rows. */
export const HEAD_ROWS = 100;

const filledIn = ({ cells }: Row): number => cells.filter((cell) => cell !== '').length;
const lastColumnOf = ({ cells }: Row): number => cells.findLastIndex((cell) => cell !== '');

/** A number or an address. A year or a date may well name a column. */
const isValue = (cell: string): boolean =>
  /\w@\w|:\/\//.test(cell) || (/^\P{L}*\d\P{L}*$/u.test(cell) && !/(?<![\d.,])(?:19|20)\d\d(?!\d)/.test(cell));

/** Whether a row is a title or a note, given the rows below it. */
function isAboveTable(row: Row, below: readonly Row[]): boolean {
  const wider = below.find((later) => filledIn(later) > filledIn(row));
  if (wider === undefined) return false;
  const isAdjacent = wider.line === row.line + 1;
  const reachesLastColumn = lastColumnOf(row) >= lastColumnOf(wider);
  // An index column has no name, as in an export of pandas or R.
  if (reachesLastColumn && isAdjacent && filledIn(row) === lastColumnOf(row) && row.cells[0] === '') return false;
  if (filledIn(row) === 1 && !reachesLastColumn) return true;
  if (wider.cells.some(isValue) && wider === below[0] && isAdjacent) return false;
  const [, next] = below;
  const labelsValues =
    wider === below[0] && next !== undefined && filledIn(next) >= filledIn(wider) && next.cells.some(isValue);
  const widths = below.map(filledIn).toSorted((a, b) => a - b);
  return labelsValues || filledIn(row) <= (widths[Math.floor((widths.length - 1) / 2)] ?? 0) / 2;
}

/** The row that names key and value, or else the first that is no title or note. */
export function headerOf<Header extends Row>(rows: readonly Header[]): Header | undefined {
  const head = rows.slice(0, HEAD_ROWS);
  return (
    head.find(({ cells }) => namesKeyAndValue(cells)) ?? head.find((row, at) => !isAboveTable(row, head.slice(at + 1)))
  );
}
