import { expect, test } from 'vitest';
import type { ExperimentCall } from '../../recording/experiment-events.ts';
import { at, call, inserted, Notes } from '../experiments.testing.ts';
import { WorkerWatch } from './slow-workers.ts';

type Timed = [atMs: number, call: ExperimentCall];
const job = (command: string, to = 'db') => call(command, { from: 'worker', to, isJob: true });
const run = (insertedMs: number, polledMs: number): Timed[] => [
  [insertedMs, call('INSERT jobs')],
  [polledMs, job('SELECT jobs')],
  [polledMs, job('DELETE jobs')],
];

test.each<[string, boolean, Timed[]]>([
  ['polls every 15 s', true, run(5_000, 15_000)],
  ['polls every 10 s', false, run(5_000, 10_000)],
  ['is notified of a job', false, run(15_000, 15_010)],
  ['is notified of some jobs', false, [...run(5_000, 5_010), ...run(6_000, 30_000)]],
  ['also uses Redis', false, [...run(5_000, 15_000), [15_000, job('BRPOP', 'redis')]]],
  ['also serves requests', false, [...run(5_000, 15_000), [15_000, call('GET /', { to: 'worker' })]]],
  ['only reads the table', false, run(5_000, 15_000).slice(0, 2)],
])('a worker that %s is kept stopped: %s', (_, isSlow, calls) => {
  const watch = new WorkerWatch();
  for (const [atMs, one] of [[0, call('GET /', { from: 'host', to: 'api' })] as Timed, ...calls]) watch.add(one, atMs);
  expect(watch.slowWorkers({ stores: ['db', 'redis'], keyStores: ['redis'] })).toEqual(
    isSlow ? [{ service: 'worker', queues: ['db: jobs'] }] : [],
  );
});

const [link, queued] = [inserted('links', { id: 1 }), inserted('jobs', { id: 1 })];
const page = (state: string, id = 1) => inserted('pages', { id, state });

test.each([
  ['adds the missing row', [page('done'), link], []],
  ['only does its usual work', [page('done')], ['lost-work', 'db: links']],
  ['adds a row to another table of the write', [page('raw'), page('raw', 2)], ['lost-work', 'db: links']],
])('a stopped worker that %s', (_, rows, cause) => {
  const calls = ['INSERT pages', 'INSERT jobs', 'INSERT links'].map((command) => call(command));
  const notes = new Notes([{ request: 'POST /', appended: [] }]).learn(0, { rows: [page('raw'), queued, link], calls });
  notes.record({ type: 'background', atMs: 0, calls: [], queues: ['db: jobs'] });
  const plan = { write: 0, sent: [0], action: at('cut-before', call('INSERT links')) };
  const beforeWorkers = { calls: calls.slice(0, 2), changes: notes.values.encode([page('raw'), queued]) };
  const seen = { ...notes.run(plan, { rows, calls: calls.slice(0, 2) }), beforeWorkers };
  expect(notes.experiments.causesOf(seen).flatMap(({ kind, places }) => [kind, ...places])).toEqual(cause);
});
