import { expect, test } from 'vitest';
import { errorStatusPlansOf } from './error-statuses.ts';
import { at, call, inserted, Notes, type Seen } from '../experiments.testing.ts';
import { writeRowsOf } from '../report/write-results.ts';

const [charge, insert] = [call('POST /charges', { to: 'pay', write: 'once', isHttp: true }), call('INSERT orders')];
const unserved = { ...charge, isUnserved: true as const };
const NORMAL = { rows: [inserted('orders', { id: 1 })], calls: [charge, insert] };
const FAILS = { rows: [], calls: [unserved], statuses: [502] };
const GOES_ON = { ...NORMAL, calls: [unserved, insert] };

const plansIn = ({ experiments }: Notes) =>
  errorStatusPlansOf(experiments, 0, (one) => experiments.causesOf(one).length > 0);

function afterReset(seen: Seen): Notes {
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]).learn(0, NORMAL);
  // Races come before cuts.
  notes.run({ write: 0, sent: [0, 0], action: at('hold', charge) }, { ...NORMAL, isInForce: false });
  notes.run({ write: 0, sent: [0], action: at('cut-before', charge) }, seen);
  return notes;
}

test.each([
  ['goes on', GOES_ON, 'review'],
  ['fails', FAILS, 'fine'],
  ['retries', { ...NORMAL, calls: [unserved, charge, insert] }, 'fine'],
])('a write that %s after an error status', (_, seen, state) => {
  const notes = afterReset(FAILS);
  const plans = plansIn(notes);
  expect(plans).toHaveLength(1);
  for (const plan of [...plans, ...plans]) notes.run(plan, seen);
  notes.learn(0, NORMAL).record({ type: 'write-tested', atMs: 0, write: 0, fault: 'cut' });
  expect(writeRowsOf(notes.experiments, 0)[0]?.cells).toMatchObject([{ state }]);
});

test('a write that already ignores a reset gets no error status', () => {
  expect(plansIn(afterReset(GOES_ON))).toEqual([]);
});
