import { expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import { call, inserted, Notes } from '../../resilience/experiments/experiments.testing.ts';
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import { Schedules } from './schedules.ts';
import type { Tester } from '../lab/tester.ts';

const inWorker = (command: string, to = 'redis') => call(command, { from: 'worker', to, isJob: true });
const [store, finish] = [call('INSERT comments'), inWorker('EVALSHA')];
const [comment, entry] = [inserted('comments', { id: 1 }), inserted('redis.finished', { key: 'finished' })];
const STEP_MS = 100;

type Job = { atMs: number; isScheduled: boolean; calls?: ExperimentCall[]; rows?: RowChange[] };

/** Learns two such writes on a simulated clock. The worker runs its job `atMs` after a restore. */
async function learnBeside({ atMs, isScheduled, calls = [finish], rows = [entry] }: Job) {
  const seen = { rows: [comment, ...rows], calls: [store, ...calls] };
  const notes = new Notes([{ request: 'POST /comments', appended: [] }]).learn(0, seen);
  const whole = notes.run({ write: 0, sent: [0] }, seen);
  let idleWaits = 0;
  const attempt: Tester['attempt'] = async (plan, patience) => {
    const isSent = plan.sent.length > 0;
    idleWaits += Number(!isSent);
    for (let waitedMs = 0; ; waitedMs += STEP_MS) {
      const hasRun = waitedMs >= atMs && (isSent || isScheduled);
      const changes = notes.values.encode([...(isSent ? [comment] : []), ...(hasRun ? rows : [])]);
      const draft = {
        ...whole,
        ...plan,
        waitedMs,
        changes,
        calls: [...(isSent ? [store] : []), ...(hasRun ? calls : [])],
      };
      if (waitedMs >= patience(draft)) return draft;
    }
  };
  const schedules = new Schedules({ attempt });
  await schedules.repeatWithout(0, notes.experiments.normalOf(0));
  const repeat = await schedules.repeatWithout(0, notes.experiments.normalOf(0));
  return { calls: repeat?.calls, idleWaits };
}

test('a job that also runs without the request is left out, after one wait in a run', async () => {
  expect(await learnBeside({ atMs: 5_000, isScheduled: true })).toEqual({ calls: [store], idleWaits: 1 });
});

test.each<[string, Job, number]>([
  ['is prompt', { atMs: 300, isScheduled: false }, 0],
  ['is late, and changes only its queue', { atMs: 5_000, isScheduled: false }, 2],
  [
    'is a sweep that stores a row',
    { atMs: 5_000, isScheduled: true, rows: [entry, inserted('notices', { id: 1 })] },
    0,
  ],
  [
    'is a sweep that sends a mail',
    { atMs: 5_000, isScheduled: true, calls: [finish, { ...inWorker('message', 'mail'), write: 'once' }] },
    0,
  ],
])('a job stays a part of its write if it %s', async (_, job, idleWaits) => {
  expect(await learnBeside(job)).toEqual({ calls: undefined, idleWaits });
});
