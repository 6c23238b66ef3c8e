import { expect, test } from 'vitest';
import { call, inserted, Notes } from '../../resilience/experiments/experiments.testing.ts';
import { callKey } from '../../resilience/experiments/model/calls.ts';
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import { englishText } from '../../resilience/texts/texts.ts';
import { blindSpotOf, type Evidence } from './blind-spots.ts';

const write = (command: string, more: Partial<ExperimentCall> = {}) => call(command, { write: 'once', ...more });
const [order, charge] = [write('INSERT orders'), write('POST /charges', { to: 'pay' })];
const tables = ['orders', 'users', 'stock'].map((table) => ({ store: 'db', table, references: {} }));

function spotOf(calls: ExperimentCall[], original: Partial<Evidence['original']> = {}, timers: ExperimentCall[] = []) {
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]);
  const normal = notes.learn(0, { rows: [inserted('orders', { id: 1 })], calls }).experiments.normalOf(0);
  const changed = tables.map(({ table }) => `db: ${table}`);
  const foreign = new Set(timers.map(callKey));
  const spot = blindSpotOf(normal, { original: { ownCalls: calls, changed, ...original }, tables, foreign });
  return spot && englishText(spot);
}

test('a write whose repeats make the calls of the smoke test has no blind spot', () => {
  expect(spotOf([order, charge])).toBeNull();
});

test('an insertion into a table that is not tracked is named', () => {
  expect(spotOf([order, write('INSERT entries')])).toMatch(/db: entries/);
});

test('a step of the smoke test that the repeats skip is named, unless a timer has made it', () => {
  expect(spotOf([order], { ownCalls: [order, charge] })).toMatch(/pay: POST \/charges/);
  expect(spotOf([order], { ownCalls: [order, charge] }, [charge])).toBeNull();
});

test('a skipped update counts if it has lowered a number, and not if it has only set a time', () => {
  const original = { ownCalls: [order, write('UPDATE stock'), write('UPDATE users')] };
  expect(spotOf([order], { ...original, transitions: ['stock.left lowered'] })).toMatch(/db: UPDATE stock(?!,)/);
  expect(spotOf([order], original)).toBeNull();
});
