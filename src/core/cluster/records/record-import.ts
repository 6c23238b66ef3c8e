/**
 * Parses record files for import: Orrery's own exports (even if a spreadsheet or converter has rewritten them) and
 * tables written by hand.
 */
import { exactJson, parseExactJson } from '#containers/cluster/algorithms/exact-json.ts';
import { OrreryError } from '#protocol/errors.ts';
import {
  BULK_RECORDS_MAX,
  checkKey,
  CONTENT_TYPE_DEFAULT,
  VALUE_BYTES_MAX,
} from '#containers/cluster/protocol/record-limits.ts';
import type { BulkRecord } from '#containers/cluster/protocol/records.ts';
import { parseCsv } from './csv.ts';
import { checksumOf, ENCODINGS, type FileFormat } from './record-file.ts';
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
} & ({ record: BulkRecord; error: null } | { record: null; error: OrreryError });

/** A parsed file. `ignored` lists the names of unrecognised columns or fields. */
export type RecordFile = { rows: ImportRow[]; ignored: string[] };

/**
 * Parses a file into rows. An invalid row is returned with its error. Throws `unprocessable` only if the file as a
 * whole is unreadable.
 */
export function readRecordFile(text: string, format: FileFormat): RecordFile {
  const lineByKey = new Map<string, number>();
  const { entries, ignored } = format === 'csv' ? csvEntries(text) : jsonEntries(text);
  return { rows: entries.map((entry) => importRow(entry, lineByKey)), ignored };
}

/** The known CSV columns and JSON fields, keyed by their name in lower case without spaces or punctuation. */
const FIELDS = {
  key: 'key',
  value: 'value',
  valuebase64: 'valueBase64',
  contenttype: 'contentType',
  encoding: 'encoding',
  checksum: 'checksum',
  version: 'version',
  updatedat: 'updatedAt',
  size: 'size',
  replicas: 'replicas',
} as const;
type Field = (typeof FIELDS)[keyof typeof FIELDS];

function fieldOf(name: string): Field | null {
  const normalised = name.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, '');
  return Object.hasOwn(FIELDS, normalised) ? FIELDS[normalised as keyof typeof FIELDS] : null;
}

/** The fields of one row. */
type Fields = Partial<Record<Field, unknown>>;
/**
 * A parsed row. `readings` normally has one element. If a CSV row has spaces around unquoted cells, it has two: the
 * untrimmed fields, then the trimmed ones.
 */
type Entry = { line: number; error: OrreryError | null; readings: Fields[] };
type Content = { key: string; contentType: string; value: Uint8Array };

const unprocessable = (reason: string): OrreryError => new OrreryError('unprocessable', { reason });

/** Validates one row. `lineByKey` collects the keys of the rows so far, to detect duplicates. */
function importRow({ line, error: rowError, readings }: Entry, lineByKey: Map<string, number>): ImportRow {
  const rawKey = readings.at(-1)?.key;
  const blankRow = {
    line,
    key: typeof rawKey === 'string' ? rawKey : exactJson(rawKey ?? null),
    bytes: 0,
    contentType: '',
  };
  try {
    if (rowError !== null) throw rowError;
    const { content, isChanged } = contentOf(readings);
    const { key, contentType, value } = content;
    checkKey(key);
    const earlier = lineByKey.get(key);
    if (earlier !== undefined) throw unprocessable(`the key is already on line ${earlier}`);
    lineByKey.set(key, line);
    if (value.length > VALUE_BYTES_MAX) throw new OrreryError('too-large', { limit: VALUE_BYTES_MAX });
    const record = { key, contentType, valueBase64: base64Of(value) };
    const sample = textOf(value.subarray(0, 4 * SAMPLE_LENGTH))?.slice(0, SAMPLE_LENGTH) ?? '';
    return { ...blankRow, key, bytes: value.length, contentType, sample, isChanged, record, error: null };
  } catch (error) {
    if (!(error instanceof OrreryError)) throw error;
    return { ...blankRow, sample: '', isChanged: false, record: null, error };
  }
}

/**
 * Returns a row's content, and whether it was edited after export. `readings` may hold two versions of the row,
 * untrimmed and trimmed. The first version that matches the exported checksum is used. If none matches, the last is
 * used.
 */
function contentOf(readings: Entry['readings']): { content: Content; isChanged: boolean } {
  let content: Content | null = null;
  let isChanged = false;
  for (const fields of readings) {
    content = decodeFields(fields);
    const { key, contentType, value } = content;
    const expected = typeof fields.checksum === 'string' ? fields.checksum.trim().toLowerCase() : '';
    isChanged = expected !== '' && expected !== checksumOf(key, contentType, value);
    if (expected !== '' && !isChanged) break;
  }
  if (content === null) throw unprocessable('the row is empty');
  return { content, isChanged };
}

const encoder = new TextEncoder();
const isAbsent = (value: unknown): boolean => value === undefined || value === null || value === '';

