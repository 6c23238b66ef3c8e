import { expect, test } from 'vitest';
import { at, call, inserted, Notes } from '../experiments.testing.ts';
import { writeRowsOf } from './write-results.ts';

test.each([
  ['a server error that no order gives', 'POST /a', 409, 500, 'server-error'],
  ['the refusal that an order gives', 'POST /a', 409, 409, undefined],
  ['a server error that an order gives too', 'POST /a', 500, 500, undefined],
  ['a second success that no order gives', 'POST /a', 409, 201, 'both'],
  ['a second success of a deletion', 'DELETE /a', 404, 204, undefined],
])('a race with right data and %s', (_, request, inTurn, atOnce, reason) => {
  const rows = [inserted('members', { id: 1 })];
  const notes = new Notes([{ request, appended: [] }], { faults: ['twice'] }).learn(0, { rows });
  notes.run({ write: 0, sent: [0, 0] }, { rows, statuses: [201, inTurn] });
  notes.run({ write: 0, sent: [0, 0], action: at('hold', call('INSERT members')) }, { rows, statuses: [atOnce, 201] });
  notes.record({ type: 'write-tested', atMs: 0, write: 0, fault: 'twice' });
  const [{ state, said } = {}] = writeRowsOf(notes.experiments, 0)[0]?.cells ?? [];
  expect([state, said?.[0]?.text]).toEqual(
    reason ? ['review', `resilience.write.review.${reason}`] : ['fine', 'resilience.write.fine.twice'],
  );
});
