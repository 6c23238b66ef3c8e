import { expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';

const used = updated('sessions', { id: 1, address: null }, { address: '10.0.0.1' });
const paid = updated('orders', { id: 1, state: 'open' }, { state: 'paid' });
const all = [used, paid, inserted('receipts', { id: 9 })];

test.each<[string, RowChange[], RowChange[], number, string | null]>([
  ['what a read leaves', [used], [used], 500, null],
  ['what no read leaves', [], [used], 500, 'partial-write'],
  ['all but what a read leaves', [used], all.slice(1), 500, null],
  ['all but an update that no read makes', [], all.slice(1), 500, 'partial-write'],
  ['more than a read', [used], [used, paid], 500, 'partial-write'],
  ['half of a read that completes the order too', all, [used, paid], 500, 'partial-write'],
  ['what a read leaves, and succeeds', [used], [used], 200, 'lost-work'],
])('a request that leaves %s', (_, read, rows, status, kind) => {
  const notes = new Notes([{ request: 'POST /pay', appended: [] }]).learn(0, { rows: all });
  const cut = notes.run(
    { write: 0, sent: [0], action: at('cut-before', call('COMMIT')) },
    { rows, statuses: [status] },
  );
  notes.record({ type: 'write-derived', atMs: 0, write: 1, of: 0, isRead: true });
  notes.run({ write: 1, sent: [1] }, { rows: read });
  expect(notes.experiments.judge(cut).kind).toBe(kind);
});
