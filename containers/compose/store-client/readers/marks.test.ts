import fc from 'fast-check';
import { expect, test } from 'vitest';
import { MarkSearch } from './marks.ts';

const search = new MarkSearch('orq7x2');

test.each([
  ['orq7x200017', [17]],
  ['Receipt for ORQ7X200017@example.com', [17]],
  ['orq7x200017orq7x200018 orq7x200017', [17, 18]],
  ['[orq7x200001, orq7x200002, orq7x200002, orq7x200003]', [1, 2, 2, 3]],
  ['orq7x200001=orq7x200001 orq7x200002=orq7x200002 orq7x200003=orq7x200003', [1, 2, 3]],
  ['orq7x2000171', [17]],
  ['orq7x20001', []],
  ['orq7x300017', []],
])('%s has the marks %j', (text, serials) => expect(search.serialsIn(text)).toEqual(serials));

test('a mark is found in base64, whatever surrounds it', () => {
  const bytes = fc.uint8Array({ maxLength: 7 });
  const encoding = fc.constantFrom('base64' as const, 'base64url' as const);
  fc.assert(
    fc.property(
      fc.stringMatching(/^[a-z][a-z0-9]{4,11}$/),
      fc.nat(99_998),
      bytes,
      bytes,
      encoding,
      (prefix, serial, before, after, name) => {
        const marks = [serial, serial + 1].map((number) => prefix + String(number).padStart(5, '0')).join('');
        const text = Buffer.concat([before, Buffer.from(marks), after]).toString(name);
        const own = new MarkSearch(prefix);
        expect(own.serialsIn(`{"body":"${text}"}`)).toEqual([serial, serial + 1]);
        expect(own.encodedPrefixes.filter((needle) => text.includes(needle))).not.toEqual([]);
      },
    ),
  );
  expect(search.serialsIn(btoa('orq7x2abcde and orq7x300017'))).toEqual([]);
});

test('a prefix that would change a search pattern is refused', () => {
  expect(() => new MarkSearch("a'%")).toThrow('lower-case letters and digits');
});
