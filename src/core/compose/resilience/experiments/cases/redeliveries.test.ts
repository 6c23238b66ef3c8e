import { expect, test } from 'vitest';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';
import { firstDeliveriesOf, needsOtherDeliveries } from './redeliveries.ts';

const [receipt, event] = [inserted('receipts', { id: 1 }), inserted('events', { id: 1 })];
const RECEIVE = call('INSERT receipts');
const STORE = call('INSERT events', { from: 'worker', isJob: true });
const MARK = call('SET', { from: 'worker', to: 'redis', isJob: true });
const webhook = () =>
  new Notes([{ request: 'POST /hooks', appended: [], hasIdentity: true }]).learn(0, {
    rows: [receipt, event],
    calls: [RECEIVE, STORE, MARK],
  });

test('only a fault in the lasting work of a job is first tried with one delivery', () => {
  const normal = webhook().experiments.normalOf(0);
  expect([RECEIVE, STORE, MARK].map((one) => firstDeliveriesOf(normal, at('cut-before', one)))).toEqual([2, 1, 2]);
});

test.each([
  [[202], [receipt], 'lost-work', false],
  [[500], [receipt], null, true],
  [[202, 202], [receipt, event], null, true],
  [[500, 202], [receipt, event], null, false],
  [[500, 202], [receipt], 'lost-work', false],
])(
  'the verdict on deliveries with %j, and whether the other number of them is needed',
  (statuses, rows, kind, isNeeded) => {
    const notes = webhook();
    const cut = notes.run(
      { write: 0, sent: statuses.map(() => 0), action: at('cut-before', STORE) },
      { rows, statuses },
    );
    expect([notes.experiments.judge(cut).kind, needsOtherDeliveries(cut)]).toEqual([kind, isNeeded]);
  },
);

const [FETCH, SAVE] = [call('GET /subscriptions/*', { to: 'billing', role: 'read' }), call('UPDATE teams')];
const upgrade = updated('teams', { id: 1, plan: 'free' }, { plan: 'pro' });

test.each([
  ['copies the state of a provider that a write changes', 'billing', [FETCH, SAVE], [upgrade], null],
  ['trusts its event', 'billing', [SAVE], [upgrade], 'repeated-write'],
  ['asks a provider that no write changes', 'mail', [FETCH, SAVE], [upgrade], 'repeated-write'],
  ['asks that provider, and adds its row again', 'billing', [FETCH, SAVE], [upgrade, receipt], 'repeated-write'],
])('a late delivery that %s', (_, to, calls, rows, kind) => {
  const notes = new Notes(
    ['/hooks', '/plan'].map((path) => ({ request: `POST ${path}`, appended: [], hasIdentity: true })),
  )
    .learn(0, { rows, calls })
    .learn(1, { rows: [], calls: [call('PUT /subscriptions/*', { to, write: 'idempotent' })] });
  notes.record({ type: 'write-derived', atMs: 0, write: 2, of: 0, isLate: true });
  expect(notes.experiments.judge(notes.run({ write: 2, sent: [2] }, { rows, calls })).kind).toBe(kind);
});
