/** Each allowance beside the nearest defect that it must not cover, and what the client's retry decides. */
import { describe, expect, test } from 'vitest';
import type { Row, RowChange } from '#protocol/store-changes.ts';
import type { ExperimentCall } from '../../recording/experiment-events.ts';
import { at, call, deleted, inserted, Notes, updated, type Seen } from '../experiments.testing.ts';
import { retryOf } from './experiments.ts';

const unserved = (one: ExperimentCall): ExperimentCall => ({ ...one, isUnserved: true });
const ofJob = (command: string) => call(command, { from: 'worker', isJob: true, connection: 1 });

/** The state after a cut before `point`, with the reasons for a review or the kind of the finding. */
function verdictsOn(normal: (run: number) => Seen, point: ExperimentCall, seen: Seen, retry?: Seen): string[] {
  const notes = new Notes([{ request: 'POST /', appended: [] }]).learn(0, normal(1), normal(2));
  const plan = { write: 0, sent: [0], action: at('cut-before', point) };
  const experiments = [notes.run(plan, seen)];
  if (retry) {
    expect(experiments.map((one) => notes.experiments.judge(one).needsRetry)).toEqual([true]);
    experiments.push(notes.run(retryOf(plan), retry));
  }
  return experiments.map((one) => {
    const { state, reviews } = notes.experiments.judge(one);
    const kinds = notes.experiments.causesOf(one).map(({ kind }) => kind);
    return [state, ...new Set(state === 'review' ? reviews.map(({ by }) => by) : kinds)].join(' ');
  });
}

describe('a sign-up', () => {
  const [USER, PROFILE, FLAG] = [call('INSERT users'), call('INSERT profiles'), call('UPDATE users')];
  const user = (id: number, more: Row = {}) => inserted('users', { id, ...more });
  const whole = (id: number, more: Row = {}) => [user(id, more), inserted('profiles', { id: 9, user_id: id })];
  const failed = (rows: RowChange[]): Seen => ({ rows, calls: [USER, unserved(PROFILE)], statuses: [500] });
  const retried = (rows: RowChange[], status: number): Seen => ({ rows, calls: [USER], statuses: [500, status] });

  test.each<[string, RowChange[], number, string[]]>([
    ['is refused', [user(1)], 409, ['weak partial-write', 'weak']],
    ['stores a second user', [user(1), ...whole(2)], 200, ['weak partial-write', 'weak']],
    ['completes it', whole(1), 200, ['review retry', 'fine']],
  ])('leaves a user without a profile, and its retry %s', (_, rows, status, verdicts) => {
    const normal = () => ({ rows: whole(1), calls: [USER, PROFILE] });
    expect(verdictsOn(normal, PROFILE, failed([user(1)]), retried(rows, status))).toEqual(verdicts);
  });

  const [OPEN, DONE] = [{ welcomed: false }, { welcomed: true }];

  test.each<[string, RowChange[], number, string]>([
    ['is refused', [user(1, OPEN)], 409, 'weak partial-write'],
    ['stores a second user', [user(1, OPEN), ...whole(2, DONE)], 200, 'review record'],
  ])('leaves a user with another flag, and its retry %s', (_, rows, status, verdict) => {
    const normal = () => ({ rows: whole(1, DONE), calls: [USER, PROFILE, FLAG] });
    const verdicts = verdictsOn(normal, PROFILE, failed([user(1, OPEN)]), retried(rows, status));
    expect(verdicts).toEqual(['review record', verdict]);
  });
});

describe('a checkout', () => {
  const [ORDER, ITEM, LINK] = [call('INSERT orders'), call('INSERT items'), call('INSERT links')];
  const charge = (more = {}) => call('POST /charges', { to: 'pay', write: 'once', ...more });
  const REFUND = call('POST /refunds', { to: 'pay', write: 'once' });
  const order = (state = 'paid', id = 70) => inserted('orders', { id, state });
  const [item, link] = [
    inserted('items', { id: 5, order_id: 70 }),
    (state: string) => inserted('links', { id: 3, state }),
  ];

  test.each<[string, RowChange[], number, string]>([
    ['nothing', [], 500, 'fine'],
    ['an unpaid order with its item', [order('unpaid'), item], 500, 'review record'],
    ['a paid order beside another row in another state', [order(), link('undone')], 500, 'weak partial-write'],
    ['a row in a table that it does not use', [inserted('errors', { id: 1 })], 500, 'review log'],
    [
      'a change in a table that it does not use',
      [updated('wallets', { id: 1, cents: 5 }, { cents: 9 })],
      500,
      'weak partial-write',
    ],
    ['an unpaid order, and succeeds', [order('unpaid'), item, link('done')], 200, 'weak lost-work'],
  ])('leaves %s', (_, rows, status, verdict) => {
    const normal = () => ({ rows: [order(), item, link('done')], calls: [ORDER, ITEM, LINK] });
    expect(verdictsOn(normal, LINK, { rows, calls: [ORDER], statuses: [status] })).toEqual([verdict]);
  });

  test.each<[string, RowChange[], string]>([
    ['stores nothing', [], 'review call'],
    ['keeps its paid order', [order()], 'weak partial-write'],
  ])('refunds its charge, and %s', (_, rows, verdict) => {
    const normal = (receipt: number) => ({ rows: [order()], calls: [charge({ receipt }), ORDER] });
    expect(verdictsOn(normal, ORDER, { rows, calls: [charge(), REFUND], statuses: [500] })).toEqual([verdict]);
  });

  test.each([
    ['a', 'fine'],
    ['b', 'weak repeated-write'],
  ])('fails after it has stored everything, and its retry charges with the key %s', (key, verdict) => {
    const keyed = (hash: string, receipt = 0) => charge({ write: 'idempotent', hash, receipt });
    const normal = (run: number) => ({ rows: [order()], calls: [keyed(`key ${run}`, run), ORDER] });
    const first = { rows: [order()], calls: [keyed('a'), ORDER], statuses: [500] };
    const retry = { rows: [order()], calls: [...first.calls, keyed(key)], statuses: [500, 200] };
    expect(verdictsOn(normal, ORDER, first, retry)).toEqual(['fine', verdict]);
  });

  test.each<[Row, string]>([
    [{ total: 50, retries: 1 }, 'review count'],
    [{ total: 100, retries: 0 }, 'weak lost-work'],
  ])('retries its transaction, and stores %j', (values, verdict) => {
    const normal = () => ({ rows: [inserted('orders', { id: 7, total: 50, retries: 0 })], calls: [ORDER] });
    const seen = { rows: [inserted('orders', { id: 7, ...values })], calls: [unserved(ORDER), ORDER] };
    expect(verdictsOn(normal, ORDER, seen)).toEqual([verdict]);
  });
});

