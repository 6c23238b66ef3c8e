import { expect, test } from 'vitest';
import { retestedWrites, withRetests } from '../../result/write-retest.ts';
import { at, call, inserted, Notes } from '../experiments.testing.ts';
import { errorsOf } from '../cases/cut-points.ts';
import { infallibleStoresOf } from '../report/run-notes.ts';
import { writeRowsOf } from '../report/write-results.ts';

const FAILED = call('INSERT items', { isUnserved: true });
const callsOf = (text: string) => text.split(',').map((command) => (command === '!' ? { ...FAILED } : call(command)));
const rows = [inserted('orders', { id: 1 }), inserted('items', { id: 1 })];
const normal = { rows, calls: callsOf('BEGIN,DELETE drafts,INSERT orders,INSERT items,COMMIT,UPDATE orders') };
const learned = () => new Notes([{ request: 'POST /', appended: [] }]).learn(0, normal);
const plan = { write: 0, sent: [0], action: at('error', FAILED) };

test('only a statement that changes rows inside a transaction is failed', () => {
  const commands = errorsOf(learned().experiments.normalOf(0)).map(({ point }) => point.command);
  expect(commands).toEqual(['INSERT orders', 'INSERT items']);
});

test.each([
  ['SAVEPOINT,!,ROLLBACK,COMMIT', 1, null],
  ['SAVEPOINT,!,ROLLBACK,COMMIT', 0, 'false-success'],
  ['SAVEPOINT,RELEASE,!,ROLLBACK,COMMIT', 1, 'lost-work'],
  ['!,COMMIT', 0, 'false-success'],
  ['!,COMMIT', 1, 'lost-work'],
  ['SAVEPOINT,!,COMMIT', 1, 'lost-work'],
  ['SAVEPOINT,!,ROLLBACK,BEGIN,INSERT orders,COMMIT', 1, 'lost-work'],
])('a success after %s with %i of two rows', (rest, count, kind) => {
  const notes = learned();
  const seen = notes.run(plan, { rows: rows.slice(0, count), calls: callsOf(`BEGIN,INSERT orders,${rest}`) });
  expect(notes.experiments.judge(seen).kind).toBe(kind);
  expect(notes.experiments.judge(seen).state).toBe(kind ? 'weak' : 'review');
});

test.each([true, false])('a retest shows the fix only if the statement has failed again: %s', (isInForce) => {
  const [before, after] = [learned(), learned()];
  for (const _ of [1, 2]) before.run(plan, { rows: [] });
  before.run({ write: 0, sent: [0] }, normal);
  after.run({ ...plan, action: at('cut-before', FAILED) }, { rows: [], statuses: [500] });
  after.run(plan, { ...normal, isInForce });
  after.record({ type: 'write-tested', atMs: 0, write: 0, fault: 'cut' });
  const retested = withRetests(writeRowsOf(before.experiments, 0), writeRowsOf(after.experiments, 0));
  const { fixed, unconfirmed } = retestedWrites(retested);
  expect([fixed.length, unconfirmed.length]).toEqual(isInForce ? [1, 0] : [0, 1]);
});

test.each([true, false])('a database is named unless it has failed a statement: %s', (isInForce) => {
  const notes = learned();
  notes.run(plan, { rows: [], statuses: [500], isInForce });
  expect(infallibleStoresOf(notes.experiments)).toEqual(isInForce ? [] : ['db']);
});

test.each([
  ['SAVEPOINT,ROLLBACK', 2],
  ['SAVEPOINT,ROLLBACK,RELEASE', 2],
  ['SAVEPOINT,RELEASE,ROLLBACK,BEGIN', 1],
])('with %s between two statements, the committed transaction has %i', (between, count) => {
  const calls = callsOf(`BEGIN,INSERT orders,${between},INSERT items,COMMIT`);
  const { experiments } = new Notes([{ request: 'POST /', appended: [] }]).learn(0, { rows, calls });
  expect(errorsOf(experiments.normalOf(0))).toHaveLength(count);
});

test('a clean failure that leaves its transaction open is a leak, and no partial write', () => {
  const notes = learned();
  const failed = { ...notes.run(plan, { rows: [], statuses: [500] }), isLeftOpen: true as const };
  expect(notes.experiments.causesOf(failed)).toEqual([{ kind: 'pool-leak', trigger: 'left-open', places: [] }]);
});
