import { expect, test } from 'vitest';
import type { Row } from '#protocol/store-changes.ts';
import { message } from '../../message.ts';
import { writeFindingsOf } from '../../result/write-findings.ts';
import { at, call, inserted, Notes, updated, type Seen } from '../experiments.testing.ts';
import { isConfirmed } from '../judge/confirmation.ts';
import { writeRowsOf } from './write-results.ts';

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

test.each([
  ['after', 1],
  ['before', 2],
])('two failed writes that leave a row which they wrote %s their failure have %d findings', (when, count) => {
  const notes = new Notes(['POST /orders', 'POST /items'].map((request) => ({ request, appended: [] })));
  for (const [write, row] of [order, item].entries()) {
    const [own, audit] = [call(`INSERT ${row.table}`, { isUnserved: true }), inserted('audits', { id: 1 })];
    const calls = when === 'after' ? [own, call('INSERT audits')] : [call('INSERT audits'), own];
    notes.learn(write, { rows: [row, audit] });
    for (const _ of [1, 2])
      notes.run({ write, sent: [write], action: at('cut-before', own) }, { rows: [audit], calls, statuses: [500] });
    notes.run({ write, sent: [write] }, { rows: [row, audit] });
  }
  expect(writeFindingsOf(writeRowsOf(notes.experiments, 0))).toHaveLength(count);
});

test.each([
  ['a', 'none'],
  ['b', 'unclear'],
])('the check of a statement that is spelled a, and then %s, is %s', (second, state) => {
  const seen = (name: string) => ({ rows: [order], calls: [call('INSERT orders', { name, write: 'once' })] });
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]).learn(0, seen('a'), seen(second));
  complete(notes);
  expect(writeRowsOf(notes.experiments, 0)[0]?.cells[0]?.state).toBe(state);
});

test.each([
  ['api', 'transaction'],
  ['core', 'outbox'],
])('the advice if %s makes the first of two steps in one database: %s', (from, remedy) => {
  const normal = { ...whole, calls: [call('INSERT orders', { from }), call('INSERT items')] };
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]).learn(0, normal);
  cut(notes, [order]);
  expect(writeRowsOf(notes.experiments, 0)[0]?.cells[0]?.weaknesses[0]?.remedy.text).toBe(
    `resilience.write.fix.${remedy}`,
  );
});

test.each([
  [1, 'duplicate'],
  [-1, 'update'],
])('the advice for a duplicate row that moves a number by %d: %s', (step, remedy) => {
  const moved = (times: number) => updated('counts', { id: 1, total: 50 }, { total: 50 + times * step });
  const [once, twice] = [{ rows: [order, moved(1)] }, { write: 0, sent: [0, 0] }];
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]).learn(0, once);
  notes.run(twice, { ...once, statuses: [200, 409] });
  for (const _ of [1, 2])
    notes.run(
      { ...twice, action: at('hold', call('INSERT orders')) },
      { rows: [order, inserted('orders', { id: 2 }), moved(2)] },
    );
  notes.run({ write: 0, sent: [0] }, once);
  expect(writeFindingsOf(writeRowsOf(notes.experiments, 0))[0]?.fix[0]?.text).toBe(`resilience.write.fix.${remedy}`);
});

test.each([
  ['its job', { from: 'relay', isJob: true as const }, 'transaction'],
  ['the request', {}, 'outbox'],
])('the advice for two steps in one database, if %s then calls a bank', (_, caller, remedy) => {
  const normal = {
    ...whole,
    calls: [...whole.calls, call('POST /transfers', { to: 'bank', write: 'once', ...caller })],
  };
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]).learn(0, normal);
  const plan = { write: 0, sent: [0], action: at('cut-before', call('INSERT items')) };
  for (const _ of [1, 2]) notes.run(plan, { rows: [order], statuses: [500], calls: [call('INSERT orders')] });
  notes.run({ write: 0, sent: [0] }, normal);
  expect(writeRowsOf(notes.experiments, 0)[0]?.cells[0]?.weaknesses[0]?.remedy.text).toBe(
    `resilience.write.fix.${remedy}`,
  );
});

test('a step in Redis is not told to join the transaction of a database', () => {
  const count = call('INCR', { to: 'redis' });
  const normal = { rows: [order, inserted('redis.count', { key: 'count' })], calls: [call('INSERT orders'), count] };
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]).learn(0, normal);
  const plan = { write: 0, sent: [0], action: at('cut-before', count) };
  for (const _ of [1, 2]) notes.run(plan, { rows: [order], calls: [call('INSERT orders')] });
  notes.run({ write: 0, sent: [0] }, normal);
  expect(writeRowsOf(notes.experiments, 0)[0]?.cells[0]?.weaknesses[0]?.remedy.text).toBe(
    'resilience.write.fix.outbox',
  );
});

const [UPLOAD, MARK] = [
  call('PUT /files/*', { to: 'files', write: 'idempotent', isHttp: true }),
  call('INSERT events'),
];
const [ORDER, event] = [call('INSERT orders'), inserted('events', { id: 1 })];

