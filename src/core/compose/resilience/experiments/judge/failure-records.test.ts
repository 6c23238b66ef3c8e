import { expect, test } from 'vitest';
import type { Row, RowChange } from '#protocol/store-changes.ts';
import { writeFindingsOf } from '../../result/write-findings.ts';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';
import { strandedByCuts } from '../report/run-notes.ts';
import { writeRowsOf } from '../report/write-results.ts';

const order = (id: number, more: Row = {}) => inserted('orders', { id, state: 'paid', deleted_at: null, ...more });
const stock = (left: number) => updated('items', { id: 1, stock: 1 }, { stock: left });
const DELETED = { deleted_at: '2026-01-01 10:00:00' };
const [INSERT, TAKE] = [call('INSERT orders'), call('UPDATE items')];
const NORMAL = [order(70), stock(0)];
const CUT = { write: 0, sent: [0], action: at('cut-before', TAKE) };
const learned = () =>
  new Notes([{ request: 'POST /', appended: [] }]).learn(0, { rows: NORMAL, calls: [INSERT, TAKE] });

test.each<[string, RowChange[], string | null]>([
  ['marks its new row as deleted', [order(70, DELETED)], null],
  ['does so, and keeps the stock lowered', [order(70, DELETED), stock(0)], 'partial-write'],
  ['leaves its new row as it is', [order(70)], 'partial-write'],
])('a failed request that %s', (_, rows, kind) => {
  const notes = learned();
  const calls = [INSERT, { ...TAKE, isUnserved: true as const }, call('UPDATE orders')];
  expect(notes.experiments.judge(notes.run(CUT, { rows, calls, statuses: [500] })).kind).toBe(kind);
});

test.each<[string, RowChange[], number, string | null]>([
  ['fails, and marks its row as deleted', [...NORMAL, order(71, DELETED)], 409, null],
  ['fails, and gives its row another state', [...NORMAL, order(71, { state: 'reverted' })], 409, null],
  ['fails, and leaves its row as it is', [...NORMAL, order(71)], 409, 'race'],
  ['fails, and leaves a row whose name was made unique', [...NORMAL, order(71, { state: 'paid-2' })], 409, 'race'],
  ['fails, and has marked only one of two rows', [...NORMAL, order(71, DELETED), order(72)], 409, 'race'],
  ['fails, and keeps the stock lowered', [order(70), stock(-1), order(71, DELETED)], 409, 'race'],
  ['succeeds with a row in another state', [...NORMAL, order(71, { state: 'reverted' })], 200, 'race'],
])('a race whose second request %s', (_, rows, status, kind) => {
  const [notes, plan] = [learned(), { write: 0, sent: [0, 0] }];
  notes.run(plan, { rows: NORMAL, statuses: [200, 409] });
  const race = notes.run({ ...plan, action: at('hold', INSERT) }, { rows, statuses: [200, status] });
  expect(notes.experiments.judge(race).kind).toBe(kind);
});

test.each([
  [30_000, ['POST /']],
  [40, []],
])('a request whose connection ends without a response %i ms after a cut', (ms, stranded) => {
  const notes = learned();
  const cut = notes.run(CUT, { rows: [] });
  Object.assign(cut, { responses: [{ status: null, isAcknowledged: false }], endMs: cut.startMs + cut.waitedMs + ms });
  expect(strandedByCuts(notes.experiments)).toEqual(stranded);
});

test.each([
  ['takes it back otherwise', [], 'doubt', 1],
  ['never takes it back', undefined, 'transaction', 2],
])('two writes that keep a step whose response is lost, if each %s', (_, left, remedy, count) => {
  const tables = ['orders', 'invoices'];
  const notes = new Notes(tables.map((table) => ({ request: `POST /${table}`, appended: [] })));
  for (const [write, table] of tables.entries()) {
    const [first, second] = [call(`INSERT ${table}`), call(`INSERT ${table}_lines`)];
    const normal = { rows: [table, `${table}_lines`].map((name) => inserted(name, { id: 1 })), calls: [first, second] };
    const half = { rows: normal.rows.slice(0, 1), calls: [first], statuses: [500] };
    const undoing = [first, { ...second, isUnserved: true as const }, call(`DELETE ${table}`, { write: 'once' })];
    notes.learn(write, normal);
    for (let run = 0; run < 2; run += 1) notes.run({ write, sent: [write], action: at('cut-after', first) }, half);
    notes.run({ write, sent: [write] }, normal);
    notes.run(
      { write, sent: [write], action: at('cut-before', second) },
      left ? { ...half, rows: left, calls: undoing } : half,
    );
  }
  const findings = writeFindingsOf(writeRowsOf(notes.experiments, 0));
  expect(findings.map(({ fix }) => fix[0]?.text)).toEqual(Array(count).fill(`resilience.write.fix.${remedy}`));
});

test.each<[string, RowChange[], number, string | null]>([
  ['only logs its status', [], 503, null],
  ['logs its status, and keeps its order', [order(70)], 503, 'partial-write'],
  ['logs a success', [], 200, 'partial-write'],
])('a failed request that %s', (_, rows, status, kind) => {
  const logged = (code: number) => inserted('requests', { id: 9, code });
  const notes = new Notes([{ request: 'POST /', appended: [] }]).learn(0, { rows: [...NORMAL, logged(200)] });
  expect(notes.experiments.judge(notes.run(CUT, { rows: [...rows, logged(status)], statuses: [503] })).kind).toBe(kind);
});

test.each<[string, Row, string, string | null]>([
  ['records its failed attempt', {}, 'FAILURE', null],
  ['records two successes', {}, 'SUCCESS', 'repeated-write'],
])('a job that is retried, and %s', (_, more, first, kind) => {
  const result = (id: number, state = 'SUCCESS') => inserted('results', { id, state, ...more });
  const [work, log] = [call('UPDATE items', { isJob: true }), call('INSERT results', { isJob: true })];
  const notes = new Notes([{ request: 'POST /', appended: [] }]).learn(0, {
    rows: [stock(0), result(8)],
    calls: [work, log],
  });
  const calls = [{ ...work, isUnserved: true as const }, log, work, log];
  expect(notes.experiments.judge(notes.run(CUT, { rows: [stock(0), result(8, first), result(9)], calls })).kind).toBe(
    kind,
  );
});

test('an ignored error and a missing transaction are two findings, although both lose the same table', () => {
  const notes = new Notes(['a', 'b'].map((path) => ({ request: `POST /${path}`, appended: [] })));
  for (const [write, seen] of [{ rows: [] }, { rows: [order(70)], statuses: [500] }].entries()) {
    const normal = { rows: [...seen.rows, stock(0)], calls: [TAKE] };
    notes.learn(write, normal);
    for (let run = 0; run < 2; run += 1) notes.run({ ...CUT, write, sent: [write] }, seen);
    notes.run({ write, sent: [write] }, normal);
  }
  expect(writeFindingsOf(writeRowsOf(notes.experiments, 0))).toHaveLength(2);
});
