import { expect, test } from 'vitest';
import { at, call, deleted, Notes } from '../experiments.testing.ts';

test.each([
  ['one friendship', 1, null],
  ['each other’s memberships', 2, 'race'],
])('two users who both succeed in deleting %s', (_, second, kind) => {
  const rowsOf = (...ids: number[]) => [...new Set(ids)].map((id) => deleted('links', { id }));
  const notes = new Notes([{ request: 'POST /remove', appended: [] }]).learn(0, { rows: rowsOf(1) });
  notes.record({ type: 'write-derived', atMs: 0, write: 1, of: 0, setup: 'mutual' });
  notes.run({ write: 0, sent: [1] }, { rows: rowsOf(second) });
  notes.run({ write: 0, sent: [0, 1] }, { rows: rowsOf(1), statuses: [200, 404] });
  notes.run({ write: 0, sent: [1, 0] }, { rows: rowsOf(second), statuses: [200, 404] });
  const race = notes.run(
    { write: 0, sent: [0, 1], action: at('hold', call('DELETE links')) },
    { rows: rowsOf(1, second) },
  );
  expect(notes.experiments.judge(race).kind).toBe(kind);
});
