import { expect, test } from 'vitest';
import type { ExperimentCall } from '../../recording/experiment-events.ts';
import { at, call, inserted, Notes } from '../experiments.testing.ts';

const charge = (more = {}) => call('POST /charges', { to: 'pay', write: 'once', hash: 'same', ...more });
const [BEGIN, PAID, FAILED] = [call('INSERT orders'), call('UPDATE orders'), call('UPDATE orders', { name: 'fail' })];
const [CUT, REFUND] = [{ ...PAID, isUnserved: true as const }, call('POST /refunds', { to: 'pay', write: 'once' })];
const [IN_DATABASE, IN_RESPONSE] = [at('cut-before', PAID), at('cut-after', charge())];

test.each<[string, typeof IN_DATABASE, ExperimentCall[], string]>([
  ['gives up after the charge', IN_DATABASE, [charge(), CUT, FAILED], 'weak'],
  ['refunds the charge', IN_DATABASE, [charge(), CUT, REFUND, FAILED], 'review'],
  ['stays pending', IN_DATABASE, [charge(), CUT], 'review'],
  ['has not reached the provider', at('cut-before', charge()), [charge({ isUnserved: true }), FAILED], 'review'],
  ['gives up without a response', IN_RESPONSE, [charge(), FAILED], 'weak'],
  ['stays pending without a response', IN_RESPONSE, [charge()], 'review'],
])('a failed checkout that %s', (_, action, calls, state) => {
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]);
  const rowsIn = (status: string) => [inserted('orders', { id: 1, status })];
  for (const receipt of [1, 2])
    notes.run({ write: 0, sent: [0] }, { rows: rowsIn('paid'), calls: [BEGIN, charge({ receipt }), PAID] });
  const seen = { rows: rowsIn(calls.includes(FAILED) ? 'failed' : 'open'), calls: [BEGIN, ...calls], statuses: [500] };
  expect(notes.experiments.judge(notes.run({ write: 0, sent: [0], action }, seen))).toMatchObject({
    state,
    needsRetry: true,
  });
});
