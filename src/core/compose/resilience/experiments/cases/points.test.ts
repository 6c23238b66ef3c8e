import { describe, expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import { at, call, deleted, inserted, Notes, updated } from '../experiments.testing.ts';
import { callKey } from '../model/calls.ts';
import { killsOf } from './kill-points.ts';
import { cursorHoldsOf, delaysOf, holdsAtOnceOf, holdsOf, overlapsOf, overtakersOf } from './hold-points.ts';
import { cutsOf, errorsOf, repeatedCutOf } from './cut-points.ts';

const WRITES = ['POST /a', 'POST /b'].map((request) => ({ request, appended: [] }));
const order = (id: number) => inserted('orders', { id });
let ticks = 0;

test('two requests are also sent together if a key is written before their first hold', () => {
  const holdsAfter = (...calls: ReturnType<typeof call>[]) =>
    holdsAtOnceOf(new Notes(WRITES).learn(0, { rows: [order(7)], calls }).experiments.normalOf(0));
  const [lock, insert] = [call('SET', { to: 'redis', connection: 1 }), call('INSERT orders')];
  expect(holdsAfter(lock, insert)).toMatchObject([{ isAtOnce: true, point: { command: 'INSERT orders' } }]);
  expect(holdsAfter(insert, lock)).toEqual([]);
});

test('the faults are tried where they can make a difference', () => {
  const calls = [
    call('UPDATE tokens'),
    ...['BEGIN', 'INSERT orders', 'INSERT items'].map((command) => call(command)),
    call('INSERT jobs', { connection: 1 }),
    call('COMMIT'),
    call('INSERT receipts', { from: 'worker', isJob: true, connection: 2 }),
  ];
  const seen = () => ({
    rows: [updated('tokens', { id: 1, used: 0 }, { used: (ticks += 1) }), order(1), inserted('receipts', { id: 1 })],
    calls,
  });
  const normal = new Notes(WRITES).learn(0, seen(), seen()).experiments.normalOf(0);
  const named = (actions: ReturnType<typeof cutsOf>) => actions.map(({ type, point }) => `${type} ${point.command}`);
  expect(named(cutsOf(normal)).filter((name) => name.startsWith('cut-after'))).toEqual(
    ['UPDATE tokens', 'INSERT jobs', 'COMMIT', 'INSERT receipts'].map((command) => `cut-after ${command}`),
  );
  expect(cutsOf(normal).filter(({ type }) => type === 'cut-before')).toHaveLength(6);
  expect(named(holdsOf(normal))).toEqual(['hold INSERT jobs', 'hold INSERT orders', 'hold INSERT receipts']);
  expect(named(delaysOf(normal))).toEqual(['delay COMMIT']);
  expect(named(killsOf(normal, () => true))).toEqual(['kill COMMIT', 'kill INSERT receipts']);
});

describe('the holds of a write that numbers an issue, checks its milestone, and then tells a feed', () => {
  const commands = ['BEGIN', 'UPDATE numbers', 'SELECT milestones', 'INSERT issues', 'COMMIT', 'INSERT feed'];
  const issue = {
    rows: [inserted('issues', { id: 1 }), inserted('feed', { id: 1 })],
    calls: commands.map((one) => call(one)),
  };
  const holdsBeside = (command: string, row: RowChange) => {
    const { experiments } = new Notes(WRITES).learn(0, issue).learn(1, { rows: [row], calls: [call(command)] });
    return holdsOf(experiments.normalOf(0), experiments.normalOf(1)).map(({ point }) => point.command);
  };

  test('follow the read that the other write can outdate', () => {
    expect(holdsBeside('DELETE milestones', deleted('milestones', { id: 1 }))).toEqual([
      'UPDATE numbers',
      'INSERT issues',
      'COMMIT',
      'INSERT feed',
    ]);
  });

  test('leave out the feed if the other write only adds to it too', () => {
    expect(holdsBeside('INSERT feed', inserted('feed', { id: 2 }))).toEqual(['UPDATE numbers']);
  });
});

test.each([
  [
    ['UPDATE tasks', 'SELECT tasks'],
    ['UPDATE tasks', 'COMMIT'],
  ],
  [
    ['INSERT lines', 'UPDATE orders'],
    ['INSERT lines', 'COMMIT'],
  ],
  [
    ['SELECT rooms', 'INSERT rooms'],
    ['INSERT rooms', 'COMMIT'],
  ],
  [['INSERT orders', 'INSERT lines'], ['INSERT orders']],
])('beside its own kind, a transaction of %j is held at %j', (commands, holds) => {
  const calls = ['BEGIN', ...commands, 'COMMIT'].map((one) => call(one));
  const normal = new Notes(WRITES).learn(0, { rows: [order(1)], calls }).experiments.normalOf(0);
  expect(holdsOf(normal).map(({ point }) => point.command)).toEqual(holds);
});

test('a statement with a subquery is held before its commit, or run beside its twin if it commits by itself', () => {
  const actionsOf = (...calls: ReturnType<typeof call>[]) => {
    const normal = new Notes(WRITES).learn(0, { rows: [order(1)], calls }).experiments.normalOf(0);
    return [...holdsOf(normal), ...overlapsOf(normal)].map(({ type, point }) => `${type} ${point.command}`).slice(1);
  };
  const insert = call('INSERT orders', { readsToo: true });
  expect(actionsOf(call('BEGIN'), insert, call('COMMIT'))).toEqual(['hold COMMIT']);
  expect(actionsOf(insert)).toEqual(['overlap INSERT orders']);
  expect(actionsOf(call('INSERT orders'))).toEqual([]);
});

test('a commit waits for the jobs of a second request if a job only polls what it appends', () => {
  const polls = new Set([callKey(call('SELECT events', { from: 'worker' }))]);
  const holdsWith = (...job: string[]) => {
    const calls = [
      ...['BEGIN', 'INSERT events', 'COMMIT'].map((command) => call(command)),
      ...job.map((command) => call(command, { from: 'worker', isJob: true, connection: 1 })),
    ];
    return cursorHoldsOf(new Notes(WRITES).learn(0, { rows: [order(7)], calls }).experiments.normalOf(0), polls);
  };
  expect(holdsWith('SELECT events', 'INSERT orders')).toMatchObject([
    { awaitsJobs: true, point: { command: 'COMMIT' } },
  ]);
  expect(holdsWith('SELECT events', 'INSERT orders', 'DELETE events')).toEqual([]);
  polls.clear();
  expect(holdsWith('SELECT events', 'INSERT orders')).toEqual([]);
});

test('a poll is not named as the read before a hold', () => {
  const calls = [call('SELECT users'), call('SELECT jobs', { isJob: true }), call('INSERT orders')];
  const [hold] = holdsOf(new Notes(WRITES).learn(0, { rows: [order(7)], calls }).experiments.normalOf(0));
  expect(hold?.point.previous).toBe('SELECT users');
});

test('of several writes in a row to a cache, only the first is cut', () => {
  const calls = [call('INSERT orders'), ...['DEL', 'SADD', 'EXPIRE'].map((command) => call(command, { to: 'redis' }))];
  const normal = new Notes(WRITES).learn(0, { rows: [inserted('orders', { id: 1 })], calls }).experiments.normalOf(0);
  expect(cutsOf(normal).map(({ type, point }) => `${type} ${point.command}`)).toEqual([
    'cut-before INSERT orders',
    'cut-after INSERT orders',
    'cut-before DEL',
  ]);
});

test('a first step that changes nothing does not take the place of the kill between two that do', () => {
  const calls = ['UPDATE subscriptions', 'INSERT orders', 'INSERT items'].map((one) => call(one));
  const { experiments } = new Notes(WRITES).learn(0, { rows: [order(7), inserted('items', { id: 8 })], calls });
  const kills = killsOf(experiments.normalOf(0), () => true);
  expect(kills.map(({ point }) => point.command)).toEqual(['INSERT orders', 'INSERT items']);
});

test('a transaction without a BEGIN of its own is tried as one that has it', () => {
  const rest = [call('INSERT jobs', { connection: 1 }), call('SELECT orders'), call('COMMIT')];
  const job = call('INSERT receipts', { from: 'worker', isJob: true, connection: 2 });
  const actionsAfter = (...start: ReturnType<typeof call>[]) => {
    const seen = { rows: [order(1), inserted('receipts', { id: 1 })], calls: [...start, ...rest, job] };
    const normal = new Notes(WRITES).learn(0, seen).experiments.normalOf(0);
    return [cutsOf, holdsOf, delaysOf].flatMap((actionsOf) => actionsOf(normal));
  };
  const explicit = actionsAfter(call('BEGIN'), call('INSERT orders'));
  expect(explicit).toContainEqual(expect.objectContaining({ type: 'delay' }));
  expect(actionsAfter(call('INSERT orders', { isInTransaction: true }))).toEqual(explicit);
});

test('a join adds a hold, and displaces none', () => {
  const statements = [
    'BEGIN',
    'UPDATE carts',
    'SELECT users',
    'INSERT orders',
    'SELECT stock',
    'INSERT items',
    'COMMIT',
  ];
  const heldWith = (joins: string[]) => {
    const calls = statements.map((command) => call(command, command === 'SELECT users' ? { joins } : {}));
    const { experiments } = new Notes(WRITES)
      .learn(0, { rows: [order(1)], calls })
      .learn(1, { rows: [deleted('stock', { id: 1 })], calls: [call('DELETE stock')] });
    return holdsOf(experiments.normalOf(0), experiments.normalOf(1)).map(({ point }) => point.command);
  };
  expect(heldWith([])).toEqual(['UPDATE carts', 'INSERT items', 'COMMIT']);
  expect(heldWith(['stock'])).toEqual(['UPDATE carts', 'INSERT orders', 'INSERT items', 'COMMIT']);
});

test.each([
  ['inside the transaction', ['BEGIN', 'INSERT orders', 'RPUSH', 'COMMIT'], 'worker', ['SELECT orders']],
  ['after the commit', ['BEGIN', 'INSERT orders', 'COMMIT', 'RPUSH'], 'worker', []],
  ['for a thread of the same service', ['BEGIN', 'INSERT orders', 'RPUSH', 'COMMIT'], 'api', []],
])('whether a job that is queued %s may have overtaken, although it wrote nothing', (_, commands, from, expected) => {
  const [redis, job] = [{ to: 'redis', connection: 1 }, { from, isJob: true, connection: 2 } as const];
  const calls = [
    ...commands.map((command) => call(command, command === 'RPUSH' ? redis : {})),
    call('SELECT users', job),
    call('SELECT orders', job),
    call('BLPOP', { ...job, ...redis }),
  ];
  const normal = new Notes(WRITES).learn(0, { rows: [order(1)], calls }).experiments.normalOf(0);
  expect(overtakersOf(normal).map(({ command }) => command)).toEqual(expected);
});

test('the response to a wait for a job is cut only if that job belongs to the write', () => {
  const worker = { from: 'worker', isJob: true } as const;
  const wait = call('BLPOP', { ...worker, to: 'redis', connection: 1, isBlocking: true });
  const calls = [call('RPUSH', { to: 'redis' }), wait, call('INSERT orders', worker), wait];
  const normal = new Notes(WRITES).learn(0, { rows: [order(1)], calls }).experiments.normalOf(0);
  const cuts = cutsOf(normal).flatMap(({ type, point }) => (point.command === 'BLPOP' ? `${type} ${point.nth}` : []));
  expect(cuts).toEqual(['cut-before 0', 'cut-after 0', 'cut-before 1']);
});

test.each([
  ['UPDATE orders', ['UPDATE orders', 'COMMIT']],
  ['UPDATE users', ['UPDATE users']],
])('a transaction that begins with %s, and adds an order, waits before %o', (first, holds) => {
  const calls = ['BEGIN', first, 'INSERT orders', 'COMMIT'].map((command) => call(command));
  const normal = new Notes(WRITES).learn(0, { rows: [order(1)], calls }).experiments.normalOf(0);
  expect(holdsOf(normal).map(({ point }) => point.command)).toEqual(holds);
});

test.each([
  ['the request, behind a proxy', [false, false], 1],
  ['a later callback', [true, true], 0],
  ['a callback that has once come at the moment of the response', [true, false], 0],
])('how often an error and a lasting cut are tried in %s', (_, areLater, count) => {
  const rows = [inserted('orders', { id: 1 })];
  const transaction = ['BEGIN', 'INSERT orders', 'COMMIT'].map((one) => call(one));
  const notes = new Notes(WRITES);
  for (const isLater of areLater) {
    const inbound = call('POST /pay', { from: 'other', to: 'api', connection: 1, ...(isLater && { isJob: true }) });
    notes.run({ write: 0, sent: [0] }, { rows, calls: [inbound, ...transaction] });
  }
  const action = at('cut-before', call('COMMIT'));
  const retried = notes.run({ write: 0, sent: [0], action }, { rows, calls: [...transaction, ...transaction] });
  const normal = notes.experiments.normalOf(0);
  expect([errorsOf(normal).length, Number(repeatedCutOf(normal, retried) !== null)]).toEqual([count, count]);
});
