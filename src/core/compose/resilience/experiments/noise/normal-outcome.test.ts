import { describe, expect, test } from 'vitest';
import { at, call, deleted, inserted, Notes, type Seen } from '../experiments.testing.ts';

const WRITES = [{ request: 'POST /a', appended: [] }];
const PLAIN = { write: 0, sent: [0] };

describe('an order that a job normally marks as paid stays pending after a cut', () => {
  const [store, settle] = [call('INSERT orders'), call('UPDATE orders', { from: 'worker', isJob: true })];
  const order = (state: string) => [inserted('orders', { id: 1, state })];
  const calls = [store, settle];

  test.each<[string, Seen, string | null]>([
    ['lacks the job, because the worker has not reconnected', { rows: order('pending'), calls: [store] }, 'lost-work'],
    ['has failed', { rows: order('failed'), calls, statuses: [503] }, 'lost-work'],
    ['is complete, and so shows that the word varies', { rows: order('queued'), calls }, null],
  ])('and a later plain repeat %s', (_, control, kind) => {
    const notes = new Notes(WRITES).learn(0, { rows: order('paid'), calls });
    const cut = notes.run(
      { ...PLAIN, action: at('cut-before', settle) },
      { rows: order('pending'), calls: [store, { ...settle, isUnserved: true }] },
    );
    notes.run(PLAIN, control);
    expect(notes.experiments.judge(cut).kind).toBe(kind);
  });
});

describe('a checkout that deletes a key in the Redis of a queue', () => {
  const [clear, store] = [call('DEL', { to: 'redis' }), call('INSERT orders')];
  const [cart, order] = [deleted('redis.cart:*', { key: 'cart:1' }), inserted('orders', { id: 1 })];
  const waiting = deleted('redis.jobs', { key: 'jobs' });
  const background = [call('BRPOP', { from: 'worker', to: 'redis' })];

  test.each<[string, Seen, string | null]>([
    ['must not lose its cart without an order', { rows: [cart], statuses: [500] }, 'partial-write'],
    ['must not keep it beside the order', { rows: [order] }, 'lost-work'],
    ['may fail cleanly while a worker takes an earlier job', { rows: [waiting], statuses: [500] }, null],
    ['may succeed meanwhile', { rows: [cart, order, waiting] }, null],
  ])('%s', (_, seen, kind) => {
    const notes = new Notes(WRITES, { background }).learn(0, { rows: [cart, order], calls: [clear, store] });
    expect(notes.experiments.judge(notes.run({ ...PLAIN, action: at('cut-before', store) }, seen)).kind).toBe(kind);
  });

  test('does not own what a worker has taken in both repeats', () => {
    const job = call('INSERT mails', { from: 'worker', isJob: true });
    const notes = new Notes(WRITES, { background }).learn(0, { rows: [order, waiting], calls: [clear, store, job] });
    expect(notes.experiments.normalOf(0).effect.map(({ table }) => table)).toEqual(['orders']);
  });
});
