import { expect, test } from 'vitest';
import { call, inserted, Notes } from '../../resilience/experiments/experiments.testing.ts';
import { callKey } from '../../resilience/experiments/model/calls.ts';
import { LateJobSearch } from './late-job-search.ts';
import type { Context, Tester } from '../lab/tester.ts';

const [store, notify] = [call('INSERT comments'), call('INSERT notices', { isJob: true })];
const [comment, notice] = [inserted('comments', { id: 1 }), inserted('notices', { id: 1 })];
const STEP_MS = 100;

/** Searches on a simulated clock. `fires` says whether the late call is made at that moment. */
async function isFound(fires: (nowMs: number, sentMs: number) => boolean, rows = [notice]): Promise<boolean> {
  const notes = new Notes([{ request: 'POST /comments', appended: [] }]).learn(0, { rows: [comment], calls: [store] });
  const usual = notes.run({ write: 0, sent: [0] }, { rows: [comment], calls: [store] });
  const withJob = notes.values.encode([comment, ...rows]);
  let nowMs = 0;
  const attempt: Tester['attempt'] = async (plan, patience) => {
    const [startMs, draft] = [nowMs, { ...usual, ...plan }];
    while (nowMs - startMs < patience(draft))
      if (fires((nowMs += STEP_MS), plan.sent.length > 0 ? startMs : NaN))
        Object.assign(draft, { calls: [store, notify], changes: withJob, lateMs: nowMs - startMs });
    return draft;
  };
  const bench = {
    late: { writes: [{ call: notify, atMs: 3_000 }] },
    gates: { jobs: new Set([callKey(notify)]), background: new Set() },
    writes: { learned: [{ sentMs: 0 }] },
  };
  const search = new LateJobSearch({ bench, experiments: notes.experiments } as unknown as Context, { attempt });
  return (await search.callsAfter(0)).length > 0;
}

test.each([
  [3_000, true],
  [10_000, true],
  [12_000, false],
])('whether a job that is %i ms late is found', async (lateMs, expected) => {
  expect(await isFound((nowMs, sentMs) => nowMs === sentMs + lateMs)).toBe(expected);
});

test('a call that changes nothing is no job', async () => {
  expect(await isFound((nowMs, sentMs) => nowMs === sentMs + 3_000, [])).toBe(false);
});

test('a timer is no job, whatever its period and phase', async () => {
  for (let periodMs = 3_000; periodMs <= 30_000; periodMs += 1_000)
    for (let phaseMs = 0; phaseMs < periodMs; phaseMs += 1_000)
      expect(await isFound((nowMs) => nowMs % periodMs === phaseMs), `${periodMs} ${phaseMs}`).toBe(false);
});
