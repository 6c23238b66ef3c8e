import { expect, test } from 'vitest';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';

const [update, insert] = [call('UPDATE products'), call('INSERT orders')];
const product = (changed: object) => updated('products', { id: 1, stock: 5, version: 1 }, { ...changed });

test.each([
  ['takes its change back', { version: 3 }, 500, null],
  ['takes its change back, and reports a success', { version: 3 }, 200, 'repeated-write'],
  ['repeats its change', { stock: 3, version: 3 }, 500, 'repeated-write'],
  ['keeps its change', { stock: 4, version: 3 }, 500, 'partial-write'],
])('a request with a version column that %s', (_, changed, status, kind) => {
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]).learn(0, {
    rows: [product({ stock: 4, version: 2 }), inserted('orders', { id: 1 })],
    calls: [update, insert],
  });
  const seen = {
    rows: [product(changed)],
    calls: [update, { ...insert, isUnserved: true as const }, update],
    statuses: [status],
  };
  const experiment = notes.run({ write: 0, sent: [0], action: at('cut-before', insert) }, seen);
  expect(notes.experiments.judge(experiment).kind).toBe(kind);
});
