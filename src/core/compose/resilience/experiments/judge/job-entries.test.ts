import { expect, test } from 'vitest';
import { at, call, inserted, Notes } from '../experiments.testing.ts';

test.each([
  ['another service expires its rows', 'cron', [], 'lost-work'],
  ['the worker expires its rows, and takes its jobs from an outbox', 'worker', ['db: outbox'], 'lost-work'],
  ['the worker polls no other table, so it may be the queue', 'worker', [], null],
])('an order lacks its reservation although its job is done, and %s', (_, from, queues, kind) => {
  const job = { from: 'worker', isJob: true, write: 'once' } as const;
  const [poll, work] = [call('UPDATE reservations', { ...job, from }), call('INSERT invoices', job)];
  const [enqueue, reserve] = [call('INSERT outbox'), call('INSERT reservations')];
  const rows = [inserted('orders', { id: 1 }), inserted('invoices', { id: 2 })];
  const notes = new Notes([{ request: 'POST /orders', appended: [] }], { background: [poll] });
  notes.learn(0, { rows: [...rows, inserted('reservations', { id: 3 })], calls: [enqueue, reserve, poll, work] });
  notes.record({ type: 'background', atMs: 0, calls: [], queues });
  const cut = notes.run(
    { write: 0, sent: [0], action: at('cut-before', reserve) },
    { rows, calls: [enqueue, { ...reserve, isUnserved: true }, work] },
  );
  expect(notes.experiments.judge(cut).kind).toBe(kind);
});
