import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseCsv } from './csv.ts';
import { FILE_FORMATS, fileEnd, filePage, fileStart, type FileFormat, type FileRecord } from './record-file.ts';
import { importBatchesOf, readRecordFile } from './record-import.ts';
import { base64Of, bytesOf, hexRows, textOf } from './value-text.ts';

const encode = (text: string): string => base64Of(new TextEncoder().encode(text));
const reasons = (text: string, format: 'csv' | 'json') =>
  readRecordFile(text, format).rows.map(({ line, error }) => [line, error?.message ?? null]);

describe('an export is imported unchanged', () => {
  const value = fc.oneof(
    fc.uint8Array({ maxLength: 40 }).map((bytes) => base64Of(bytes)),
    fc.string({ unit: 'grapheme' }).map(encode),
    fc
      .constantFrom(
        '01234',
        '=1+1',
        "'a",
        ' b ',
        '1.50',
        '{"n":12345678901234567890}',
        '{ "a": 1 }',
        '[1,2]',
        'no json',
        '"text"',
        '',
      )
      .map(encode),
  );
  const record = fc.record({
    key: fc.string({ minLength: 1, maxLength: 20, unit: 'grapheme' }),
    version: fc.nat(),
    contentType: fc.constantFrom('text/plain', 'application/json', 'application/octet-stream', 'a/b; c="d, e"'),
    updatedAt: fc.constant('2026-11-26T00:00:00.000Z'),
    valueBase64: value,
  });
  test.each(FILE_FORMATS)('%s', (format) => {
    fc.assert(
      fc.property(fc.uniqueArray(record, { selector: ({ key }) => key, maxLength: 12 }), fc.nat(12), (records, cut) => {
        const pages: FileRecord[][] = [records.slice(0, cut), records.slice(cut)];
        const body = pages.map((page, at) => filePage(format, page, at === 0 || pages[0]?.length === 0)).join('');
        const { rows } = readRecordFile(fileStart(format) + body + fileEnd(format), format);
        const expected = records.map(({ key, contentType, valueBase64 }) => ({ key, contentType, valueBase64 }));
        expect(rows.map((row) => row.record)).toEqual(expected);
        expect(rows.every(({ isChanged }) => !isChanged)).toBe(true);
      }),
    );
  });
});

describe('csv', () => {
  test('parses quotes, commas and line breaks in cells, and tracks line numbers', () => {
    expect(parseCsv('\ufeffa,"b ""c"", d"\r\n\n"two\nlines",x\n""\n')).toEqual([
      { line: 1, cells: ['a', 'b "c", d'] },
      { line: 3, cells: ['two\nlines', 'x'] },
      { line: 5, cells: [''] },
    ]);
  });

  test('parses a file with CR line endings', () => {
    expect(parseCsv('key,value\ra,"1\r2"\rb,3\r')).toEqual([
      { line: 1, cells: ['key', 'value'] },
      { line: 2, cells: ['a', '1\r2'] },
      { line: 4, cells: ['b', '3'] },
    ]);
  });

  test('large files without a line feed take linear time', () => {
    const parse = (part: string) => {
      const before = process.threadCpuUsage();
      const cells = parseCsv(part.repeat(500_000)).reduce((sum, row) => sum + row.cells.length, 0);
      return { cells, cpu: process.threadCpuUsage(before).user };
    };
    const baseline = parse('k,v\n');
    const results = [parse('k,v\r'), parse('k,"v",')];
    expect(results.map(({ cells }) => cells)).toEqual([1_000_000, 1_000_001]);
    // A ratio of processor times, so load does not affect it. A quadratic parser needs hundreds of times the baseline.
    for (const { cpu } of results) expect(cpu / baseline.cpu).toBeLessThan(20);
  });

  test('an unclosed quote is rejected with its line number', () => {
    expect(() => parseCsv('key,value\na,"open\n')).toThrow('the quote on line 2 is never closed');
  });

  test('each invalid row gets an error message, and valid rows are kept', () => {
    const file = [
      'value,key,encoding',
      'v,good,',
      'v,,text',
      'v,good,text',
      '***,bytes,base64',
      'v,enc,rot13',
      'v',
      `${'x'.repeat(300_000)},large,`,
    ];
    const found = reasons(file.join('\n'), 'csv');
    expect(found.map(([line]) => line)).toEqual([2, 3, 4, 5, 6, 7, 8]);
    expect(found[0]?.[1]).toBeNull();
    const words = ['is empty', 'already on line 2', 'not base64', 'rot13', '1 cells', '262144'];
    for (const [at, word] of words.entries()) expect(found[at + 1]?.[1]).toContain(word);
  });

  test('a file without the required columns is rejected as a whole', () => {
    expect(() => readRecordFile('name,content\na,b', 'csv')).toThrow('key and value');
    expect(() => readRecordFile('', 'csv')).toThrow('key and value');
  });
});

