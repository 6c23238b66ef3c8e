import { expect, test } from 'vitest';
import { worksAgain } from './recovery.ts';

/** Each repeat takes a second, and the first `failures` get `status`. */
function recover(status: number, failures: number, hasRestarted: boolean): Promise<boolean> {
  let sent = 0;
  const clock = { now: () => sent * 1_000, sleep: async () => undefined };
  const repeat = async () => ((sent += 1) > failures ? { status: 200, isNormal: true } : { status, isNormal: false });
  return worksAgain(clock, repeat, hasRestarted);
}

test.each([
  ['a service that has not loaded its routes', 404, 15, true, true],
  ['a slow start', 503, 60, true, true],
  ['a service that is stuck', 503, 60, false, false],
])('waits for %s', async (_, status, failures, hasRestarted, works) => {
  expect(await recover(status, failures, hasRestarted)).toBe(works);
});

test.each([
  [15, false],
  [60, true],
])('gives up on a token that has expired', async (failures, hasRestarted) => {
  await expect(recover(401, failures, hasRestarted)).rejects.toThrow('status 401');
});
