import { describe, expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import type { ExperimentCall, ExperimentPlan } from '../../recording/experiment-events.ts';
import { replay } from '../../result/build-report.ts';
import { findingsOf } from '../../result/findings.ts';
import { call, inserted, Notes, updated, type Seen } from '../experiments.testing.ts';
import { callKey } from '../model/calls.ts';
import { jobHoldsOf, lagsOf, sharedCalls } from './replicas.ts';

const PLAIN = { write: 0, sent: [0] };
const open = () => new Notes([{ request: 'POST /a', appended: [] }], { faults: ['cut', 'twice'] });
const findingsIn = ({ events }: Notes) =>
  findingsOf(replay(events)).map(({ kind, seen, fix }) => [kind, seen[0]?.text, fix[0]?.text]);

describe('a replica that lags', () => {
  const SETS = [{ primary: 'db', followers: ['replica'] }];
  const read = (table: string, more = {}) => call(`SELECT ${table}`, { to: 'replica', ...more });
  const [insert, comment] = [call('INSERT comments'), inserted('comments', { id: 1, text: 'hello' })];
  const pointsOf = (calls: ExperimentCall[], background: string[] = []) =>
    lagsOf(
      open()
        .learn(0, { rows: [comment], calls })
        .experiments.normalOf(0),
      SETS,
      new Set(background),
    ).map(({ point }) => `${point.command} after ${point.previous}`);

  test('is tried if the replica is read after a write', () => {
    expect(pointsOf([insert, read('users'), read('comments')])).toEqual(['SELECT comments after INSERT comments']);
    expect(pointsOf([insert, read('threads', { from: 'worker', isJob: true })])).toHaveLength(1);
    expect(pointsOf([read('users'), insert, call('SELECT comments')])).toEqual([]);
    expect(pointsOf([insert, read('health')], [callKey(read('health'))])).toEqual([]);
  });

  /** The write also copies the text that it reads back into a mail. */
  function findingsUnderLag(seen: Seen, { isUnusual = false, alwaysVaries = false } = {}) {
    const normal = { rows: [comment, inserted('mails', { id: 1, body: 'hello' })], calls: [insert, read('comments')] };
    const notes = open();
    const run = (plan: ExperimentPlan, outcome: Seen, differs: boolean): void => {
      const [response] = notes.run(plan, outcome).responses;
      if (differs) Object.assign(response ?? {}, { isUnusual: true });
    };
    for (const _ of [1, 2]) run(PLAIN, normal, alwaysVaries);
    for (const action of lagsOf(notes.experiments.normalOf(0), SETS, new Set()))
      for (const _ of [1, 2]) run({ ...PLAIN, action }, { calls: normal.calls, ...seen }, isUnusual);
    run(PLAIN, normal, alwaysVaries);
    return findingsIn(notes);
  }
  const STALE = [['race', 'resilience.write.seen.lag', 'resilience.write.fix.lag']];
  const rows = (body: string | null) => [comment, inserted('mails', { id: 1, body })];

  test.each<[string, Seen]>([
    ['fails although it is stored', { rows: rows('hello'), statuses: [500] }],
    ['fails and is undone', { rows: [], statuses: [404] }],
    ['skips its next step', { rows: [comment] }],
    ['stores what it has not found', { rows: rows(null) }],
  ])('is a race if the write %s', (_, seen) => {
    expect(findingsUnderLag(seen)).toEqual(STALE);
  });

  test('is a race if the response lacks its normal content, unless that always varies', () => {
    expect(findingsUnderLag({ rows: rows('hello') }, { isUnusual: true })).toEqual(STALE);
    expect(findingsUnderLag({ rows: rows('hello') }, { isUnusual: true, alwaysVaries: true })).toEqual([]);
  });

  test('is none if the write waits for the replica, or falls back to the primary', () => {
    expect(findingsUnderLag({ rows: rows('hello') })).toEqual([]);
  });
});

describe('a job on two replicas', () => {
  const job = (replica: number) => call('INSERT mails', { from: 'worker', isJob: true, replica, connection: replica });
  const mails = (...recipients: string[]): RowChange[] => recipients.map((to, id) => inserted('mails', { id, to }));
  const outcome = (rows: RowChange[], ...replicas: number[]): Seen => ({
    rows: [inserted('reminders', { id: 1 }), ...rows],
    calls: [call('INSERT reminders', { connection: 9 }), ...replicas.map(job)],
  });

  /** The experiments in the order in which a sandbox runs them. */
  function notesOf(seen: Record<'plain' | 'held' | 'alone', Seen>): Notes {
    const notes = open().learn(0, seen.plain);
    const { experiments } = notes;
    for (const action of jobHoldsOf(experiments.normalOf(0)))
      for (const _ of [1, 2]) notes.run({ ...PLAIN, action }, seen.held);
    if (sharedCalls(experiments.normalOf(0), experiments.from(0)).length > 0) {
      notes.record({ type: 'write-relearned', atMs: 0, write: 0 });
      notes.learn(0, seen.alone);
    }
    return notes;
  }
  const [once, twice] = [outcome(mails('ada'), 0), outcome(mails('ada', 'ada'), 0, 1)];
  const REPEATED = [['repeated-write', 'resilience.write.seen.replicas', 'resilience.write.fix.replicas']];

  test.each<[string, Seen]>([
    ['always', twice],
    ['only while the first is slow', once],
  ])('is a repeated write if both run it %s', (_, plain) => {
    expect(findingsIn(notesOf({ plain, held: twice, alone: once }))).toEqual(REPEATED);
  });

  test('is a repeated write if both move a number', () => {
    const charge = (balance: number) => [updated('wallets', { id: 1, balance: 100 }, { balance })];
    const [both, alone] = [outcome(charge(80), 0, 1), outcome(charge(90), 0)];
    expect(findingsIn(notesOf({ plain: both, held: both, alone }))).toEqual(REPEATED);
  });

  test('never makes the right count a loss', () => {
    const { experiments } = notesOf({ plain: twice, held: twice, alone: once });
    const [right] = experiments.like(PLAIN);
    expect([experiments.normalOf(0).effect.length, right && experiments.judge(right).kind]).toEqual([2, null]);
  });

  const shared = outcome(mails('ada', 'bob'), 0, 1);
  test.each<[string, Record<'plain' | 'held' | 'alone', Seen>]>([
    ['one claims it', { plain: once, held: once, alone: once }],
    ['a unique key rejects the second', { plain: once, held: outcome(mails('ada'), 0, 1), alone: once }],
    ['each takes one of its two parts', { plain: shared, held: shared, alone: outcome(mails('ada', 'bob'), 0, 0) }],
    ['the held one is late', { plain: once, held: outcome([], 0), alone: once }],
  ])('is none if %s', (_, seen) => {
    const notes = notesOf(seen);
    expect([findingsIn(notes), notes.experiments.all.some(({ action }) => action)]).toEqual([[], true]);
  });

  test('is not held if its service has one replica', () => {
    const single = { rows: once.rows, calls: [call('INSERT mails', { from: 'worker', isJob: true })] };
    expect(jobHoldsOf(open().learn(0, single).experiments.normalOf(0))).toEqual([]);
  });
});
