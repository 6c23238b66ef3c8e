import { expect, test } from 'vitest';
import { taskSearch } from '#contract/inputs.ts';
import type { TaskView } from '#protocol/tasks.ts';
import { NO_FILTER, leftMs, payloadsOf, queryOf, taskCriteria } from './task-view.ts';

test('a basket becomes one payload per piece of fruit', () => {
  expect(payloadsOf({ pear: 1, apple: 2 })).toEqual([{ fruit: 'apple' }, { fruit: 'apple' }, { fruit: 'pear' }]);
  expect(payloadsOf({})).toEqual([]);
});

test('an empty filter matches all tasks, and a full filter is valid under the contract', () => {
  expect(queryOf(NO_FILTER, null, 200)).toEqual({ after: null, limit: 200 });
  const full = { search: ' pear ', status: 'failed', kind: 'fruit', worker: 'worker-1', batch: 'order-1' } as const;
  expect(taskSearch.parse(queryOf(full, 'a', 10))).toEqual({ ...full, search: 'pear', after: 'a', limit: 10 });
});

test('redrive criteria omit the status, because only failed tasks are redriven', () => {
  expect(taskCriteria({ ...NO_FILTER, status: 'failed', kind: 'echo' })).toEqual({ kind: 'echo' });
});

test('only a fruit task in progress has a remaining time', () => {
  const piece = { payload: { fruit: 'apple', execution_time: 18 }, updated_at: '2026-01-01T00:00:00.000Z' } as TaskView;
  const nowMs = Date.parse('2026-01-01T00:00:05.000Z');
  expect(leftMs({ ...piece, status: 'assigned' }, nowMs)).toBe(13_000);
  expect(leftMs({ ...piece, status: 'assigned' }, nowMs + 60_000)).toBe(0);
  expect(leftMs({ ...piece, status: 'done' }, nowMs)).toBeNull();
  expect(leftMs({ ...piece, status: 'assigned', payload: '1 + 1' }, nowMs)).toBeNull();
});
