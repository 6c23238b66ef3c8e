/** Designs that are safe under simultaneous writes, each with its broken twin. */
import { Future, resultOf, type Task } from './clock.testing.ts';
import type { ProjectModel, ServiceModel, Step } from './model.testing.ts';

type Program = NonNullable<ServiceModel['program']>;
type Counter = { name: string; field: string; value: number };
export type Design = (isCorrect: boolean, counter: Counter) => Program;

/** A statement. `effect` runs in the database, which responds once the future that it may return is resolved. */
function statement(command: string, effect: (step: Step) => unknown = () => null): Step {
  const step: Step = {
    to: 'db',
    command,
    timeoutMs: 20_000,
    ...(/^(?:INSERT|UPDATE)/.test(command) && { write: 'once' }),
    *execute(): Task {
      const result = effect(step);
      if (result instanceof Future) yield* resultOf(result);
    },
  };
  return step;
}

function* query<Value>(call: Parameters<Program>[0], command: string, effect: (step: Step) => Value): Task<Value> {
  const results: Value[] = [];
  yield* call(statement(command, (step) => results.push(effect(step))));
  return results[0] as Value;
}

const store = (step: Step): boolean => Boolean((step.stores = { table: 'orders' }));

export const unchecked: Design = () =>
  function* (call) {
    yield* query(call, 'INSERT orders', store);
    return null;
  };

export const uniqueIndex: Design = (isCorrect) => {
  const marks = new Set<number>();
  return function* (call, mark) {
    if (yield* query(call, 'SELECT orders', () => marks.has(mark))) return 409;
    const insert = (step: Step): boolean => !(isCorrect && marks.has(mark)) && marks.add(mark) && store(step);
    return (yield* query(call, 'INSERT orders', insert)) ? null : 500;
  };
};

/** The twin takes its lock only after the check. */
export const lock: Design = (isCorrect) => {
  const marks = new Set<number>();
  const locks = new Map<number, Future<void>>();
  return function* (call, mark) {
    const release = new Future<void>();
    const acquire = statement('SELECT locks', () => {
      const held = locks.get(mark);
      locks.set(mark, release);
      return held;
    });
    if (isCorrect) yield* call(acquire);
    const exists = yield* query(call, 'SELECT orders', () => marks.has(mark));
    if (!isCorrect) yield* call(acquire);
    if (!exists) yield* query(call, 'INSERT orders', (step) => marks.add(mark) && store(step));
    yield* query(call, 'COMMIT', () => release.resolve());
    return exists ? 409 : null;
  };
};

/** The twin does not look whether its update changed a row. */
export const versionColumn: Design = (isCorrect, counter) =>
  function* (call) {
    const read = yield* query(call, 'SELECT stock', () => counter.value);
    const isUpdated = yield* query(
      call,
      'UPDATE stock',
      () => counter.value === read && (counter.value = read - 1) > 0,
    );
    if (isCorrect && !isUpdated) return 409;
    yield* query(call, 'INSERT orders', store);
    return null;
  };

/** The twin runs at READ COMMITTED, where no conflict aborts it. */
export const serializable: Design = (isCorrect, counter) =>
  function* (call) {
    for (let isCommitted = false; !isCommitted;) {
      yield* call(statement('BEGIN'));
      const read = yield* query(call, 'SELECT stock', () => counter.value);
      yield* call(statement('UPDATE stock'));
      const commit = (): boolean => (!isCorrect || counter.value === read) && (counter.value = read - 1) > 0;
      isCommitted = yield* query(call, 'COMMIT', commit);
    }
    yield* query(call, 'INSERT orders', store);
    return null;
  };

/** Each run of the job raises a number, and writes in the meantime share that run. The twin starts a second one. */
export const debouncedJob: Design = (isCorrect, counter) => {
  let isPending = false;
  return function* (call) {
    yield* query(call, 'INSERT orders', store);
    if (isCorrect && isPending) return null;
    isPending = true;
    const read = yield* query(call, 'SELECT stock', () => counter.value);
    yield* query(call, 'UPDATE stock', () => (counter.value = read + 1));
    isPending = false;
    return null;
  };
};

/** Each write computes the number from the rows, and so corrects it. The twin computes it from its last value. */
export const recomputedTotal: Design = (isCorrect, counter) => {
  let rows = counter.value;
  return function* (call) {
    const read = yield* query(call, 'SELECT stock', () => (isCorrect ? rows : counter.value));
    yield* query(call, 'UPDATE stock', () => (counter.value = read + 1));
    yield* query(call, 'INSERT orders', (step) => (rows += 1) && store(step));
    return null;
  };
};

/** Each write adds its mark to one document. The twin saves what it has read, and so drops what another added meanwhile. */
export const sharedDocument: Design = (isCorrect) => {
  let version = 0;
  return function* (call) {
    const read = yield* query(call, 'SELECT orders', () => version);
    yield* query(call, 'UPDATE orders', (step) => (isCorrect || read === version) && (version += 1) && store(step));
    return null;
  };
};

export function shopWith(design: Design, isCorrect: boolean, api: ServiceModel = {}): ProjectModel {
  const counter = { name: 'stock', field: 'units', value: 1_000_000 };
  return {
    services: {
      api: { workMs: 10, program: design(isCorrect, counter), ...api },
      db: { protocol: 'postgres', numbers: [counter] },
    },
    requests: [{ to: 'api', command: 'POST /orders', everyMs: 200 }],
    audit: { isMarked: true },
  };
}
