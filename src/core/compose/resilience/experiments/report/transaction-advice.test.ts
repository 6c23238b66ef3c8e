import { expect, test } from 'vitest';
import { at, call, inserted, Notes } from '../experiments.testing.ts';
import { writeRowsOf } from './write-results.ts';

const [ORDER, ITEM] = [inserted('orders', { id: 1 }), inserted('items', { id: 1 })];
const CHARGE = call('POST /charges', { to: 'provider', write: 'once', isHttp: true });
const SET = call('SET', { to: 'redis' });

test.each([
  ['two statements', [call('INSERT orders')], [ORDER], 'transaction'],
  ['a provider’s call between them', [call('INSERT orders'), CHARGE], [ORDER], 'outbox'],
  ['two stores', [SET], [inserted('redis.stock', { key: 'stock', value: 1 })], 'outbox'],
])('half a write with %s', (_, earlier, kept, advice) => {
  const notes = new Notes([{ request: 'POST /orders', appended: [] }], { faults: ['cut'] });
  const last = call('INSERT items');
  const normal = { rows: [...kept, ITEM], calls: [...earlier, last] };
  const cut = { write: 0, sent: [0], action: at('cut-before', last) };
  const half = { rows: kept, calls: [...earlier, { ...last, isUnserved: true as const }], statuses: [500] };
  notes.learn(0, normal);
  notes.run(cut, half);
  notes.run(cut, half);
  notes.run({ write: 0, sent: [0] }, normal);
  const [weakness] = writeRowsOf(notes.experiments, 0)[0]?.cells[0]?.weaknesses ?? [];
  expect(weakness?.remedy.text).toBe(`resilience.write.fix.${advice}`);
});
