import { expect, test } from 'vitest';
import { call, inserted, Notes } from '../experiments.testing.ts';
import {
  expectedLateMs,
  feeds,
  hasJobWrites,
  hasMovedOn,
  jobWritesIn,
  lateWritesIn,
  overdueIn,
  slowlyPolled,
  untestedAmong,
} from './late-jobs.ts';
import { callKey } from '../model/calls.ts';

const STORES = { stores: ['db', 'redis'], keyStores: ['redis'] };
const job = (command: string, to = 'db') => call(command, { from: 'worker', to, isJob: true });

test.each([
  ['every 5 s', job('SELECT outbox'), [1, 6], ['db: outbox']],
  ['every 3 s to Redis', job('EVAL', 'redis'), [2, 5, 8], ['redis']],
  ['every 2 s', job('SELECT outbox'), [1, 3, 5, 7, 9], []],
  ['that the last job of the smoke test makes', job('SELECT outbox'), [1, 2], []],
  ['without a table', job('SELECT'), [1, 6], []],
  ['to a health check', job('GET /health', 'api'), [1, 6], []],
])('whether a call %s is a slow poll', (_, poll, seconds, queues) => {
  const idle = seconds.map((second) => ({ call: poll, atMs: second * 1_000 }));
  expect([...slowlyPolled(STORES, idle, 0, 10_600).values()]).toEqual(queues);
});

test.each([
  ['INSERT notes', false],
  ['SELECT outbox', false],
  ['INSERT outbox', true],
])('whether %s feeds a slow queue', (command, isFed) => {
  const calls = [call(command), job('DELETE outbox')];
  const experiment = new Notes([]).run({ write: 0, sent: [0] }, { rows: [], calls });
  expect(feeds(STORES, new Map([['poll', 'db: outbox']]), experiment)).toBe(isFed);
});

const [upload, convert, claim] = [call('INSERT videos'), job('UPDATE videos'), job('DELETE videos')];

test.each([
  ['is silent for 3 s', convert, [0.3, 3.3], 3_300],
  ['is prompt', convert, [0.3, 1, 2.5], 0],
  ['is too late', convert, [30], 0],
  ['comes again for later writes', convert, [4, 8], 4_000],
  ['writes to another table', job('DELETE sessions'), [4], 0],
  ['is a poll', claim, [4], 0],
])('the wait for a job of the smoke test that %s', (_, late, seconds, expectedMs) => {
  const smoke = [{ call: upload, atMs: 0 }, ...seconds.map((second) => ({ call: late, atMs: second * 1_000 }))];
  const repeat = new Notes([]).run({ write: 0, sent: [0] }, { rows: [], calls: [upload] });
  expect(expectedLateMs(STORES, lateWritesIn(STORES, smoke, new Set([callKey(claim)])), 0, repeat)).toBe(expectedMs);
});

test('a job moves the row of its write on, and a timer does not', () => {
  const notes = new Notes([]);
  const after = (state: string, ...more: ReturnType<typeof inserted>[]) =>
    notes.run({ write: 0, sent: [0] }, { rows: [inserted('videos', { id: 1, state }), ...more] });
  const outcomes = [after('ready'), after('new', inserted('metrics', { id: 7 }))];
  expect(outcomes.map((longer) => hasMovedOn(after('new'), longer))).toEqual([true, false]);
});

test('a late write is untested if no repeat has made it', () => {
  const late = [convert, claim].map((one) => ({ call: one, atMs: 0 }));
  expect(untestedAmong(late, [upload, convert])).toEqual([{ call: claim, atMs: 0 }]);
});

test('a job that has ended before the first look still shows in its calls', () => {
  const hasJob = (...more: (typeof claim)[]) =>
    hasJobWrites(
      new Set([callKey(claim)]),
      new Notes([]).run({ write: 0, sent: [0] }, { rows: [], calls: [upload, claim, ...more, job('COMMIT')] }),
    );
  expect([hasJob(convert), hasJob()]).toEqual([true, false]);
});

test('a job that the smoke test has waited for is overdue until its repeat makes it', () => {
  const [remind, later] = [job('UPDATE reminders'), job('UPDATE orders')];
  const jobs = [remind, later].map((one, index) => ({ call: one, atMs: 2_000 * (index + 1) }));
  const repeatWith = (...calls: (typeof remind)[]) => new Notes([]).run({ write: 0, sent: [0] }, { rows: [], calls });
  expect(overdueIn(jobs, 0, 3_000, repeatWith())).toEqual(jobs.slice(0, 1));
  expect(overdueIn(jobs, 0, 3_000, repeatWith(remind))).toEqual([]);
});

test('a repeat awaits the writes of a job, but neither its reads nor a poll', () => {
  const [mail, poll] = [job('POST /mails', 'mailer'), job('LPOP', 'redis')];
  const calls = [call('INSERT notes'), { ...job('SELECT notes'), role: 'read' as const }, poll, mail];
  const smoke = calls.map((one) => ({ call: one, atMs: 1 }));
  expect(jobWritesIn(smoke, new Set([callKey(poll)]))).toEqual([{ call: mail, atMs: 1 }]);
});
