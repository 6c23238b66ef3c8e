import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseCsv, type CsvLayout } from './csv-table.ts';
import { defaultColumns } from './import-columns.ts';
import { readImportTable } from './import-table.ts';
import { recordsOf } from './record-import.ts';

/** `|` ends a line. */
function read(lines: string, layout: Partial<CsvLayout> = {}) {
  const table = readImportTable(lines.replaceAll('|', '\n'), layout);
  const { rows, ignored } = recordsOf(table, defaultColumns(table));
  const keys = rows.map(({ key, error }) => error?.message ?? key).join(' ');
  return { table, rows, ignored, keys, skipped: table.skipped.map(({ line }) => line) };
}

test.each([
  ['an empty corner', ',size|oak,31|elm,25', []],
  ['an empty corner above text', ',family|oak,beech|elm,rose', []],
  ['an empty corner above years', ',planted|oak,1990|elm,31', []],
  ['an empty corner and numbered columns', ',0,1|oak,a,b|elm,2,3', []],
  ['two unnamed index columns', ',,size|oak,old,31|elm,young,25', []],
  ['columns without a name', 'Tree,Keeper,,,|oak,ann@example.com,tall,2024,fell|elm,bob@example.com,,,', []],
  ['columns without a name, above text', 'Tree,Keeper,,,|oak,Ann,tall,old,fell|elm,Bob,,,|', []],
  ['a note beside one row', 'Tree,Keeper,|oak,Ann,fell|elm,7,', []],
  ['a title', 'Trees|Tree,Keeper|oak,Ann|elm,Bob', [1]],
  ['a centred title above years', ',Trees,,|Tree,2023,2024,2025|oak,1,2,3|elm,4,5,6', [1]],
  ['a title above numbered columns', 'Trees,,|Tree,1,2|oak,1,2|elm,4,5', [1]],
  ['a date in the last column', ',,3 May|Tree,Size,Keeper|oak,31,Ann|elm,25,Bob', [1]],
  ['a subtitle', 'North park,Q1,|Tree,Size,Keeper|oak,31,Ann|elm,25,Bob', [1]],
  ['notes above text', 'Park,North|Plot,7||Tree,Keeper,Soil,Shade|oak,Ann,clay,no|elm,Bob,sand,no', [1, 2]],
  ['a name in brackets', '[Tree],[Size]|oak,31|elm,25', []],
])('a table with %s keeps every row', (_, lines, skipped) => {
  expect(read(lines)).toMatchObject({ keys: 'oak elm', skipped });
});

test('the header can be chosen', () => {
  expect(read('a,1|b,2|c,3', { headerLine: 2 })).toMatchObject({ keys: 'c', skipped: [1] });
  expect(read('Trees,all|Tree,Size,Age|oak,31,7', { headerLine: null })).toMatchObject({
    keys: 'Trees Tree oak',
    skipped: [],
  });
});

test('every line that is not blank is the header, a row, or skipped', () => {
  const line = fc.array(fc.constantFrom('', '', 'name', 'key', 'value', '7', '2024'), { minLength: 2, maxLength: 5 });
  fc.assert(
    fc.property(fc.array(line, { minLength: 1, maxLength: 6 }), (lines) => {
      const text = lines.map((cells) => cells.join()).join('\n');
      const { skipped, layout, rows } = readImportTable(text, { separator: ',' });
      const seen = [...skipped.map((row) => row.line), layout?.headerLine ?? [], ...rows.map((row) => row.line)].flat();
      expect(seen).toEqual(lines.flatMap((cells, at) => (cells.some(Boolean) ? at + 1 : [])));
    }),
  );
});

test('columns that are only named like an export’s are the user’s own', () => {
  expect(read('File,Encoding,Size,Value|a.txt,utf-8,3,12')).toMatchObject({
    rows: [{ key: 'a.txt', sample: '12' }],
    ignored: ['Encoding', 'Size'],
  });
  expect(read('id,encoding,value|a,base64,YQ==').rows).toMatchObject([{ key: 'a', sample: 'a' }]);
});

test('a number is a key in JSON too', () => {
  expect(read('[{"key":1,"value":"a"}]').keys).toBe('1');
});

test('a row knows when its record was written, unless a spreadsheet has rewritten that', () => {
  const { rows } = read('key,value,updated_at|a,1,1970-01-01T00:00:07.250Z|b,2,01/02/2026 10:00|c,3,');
  expect(rows.map(({ updatedAt }) => updatedAt)).toEqual(['1970-01-01T00:00:07.250Z', '', null]);
});

test('a huge row is refused with its line', () => {
  expect(() => parseCsv(`key,value\na,${'x'.repeat(2_200_000)}`, ',')).toThrow('long-row 2');
});
