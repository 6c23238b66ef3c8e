import fc from 'fast-check';
import { ensureString } from 'ensure-string';
import { describe, expect, test } from 'vitest';
import { parseCsv, type CsvLayout } from './csv-table.ts';
import { defaultColumns, type ColumnChoice } from './import-columns.ts';
import { readImportTable, rejectWorkbook } from './import-table.ts';
import { FILE_FORMATS, fileEnd, filePage, fileStart, type FileFormat, type FileRecord } from './record-file.ts';
import { importBatchesOf, recordsOf } from './record-import.ts';
import { base64Of, bytesOf, hexRows, textOf } from './value-text.ts';

const encode = (text: string): string => base64Of(new TextEncoder().encode(text));

/** Saves the text as UTF-8, and reads it as the import dialog does. */
function readRecordFile(text: string, columns: Partial<ColumnChoice> = {}, layout: Partial<CsvLayout> = {}) {
  const table = readImportTable(ensureString(new TextEncoder().encode(text)), layout);
  return recordsOf(table, { ...defaultColumns(table), ...columns });
}

const reasons = (text: string) => readRecordFile(text).rows.map(({ line, error }) => [line, error?.message ?? null]);
const valuesOf = (...input: Parameters<typeof readRecordFile>) =>
  readRecordFile(...input).rows.map(({ key, record }) => [
    key,
    record === null ? null : Buffer.from(record.valueBase64 ?? '', 'base64').toString(),
  ]);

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
        const { rows } = readRecordFile(fileStart(format) + body + fileEnd(format));
        const expected = records.map(({ key, contentType, valueBase64 }) => ({ key, contentType, valueBase64 }));
        expect(rows.map((row) => row.record)).toEqual(expected);
        expect(rows.every(({ isChanged }) => !isChanged)).toBe(true);
      }),
    );
  });
});

describe('csv', () => {
  test('parses quotes, commas and line breaks in cells, and tracks line numbers', () => {
    expect(parseCsv('a,"b ""c"", d"\r\n\n"two\r\nlines",x\ny\n', ',')).toEqual([
      { line: 1, cells: ['a', 'b "c", d'] },
      { line: 3, cells: ['two\r\nlines', 'x'] },
      { line: 5, cells: ['y'] },
    ]);
  });

  test('parses a file with CR line endings', () => {
    expect(parseCsv('key,value\ra,"1\r2"\rb,3\r', ',')).toEqual([
      { line: 1, cells: ['key', 'value'] },
      { line: 2, cells: ['a', '1\r2'] },
      { line: 4, cells: ['b', '3'] },
    ]);
  });

  test('broken quoting is rejected with its line number', () => {
    expect(() => parseCsv('key,value\na,"open\nb,c\n', ',')).toThrow('unclosed-quote 2');
    expect(() => parseCsv('key,value\n\na,"b"c\n', ',')).toThrow('stray-quote 3');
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
      'v,wide,,more',
    ];
    const found = reasons(file.join('\n'));
    expect(found.map(([line]) => line)).toEqual([2, 3, 4, 5, 6, 7, 8, 9]);
    expect(found[0]?.[1]).toBeNull();
    const words = ['no-key', 'duplicate-key 2', 'not-base64', 'rot13', 'no-key', '262144', 'extra-cells 4 3'];
    for (const [at, word] of words.entries()) expect(found[at + 1]?.[1]).toContain(word);
  });

  test('a file with one column, and a workbook, are rejected as a whole', () => {
    for (const text of ['name\na', '']) expect(() => readRecordFile(text)).toThrow('one-column');
    expect(() => rejectWorkbook(Buffer.from('PK\x03\x04'))).toThrow('workbook');
  });

  test.each([',', ';', '\t', '|'])('a value keeps its spaces, and a key only quoted ones, between %j', (separator) => {
    const lines = ['key,value', ' a ,  b c ', '" d ", "e" ', 'f,"g"', 'h, ', 'i,5" disk'];
    expect(valuesOf(lines.join('\n').replaceAll(',', separator))).toEqual([
      ['a', '  b c '],
      [' d ', 'e'],
      ['f', 'g'],
      ['h', ' '],
      ['i', '5" disk'],
    ]);
  });

  test('an empty cell between tabs keeps the next in its column', () => {
    expect(valuesOf('"key"\t"encoding"\t"value"\t"note"\n"a"\t\t"b"\t\nc\t\t\tn')).toEqual([
      ['a', 'b'],
      ['c', ''],
    ]);
  });

  test('below a header with spaces, they are layout', () => {
    expect(valuesOf('key , value\na   , b\n')).toEqual([['a', 'b']]);
  });
});

