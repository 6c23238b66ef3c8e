import { describe, expect, test } from 'vitest';
import type { ExperimentCall } from '../../recording/experiment-events.ts';
import { replay } from '../../result/build-report.ts';
import { findingsOf } from '../../result/findings.ts';
import { at, call, deleted, inserted, Notes, updated, type Seen } from '../experiments.testing.ts';
import { patienceMs, referenceMs, tracesOf } from '../waiting/patience.ts';
import { delaysOf } from '../cases/hold-points.ts';
import { cutsOf, repeatedCutOf } from '../cases/cut-points.ts';
import { writeRowsOf } from '../report/write-results.ts';

const WRITES = [{ request: 'POST /a', appended: [] }];
const job = (command: string, more = {}) => call(command, { from: 'worker', isJob: true, connection: 1, ...more });
const cut = (point: ExperimentCall, nth = 0) => {
  const action = at('cut-before', point);
  return { write: 0, sent: [0], action: { ...action, point: { ...action.point, nth } } };
};

describe('an event whose fee a worker stores', () => {
  const [enqueue, take] = [call('LPUSH', { to: 'redis' }), job('LMOVE', { to: 'redis' })];
  const [event, fee] = [inserted('events', { id: 1 }), inserted('fees', { id: 1 })];
  const normal = { rows: [event, fee], calls: [call('INSERT events'), enqueue, take, job('INSERT fees')] };
  const neverEnqueued = { rows: [event], statuses: [500] };
  const taken = { rows: [event, inserted('redis.active', { key: 'active' })] };

  test('a job that was taken is waited for, although a job that was never enqueued lacked the same row', () => {
    const notes = new Notes(WRITES).learn(0, normal);
    const [earlier, later] = [notes.run(cut(enqueue), neverEnqueued), notes.run(cut(take), taken)];
    expect(tracesOf(later)).not.toBe(tracesOf(earlier));
    const { experiments } = notes;
    const circumstances = { arrivalMs: undefined, hasWaited: false, isKnown: true, slowestRecoveryMs: 0 };
    expect(patienceMs(experiments.normalOf(0), later, experiments.judge(later), circumstances)).toBe(100_000);
  });

  test.each([
    ['something is stored', [event], 100_000],
    ['nothing is stored', [], 10_000],
  ])('after a kill, the wait for the job depends on whether %s', (_, rows, expectedMs) => {
    const notes = new Notes(WRITES).learn(0, normal);
    const killed = notes.run({ write: 0, sent: [0], action: at('kill', job('INSERT fees')) }, { rows });
    const { experiments } = notes;
    const circumstances = { arrivalMs: undefined, hasWaited: false, isKnown: false, slowestRecoveryMs: 0 };
    expect(patienceMs(experiments.normalOf(0), killed, experiments.judge(killed), circumstances)).toBe(expectedMs);
  });

  test.each([
    ['job', job('INSERT fees'), 65_000],
    ['request', enqueue, 65_000],
  ])('a %s that fails without a trace has time for a retry or a sweep', (_, point, expectedMs) => {
    const notes = new Notes(WRITES).learn(0, normal);
    const failed = notes.run(cut(point), { rows: [event] });
    const { experiments } = notes;
    const circumstances = { arrivalMs: undefined, hasWaited: false, isKnown: false, slowestRecoveryMs: 0 };
    expect(patienceMs(experiments.normalOf(0), failed, experiments.judge(failed), circumstances)).toBe(expectedMs);
  });

  test('a job that is still writing is not cut short, unless it never ends', () => {
    const notes = new Notes(WRITES).learn(0, normal);
    notes.run({ write: 0, sent: [0, 0] }, { rows: [event, fee, inserted('events', { id: 2 })] });
    const held = notes.run({ write: 0, sent: [0, 0], action: at('hold', call('INSERT events')) }, { rows: [] });
    const { experiments } = notes;
    const circumstances = { arrivalMs: undefined, hasWaited: true, isKnown: true, slowestRecoveryMs: 0 };
    const waitsMs = [0, 2_000, 60_000].map((lateMs) => [
      patienceMs(experiments.normalOf(0), { ...held, lateMs }, experiments.judge(held), circumstances),
      referenceMs(() => experiments.normalOf(0), { ...held, lateMs }),
    ]);
    expect(waitsMs).toEqual([3_600, 5_600, 6_000].map((ms) => [ms, ms]));
  });

  test('two in turn are watched longer while the second job has not run', () => {
    const notes = new Notes(WRITES).learn(0, normal);
    const waitMs = (calls: ExperimentCall[]) =>
      referenceMs(() => notes.experiments.normalOf(0), notes.run({ write: 0, sent: [0, 0] }, { rows: [], calls }));
    expect(waitMs(normal.calls) - waitMs([...normal.calls, ...normal.calls])).toBe(3_000);
  });

  test('after a fault, a right outcome is watched for as long as a second run of the job would take', () => {
    const notes = new Notes(WRITES).learn(0, normal);
    const { experiments } = notes;
    const circumstances = { arrivalMs: undefined, hasWaited: false, isKnown: true, slowestRecoveryMs: 0 };
    const waitsMs = [cut(enqueue), { write: 0, sent: [0] }]
      .map((plan) => ({ ...notes.run(plan, normal), lateMs: 500 }))
      .map((one) => patienceMs(experiments.normalOf(0), one, experiments.judge(one), circumstances));
    expect(waitsMs).toEqual([800, 0]);
  });

  test('a surplus and a loss do not confirm each other', () => {
    const notes = new Notes(WRITES).learn(0, normal);
    notes.run(cut(take), { rows: [event, fee, inserted('fees', { id: 2 })] });
    notes.run(cut(take), taken);
    notes.run({ write: 0, sent: [0] }, normal);
    notes.record({ type: 'write-tested', atMs: 0, write: 0, fault: 'cut' });
    expect(replay(notes.events).writes?.[0]?.cells).toMatchObject([{ state: 'unclear', weaknesses: [] }]);
  });

  test('a loss in the request and one in the job are two findings', () => {
    const notes = new Notes(WRITES).learn(0, normal);
    for (const _ of [1, 2]) notes.run(cut(enqueue), neverEnqueued);
    for (const _ of [1, 2]) notes.run(cut(take), taken);
    notes.run({ write: 0, sent: [0] }, normal);
    expect(findingsOf(replay(notes.events)).map(({ kind }) => kind)).toEqual(['lost-work', 'partial-write']);
  });

  test.each([
    ['before', normal.calls, []],
    ['after', [enqueue, call('INSERT events'), take, job('INSERT fees')], ['INSERT events']],
    [
      'after, and committed after',
      [
        call('BEGIN'),
        { ...enqueue, connection: 2 },
        call('INSERT events'),
        { ...enqueue, connection: 2 },
        call('COMMIT'),
        take,
        job('INSERT fees'),
      ],
      ['INSERT events', 'COMMIT'],
    ],
    [
      'after, with a job that stays in its table,',
      [call('INSERT jobs'), call('INSERT events'), job('INSERT fees'), job('UPDATE jobs')],
      ['INSERT events'],
    ],
  ])('a row that is stored %s the enqueue is delayed only if the job can overtake it', (_, calls, delayed) => {
    const { experiments } = new Notes(WRITES).learn(0, { ...normal, calls });
    expect(delaysOf(experiments.normalOf(0)).map(({ point }) => point.command)).toEqual(delayed);
  });

  test('a write that loses to two others at one call has one finding, although their damage differs', () => {
    const notes = new Notes(
      ['POST /grants', 'DELETE /roles', 'DELETE /groups'].map((request) => ({ request, appended: [] })),
    );
    const grant = inserted('grants', { id: 1 });
    notes.learn(0, { rows: [grant] });
    for (const [other, more] of [[1, []] as const, [2, [event]] as const]) {
      const removal = deleted(`t${other}`, { id: 1 });
      notes.run({ write: 0, sent: [0, other] }, { rows: [removal, ...more] });
      const race = { write: 0, sent: [0, other], action: at('hold', call('INSERT grants')) };
      for (const _ of [1, 2]) notes.run(race, { rows: [removal, grant] });
    }
    notes.run({ write: 0, sent: [0] }, { rows: [grant] });
    expect(findingsOf(replay(notes.events)).map(({ writes }) => writes?.requests.length)).toEqual([3]);
  });

  test('two deletions that both add a row are told to check what they have deleted', () => {
    const rows = [deleted('users', { id: 1 }), event];
    const notes = new Notes(WRITES).learn(0, { rows });
    notes.run({ write: 0, sent: [0, 0] }, { rows, statuses: [200, 404] });
    const both = { rows: [...rows, inserted('events', { id: 2 })] };
    for (const _ of [1, 2]) notes.run({ write: 0, sent: [0, 0], action: at('hold', call('DELETE users')) }, both);
    notes.run({ write: 0, sent: [0] }, { rows });
    expect(findingsOf(replay(notes.events)).map(({ fix }) => fix[0]?.text)).toEqual(['resilience.write.fix.update']);
  });

  test('a job that overtakes its commit is not hidden by a race in the same table', () => {
    const notes = new Notes(WRITES).learn(0, normal);
    const [second, secondFee] = [inserted('events', { id: 2 }), inserted('fees', { id: 2 })];
    notes.run({ write: 0, sent: [0, 0] }, { rows: [event, fee, second, secondFee] });
    for (const _ of [1, 2]) {
      notes.run({ write: 0, sent: [0, 0], action: at('hold', job('INSERT fees')) }, { rows: [event, fee, second] });
      notes.run({ write: 0, sent: [0], action: at('delay', call('COMMIT')) }, { rows: [event] });
    }
    notes.run({ write: 0, sent: [0] }, normal);
    const findings = findingsOf(replay(notes.events));
    expect(findings.map(({ fix }) => fix[0]?.text)).toEqual([
      'resilience.write.fix.duplicate',
      'resilience.write.fix.commit',
    ]);
    expect(new Set(findings.map(({ key }) => key)).size).toBe(2);
  });
});