function decodeFields(fields: Fields): Content {
  const { key, contentType } = fields;
  if (typeof key !== 'string') throw unprocessable('the key is not text');
  if (!isAbsent(contentType) && typeof contentType !== 'string') throw unprocessable('the content type is not text');
  const encoding = encodingOf(fields.encoding);
  // In a `quoted` row, the export prefixed the cells with an apostrophe to protect them from spreadsheets.
  const unquote = (text: string): string => (encoding.startsWith('quoted') ? text.replace(/^'/, '') : text);
  const declaredType = typeof contentType === 'string' ? unquote(contentType.trim()) : '';
  const options = { isJson: isJsonType(declaredType), isBase64: encoding.endsWith('base64'), unquote };
  const { value, defaultType } = valueOf(fields, options);
  return { key: unquote(key), contentType: declaredType || defaultType, value };
}

function encodingOf(input: unknown): string {
  const encoding = isAbsent(input) ? 'text' : String(input).trim().toLowerCase();
  if ((ENCODINGS as readonly string[]).includes(encoding)) return encoding;
  throw unprocessable(`the encoding is ${encoding}, not one of ${ENCODINGS.join(', ')}`);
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
  const hasBoth = hasBase64 && !isAbsent(value);
  const hasNeither = value === undefined && valueBase64 === undefined;
  if (hasBoth || hasNeither) throw unprocessable('a record has either value or valueBase64');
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
  throw unprocessable('the value is not base64');
}

type Entries = { entries: Entry[]; ignored: string[] };

function csvEntries(text: string): Entries {
  const separator = separatorOf(text);
  const all = separator === null ? [] : parseCsv(text, separator);
  const headerIndex = all.findIndex(({ cells }) => isHeaderRow(cells));
  const names = all[headerIndex]?.cells ?? [];
  const columns = names.map(fieldOf);
  if (headerIndex < 0) {
    throw unprocessable(
      'a line must name the columns, among them key and value, separated by commas, semicolons or tabs',
    );
  }
  const lastRequiredColumn = Math.max(
    columns.indexOf('key'),
    columns.findIndex((column) => column?.startsWith('value')),
  );
  const rows = all.slice(headerIndex + 1).filter(({ cells }) => cells.some((cell) => cell !== ''));
  const entries = rows.map(({ line, cells, raw }): Entry => {
    // Accept rows with more or fewer cells than the header, if key and value are present and the extra cells are empty.
    // Spreadsheets pad rows to the widest row, or omit trailing empty cells.
    const isCompleteRow = cells.length > lastRequiredColumn && cells.slice(columns.length).every((cell) => cell === '');
    const readings = [raw, cells].flatMap((input) => (input === undefined ? [] : [fieldsOf(columns, input)]));
    if (isCompleteRow) return { line, readings, error: flattenedValueError(names, columns, cells) };
    const reason = `it has ${cells.length} cells, and there are ${columns.length} columns`;
    return { line, readings, error: unprocessable(reason) };
  });
  const ignored = names.filter((name, at) => name !== '' && columns[at] === null);
  return { entries, ignored };
}

function fieldsOf(columns: readonly (Field | null)[], cells: readonly string[]): Fields {
  const fields: Fields = { encoding: 'text' };
  for (const [at, field] of columns.entries()) if (field !== null) fields[field] = cells[at];
  return fields;
}

/**
 * Returns an error if a converter has flattened the value into columns such as `value.id`. Importing such a row with an
 * empty value would lose data.
 */
function flattenedValueError(names: readonly string[], columns: readonly (Field | null)[], cells: readonly string[]) {
  const part = names.find((name, at) => columns[at] === null && /^value\W/i.test(name) && (cells[at] ?? '') !== '');
  return part === undefined ? null : unprocessable(`its value is spread over columns such as ${part}`);
}

const SEPARATORS = [',', ';', '\t', '|'];
/** The header must be within this many characters of the start; title lines may precede it. */
const HEAD_CHARACTERS = 10_000;

function isHeaderRow(cells: readonly string[]): boolean {
  const fields = cells.map(fieldOf);
  return fields.includes('key') && (fields.includes('value') || fields.includes('valueBase64'));
}

/** Returns the separator that the header line uses; null if no header line is found. */
function separatorOf(text: string): string | null {
  const lines = text.slice(0, HEAD_CHARACTERS).split(/[\r\n]+/);
  return SEPARATORS.find((separator) => lines.some((line) => isHeaderRow(line.split(separator)))) ?? null;
}

function jsonEntries(text: string): Entries {
  let content: unknown;
  try {
    content = parseExactJson(text.replace(/^\ufeff/, ''));
  } catch (error) {
    if (error instanceof OrreryError) throw error;
    throw unprocessable(`it is not JSON: ${error instanceof Error ? error.message : ''}`);
  }
  const list = Array.isArray(content) ? content : (content as { records?: unknown } | null)?.records;
  if (!Array.isArray(list)) throw unprocessable('it is neither a list nor an object with a list called records');
  const ignored = new Set<string>();
  const entries = list.map((row: unknown, at): Entry => {
    const fields: Fields = {};
    for (const [name, value] of Object.entries(row ?? {})) {
      const field = fieldOf(name);
      if (field === null) ignored.add(name);
      else fields[field] = value;
    }
    return { line: at + 1, readings: [fields], error: null };
  });
  return { entries, ignored: [...ignored] };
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
