/** Reads a file of lines, JSON or CSV as a list of values, in constant memory. */
import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { TextDecoder } from 'node:util';
import { CsvError, parse, type Info } from 'csv-parse';
import { exactJson, parseExactJson } from '#algorithms/exact-json.ts';
import { VALUE_LENGTH_MAX } from '#protocol/functions.ts';
import { formatBytes, formatCount } from '#core/shared/format.ts';
import { DIALECT, HEAD_CHARACTERS, HEAD_ROWS, headerOf, separatorOf } from '#core/shared/input/csv-layout.ts';
import { inputFormatOf } from '#core/shared/input/input-format.ts';

const BATCH_SIZE = 1_000;
/** Unlike the other formats, a JSON array is read whole. */
const JSON_BYTES_MAX = 50_000_000;
const TOO_LONG = `is longer than ${formatCount(VALUE_LENGTH_MAX)} characters. Pass large inputs as files`;

/** Yields batches of JSON texts. `onTitle` gets the number of rows above a table's header. */
export async function* readValues(file: string, onTitle: (rows: number) => void): AsyncGenerator<string[]> {
  const readers = { lines: readLines, 'json-lines': readJsonLines, json: readArray, table: readTable };
  try {
    yield* readers[inputFormatOf(file)](file, onTitle);
  } catch (error) {
    const isEncoding = (error as NodeJS.ErrnoException).code === 'ERR_ENCODING_INVALID_ENCODED_DATA';
    throw isEncoding ? new Error('it is not UTF-8. Save it in that encoding') : error;
  }
}

export function* inBatches<Item>(items: Iterable<Item>): Generator<Item[]> {
  let batch: Item[] = [];
  for (const item of items) {
    if (batch.push(item) < BATCH_SIZE) continue;
    yield batch;
    batch = [];
  }
  yield batch;
}

async function* textOf(file: string): AsyncGenerator<string> {
  let decoder: TextDecoder | undefined;
  for await (const bytes of createReadStream(file) as AsyncIterable<Buffer>) {
    // PowerShell redirects into UTF-16.
    decoder ??= new TextDecoder({ fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)] ?? 'utf-8', {
      fatal: true,
    });
    yield decoder.decode(bytes, { stream: true });
  }
  yield decoder?.decode() ?? '';
}

/** Converts each line that is not blank. */
async function* mapLines(file: string, toJson: (line: string) => string): AsyncGenerator<string[]> {
  let [number, rest] = [0, ''];
  const convert = (line: string): string[] => {
    number++;
    try {
      return line.trim() === '' ? [] : [withinLimit(toJson(line))];
    } catch (error) {
      throw new Error(`line ${number} ${error instanceof SyntaxError ? `is not JSON (${error.message})` : TOO_LONG}`);
    }
  };
  for await (const text of textOf(file)) {
    const lines = (rest + text).split(/\r?\n|\r(?!$)/);
    rest = lines.pop() ?? '';
    yield lines.flatMap(convert);
    if (rest.length > VALUE_LENGTH_MAX) throw new Error(`line ${number + 1} ${TOO_LONG}`);
  }
  yield convert(rest.replace(/\r$/, ''));
}

function withinLimit(json: string, what = 'it'): string {
  if (json.length > VALUE_LENGTH_MAX) throw new RangeError(`${what} ${TOO_LONG}`);
  return json;
}

const readLines = (file: string): AsyncGenerator<string[]> => mapLines(file, (line) => JSON.stringify(line));

const readJsonLines = (file: string): AsyncGenerator<string[]> =>
  mapLines(file, (line) => {
    JSON.parse(line);
    return line.trim();
  });

async function* readArray(file: string): AsyncGenerator<string[]> {
  await using handle = await open(file);
  if ((await handle.stat()).size > JSON_BYTES_MAX)
    throw new Error(`it is larger than ${formatBytes(JSON_BYTES_MAX)}. Save one value on each line of a .jsonl file`);
  const values = parseExactJson((await Array.fromAsync(textOf(file))).join(''));
  if (!Array.isArray(values)) throw new Error('it is not an array');
  yield* inBatches(values.map((value, at) => withinLimit(exactJson(value), `value ${at + 1}`)));
}

type Row = { line: number; cells: string[] };

async function* rowsOf(file: string, delimiter: string, trim: boolean): AsyncGenerator<Row> {
  const parser = parse({ ...DIALECT, delimiter, trim, info: true, max_record_size: VALUE_LENGTH_MAX });
  try {
    for await (const row of Readable.from(textOf(file)).compose<Readable>(parser)) {
      const { record: cells, info } = row as { record: string[]; info: Info };
      if (cells.some((cell) => cell.trim() !== '')) yield { line: info.lines, cells };
    }
  } catch (error) {
    const isTooLong = error instanceof CsvError && error.code === 'CSV_MAX_RECORD_SIZE';
    throw isTooLong ? new Error(`line ${String(error['lines'])} ${TOO_LONG}`) : error;
  }
}

/** Each row becomes an object of texts. */
async function* readTable(file: string, onTitle: (rows: number) => void): AsyncGenerator<string[]> {
  const [start = ''] = await Readable.from(textOf(file)).take(1).toArray();
  const separator = separatorOf(String(start).slice(0, HEAD_CHARACTERS));
  const head: Row[] = await Readable.from(rowsOf(file, separator, false))
    .take(HEAD_ROWS)
    .toArray();
  const header = headerOf(head);
  if (header === undefined) return;
  onTitle(head.indexOf(header));
  // Below a header such as `a, b`, the spaces around cells are layout too.
  const isPadded = header.cells.some((cell) => cell !== cell.trim());
  let names: string[] | undefined;
  let batch: string[] = [];
  for await (const { line, cells } of rowsOf(file, separator, isPadded)) {
    if (line < header.line) continue;
    if (names === undefined) names = columnsOf(cells);
    else if (cells.slice(names.length).some((cell) => cell !== ''))
      throw new Error(`line ${line} has more cells than the header on line ${header.line} has names`);
    else {
      const fields = names.map((name, at) => `${name}:${JSON.stringify(cells[at] ?? '')}`);
      if (batch.push(withinLimit(`{${fields.join(',')}}`, `line ${line}`)) < BATCH_SIZE) continue;
      yield batch;
      batch = [];
    }
  }
  yield batch;
}

/** The names as JSON, without the empty cells at the end. */
function columnsOf(header: readonly string[]): string[] {
  const names = header.slice(0, header.findLastIndex(Boolean) + 1).map((name) => JSON.stringify(name));
  const repeated = names.find((name, at) => names.indexOf(name) !== at);
  if (repeated !== undefined) throw new Error(`the header has the column ${repeated} twice`);
  return names;
}