describe('a job that mails two people, and records each mail', () => {
  const [mail, note] = [job('message', { to: 'mail', write: 'once', isOneWay: true }), job('INSERT sent')];
  const seen = (mails: number): Seen => ({
    rows: [1, 2].map((id) => inserted('sent', { id })),
    calls: [...Array.from({ length: mails }, () => mail), note, note],
  });
  const normal = { rows: seen(2).rows, calls: [mail, note, mail, note] };

  test.each([
    ['may repeat the mail whose record was cut', cut(note, 1), 3, null],
    ['must not repeat the earlier one too', cut(note, 1), 4, 'repeated-write'],
    ['must not repeat the first if the second was cut', cut(mail, 1), 3, 'repeated-write'],
    ['must not lose one', cut(mail, 1), 1, 'lost-work'],
  ])('%s', (_, plan, mails, kind) => {
    const notes = new Notes(WRITES).learn(0, normal);
    expect(notes.experiments.judge(notes.run(plan, seen(mails))).kind).toBe(kind);
  });

  test('repeats the first one needlessly if it records none before the second is cut', () => {
    const notes = new Notes(WRITES).learn(0, seen(2));
    expect(notes.experiments.judge(notes.run(cut(mail, 1), seen(3))).kind).toBe('repeated-write');
  });

  test('may lose one if mails are ignored', () => {
    const notes = new Notes(WRITES, { ignored: ['message'] }).learn(0, normal);
    expect(notes.experiments.judge(notes.run(cut(mail, 1), seen(1))).kind).toBe(null);
  });

  test('never loses the response to a mail', () => {
    const cuts = cutsOf(new Notes(WRITES).learn(0, normal).experiments.normalOf(0));
    expect(cuts.filter(({ point }) => point.to === 'mail').map(({ type }) => type)).toEqual([
      'cut-before',
      'cut-before',
    ]);
  });
});

