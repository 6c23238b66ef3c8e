/**
 * Exports records. CSV: `key,content_type,encoding,value,version,updated_at,checksum`. JSON: `{"records":[…]}`, as
 * accepted by POST /records. An export re-imports byte for byte; version and time are informational. `checksum` lets an
 * import detect edited rows.
 */
import { crc32c } from '#containers/cluster/algorithms/crc32c.ts';
import { exactJson, parseExactJson } from '#algorithms/exact-json.ts';
import { FORMULA } from '../../shared/chart/csv-text.ts';
import { bytesOf, isJsonType, textOf } from './value-text.ts';

const WHOLE_NUMBER = /^(?:0|[1-9]\d{0,14})$/;
const TRUTH_VALUE = /^\s*(?:true|false|vrai|faux|verdadero|falso|wahr|falsch)\s*$/i;
/** A spreadsheet will not mistake text longer than this for a date or a number. */
const LENGTH_MAX = 40;
/** Letters and words that can be part of a number, time or date (`e`, `pm`, `th`), in several languages. */
const NUMERIC_AFFIX = /^(?:e|[ap]m?|[dhtz]|de|del|er|st|nd|rd|th|uhr|utc|gmt)$/i;
/**
 * Matches the start of a month name in several languages, which a spreadsheet may read as a date. A false match only
 * causes harmless quoting.
 */
const MONTH =
  /^(?:jan|ene|f[eé]v|feb|mar|m[aä]r|a[pvb]r|ma[iy]|ju[inl]|ao[uû]|a[ug][og]|sep|set|o[ck]t|out|nov|d[eé][ciz])/i;

/**
 * Whether a spreadsheet would leave the cell unchanged. Spreadsheets evaluate formulas, and reformat numbers and dates.
 */
function isSpreadsheetSafe(text: string): boolean {
  if (FORMULA.test(text) || TRUTH_VALUE.test(text)) return false;
  if (text.length > LENGTH_MAX || !/\p{N}/u.test(text) || WHOLE_NUMBER.test(text)) return true;
  const words = text.match(/\p{Script=Latin}+/gu) ?? [];
  // Text that starts with a word is safe unless the word is a month: `May 5` would become a date.
  if (/^\s*\p{Script=Latin}/u.test(text)) return !MONTH.test(words[0] ?? '');
  return words.some((word) => !NUMERIC_AFFIX.test(word) && !MONTH.test(word));
}

/** Excel splits CSV at semicolons where the comma is the decimal mark. */
export const FILE_FORMATS = ['csv', 'csv-semicolon', 'json'] as const;
export type FileFormat = (typeof FILE_FORMATS)[number];
const separatorOf = (format: FileFormat): string => (format === 'csv' ? ',' : ';');
export type FileRecord = { key: string; version: number; contentType: string; updatedAt: string; valueBase64: string };

const COLUMNS = ['key', 'content_type', 'encoding', 'value', 'version', 'updated_at', 'checksum'] as const;

/**
 * The values of the `encoding` column, which says how `value` is written. `quoted` means that the key, content type and
 * value each start with an extra apostrophe. The apostrophe stops a spreadsheet from reformatting the cell or
 * evaluating it as a formula.
 */
export const ENCODINGS = ['text', 'base64', 'quoted', 'quoted-base64'] as const;

/** Without a byte order mark, Excel reads CSV in the system's legacy code page. */
export const fileStart = (format: FileFormat): string =>
  format === 'json' ? '{"records":[\n' : `\ufeff${COLUMNS.join(separatorOf(format))}\r\n`;
export const fileEnd = (format: FileFormat): string => (format === 'json' ? '\n]}\n' : '');

/**
 * Serialises one page of records. `isFirst` is true if no records have been written yet, so that JSON needs no leading
 * comma.
 */
export function filePage(format: FileFormat, records: readonly FileRecord[], isFirst: boolean): string {
  if (format !== 'json') return records.map((record) => csvRow(record, separatorOf(format))).join('');
  const rows = records.map((record) => exactJson(jsonRow(record))).join(',\n');
  return rows === '' || isFirst ? rows : `,\n${rows}`;
}

const encoder = new TextEncoder();

/** CRC-32C of a record's key, type and value. The `crc-` prefix stops spreadsheets from reading it as a number. */
export function checksumOf(key: string, contentType: string, value: Uint8Array): string {
  const head = encoder.encode(`${key}\n${contentType}\n`);
  const all = new Uint8Array(head.length + value.length);
  all.set(head);
  all.set(value, head.length);
  return `crc-${crc32c(all).toString(16).padStart(8, '0')}`;
}

function csvRow({ key, contentType, valueBase64, version, updatedAt }: FileRecord, separator: string): string {
  const bytes = bytesOf(valueBase64);
  const text = textOf(bytes);
  const content = [key, contentType, text ?? valueBase64];
  const isSafe = content.every(isSpreadsheetSafe);
  const [keyCell, typeCell, value] = isSafe ? content : content.map((cell) => `'${cell}`);
  const encoding = isSafe ? (text === null ? 'base64' : 'text') : text === null ? 'quoted-base64' : 'quoted';
  const cells = [keyCell, typeCell, encoding, value, String(version), updatedAt, checksumOf(key, contentType, bytes)];
  return `${cells.map((cell = '') => quoted(cell)).join(separator)}\r\n`;
}

function quoted(cell: string): string {
  return /[",;\t\r\n]|^\s|\s$/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
}

function jsonRow({ key, contentType, valueBase64, version, updatedAt }: FileRecord): object {
  const text = textOf(bytesOf(valueBase64));
  if (text === null) return { key, contentType, valueBase64, version, updatedAt };
  if (!isJsonType(contentType)) return { key, contentType, value: text, version, updatedAt };
  try {
    const value = parseExactJson(text);
    // Embed as JSON only if it round-trips exactly, whitespace included.
    if (exactJson(value) === text) return { key, contentType, value, version, updatedAt };
  } catch {
    // Labelled as JSON but invalid: fall back to Base64.
  }
  return { key, contentType, valueBase64, version, updatedAt };
}
