import path from 'node:path';
import { expect, test } from 'vitest';
import { VALUE_LENGTH_MAX } from '#protocol/functions.ts';
import type { RunRequest } from '#contract/function-schema.ts';
import { folderWith } from '../folder.testing.ts';
import { readInputs } from './inputs.ts';

const jsonOf = async (inputs: RunRequest['inputs']) =>
  (await Array.fromAsync(readInputs(inputs, () => undefined))).flat().map(({ json }) => json);
const read = (name: string, content: string | Uint8Array) =>
  jsonOf({ file: path.join(folderWith({ [name]: content }), name) });

const CITIES = ['{"city":"Zürich","zip":"08001"}', '{"city":"Lyon","zip":""}'];

test.each([
  ['a.txt', '\ufeff a b \r\n\r\n  \rc\u2028d\n12', ['" a b "', '"c\u2028d"', '"12"']],
  ['a.txt', Buffer.from('\ufeffé\r\nb\r\n', 'utf16le'), ['"é"', '"b"']],
  ['a.JSONL', '{"id": 12345678901234567890}\r\n\n 1.0 \nnull', ['{"id": 12345678901234567890}', '1.0', 'null']],
  ['a.json', '[\n {"id": 12345678901234567890},\n "x"\n]', ['{"id":12345678901234567890}', '"x"']],
  ['a.csv', 'city,zip\nZürich,08001\nLyon\n', CITIES],
  ['a.csv', 'Cities of 2026;;\r\n;;\r\ncity;zip;\r\nZürich;08001;\r\n;;\r\nLyon;;\r\n', CITIES],
  ['a.csv', 'city, zip\n"Zürich", "08001"\nLyon, \n', CITIES],
  ['a.tsv', 'city\tzip\nZürich\t08001\nLyon\t\n', CITIES],
  ['a.csv', 'text\n"a,\n""b"""\n', ['{"text":"a,\\n\\"b\\""}']],
])('%s with %j', async (name, content, expected) => expect(await read(name, content)).toEqual(expected));

test.each([
  ['a.jsonl', '1\n\n{"a":\n', 'a.jsonl: line 3 is not JSON'],
  ['a.txt', `a\n${'x'.repeat(VALUE_LENGTH_MAX)}\n`, 'a.txt: line 2 is longer than'],
  ['a.txt', Buffer.from('caf\xe9\n', 'latin1'), 'a.txt: it is not UTF-8'],
  ['a.json', '{}', 'a.json: it is not an array'],
  ['a.csv', 'a,b\n1,2\n3,4\n5,6,7\n', 'a.csv: line 4 has more cells than the header'],
  ['a.csv', 'a,a\n1,2\n', 'a.csv: the header has the column "a" twice'],
  ['a.csv', 'a,b\n1,"2\n', 'a.csv: Quote Not Closed'],
])('a bad %s is refused with its cause (%#)', async (name, content, reason) => {
  await expect(read(name, content)).rejects.toMatchObject({
    code: 'function-refused',
    message: expect.stringContaining(reason),
  });
});

test('paths stay as given, and a folder or a pattern stands for its files', async () => {
  const folder = folderWith({ 'd/b': '', 'd/a/x': '', 'd/.hidden': '', 'z.txt': '' });
  const paths = await jsonOf({ paths: ['./z.txt', 'd', '*.txt'], folder });
  expect(paths.map((json) => JSON.parse(json))).toEqual(['./z.txt', path.join('d/a/x'), path.join('d/b'), 'z.txt']);
  await expect(jsonOf({ paths: ['*.md'], folder })).rejects.toThrow('There is no file *.md');
});