test('a call that a request has retried is cut at each attempt', () => {
  const [insert, rows] = [call('INSERT orders'), [inserted('orders', { id: 1 })]];
  const notes = new Notes(WRITES).learn(0, { rows, calls: [insert] });
  const after = (seen: Seen) => repeatedCutOf(notes.experiments.normalOf(0), notes.run(cut(insert), seen))?.type;
  expect(after({ rows, calls: [{ ...insert, isUnserved: true }, insert] })).toBe('cut-always');
  expect(after({ rows: [], calls: [{ ...insert, isUnserved: true }], statuses: [500] })).toBe(undefined);
});

test.each([
  ['misses it twice', 'INSERT items', [false, false], 'unclear'],
  ['meets it at the second attempt', 'INSERT items', [false, true], 'fine'],
  ['misses only the write to a cache', 'SETEX', [false, false], 'fine'],
])('a check whose fault meets one call, and at another %s', (_, command, attempts, state) => {
  const calls = [call('INSERT orders'), call('INSERT items'), call('SETEX', { to: 'redis' })];
  const normal = { rows: [inserted('orders', { id: 1 }), inserted('items', { id: 1 })], calls };
  const notes = new Notes(WRITES).learn(0, normal);
  notes.run(cut(call('INSERT orders')), { rows: [], statuses: [500] });
  const missed = calls.find((one) => one.command === command) ?? expect.unreachable();
  for (const isInForce of attempts) notes.run(cut(missed), { ...normal, isInForce });
  notes.record({ type: 'write-tested', atMs: 0, write: 0, fault: 'cut' });
  expect(writeRowsOf(notes.experiments, 0)[0]?.cells).toMatchObject([{ fault: 'cut', state }]);
});

