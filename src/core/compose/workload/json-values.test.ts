import fc from 'fast-check';
import { expect, test } from 'vitest';
import { fieldsOf, jsonValuesOf, listItemsOf, markableOf, withPlaceholders } from './body-fields.ts';
import { jsonValuesIn } from './json-values.ts';
import { toByteString } from './shell-words.ts';

const listed = (body: string, type = ''): string[] =>
  jsonValuesOf(type, body).map(({ name, value, start }) => `${name}=${body.slice(start, start + value.length)}`);

const leavesOf = (value: unknown): unknown[] =>
  typeof value === 'object' && value !== null ? Object.values(value).flatMap(leavesOf) : [value];

test('finds every value of any JSON at its offset', () => {
  fc.assert(
    fc.property(fc.array(fc.jsonValue({ maxDepth: 3 })), fc.nat(2), (json, indent) => {
      const text = JSON.stringify(json, null, indent);
      const found = jsonValuesIn(text).map(({ type, value, start }): unknown => {
        const source = text.slice(start, start + value.length);
        return JSON.parse(type === 'string' ? `"${source}"` : source);
      });
      expect(found).toEqual(leavesOf(JSON.parse(text)));
    }),
  );
});

test.each([
  ['{"tags":["a","b\\"]"],"n":-1.5}', ['tags=a', 'tags=b\\"]', 'n=-1.5']],
  [toByteString('\uFEFF{"é":"ü…","b":"c"}'), [toByteString('é=ü…'), 'b=c']],
  ['{"id":{carried-0},"n":{value},"title":"x"}', ['title=x']],
  ['{"a":"1"}\r\n{"a":"2"}\n', ['a=1', 'a=2']],
  ['{"a":"1","b":"cut of', ['a=1']],
  ['{"note":"size: 3, more"}', ['note=size: 3, more']],
])('reads %s', (body, values) => {
  expect(listed(body)).toEqual(values);
});

test('reads deeply nested JSON, and that of a multipart body', () => {
  expect(listed(`${'['.repeat(50_000)}{"a":1}`)).toEqual(['a=1']);
  const body = '--b\r\nContent-Disposition: form-data; name="order"\r\n\r\n{"n":2}\r\n--b--';
  expect(listed(body, 'multipart/form-data; boundary=b')).toEqual(['n=2']);
});

test('marks an array of free text, and no other', () => {
  const body = '{"roles": ["admin"], "notes": [ "a", "b" ]}';
  expect(withPlaceholders(body, markableOf(fieldsOf('', body)))).toBe(body.replace('"a"', '"{value}"'));
  expect(listItemsOf(body).map(({ value }) => value)).toEqual(['admin']);
});
