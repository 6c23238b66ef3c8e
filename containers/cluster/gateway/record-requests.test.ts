import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { anyCharacter } from '../../shared/protocol/any-text.testing.ts';
import { checkKey, compareKeys } from '../protocol/record-limits.ts';
import {
  bulkContent,
  contentTypeOf,
  keyOf,
  listQueryOf,
  opIdOf,
  preconditionOf,
  readBulk,
  retryId,
  displayValue,
} from './record-requests.ts';

const wellFormed = fc.string({ unit: anyCharacter, minLength: 1, maxLength: 100 });

describe('keys', () => {
  test('are the same whether slashes are encoded or not', () => {
    fc.assert(
      fc.property(wellFormed, (key) => {
        expect(keyOf({ path: `/records/${encodeURIComponent(key)}` })).toBe(key);
        expect(keyOf({ path: `/records/${key.split('/').map(encodeURIComponent).join('/')}` })).toBe(key);
      }),
    );
  });

  test('sort in UTF-8 byte order', () => {
    fc.assert(
      fc.property(wellFormed, wellFormed, (a, b) => {
        expect(Math.sign(compareKeys(a, b))).toBe(Math.sign(Buffer.compare(Buffer.from(a), Buffer.from(b))));
      }),
    );
  });

  test.each([
    ['', 'empty'],
    ['k'.repeat(513), '512'],
    ['é'.repeat(257), '512'],
    ['\ud800', 'UTF-8'],
  ])('%j is rejected', (key, reason) => {
    expect(() => checkKey(key)).toThrow(reason);
  });
});

describe('conditions', () => {
  test.each([
    [{}, null],
    [{ 'if-match': '*' }, { match: 'any' }],
    [{ 'if-match': '"3"' }, { match: [3] }],
    [{ 'if-match': '"3", "4"' }, { match: [3, 4] }],
    [{ 'if-none-match': ' * ' }, { match: 'none' }],
  ])('%j', (headers, expected) => {
    expect(preconditionOf({ headers })).toEqual(expected);
  });

  test.each([
    [{ 'if-match': '3' }],
    [{ 'if-match': 'W/"3"' }],
    [{ 'if-match': '"x"' }],
    [{ 'if-none-match': '"1"' }],
    [{ 'if-match': '*', 'if-none-match': '*' }],
  ])('%j is rejected', (headers) => {
    expect(() => preconditionOf({ headers })).toThrow('not valid');
  });
});

describe('operation ids', () => {
  test('come from the Idempotency-Key, or are generated and unique', () => {
    expect(opIdOf({ headers: { 'idempotency-key': 'order 17' } })).toBe('order 17');
    const made = new Set(Array.from({ length: 1_000 }, () => retryId()));
    expect(made.size).toBe(1_000);
    expect([...made].every((id) => id.startsWith('~'))).toBe(true);
  });

  test.each(['', '~x', 'a\nb', 'é', 'k'.repeat(201)])('%j is rejected', (key) => {
    expect(() => opIdOf({ headers: { 'idempotency-key': key } })).toThrow('Idempotency-Key');
  });
});

test.each(['limit=0', 'limit=1.5', 'limit=', 'values=yes', 'unknown=1'])('query %s is rejected', (query) => {
  expect(() => listQueryOf({ query: new URLSearchParams(query) })).toThrow('not valid');
});

test('a content type that could break the header is rejected', () => {
  expect(contentTypeOf(undefined)).toBe('application/octet-stream');
  expect(() => contentTypeOf('text/plain\r\nX: y')).toThrow('Content-Type');
  expect(() => contentTypeOf('x'.repeat(256))).toThrow('Content-Type');
});

describe('values', () => {
  test('round-trip through a bulk write and a list', () => {
    fc.assert(
      fc.property(fc.oneof(fc.jsonValue(), fc.string({ unit: anyCharacter })), (value) => {
        const { value: bytes, contentType } = bulkContent({ key: 'k', value });
        expect(displayValue({ value: bytes, contentType })).toEqual({
          value: JSON.parse(JSON.stringify(value)) as unknown,
        });
      }),
    );
  });

  test('keep the digits of their numbers, in a bulk write and in a list', () => {
    const value = '{"id":9007199254740993,"e":1e400,"price":1.10}';
    const [record] = readBulk(Buffer.from(`{"records":[{"key":"k","value":${value}}]}`));
    const content = bulkContent(record ?? expect.fail('no record'));
    expect(Buffer.from(content.value).toString()).toBe(value);
    expect(JSON.stringify(displayValue(content))).toBe(`{"value":${value}}`);
  });

  test('that are nested too deeply are rejected as unprocessable', () => {
    const deep = `${'['.repeat(90_000)}${']'.repeat(90_000)}`;
    const write = () => readBulk(Buffer.from(`{"records":[{"key":"k","value":${deep}}]}`)).map(bulkContent);
    expect(write).toThrow(expect.objectContaining({ code: 'unprocessable' }));
  });

  test('from a list or an export are accepted by a bulk write', () => {
    const record = { key: 'k', value: 'v', version: 3, size: 1, updatedAt: '2026', replicas: ['datanode-1'] };
    expect(readBulk(Buffer.from(JSON.stringify({ records: [record], next: null })))).toMatchObject([{ key: 'k' }]);
  });

  test('that are invalid for their content type are listed as base64', () => {
    const value = Uint8Array.from([0xff, 0xfe]);
    for (const contentType of ['text/plain', 'application/json', 'image/png']) {
      expect(displayValue({ value, contentType })).toEqual({ valueBase64: '//4=' });
    }
    expect(displayValue({ value: Buffer.from('{'), contentType: 'application/json' })).toEqual({ valueBase64: 'ew==' });
  });

  test('need either value or valueBase64, and must fit the size limit', () => {
    expect(() => bulkContent({ key: 'k' })).toThrow('either value or valueBase64');
    expect(() => bulkContent({ key: 'k', value: 1, valueBase64: 'AA==' })).toThrow('either value or valueBase64');
    expect(() => bulkContent({ key: 'k', value: 'x'.repeat(256 * 1024 + 1) })).toThrow('262144');
  });
});
