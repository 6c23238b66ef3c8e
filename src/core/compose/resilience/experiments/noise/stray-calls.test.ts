/** What happens beside a write without being its work: slow background loops, and a job that two requests share. */
import { expect, test } from 'vitest';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';
import { hasJobs } from './steps.ts';
import {
  hasRespelledCall,
  hasShorterJob,
  hasStrayCalls,
  mayBeTimer,
  recurringCalls,
  sharedTimersAmong,
  timersBeside,
  timersIn,
} from './stray-calls.ts';

const WRITES = ['POST /a', 'POST /b'].map((request) => ({ request, appended: [] }));
const job = (command: string) => call(command, { from: 'worker', isJob: true });
const [note, event] = [inserted('notes', { id: 1 }), inserted('events', { id: 1 })];
const PLAIN = { rows: [note], calls: [call('INSERT notes')] };
const FLUSHED = { rows: [note, event], calls: [...PLAIN.calls, job('INSERT events')] };

test.each([
  ['a job that changes a table', [job('INSERT events')], [note, event], false],
  ['a job that removes what the request has queued', [call('INSERT outbox'), job('DELETE outbox')], [note], false],
  ['a cleanup that finds nothing', [job('DELETE sessions')], [note], true],
])('whether %s may be background', (_, more, rows, expected) => {
  const normal = new Notes(WRITES).learn(0, { rows, calls: [...PLAIN.calls, ...more] }).experiments.normalOf(0);
  expect(hasStrayCalls(normal, normal.repeats)).toBe(expected);
});

test.each([
  ['appends to another table', job('INSERT events'), true],
  ['takes the row of the request', job('UPDATE notes'), false],
])('whether a job that %s may be a timer', (_, late, expected) => {
  const { experiments } = new Notes(WRITES).learn(0, { ...FLUSHED, calls: [...PLAIN.calls, late] });
  expect(mayBeTimer(experiments.normalOf(0))).toBe(expected);
});

test('a loop is background, but neither a job that ends nor one that is retried', () => {
  const [loop, ending, retried] = [job('DELETE sessions'), job('INSERT events'), job('INSERT shipments')];
  expect(recurringCalls([ending, loop, retried], [retried, loop, loop], [retried])).toEqual([loop]);
});

test('a table that the background appends to is compared only for a write that fills it itself', () => {
  const notes = new Notes(WRITES);
  notes.record({ type: 'background', atMs: 0, calls: [job('INSERT events')] });
  const own = { ...FLUSHED, calls: [...FLUSHED.calls, call('INSERT events')] };
  const [flushed, filled] = [FLUSHED, own].map((seen, write) => notes.learn(write, seen).experiments.normalOf(write));
  expect([flushed, filled].map((normal) => [normal?.effect.length, [...(normal?.unsteady ?? [])]])).toEqual([
    [1, ['db: events']],
    [2, []],
  ]);
  expect(flushed && hasJobs(flushed)).toBe(false);
});

test('a counter in a random row is not compared, which keeps the write from passing', () => {
  const notes = new Notes([{ request: 'POST /downloads', appended: [] }]);
  for (const id of [1, 2])
    notes.run({ write: 0, sent: [0] }, { rows: [updated('shards', { id, count: 0 }, { count: 1 })] });
  expect([...notes.experiments.normalOf(0).unsteady]).toEqual(['db: shards']);
});

test.each([
  ['its result is right', job('UPDATE posts'), 2, null],
  ['its result is wrong', job('UPDATE posts'), 1, 'race'],
  ['it has no result that could be wrong', call('UPDATE posts'), 2, 'race'],
])('two requests share one job, and %s', (_, count, likes, kind) => {
  const outcome = (jobs: number, total: number) => ({
    rows: [
      updated('posts', { id: 9, likes: 0 }, { likes: total }),
      ...Array.from({ length: jobs }, (_, id) => inserted('jobs', { id: 20 + id })),
    ],
    calls: [call('INSERT jobs'), count, job('UPDATE jobs')],
  });
  const notes = new Notes(WRITES).learn(0, outcome(1, 1));
  notes.run({ write: 0, sent: [0, 0] }, outcome(2, 2));
  const race = notes.run({ write: 0, sent: [0, 0], action: at('hold', call('INSERT jobs')) }, outcome(1, likes));
  expect(notes.experiments.judge(race).kind).toBe(kind);
});