describe('json', () => {
  test('parses a list of records, and stores non-string values as JSON', () => {
    const { rows } = readRecordFile('[{"key":"a","value":{"n":1}},{"key":"b","value":"t"}]', 'json');
    const [first, second] = rows;
    expect(first?.record).toEqual({ key: 'a', contentType: 'application/json', valueBase64: encode('{"n":1}') });
    expect(second?.record).toMatchObject({ contentType: 'text/plain; charset=utf-8', valueBase64: encode('t') });
  });

  test('rejects invalid rows and invalid files', () => {
    expect(
      reasons('{"records":[null,{"key":1,"value":""},{"key":"a"}]}', 'json').map(([, why]) => why !== null),
    ).toEqual([true, true, true]);
    expect(() => readRecordFile('{"rows":[]}', 'json')).toThrow('records');
    expect(() => readRecordFile('{', 'json')).toThrow('not JSON');
  });
});

test('batches hold at most 1,000 records, and fit into one message', () => {
  const rows = (count: number, size: number) =>
    readRecordFile(
      JSON.stringify(Array.from({ length: count }, (_, at) => ({ key: `k${at}`, value: 'x'.repeat(size) }))),
      'json',
    ).rows;
  expect(importBatchesOf(rows(2_100, 1)).map((lot) => lot.length)).toEqual([1_000, 1_000, 100]);
  expect(importBatchesOf(rows(12, 250_000)).map((lot) => lot.length)).toEqual([5, 5, 2]);
});

test('formats bytes as text and as hexadecimal', () => {
  expect([textOf(bytesOf(encode('héllo\n'))), textOf(Uint8Array.of(0xff)), textOf(Uint8Array.of(0))]).toEqual([
    'héllo\n',
    null,
    null,
  ]);
  const bytes = Uint8Array.from({ length: 20 }, (_, at) => at + 60);
  expect(hexRows(bytes, 1, 5)).toEqual([`00010  4c 4d 4e 4f${' '.repeat(36)}  LMNO`]);
});

describe('CSV as spreadsheets save it', () => {
  const valuesOf = (text: string) =>
    readRecordFile(text, 'csv').rows.map(({ key, record }) => [
      key,
      record === null ? null : Buffer.from(record.valueBase64 ?? '', 'base64').toString(),
    ]);

  test.each([
    ['semicolons', 'key;value\r\na;1,5\r\n'],
    ['tabs', 'key\tvalue\na\t1,5\n'],
    ['quoted names', '"key";"value"\n"a";"1,5"\n'],
    ['a title above', 'Values of March;\r\n;\r\nKey;Value\r\na;1,5\r\n'],
    ['rows cut short', 'key;value;encoding;version\r\na;1,5\r\n'],
    ['padded rows', 'key;value;;\r\na;1,5;;\r\n;;;\r\n'],
    ['blank lines, and words typed by hand', 'key,encoding,value\n  \na, Text ,"1,5"\n'],
    ['spaces after commas', 'key, value\na , "1,5"\n'],
    ['a line that names the separator', 'sep=;\r\nkey;value\r\na;1,5\r\n'],
  ])('with %s', (_, text) => expect(valuesOf(text)).toEqual([['a', '1,5']]));
});

