import { expect, test } from 'vitest';
import { fillRequest, parseHttpResponse } from './request-text.ts';

test('fills in keys and values, encoded where the path needs it', () => {
  const put = { request: 'PUT /a/{key}?v={value:base64}', body: '{"v": "{value:base64}", "k": "{key}"}' };
  const request = fillRequest('http', put, 'x/y', '1');
  expect(request.command).toEqual({
    system: 'http',
    method: 'PUT',
    path: '/a/x%2Fy?v=MQ%3D%3D',
    headers: { 'Content-Type': 'application/json' },
    body: '{"v": "MQ==", "k": "x/y"}',
  });
  expect(request.text).toBe('PUT /a/x%2Fy?v=MQ%3D%3D {"v": "MQ==", "k": "x/y"}');
});

const read = { request: 'GET /a' };
const valuesIn = (text: string, value?: string, kind: 'register' | 'set' = 'register') => {
  const description = value === undefined ? read : { ...read, value };
  const { outcome, note } = parseHttpResponse(description, kind, { status: 200, text });
  return outcome.kind === 'done' ? outcome.values : note;
};

test.each([
  [' 5\n', undefined, ['5']],
  ['"5"', undefined, ['5']],
  ['', undefined, []],
  ['null', undefined, []],
  ['{"a":[{"b":5}]}', 'a.0.b', ['5']],
  ['{}', 'a.0.b', []],
  ['{"a":5}', undefined, '200, but there is no single value at the top of the JSON: set `value` to its path'],
  ['[1,2]', undefined, '200, but there are several values where one was expected'],
  ['<html>', 'a', '200, but the response is not JSON: <html>'],
])('finds the value in %j at %s', (text, value, expected) => {
  expect(valuesIn(text, value)).toEqual(expected);
});

test('finds the elements of a list', () => {
  expect(valuesIn('[1,"2"]', undefined, 'set')).toEqual(['1', '2']);
  expect(valuesIn('{"items":[{"id":1},{"id":2}]}', 'items.*.id', 'set')).toEqual(['1', '2']);
  expect(valuesIn('[]', undefined, 'set')).toEqual([]);
});

test("the status determines a request's outcome, unless the user overrides it", () => {
  const outcome = (status: number, description: object = {}, kind: 'register' | 'write' = 'write') =>
    parseHttpResponse({ ...read, ...description }, kind, { status, text: '' }).outcome.kind;
  expect([201, 409, 503, 302].map((status) => outcome(status))).toEqual(['done', 'refused', 'unknown', 'unknown']);
  expect(outcome(503, { refused: [503] })).toBe('refused');
  expect(outcome(409, { refused: [503] })).toBe('unknown');
  expect(outcome(200, { done: [201] })).toBe('unknown');
  expect(outcome(409, { done: [201, 409] })).toBe('done');
  expect(outcome(404)).toBe('refused');
  expect(outcome(404, {}, 'register')).toBe('done');
  expect(outcome(404, { refused: [404] }, 'register')).toBe('refused');
});

test('a response that is not in the declared encoding has an unknown outcome', () => {
  const response = parseHttpResponse({ ...read, encoding: 'base64' }, 'queue', { status: 200, text: 'no-base64!' });
  expect(response).toEqual({ outcome: { kind: 'unknown' }, note: '200, but the value is not Base64: no-base64!' });
});

test.each([
  ['SADD  {key}   {value} ', ['SADD', 'k', '1']],
  [`EVAL "return redis.call('GET', KEYS[1])" 1 {key}`, ['EVAL', "return redis.call('GET', KEYS[1])", '1', 'k']],
  [String.raw`SET 'a b' "say \"{value}\"\n" ''`, ['SET', 'a b', 'say "1"\n', '']],
  ['SET {key:base64} {"v":{value}}', ['SET', 'aw==', '{"v":1}']],
])('splits the Redis command %s', (request, command) => {
  expect(fillRequest('redis', { request }, 'k', '1').command).toEqual({ system: 'redis', words: command });
});

test.each([
  ['INSERT INTO t VALUES ({key}, {value})', 'INSERT INTO t VALUES ($1, $2)', ["k'; --", '1']],
  ["select v from t where k = '{key}' and s = 'it''s'", "select v from t where k = $1 and s = 'it''s'", ["k'; --"]],
  [`UPDATE t SET d = '{"v": {value}}' -- it's {key}`, "UPDATE t SET d = $1 -- it's {key}", ['{"v": 1}']],
])('passes the values of %s as parameters', (request, text, values) => {
  expect(fillRequest('postgres', { request }, "k'; --", '1').command).toEqual({ system: 'postgres', text, values });
});

test('a value cannot change the structure of a MongoDB command', () => {
  const { command } = fillRequest('mongodb', { request: '{"find": "t", "filter": {"k": "{key}"}}' }, '", "x": "', null);
  expect(command).toEqual({ system: 'mongodb', command: { find: 't', filter: { k: '", "x": "' } } });
});
