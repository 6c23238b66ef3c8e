import { describe, expect, test } from 'vitest';
import { decodeAssignments, decodeResults, encodeAssignments, encodeResults } from './compute-frames.ts';
import { ERROR_LENGTH_MAX, RESULT_LENGTH_MAX, TASK_ID_LENGTH_MAX } from '../../shared/protocol/compute-limits.ts';
import { RESULTS_MAX, taskResult, type TaskAssignment, type TaskResult } from './compute-messages.ts';

const GOOD: TaskResult = { task: 'a', token: [1, 2], serviceMs: 0.5, outcome: { ok: true, result: '20' } };
const FLAT = ['a', 1, 2, 0.5, null, '20'];
/** The valid frame with each of `values` at index `at`. */
const having = (at: number, values: unknown[]): unknown[][] => values.map((value) => FLAT.with(at, value as string));

/** The value after a JSON round trip. */
function sent(list: unknown): unknown {
  return JSON.parse(JSON.stringify(list));
}

describe('results', () => {
  test.each<TaskResult['outcome']>([
    { ok: true, result: 5 },
    { ok: true, result: null },
    { ok: true, result: 'x'.repeat(RESULT_LENGTH_MAX) },
    { ok: false, error: 'no', retry: true },
    { ok: false, error: 'x'.repeat(ERROR_LENGTH_MAX), retry: false },
  ])('survive a round trip', (outcome) => {
    const results = [GOOD, { ...GOOD, task: 'x'.repeat(TASK_ID_LENGTH_MAX), outcome }, GOOD];
    expect(decodeResults(sent(encodeResults(results)))).toEqual(results);
    for (const result of results) expect(taskResult.safeParse(result).success).toBe(true);
  });

  test('keep their start time if they are traced', () => {
    const results = [{ ...GOOD, startedAtMs: 1_700_000_000_000.25 }, GOOD];
    expect(decodeResults(sent(encodeResults(results)))).toEqual(results);
    expect(() => decodeResults(FLAT.with(3, [0.5, 'now'] as unknown as string))).toThrow('malformed');
  });

  test('are limited to the maximum count', () => {
    const most = Array.from({ length: RESULTS_MAX }, () => GOOD);
    expect(decodeResults(encodeResults(most))).toHaveLength(RESULTS_MAX);
    expect(() => decodeResults(encodeResults([...most, GOOD]))).toThrow('malformed');
  });

  test.each<[unknown]>([
    [[]],
    [{}],
    [null],
    ['a'],
    [FLAT.slice(1)],
    [[...FLAT, 'b']],
    ...[
      ...having(0, ['', 'x'.repeat(TASK_ID_LENGTH_MAX + 1), 1, null]),
      ...having(1, [-1, 0.5, 2 ** 53, '1', null]),
      ...having(2, [-1, 0.5, 2 ** 53, '1', null]),
      ...having(3, [-1, Number.NaN, Number.POSITIVE_INFINITY, '1', null]),
      ...having(4, ['no', 'x'.repeat(ERROR_LENGTH_MAX + 1), true, 1, {}]),
      ...having(5, ['x'.repeat(RESULT_LENGTH_MAX + 1), Number.NaN, true, {}, undefined]),
      ['a', 1, 2, 0.5, 'x'.repeat(ERROR_LENGTH_MAX + 1), false],
      ['a', 1, 2, 0.5, 'no', 1],
    ].map((list): [unknown] => [list]),
  ])('%j are rejected', (list) => {
    expect(() => decodeResults(list)).toThrow('malformed');
  });
});

describe('assignments', () => {
  test('survive a round trip', () => {
    const orders: TaskAssignment[] = [
      { task: 'a', kind: 'calculator', payload: '1 + 1', token: [3, 7] },
      { task: 'b', kind: 'calculator', payload: { operation: 'addition', operands: [1, 2] }, token: [3, 8] },
      { task: 'c', kind: 'echo', payload: null, token: [3, 9], withinMs: -2.5 },
      { task: 'd', kind: 'echo', payload: 'x', token: [3, 10], traceparent: '00-a-b-01' },
      { task: 'e', kind: 'echo', payload: 'x', token: [3, 11], withinMs: 5, traceparent: '00-a-b-01' },
    ];
    expect(decodeAssignments(sent(encodeAssignments(orders)))).toEqual(orders);
    expect(decodeAssignments([])).toEqual([]);
  });

  test.each<[unknown]>([
    [undefined],
    [[{ task: 'a' }]],
    [['a', 'echo', 'x', 1, 1]],
    [[1, 'echo', 'x', 1, 1, null]],
    [['a', 1, 'x', 1, 1, null]],
    [['a', 'echo', 'x', -1, 1, null]],
    [['a', 'echo', 'x', 1, '1', null]],
    [['a', 'echo', 'x', 1, 1, 'soon']],
  ])('%j are rejected', (list) => {
    expect(() => decodeAssignments(list)).toThrow('malformed');
  });
});
