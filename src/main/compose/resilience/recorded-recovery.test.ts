/**
 * Recorded runs of two rebuilt public bugs. In `lock-*`, a worker empties a queue under a lock in Redis, which expires
 * only in `lock-expires` (friendica#5713). In `client-leaves-early`, a service with a timeout of 2 s has a caller that
 * retries after 1.5 s.
 */
import { expect, test } from 'vitest';
import { checksOf } from '#core/compose/resilience/result/report.ts';
import { reportOf } from './recordings.testing.ts';

test.each([
  // This check ended at the restart, so only the later repair shows that the worker is stuck.
  ['lock-kill-repaired', 'weak', ['lost-work', 'no-recovery']],
  ['lock-cut', 'weak', ['lost-work', 'no-recovery']],
  ['lock-expires', 'fine', []],
  ['client-leaves-early', 'broken', []],
])('%s is %s, with the weak spots %j', (name, state, kinds) => {
  const cells = checksOf(reportOf(`recovery/${name}`)).map(({ cell }) => cell);
  expect(cells).toMatchObject([{ state, weaknesses: kinds.map((kind) => ({ kind })) }]);
});
