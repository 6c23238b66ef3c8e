/** Finds the table in a CSV file: its separator, its header below any title, and its rows. */
import { CsvError, parse, type Options } from 'csv-parse/browser/esm/sync';
import { ImportError } from './import-error.ts';
import { namesKeyAndValue } from './record-fields.ts';

/** A tie goes to the first: commas are common inside cells. */
export const SEPARATORS = ['\t', ';', '|', ','] as const;
export type Separator = (typeof SEPARATORS)[number];
export type CsvLayout = { separator: Separator; hasHeader: boolean };

/**
 * `line` is where the row starts, counted from 1. Unquoted cells are trimmed in `cells`. If any had spaces around it,
 * `written` has them all as they are in the file.
 */
export type CsvRow = { line: number; cells: string[]; written?: string[] };
export type CsvTable = { layout: CsvLayout; header: string[]; rows: CsvRow[] };

/** The header must be within this many characters of the start. */
const HEAD_CHARACTERS = 10_000;
const LINE_END = /\r\n|\r|\n/g;
const DIALECT: Options = { record_delimiter: ['\r\n', '\n', '\r'], relax_column_count: true, relax_quotes: true };

/** Whatever `layout` leaves out is taken from the file. Throws an `ImportError` for broken quoting. */
export function readCsvTable(text: string, layout: Partial<CsvLayout>): CsvTable {
  const { separator = separatorOf(text.slice(0, HEAD_CHARACTERS)), hasHeader = true } = layout;
  const all = parseCsv(text, separator);
  if (!hasHeader) return { layout: { separator, hasHeader }, header: [], rows: all };
  const at = headerIndexOf(all);
  const rows = all.slice(at + 1);
  // Below a header such as `key, value`, spaces around cells are layout too.
  const isPadded = all[at]?.written !== undefined;
  return {
    layout: { separator, hasHeader },
    header: all[at]?.cells ?? [],
    rows: isPadded ? rows.map(({ line, cells }) => ({ line, cells })) : rows,
  };
}

/** Returns the rows that are not blank. */
export function parseCsv(text: string, delimiter: Separator): CsvRow[] {
  const untrimmed = untrimmedRows(text, delimiter);
  const rows: CsvRow[] = [];
  let line = 1;
  try {
    // Only a trimming parse sees the quotes in `a, "b"`.
    eachRow(text, { delimiter, trim: true }, ({ record: cells, raw }) => {
      const plain = untrimmed.get(raw);
      const written = plain && cells.map((cell, at) => (plain[at]?.trim() === cell ? plain[at] : cell));
      const hasSpaces = written?.some((cell, at) => cell !== cells[at]) === true;
      if (cells.some((cell) => cell !== '')) rows.push(hasSpaces ? { line, cells, written } : { line, cells });
      line += cells.reduce((lines, cell) => lines + (cell.match(LINE_END)?.length ?? 0), 1);
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    throw new ImportError(error.code === 'CSV_QUOTE_NOT_CLOSED' ? 'unclosed-quote' : 'stray-quote', { line });
  }
  return rows;
}

/** The cells of the rows that have spaces around any, by the row's text. */
function untrimmedRows(text: string, delimiter: Separator): Map<string, string[]> {
  const rows = new Map<string, string[]>();
  eachRow(text, { delimiter, skip_records_with_error: true }, ({ record, raw }) => {
    if (record.some((cell) => cell !== cell.trim())) rows.set(raw, record);
  });
  return rows;
}

type RawRow = { record: string[]; raw: string };

function eachRow(text: string, options: Options, take: (row: RawRow) => void): void {
  // The library's types do not reflect that `raw` changes the argument of `on_record`.
  parse(text, {
    ...DIALECT,
    ...options,
    raw: true,
    on_record: (row) => {
      take(row as unknown as RawRow);
      return null;
    },
  });
}

/** The separator of a line that names key and value, or else the one that gives the most rows the same width. */
function separatorOf(head: string): Separator {
  const lines = head.split(LINE_END);
  const named = SEPARATORS.find((separator) => lines.some((line) => namesKeyAndValue(line.split(separator))));
  if (named !== undefined) return named;
  const scores = SEPARATORS.map((delimiter) => {
    const rows = parse(head, { ...DIALECT, delimiter, skip_records_with_error: true });
    const byWidth = Map.groupBy(rows, (cells) => cells.length);
    return Math.max(0, ...[...byWidth].map(([width, alike]) => (width > 1 ? alike.length : 0)));
  });
  return SEPARATORS[scores.indexOf(Math.max(...scores))] ?? ',';
}

const HEAD_ROWS = 100;

/** The row that names key and value, or else the first that fills more than half of the table's width. */
function headerIndexOf(rows: readonly CsvRow[]): number {
  const head = rows.slice(0, HEAD_ROWS);
  const named = head.findIndex(({ cells }) => namesKeyAndValue(cells));
  if (named >= 0) return named;
  const filled = head.map(({ cells }) => cells.filter((cell) => cell !== '').length);
  const width = Math.max(...filled);
  return filled.findIndex((count) => count > width / 2);
}