describe('columns', () => {
  const PEOPLE = 'Customers\n\nid,name,city\n007,Zoë,"Zürich, CH"\n';

  test.each([
    ['a header in another language', 'Clé;Valeur\r\na;1,5\r\n'],
    ['a title', 'Prix, mars\n\nClé;Valeur\na;1,5\n'],
    ['a separator line', 'sep=;\nClé;Valeur\na;1,5\n'],
    ['other field names in JSON', '[{"clé":"a","valeur":"1,5"}]'],
  ])('two are key and value, with %s', (_, text) => expect(valuesOf(text)).toEqual([['a', '1,5']]));

  test('of more than two, the whole row is stored until one is chosen', () => {
    expect(readRecordFile(PEOPLE)).toMatchObject({ rows: [{ contentType: 'application/json' }], ignored: [] });
    expect(valuesOf(PEOPLE)).toEqual([['007', '{"id":"007","name":"Zoë","city":"Zürich, CH"}']]);
    const choice = { key: 'name', value: 'city' };
    expect(valuesOf(PEOPLE, choice)).toEqual([['Zoë', 'Zürich, CH']]);
    expect(readRecordFile(PEOPLE, choice).ignored).toEqual(['id']);
  });

  test('those without a name, or with the same, are all kept', () => {
    expect(valuesOf(',a,a,__proto__\n1,2,3,4')).toEqual([['1', '{"#1":"1","a":"2","#3 a":"3","__proto__":"4"}']]);
  });

  test('without a header, the first row is a record', () => {
    expect(valuesOf('a;1\nb;2', {}, { headerLine: null })).toEqual([
      ['a', '1'],
      ['b', '2'],
    ]);
  });

  test('a number in JSON can be the key', () => {
    expect(valuesOf('[{"id":9007199254740993,"a":1.10,"b":2}]')).toEqual([
      ['9007199254740993', '{"id":9007199254740993,"a":1.10,"b":2}'],
    ]);
  });

  test('an export’s encoding and checksum apply only to its own value', () => {
    const file = 'key,encoding,value,checksum,note\na,base64,YQ==,crc-0,YQ==';
    expect(valuesOf(file, { value: 'note' })).toEqual([['a', 'YQ==']]);
    expect(readRecordFile(file, { key: 'note' }).rows).toMatchObject([{ key: 'YQ==', sample: 'a', isChanged: false }]);
  });
});

describe('json', () => {
  test('parses a list of records, and stores non-string values as JSON', () => {
    const { rows } = readRecordFile('[{"key":"a","value":{"n":1}},{"key":"b","value":"t"}]');
    const [first, second] = rows;
    expect(first?.record).toEqual({ key: 'a', contentType: 'application/json', valueBase64: encode('{"n":1}') });
    expect(second?.record).toMatchObject({ contentType: 'text/plain; charset=utf-8', valueBase64: encode('t') });
  });

  test('rejects invalid rows and invalid files', () => {
    expect(reasons('{"records":[null,{"key":true,"value":""},{"key":"a"}]}').map(([, why]) => why !== null)).toEqual([
      true,
      true,
      true,
    ]);
    expect(() => readRecordFile('{"rows":[]}')).toThrow('no-list');
    expect(() => readRecordFile('{')).toThrow('not-json');
  });
});

test('batches hold at most 1,000 records, and fit into one message', () => {
  const rows = (count: number, size: number) =>
    readRecordFile(
      JSON.stringify(Array.from({ length: count }, (_, at) => ({ key: `k${at}`, value: 'x'.repeat(size) }))),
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
  const cellsOf = (records: Record<string, string>) => parseCsv(fileOf(records).slice(1), ',').slice(1);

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
    expect(readRecordFile(fileOf({ [text]: text })).rows).toMatchObject([{ key: text, isChanged: false }]);
  });

  test.each(['csv', 'csv-semicolon'] as const)(
    '%s is marked as UTF-8, and no text can begin another cell',
    (format) => {
      const [header, ...rows] = fileOf({ a: 'x;=1+1', b: 'x,=1+1', c: 'x\t=1+1' }, format).split('\r\n');
      expect(header?.startsWith(format === 'csv' ? '\ufeffkey,' : '\ufeffkey;')).toBe(true);
      expect(rows.map((row) => /"(.*)"/.exec(row)?.[1])).toEqual(['x;=1+1', 'x,=1+1', 'x\t=1+1', undefined]);
    },
  );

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
    const { rows } = readRecordFile(saved);
    expect(rows.map(({ key, sample, isChanged }) => [key, sample, isChanged])).toEqual([
      ['a', 'one', false],
      ['b', 'too', true],
      // The cell lost its quotes, but keeps its exported spaces.
      ['c', ' three ', false],
    ]);
  });
});

describe('exports rewritten by a converter', () => {
  const contents = (text: string) =>
    readRecordFile(text).rows.map(({ key, contentType, record, error }) => [
      key,
      contentType,
      record?.valueBase64 ?? error?.message,
    ]);

  test('CSV of a JSON export', () => {
    const head = 'key,contentType,value,version,updatedAt,valueBase64';
    expect(contents(`${head}\nlogo,image/png,,1,2026,iVBORw0KGgo=\nt,text/plain,x,1,2026,\n`)).toEqual([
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
    expect(contents(JSON.stringify(rows))).toEqual([
      ['logo', 'image/png', 'iVBORw0KGgo='],
      ['007', 'text/plain', encode('=1+1')],
      ['j', 'application/json', encode('{"n":1}')],
      ['e', 'text/plain', ''],
    ]);
  });

  test('accepts alternative column names, lists unknown ones, and rejects a flattened value', () => {
    const file = readRecordFile('Key,Content type,Value,Notes\na,image/png,x,mine\n');
    expect(file).toMatchObject({ rows: [{ contentType: 'image/png' }], ignored: ['Notes'] });
    const [row] = readRecordFile('key,value,value.id\na,,5\n').rows;
    expect(row?.error?.message).toContain('value.id');
  });
});

test('numbers in JSON keep their digits', () => {
  const value = '{"id":9007199254740993,"price":1.10,"e":1e400,"z":-0,"n":[12345678901234567890]}';
  const { rows } = readRecordFile(`[{"key":"a","value":${value}}]`);
  expect(rows[0]?.record?.valueBase64).toBe(encode(value));
});
