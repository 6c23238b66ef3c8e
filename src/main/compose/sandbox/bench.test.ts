import { expect, test } from 'vitest';
import { hasStalled, type Bench } from './bench.ts';

test.each([
  ['a call that waits for a lock', { ms: 300, store: 'db' }, true, true],
  ['a commit on a busy disk', { ms: 300, store: 'db' }, false, false],
  ['a young call, while another may be the one that waits', { ms: 100, store: 'db' }, true, false],
  ['the only call of a store in which a session waits', { ms: 30, store: 'db', isAlone: true }, true, true],
  ['a young call to a store that cannot tell', { ms: 100, store: 'db', isAlone: true }, undefined, false],
  ['an older one', { ms: 300, store: 'db', isAlone: true }, undefined, true],
  ['a call that waits for something unknown', { ms: 2_000, store: 'db' }, false, true],
  ['a silence without any call', { ms: 60 }, false, true],
])('whether %s has stalled', async (_, stall, isLocked, expected) => {
  const [gates, stores] = [{ stallIn: () => stall }, { hasLockWait: async () => isLocked }];
  expect(await hasStalled({ gates, stores, setting: {} } as unknown as Bench, 50)).toBe(expected);
});
