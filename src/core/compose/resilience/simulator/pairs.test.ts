/** A sandbox's holds and its judge, against simulated designs. Each has a broken twin. */
import { describe, expect, test } from 'vitest';
import { Notes } from '../experiments/experiments.testing.ts';
import { holdsOf } from '../experiments/cases/hold-points.ts';
import type { Point } from '../recording/experiment-events.ts';
import { BEGIN, COMMIT, insert, remove, runRequests, select, update, type Request } from './transactions.testing.ts';

const TABLES = {
  products: [{ id: 1, title: 'Lamp', price: 20, stock: 1, version: 1, tags: 'a' }],
  orders: [{ id: 1, state: 'open' }],
  purses: [1, 2].map((id) => ({ id, coins: 50 })),
  lists: [{ id: 1, state: 'open' }],
  tasks: [1, 2].map((id) => ({ id, list: 1, done: false })),
};
const ONE = { id: 1 };
type Design = (isCorrect: boolean) => [Request, Request];

const rowLock: Design = (isCorrect) => {
  const buy = (buyer: string): Request =>
    function* () {
      yield BEGIN;
      const [product] = yield select('products', ONE, isCorrect);
      if (product?.['stock'] === 0) return (yield COMMIT, 409);
      yield update('products', ONE, ({ stock }) => ({ stock: Number(stock) - 1 }));
      yield insert('sales', { buyer });
      return (yield COMMIT, 201);
    };
  return [buy('ada'), buy('bob')];
};

/** The twin does not look whether its update changed a row. */
const versionColumn: Design = (isCorrect) => {
  const raise = (by: number): Request =>
    function* () {
      const [product] = yield select('products', ONE);
      const { price, version = 0 } = product ?? {};
      const set = () => ({ price: Number(price) + by, version: Number(version) + 1 });
      const changed = yield update('products', { ...ONE, version }, set);
      return isCorrect && changed.length === 0 ? 409 : 200;
    };
  return [raise(1), raise(5)];
};

const conditionalUpdate: Design = (isCorrect) => {
  const settle = (state: string): Request =>
    function* () {
      if ((yield select('orders', { ...ONE, state: 'open' })).length === 0) return 409;
      const changed = yield update('orders', isCorrect ? { ...ONE, state: 'open' } : ONE, () => ({ state }));
      return changed.length === 0 ? 409 : 200;
    };
  return [settle('paid'), settle('cancelled')];
};

/** The twin takes its rollback for a success. */
const deadlockWithRetry: Design = (isCorrect) => {
  const move = (from: number, to: number, amount: number): Request =>
    function* attempt(): ReturnType<Request> {
      try {
        yield BEGIN;
        yield update('purses', { id: from }, ({ coins }) => ({ coins: Number(coins) - amount }));
        yield update('purses', { id: to }, ({ coins }) => ({ coins: Number(coins) + amount }));
        return (yield COMMIT, 200);
      } catch {
        return isCorrect ? yield* attempt() : 200;
      }
    };
  return [move(1, 2, 3), move(2, 1, 7)];
};

/** The twin adds to the value that it has read. */
const lastWriterWins: Design = (isCorrect) => {
  const tag = (name: string): Request =>
    function* () {
      const [product] = yield select('products', ONE);
      yield update('products', ONE, () => ({ tags: isCorrect ? name : `${product?.['tags']} ${name}` }));
      return 200;
    };
  return [tag('b'), tag('c')];
};

/** The twin writes back the whole row. */
const differentFields: Design = (isCorrect) => {
  const edit = (fields: Record<string, string | number>): Request =>
    function* () {
      const [product] = yield select('products', ONE);
      yield update('products', ONE, () => (isCorrect ? fields : { ...product, ...fields }));
      return 200;
    };
  return [edit({ title: 'Desk lamp' }), edit({ price: 25 })];
};

const cascade: Design = (isCorrect) => [
  function* () {
    yield BEGIN;
    if ((yield select('lists', ONE, isCorrect)).length === 0) return (yield COMMIT, 404);
    yield insert('tasks', { list: 1, done: false });
    return (yield COMMIT, 201);
  },
  function* () {
    yield BEGIN;
    yield remove('lists', ONE);
    yield remove('tasks', { list: 1 });
    return (yield COMMIT, 204);
  },
];

const checkAfterWriting: Design = (isCorrect) => {
  const finish = (id: number): Request =>
    function* () {
      yield BEGIN;
      yield select('lists', ONE, isCorrect);
      yield update('tasks', { id }, () => ({ done: true }));
      if ((yield select('tasks', { list: 1, done: false })).length === 0)
        yield update('lists', ONE, () => ({ state: 'done' }));
      return (yield COMMIT, 200);
    };
  return [finish(1), finish(2)];
};

const ORDERS = [
  [0, 1],
  [1, 0],
] as const;

/** The outcome at each hold: at those that a sandbox chooses, or else before every call. */
function outcomesOf(requests: Request[], isEverywhere = false) {
  const run = (sent: readonly number[], point?: Point) =>
    runRequests(
      TABLES,
      sent.flatMap((write) => requests[write] ?? []),
      point,
    );
  const notes = new Notes(['POST /a', 'POST /b'].map((request) => ({ request, appended: [] })));
  const { experiments } = notes.learn(0, run([0])).learn(1, run([1]));
  for (const sent of [[1], ...ORDERS]) notes.run({ write: 0, sent: [...sent] }, run(sent));
  return ORDERS.flatMap(([first, second]) => {
    const normal = experiments.normalOf(first);
    const points = isEverywhere
      ? normal.calls.map((call) => ({ ...call, previous: null }))
      : holdsOf(normal, experiments.normalOf(second)).map(({ point }) => point);
    return points.map((point) => {
      const { hasDeadlock, ...seen } = run([first, second], point);
      const { kind } = experiments.judge(
        notes.run({ write: 0, sent: [first, second], action: { type: 'hold', point } }, seen),
      );
      return { kind, hasDeadlock, command: point.command };
    });
  });
}

describe.each([
  ['a row lock', rowLock, 'UPDATE products'],
  ['a version column', versionColumn, 'UPDATE products'],
  ['a conditional update', conditionalUpdate, 'UPDATE orders'],
  ['a deadlock with a retry', deadlockWithRetry, 'UPDATE purses'],
  ['one field whose last writer wins', lastWriterWins, 'UPDATE products'],
  ['two edits of different fields', differentFields, 'UPDATE products'],
  ['a cascade', cascade, 'INSERT tasks'],
  ['a check after the first write', checkAfterWriting, 'COMMIT'],
])('%s', (_, design, command) => {
  test('is not accused, wherever a request waits', () => {
    expect(new Set(outcomesOf(design(true), true).map(({ kind }) => kind))).toEqual(new Set([null]));
  });

  test('has a twin whose race shows at a chosen hold', () => {
    expect(outcomesOf(design(false))).toContainEqual(expect.objectContaining({ kind: 'race', command }));
  });
});

test('a chosen hold brings about the deadlock', () => {
  expect(outcomesOf(deadlockWithRetry(true))).toContainEqual(
    expect.objectContaining({ kind: null, hasDeadlock: true }),
  );
});
