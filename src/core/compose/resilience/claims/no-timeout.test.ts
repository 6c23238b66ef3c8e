import { expect, test } from 'vitest';
import type { Call } from '../recording/events.ts';
import {
  callsOf,
  DB,
  every,
  FAILED,
  GAVE_UP,
  lost,
  poll,
  POLLS,
  pressure,
  query,
  REFUSED,
  request,
  RESET,
  usually,
  visit,
  VISITS,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { noTimeout } from './no-timeout.ts';
import { summaryOf, type Row } from './result.testing.ts';

const hung = (traffic: Traffic, faultMs = 34_000, more: Check = {}): Check => ({
  fault: 'hung',
  traffic,
  faultMs,
  ...more,
});
const hanging = (atMs: number) => visit(atMs, Infinity);
const timedOut = (atMs: number, afterMs = 2_000, fields: Partial<Call> = {}) =>
  visit(atMs, afterMs, { ...GAVE_UP, ...fields }, FAILED);
/** A request that fails after 2 s, and leaves its query open. */
const abandoned = (atMs: number) => [request(atMs, 2_000, FAILED), query(atMs + 5, Infinity)];
/** A query that times out after `timeoutMs`, for a client that gave up after `clientMs`. */
const left = (atMs: number, clientMs: number, timeoutMs: number) => [
  request(atMs, clientMs, GAVE_UP),
  query(atMs, timeoutMs, GAVE_UP),
];
const killed = (afterMs: number) => [request(0, afterMs, RESET), query(5, afterMs, GAVE_UP)];
const WITH_JOB = { normal: [VISITS, POLLS] };
const WORKER = { normal: POLLS };
const PING = { command: 'PING' };
const read = callsOf({ ...DB, protocol: 'redis', command: 'BLPOP' }, 900);

test.each<Row>([
  ['makes no call', hung([]), 'not-applicable: nothing had to wait'],
  [
    'times out',
    hung([timedOut(0), timedOut(1_000, 2_200), timedOut(2_000, 2_100)]),
    'holds: 3 witnesses; said.gives-up(2.1 s)',
  ],
  [
    'has waited for 33 s',
    hung([timedOut(0, 1), request(500, 9_000, FAILED), hanging(995), hanging(2_000)]),
    'violated: weak.no-timeout(SELECT items, 33 s); connection at [995, 1000]; said.waits(33 s); topic timeout',
  ],
  ['has waited a little less', hung(hanging(1_001)), 'inconclusive: said.waits(33 s); awaits fault'],
  ['has only just begun to wait', hung(hanging(0), 1_200), 'inconclusive: said.still-waits(1.2 s); awaits fault'],
  [
    'still waits for a client that has left',
    hung([request(0, 3_000, GAVE_UP), query(5, Infinity)]),
    'violated: weak.no-timeout(SELECT items, 34 s); connection at [5]; said.waits(34 s); topic timeout',
  ],
  ['responds, and leaves its calls open', hung([abandoned(0), abandoned(100)]), 'holds: 2 witnesses; said.lets-go'],
  [
    'closes most calls, and leaves two open',
    hung([abandoned(0), abandoned(100), timedOut(3_000)]),
    'violated: weak.no-timeout.job(SELECT items, 34 s); connection at [5]; said.waits(34 s); topic timeout',
  ],
  [
    'closes one call, and leaves three open',
    hung([abandoned(0), abandoned(100), abandoned(200), timedOut(3_000)]),
    'holds: 1 witnesses; said.gives-up(2.0 s)',
  ],
  [
    'closes only its logins',
    hung([abandoned(0), timedOut(3_000, 2_000, { command: null })]),
    'holds: 1 witnesses; said.gives-up(2.0 s)',
  ],
  ['has its calls reset', hung(visit(0, 1_000, RESET, FAILED)), 'holds: 1 witnesses'],
  [
    'has an open call that belongs to no request',
    hung([query(0, Infinity), query(9_000, Infinity)]),
    'inconclusive: said.waits(34 s)',
  ],
  [
    'has one such call, and a younger request that waits',
    hung([query(0, Infinity), hanging(9_000)]),
    'inconclusive: said.waits(34 s); awaits fault',
  ],
  ['has one that is not overdue', hung(query(2_000, Infinity)), 'inconclusive: said.waits(32 s); awaits fault'],
  [
    'waits in a call like one that timed out',
    hung([timedOut(0), hanging(6_000)], 10_005),
    'holds: 1 witnesses; said.gives-up(2.0 s)',
  ],
  [
    'does so for over 2 s longer',
    hung([timedOut(0), hanging(6_000)], 10_006),
    'inconclusive: said.waits(4.0 s); awaits fault',
  ],
  [
    'does so in the first 5 s of the fault',
    hung([timedOut(1_000), hanging(6_000)], 8_000),
    'inconclusive: said.waits(2.0 s); awaits fault',
  ],
  [
    'does so in a call of another name',
    hung([timedOut(0), visit(6_000, Infinity, { command: 'SELECT rare' }), hanging(6_100)], 8_000),
    'inconclusive: said.waits(2.0 s); awaits fault',
  ],
  [
    'did so in one that was reported after the fault',
    hung([timedOut(0), visit(6_000, Infinity, { command: 'SELECT rare' })], 8_000, { afterMs: 1_000 }),
    'holds: 1 witnesses; said.gives-up(2.0 s)',
  ],
  [
    'waits in a call like one that was reset',
    hung([visit(0, 2_000, RESET, FAILED), hanging(6_000)], 12_000),
    'holds: 2 witnesses; said.lets-go',
  ],
  [
    'responds, and leaves a call of unknown purpose open',
    hung([request(0, 2_000, FAILED), query(5, Infinity, { command: 'SELECT other' })], 34_000, WITH_JOB),
    'inconclusive: said.waits(34 s)',
  ],
])('a caller that %s', (_, check, summary) => {
  expect(summaryOf(noTimeout, check)).toBe(summary);
});

test.each<Row>([
  [
    'outlasts its client by 5 s',
    hung([
      request(-900, 1_000, FAILED),
      left(200, 3_000, 8_000),
      request(9_000, 4_000, GAVE_UP),
      request(9_100, 2_000, GAVE_UP),
    ]),
    'violated: weak.no-timeout.in-vain(3.0 s, 8.0 s); connection at [200, 200]; kind.no-timeout.in-vain; topic timeout',
  ],
  ['outlasts it by less', hung(left(200, 3_000, 7_999)), 'holds: 1 witnesses; said.gives-up(8.0 s)'],
  [
    'outlasts a request that was served',
    hung([request(0, 1_000, FAILED), query(5, 9_000, GAVE_UP)]),
    'holds: 1 witnesses; said.gives-up(9.0 s)',
  ],
  [
    'outlasts one impatient client, but not the others',
    hung([left(0, 3_000, 12_999), timedOut(14_000, 8_000)]),
    'holds: 1 witnesses; said.gives-up(8.0 s)',
  ],
  [
    'is 5 s longer than that of the other calls',
    hung([left(0, 3_000, 13_000), timedOut(14_000, 8_000)]),
    'violated: weak.no-timeout.in-vain(3.0 s, 13 s); connection at [0, 0]; kind.no-timeout.in-vain; topic timeout',
  ],
  [
    'belongs to a job',
    hung([request(0, 3_000, GAVE_UP), poll(5, 9_000, GAVE_UP)], 34_000, WITH_JOB),
    'holds: 1 witnesses; said.gives-up(9.0 s)',
  ],
  [
    'is the kill of a worker after 26 s',
    hung(killed(26_000)),
    'violated: weak.no-timeout(SELECT items, 26 s); connection at [5]; said.waits(26 s); topic timeout',
  ],
  ['resets its request sooner', hung(killed(25_999)), 'holds: 1 witnesses; said.gives-up(26 s)'],
  ['is 30 s, and ends in a response', hung(timedOut(0, 30_000)), 'holds: 1 witnesses; said.gives-up(30 s)'],
])('a timeout that %s', (_, check, summary) => {
  expect(summaryOf(noTimeout, check)).toBe(summary);
});

const polls = (...startsMs: number[]) => startsMs.map((atMs) => poll(atMs, Infinity));

test.each<Row>([
  [
    'waits in its call',
    hung([polls(0), hanging(-1).slice(0, 1)], 34_000, WITH_JOB),
    'violated: weak.no-timeout.job(SELECT jobs, 34 s); connection at [0]; said.waits(34 s); topic timeout',
  ],
  [
    'piles up calls at its normal rate',
    hung(polls(0, 1_750, 3_500), 34_000, WORKER),
    'violated: weak.no-timeout.job(SELECT jobs, 34 s); connection at [0]; said.waits(34 s); topic timeout',
  ],
  [
    'pauses once',
    hung(polls(0, 3_000, 4_000), 34_000, WORKER),
    'violated: weak.no-timeout.job(SELECT jobs, 34 s); connection at [0]; said.waits(34 s); topic timeout',
  ],
  [
    'waits in two loops, while a health check makes the same call',
    hung(polls(0, 800, 19_500), 34_000, WORKER),
    'violated: weak.no-timeout.job(SELECT jobs, 34 s); connection at [0]; said.waits(34 s); topic timeout',
  ],
  ['pauses after each call', hung(polls(0, 1_751, 3_502), 34_000, WORKER), 'holds: 3 witnesses; said.lets-go'],
  [
    'only pings',
    hung(poll(0, Infinity, PING), 34_000, { normal: usually((atMs) => poll(atMs, 1, PING)) }),
    'violated: weak.no-timeout.job(PING, 34 s); connection at [0]; said.waits(34 s); topic timeout',
  ],
  [
    'is a probe of the driver',
    hung(poll(0, Infinity, PING), 34_000, { normal: [VISITS, usually((atMs) => poll(atMs + 500, 1, PING))] }),
    'not-applicable: nothing had to wait',
  ],
  [
    'is a ping before each query',
    hung([request(0, 3_000, GAVE_UP), query(1, Infinity, PING)], 34_000, {
      normal: [VISITS, usually((atMs) => query(atMs + 1, 1, PING))],
    }),
    'violated: weak.no-timeout(PING, 34 s); connection at [1]; said.waits(34 s); topic timeout',
  ],
  [
    'waits in a read of a busy queue',
    hung(read(0, Infinity), 34_000, { normal: usually((atMs) => read(atMs)) }),
    'violated: weak.no-timeout.job(BLPOP, 34 s); connection at [0]; said.waits(34 s); topic timeout',
  ],
  [
    'waits in a read of an empty queue',
    hung(read(0, Infinity), 34_000, { normal: read(-15_000) }),
    'not-applicable: nothing had to wait',
  ],
  [
    'reads on a new connection afterwards',
    hung([read(-2_000), read(35_000)], 34_000, { normal: usually((atMs) => read(atMs)), afterMs: 3_000 }),
    'holds: 1 witnesses',
  ],
  [
    'does so, and its last normal call was reported late',
    hung(polls(0, 1_751, 3_502), 34_000, { normal: POLLS.slice(0, -1) }),
    'holds: 3 witnesses; said.lets-go',
  ],
  [
    'was never seen to repeat',
    hung(polls(0, 9_000, 18_000), 34_000, { normal: poll(-15_000) }),
    'violated: weak.no-timeout.job(SELECT jobs, 34 s); connection at [0]; said.waits(34 s); topic timeout',
  ],
])('a job that %s', (_, check, summary) => {
  expect(summaryOf(noTimeout, check)).toBe(summary);
});

const openQuery = (atMs: number, fields: Partial<Call> = {}) => query(atMs, Infinity, fields);
const LONG_POLL = { command: 'WAIT' };

test.each<Row>([
  ['a call during the fault', hung([timedOut(0), lost(openQuery(0), 37_499)]), 'inconclusive: said.lost(SELECT items)'],
  [
    'a call as the fault ended',
    hung([hanging(900), request(0, Infinity), lost(openQuery(5), 37_500)]),
    'violated: weak.no-timeout(SELECT items, 34 s); connection at [0, 5]; said.waits(34 s); topic timeout',
  ],
  [
    'a call from before the trial',
    hung([timedOut(0), lost(openQuery(-1), 9_000)]),
    'holds: 1 witnesses; said.gives-up(2.0 s)',
  ],
  [
    'a call from after the fault',
    hung([timedOut(0), lost(openQuery(34_000), 9_000)]),
    'holds: 1 witnesses; said.gives-up(2.0 s)',
  ],
  [
    'a call at the callee',
    hung([timedOut(0), lost(openQuery(0, { seenBy: 'callee' }), 9_000)]),
    'holds: 1 witnesses; said.gives-up(2.0 s)',
  ],
  [
    'a call on another connection',
    hung([timedOut(0), lost(openQuery(0, { port: 1, command: 'GET /' }), 9_000)]),
    'holds: 1 witnesses; said.gives-up(2.0 s)',
  ],
  ['a probe', hung([timedOut(0), lost(openQuery(0, PING), 9_000)]), 'holds: 1 witnesses; said.gives-up(2.0 s)'],
  [
    'a long poll',
    hung([timedOut(0), lost(openQuery(0, LONG_POLL), 9_000)], 34_000, {
      normal: [VISITS, query(-19_500, 6_000, LONG_POLL)],
    }),
    'holds: 1 witnesses; said.gives-up(2.0 s)',
  ],
  ['a request', hung(lost(request(0, Infinity), 9_000)), 'inconclusive: said.lost(GET /)'],
  [
    'a request that does not use the connection',
    hung(lost(request(0, Infinity, { command: 'GET /other' }), 9_000)),
    'not-applicable: nothing had to wait',
  ],
  [
    'a request while others time out',
    hung([timedOut(0), lost(request(0, Infinity), 9_000)]),
    'holds: 1 witnesses; said.gives-up(2.0 s)',
  ],
  [
    'a request while another is overdue',
    hung([request(0, Infinity), lost(request(1, Infinity), 9_000)]),
    'violated: weak.no-timeout.request(GET /, 34 s); caller at [0]; said.waits(34 s); remedy.no-timeout.request; topic timeout',
  ],
  [
    'a request of that name to another service',
    hung(lost(request(0, Infinity, { to: 'other' }), 9_000)),
    'not-applicable: nothing had to wait',
  ],
])('a tap that loses %s', (_, check, summary) => {
  expect(summaryOf(noTimeout, check)).toBe(summary);
});

const waiting = (faultMs: number, traffic: Traffic = [], more: Check = {}): Check => ({
  traffic: [request(0, Infinity), traffic],
  faultMs,
  ...more,
});
const retries = (count: number) => every(500, 1, 500 * count, (atMs) => query(atMs, 1, REFUSED));
const OVERDUE =
  'violated: weak.no-timeout.request(GET /, 33 s); caller at [0]; said.waits(33 s); remedy.no-timeout.request; topic timeout';
const KNOWN = { known: ['no-timeout' as const] };

test.each<Row>([
  ['has waited for a second', waiting(1_000), 'not-applicable: nothing had to wait'],
  [
    'has waited for longer',
    waiting(1_001, request(500, 20, FAILED)),
    'inconclusive: said.still-waits(1.0 s); awaits fault',
  ],
  [
    'has waited five times as long as normal',
    waiting(2_050, request(500, 20, FAILED), { normal: usually((atMs) => visit(atMs, 400)) }),
    'holds: 1 witnesses',
  ],
  ['has waited for 33 s', waiting(33_000), OVERDUE],
  [
    'lost its connection and waits, while later ones fail at once',
    { traffic: [request(-100, Infinity), query(5, 1, RESET), request(500, 20, FAILED)], faultMs: 33_000 },
    'violated: weak.no-timeout.request(GET /, 33 s); caller at [-100]; said.waits(33 s); remedy.no-timeout.request',
  ],
  [
    'queues behind others that time out',
    waiting(33_000, [request(1, 5_000, FAILED), request(2, 10_000, FAILED)]),
    'holds: 2 witnesses',
  ],
  ['queues behind one with a long timeout', waiting(33_000, request(1, 20_000, FAILED)), 'holds: 1 witnesses'],
  ['waits for a new connection, after the open one timed out', waiting(33_000, request(1, 5_000, FAILED)), OVERDUE],
  [
    'began after the first ones failed, and has waited up to 5 s longer than they did',
    { traffic: [request(0, 10_000, FAILED), request(15_000, Infinity)], faultMs: 30_000 },
    'holds: 1 witnesses',
  ],
  [
    'has waited longer still',
    { traffic: [request(0, 10_000, FAILED), request(14_999, Infinity)], faultMs: 30_000 },
    'inconclusive: said.still-waits(15 s); awaits fault',
  ],
  ['queues behind one whose client left', waiting(33_000, request(1, 5_000, GAVE_UP)), OVERDUE],
  ['gets its response only after the fault', { traffic: request(0, 34_000), faultMs: 33_000, afterMs: 2_000 }, OVERDUE],
  [
    'retries on a starved machine',
    waiting(33_000, [retries(11), pressure(0), request(1, Infinity)]),
    'inconclusive: said.too-busy',
  ],
  ['retries there only five times', waiting(33_000, [retries(10), pressure(0), request(1, Infinity)]), OVERDUE],
  ['retries on a quiet machine', waiting(33_000, retries(20)), OVERDUE],
  [
    'waits for 8 s, in a caller known to lack a timeout',
    waiting(8_000, [], KNOWN),
    'unobservable: unseen.timeout(8.0 s)',
  ],
  ['waits for less there', waiting(7_999, [], KNOWN), 'inconclusive: said.still-waits(8.0 s); awaits fault'],
  [
    'began late in a long fault',
    { traffic: request(9_000, Infinity), faultMs: 34_000 },
    'inconclusive: said.still-waits(25 s); awaits fault',
  ],
  [
    'is served while a call stays open',
    { traffic: [request(100, 20, FAILED), query(0, Infinity)], faultMs: 34_000 },
    'holds: 1 witnesses',
  ],
])('a request that %s', (_, check, summary) => {
  expect(summaryOf(noTimeout, check)).toBe(summary);
});
