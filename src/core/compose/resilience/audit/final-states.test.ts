/** From readings of one table to the state in which a later write counts as stuck. */
import { expect, test } from 'vitest';
import type { RowState } from '#protocol/row-state.ts';
import { StateRecorder } from '../recording/state-recorder.ts';
import { FinalStates } from './final-states.ts';
import { Holdings } from './holdings.ts';
import type { Write } from './ledger.ts';

const [SERIALS, LATER] = [[1, 2, 3], 4];
const REFERENCE = SERIALS.map((serial): Write => ({
  type: 'write',
  serial,
  own: 0,
  startMs: 0,
  atMs: 0,
  status: 200,
  location: null,
}));

/** The reference rows pass through `history`, with a reading every 40 s. */
function stuckAs(history: RowState[], later: RowState): string | undefined {
  const [recorder, holdings] = [new StateRecorder(), new Holdings({ store: 'db', name: 'orders', kind: 'table' })];
  const states = new FinalStates(holdings, REFERENCE, 60_000, () => false);
  for (const [index, state] of history.entries()) {
    const groups = [
      { state, serials: SERIALS },
      { state: later, serials: [LATER] },
    ];
    holdings.add({ changes: [], ...recorder.record(groups) }, { startMs: 40_000 * index, atMs: 40_000 * index }, 0);
    states.update();
  }
  return states.unfinished(LATER)[0]?.state;
}

test.each<[string, RowState[], RowState, string | undefined]>([
  ['a state field', [{ orderStatus: 'PAID' }], { orderStatus: 'OPEN' }, 'OPEN'],
  ['a code', [{ status: '2' }], { status: '1' }, 'status=1'],
  ['a field that changes like a state', [{ etape: 'reçu' }, { etape: 'fini' }], { etape: 'en cours' }, 'en cours'],
  ['a flag that is normally set', [{ sent: 'true' }], { sent: 'false' }, 'sent=false'],
  ['a timestamp that is normally set', [{ sent_at: '(set)' }], {}, 'sent_at=(null)'],
  ['a result that normally follows', [{}, { url: '(data)' }], {}, 'url=(null)'],
  ['a state that slow work leaves', [{ status: 'taken' }, { status: 'done' }], { status: 'taken' }, 'taken'],
  [
    'a state that old rows leave',
    [{ status: 'done' }, { status: 'done' }, { status: 'old' }],
    { status: 'done' },
    undefined,
  ],
  ['the traces of a retry', [{ retried: 'false' }], { retried: 'true', failed_at: '(set)', error: 'reset' }, undefined],
  ['another worker', [{}, { worker: 'alpha' }], { worker: 'beta' }, undefined],
  ['other text', [{ provider: 'main' }], { provider: 'fallback' }, undefined],
])('%s', (_, history, later, expected) => {
  expect(stuckAs(history, later)).toBe(expected);
});

test('constant text of the request is not recorded', () => {
  const { states } = new StateRecorder().record([{ state: { name: 'Ann', status: 'paid' }, serials: [1] }]);
  expect(states).toEqual([{ rows: [{ status: 'paid' }], serials: [1] }]);
});

test('a second step is stuck under any name, once it was seen to follow the final state', () => {
  const history = [
    { status: 'neu', versand: 'offen' },
    { status: 'bezahlt', versand: 'offen' },
    { status: 'bezahlt', versand: 'verschickt' },
  ];
  expect(stuckAs(history, { status: 'bezahlt', versand: 'offen' })).toBe('offen');
  expect(stuckAs(history, { status: 'bezahlt', versand: 'verschickt' })).toBeUndefined();
});

test.each([
  ['a result that differs after the job', 'pending', 'DROPDOWN', undefined],
  ['a second step that still waits', 'pending', 'queued', 'queued'],
  ['a second step that has failed', 'pending', 'failed', 'failed'],
  ['progress beside a state that never changes', 'success', 'DROPDOWN', 'DROPDOWN'],
])('%s', (_, status, other, expected) => {
  const history = [
    { status, other: 'DROPDOWN' },
    { status: 'success', other: 'UNLIMITED' },
  ];
  expect(stuckAs(history, { status: 'success', other })).toBe(expected);
});