test.each([
  ['no row', [], 1],
  ['the same row', [1, 1], 1],
  ['the next row of a backlog', [1, 2], 0],
])('whether a write of two idle experiments is a timer if it changes %s', (_, [first, second], count) => {
  const notes = new Notes(WRITES);
  const idle = (id?: number) =>
    notes.run(
      { write: 0, sent: [] },
      { rows: id ? [updated('jobs', { id }, { at: 1 })] : [], calls: [job('UPDATE jobs')] },
    );
  expect(timersIn(idle(first), idle(second), [])).toHaveLength(count);
});

test('a rare timer that has fallen into both repeats is left out, except in the tables of the request', () => {
  const notes = new Notes(WRITES).learn(0, FLUSHED);
  const cut = (...rows: (typeof note)[]) =>
    notes.run({ write: 0, sent: [0], action: at('cut-after', call('INSERT notes')) }, { ...FLUSHED, rows });
  const cuts = ['events', 'notes'].map((table) => cut(note, event, inserted(table, { id: 2 })));
  const kinds = () => cuts.map((one) => notes.experiments.judge(one).kind);
  expect(kinds()).toEqual(['repeated-write', 'repeated-write']);
  const idle = notes.run({ write: 1, sent: [] }, FLUSHED);
  notes.record({ ...idle, ...timersBeside(notes.run({ write: 0, sent: [0] }, FLUSHED), idle, []) });
  expect(kinds()).toEqual([null, 'repeated-write']);
});

test.each([
  ['a job that has missed its row', ['DELETE jobs'], ['UPDATE notes', 'DELETE jobs'], true],
  ['a job that has only looked', ['SELECT notes'], ['SELECT notes', 'UPDATE notes'], true],
  ['equal jobs', ['DELETE jobs'], ['DELETE jobs'], false],
  ['a timer beside a poll', ['SELECT jobs'], ['SELECT jobs', 'INSERT events'], false],
])('whether %s spoils a repeat', (_, poorer, fuller, expected) => {
  const repeatOf = (commands: string[]) =>
    new Notes(WRITES).run({ write: 0, sent: [0] }, { ...PLAIN, calls: commands.map(job) });
  expect(hasShorterJob(repeatOf(poorer), repeatOf(fuller), ({ command }) => command !== 'SELECT jobs')).toBe(expected);
});

test.each([
  [['EVAL'], ['EVALSHA'], true],
  [['EVALSHA'], ['EVALSHA'], false],
  [['SET', 'EVALSHA'], ['EVALSHA'], false],
])('whether repeats with %j and %j spell one call differently', (first, second, expected) => {
  const repeat = (commands: string[]) =>
    new Notes(WRITES).run({ write: 0, sent: [0] }, { rows: [], calls: commands.map((one) => call(one)) });
  expect(hasRespelledCall(repeat(first), repeat(second), () => true)).toBe(expected);
});

test('a timer recurs although another service runs it the second time, and a commit does not', () => {
  const turn = (from: string) => ['DELETE archive', 'COMMIT'].map((command) => ({ ...job(command), from }));
  expect(recurringCalls(turn('api'), turn('worker'), [])).toEqual([job('DELETE archive')]);
});

test.each([
  ['that competes for the same lease', 'UPDATE leases', [job('DELETE archive')]],
  ['with a poll of its own', 'UPDATE jobs', []],
  ['that only commits too', 'COMMIT', []],
])('the timers that a service shares with one %s', (_, poll, shared) => {
  const timers = ['UPDATE leases', 'DELETE archive', 'COMMIT'].map((command) => call(command, { isJob: true }));
  expect(sharedTimersAmong([job('INSERT cards'), job('DELETE archive')], [...timers, job(poll)])).toEqual(shared);
});
