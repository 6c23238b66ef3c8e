import { expect, test } from 'vitest';
import { Notes, updated } from './experiments.testing.ts';
import { orderedDeliveriesOf } from './run-notes.ts';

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
