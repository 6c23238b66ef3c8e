import { describe, expect, test } from 'vitest';
import { RESULT_LENGTH_MAX } from '../../shared/protocol/compute-limits.ts';
import {
  workerHeartbeat,
  type TaskAssignment,
  type TaskOutcome,
  type LeaseToken,
} from '../protocol/compute-messages.ts';
import { holding, stepWorker, WorkerState, type WorkerEffect, type WorkerEvent } from './core.ts';

const DONE: TaskOutcome = { ok: true, result: '20' };

function order(task: string, n: number): TaskAssignment {
  return { task, kind: 'echo', payload: 'x', token: [1, n] };
}

/** A worker and a function that feeds it an event and returns the effects. */
function worker(capacity = 1) {
  const state = new WorkerState(capacity);
  const feed = (...events: WorkerEvent[]): WorkerEffect[] =>
    events.flatMap((event) => stepWorker(state, event, 1_000).effects);
  return { state, feed };
}

describe('worker', () => {
  test('runs an assigned task and reports its result', () => {
    const { state, feed } = worker();
    expect(feed({ kind: 'connected' }, { kind: 'tasks', tasks: [order('a', 1)] })).toEqual([
      { kind: 'run', order: order('a', 1) },
    ]);
    expect(state.running).toBe(1);
    expect(feed({ kind: 'finished', task: 'a', token: [1, 1], outcome: DONE })).toEqual([
      { kind: 'report', results: [{ task: 'a', token: [1, 1], serviceMs: 0, outcome: DONE }] },
    ]);
    expect(state.running).toBe(0);
    expect(holding(state)).toEqual([[1, 1]]);
    feed({ kind: 'settled', leases: [{ task: 'a', token: [1, 1] }] });
    expect(holding(state)).toEqual([]);
  });

  test("limits the leases in a heartbeat to the master's maximum, and prefers running tasks", () => {
    const { state, feed } = worker(2);
    feed({ kind: 'connected' }, { kind: 'tasks', tasks: [order('long', 0)] });
    for (let n = 1; n <= 3_000; n++) {
      feed({ kind: 'tasks', tasks: [order(`t${n}`, n)] });
      feed({ kind: 'finished', task: `t${n}`, token: [1, n], outcome: DONE });
    }
    const { data: held = [] } = workerHeartbeat.shape.holding.safeParse(holding(state));
    expect(held).toContainEqual([1, 0]);
    expect(held).toContainEqual([1, 3_000]);
  });

  test('fails a task permanently if its result is too long to report', () => {
    const { feed } = worker(2);
    feed({ kind: 'connected' }, { kind: 'tasks', tasks: [order('a', 1), order('b', 2)] });
    const long: TaskOutcome = { ok: true, result: 'x'.repeat(RESULT_LENGTH_MAX + 1) };
    expect(feed({ kind: 'finished', task: 'a', token: [1, 1], outcome: long })).toMatchObject([
      { results: [{ outcome: { ok: false, error: expect.stringContaining('longer'), retry: false } }] },
    ]);
    const longest: TaskOutcome = { ok: true, result: 'x'.repeat(RESULT_LENGTH_MAX) };
    expect(feed({ kind: 'finished', task: 'b', token: [1, 2], outcome: longest })).toMatchObject([
      { results: [{ outcome: longest }] },
    ]);
  });

  test('aborts a task at its deadline, and does not start one whose deadline has passed', () => {
    const { state, feed } = worker();
    feed({ kind: 'connected' }, { kind: 'tasks', tasks: [{ ...order('a', 1), withinMs: 5 }] });
    const late = { outcome: { ok: false, error: 'its deadline passed', retry: false } };
    expect(feed({ kind: 'too-late', task: 'a', token: [1, 1] })).toMatchObject([
      { kind: 'abort', token: [1, 1] },
      { kind: 'report', results: [late] },
    ]);
    expect(state.running).toBe(0);
    expect(
      feed(
        { kind: 'too-late', task: 'a', token: [1, 1] },
        { kind: 'finished', task: 'a', token: [1, 1], outcome: DONE },
      ),
    ).toEqual([]);
    expect(feed({ kind: 'tasks', tasks: [{ ...order('b', 2), withinMs: 0 }] })).toMatchObject([
      { kind: 'report', results: [late] },
    ]);
  });

  test('keeps a task across a disconnect and reports it after reconnecting', () => {
    const { feed } = worker();
    feed({ kind: 'connected' }, { kind: 'tasks', tasks: [order('a', 1)] }, { kind: 'disconnected' });
    expect(feed({ kind: 'finished', task: 'a', token: [1, 1], outcome: DONE })).toEqual([]);
    expect(feed({ kind: 'connected' })).toMatchObject([{ kind: 'report', results: [{ task: 'a' }] }]);
  });

  test('resends a report that got no response', () => {
    const { feed } = worker();
    feed({ kind: 'connected' }, { kind: 'tasks', tasks: [order('a', 1)] });
    feed({ kind: 'finished', task: 'a', token: [1, 1], outcome: DONE });
    expect(feed({ kind: 'report-failed', leases: [{ task: 'a', token: [1, 1] }] })).toMatchObject([{ kind: 'report' }]);
    feed({ kind: 'disconnected' });
    expect(feed({ kind: 'report-failed', leases: [{ task: 'a', token: [1, 1] }] })).toEqual([]);
  });

  test('runs a duplicate assignment once, and replaces an older lease with a newer one', () => {
    const { state, feed } = worker(2);
    feed({ kind: 'connected' }, { kind: 'tasks', tasks: [order('a', 1)] });
    expect(feed({ kind: 'tasks', tasks: [order('a', 1)] })).toEqual([]);
    expect(feed({ kind: 'tasks', tasks: [order('a', 2)] })).toEqual([
      { kind: 'abort', token: [1, 1] },
      { kind: 'run', order: order('a', 2) },
    ]);
    expect(holding(state)).toEqual([[1, 2]]);
  });

  test('returns tasks beyond its capacity for a retry', () => {
    const { feed } = worker(1);
    feed({ kind: 'connected' });
    const effects = feed({ kind: 'tasks', tasks: [order('a', 1), order('b', 2)] });
    expect(effects).toMatchObject([
      { kind: 'run' },
      { kind: 'report', results: [{ task: 'b', outcome: { ok: false, retry: true } }] },
    ]);
  });

  test('aborts a cancelled task and ignores its outcome', () => {
    const { state, feed } = worker();
    feed({ kind: 'connected' }, { kind: 'tasks', tasks: [order('a', 1)] });
    const tokens: LeaseToken[] = [
      [1, 1],
      [1, 7],
    ];
    expect(feed({ kind: 'cancel', tokens })).toEqual([{ kind: 'abort', token: [1, 1] }]);
    expect(feed({ kind: 'finished', task: 'a', token: [1, 1], outcome: DONE })).toEqual([]);
    expect(holding(state)).toEqual([]);
  });

  test('drops all tasks and starts a new incarnation when declared dead', () => {
    const { state, feed } = worker();
    feed({ kind: 'connected' }, { kind: 'tasks', tasks: [order('a', 1)] });
    expect(feed({ kind: 'declared-dead' })).toEqual([{ kind: 'abort', token: [1, 1] }, { kind: 'reincarnate' }]);
    expect(holding(state)).toEqual([]);
  });
});