test('no retry makes up for what a failed request has deleted', () => {
  const [CLEAR, ADD] = [call('DELETE tags'), call('INSERT tags')];
  const [old, added] = [deleted('tags', { id: 1 }), inserted('tags', { id: 2 })];
  const notes = new Notes([{ request: 'PUT /', appended: [] }]).learn(0, { rows: [old, added], calls: [CLEAR, ADD] });
  const plan = { write: 0, sent: [0], action: at('cut-before', ADD) };
  const cut = notes.run(plan, { rows: [old], calls: [CLEAR, unserved(ADD)], statuses: [500] });
  notes.run(retryOf(plan), { rows: [old, added], calls: [CLEAR, ADD], statuses: [500, 200] });
  expect(notes.experiments.judge(cut)).toMatchObject({ state: 'weak', needsRetry: false });
});

describe('an import whose job is interrupted', () => {
  const [START, WORK, END] = [call('UPDATE imports'), ofJob('INSERT entries'), ofJob('UPDATE imports')];
  const inState = (state: string) => updated('imports', { id: 1, state: 'draft' }, { state });
  const normal = () => ({ rows: [inState('complete'), inserted('entries', { id: 4 })], calls: [START, WORK, END] });

  test('has lost its work if nothing records that', () => {
    const seen = { rows: [inState('importing')], calls: [START, unserved(WORK)] };
    expect(verdictsOn(normal, WORK, seen)).toEqual(['weak lost-work']);
  });

  test.each<[string, Seen, string]>([
    ['completes it', { ...normal(), statuses: [200, 200] }, 'review retry'],
    ['is refused', { rows: [inState('failed')], statuses: [200, 409] }, 'weak lost-work'],
  ])('records its failure, and a retry %s', (_, retry, verdict) => {
    const seen = { rows: [inState('failed')], calls: [START, unserved(WORK), END] };
    expect(verdictsOn(normal, WORK, seen, retry)[0]).toBe(verdict);
  });
});

test.each([
  [2, 'review message'],
  [3, 'weak repeated-write'],
])('a job that is cut after its mail sends %i of them', (count, verdict) => {
  const [mail, done] = [
    { ...ofJob('message'), to: 'mail', write: 'once', isOneWay: true } as const,
    ofJob('UPDATE mails'),
  ];
  const seenWith = (...calls: ExperimentCall[]) => ({ rows: [inserted('mails', { id: 1 })], calls: [...calls, done] });
  const mails = Array.from({ length: count - 1 }, () => mail);
  expect(verdictsOn(() => seenWith(mail), done, seenWith(mail, unserved(done), ...mails))).toEqual([verdict]);
});

test.each([
  ['a mail', call('message', { to: 'mail', write: 'once', isOneWay: true }), false],
  ['a row without its file', call('PUT /*', { to: 'files', write: 'idempotent' }), true],
])('a retry does not excuse %s that the failed request has left', (_, other, isRowFirst) => {
  const INSERT = call('INSERT photos');
  const [first, second] = isRowFirst ? [INSERT, other] : [other, INSERT];
  const rowsOf = (count: number) => Array.from({ length: count }, (__, id) => inserted('photos', { id }));
  const notes = new Notes([{ request: 'POST /', appended: [] }]).learn(0, { rows: rowsOf(1), calls: [first, second] });
  notes.run({ write: 0, sent: [0, 0] }, { rows: rowsOf(2), calls: [first, second, first, second] });
  const [plan, calls] = [{ write: 0, sent: [0], action: at('cut-before', second) }, [first, unserved(second)]];
  const cut = notes.run(plan, { rows: rowsOf(Number(isRowFirst)), calls, statuses: [500] });
  notes.run(retryOf(plan), {
    rows: rowsOf(1 + Number(isRowFirst)),
    calls: [...calls, first, second],
    statuses: [500, 200],
  });
  expect(notes.experiments.judge(cut).kind).toBe('partial-write');
});
