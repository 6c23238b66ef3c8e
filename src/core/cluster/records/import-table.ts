/** Reads a CSV or JSON file as a table with named columns. */
import { parseExactJson } from '#algorithms/exact-json.ts';
import { readCsvTable, type CsvLayout, type CsvTable } from './csv-table.ts';
import { ImportError } from './import-error.ts';

/** A row's cells by column name. */
export type Cells = Readonly<Record<string, unknown>>;
/** `written` is as in `CsvRow`. In JSON, `line` counts the items of the list. */
export type TableRow = { line: number; cells: Cells; written?: Cells; error?: ImportError };
/** `layout` is null for JSON. */
export type ImportTable = Pick<CsvTable, 'head' | 'skipped'> & {
  layout: CsvLayout | null;
  columns: string[];
  rows: TableRow[];
};

/** A list of JSON begins with a bracket, but so does a name such as `[ID]`. */
const JSON_START = /^\s*(?:\{|\[(?![^[\]{"]*\p{L}[^[\]{"]*\]))/u;

/** How ZIP archives (xlsx, ods) and Microsoft's compound files (xls) begin. */
const WORKBOOKS = [
  [0x50, 0x4b, 0x03, 0x04],
  [0xd0, 0xcf, 0x11, 0xe0],
];

export function rejectWorkbook(bytes: Uint8Array): void {
  if (WORKBOOKS.some((start) => start.every((byte, at) => bytes[at] === byte))) throw new ImportError('workbook');
}

/** Throws if the file as a whole is unreadable. */
export function readImportTable(text: string, layout: Partial<CsvLayout> = {}): ImportTable {
  const table = JSON_START.test(text.slice(0, 1_000)) ? jsonTable(text) : csvTable(text, layout);
  // With a chosen separator the table is kept, so that the choice can be corrected.
  const isEmptyList = table.layout === null && table.rows.length === 0;
  if (table.columns.length < 2 && !isEmptyList && layout.separator === undefined) throw new ImportError('one-column');
  return table;
}

function csvTable(text: string, chosen: Partial<CsvLayout>): ImportTable {
  const { layout, head, skipped, header, rows } = readCsvTable(text, chosen);
  const width =
    layout.headerLine === null ? rows.reduce((most, { cells }) => Math.max(most, cells.length), 0) : header.length;
  // Spreadsheets pad rows to the widest one, or omit empty cells at the end.
  const isUsed = (at: number): boolean => Boolean(header[at]) || rows.some(({ cells }) => Boolean(cells[at]));
  const used = [...uniqueNames(header, width).entries()].filter(([at]) => isUsed(at));
  const named = (cells: readonly string[]): Cells =>
    Object.fromEntries(used.filter(([at]) => at < cells.length).map(([at, name]) => [name, cells[at]]));
  return {
    layout,
    head,
    skipped,
    columns: used.map(([, name]) => name),
    rows: rows.map(({ line, cells, written }) => ({
      line,
      cells: named(cells),
      ...(written && { written: named(written) }),
      ...(cells.slice(width).some((cell) => cell !== '') && {
        error: new ImportError('extra-cells', { cells: cells.length, columns: width }),
      }),
    })),
  };
}

/** A column without a name of its own is named after its position, as in `#3`. */
function uniqueNames(header: readonly string[], width: number): string[] {
  const seen = new Set<string>(['']);
  return Array.from({ length: width }, (_, at) => {
    const name = header[at] ?? '';
    const unique = seen.has(name) ? `#${at + 1} ${name}`.trim() : name;
    seen.add(unique);
    return unique;
  });
}

function jsonTable(text: string): ImportTable {
  let content: unknown;
  try {
    content = parseExactJson(text);
  } catch (error) {
    if (error instanceof SyntaxError) throw new ImportError('not-json', { reason: error.message });
    throw error;
  }
  const list = Array.isArray(content) ? content : (content as { records?: unknown } | null)?.records;
  if (!Array.isArray(list)) throw new ImportError('no-list');
  const rows = list.map((item: unknown, at) => ({
    line: at + 1,
    cells: (typeof item === 'object' && item !== null ? item : {}) as Cells,
  }));
  const columns = [...new Set(rows.flatMap(({ cells }) => Object.keys(cells)))];
  return { layout: null, head: [], skipped: [], columns, rows };
}
