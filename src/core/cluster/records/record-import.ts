/**
 * Turns the rows of an imported table into records: Orrery's own exports, even if a spreadsheet or converter has
 * rewritten them, and any other table.
 */
import { exactJson } from '#algorithms/exact-json.ts';
import { OrreryError } from '#protocol/errors.ts';
import {
  BULK_RECORDS_MAX,
  checkKey,
  CONTENT_TYPE_DEFAULT,
  VALUE_BYTES_MAX,
} from '#containers/cluster/protocol/record-limits.ts';
import type { BulkRecord } from '#containers/cluster/protocol/records.ts';
import { fieldsByColumn, fieldsOf, type ColumnChoice, type Fields } from './import-columns.ts';
import { ImportError } from './import-error.ts';
import type { Cells, ImportTable, TableRow } from './import-table.ts';
import { checksumOf, ENCODINGS } from './record-file.ts';
import { base64Of, bytesOf, isJsonType, textOf } from './value-text.ts';

const TEXT_DEFAULT = 'text/plain; charset=utf-8';
/**
 * Maximum size of one batch of imported records, in Base64 characters. Each batch is sent to the panel as one RPC
 * message.
 */
const BATCH_CHARACTERS_MAX = 2_000_000;
const SAMPLE_LENGTH = 80;

/** A row of an imported file, with either the record to write or the validation error (`error`). */
export type ImportRow = {
  line: number;
  key: string;
  bytes: number;
  contentType: string;
  /** The beginning of the value. */
  sample: string;
  /** Whether the row was edited after export, so that its checksum no longer matches. */
  isChanged: boolean;
  /** When the record was last written before its export; null if the row does not say, and empty if that is unreadable. */
  updatedAt: string | null;
} & ({ record: BulkRecord; error: null } | { record: null; error: ImportError | OrreryError });

/** `ignored` lists the columns of which nothing is stored. */
export type RecordFile = { rows: ImportRow[]; ignored: string[] };

/** An invalid row is returned with its error. */
export function recordsOf(table: ImportTable, choice: ColumnChoice): RecordFile {
  const byColumn = fieldsByColumn(table, choice);
  const chosen = [choice.key, choice.contentType];
  const ignored = table.columns.filter(
    (name) => choice.value !== null && !byColumn.has(name) && !chosen.includes(name),
  );
  // A converter may have flattened the value into columns such as `value.id`. An empty value would lose that data.
  const valueParts = byColumn.has(choice.value ?? '') ? ignored.filter((name) => /^value\W/i.test(name)) : [];
  const read = (cells: Cells): Fields => ({
    ...(table.layout !== null && { encoding: 'text' }),
    ...fieldsOf(cells, choice, byColumn),
  });
  const entryOf = ({ line, cells, written, error }: TableRow): Entry => {
    const column = valueParts.find((name) => !isAbsent(cells[name]));
    const trimmed = read(cells);
    return {
      line,
      error: error ?? (column === undefined ? null : new ImportError('split-value', { column })),
      // A key with spaces around it would be a different record that looks the same.
      readings: written === undefined ? [trimmed] : [read(written), trimmed, { ...read(written), key: trimmed.key }],
    };
  };
  const lineByKey = new Map<string, number>();
  return { rows: table.rows.map((row) => importRow(entryOf(row), lineByKey)), ignored };
}

/** A row has several `readings` if it has spaces around unquoted cells. */
type Entry = { line: number; error: ImportError | null; readings: Fields[] };
type Content = { key: string; contentType: string; value: Uint8Array };

/** Validates one row. `lineByKey` collects the keys of the rows so far, to detect duplicates. */
function importRow({ line, error: rowError, readings }: Entry, lineByKey: Map<string, number>): ImportRow {
  const rawKey = readings.at(-1)?.key;
  const blankRow = {
    line,
    key: typeof rawKey === 'string' || isAbsent(rawKey) ? String(rawKey ?? '') : exactJson(rawKey),
    bytes: 0,
    contentType: '',
    updatedAt: timeOf(readings.at(-1)?.updatedAt),
  };
  try {
    if (rowError !== null) throw rowError;
    const { content, isChanged } = contentOf(readings);
    const { key, contentType, value } = content;
    checkKey(key);
    const earlier = lineByKey.get(key);
    if (earlier !== undefined) throw new ImportError('duplicate-key', { line: earlier });
    lineByKey.set(key, line);
    if (value.length > VALUE_BYTES_MAX) throw new OrreryError('too-large', { limit: VALUE_BYTES_MAX });
    const record = { key, contentType, valueBase64: base64Of(value) };
    const sample = textOf(value.subarray(0, 4 * SAMPLE_LENGTH))?.slice(0, SAMPLE_LENGTH) ?? '';
    return { ...blankRow, key, bytes: value.length, contentType, sample, isChanged, record, error: null };
  } catch (error) {
    if (!(error instanceof ImportError || error instanceof OrreryError)) throw error;
    return { ...blankRow, sample: '', isChanged: false, record: null, error };
  }
}

