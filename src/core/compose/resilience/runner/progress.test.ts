/** The order of a run with an audited write, and what it shows meanwhile. */
import { describe, expect, test } from 'vitest';
import { FAULT_NAMES, type FaultName } from '../recording/events.ts';
import { coverageOf } from '../result/coverage.ts';
import { weaknessesOf } from '../result/report.ts';
import { kindsIn } from '../simulator/cases.testing.ts';
import type { ProjectModel, QueueConsumer, Step } from '../simulator/model.testing.ts';
import { simulate } from '../simulator/simulate.testing.ts';
import { englishText } from '../texts/texts.ts';
import type { ResilienceProgress } from './progress.ts';

const insert = (table: string): Step => ({
  to: 'db',
  command: `INSERT ${table}`,
  timeoutMs: 1_000,
  stores: { table, isUnique: true },
});

function run(consumer: Partial<QueueConsumer>, faults: readonly FaultName[], only: string[] = []) {
  const model: ProjectModel = {
    services: {
      api: { routes: { 'POST /orders': [insert('mail')] } },
      worker: { consumer: { to: 'db', queue: 'mail', steps: [insert('receipts')], ...consumer } },
      db: { protocol: 'postgres' },
    },
    requests: [{ to: 'api', command: 'POST /orders', everyMs: 300 }],
    audit: { isMarked: true },
  };
  const shown = new Map<string, ResilienceProgress>();
  const simulation = simulate(model, {
    faults,
    only,
    intercept(inputs, _, runner) {
      if (runner.assessment.trialCount > 0 && !shown.has(runner.version)) shown.set(runner.version, runner.progress());
      return inputs;
    },
  });
  return { ...simulation, updates: [...shown.values()] };
}

const LOSES_JOBS = { acknowledges: 'first' } as const;

describe('a worker that loses jobs', { tags: ['slow'] }, () => {
  test('is suspected early, in a run whose total does not change', () => {
    const { report, events, updates } = run(LOSES_JOBS, FAULT_NAMES);
    const order = new Set(events.flatMap((event) => (event.type === 'trial' ? event.fault : [])));
    expect([...order].slice(0, 2)).toEqual(['cut', 'refused']);

    const suspected = updates.find(({ suspicions = [] }) => suspicions.length > 0);
    expect(suspected?.suspicions?.map(({ said }) => englishText(said))).toEqual([
      expect.stringMatching(/^\d+ of \d+ acknowledged POST \/orders ha.* not reached db: receipts/),
    ]);
    expect(suspected?.report?.tookMs).toBeLessThan(90_000);
    expect(suspected?.suspicions?.[0]?.fault).toBe('cut');
    expect(suspected?.report && weaknessesOf(suspected.report)).toEqual([]);
    expect([updates.at(-1)?.suspicions, kindsIn(report)]).toEqual([[], expect.arrayContaining(['lost-work'])]);

    const { judged, inconclusive } = coverageOf(report);
    expect(new Set([...updates.map(({ of }) => of), updates.at(-1)?.done])).toEqual(new Set([judged + inconclusive]));
  });

  test('gets an estimate that includes the waits for its writes', () => {
    const { report, estimateMs } = run(LOSES_JOBS, ['refused', 'cut', 'stop', 'kill']);
    expect(Math.abs(estimateMs / report.tookMs - 1)).toBeLessThan(0.25);
  });

  test('is not restarted while its writes may still be late', () => {
    const { events } = run(LOSES_JOBS, ['cut', 'kill', 'slow'], ['worker']);
    const trials = events.filter((event) => event.type === 'trial');
    const recoveredMs = events.find(({ type }) => type === 'check-ended')?.atMs ?? Infinity;
    expect(trials.map(({ fault }) => fault)).toEqual(['cut', 'slow', 'kill']);
    expect(trials[2]?.atMs).toBeGreaterThanOrEqual(recoveredMs + 60_000);
  });

  test('meets `twice` only when its late writes are due', () => {
    const { events } = run(LOSES_JOBS, ['cut', 'twice'], ['worker']);
    const recoveredMs = events.find(({ type }) => type === 'check-ended')?.atMs ?? Infinity;
    const twice = events.find((event) => event.type === 'trial' && event.fault === 'twice');
    expect(twice?.atMs).toBeGreaterThanOrEqual(recoveredMs + 60_000);
  });

  test('is not said to lose them at its start', () => {
    const { report } = run(LOSES_JOBS, ['start'], ['worker']);
    expect([kindsIn(report), coverageOf(report).inconclusive]).toEqual([[], 0]);
  });
});

test('a write that a cut has lost is suspected before the cut ends', () => {
  const calls = ['prices', 'stock', 'rates', 'rules', 'taxes', 'users', 'plans', 'zones'].map((table) => ({
    to: 'db',
    command: `SELECT ${table}`,
    timeoutMs: 1_000,
  }));
  const steps = [...calls, insert('receipts')];
  const { events, updates } = run({ ...LOSES_JOBS, steps }, ['cut'], ['worker']);
  const healing = events.find((event) => event.type === 'phase' && event.phase === 'healing');
  const suspected = updates.find(({ suspicions = [] }) => suspicions.length > 0);
  expect(suspected?.report?.tookMs).toBeLessThan((healing?.atMs ?? 0) - (events[0]?.atMs ?? 0));

  const control = run({ steps: [insert('receipts')] }, ['cut'], ['worker']);
  expect(control.updates.flatMap(({ suspicions = [] }) => suspicions)).toEqual([]);
});

test('a backlog that shrinks is no suspicion', () => {
  const { report, updates } = run({ batch: 1 }, ['refused'], ['worker']);
  expect([updates.flatMap(({ suspicions = [] }) => suspicions), kindsIn(report)]).toEqual([[], []]);
});
