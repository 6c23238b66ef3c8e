import { expect, test } from 'vitest';
import type { ExperimentCall } from '../../recording/experiment-events.ts';
import { at, call, deleted, inserted, Notes, type Seen } from '../experiments.testing.ts';
import { withoutExpired } from './handovers.ts';

const WRITES = [{ request: 'POST /holds', appended: [] }];
const [insert, sweep] = [call('INSERT holds'), call('DELETE holds', { from: 'cron', isJob: true, connection: 1 })];
const [order, hold] = [inserted('orders', { id: 1 }), (id: number) => inserted('holds', { id })];
const cut = { write: 0, sent: [0], action: at('cut-before', call('COMMIT')) };

/** The verdict on two requests at once that leave two rows, where two in turn leave one. */
function verdictAfter(see: (notes: Notes) => unknown) {
  const normal = { rows: [order, hold(1)], calls: [insert] };
  const notes = new Notes(WRITES).learn(0, normal);
  notes.run({ write: 0, sent: [0, 0] }, normal);
  const race = notes.run({ write: 0, sent: [0, 0], action: at('hold', insert) }, { rows: [order, hold(1), hold(2)] });
  see(notes);
  return notes.experiments.judge(race).kind;
}

test.each<[string, Partial<Seen>, string | null]>([
  ['takes the new row', { rows: [order] }, null],
  ['leaves the new row', { rows: [order, hold(1)] }, 'race'],
  ['deletes only an old row', { rows: [order, hold(1), deleted('holds', { id: 9 })] }, 'race'],
  ['follows a request that has failed', { statuses: [500] }, 'race'],
  ['follows a commit that was cut', { calls: [insert, call('COMMIT', { isUnserved: true }), sweep] }, 'race'],
  ['takes a row that only a failure adds', { calls: [{ ...insert, name: 'undo' }, sweep], statuses: [500] }, null],
])('another service that deletes from a table, and %s', (_, seen, kind) => {
  expect(verdictAfter((notes) => notes.run(cut, { rows: [], calls: [insert, sweep], ...seen }))).toBe(kind);
});

test.each([
  [[], null],
  [['db: holds'], 'race'],
])('a stopped worker that deletes from the table, and has left a new row in %j', (cleaned, kind) => {
  const events = [{ queues: ['db: holds'] }, { cleaned }];
  const see = (notes: Notes) => events.map((one) => notes.record({ type: 'background', atMs: 0, calls: [], ...one }));
  expect(verdictAfter(see)).toBe(kind);
});

test.each<[string, ExperimentCall[], string[]]>([
  ['a cleanup has run', [insert, sweep], ['insert holds', 'delete orders']],
  ['the request has updated another table', [call('UPDATE orders'), sweep], ['insert holds', 'delete orders']],
  ['a function may have deleted it', [call('CALL'), sweep], ['insert holds', 'delete holds', 'delete orders']],
  ['the cleanup has begun before the experiment', [insert], ['insert holds', 'delete orders']],
  ['a deletion may have cascaded', [call('DELETE orders'), sweep], ['insert holds', 'delete holds', 'delete orders']],
  ['the request may have marked it', [call('UPDATE holds'), sweep], ['insert holds', 'delete holds', 'delete orders']],
])('an old row is gone, and %s', (_, calls, kept) => {
  const changes = new Notes(WRITES).values.encode([hold(1), deleted('holds', { id: 9 }), deleted('orders', { id: 9 })]);
  const left = withoutExpired(changes, calls, [sweep]);
  expect(left.map(({ op, table }) => `${op} ${table}`)).toEqual(kept);
});

test.each([
  ['has worked in the plain repeats, and left that row', true, 'race'],
  ['was too slow for the plain repeats', false, null],
])('a worker deletes the new row after its own call has failed, and %s', (_, hasWorked, kind) => {
  const charge = call('POST /charges', { from: sweep.from, to: 'pay', isJob: true, connection: 2 });
  const normal = { rows: [hold(1)], calls: hasWorked ? [insert, charge] : [insert] };
  const notes = new Notes(WRITES).learn(0, normal);
  notes.run({ write: 0, sent: [0, 0] }, normal);
  const race = notes.run({ write: 0, sent: [0, 0], action: at('hold', insert) }, { rows: [hold(1), hold(2)] });
  notes.run(
    { write: 0, sent: [0], action: at('cut-before', charge) },
    { rows: [], calls: [insert, { ...charge, isUnserved: true }, sweep] },
  );
  expect(notes.experiments.judge(race).kind).toBe(kind);
});
