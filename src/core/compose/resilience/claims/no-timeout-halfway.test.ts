/** Responses that stop or break off after their first bytes. */
import { expect, test } from 'vitest';
import {
  FAILED,
  GAVE_UP,
  poll,
  POLLS,
  query,
  request,
  RESET,
  visit,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { noTimeout } from './no-timeout.ts';
import { summaryOf, type Row } from './result.testing.ts';

const HALF = { isStalled: true, protocol: 'http' } as const;
const hung = (traffic: Traffic, more: Check = {}): Check => ({ fault: 'hung', traffic, faultMs: 34_000, ...more });
const timedOut = (afterMs = 2_000) => visit(10, afterMs, GAVE_UP, FAILED);
const half = query(105, Infinity, HALF);
const GIVES_UP = 'holds: 1 witnesses; said.gives-up(2.0 s)';

test.each<Row>([
  [
    'waits for the rest',
    hung([timedOut(), request(100, Infinity), half]),
    'violated: weak.no-timeout.body(SELECT items, 34 s); connection at [100, 105]; said.waits(34 s); remedy.no-timeout.body; topic timeout',
  ],
  [
    'has a timeout on its queries, and none on a login',
    hung([timedOut(), request(100, Infinity), query(105, Infinity, { command: null })]),
    'violated: weak.no-timeout.login(postgres, 34 s); connection at [100, 105]; said.waits(34 s); remedy.no-timeout.login; topic timeout',
  ],
  [
    'also lacks it on a query',
    hung([timedOut(), request(100, Infinity), query(105, Infinity, { command: null }), query(200, Infinity)]),
    'violated: weak.no-timeout(postgres, 34 s); connection at [100, 105]; said.waits(34 s); topic timeout',
  ],
  [
    'has no timeout at all',
    hung([request(100, Infinity), half]),
    'violated: weak.no-timeout(SELECT items, 34 s); connection at [100, 105]; said.waits(34 s); topic timeout',
  ],
  [
    'has not yet waited for long',
    hung([timedOut(), visit(6_000, Infinity, HALF)], { faultMs: 8_000 }),
    'inconclusive: said.waits(2.0 s); awaits fault',
  ],
  ['responds without the rest', hung([timedOut(), request(100, 20), half]), GIVES_UP],
  ['passes it on to its client', hung([timedOut(), request(100, Infinity, HALF), half]), GIVES_UP],
  ['runs its job again', hung([poll(0, Infinity, HALF), poll(1_000, 2_000, GAVE_UP)], { normal: POLLS }), GIVES_UP],
  [
    'resets its client at a timeout of 30 s',
    hung([request(0, 30_200, RESET), timedOut(30_000), query(105, 30_000, { ...HALF, ...GAVE_UP })]),
    'holds: 2 witnesses; said.gives-up(30 s)',
  ],
])('a caller that gets half a response, and %s', (_, check, summary) => {
  expect(summaryOf(noTimeout, check)).toBe(summary);
});

/** The call of a request is reset at once. Another request succeeds just before `untilMs`. */
const cut = (first: Traffic, untilMs: number, last: Traffic = visit(untilMs - 1_000)): Check => ({
  fault: 'cut',
  traffic: [first, query(5, 1, RESET), last],
  faultMs: 8_000,
  afterMs: untilMs - 8_000,
});

test.each<Row>([
  ['fails', cut(request(0, 20, FAILED), 33_000), 'holds: 1 witnesses'],
  ['fails at a timeout of 30 s', cut(request(0, 30_000, FAILED), 33_000), 'holds: 1 witnesses'],
  ['still waits', cut(request(0, Infinity), 32_000), 'inconclusive: said.still-waits(32 s); awaits recovery'],
  [
    'is overdue',
    cut(request(0, Infinity), 33_000),
    'violated: weak.no-timeout.stranded(GET /, 33 s); caller at [0, 5]; kind.no-timeout.stranded; remedy.no-timeout.stranded; topic timeout',
  ],
  ['loses its client', cut(request(0, 5_000, GAVE_UP), 33_000), 'not-applicable: the clients left too soon'],
  [
    'waits like all later ones',
    cut(request(0, Infinity), 33_000, []),
    'not-applicable: all requests wait, which `no-recovery` reports',
  ],
])('a request whose call is cut, and that %s', (_, check, summary) => {
  expect(summaryOf(noTimeout, check)).toBe(summary);
});
