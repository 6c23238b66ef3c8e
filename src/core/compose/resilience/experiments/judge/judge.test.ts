import { describe, expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import { at, call, deleted, inserted, Notes, updated, type Seen } from '../experiments.testing.ts';

const WRITES = ['POST /a', 'POST /b'].map((request) => ({ request, appended: [] }));
const CUT = { write: 0, sent: [0], action: at('cut-before', call('INSERT items')) };
const HOLD = { write: 0, sent: [0, 0], action: at('hold', call('INSERT orders')) };

const order = (id: number, more = {}) => inserted('orders', { id, state: 'paid', at: `t${(ticks += 1)}`, ...more });
const item = (id: number, orderId: number) => inserted('items', { id, order_id: orderId, sku: 'lamp' });
const stock = (to: number) => updated('stock', { id: 1, units: 10 }, { units: to });
let ticks = 0;

function kindUnderCut(normal: () => Seen, seen: Seen, idle: RowChange[] = []) {
  const notes = new Notes(WRITES).learn(0, normal(), normal());
  notes.run({ write: 0, sent: [] }, { rows: idle });
  return notes.experiments.judge(notes.run(CUT, seen)).kind;
}

describe('an order with an item and a stock', () => {
  const calls = [call('INSERT orders'), call('INSERT items'), call('UPDATE stock')];
  const normal = () => ({ rows: [order(7), item(30, 7), stock(9)], calls });

  test.each<[string, Seen, string | null]>([
    ['complete', { rows: normal().rows, calls }, null],
    ['complete under the ids of a retry', { rows: [order(8), item(31, 8), stock(9)], calls }, null],
    ['complete, although the request failed', { rows: normal().rows, calls, statuses: [503] }, null],
    [
      'complete, with a record of the failed attempt',
      { rows: [...normal().rows, inserted('errors', { id: 1 })], calls },
      null,
    ],
    ['absent after a failure', { rows: [], statuses: [503] }, null],
    ['left as unpaid after a failure', { rows: [order(7, { state: 'unpaid' })], statuses: [503] }, null],
    ['absent after a success', { rows: [] }, 'false-success'],
    ['without its item', { rows: [order(7), stock(9)] }, 'lost-work'],
    ['without its stock', { rows: [order(7), item(30, 7)] }, 'lost-work'],
    ['stuck as unpaid', { rows: [order(7, { state: 'unpaid' }), item(30, 7), stock(9)] }, 'lost-work'],
    [
      'stuck as unpaid, although every call was served',
      { rows: [order(7, { state: 'unpaid' }), item(30, 7), stock(9)], calls },
      'lost-work',
    ],
    ['with an item of an order that is gone', { rows: [order(8), item(30, 5), stock(9)] }, 'lost-work'],
    ['half stored after a failure', { rows: [order(7)], statuses: [503] }, 'partial-write'],
    ['only in the stock after a failure', { rows: [stock(9)], statuses: [503] }, 'partial-write'],
    ['with two items', { rows: [order(7), item(30, 7), item(31, 7), stock(9)], calls }, 'repeated-write'],
    ['taken from the stock twice', { rows: [order(7), item(30, 7), stock(8)], calls }, 'repeated-write'],
  ])('%s', (_, seen, kind) => {
    expect(kindUnderCut(normal, seen)).toBe(kind);
  });
});

test.each([
  ['is no half of a write if its token is handed out', true, null],
  ['is one otherwise', false, 'partial-write'],
])('a first row that stays after a failure %s', (_, isIssued, kind) => {
  const secret = () => `a-secret-of-some-length-${(ticks += 1)}`;
  const normal = (token = secret()): Seen => ({
    rows: [inserted('visitors', { id: 1, token }), order(7)],
    issued: isIssued ? [`visitor=${token}; Path=/`] : [],
  });
  expect(kindUnderCut(normal, { rows: [inserted('visitors', { id: 1, token: secret() })], statuses: [503] })).toBe(
    kind,
  );
  expect(kindUnderCut(normal, { rows: [inserted('visitors', { id: 1, token: secret() })] })).not.toBe(null);
});

test.each([
  ['a sign-up that fails', inserted('users', { id: 1 }), 500, null],
  ['a sign-up that succeeds', inserted('users', { id: 1 }), 200, 'lost-work'],
  ['a failure that uses up a link', updated('links', { id: 1, used: false }, { used: true }), 500, 'partial-write'],
])('%s lacks only its session', (_, row, status, kind) => {
  const normal = (token = `a-secret-of-some-length-${(ticks += 1)}`): Seen => ({
    rows: [row, inserted('sessions', { id: 2, token })],
    issued: [token],
  });
  expect(kindUnderCut(normal, { rows: [row], statuses: [status] })).toBe(kind);
});

test('the rows that a fresh copy has prepared are compared, although their ids differ each time', () => {
  const paid = (cents: number, id = `cart-${(ticks += 1)}`): Seen => ({
    prepared: [inserted('carts', { id, cents: 0 })],
    rows: [updated('carts', { id, cents: 0 }, { cents })],
  });
  expect([5, 10].map((cents) => kindUnderCut(() => paid(5), paid(cents)))).toEqual([null, 'repeated-write']);
});

test.each([
  ['sent again', 2, 'repeated-write'],
  ['rolled back', 1, 'false-success'],
])('a toggle that is unchanged after its call was %s', (_, times, kind) => {
  const toggle = call('UPDATE entries');
  const starred = updated('entries', { id: 1, starred: false }, { starred: true });
  const notes = new Notes(WRITES).learn(0, { rows: [starred], calls: [toggle] });
  const seen = { rows: [], calls: Array.from({ length: times }, () => toggle) };
  expect(notes.experiments.judge(notes.run({ ...CUT, action: at('cut-after', toggle) }, seen)).kind).toBe(kind);
});

test('a transfer whose sum stays equal is compared row by row', () => {
  const move = (by: number) =>
    [1, 2].map((id) => updated('accounts', { id, balance: 50 }, { balance: 50 + (id === 1 ? -by : by) }));
  expect([5, 10].map((by) => kindUnderCut(() => ({ rows: move(5) }), { rows: move(by) }))).toEqual([
    null,
    'repeated-write',
  ]);
});

test('what changes without a request, and what expires, is not compared', () => {
  const beat = updated('workers', { id: 1, state: 'idle' }, { state: 'busy' });
  const cache = inserted('redis.page:*', { key: 'page:1', value: 'x', expires: true });
  const normal = () => ({ rows: [order(7), beat, cache] });
  expect(kindUnderCut(normal, { rows: [order(7)] }, [beat])).toBeNull();
  expect(kindUnderCut(normal, { rows: [order(7)] })).toBe('lost-work');
});

describe('a job', () => {
  const ofWorker = { from: 'worker', isJob: true as const };
  const calls = [
    call('LPUSH', { to: 'redis' }),
    call('INSERT receipts', ofWorker),
    call('LREM', { ...ofWorker, to: 'redis' }),
  ];
  const event = (id: number) => inserted('redis.events', { key: 'events', member: id, value: 'done', expires: false });
  const receipt = (id: number, attempts = 1) => inserted('receipts', { id, attempts });
  const normal = () => ({ rows: [event(1), receipt(1)], calls });

  test('that is retried may differ in its queue and in its count of attempts', () => {
    expect(kindUnderCut(normal, { rows: [event(1), event(2), receipt(1, 2)], calls })).toBeNull();
  });

  test('must still store its row once', () => {
    expect(kindUnderCut(normal, { rows: [event(1), receipt(1), receipt(2)], calls })).toBe('repeated-write');
    expect(kindUnderCut(normal, { rows: [event(1)], calls: calls.slice(0, 1) })).toBe('false-success');
  });
});

describe('a call to a service that cannot be read', () => {
  const charge = (more = {}) => call('POST /charges', { to: 'pay', write: 'once', hash: 'same', ...more });
  const normal =
    (more = {}) =>
    () => ({ rows: [order(7)], calls: [charge(more), call('INSERT orders')] });
  const twice = (more = {}) => ({ rows: [order(7)], calls: [charge(more), charge(more), call('INSERT orders')] });

  test('is a part of the outcome', () => {
    expect(kindUnderCut(normal(), { rows: [order(7)], calls: [charge({ isUnserved: true })], statuses: [503] })).toBe(
      'partial-write',
    );
    expect(kindUnderCut(normal(), twice())).toBe('repeated-write');
  });

  test('may be served alone by a request that fails, and be repeated with an idempotency key', () => {
    expect(kindUnderCut(normal(), { rows: [], calls: [charge()], statuses: [503] })).toBeNull();
    expect(kindUnderCut(normal({ write: 'idempotent' }), twice({ write: 'idempotent' }))).toBeNull();
  });

  test('must not be served alone if the write stores a new id from it, unless that is undone or has a key', () => {
    const creating =
      (more = {}) =>
      () =>
        normal({ receipt: (ticks += 1), ...more })();
    const failed = (...calls: ReturnType<typeof charge>[]) => ({ rows: [], calls, statuses: [503] });
    expect(kindUnderCut(creating(), failed(charge()))).toBe('partial-write');
    expect(kindUnderCut(creating(), failed(charge({ isUnserved: true })))).toBeNull();
    expect(kindUnderCut(creating(), failed(charge(), call('POST /refunds', { to: 'pay', write: 'once' })))).toBeNull();
    const lostRefund = call('POST /refunds', { to: 'pay', isUnserved: true });
    expect(kindUnderCut(creating(), failed(charge(), lostRefund))).toBe('partial-write');
    expect(kindUnderCut(creating({ write: 'idempotent' }), failed(charge()))).toBeNull();
    // A lookup gives the same id each time.
    expect(kindUnderCut(normal({ receipt: 7 }), failed(charge()))).toBeNull();
  });

  test.each([
    ['a mail', 'partial-write', call('message', { to: 'mail', write: 'once', isOneWay: true }), inserted],
    ['the deletion of a row’s file', 'partial-write', call('DELETE /*', { to: 's3', write: 'idempotent' }), deleted],
    ['a purge for a new row', null, call('DELETE /*', { to: 'cache', write: 'idempotent' }), inserted],
    ['an upload', null, call('PUT /*', { to: 's3', write: 'idempotent' }), inserted],
  ])('is served alone, as %s: %s', (_, kind, served, change) => {
    const usual = () => ({ rows: [change('photos', { id: 1 })], calls: [served, call('COMMIT')] });
    expect(kindUnderCut(usual, { rows: [], calls: [served], statuses: [503] })).toBe(kind);
    expect(kindUnderCut(usual, { rows: [], calls: [{ ...served, isUnserved: true }], statuses: [503] })).toBeNull();
  });

  test.each([
    ['has sent a webhook before', [call('POST /hook', { from: 'pay', to: 'api' })], [], 'repeated-write'],
    ['calls back later', [], [call('POST /hook', { from: 'pay', to: 'api', isJob: true })], 'repeated-write'],
    ['passes it on', [], [call('POST /ledger', { from: 'pay', to: 'ledger' })], null],
    ['has a database that is read', [call('INSERT payments', { from: 'pay' })], [], null],
  ])('is served twice by one that %s', (_, before, after, kind) => {
    const seen = (...charges: ReturnType<typeof charge>[]) => ({
      rows: [order(7)],
      calls: [...before, ...charges, ...after],
    });
    expect(kindUnderCut(() => seen(charge()), seen(charge(), charge()))).toBe(kind);
  });

  test('may be repeated with a generated key in its body, but not with a new one', () => {
    const generated = () => normal({ hash: `key ${(ticks += 1)}` })();
    expect(kindUnderCut(generated, twice())).toBeNull();
    expect(kindUnderCut(generated, { rows: [order(7)], calls: [charge(), charge({ hash: 'other' })] })).toBe(
      'repeated-write',
    );
  });

  test.each([
    ['the same new id', [-1, -2], [-1, -3], null],
    ['no id', [-1], [], null],
    ['another id', [-1], [-2], 'repeated-write'],
    ['another id, beside that of the account', [0, -1], [0, -2], 'repeated-write'],
  ])('is repeated with a generated value in its body, and responds with %s', (_, first, second, kind) => {
    const generated = () => normal({ hash: `key ${(ticks += 1)}`, issued: [0, ticks] })();
    const calls = [charge({ issued: first }), charge({ issued: second })];
    expect(kindUnderCut(generated, { rows: [order(7)], calls })).toBe(kind);
  });
});

test('a webhook that comes again after a later write must change none of its own columns', () => {
  const plan = { id: 1, state: 'cancelled', attempts: 2 };
  const kindOf = (...rows: RowChange[]) => {
    const notes = new Notes(WRITES.map((one) => ({ ...one, hasIdentity: true }))).learn(0, {
      rows: [updated('plans', plan, { state: 'active' })],
    });
    notes.record({ type: 'write-derived', atMs: 0, write: 9, of: 0, isLate: true });
    return notes.experiments.judge(notes.run({ write: 9, sent: [9] }, { rows })).kind;
  };
  expect(kindOf(updated('plans', plan, { state: 'active' }))).toBe('repeated-write');
  expect([kindOf(), kindOf(updated('plans', plan, { attempts: 3 }))]).toEqual([null, null]);
});

describe('two requests at once', () => {
  function kindAtOnce(alone: RowChange[], inTurn: Seen, atOnce: Seen) {
    const notes = new Notes(WRITES).learn(0, { rows: alone });
    notes.run({ write: 0, sent: [0, 0] }, inTurn);
    return notes.experiments.judge(notes.run(HOLD, atOnce)).kind;
  }
  const member = (id: number) => inserted('members', { id, name: 'Ada' });
  const unique = { rows: [member(1)], statuses: [201, 409] };

  test('must not store what in turn is rejected', () => {
    expect(kindAtOnce([member(1)], unique, { rows: [member(1), member(2)] })).toBe('race');
    expect(kindAtOnce([member(1)], unique, { rows: [member(2)], statuses: [500, 201] })).toBeNull();
  });

  test('are not compared with an order whose second request could not be prepared', () => {
    const notes = new Notes(WRITES).learn(0, { rows: [member(1)] });
    notes.run({ write: 0, sent: [0, 0] }, { ...unique, isInForce: false });
    const both = notes.run({ write: 0, sent: [0, 0] }, { rows: [member(1), member(2)] });
    expect(notes.experiments.referencesOf(HOLD).filter(({ sent }) => sent.length > 1)).toEqual([both]);
  });

  test('must not lose an update, even if the count equals a new id', () => {
    const count = (to: number) => updated('teams', { id: 9, members: 0 }, { members: to });
    const both = (to: number) => ({ rows: [member(1), member(2), count(to)] });
    expect([2, 1].map((to) => kindAtOnce([member(1), count(1)], both(2), both(to)))).toEqual([null, 'race']);
  });

  test('must not take the same position, even if positions equal the new ids', () => {
    const cards = (...positions: number[]) =>
      positions.map((position, at) => inserted('cards', { id: at + 1, position }));
    const kindOf = (...positions: number[]) =>
      kindAtOnce(cards(1), { rows: cards(1, 2) }, { rows: cards(...positions) });
    expect([kindOf(1, 1), kindOf(2, 1)]).toEqual(['race', null]);
  });

  test('may end as one does if the other fails in a deadlock, and as none if both fail', () => {
    const inTurn = { rows: [stock(8)] };
    expect(kindAtOnce([stock(9)], inTurn, { rows: [stock(9)], statuses: [200, 500] })).toBeNull();
    expect(kindAtOnce([stock(9)], inTurn, { rows: [], statuses: [500, 500] })).toBeNull();
    expect(kindAtOnce([stock(9)], inTurn, { rows: [stock(9)] })).toBe('race');
  });

  test('have no race if one times out during the hold, and repeats its call', () => {
    const insert = call('INSERT orders');
    const notes = new Notes(WRITES).learn(0, { rows: [member(1)], calls: [insert] });
    notes.run({ write: 0, sent: [0, 0] }, { rows: [member(1), member(2)], calls: [insert, insert] });
    const atOnce = notes.run(HOLD, { rows: [1, 2, 3].map(member), calls: [insert, insert, insert] });
    expect(notes.experiments.judge(atOnce).kind).toBe('repeated-write');
  });

  function kindOfPair([a, b, ab, ba]: Seen[], atOnce: Seen) {
    const notes = new Notes(WRITES).learn(0, a as Seen).learn(1, b as Seen);
    for (const [index, sent] of [[1], [0, 1], [1, 0]].entries())
      notes.run({ write: 0, sent }, [b, ab, ba][index] as Seen);
    return notes.experiments.judge(notes.run({ ...HOLD, sent: [0, 1] }, atOnce)).kind;
  }
  const seat = (owner: string, statuses?: number[]) => ({
    rows: [updated('seats', { id: 1, owner: null }, { owner })],
    ...(statuses && { statuses }),
  });

  test('may let the last writer win, unless each order rejects the second', () => {
    expect(kindOfPair([seat('a'), seat('b'), seat('b'), seat('a')], seat('a'))).toBeNull();
    expect(kindOfPair([seat('a'), seat('b'), seat('a', [200, 409]), seat('b', [200, 409])], seat('a'))).toBe('race');
  });

  test('must not leave a row whose parent is gone', () => {
    const [entry, list] = [inserted('entries', { id: 4, list_id: 2 }), deleted('lists', { id: 2 })];
    const orders = [{ rows: [entry] }, { rows: [list] }, { rows: [list] }, { rows: [list], statuses: [204, 404] }];
    expect([[list], [list, entry]].map((rows) => kindOfPair(orders, { rows }))).toEqual([null, 'race']);
  });
});

describe('two carts with a coupon that an earlier step allows once', () => {
  const paid = (cart: number, id: number, cents = 80) => [
    updated('carts', { id: cart, state: 'open' }, { state: 'paid' }),
    inserted('payments', { id, cart_id: cart, cents }),
  ];
  function kindOf(secondCents: number, isLast: boolean) {
    const notes = new Notes(WRITES).learn(0, { rows: paid(1, 50) });
    for (const write of [2, 3])
      notes.record({ type: 'write-derived', atMs: 0, write, of: 0, ...(isLast && { isLast }) });
    for (const cart of [2, 3]) notes.run({ write: 2, sent: [cart] }, { rows: paid(cart, 50) });
    const both = { rows: [...paid(2, 50), ...paid(3, 51, secondCents)] };
    notes.run({ write: 2, sent: [2, 3] }, both);
    return notes.experiments.judge(notes.run({ ...HOLD, write: 2, sent: [2, 3] }, both)).kind;
  }

  test('must not both use it, even in turn', () => expect(kindOf(80, true)).toBe('race'));
  test('may both be paid if the second loses it', () => expect(kindOf(100, true)).toBe(null));
  test('may both use it if nothing limits it', () => expect(kindOf(80, false)).toBe(null));
});

test.each([
  [['db: requests'], true],
  [[], undefined],
])('a table is a shared log if reads append to it: %j', (logs, isShared) => {
  const notes = new Notes(WRITES, { logs }).learn(0, { rows: [item(1, 1), inserted('requests', { id: 2 })] });
  const [cause] = notes.experiments.causesOf(notes.run(CUT, { rows: [item(1, 1)] }));
  expect([cause?.places, cause?.isShared]).toEqual([['db: requests'], isShared]);
});

test.each([
  [['db: requests'], ['db: requests'], true],
  [[], ['db: items'], undefined],
])('a failure that leaves only its row in a log is a finding about that log: %j', (logs, places, isShared) => {
  const logged = inserted('requests', { id: 2 });
  const notes = new Notes(WRITES, { logs }).learn(0, { rows: [item(1, 1), logged] });
  const [cause] = notes.experiments.causesOf(notes.run(CUT, { rows: [logged], statuses: [500] }));
  expect([cause?.kind, cause?.places, cause?.isShared]).toEqual(['partial-write', places, isShared]);
});

test.each([
  [true, 'UPDATE', null],
  [false, 'UPDATE', 'lost-work'],
  [true, 'DELETE', 'lost-work'],
])('a row is missing, the job’s work is done (%s), and a worker polls its table with %s', (isSwept, verb, kind) => {
  const job = { from: 'worker', isJob: true, write: 'once' } as const;
  const [enqueue, poll, work] = [call('INSERT jobs'), call(`${verb} jobs`, job), call('INSERT reports', job)];
  const [order, report] = [inserted('orders', { id: 1 }), inserted('reports', { id: 2 })];
  const notes = new Notes(WRITES, { background: [poll] });
  notes.learn(0, { rows: [order, inserted('jobs', { id: 3 }), report], calls: [enqueue, poll, work] });
  const seen = isSwept ? { rows: [order, report], calls: [work] } : { rows: [order] };
  expect(
    notes.experiments.judge(notes.run({ write: 0, sent: [0], action: at('cut-before', enqueue) }, seen)).kind,
  ).toBe(kind);
});

test.each([
  ['2027-01-01 10:00:00', null],
  [null, 'race'],
])('only the reference of a race sets a time in another table, which was %s', (earlier, kind) => {
  const [first, second] = [inserted('orders', { id: 1 }), inserted('orders', { id: 2 })];
  const tick = updated('clocks', { id: 1, at: earlier }, { at: '2027-01-01 10:00:30' });
  const [notes, plan] = [new Notes(WRITES).learn(0, { rows: [first] }), { write: 0, sent: [0, 0] }];
  notes.run(plan, { rows: [first, second, tick] });
  const race = notes.run({ ...plan, action: at('hold', call('INSERT orders')) }, { rows: [first, second] });
  expect(notes.experiments.judge(race).kind).toBe(kind);
});

test.each([
  ['is listed as failed', ['failed', 'delayed']],
  ['is listed as failed, and has not queued its next job', ['failed']],
  ['is listed as finished, and has not queued its next job', ['finished']],
])('a job that has stored its result is to review if it %s', (_, lists) => {
  const job = { from: 'worker', isJob: true } as const;
  const [work, finish] = [call('INSERT reports', job), call('ZADD', { ...job, to: 'redis' })];
  const rowsWith = (keys: string[]) => [
    inserted('reports', { id: 2 }),
    ...keys.map((key) => inserted(`redis.${key}`, { key })),
  ];
  const notes = new Notes(WRITES).learn(0, { rows: rowsWith(['finished', 'delayed']), calls: [work, finish] });
  const cut = notes.run(
    { write: 0, sent: [0], action: at('cut-after', work) },
    { rows: rowsWith(lists), calls: [work] },
  );
  expect(notes.experiments.judge(cut).state).toBe('review');
});