test('a slow poll that falls into both repeats is no usual call, unless the write feeds that queue', () => {
  const [order, receipt] = [call('INSERT orders'), call('INSERT receipts', { from: 'worker', isJob: true })];
  const poll = call('EVALSHA', { to: 'redis', from: 'worker', isJob: true });
  const isUsual = (calls: (typeof order)[], ...rows: Seen['rows']) =>
    new Notes(WRITES)
      .learn(0, { rows: [inserted('receipts', { id: 1 }), ...rows], calls: [order, ...calls, receipt, poll] })
      .experiments.normalOf(0)
      .calls.some(({ command }) => command === 'EVALSHA');
  expect(isUsual([])).toBe(false);
  expect(isUsual([call('EVAL', { to: 'redis' })])).toBe(true);
  expect(isUsual([call('LPUSH', { to: 'redis', from: 'relay', isJob: true, write: 'once' })])).toBe(true);
  expect(isUsual([], inserted('redis.jobs', { key: 'jobs:1' }))).toBe(true);
});

test('a request that keeps half of its rows after a cut, and after losing a race, is one finding', () => {
  const [team, user] = [(id: number) => inserted('teams', { id }), inserted('users', { id: 9 })];
  const normal = { rows: [team(1), user], calls: [call('INSERT teams'), call('INSERT users')] };
  const notes = new Notes(WRITES).learn(0, normal);
  notes.run({ write: 0, sent: [0, 0] }, { ...normal, statuses: [200, 409] });
  for (const _ of [1, 2]) {
    notes.run(cut(call('INSERT users')), { rows: [team(1)], statuses: [500] });
    const race = { write: 0, sent: [0, 0], action: at('hold', call('INSERT teams')) };
    notes.run(race, { rows: [team(1), team(2), user], statuses: [500, 200] });
  }
  notes.run({ write: 0, sent: [0] }, normal);
  expect(findingsOf(replay(notes.events)).map(({ kind, writes }) => [kind, writes?.faults])).toEqual([
    ['partial-write', ['cut', 'twice']],
  ]);
});

test.each([
  ['one counter are one finding', 'members', 1],
  ['two counters of a table are two findings', 'guests', 2],
])('two writes that race on %s', (_, other, count) => {
  const notes = new Notes(['POST /a', 'POST /b'].map((request) => ({ request, appended: [] })));
  for (const [write, column] of ['members', other].entries()) {
    const raised = (to: number) => ({ rows: [updated('teams', { id: 9, [column]: 0 }, { [column]: to })] });
    notes.learn(write, raised(1)).run({ write, sent: [write, write] }, raised(2));
    const race = { write, sent: [write, write], action: at('hold', call('UPDATE teams')) };
    for (const _ of [1, 2]) notes.run(race, raised(1));
    notes.run({ write, sent: [write] }, raised(1));
  }
  expect(findingsOf(replay(notes.events))).toHaveLength(count);
});

