import { describe, expect, test } from 'vitest';
import { at, call, inserted, Notes } from '../experiments.testing.ts';
import { areComplete, backoffMs, jobsMs, patienceMs } from './patience.ts';
import { killsOf } from '../cases/kill-points.ts';

const [order, item] = [call('INSERT orders'), call('INSERT items')];
const rows = [inserted('orders', { id: 1 })];
const newNotes = () => new Notes([{ request: 'POST /orders', appended: [] }]);

test('writes are complete once each has made all of its usual write calls', () => {
  const normal = newNotes()
    .learn(0, { rows, calls: [order, call('SELECT stock'), item] })
    .experiments.normalOf(0);
  expect(areComplete([normal], [order, item])).toBe(true);
  expect(areComplete([normal], [order])).toBe(false);
  expect(areComplete([normal, normal], [order, item, order])).toBe(false);
  expect(areComplete([normal, normal], [order, order, item, item])).toBe(true);
});

test('a write with a job is never complete', () => {
  const calls = [order, { ...item, isJob: true as const }];
  expect(areComplete([newNotes().learn(0, { rows, calls }).experiments.normalOf(0)], calls)).toBe(false);
});

test('nor is one that has not been learned, or that has once written after its response', () => {
  const notes = newNotes();
  expect(areComplete([notes.experiments.normalOf(0)], [order])).toBe(false);
  const plain = notes.learn(0, { rows, calls: [order] }).run({ write: 0, sent: [0] }, { rows, calls: [order] });
  notes.record({ ...plain, lateMs: 3 });
  expect(areComplete([notes.experiments.normalOf(0)], [order])).toBe(false);
});

test('a queued job is awaited, although its table is not compared', () => {
  const [calls, take] = [[order, item, call('INSERT jobs')], call('DELETE jobs', { from: 'worker', isJob: true })];
  const [whole, job] = [[...rows, inserted('items', { id: 1 })], inserted('jobs', { id: 1 })];
  const notes = newNotes().learn(0, { rows: whole, calls: [...calls, take] }, { rows: [...whole, job], calls });
  const waits = [[...rows, job], rows].flatMap((left) => {
    const cut = notes.run({ write: 0, sent: [0], action: at('cut-before', item) }, { rows: left, calls });
    const circumstances = { arrivalMs: undefined, isKnown: false, slowestRecoveryMs: 14_000 };
    return [false, true].map((hasWaited) =>
      patienceMs(notes.experiments.normalOf(0), cut, notes.experiments.judge(cut), { ...circumstances, hasWaited }),
    );
  });
  expect(waits).toEqual([100_000, 21_000, 3_000, 3_000]);
});

test('a worker is killed before it acknowledges its job, which is then awaited although the worker polls again', () => {
  const job = (command: string, to = 'redis') => call(command, { from: 'worker', to, isJob: true });
  const [work, acknowledgement, poll] = [job('INSERT mails', 'db'), job('EVALSHA'), job('BZPOPMIN')];
  const [rows, enqueue] = [[inserted('mails', { id: 1 })], call('LPUSH', { to: 'redis' })];
  const notes = new Notes([{ request: 'POST /', appended: [] }]).learn(0, {
    rows,
    calls: [enqueue, work, acknowledgement, poll],
  });
  const normal = notes.experiments.normalOf(0);
  expect(killsOf(normal, () => true).map(({ point }) => point.command)).toEqual(['INSERT mails', 'EVALSHA']);
  const calls = [enqueue, work, { ...acknowledgement, isUnserved: true as const }, poll];
  const killed = notes.run({ write: 0, sent: [0], action: at('kill', acknowledgement) }, { rows, calls });
  const circumstances = { arrivalMs: 77_000, hasWaited: false, isKnown: false, slowestRecoveryMs: 0 };
  expect(patienceMs(normal, killed, notes.experiments.judge(killed), circumstances)).toBe(77_000);
});

test('a failed job is awaited for longer if its retry is scheduled, although its outcome looks right', () => {
  const job = (command: string, to: string) => call(command, { from: 'worker', to, isJob: true });
  const [mail, stamp] = [job('POST /mails', 'mailer'), job('UPDATE orders', 'db')];
  const calls = [order, call('LPUSH', { to: 'redis' }), mail, stamp];
  const notes = new Notes([{ request: 'POST /', appended: [] }], { background: [job('BRPOP', 'redis')] });
  notes.learn(0, { rows, calls });
  const waits = [[], [inserted('redis.retry', { key: 'retry', value: 1_800_000_015 })]].map((entries) => {
    const seen = { rows: [...rows, ...entries], calls: calls.with(-1, { ...stamp, isUnserved: true }) };
    const cut = notes.run({ write: 0, sent: [0], action: at('cut-before', stamp) }, seen);
    const circumstances = { arrivalMs: undefined, hasWaited: false, isKnown: false, slowestRecoveryMs: 0 };
    return patienceMs(notes.experiments.normalOf(0), cut, notes.experiments.judge(cut), circumstances);
  });
  expect(waits).toEqual([10_000, 100_000]);
});

test('a lost response is watched for as long as the retry of a lost call took', () => {
  const store = { ...order, isJob: true as const };
  const notes = newNotes().learn(0, { rows, calls: [store] });
  const cut = (type: 'cut-before' | 'cut-after', calls: (typeof store)[]) =>
    notes.run({ write: 0, sent: [0], action: at(type, store) }, { rows, calls });
  const recovered = { ...cut('cut-before', [store, store]), lateMs: 30_000 };
  const waits = [[store], [store, store]].map((calls) =>
    backoffMs(notes.experiments.normalOf(0), cut('cut-after', calls), recovered),
  );
  expect(waits).toEqual([45_000, 0]);
});

