import { expect, test } from 'vitest';
import { at, call, inserted, Notes } from '../experiments.testing.ts';
import { remedyOf } from '../report/remedy.ts';

const charge = (hash: string) =>
  call('POST /charges', { to: 'payments', write: 'idempotent', hash, receipt: hash.charCodeAt(0) });
const [tax, insert] = [call('POST /rates', { to: 'taxes', write: 'once' }), call('INSERT orders')];

test.each([
  ['a', null],
  ['b', 'repeated-write'],
])('a retry with the key %s after a, which also repeats another call', (key, kind) => {
  const rows = [inserted('orders', { id: 1 })];
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]).learn(
    0,
    { rows, calls: [tax, charge('x'), insert] },
    { rows, calls: [tax, charge('y'), insert] },
  );
  const retry = notes.run(
    { write: 0, sent: [0, 0], action: { ...at('cut-before', insert), isRetried: true } },
    { rows, statuses: [500, 200], calls: [tax, charge('a'), tax, charge(key), insert] },
  );
  expect(notes.experiments.judge(retry).kind).toBe(kind);
});

test.each([
  ['only the charge', [], 'renewed-key'],
  ['its order too', [inserted('orders', { id: 2 })], 'delivery'],
])('the advice if a request with an identity is delivered again, and repeats %s', (_, more, remedy) => {
  const rows = [inserted('orders', { id: 1 })];
  const notes = new Notes([{ request: 'POST /orders', appended: [], hasIdentity: true }]);
  const { experiments } = notes.learn(
    0,
    { rows, calls: [charge('x'), insert] },
    { rows, calls: [charge('y'), insert] },
  );
  const again = notes.run(
    { write: 0, sent: [0, 0], action: at('cut-after', charge('a')) },
    { rows: [...rows, ...more], statuses: [500, 200], calls: [charge('a'), charge('b'), insert] },
  );
  const { differences } = experiments.judge(again);
  expect(remedyOf(experiments, again, { kind: 'repeated-write', places: [], requests: [], differences })).toBe(remedy);
});
