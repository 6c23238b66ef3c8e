import { expect, test } from 'vitest';
import { hasStalled, type Bench } from './bench.ts';

test.each([
  ['a call that waits for a lock', 300, 'db', true, true],
  ['a commit on a busy disk', 300, 'db', false, false],
  ['a call that has only just begun', 100, 'db', true, false],
  ['a call that waits for something unknown', 2_000, 'db', false, true],
  ['a silence without any call', 60, undefined, false, true],
])('whether %s has stalled', async (_, ms, store, isLocked, expected) => {
  const [gates, stores] = [{ stallIn: () => ({ ms, store }) }, { mayWaitForLock: async () => isLocked }];
  expect(await hasStalled({ gates, stores, setting: {} } as unknown as Bench, 50)).toBe(expected);
});
