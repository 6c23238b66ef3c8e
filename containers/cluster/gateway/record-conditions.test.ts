import { describe, expect, test } from 'vitest';
import { hasTimeCondition, checkContentHeaders, isModifiedSince, evaluateReadConditions } from './record-conditions.ts';

const found = { version: 3, atMs: Date.UTC(2026, 0, 2, 3, 4, 5, 678) };
const [before, same, after] = ['03:04:04', '03:04:05', '03:04:06'].map((time) => `Fri, 02 Jan 2026 ${time} GMT`);

describe('reads', () => {
  test.each([
    [{}, 'whole'],
    [{ 'if-match': '"3"' }, 'whole'],
    [{ 'if-match': '*' }, 'whole'],
    [{ 'if-match': '"1", "3"' }, 'whole'],
    [{ 'if-match': '"2"' }, 'failed'],
    [{ 'if-match': 'W/"3"' }, 'failed'],
    [{ 'if-none-match': '"3"' }, 'not-modified'],
    [{ 'if-none-match': 'W/"3"' }, 'not-modified'],
    [{ 'if-none-match': '"1", "3"' }, 'not-modified'],
    [{ 'if-none-match': '*' }, 'not-modified'],
    [{ 'if-none-match': '"2"' }, 'whole'],
    [{ 'if-modified-since': before }, 'whole'],
    [{ 'if-modified-since': same }, 'not-modified'],
    [{ 'if-modified-since': after }, 'not-modified'],
    [{ 'if-modified-since': 'yesterday' }, 'whole'],
    [{ 'if-unmodified-since': before }, 'failed'],
    [{ 'if-unmodified-since': same }, 'whole'],
    [{ 'if-unmodified-since': 'yesterday' }, 'whole'],
    // The ETag condition takes precedence over the date.
    [{ 'if-none-match': '"2"', 'if-modified-since': after }, 'whole'],
    [{ 'if-match': '"3"', 'if-unmodified-since': before }, 'whole'],
    [{ 'if-match': '"2"', 'if-none-match': '"3"' }, 'failed'],
  ])('%j: %s', (headers, expected) => {
    expect(evaluateReadConditions(headers, found)).toBe(expected);
  });
});

describe('writes', () => {
  test.each([
    [{ 'content-range': 'bytes 0-1/4' }, 'bad-request'],
    [{ 'content-encoding': 'gzip' }, 'unsupported-encoding'],
    [{ 'content-encoding': 'identity, br' }, 'unsupported-encoding'],
  ])('%j is rejected', (headers, code) => {
    expect(() => checkContentHeaders(headers)).toThrow(expect.objectContaining({ code }));
  });

  test('identity encoding is accepted, and If-Unmodified-Since applies only if valid and without If-Match', () => {
    expect(() => checkContentHeaders({ 'content-encoding': 'Identity' })).not.toThrow();
    expect(hasTimeCondition({ 'if-unmodified-since': same })).toBe(true);
    expect(hasTimeCondition({ 'if-unmodified-since': same, 'if-match': '"3"' })).toBe(false);
    expect(hasTimeCondition({ 'if-unmodified-since': 'x' })).toBe(false);
    expect([isModifiedSince(before, found), isModifiedSince(same, found)]).toEqual([true, false]);
  });
});
