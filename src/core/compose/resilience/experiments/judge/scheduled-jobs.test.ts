import { expect, test } from 'vitest';
import { at, call, inserted, Notes } from '../experiments.testing.ts';
import { dueMs } from './scheduled-jobs.ts';

const [task, delivery] = [inserted('tasks', { id: 1 }), inserted('deliveries', { id: 1 })];
const finished = inserted('redis.rq:finished', { key: 'rq:finished', member: 'job', value: 1 });
const YEAR_MS = 365 * 86_400_000;

test.each([
  ['a retry that is due soon', 'cut-before', 'redis: rq:scheduled', 5_000, 'unclear', 15_000],
  ['a retry after the longest wait', 'cut-before', 'redis: rq:scheduled', 300_000, 'unclear', 0],
  ['a job that has been given up', 'cut-before', 'redis: rq:failed', YEAR_MS, 'weak', 0],
  ['an entry that a plain run leaves too', 'cut-before', 'redis: rq:finished', 5_000, 'weak', 0],
  ['the lease of a worker that was killed', 'kill', 'redis: rq:started', 5_000, 'weak', 0],
] as const)('missing work beside %s', (_, type, place, due, state, waitMs) => {
  const insert = call('INSERT deliveries', { from: 'worker', isJob: true });
  const notes = new Notes([{ request: 'POST /tasks', appended: [] }]).learn(0, {
    rows: [task, delivery, finished],
    calls: [insert],
  });
  const cut = notes.run({ write: 0, sent: [0], action: at(type, insert) }, { rows: [task, finished] });
  const experiment = { ...cut, scheduled: [{ place, dueMs: due }] };
  expect([notes.experiments.judge(experiment).state, dueMs(notes.experiments.normalOf(0), experiment)]).toEqual([
    state,
    waitMs,
  ]);
});
