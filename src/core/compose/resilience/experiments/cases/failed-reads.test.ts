import { expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import type { ExperimentCall } from '../../recording/experiment-events.ts';
import { at, call, deleted, inserted, Notes, updated } from '../experiments.testing.ts';
import { checkCutOf, readCutsOf, repeatedReadCutOf } from './failed-reads.ts';
import { callKey } from '../model/calls.ts';
import { messageInDoubt } from '../noise/steps.ts';
import { writeRowsOf } from '../report/write-results.ts';

const read = (command: string, to: string) => call(command, { to, role: 'read' });
const cutOf = (one: ExperimentCall) => ({ ...at('cut-before', one), isRead: true as const });
const JOB = { from: 'worker', isJob: true, connection: 1 } as const;
const learned = (calls: ExperimentCall[], rows: RowChange[], hasIdentity = false) =>
  new Notes([{ request: 'POST /', appended: [], ...(hasIdentity && { hasIdentity }) }]).learn(0, { calls, rows });
const cutsIn = (notes: Notes, background: string[] = [], isDeliveredAgain = false) =>
  readCutsOf(notes.experiments.normalOf(0), new Set(background), isDeliveredAgain).map(
    ({ point }) => `${point.command} ${point.nth}`,
  );

test('cuts the three reads on which a write most likely depends', () => {
  const reads = ['orders', 'users', 'roles', 'plans'].map((table) => call(`SELECT ${table}`));
  const calls = [read('GET /price', 'catalog'), ...reads, read('GET', 'redis'), call('INSERT orders')];
  expect(cutsIn(learned(calls, [inserted('orders', { id: 1 })]))).toEqual([
    'GET /price 0',
    'SELECT orders 0',
    'SELECT plans 0',
  ]);
});

test('leaves out polls, reads inside a transaction, and those after the last write', () => {
  const calls = [
    ...['BEGIN', 'SELECT users', 'INSERT orders', 'COMMIT', 'SELECT orders'].map((command) => call(command)),
    ...['SELECT jobs', 'SELECT videos', 'UPDATE videos'].map((command) => call(command, JOB)),
  ];
  expect(cutsIn(learned(calls, []), ['worker db 1 SELECT jobs'])).toEqual(['SELECT videos 0']);
});

test('cuts the check of a second delivery too', () => {
  const notes = learned([call('SELECT events'), call('INSERT events')], [], true);
  expect(cutsIn(notes, [], true)).toEqual(['SELECT events 0', 'SELECT events 1']);
});

const order = { id: 7, cents: 950, customer_id: 3, country: 'France' };
const profile = (settings: string) => updated('profiles', { id: 1, settings: '{a}' }, { settings });
const NORMAL = [inserted('orders', order), profile('{a,b}')];
const withOrder = (changed: object) => [inserted('orders', { ...order, ...changed }), profile('{a,b}')];

function kindOf(rows: RowChange[], { status = 200, job = {} } = {}) {
  const [lookup, writes] = [call('SELECT customers', job), [call('INSERT orders', job), call('UPDATE profiles', job)]];
  const notes = learned([lookup, ...writes], NORMAL);
  // A row with fewer columns is stored by another statement.
  const made = writes.map((one) => ({ ...one, name: 'other' }));
  const calls = [{ ...lookup, isUnserved: true as const }, ...made];
  const plan = { write: 0, sent: [0], action: cutOf(lookup) };
  return notes.experiments.judge(notes.run(plan, { rows, calls, statuses: [status] })).kind;
}

test.each<[string, RowChange[], string | null]>([
  ['an overwritten value', [inserted('orders', order), profile('{b}')], 'false-success'],
  ['a second row where one was looked up', [...NORMAL, inserted('customers', { id: 4 })], 'false-success'],
  [
    'a default in another column',
    [...NORMAL, updated('customers', { id: 3, language: 'fr' }, { language: 'en' })],
    'false-success',
  ],
  ['a deletion', [...NORMAL, deleted('items', { id: 2 })], 'false-success'],
  ['a zero', withOrder({ cents: 0 }), 'false-success'],
  ['a skipped step', [inserted('orders', order)], 'lost-work'],
  ['the normal rows', NORMAL, null],
  ['an empty detail', withOrder({ country: null }), null],
  ['an unknown detail', withOrder({ country: 'unknown' }), null],
  ['a row in a log of errors', [...NORMAL, inserted('errors', { id: 1 })], null],
])('a success without its read that leaves %s', (_, rows, kind) => expect(kindOf(rows)).toBe(kind));

test('a clean failure is right', () => {
  expect(kindOf([], { status: 500 })).toBeNull();
});

test('a job must not give up after one failed read', () => {
  expect(kindOf(withOrder({ country: 'failed' }), { job: JOB })).toBe('lost-work');
  expect(kindOf(withOrder({ country: 'failed', cents: 0 }), { job: JOB })).toBe('lost-work');
});

test('a mail just before a failed read may come twice', () => {
  const [mail, lookup] = [call('message', { ...JOB, to: 'smtp', isOneWay: true }), call('SELECT users', JOB)];
  const notes = learned([mail, lookup, call('UPDATE users', JOB)], []);
  const experiment = notes.run({ write: 0, sent: [0], action: cutOf(lookup) }, { rows: [] });
  expect(messageInDoubt(notes.experiments.normalOf(0), experiment)?.command).toBe('message');
});

test('a read that the request has retried is cut for good', () => {
  const lookup = call('SELECT users');
  const notes = learned([lookup, call('UPDATE users')], []);
  const nextAfter = (calls: ExperimentCall[]) =>
    repeatedReadCutOf(
      notes.experiments.normalOf(0),
      notes.run({ write: 0, sent: [0], action: cutOf(lookup) }, { rows: [], calls }),
    );
  expect(nextAfter([lookup])).toBeNull();
  expect(nextAfter([lookup, lookup])).toMatchObject({ type: 'cut-always', isRead: true });
});

test.each([
  ['first delivery', {}, true, 'unclear'],
  ['second delivery', { isInRepeat: true as const }, true, 'fine'],
  ['refused repeat', { isInRepeat: true as const }, false, 'unclear'],
])('a check in which the %s does not make a chosen read again', (_, flags, hasIdentity, state) => {
  const [lookup, insert] = [call('SELECT customers'), call('INSERT orders')];
  const notes = learned([lookup, insert], NORMAL, hasIdentity);
  notes.run({ write: 0, sent: [0], action: at('cut-before', insert) }, { rows: [], statuses: [500] });
  notes.run({ write: 0, sent: [0], action: { ...cutOf(lookup), ...flags } }, { rows: NORMAL, isInForce: false });
  notes.record({ type: 'write-tested', atMs: 0, write: 0, fault: 'cut' });
  expect(writeRowsOf(notes.experiments, 0)[0]?.cells).toMatchObject([{ fault: 'cut', state }]);
});

test('a job that gives up after a failed read has lost its work, and has used no fallback', () => {
  const [flag, lookup] = [call('UPDATE users'), call('SELECT users', JOB)];
  const notes = learned([flag, lookup, call('INSERT exports', JOB)], [inserted('exports', { id: 1 })]);
  const rows = [updated('users', { id: 1, exporting: false }, { exporting: true })];
  const calls = [flag, { ...lookup, isUnserved: true as const }];
  const { kind, damage } = notes.experiments.judge(
    notes.run({ write: 0, sent: [0], action: cutOf(lookup) }, { rows, calls }),
  );
  expect([kind, damage?.trigger]).toEqual(['false-success', undefined]);
});

test('nor has it if its request has only then stored the row that the job would have completed', () => {
  const [lookup, store, finish] = [call('SELECT users', JOB), call('INSERT orders'), call('UPDATE orders', JOB)];
  const notes = learned([lookup, store, finish], [inserted('orders', { id: 1, charge_id: 'ch_1' })]);
  const seen = {
    rows: [inserted('orders', { id: 1, charge_id: null })],
    calls: [{ ...lookup, isUnserved: true as const }, store, call('DELETE carts', { from: 'clock', isJob: true })],
  };
  const { kind, damage } = notes.experiments.judge(notes.run({ write: 0, sent: [0], action: cutOf(lookup) }, seen));
  expect([kind, damage?.trigger]).toEqual(['lost-work', undefined]);
});

test('a webhook that is credited twice is a repeated write, also after a failed read', () => {
  const [ping, credit] = [call('SELECT'), call('UPDATE users')];
  const rows = (points: number) => [updated('users', { id: 1, points: 0 }, { points })];
  const notes = new Notes([{ request: 'POST /hook', appended: [], hasIdentity: true }]);
  notes.learn(0, { rows: rows(5), calls: [ping, credit] });
  const calls = [{ ...ping, isUnserved: true as const }, credit, ping, credit];
  const cut = notes.run({ write: 0, sent: [0, 0], action: cutOf(ping) }, { rows: rows(10), calls });
  expect(notes.experiments.causesOf(cut)).toEqual([{ kind: 'repeated-write', places: ['db: users'] }]);
});

test('neither a poll nor a ping is taken for the check that has refused a repeat', () => {
  const [rows, poll] = [[inserted('offers', { id: 1 })], call('SELECT notices')];
  const reads = [call('SELECT offers'), poll, call('SELECT')];
  const calls = [...reads, call('INSERT offers')];
  const notes = new Notes([{ request: 'POST /offers', appended: [] }]).learn(0, { rows, calls });
  const inTurn = notes.run({ write: 0, sent: [0, 0] }, { rows, calls: [...calls, ...reads], statuses: [201, 409] });
  const action = checkCutOf(notes.experiments.normalOf(0), inTurn, new Set([callKey(poll)]));
  expect(action?.point).toMatchObject({ command: 'SELECT offers', nth: 1 });
});

test.each(['db', 'avatars'])('a job that gives up after a failed read of %s has lost its work', (to) => {
  const [insert, lookup] = [call('INSERT users'), call('SELECT users', { ...JOB, to })];
  const notes = learned([insert, lookup, call('UPDATE users', JOB)], [inserted('users', { id: 1, avatar: '/a.png' })]);
  const seen = {
    rows: [inserted('users', { id: 1, avatar: null })],
    calls: [insert, { ...lookup, isUnserved: true as const }],
  };
  expect(notes.experiments.judge(notes.run({ write: 0, sent: [0], action: cutOf(lookup) }, seen)).kind).toBe(
    'lost-work',
  );
});
