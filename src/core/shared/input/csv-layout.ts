/** Guesses a table's separator, and which row is its header. A row is skipped only with evidence, because it may be data. */
import { parse, type Options } from 'csv-parse/browser/esm/sync';

type Row = { line: number; cells: readonly string[] };

/** Recognises a header by its names. */
type IsHeader = (cells: readonly string[]) => boolean;

/** A tie goes to the first: commas are common inside cells. */
export const SEPARATORS = ['\t', ';', '|', ','] as const;
export type Separator = (typeof SEPARATORS)[number];
/** The header must be within this many characters of the start. */
export const HEAD_CHARACTERS = 10_000;
export const LINE_END = /\r\n|\r|\n/g;
export const DIALECT: Options = {
  record_delimiter: ['\r\n', '\n', '\r'],
  relax_column_count: true,
  relax_quotes: true,
};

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

/** The row that `isHeader`, or else the first that is no title or note. */
export function headerOf<Header extends Row>(
  rows: readonly Header[],
  isHeader: IsHeader = () => false,
): Header | undefined {
  const head = rows.slice(0, HEAD_ROWS);
  return head.find(({ cells }) => isHeader(cells)) ?? head.find((row, at) => !isAboveTable(row, head.slice(at + 1)));
}

/** The separator of a line that `isHeader`, or else the one that gives the most rows the same width. */
export function separatorOf(head: string, isHeader: IsHeader = () => false): Separator {
  const lines = head.split(LINE_END);
  const named = SEPARATORS.find((separator) => lines.some((line) => isHeader(line.split(separator))));
  if (named !== undefined) return named;
  const scores = SEPARATORS.map((delimiter) => {
    const rows = parse(head, { ...DIALECT, delimiter, skip_records_with_error: true });
    const byWidth = Map.groupBy(rows, (cells) => cells.length);
    return Math.max(0, ...[...byWidth].map(([width, alike]) => (width > 1 ? alike.length : 0)));
  });
  return SEPARATORS[scores.indexOf(Math.max(...scores))] ?? ',';
}
