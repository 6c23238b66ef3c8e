import { describe, expect, test } from 'vitest';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';

const inRedis = (command: string) => call(command, { from: 'worker', to: 'redis', isJob: true });
const counted = (value: number) => [updated('redis.count', { key: 'count', value: 0 }, { value })];

test.each([
  ['elsewhere', [], 'repeated-write'],
  ['that Redis, whose statistics it may be', [inRedis('BRPOP')], null],
])('a count is doubled by a job that comes from %s', (_, taking, kind) => {
  const raise = inRedis('INCRBY');
  const notes = new Notes([{ request: 'POST /', appended: [] }]).learn(0, {
    rows: counted(5),
    calls: [...taking, raise],
  });
  const seen = { rows: counted(10), calls: [...taking, raise, raise] };
  const cut = notes.run({ write: 0, sent: [0], action: at('cut-after', raise) }, seen);
  expect(notes.experiments.judge(cut).kind).toBe(kind);
});

const toRedis = (command: string) => call(command, { to: 'redis' });
const member = (key: string) => inserted('redis.members', { key });

test.each([
  ['only stores a member', 'BRPOP', [toRedis('SADD')], 'race'],
  ['queues a job', 'BRPOP', [toRedis('LPUSH')], null],
  ['is followed by a job', 'BRPOP', [toRedis('SADD'), { ...inRedis('INSERT mails'), to: 'db' }], null],
  ['adds to a list, beside a heartbeat', 'SET', [toRedis('LPUSH')], 'race'],
])('two at once leave a second entry in a Redis that a worker uses, and the write %s', (_, poll, calls, kind) => {
  const normal = { rows: [member('a')], calls };
  const notes = new Notes([{ request: 'POST /', appended: [] }], { background: [inRedis(poll)] }).learn(0, normal);
  notes.run({ write: 0, sent: [0, 0] }, normal);
  const race = { write: 0, sent: [0, 0], action: at('hold', toRedis('SADD')) };
  expect(notes.experiments.judge(notes.run(race, { rows: [member('a'), member('b')] })).kind).toBe(kind);
});

describe('a request whose job was never queued, in a Redis that keeps finished jobs', () => {
  const inWorker = (command: string, to = 'db') => call(command, { from: 'worker', to, isJob: true, connection: 1 });
  const [store, enqueue] = [call('INSERT runs'), call('EVALSHA', { to: 'redis' })];
  const [take, work] = [inWorker('EVALSHA', 'redis'), inWorker('INSERT ranks')];
  const [run, rank, entry] = [
    inserted('runs', { id: 1 }),
    inserted('ranks', { id: 1 }),
    inserted('redis.jobs', { key: 'jobs' }),
  ];

  test.each([
    ['is to review once a sweep has done the work', [enqueue, take, work], [rank], [work], 'review'],
    ['fails without that', [enqueue, take, work], [], [], 'weak'],
    ['fails if the job has no visible result', [enqueue, take], [], [], 'weak'],
  ])('%s', (_, usual, swept, later, state) => {
    const results = usual.includes(work) ? [rank] : [];
    const notes = new Notes([{ request: 'POST /runs', appended: [] }]);
    notes.learn(0, { rows: [run, entry, ...results], calls: [store, ...usual] });
    const seen = {
      rows: [run, ...swept],
      calls: [store, { ...enqueue, isUnserved: true as const }, ...later],
      statuses: [503],
    };
    expect(notes.experiments.judge(notes.run({ write: 0, sent: [0], action: at('kill', enqueue) }, seen)).state).toBe(
      state,
    );
  });
});