/** A spreadsheet may have rewritten the time without its zone. */
function timeOf(cell: unknown): string | null {
  if (isAbsent(cell)) return null;
  return typeof cell === 'string' && /^\d{4}-.*(?:Z|[+-]\d\d:\d\d)$/.test(cell) ? cell : '';
}

/** Returns the reading that matches the export's checksum, or else the last, and whether the row was edited. */
function contentOf(readings: Entry['readings']): { content: Content; isChanged: boolean } {
  const [first = {}, ...others] = readings;
  const content = decodeFields(first);
  const expected = typeof first.checksum === 'string' ? first.checksum.trim().toLowerCase() : '';
  const isIntact = expected !== '' && expected === checksumOf(content.key, content.contentType, content.value);
  if (isIntact || others.length === 0) return { content, isChanged: expected !== '' && !isIntact };
  return contentOf(others);
}

const encoder = new TextEncoder();
const isAbsent = (value: unknown): boolean => value === undefined || value === null || value === '';

function decodeFields(fields: Fields): Content {
  const { key, contentType } = fields;
  if (isAbsent(key)) throw new ImportError('no-key');
  if (typeof key !== 'string') throw new ImportError('key-not-text');
  if (!isAbsent(contentType) && typeof contentType !== 'string') throw new ImportError('type-not-text');
  const encoding = encodingOf(fields.encoding);
  // In a `quoted` row, the export prefixed the cells with an apostrophe to protect them from spreadsheets.
  const unquote = (text: string): string => (encoding.startsWith('quoted') ? text.replace(/^'/, '') : text);
  const declaredType = typeof contentType === 'string' ? unquote(contentType.trim()) : '';
  const options = { isJson: isJsonType(declaredType), isBase64: encoding.endsWith('base64'), unquote };
  const { value, defaultType } = valueOf(fields, options);
  return { key: unquote(key), contentType: declaredType || defaultType, value };
}

function encodingOf(input: unknown): string {
  const encoding =
    String(input ?? '')
      .trim()
      .toLowerCase() || 'text';
  if ((ENCODINGS as readonly string[]).includes(encoding)) return encoding;
  throw new ImportError('unknown-encoding', { encoding, known: ENCODINGS.join(', ') });
}

/** `unquote` removes the apostrophe that the export put before the cells of a `quoted` row. */
type ValueOptions = { isJson: boolean; isBase64: boolean; unquote(text: string): string };

/** `defaultType` is the content type to use if the row does not specify one. */
type DecodedValue = { value: Uint8Array; defaultType: string };

function withDetectedType(value: Uint8Array): DecodedValue {
  return { value, defaultType: textOf(value) === null ? CONTENT_TYPE_DEFAULT : TEXT_DEFAULT };
}

/** Decodes a row's value. A row with an `encoding` field comes from a CSV file, or from CSV converted to JSON. */
function valueOf({ value, valueBase64, encoding }: Fields, options: ValueOptions): DecodedValue {
  const hasBase64 = !isAbsent(valueBase64);
  if (hasBase64 && !isAbsent(value)) throw new ImportError('two-values');
  if (value === undefined && valueBase64 === undefined) throw new ImportError('no-value');
  if (hasBase64) return withDetectedType(fromBase64(valueBase64, options));

  const isFromCsv = encoding !== undefined;
  // CSV-to-JSON converters write null for an empty cell.
  const isEmpty = value === undefined || (value === null && isFromCsv);
  if (isEmpty) return withDetectedType(new Uint8Array());
  if (typeof value !== 'string') return { value: encoder.encode(exactJson(value)), defaultType: 'application/json' };
  if (options.isBase64) return withDetectedType(fromBase64(value, options));

  // If the content type is JSON, a string from a JSON file is stored with its quotes. A CSV cell is stored as it is.
  const isJsonString = options.isJson && !isFromCsv;
  return withDetectedType(encoder.encode(isJsonString ? exactJson(value) : options.unquote(value)));
}

function fromBase64(value: unknown, { unquote }: ValueOptions): Uint8Array {
  try {
    if (typeof value === 'string') return bytesOf(unquote(value));
  } catch {
    // Falls through to the error below.
  }
  throw new ImportError('not-base64');
}

/** Splits rows into batches within the limits of POST /records and of an RPC message, in order. */
export function importBatchesOf(rows: readonly ImportRow[]): ImportRow[][] {
  const batches: ImportRow[][] = [];
  let room = 0;
  for (const row of rows) {
    if (row.record === null) continue;
    const size = row.record.valueBase64?.length ?? 0;
    const batch = batches.at(-1);
    if (batch === undefined || batch.length >= BULK_RECORDS_MAX || size > room) {
      batches.push([row]);
      room = BATCH_CHARACTERS_MAX - size;
    } else {
      batch.push(row);
      room -= size;
    }
  }
  return batches;
}
