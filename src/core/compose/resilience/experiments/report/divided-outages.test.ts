/** An outage concerns all writes, so one copy of a run tries it for all of them. */
import { expect, test } from 'vitest';
import { message } from '../../message.ts';
import { replay } from '../../result/build-report.ts';
import { at, call, inserted, Notes } from '../experiments.testing.ts';

const REQUESTS = ['POST web:80/issues', 'POST web:80/comments', 'PATCH web:80/user', 'POST web:80/search'];

test('an outage belongs to one copy, whichever write that has chosen for it', () => {
  const eventsOf = (index: number, chosen: number) => {
    const writes = REQUESTS.map((request) => ({ request, appended: [] }));
    const notes = new Notes(writes, { faults: ['refused'], part: { index, count: 2 } });
    const rows = [inserted('issues', { id: 1 })];
    const plan = { write: chosen, sent: [chosen], action: at('refuse', call('INSERT issues')) };
    notes.learn(chosen, { rows }).run(plan, { rows: [], statuses: [500] });
    notes.record({ type: 'write-tested', atMs: 0, write: chosen, fault: 'refused' });
    return notes.events;
  };
  for (const [chosen, request] of REQUESTS.entries()) {
    const { writes = [] } = replay([...eventsOf(1, chosen), ...eventsOf(2, (chosen + 1) % REQUESTS.length)]);
    expect(writes.flatMap((row) => row.cells.map(({ state }) => [row.request, state]))).toEqual([[request, 'fine']]);
  }
});

test('an outage is inconclusive for a write on which its copy has failed', () => {
  const writes = REQUESTS.map((request) => ({ request, appended: [] }));
  const reason = message('resilience.write.untested.error', { reason: 'no space left' });
  const notesIn = (index: number) => new Notes(writes, { faults: ['refused'], part: { index, count: 2 } });
  const failing = notesIn(1);
  for (const write of writes.keys()) failing.record({ type: 'write-untested', atMs: 0, write, reason });
  const rows = replay([...failing.events, ...notesIn(2).events]).writes ?? [];
  const signs = rows.map((row) => row.reason ?? row.cells.find(({ state }) => state === 'unclear')?.said[0]);
  expect(signs).toEqual(REQUESTS.map(() => reason));
});