test.each([
  ['ignores a failed upload before its row', [UPLOAD, ORDER], [order], [ORDER], [200], 'error'],
  ['ignores a failed upload after its row', [ORDER, UPLOAD], [order], [ORDER], [200], 'outbox'],
  ['has marked its delivery before a failed upload', [MARK, UPLOAD, ORDER], [event], [MARK], [500, 200], 'delivery'],
])('the advice for a request that %s', (_, usual, rows, calls, statuses, remedy) => {
  const normal = { rows: [...new Set([...rows, order])], calls: usual };
  const notes = new Notes([{ request: 'POST /orders', appended: [], hasIdentity: true }]).learn(0, normal);
  const plan = { write: 0, sent: statuses.map(() => 0), action: at('cut-before', UPLOAD) };
  for (const _ of [1, 2]) notes.run(plan, { rows, calls, statuses });
  notes.run({ write: 0, sent: [0] }, normal);
  expect(writeRowsOf(notes.experiments, 0)[0]?.cells[0]?.weaknesses[0]?.remedy.text).toBe(
    `resilience.write.fix.${remedy}`,
  );
});

test.each([
  ['each lose an update of', 1, 2, 1],
  ['each get through twice, and so raise', 2, 1, 2],
])('two writes that %s one balance', (_, atOnce, inTurn, count) => {
  const tables = ['payments', 'redemptions'];
  const notes = new Notes(tables.map((table) => ({ request: `POST /${table}`, appended: [] })));
  for (const [write, table] of tables.entries()) {
    const times = (factor: number) => ({
      rows: [
        updated('accounts', { id: 1, credits: 0 }, { credits: 20 * factor }),
        updated(table, { id: 1, state: 'open' }, { state: 'used' }),
      ],
    });
    notes.learn(write, times(1));
    notes.run({ write, sent: [write, write] }, times(inTurn));
    const plan = { write, sent: [write, write], action: at('hold', call(`UPDATE ${table}`)) };
    for (let runs = 0; runs < 2; runs += 1) notes.run(plan, times(atOnce));
    notes.run({ write, sent: [write] }, times(1));
  }
  expect(writeFindingsOf(writeRowsOf(notes.experiments, 0))).toHaveLength(count);
});

const SHARING = ['POST /a', 'POST /b', 'POST /c'].map((request) => ({ request, appended: ['db: log', 'db: feed'] }));
const twoRowsOf = (table: string) => [1, 2].map((id) => inserted(table, { id }));
const [entries, posts] = [twoRowsOf('log'), twoRowsOf('feed')];

/** Sends the first two writes in both orders, and twice at once. */
function findingsOfPair(alone: Seen, inTurn: Seen, atOnce: Seen) {
  const notes = new Notes(SHARING).learn(0, alone).learn(1, alone);
  for (const sent of [
    [0, 1],
    [1, 0],
  ])
    notes.run({ write: 0, sent }, inTurn);
  for (const _ of [1, 2]) notes.run({ write: 0, sent: [0, 1], action: at('hold', ORDER) }, atOnce);
  notes.run({ write: 0, sent: [0] }, alone);
  return writeFindingsOf(writeRowsOf(notes.experiments, 0));
}

test.each([
  ['each order refuses one', [200, 409], 'both', false],
  ['each order accepts both', [200, 200], 'pair', true],
])('two writes that succeed at once, and leave only a further row in a log, if %s', (_, statuses, seen, isShared) => {
  const alone = { rows: [order, ...entries.slice(0, 1)] };
  expect(findingsOfPair(alone, { ...alone, statuses }, { rows: [order, ...entries] })).toMatchObject([
    { seen: [{ text: `resilience.write.seen.${seen}` }], writes: { isShared } },
  ]);
});

test('one race that damages two shared tables is one finding', () => {
  const alone = { rows: [order, ...entries.slice(0, 1), ...posts.slice(0, 1)] };
  expect(findingsOfPair(alone, { rows: [order, ...entries, ...posts] }, alone)).toHaveLength(1);
});

test('a partial write names the columns of a table that it has changed only in part', () => {
  const image = (after: Row) => ({ rows: [updated('images', { id: 1, status: 'active', deleted: false }, after)] });
  const normal = image({ status: 'gone', deleted: true });
  const notes = new Notes([{ request: 'DELETE /images/*', appended: [] }]).learn(0, normal);
  const plan = { write: 0, sent: [0], action: at('cut-before', call('UPDATE images')) };
  for (const _ of [1, 2]) notes.run(plan, { ...image({ status: 'gone' }), statuses: [500] });
  notes.run({ write: 0, sent: [0] }, normal);
  expect(writeRowsOf(notes.experiments, 0)[0]?.cells[0]?.weaknesses[0]?.said.values).toMatchObject({
    kept: 'db: images.status',
    places: 'db: images.deleted',
  });
});

test('a log in which a failed request has left one of its two rows is named only as kept', () => {
  const normal = { rows: [order, ...entries] };
  const notes = new Notes([{ request: 'POST /orders', appended: [] }], { logs: ['db: log'] }).learn(0, normal);
  const plan = { write: 0, sent: [0], action: at('cut-before', ORDER) };
  for (const _ of [1, 2]) notes.run(plan, { rows: entries.slice(0, 1), statuses: [500] });
  notes.run({ write: 0, sent: [0] }, normal);
  expect(writeRowsOf(notes.experiments, 0)[0]?.cells[0]?.weaknesses[0]?.said.values).toMatchObject({
    kept: 'db: log',
    places: 'db: orders',
  });
});
