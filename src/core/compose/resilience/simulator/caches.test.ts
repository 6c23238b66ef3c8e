/** Reads during a write, against simulated designs of a cache. */
import { expect, test } from 'vitest';
import { call, Notes, updated } from '../experiments/experiments.testing.ts';
import { readHoldsOf } from '../experiments/cases/cache-points.ts';
import { readsShowing, shownChanges, type Read } from '../experiments/cases/stale-reads.ts';
import type { ExperimentPlan } from '../recording/experiment-events.ts';

type Format = (price: number, views: number) => string;
const json: Format = (price, views) => JSON.stringify({ product: { price }, views });
const page: Format = (price, views) => `<h1>Lamp</h1><p>${price} €</p><i>${views} views</i>`;
const list: Format = (price) => JSON.stringify(price === 20 ? [] : [{ price }]);

/** The price goes from 20 to 25. Returns the stale fields at each chosen hold. `finalStatus` is that of a held run's last read. */
function staleFieldsOf(commands: string, format = json, finalStatus = 200): (string | undefined)[][] {
  const calls = commands
    .split(', ')
    .map((one) => call(one, /^(?:DEL|SET|RPUSH)$/.test(one) ? { to: 'redis', connection: 1 } : {}));
  const normal = { calls, rows: [updated('products', { id: 1, price: 20 }, { price: 25 })] };
  const notes = new Notes([{ request: 'PUT /products/*', appended: [] }]).learn(0, normal);
  let [views, before] = [0, null as Read[] | null];
  const run = (action: NonNullable<ExperimentPlan['action']>) => {
    let [stored, cached] = [20, null as number | null];
    const read = (status = 200): Read[] => {
      const body = status === 200 ? format((cached ??= stored), (views += 1)) : '';
      return [{ service: 'api', name: 'GET /products/*', response: { status, headers: {}, body } }];
    };
    const first = read();
    for (const { command } of calls) {
      if (action.type === 'read-during' && command === action.point.command) read();
      if (command === 'DEL') cached = null;
      if (command === 'SET') cached = 25;
      if (command === (commands.includes('COMMIT') ? 'COMMIT' : 'UPDATE products')) stored = 25;
    }
    const shown = shownChanges((before ??= first), read(action.type === 'read-during' ? finalStatus : 200));
    return notes.run({ write: 0, sent: [0], action }, { ...normal, shown });
  };
  return readHoldsOf(notes.experiments.normalOf(0)).map((action) => {
    const reference = run({ ...action, type: 'read-around' });
    expect(notes.experiments.judge(reference).kind).toBeNull();
    return readsShowing(reference).length > 0
      ? notes.experiments.judge(run(action)).differences.map(({ column }) => column)
      : [];
  });
}

const INSIDE = 'BEGIN, UPDATE products, DEL, COMMIT';

test.each([
  ['inside the transaction', INSIDE, json, 'product.price'],
  ['before the transaction', 'DEL, BEGIN, UPDATE products, COMMIT', json, 'product.price'],
  ['before a single statement', 'DEL, UPDATE products', json, 'product.price'],
  ['early, behind a page', INSIDE, page, 'text.1'],
  ['early, behind a list', INSIDE, list, '0.price'],
])('a cache that is cleared %s keeps the old value', (_, commands, format, field) => {
  expect(staleFieldsOf(commands, format)).toEqual([[field]]);
});

test.each([
  ['is cleared after the commit', 'BEGIN, UPDATE products, COMMIT, DEL'],
  ['is cleared again after the commit', `${INSIDE}, DEL`],
  ['gets the new value early', 'BEGIN, UPDATE products, SET, COMMIT'],
])('a cache that %s is not accused', (_, commands) => {
  for (const format of [json, page, list]) expect(staleFieldsOf(commands, format)).toEqual([[]]);
});

test('a write without a cache needs no experiment', () => {
  expect(staleFieldsOf('BEGIN, UPDATE products, COMMIT')).toEqual([]);
  expect(staleFieldsOf('BEGIN, UPDATE products, COMMIT, RPUSH')).toEqual([]);
});

test('a read that fails is not taken for an old list', () => {
  expect(staleFieldsOf(`${INSIDE}, DEL`, list, 503)).toEqual([[]]);
});