test.each([
  ['WORK ACK WAIT TAKE WAIT SELECT TAKE', 'WORK ACK WAIT'],
  ['WORK WAIT ACK WAIT WAIT', 'WORK WAIT ACK WAIT'],
  ['WORK WAIT WAIT', 'WORK WAIT'],
  ['WORK ACK WAIT TAKE WORK ACK', 'WORK ACK WAIT TAKE WORK ACK'],
  ['TAKE WAIT WORK ACK TAKE WAIT', 'TAKE WAIT WORK ACK'],
])('of a worker’s calls %s, its job has %s', (seen, own) => {
  const jobs = seen.split(' ').map((command) =>
    call(command, {
      from: 'worker',
      to: /WORK|SELECT/.test(command) ? 'db' : 'redis',
      isJob: true,
      ...(command === 'WAIT' && { isBlocking: true }),
    }),
  );
  const { calls } = newNotes()
    .learn(0, { rows, calls: [call('LPUSH', { to: 'redis' }), ...jobs] })
    .experiments.normalOf(0);
  expect(calls.map(({ command }) => command).join(' ')).toBe(`LPUSH ${own}`);
});

test.each([
  ['nothing', [], 3_000],
  ['a row in a table of its own', [inserted('retries', { id: 1 })], 100_000],
  ['a second row in a table that it always uses', [inserted('orders', { id: 2 })], 100_000],
])('a success that has stored %s in place of a step', (_, more, waitMs) => {
  const notes = newNotes().learn(0, { rows: [...rows, inserted('items', { id: 1 })], calls: [order, item] });
  const cut = notes.run({ write: 0, sent: [0], action: at('cut-before', item) }, { rows: [...rows, ...more] });
  const circumstances = { arrivalMs: undefined, hasWaited: false, isKnown: false, slowestRecoveryMs: 0 };
  expect(patienceMs(notes.experiments.normalOf(0), cut, notes.experiments.judge(cut), circumstances)).toBe(waitMs);
});

test('a lost response is watched until the sweep has taken its row', () => {
  const notes = newNotes().learn(0, { rows, calls: [order] });
  const plan = { write: 0, sent: [0], action: at('cut-after', order) };
  const swept = notes.run(plan, { rows, calls: [order, call('DELETE retries', { isJob: true })] });
  const waits = ['retries', 'errors'].map((table) => {
    const cut = notes.run(plan, { rows: [...rows, inserted(table, { id: 1 })], calls: [order] });
    return backoffMs(notes.experiments.normalOf(0), cut, swept);
  });
  expect(waits).toEqual([100_000, 0]);
});

describe('a worker that relays an outbox to its own queue', () => {
  const job = (command: string, to = 'db') => call(command, { from: 'worker', to, isJob: true });
  const [push, clear] = [{ ...job('LPUSH', 'redis'), write: 'once' as const }, job('DELETE outbox')];
  const calls = [order, call('INSERT outbox'), push, clear, job('UPDATE orders'), job('LREM', 'redis')];
  const notes = newNotes().learn(0, { rows, calls });
  const normal = notes.experiments.normalOf(0);

  test('is also killed before the work of the job', () => {
    const kills = killsOf(normal, (service) => service === 'worker');
    expect(kills.map(({ point }) => point.command)).toEqual(['DELETE outbox', 'UPDATE orders', 'LREM']);
  });

  test('is awaited while the row stays in the outbox', () => {
    const cut = calls.map((one) => (one === clear ? { ...one, isUnserved: true as const } : one));
    const waits = [[...rows, inserted('outbox', { id: 1 })], rows].map((left) => {
      const seen = notes.run({ write: 0, sent: [0], action: at('cut-before', clear) }, { rows: left, calls: cut });
      const circumstances = { arrivalMs: undefined, hasWaited: false, isKnown: false, slowestRecoveryMs: 0 };
      return patienceMs(normal, seen, notes.experiments.judge(seen), circumstances);
    });
    expect(waits).toEqual([10_000, 300]);
  });
});

test.each([
  ['without the label’s code', null, 100_000],
  ['with another code', 'B 2', 3_000],
])('a success that has bought no label, and has stored its row %s', (_, code, waitMs) => {
  const buy = call('POST /labels', { to: 'carrier', write: 'once' });
  const shipment = (value: string | null) => [inserted('orders', { id: 1, code: value })];
  const notes = newNotes().learn(0, { rows: shipment('A 1'), calls: [order, buy] });
  const plan = { write: 0, sent: [0], action: at('cut-before', buy) };
  const cut = notes.run(plan, { rows: shipment(code), calls: [order, { ...buy, isUnserved: true }] });
  const circumstances = { arrivalMs: undefined, hasWaited: false, isKnown: false, slowestRecoveryMs: 0 };
  expect(patienceMs(notes.experiments.normalOf(0), cut, notes.experiments.judge(cut), circumstances)).toBe(waitMs);
});

test('a job is awaited although the reads are right, so that it does not fall into the next experiment', () => {
  const calls = [order, call('DELETE /orders', { to: 'cache', isJob: true })];
  const notes = newNotes().learn(0, { rows, calls });
  const plan = { write: 0, sent: [0], action: at('read-around', order) };
  notes.run(plan, { rows, calls, shown: [] });
  const held = notes.run({ ...plan, action: at('read-during', order) }, { rows, calls: [order], shown: [] });
  const [normal, circumstances] = [
    notes.experiments.normalOf(0),
    { arrivalMs: undefined, isKnown: false, hasWaited: false, slowestRecoveryMs: 0 },
  ];
  expect(jobsMs(normal)).toBeGreaterThan(0);
  expect(patienceMs(normal, held, notes.experiments.judge(held), circumstances)).toBe(jobsMs(normal));
});
