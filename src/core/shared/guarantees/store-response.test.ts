import { expect, test } from 'vitest';
import { parseCommandResult } from './store-response.ts';

const outcomeOf = (value: unknown, role: 'set' | 'register' | 'write', path?: string) =>
  parseCommandResult({ request: '', ...(path !== undefined && { value: path }) }, role, { status: 'ok', value })
    .outcome;

test('extracts values from rows, replies and documents', () => {
  expect(outcomeOf([[1], ['2']], 'set')).toEqual({ kind: 'done', values: ['1', '2'] });
  expect(outcomeOf(null, 'register')).toEqual({ kind: 'done', values: [] });
  const found = { cursor: { id: 0, firstBatch: [{ v: '7' }] } };
  expect(outcomeOf(found, 'set', 'cursor.firstBatch.*.v')).toEqual({ kind: 'done', values: ['7'] });
});

test.each([
  [{ ok: 1, writeErrors: [{ errmsg: 'interrupted' }] }, 'write'],
  [{ ok: 1, n: 1, writeConcernError: { errmsg: 'timed out' } }, 'write'],
  [{ ok: 1, cursor: { id: { low: 1, high: 2 }, firstBatch: [{ v: '7' }] } }, 'set'],
] as const)('the MongoDB response %j has an unknown outcome', (value, role) => {
  expect(outcomeOf(value, role, 'cursor.firstBatch.*.v')).toEqual({ kind: 'unknown' });
});
