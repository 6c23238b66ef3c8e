import { expect, test } from 'vitest';
import { RecordingBudget } from './record-run.ts';
import type { RecordedItem } from './recording.ts';

const item: RecordedItem = { atMs: 1, usage: [{ node: 'é', atMs: 1, cpuShare: 0, memoryBytes: 0 }] };
const bytes = Buffer.byteLength(JSON.stringify(item)) + 1;

test('items are accepted until the budget is full', () => {
  const room = new RecordingBudget(3 * bytes);
  expect([1, 2, 3, 4].map(() => room.take(item))).toEqual([true, true, true, false]);
});

test('the maximum duration is estimated from the data rate', () => {
  const room = new RecordingBudget(10 * bytes);
  expect(room.estimateDurationMs(1_000)).toBeNull();
  room.take(item);
  expect(room.estimateDurationMs(60_000)).toBeCloseTo(600_000);
});
