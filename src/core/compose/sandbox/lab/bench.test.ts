import { expect, test } from 'vitest';
import { stallOf, type Bench } from './bench.ts';

test.each([
  ['a call that waits for a lock', { ms: 300, store: 'db' }, true, 'waiting'],
  ['a commit on a busy disk', { ms: 300, store: 'db' }, false, null],
  ['a young call, while another may be the one that waits', { ms: 100, store: 'db' }, true, null],
  ['the only call of a store in which a session waits', { ms: 30, store: 'db', isAlone: true }, true, 'waiting'],
  ['a young call to a store that cannot tell', { ms: 100, store: 'db', isAlone: true }, undefined, null],
  ['an older one', { ms: 300, store: 'db', isAlone: true }, undefined, 'waiting'],
  ['a statement that takes seconds without a lock', { ms: 2_000, store: 'db' }, false, 'slow-statement'],
  ['a silence without any call', { ms: 60 }, false, 'waiting'],
])('the stall of %s', async (_, stall, isLocked, expected) => {
  const [gates, stores] = [{ stallIn: () => stall }, { hasLockWait: async () => isLocked }];
  const clock = { now: Date.now, sleep: async () => undefined };
  expect(await stallOf({ gates, stores, clock, setting: {} } as unknown as Bench, 50)).toBe(expected);
});
