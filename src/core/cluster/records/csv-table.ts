/** Finds the table in a CSV file: its separator, its header below any title, and its rows. */
import { CsvError, parse } from 'csv-parse/browser/esm/sync';
import { formatBytes } from '../../shared/format.ts';
import {
  DIALECT,
  HEAD_CHARACTERS,
  HEAD_ROWS,
  headerOf,
  LINE_END,
  separatorOf,
  type Separator,
} from '../../shared/input/csv-layout.ts';
import { ImportError } from './import-error.ts';
import { namesKeyAndValue } from './record-fields.ts';

/** `headerLine` is null if the table has no header. */
export type CsvLayout = { separator: Separator; headerLine: number | null };

/**
 * `line` is where the row starts, counted from 1. Unquoted cells are trimmed in `cells`. If any had spaces around it,
 * `written` has them all as they are in the file.
 */
export type CsvRow = { line: number; cells: string[]; written?: string[] };
/** `head` has the rows that could be the header, and `skipped` those above it. */
export type CsvTable = { layout: CsvLayout; head: CsvRow[]; skipped: CsvRow[]; header: string[]; rows: CsvRow[] };

/** Several times the largest value in Base64. The parser needs seconds and gigabytes for a much longer row. */
const ROW_BYTES_MAX = 2 * 1024 * 1024;
/** Whatever `layout` leaves out is taken from the file. Throws an `ImportError` for broken quoting or a huge row. */
export function readCsvTable(text: string, layout: Partial<CsvLayout>): CsvTable {
  const { separator = separatorOf(text.slice(0, HEAD_CHARACTERS), namesKeyAndValue), headerLine: chosen } = layout;
  const all = parseCsv(text, separator);
  const header =
    chosen === null ? undefined : (all.find(({ line }) => line === chosen) ?? headerOf(all, namesKeyAndValue));
  const at = header === undefined ? -1 : all.indexOf(header);
  const rows = all.slice(at + 1);
  return {
    layout: { separator, headerLine: header?.line ?? null },
    head: all.slice(0, Math.max(HEAD_ROWS, at + 1)),
    skipped: all.slice(0, Math.max(0, at)),
    header: header?.cells ?? [],
    // Below a header such as `key, value`, spaces around cells are layout too.
    rows: header?.written === undefined ? rows : rows.map(({ line, cells }) => ({ line, cells })),
  };
}

/** Returns the rows that are not blank. */
export function parseCsv(text: string, delimiter: Separator): CsvRow[] {
  const space = String.raw`[^\S\r\n${delimiter}]`;
  const spaceAroundCell = new RegExp(`(?:^|[${delimiter}])${space}|${space}(?:$|[${delimiter}])`, 'm');
  const rows: CsvRow[] = [];
  let line = 1;
  const take = ({ record: cells, raw }: RawRow): null => {
    const written = spaceAroundCell.test(raw) ? withSpaces(cells, raw, delimiter) : cells;
    const hasSpaces = written.some((cell, at) => cell !== cells[at]);
    if (cells.some((cell) => cell !== '')) rows.push(hasSpaces ? { line, cells, written } : { line, cells });
    line += cells.reduce((lines, cell) => lines + (cell.match(LINE_END)?.length ?? 0), 1);
    return null;
  };
  try {
    // Only a trimming parse sees the quotes in `a, "b"`. It gets bytes, because its own encoder needs 50 times their memory.
    const options = { ...DIALECT, delimiter, trim: true, raw: true, max_record_size: ROW_BYTES_MAX };
    // The library's types do not reflect that `raw` changes the argument of `on_record`.
    parse(new TextEncoder().encode(text), { ...options, on_record: (row) => take(row as unknown as RawRow) });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    if (error.code === 'CSV_MAX_RECORD_SIZE')
      throw new ImportError('long-row', { line, limit: formatBytes(ROW_BYTES_MAX) });
    throw new ImportError(error.code === 'CSV_QUOTE_NOT_CLOSED' ? 'unclosed-quote' : 'stray-quote', { line });
  }
  return rows;
}

type RawRow = { record: string[]; raw: string };

/** The trimmed `cells` of a row, with the spaces that its unquoted ones have in its text. */
function withSpaces(cells: readonly string[], raw: string, delimiter: Separator): string[] {
  const [plain = []] = parse(raw, { ...DIALECT, delimiter, skip_records_with_error: true });
  return cells.map((cell, at) => (plain[at]?.trim() === cell ? plain[at] : cell));
}