describe('a spreadsheet between export and import', () => {
  const fileOf = (records: Record<string, string>, format: FileFormat = 'csv') => {
    const rows = Object.entries(records).map(([key, value]): FileRecord => {
      return { key, contentType: 'text/plain', valueBase64: encode(value), version: 1, updatedAt: '2026' };
    });
    return fileStart(format) + filePage(format, rows, true) + fileEnd(format);
  };
  const cellsOf = (records: Record<string, string>) => parseCsv(fileOf(records)).slice(1);

  test.each([
    '=1+1',
    '+1',
    '-x',
    '@SUM(1)',
    ' =1',
    '＝1+1',
    '=HYPERLINK("http://x")',
    '01234',
    '12345678901234567890',
    '1.50',
    '1,5',
    '1E5',
    '12:30',
    '3/4',
    '50 %',
    'TRUE',
    'faux',
    '2026-12-22T10:00:00Z',
    '5 May 2020',
    '12 mars',
    'Sep-12',
  ])('%s is escaped, both as a key and as a value', (text) => {
    for (const { cells } of cellsOf({ [text]: 'a', b: text, c: 'plain' }).slice(0, 2))
      expect(cells).not.toContain(text);
    expect(readRecordFile(fileOf({ [text]: text }), 'csv').rows).toMatchObject([{ key: text, isChanged: false }]);
  });

  test('text that spreadsheets leave unchanged is not escaped', () => {
    const plain = {
      'user-42': '42',
      a1: 'Q1',
      e2: 'http://example.org/1',
      'weather/paris': 'Rain, 4 °C',
      n: '{"id":1}',
      long: 'a text with 1.5 in it',
    };
    expect(cellsOf(plain).map(({ cells }) => [cells[0], cells[3]])).toEqual(Object.entries(plain));
  });

  test('only the rows that it changed are marked as changed', () => {
    const saved = fileOf({ a: 'one', b: 'two', c: ' three ' }).replace('two', 'too').replace('" three "', ' three ');
    const { rows } = readRecordFile(saved, 'csv');
    expect(rows.map(({ key, sample, isChanged }) => [key, sample, isChanged])).toEqual([
      ['a', 'one', false],
      ['b', 'too', true],
      // The cell lost its quotes, but keeps its exported spaces.
      ['c', ' three ', false],
    ]);
  });
});

describe('exports rewritten by a converter', () => {
  const contents = (text: string, format: FileFormat) =>
    readRecordFile(text, format).rows.map(({ key, contentType, record, error }) => [
      key,
      contentType,
      record?.valueBase64 ?? error?.message,
    ]);

  test('CSV of a JSON export', () => {
    const head = 'key,contentType,value,version,updatedAt,valueBase64';
    expect(contents(`${head}\nlogo,image/png,,1,2026,iVBORw0KGgo=\nt,text/plain,x,1,2026,\n`, 'csv')).toEqual([
      ['logo', 'image/png', 'iVBORw0KGgo='],
      ['t', 'text/plain', encode('x')],
    ]);
  });

  test('JSON of a CSV export', () => {
    const rows = [
      { key: 'logo', content_type: 'image/png', encoding: 'base64', value: 'iVBORw0KGgo=', version: '1' },
      { key: "'007", content_type: "'text/plain", encoding: 'quoted', value: "'=1+1" },
      { key: 'j', content_type: 'application/json', encoding: 'text', value: '{"n":1}' },
      { key: 'e', content_type: 'text/plain', encoding: 'text', value: null },
    ];
    expect(contents(JSON.stringify(rows), 'json')).toEqual([
      ['logo', 'image/png', 'iVBORw0KGgo='],
      ['007', 'text/plain', encode('=1+1')],
      ['j', 'application/json', encode('{"n":1}')],
      ['e', 'text/plain', ''],
    ]);
  });

  test('accepts alternative column names, lists unknown ones, and rejects a flattened value', () => {
    const file = readRecordFile('Key,Content type,Value,Notes\na,image/png,x,mine\n', 'csv');
    expect(file).toMatchObject({ rows: [{ contentType: 'image/png' }], ignored: ['Notes'] });
    const [row] = readRecordFile('key,value,value.id\na,,5\n', 'csv').rows;
    expect(row?.error?.message).toContain('value.id');
  });
});

test('numbers in JSON keep their digits', () => {
  const value = '{"id":9007199254740993,"price":1.10,"e":1e400,"z":-0,"n":[12345678901234567890]}';
  const { rows } = readRecordFile(`[{"key":"a","value":${value}}]`, 'json');
  expect(rows[0]?.record?.valueBase64).toBe(encode(value));
});
