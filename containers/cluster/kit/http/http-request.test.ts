import { expect, test } from 'vitest';
import { z } from 'zod';
import {
  registerSlaveBody,
  completeTaskBody,
  createTaskBody,
  resultBody,
  sendTaskBody,
} from '../../../shared/protocol/external.ts';
import { parseJson, readJsonBytes, readQuery } from './http-request.ts';

test.each<[body: string, schema: z.ZodType, reason: string]>([
  ['{"url":"http://localhost:6000"}', registerSlaveBody, 'webhook_url is missing'],
  ['{"name":"w1"}', sendTaskBody, 'nom_worker is missing'],
  ['{"nom_worker":7}', sendTaskBody, 'nom_worker must be text, not a number'],
  ['["mango"]', createTaskBody, '0 must be an object {…}, not text'],
  ['{"fruit":"mango"}', createTaskBody, 'the body must be a list, not an object {…}'],
  ['{"answer":20}', completeTaskBody, 'result is missing'],
  ['{"id":1,"result":"done"}', resultBody, 'task is missing'],
])("%s: the validation error uses the API's field names", (body, schema, reason) => {
  expect(() => readJsonBytes(Buffer.from(body), schema)).toThrow(reason);
});

test.each([
  ['owner=me', 'the query parameter owner is not known; there are limit, kind'],
  ['kind=a&kind=b', 'the query has kind more than once'],
])('the list query %s is rejected, since ignoring a filter would return too much', (query, reason) => {
  const schema = z.object({ limit: z.coerce.number().default(5), kind: z.string().optional() });
  expect(() => readQuery(new URLSearchParams(query), schema)).toThrow(reason);
  expect(readQuery(new URLSearchParams('kind=a&_=1766369000'), schema)).toEqual({ limit: 5, kind: 'a' });
});

test.each([
  ['UTF-8', (text: string) => Buffer.from(text)],
  ['UTF-16LE', (text: string) => Buffer.from(text, 'utf16le')],
  ['UTF-16BE', (text: string) => Buffer.from(text, 'utf16le').swap16()],
])('accepts a JSON body in %s with a byte order mark', (_, encode) => {
  expect(parseJson(encode('\ufeff {"é":"\ufeffa"}\r\n'))).toEqual({ é: '\ufeffa' });
  expect(() => parseJson(encode('\ufeff{'))).toThrow('not valid JSON');
});

test('rejects a body with invalid bytes, and names the encoding', () => {
  expect(() => parseJson(Buffer.from('"é"', 'latin1'))).toThrow('it is not UTF-8');
  expect(() => parseJson(Buffer.from([0xff, 0xfe, 0x31]))).toThrow('it is not UTF-16');
});
