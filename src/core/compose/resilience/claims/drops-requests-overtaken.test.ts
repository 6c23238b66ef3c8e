/** A service that is busy computing has no call in flight that would show which requests it had accepted. */
import { expect, test } from 'vitest';
import { exited, request, RESET, visit } from '../facts/traffic.testing.ts';
import { dropsRequests } from './drops-requests.ts';
import { summaryOf } from './result.testing.ts';

test.each([
  ['before', 1_000, 'violated: weak.drops-requests.overtaken(1)'],
  ['after', 1_950, 'holds'],
])('a stop resets a request that began %s one that is served', (_, startMs, summary) => {
  const traffic = [
    request(startMs, 2_500 - startMs, { ...RESET, own: 0 }),
    visit(1_900, 500, {}, { own: 1 }),
    exited(3_000, { isRequested: true, exitCode: 1 }),
  ];
  const check = { fault: 'stop', signalMs: 2_000, faultMs: 3_000, afterMs: 1_500, traffic } as const;
  expect(summaryOf(dropsRequests, check)).toContain(summary);
});
