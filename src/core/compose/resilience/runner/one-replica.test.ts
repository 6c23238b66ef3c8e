/** A job that every replica of a worker runs. */
import { expect, test } from 'vitest';
import type { FaultName } from '../recording/events.ts';
import { findingsOf } from '../result/findings.ts';
import type { Step } from '../simulator/model.testing.ts';
import { add, insert, shop } from '../simulator/shops.testing.ts';
import { needlessRepairs, simulate } from '../simulator/simulate.testing.ts';
import { joinMessages } from '../texts/texts.ts';

function run(steps: Step[], { replicas = 2, seed = 1, faults = ['slow'] as FaultName[] } = {}) {
  const model = shop([insert('orders'), insert('todo')], { steps });
  Object.assign(model.services['worker'] ?? {}, { replicas });
  const { report, events } = simulate(model, { seed, faults });
  expect(needlessRepairs(events)).toEqual([]);
  return {
    found: findingsOf(report).map(({ kind, seen }) => `${kind}: ${joinMessages(seen)}`),
    hasStopped: events.some((event) => event.type === 'settled' && event.alone !== undefined),
  };
}
const mail = (more: Partial<Step> = {}): Step => insert('mails', {}, { to: 'books', ...more });
const REPEATED = expect.stringMatching(
  /^repeated-write: Without any fault.* in books: mails more often than with one replica of worker/,
);

test.each([1, 2, 3])('is a repeated write, and the writes that are stored once are no loss (seed %i)', (seed) => {
  expect(run([mail({ onEachReplica: { of: 'worker', but: 7 } })], { seed }).found).toEqual([REPEATED]);
});

test('is one also if no write is ever stored once', () => {
  expect(run([mail({ onEachReplica: { of: 'worker' } })], { replicas: 3 }).found).toEqual([REPEATED]);
});

test('is one also in a number', () => {
  const { found } = run([add('points', 5, { to: 'books', onEachReplica: { of: 'worker' } })]);
  expect(found).toEqual([expect.stringMatching(/^repeated-write: .*points.amount more often than with one replica/)]);
});

test('a job that adds two rows by itself is none', () => {
  expect(run([mail(), mail()])).toEqual({ found: [], hasStopped: true });
});

test('no replica is stopped if each write is stored once, or under twice alone', () => {
  expect(run([mail()])).toEqual({ found: [], hasStopped: false });
  expect(run([mail(), mail()], { faults: ['twice'] }).hasStopped).toBe(false);
});
