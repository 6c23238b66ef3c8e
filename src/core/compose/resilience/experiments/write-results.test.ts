import { expect, test } from 'vitest';
import { message } from '../message.ts';
import { writeFindingsOf } from '../result/write-findings.ts';
import { at, call, inserted, Notes, updated } from './experiments.testing.ts';
import { isConfirmed, writeRowsOf } from './write-results.ts';

const [order, item] = [inserted('orders', { id: 1 }), inserted('items', { id: 1 })];
const whole = { rows: [order, item], calls: [call('INSERT orders'), call('INSERT items')] };

/** Learns the write, and cuts it twice. */
function cut(notes: Notes, rows: typeof whole.rows): void {
  const plan = { write: 0, sent: [0], action: at('cut-before', call('INSERT items')) };
  notes.learn(0, whole);
  for (let times = 0; times < 2; times += 1) notes.run(plan, { rows, statuses: [500] });
  notes.run({ write: 0, sent: [0] }, whole);
}
const complete = (notes: Notes) => notes.record({ type: 'write-tested', atMs: 0, write: 0, fault: 'cut' });
const reason = message('resilience.write.untested.rejected', { status: 401 });

test.each<[string, (notes: Notes) => void, number]>([
  ['is stopped at once', () => undefined, 1],
  ['cannot learn it', (notes) => notes.record({ type: 'write-untested', atMs: 0, write: 0, reason }), 1],
  ['has found the same so far', (notes) => cut(notes, [order]), 1],
  ['has found nothing so far', (notes) => cut(notes, []), 1],
  ['ends without one', (notes) => (cut(notes, []), complete(notes)), 0],
])('the findings of a write whose test with its late job %s', (_, retest, count) => {
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]);
  cut(notes, [order]);
  complete(notes);
  notes.record({ type: 'write-relearned', atMs: 0, write: 0, hasLateJob: true });
  retest(notes);
  const rows = writeRowsOf(notes.experiments, 0);
  expect([rows[0]?.cells[0]?.weaknesses.length, writeFindingsOf(rows).length]).toEqual([count, count]);
});

test.each([
  ['the same damage', [order], [[order]], true],
  ['the same damage, if its own repeat is right', [order], [[order], []], false],
  ['other damage', [item], [[order]], false],
  ['no damage', [], [[order]], false],
])('whether a kill is confirmed by cuts that leave %s', (_, afterCut, afterKills, expected) => {
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]);
  cut(notes, afterCut);
  const plan = { write: 0, sent: [0], action: at('kill', call('INSERT items')) };
  const kills = afterKills.map((rows) => notes.run(plan, { rows, statuses: [502] }));
  notes.run({ write: 0, sent: [0] }, whole);
  expect(kills.some((kill) => isConfirmed(notes.experiments, kill))).toBe(expected);
});

test.each([
  ['cut-always', 1],
  ['cut-before', 2],
] as const)('two writes that succeed without their rows under %s have %d findings', (type, count) => {
  const notes = new Notes(['POST /orders', 'POST /items'].map((request) => ({ request, appended: [] })));
  for (const [write, row] of [order, item].entries()) {
    notes.learn(write, { rows: [row] });
    const plan = { write, sent: [write], action: at(type, call(`INSERT ${row.table}`)) };
    for (let times = 0; times < 2; times += 1) notes.run(plan, { rows: [] });
    notes.run({ write, sent: [write] }, { rows: [row] });
  }
  expect(writeFindingsOf(writeRowsOf(notes.experiments, 0))).toHaveLength(count);
});

test('the proof begins with a missing row, and not with the reference to it', () => {
  const notes = new Notes([{ request: 'PUT /pages', appended: [] }]);
  const edit = (id: string) => updated('pages', { id: 1, version_id: 'a0' }, { version_id: id });
  const rowsWith = (id: string) => ({ rows: [edit(id), inserted('versions', { id })] });
  notes.learn(0, rowsWith('a1'), rowsWith('a2'));
  const plan = { write: 0, sent: [0], action: at('cut-before', call('INSERT versions')) };
  for (const id of ['a3', 'a4']) notes.run(plan, { rows: [edit(id)] });
  notes.run({ write: 0, sent: [0] }, rowsWith('a5'));
  const [weakness] = writeRowsOf(notes.experiments, 0)[0]?.cells[0]?.weaknesses ?? [];
  expect(weakness?.differences.map(({ table }) => table)).toEqual(['versions', 'pages']);
});
