/**
 * Recorded runs of two rebuilt public bugs. In `lock-*`, a worker empties a queue under a lock in Redis, which expires
 * only in `lock-expires` (friendica#5713). In `client-leaves-early`, a service with a timeout of 2 s has a caller that
 * retries after 1.5 s.
 */
import { expect, test } from 'vitest';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import { checksOf } from '#core/compose/resilience/result/report.ts';
import { eventsOf } from './recordings.testing.ts';

test.each([
  // This check ended at the restart, so only the later repair shows that the worker is stuck.
  ['lock-kill-repaired', 'weak', ['no-recovery']],
  ['lock-cut', 'weak', ['no-recovery']],
  ['lock-expires', 'fine', []],
  ['client-leaves-early', 'broken', []],
])('%s is %s, with the weak spots %j', (name, state, kinds) => {
  // Two were recorded with a kill, which restarts a service as a stop does.
  const events = eventsOf(`recovery/${name}`).map((one) =>
    one.type === 'trial' && one.fault === 'kill' ? { ...one, fault: 'stop' as const } : one,
  );
  const cells = checksOf(replay(events)).map(({ cell }) => cell);
  expect(cells).toMatchObject([{ state, weaknesses: kinds.map((kind) => ({ kind })) }]);
});
