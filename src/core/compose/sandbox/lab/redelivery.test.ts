import { expect, test } from 'vitest';
import { redeliver } from './redelivery.ts';

const DUPLICATE = 422;

test.each([
  ['until the service is available', [null, 503, 200], 'nothing', 200, true],
  ['again after a client error without any call', [401, 200], 'nothing', 200, true],
  ['again after a session lookup', [503, 400, 200], 'another store', 200, true],
  ['again after one failure where the fault was', [401, 200], 'the fault', 200, true],
  ['until it keeps failing where the fault was', [500, 500, 200], 'the fault', 500, true],
  ['once if it is refused as a duplicate', [DUPLICATE, 200], 'another store', DUPLICATE, true],
  ['until a lock has outlasted the wait', [409, 409, 409, 200], 'another store', 409, true],
  ['until the timeout if the service stays unavailable', [503, 503, 503, 200], 'another store', 503, false],
  ['until the timeout if it is refused without a call', [401, 401, 401, 200], 'nothing', 401, false],
])('delivers a request %s', async (_, statuses, reached, status, isServed) => {
  let sent = 0;
  const result = await redeliver(
    {
      async send() {
        const next = statuses[(sent += 1) - 1] ?? null;
        return { status: next, isAcknowledged: next === 200 };
      },
      reach: () => ({ hasReachedFault: reached === 'the fault', hasReachedStore: reached !== 'nothing' }),
      isDeliberate: (response) => response.status === DUPLICATE,
    },
    { now: () => sent * 15_000, sleep: async () => undefined },
  );
  expect([result.response.status, result.isServed]).toEqual([status, isServed]);
});
