import { expect, test } from 'vitest';
import { call, inserted, Notes, updated } from './experiments.testing.ts';
import { idleEditsOf, orderedDeliveriesOf, uncomparedTablesOf, unguardedTransitionsOf } from './run-notes.ts';

const set = (state: string) => ({ rows: [updated('orders', { id: 1, state: 'open' }, { state })] });

test.each([
  ['failed', ['POST /failed']],
  ['paid', []],
])('a failure that is delivered after the payment leaves the order %s', (state, named) => {
  const writes = ['POST /failed', 'POST /paid'].map((request) => ({
    request,
    appended: [],
    hasIdentity: true as const,
  }));
  const notes = new Notes(writes).learn(0, set('failed')).learn(1, set('paid'));
  notes.run({ write: 0, sent: [1, 0] }, set(state));
  expect(orderedDeliveriesOf(notes.experiments)).toEqual(named);
});

test.each([
  [40, ['POST /cancel (db: wallets.cents)']],
  [20, []],
])('two cancellations in turn refund %i of 20', (cents, named) => {
  const refund = (sum: number) => ({
    rows: [...set('cancelled').rows, updated('wallets', { id: 1, cents: 0 }, { cents: sum })],
  });
  const notes = new Notes([{ request: 'POST /cancel', appended: [] }]).learn(0, refund(20));
  notes.run({ write: 0, sent: [0, 0] }, refund(cents));
  expect(unguardedTransitionsOf(notes.experiments)).toEqual(named);
});

test.each([
  ['messages', ['db: messages']],
  ['heartbeats', []],
])('a request stores a message, and a timer adds a row to %s in one repeat', (table, named) => {
  const seen = { rows: [inserted('messages', { id: 1 })], calls: [call('INSERT messages')] };
  const notes = new Notes([{ request: 'POST /messages', appended: [] }]);
  notes.learn(0, { ...seen, rows: [...seen.rows, inserted(table, { id: 2 })] }, seen);
  expect(uncomparedTablesOf(notes.experiments)).toEqual(named);
});

test('an edit that only adds a row to a shared log is named', () => {
  const requests = ['PATCH /dags/*', 'PATCH /pools/*', 'POST /events'];
  const notes = new Notes(requests.map((request) => ({ request, appended: ['db: log'] })));
  const logged = inserted('log', { id: 1 });
  for (const [write, rows] of [[logged], [logged, ...set('paused').rows], [logged]].entries())
    notes.learn(write, { rows });
  expect(idleEditsOf(notes.experiments)).toEqual(['PATCH /dags/*']);
});
