/** What happens beside a write without being its work: slow background loops, and a job that two requests share. */
import { expect, test } from 'vitest';
import { at, call, inserted, Notes, updated } from './experiments.testing.ts';
import { hasJobs } from './points.ts';
import { strayCallsIn } from './stray-calls.ts';

const writesWith = (...appended: string[]) => ['a', 'b', 'c'].map((name) => ({ request: `POST /${name}`, appended }));
const job = (command: string) => call(command, { from: 'worker', isJob: true });
const [note, event] = [inserted('notes', { id: 1 }), inserted('events', { id: 1 })];
const PLAIN = { rows: [note], calls: [call('INSERT notes')] };
const FLUSHED = { rows: [note, event], calls: [...PLAIN.calls, job('INSERT events')] };

test('a call is background once it has fallen into the experiments of two writes, and is usual for none', () => {
  const notes = new Notes(writesWith()).learn(0, FLUSHED, PLAIN);
  expect(strayCallsIn(notes.experiments)).toEqual([]);
  expect(strayCallsIn(notes.learn(1, PLAIN, FLUSHED).experiments)).toEqual([job('INSERT events')]);
  expect(strayCallsIn(notes.learn(2, FLUSHED).experiments)).toEqual([]);
});

test('the calls of jobs that have met a fault are no background', () => {
  const notes = new Notes(writesWith());
  for (const write of [0, 1])
    notes
      .learn(write, FLUSHED)
      .run(
        { write, sent: [write], action: at('cut-before', job('INSERT events')) },
        { rows: [], calls: [job('UPDATE retries')] },
      );
  expect(strayCallsIn(notes.experiments)).toEqual([]);
});

test('a table that the background flushes is compared only for a write that fills it itself', () => {
  const notes = new Notes(writesWith());
  notes.record({ type: 'background', atMs: 0, calls: [job('INSERT events')] });
  const own = { ...FLUSHED, calls: [...FLUSHED.calls, call('INSERT events')] };
  const [flushed, filled] = [FLUSHED, own].map((seen, write) => notes.learn(write, seen).experiments.normalOf(write));
  expect([flushed, filled].map((normal) => [normal?.effect.length, [...(normal?.unsteady ?? [])]])).toEqual([
    [1, ['db: events']],
    [2, []],
  ]);
  expect(flushed && hasJobs(flushed)).toBe(false);
});

test.each([
  ['a timer', job('INSERT jobs'), 2, null],
  ['a timer', job('INSERT jobs'), 1, 'race'],
  ['the request', call('INSERT jobs'), 2, 'race'],
])('two requests may share a job from a timer, if the result is right: %s, case %#', (_, enqueue, likes, kind) => {
  const outcome = (jobs: number, count: number) => ({
    rows: [
      updated('posts', { id: 9, likes: 0 }, { likes: count }),
      ...Array.from({ length: jobs }, (_, id) => inserted('jobs', { id: 20 + id })),
    ],
    calls: [call('UPDATE posts'), enqueue, job('UPDATE jobs')],
  });
  const notes = new Notes(writesWith('db: jobs')).learn(0, outcome(1, 1));
  notes.run({ write: 0, sent: [0, 0] }, outcome(2, 2));
  const race = notes.run({ write: 0, sent: [0, 0], action: at('hold', call('UPDATE posts')) }, outcome(1, likes));
  expect(notes.experiments.judge(race).kind).toBe(kind);
});