test.each([
  ['the same key', 'a', null],
  ['a new key', 'b', 'repeated-write'],
])('a charge that is retried under %s', (_, hash, kind) => {
  const charge = (key: string) => call('POST /charges', { to: 'pay', write: 'idempotent', hash: key });
  const notes = new Notes(WRITES).learn(0, { rows: [], calls: [charge('a')] });
  const retried = notes.run(cut(charge('a')), { rows: [], calls: [charge('a'), charge(hash)] });
  expect(notes.experiments.judge(retried).kind).toBe(kind);
});

test.each([
  ['a counter that an upsert has created', 1, 'repeated-write'],
  ['the attempts of a job', 2, null],
])('a new row that says 2 after a retry: %s', (_, rowsOfTwo, kind) => {
  const row = (n: number, id = 1) => inserted('rows', { id, n });
  const calls = [call('INSERT rows')];
  const notes = new Notes(WRITES).learn(0, { rows: [row(1)], calls });
  notes.run({ write: 0, sent: [0, 0] }, { rows: rowsOfTwo === 1 ? [row(2)] : [row(1), row(1, 2)] });
  expect(notes.experiments.judge(notes.run(cut(call('INSERT rows')), { rows: [row(2)], calls })).kind).toBe(kind);
});

test.each([
  ['has been run meanwhile', [call('INSERT jobs'), job('DELETE jobs')], null],
  ['was never stored', [{ ...call('INSERT jobs'), isUnserved: true as const }, job('DELETE jobs')], 'lost-work'],
  ['is gone, although the worker only replaces rows of its own', [job('DELETE jobs'), job('INSERT jobs')], 'lost-work'],
  ['is gone, although no worker deletes there', [call('INSERT jobs')], 'lost-work'],
])('a job row that normally still waits, and %s', (_, calls, kind) => {
  const page = inserted('pages', { id: 1 });
  const notes = new Notes(WRITES).learn(0, { rows: [page, inserted('jobs', { id: 2 })], calls: [call('INSERT jobs')] });
  expect(notes.experiments.judge(notes.run(cut(call('INSERT jobs')), { rows: [page], calls })).kind).toBe(kind);
});

test.each([
  [['BRPOP', 'INCRBY'], 'INSERT fees'],
  [['HDEL', 'BRPOP', 'INCRBY'], 'BRPOP'],
])('a job whose work is followed by %j ends with %s', (commands, last) => {
  const after = commands.map((command) => job(command, { to: 'redis', isBlocking: command === 'BRPOP' }));
  const calls = [call('LPUSH', { to: 'redis' }), job('INSERT fees'), ...after];
  const notes = new Notes(WRITES).learn(0, { rows: [inserted('fees', { id: 1 })], calls });
  expect(notes.experiments.normalOf(0).calls.at(-1)?.command).toBe(last);
});

test.each([
  ['its own statement', 'INSERT log', true],
  ['an earlier step of a job', 'UPDATE jobs', false],
])('two writes lose the row of a shared log after a cut at %s, and share one wait: %s', (_, command, isShared) => {
  const notes = new Notes(['/a', '/b', '/c'].map((request) => ({ request, appended: ['db: log'] })));
  const traces = [0, 1].map((write) => {
    const rows = [inserted(`t${write}`, { id: 1 })];
    notes.learn(write, {
      rows: [...rows, inserted('log', { id: 1 })],
      calls: [call(`INSERT t${write}`), job(command)],
    });
    const lost = notes.run({ ...cut(job(command)), write, sent: [write] }, { rows });
    return tracesOf(lost, notes.experiments.causesOf(lost));
  });
  expect(traces[0] === traces[1]).toBe(isShared);
});
