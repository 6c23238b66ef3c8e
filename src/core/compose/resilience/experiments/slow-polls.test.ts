import { expect, test } from 'vitest';
import { call, Notes } from './experiments.testing.ts';
import { slowlyPolled, useOf } from './slow-polls.ts';

const STORES = { stores: ['db', 'redis'], keyStores: ['redis'] };
const job = (command: string, to = 'db') => call(command, { from: 'worker', to, isJob: true });

test.each([
  ['every 5 s', job('SELECT outbox'), [1, 6], ['db: outbox']],
  ['every 3 s to Redis', job('EVAL', 'redis'), [2, 5, 8], ['redis']],
  ['every 2 s', job('SELECT outbox'), [1, 3, 5, 7, 9], []],
  ['that the last job of the smoke test makes', job('SELECT outbox'), [1, 2], []],
  ['without a table', job('SELECT'), [1, 6], []],
  ['to a health check', job('GET /health', 'api'), [1, 6], []],
])('whether a call %s is a slow poll', (_, poll, seconds, queues) => {
  const idle = seconds.map((second) => ({ call: poll, atMs: second * 1_000 }));
  expect([...slowlyPolled(STORES, idle, 10_600)]).toEqual(queues);
});

test.each([
  ['none', [call('INSERT notes'), job('DELETE outbox')]],
  ['fed', [call('INSERT outbox'), job('SELECT outbox'), job('INSERT events')]],
  ['taken', [call('INSERT outbox'), job('DELETE outbox')]],
])('the use of a slow queue is %s', (use, calls) => {
  const experiment = new Notes([]).run({ write: 0, sent: [0] }, { rows: [], calls });
  expect(useOf(STORES, new Set(['db: outbox']), experiment)).toBe(use);
});
