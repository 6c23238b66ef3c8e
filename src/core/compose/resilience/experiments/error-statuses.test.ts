import { expect, test } from 'vitest';
import { errorStatusPlansOf, ignoredStatusesOf } from './error-statuses.ts';
import { at, call, inserted, Notes, type Seen } from './experiments.testing.ts';
import { writeRowsOf } from './write-results.ts';

const [charge, insert] = [call('POST /charges', { to: 'pay', write: 'once', isHttp: true }), call('INSERT orders')];
const unserved = { ...charge, isUnserved: true as const };
const NORMAL = { rows: [inserted('orders', { id: 1 })], calls: [charge, insert] };
const FAILS = { rows: [], calls: [unserved], statuses: [502] };
const GOES_ON = { ...NORMAL, calls: [unserved, insert] };

function afterReset(seen: Seen): Notes {
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]).learn(0, NORMAL);
  notes.run({ write: 0, sent: [0], action: at('cut-before', charge) }, seen);
  return notes;
}

test.each([
  ['goes on', GOES_ON, [{ request: 'POST /orders', service: 'pay', command: 'POST /charges' }]],
  ['fails', FAILS, []],
  ['retries', { ...NORMAL, calls: [unserved, charge, insert] }, []],
])('a write that %s after an error status', (_, seen, noted) => {
  const notes = afterReset(FAILS);
  const plans = errorStatusPlansOf(notes.experiments, 0);
  expect(plans).toHaveLength(1);
  for (const plan of [...plans, ...plans]) notes.run(plan, seen);
  notes.learn(0, NORMAL).record({ type: 'write-tested', atMs: 0, write: 0, fault: 'cut' });
  expect(ignoredStatusesOf(notes.experiments)).toEqual(noted);
  expect(writeRowsOf(notes.experiments, 0)[0]?.cells).toMatchObject([{ state: 'fine' }]);
});

test('a write that already ignores a reset gets no error status', () => {
  expect(errorStatusPlansOf(afterReset(GOES_ON).experiments, 0)).toEqual([]);
});
