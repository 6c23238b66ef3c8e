import { expect, test } from 'vitest';
import { FAILED, GAVE_UP, visit, type Traffic } from '../facts/traffic.testing.ts';
import { noTimeout } from './no-timeout.ts';
import { summaryOf, type Row } from './result.testing.ts';

const hung = (traffic: Traffic) => ({ fault: 'hung', traffic, faultMs: 34_000 }) as const;
const timedOut = (atMs: number, afterMs: number) => visit(atMs, afterMs, GAVE_UP, FAILED);
/** The listing at `atMs` lacks one of the workers of a second before. */
const workerGone = (atMs: number, fields = {}) =>
  ({ type: 'workers', service: 'api', sinceMs: atMs - 1_000, atMs, ended: 1, ...fields }) as const;

test.each<Row>([
  [
    'is the kill of a worker that still sends an error page',
    hung([timedOut(0, 30_000), workerGone(30_500)]),
    'violated: weak.no-timeout.worker(SELECT items, 30 s); connection at [5]; said.waits(30 s); topic timeout',
  ],
  [
    'expires while workers end at other times, or in other services',
    hung([timedOut(0, 30_000), workerGone(29_000), workerGone(30_500, { service: 'db' }), workerGone(34_000)]),
    'holds: 1 witnesses; said.gives-up(30 s)',
  ],
  [
    'ends most calls, and one with its worker by chance',
    hung([timedOut(0, 30_000), timedOut(3_000, 30_000), workerGone(30_500)]),
    'holds: 1 witnesses; said.gives-up(30 s)',
  ],
  [
    'is a worker limit that was lowered',
    hung([timedOut(0, 10_000), workerGone(10_500)]),
    'holds: 1 witnesses; said.gives-up(10 s)',
  ],
])('a timeout that %s', (_, check, summary) => {
  expect(summaryOf(noTimeout, check)).toBe(summary);
});
