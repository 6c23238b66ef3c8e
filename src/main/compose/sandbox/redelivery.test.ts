import { expect, onTestFinished, test, vi } from 'vitest';
import { redeliver } from './redelivery.ts';

test.each([
  ['until the service is available', [null, 503, 200], 0, 200, true],
  ['once if it is refused', [409, 200], 0, 409, true],
  ['once if it fails in the store', [500, 200], 1, 500, true],
  ['for a limited time', [503, 503, 503, 200], 0, 503, false],
])('delivers a request %s', async (_, statuses, callsEach, status, isServed) => {
  let sent = 0;
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => sent * 15_000);
  onTestFinished(() => clock.mockRestore());
  const send = async () => ({ status: statuses[(sent += 1) - 1] ?? null, isAcknowledged: false });
  const result = await redeliver(send, () => sent * callsEach, new AbortController().signal);
  expect([result.response.status, result.isServed]).toEqual([status, isServed]);
});
