import { expect, test } from 'vitest';
import type { ResilienceMessage } from '../../message.ts';
import { assumptionsOf, gapsOf } from './assumptions.ts';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';
import { writeRowsOf } from './write-results.ts';

const valuesOf = (said: ResilienceMessage[]) => said.flatMap(({ values = {} }) => Object.values(values));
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
  expect(valuesOf(assumptionsOf(notes.experiments, 0, 'pair'))).toEqual(named);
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
  expect(valuesOf(assumptionsOf(notes.experiments, 0, 'twice'))).toEqual(named);
});

test.each([
  ['messages', ['db: messages']],
  ['heartbeats', []],
])('a request stores a message, and a timer adds a row to %s in one repeat', (table, named) => {
  const seen = { rows: [inserted('messages', { id: 1 })], calls: [call('INSERT messages')] };
  const notes = new Notes([{ request: 'POST /messages', appended: [] }]);
  notes.learn(0, { ...seen, rows: [...seen.rows, inserted(table, { id: 2 })] }, seen);
  expect(valuesOf(gapsOf(notes.experiments, 0))).toEqual(named);
});

test.each([
  [null, 'unclear'],
  ['INSERT orders', 'fine'],
])('a write whose statement has the name %s is %s', (command, state) => {
  const insert = { ...call('INSERT orders'), command };
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]);
  notes.learn(0, { rows: [inserted('orders', { id: 1 })], calls: [insert] });
  notes.run({ write: 0, sent: [0], action: at('cut-before', insert) }, { rows: [], statuses: [500] });
  notes.record({ type: 'write-tested', atMs: 0, write: 0, fault: 'cut' });
  expect(writeRowsOf(notes.experiments, 0)[0]?.cells).toMatchObject([{ state }]);
});
