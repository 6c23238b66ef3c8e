import { expect, test } from 'vitest';
import type { Call } from '../recording/events.ts';
import {
  every,
  FAILED,
  GAVE_UP,
  poll,
  POLLS,
  pressure,
  query,
  RARE_POLLS,
  REFUSED,
  refusedVisit,
  request,
  RESET,
  usually,
  visit,
  VISITS,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { summaryOf, type Row } from './result.testing.ts';
import { retryStorm } from './retry-storm.ts';

/** Attempts that take 1 ms each, with a backoff between them. */
const attempts = (startMs: number, count: number, backoffMs = 9, fields: Partial<Call> = {}) =>
  every(backoffMs + 1, startMs, startMs + count * (backoffMs + 1), (atMs) => query(atMs, 1, { ...REFUSED, ...fields }));
const retrying = (startMs: number, count: number, backoffMs = 9, ofRequest: Partial<Call> = FAILED) => [
  request(startMs, count * (backoffMs + 1) + 10, ofRequest),
  attempts(startMs + 5, count, backoffMs, ofRequest.trace === undefined ? {} : { trace: ofRequest.trace }),
];
/** A page with `count` queries, `stepMs` apart. */
const page = (count: number, stepMs: number) => ({
  normal: usually((atMs) => [request(atMs, 100), every(1, 0, count, (index) => query(atMs + 5 + index * stepMs, 5))]),
});
const BOTH = [VISITS, usually((atMs) => poll(atMs + 500), 250)];
/** One request makes `count` attempts while another one waits. */
const overlapping = (count: number, backoffMs = 9) => [
  retrying(100, count, backoffMs, { ...FAILED, trace: 1 }),
  request(50, 4_000, { ...FAILED, trace: 2 }),
];

test.each<Row>([
  ['makes five attempts at once', { traffic: retrying(0, 5) }, 'holds: 5 witnesses'],
  [
    'makes six',
    { traffic: retrying(0, 6) },
    'violated: weak.retry-storm.request(6, 6); connection at [0, 5, 15, 25, 35, 45, 55]; topic retry-storm',
  ],
  ['makes five, like the next one', { traffic: [retrying(0, 5), retrying(1_000, 5)] }, 'holds: 10 witnesses'],
  [
    'makes forty in two seconds',
    { traffic: [retrying(1_000, 40, 49), request(0, 5), request(4_000, 5)] },
    'violated: weak.retry-storm.request(21, 40); connection at [1000, 1005, 1055, 1105, 1155, 1205, 1255]; topic retry-storm',
  ],
  [
    'backs off for 100 ms',
    { traffic: [refusedVisit(0), retrying(1_000, 8, 100), refusedVisit(4_000)] },
    'holds: 10 witnesses',
  ],
  [
    'backs off for 99 ms',
    { traffic: retrying(1_000, 8, 99) },
    'violated: weak.retry-storm.request(8, 8); connection at [1000, 1005, 1105, 1205, 1305, 1405, 1505]; topic retry-storm',
  ],
  ['backs off on a starved machine', { traffic: [retrying(0, 8, 100), pressure(0)] }, 'inconclusive: said.too-busy'],
  ['makes few attempts there', { traffic: [retrying(0, 3), retrying(1_000, 3), pressure(0)] }, 'holds: 6 witnesses'],
  [
    'tries each dead connection of its pool',
    { traffic: [request(0, 500, FAILED), attempts(5, 20, 9, RESET)] },
    'holds: 20 witnesses',
  ],
  [
    'falls back after five attempts at each of its three queries',
    { ...page(3, 10), traffic: retrying(0, 15, 9, {}) },
    'holds: 15 witnesses',
  ],
  [
    'falls back after more',
    { ...page(3, 10), traffic: retrying(0, 16, 9, {}) },
    'violated: weak.retry-storm.request(16, 16); connection at [0, 5, 15, 25, 35, 45, 55]; topic retry-storm',
  ],
  ['fails after two attempts for each', { ...page(3, 10), traffic: retrying(0, 6) }, 'holds: 6 witnesses'],
  [
    'fails after more',
    { ...page(3, 10), traffic: retrying(0, 7) },
    'violated: weak.retry-storm.request(7, 7); connection at [0, 5, 15, 25, 35, 45, 55]; topic retry-storm',
  ],
  [
    'responds with 404 after more',
    { ...page(3, 10), traffic: retrying(0, 7, 9, { status: 404 }) },
    'violated: weak.retry-storm.request(7, 7); connection at [0, 5, 15, 25, 35, 45, 55]; topic retry-storm',
  ],
  [
    'has not responded after more',
    { ...page(3, 10), traffic: [request(0, Infinity), attempts(5, 7)] },
    'violated: weak.retry-storm.request(7, 7); connection at [0, 5, 15, 25, 35, 45, 55]; topic retry-storm',
  ],
  [
    'fails after five attempts at each of three parallel queries',
    { ...page(3, 0), traffic: retrying(0, 15) },
    'holds: 15 witnesses',
  ],
  ['may share its ten attempts with another request', { traffic: overlapping(10) }, 'holds: 10 witnesses'],
  [
    'makes more than both may',
    { traffic: overlapping(11) },
    'violated: weak.retry-storm.request(11, 11); connection at [100, 105, 115, 125, 135, 145, 155]; topic retry-storm',
  ],
  ['may share them, and the backoff of both is long enough', { traffic: overlapping(11, 46) }, 'holds: 11 witnesses'],
  [
    'may share them, but that backoff is too short',
    { traffic: overlapping(11, 44) },
    'violated: weak.retry-storm.request(11, 11); connection at [100, 105, 150, 195, 240, 285, 330]; topic retry-storm',
  ],
  [
    'makes far more than its share among three',
    { traffic: [overlapping(26), request(60, 4_000, { trace: 3 })], ...page(4, 10) },
    'holds: 26 witnesses',
  ],
  [
    'may share its attempts with a job',
    { normal: BOTH, traffic: retrying(0, 10, 9, { ...FAILED, trace: 1 }) },
    'holds: 10 witnesses',
  ],
  [
    'makes more than it and the job may',
    { normal: BOTH, traffic: retrying(0, 11, 9, { ...FAILED, trace: 1 }) },
    'violated: weak.retry-storm.request(11, 11); connection at [0, 5, 15, 25, 35, 45, 55]; topic retry-storm',
  ],
  [
    'storms after hundreds of single attempts',
    {
      traffic: [every(20, 0, 9_000, refusedVisit), retrying(10_000, 420, 1), every(20, 11_000, 20_000, refusedVisit)],
      faultMs: 21_000,
    },
    'violated: weak.retry-storm.request(400, 400); connection at [10000, 10005, 10007, 10009, 10011, 10013, 10015]; topic retry-storm',
  ],
  [
    'waits in its only call',
    { traffic: [visit(0, Infinity), query(100)] },
    'not-applicable: the calls wait, so none could be retried',
  ],
  [
    'makes six, while another waits in its call',
    { traffic: [retrying(0, 6), visit(900, Infinity)] },
    'violated: weak.retry-storm.request(6, 6); connection at [0, 5, 15, 25, 35, 45, 55]; topic retry-storm',
  ],
  ['may share them on a starved machine', { traffic: [overlapping(10), pressure(0)] }, 'inconclusive: said.too-busy'],
  [
    'makes more than its own share and five for each of two pages that fall back',
    { ...page(4, 10), traffic: [overlapping(36), request(60, 4_000, { trace: 3 })] },
    'violated: weak.retry-storm.request(36, 36); connection at [100, 105, 115, 125, 135, 145, 155]; topic retry-storm',
  ],
])('a request that %s', (_, check, summary) => {
  expect(summaryOf(retryStorm, check)).toBe(summary);
});

const worker = (traffic: Traffic, more: Check = {}): Check => ({ normal: POLLS, traffic, faultMs: 3_000, ...more });
const BUSY = { normal: usually((atMs) => poll(atMs, 1), 200), faultMs: 30_000 };
const QUEUES = { normal: usually((atMs) => every(1, atMs, atMs + 10, (startMs) => poll(startMs, 0.5))) };

test.each<Row>([
  [
    'makes seven attempts at once',
    worker(attempts(0, 7)),
    'violated: weak.retry-storm(7, 7); connection at [0, 10, 20, 30, 40, 50]; topic retry-storm',
  ],
  [
    'backs off 2 ms longer each time',
    worker(Array.from({ length: 50 }, (_, index) => attempts(index * (index + 2), 1))),
    'holds: 50 witnesses',
  ],
  [
    'storms once, and then polls again',
    worker([attempts(0, 7), attempts(400, 14, 300)], { faultMs: 5_000 }),
    'violated: weak.retry-storm(7, 7); connection at [0, 10, 20, 30, 40, 50]; topic retry-storm',
  ],
  ['makes six', worker(attempts(0, 6)), 'holds: 6 witnesses'],
  ['makes seven, and no more than its normal rate', worker(attempts(0, 7), { faultMs: 6_000 }), 'holds: 7 witnesses'],
  ['makes two runs of four', worker([attempts(0, 4), attempts(281, 4)]), 'holds: 8 witnesses'],
  [
    'pauses for less between them',
    worker([attempts(0, 4), attempts(280, 4)]),
    'violated: weak.retry-storm(8, 8); connection at [0, 10, 20, 30, 280, 290]; topic retry-storm',
  ],
  ['backs off for 50 ms', worker(attempts(0, 9, 50)), 'holds: 9 witnesses'],
  [
    'backs off for 49 ms',
    worker(attempts(0, 9, 49)),
    'violated: weak.retry-storm(9, 9); connection at [0, 50, 100, 150, 200, 250]; topic retry-storm',
  ],
  [
    'backs off for 50 ms on a starved machine',
    worker([attempts(0, 9, 50), pressure(0)]),
    'inconclusive: said.too-busy',
  ],
  [
    'backs off for 60 ms, and once for less',
    worker([attempts(0, 9, 60), attempts(500, 1)]),
    'violated: weak.retry-storm(10, 10); connection at [0, 61, 122, 183, 244, 305]; topic retry-storm',
  ],
  ['backs off for 100 ms, and once for less', worker([attempts(0, 9, 100), attempts(820, 1)]), 'holds: 10 witnesses'],
  [
    'waits for a timeout in each attempt',
    worker(every(251, 0, 2_500, (atMs) => poll(atMs, 250, GAVE_UP))),
    'holds: 10 witnesses',
  ],
  [
    'is one of a growing backlog, each of which backs off for a second',
    worker(
      every(200, 0, 30_000, (atMs) => every(1_013, atMs, 30_000, (startMs) => attempts(startMs, 1))),
      BUSY,
    ),
    expect.stringMatching(/^holds/),
  ],
  ['retries at once throughout a long outage', worker(attempts(0, 3_000), BUSY), expect.stringMatching(/^violated/)],
  [
    'begins to retry at once late in a long outage',
    worker([attempts(0, 10, 999), attempts(10_000, 1_000, 1)], BUSY),
    expect.stringMatching(/^violated/),
  ],
  ['polls ten queues, with five attempts each', worker(attempts(0, 50, 1), QUEUES), 'holds: 50 witnesses'],
  [
    'makes more attempts for them',
    worker(attempts(0, 51, 1), QUEUES),
    'violated: weak.retry-storm(51, 51); connection at [0, 2, 4, 6, 8, 10]; topic retry-storm',
  ],
  ['does so no faster than it polls', worker(attempts(0, 60, 1), { ...QUEUES, faultMs: 4_500 }), 'holds: 60 witnesses'],
  [
    'polls so often that 60 ms is no retry',
    worker([attempts(0, 51, 60), pressure(0)], { normal: usually((atMs) => poll(atMs, 1), 100), faultMs: 3_200 }),
    'holds: 51 witnesses',
  ],
  [
    'storms while no request is in flight',
    { traffic: [request(0, 5), attempts(100, 7)] },
    'violated: weak.retry-storm(7, 7); connection at [100, 110, 120, 130, 140, 150]; topic retry-storm',
  ],
  [
    'storms while a request is',
    { normal: [VISITS, POLLS], traffic: [request(0, 900), attempts(100, 12, 9, { command: 'SELECT jobs' })] },
    'violated: weak.retry-storm(12, 12); connection at [100, 110, 120, 130, 140, 150]; topic retry-storm',
  ],
  [
    'waits for a timeout in each attempt of a long hang',
    worker(
      every(251, 0, 7_500, (atMs) => poll(atMs, 250, GAVE_UP)),
      { faultMs: 8_000, normal: RARE_POLLS },
    ),
    'holds: 30 witnesses',
  ],
])('a job that %s', (_, check, summary) => {
  expect(summaryOf(retryStorm, check)).toEqual(summary);
});
