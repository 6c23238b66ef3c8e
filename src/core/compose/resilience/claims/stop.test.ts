/** The claims about a service that is stopped. The signal comes at 2 s. */
import { expect, test } from 'vitest';
import type { Call, Service } from '../recording/events.ts';
import {
  every,
  exited,
  FAILED,
  GAVE_UP,
  poll,
  POLLS,
  query,
  request,
  RESET,
  service,
  usually,
  visit,
  VISITS,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { dropsRequests } from './drops-requests.ts';
import { ignoresStop } from './ignores-stop.ts';
import { summaryOf, type Row } from './result.testing.ts';

const stopped = (traffic: Traffic, exitMs = 3_000, more: Check = {}, exitCode: number | null = 0): Check => ({
  fault: 'stop',
  signalMs: 2_000,
  faultMs: exitMs,
  afterMs: 1_500,
  traffic: [traffic, exited(exitMs, { isRequested: true, exitCode })],
  ...more,
});
const NONE_MET = 'inconclusive: said.none-in-flight';
const FINISHED = visit(1_900, 500);
const reset = (startMs: number, endMs = 2_500, fields: Partial<Call> = {}) =>
  request(startMs, endMs - startMs, { ...RESET, ...fields });
/** One request in ten fails without any fault. */
const FLAKY = { normal: usually((atMs, index) => visit(atMs, 10, {}, index === 0 ? FAILED : {})) };
const HEALTH = { command: 'GET /health' };
const PROBED = { normal: usually((atMs) => visit(atMs, 10, {}, HEALTH)) };
const KEPT = { callerPort: 7 };
const AT_CALLEE = { seenBy: 'callee' } as const;

test.each<Row>([
  [
    'has not exited',
    { fault: 'stop', signalMs: 2_000, traffic: [exited(1_999), exited(2_100, { service: 'db' })] },
    'inconclusive: said.not-restarted',
  ],
  ['is a worker', stopped([], 3_000, { normal: POLLS }), 'unobservable: unseen.work-at-stop'],
  [
    'rarely needs its dependency for a request',
    stopped([], 3_000, { normal: usually((atMs) => visit(atMs), 8_000) }),
    'unobservable: unseen.requests-at-stop',
  ],
  ['has only just exited', stopped(FINISHED, 3_000, { afterMs: 1_499 }), `${NONE_MET}; awaits recovery`],
  [
    'finishes its requests',
    stopped([visit(1_000), FINISHED, request(2_000, 151), request(3_000, 1, FAILED)]),
    'holds: 2 witnesses; said.finishes(2)',
  ],
  ['finishes one before the signal can have arrived', stopped(request(2_000, 150)), NONE_MET],
  [
    'failed one before the signal',
    stopped([request(900), request(1_000, 20, FAILED), FINISHED]),
    'inconclusive: said.failed-before',
  ],
  [
    'fails requests that it had accepted',
    stopped([request(1_990, 20, FAILED), request(2_000, 20, FAILED), FINISHED]),
    'violated: weak.drops-requests(2); connection at [1990]; topic drops-requests',
  ],
  [
    'reports that it is not ready',
    stopped(request(1_990, 500, { ...HEALTH, status: 503 }), 3_000, PROBED),
    'unobservable: unseen.health-at-stop',
  ],
  [
    'fails its health path with another error',
    stopped(request(1_990, 500, { ...HEALTH, status: 500 }), 3_000, PROBED),
    'violated: weak.drops-requests(1); connection at [1990]; topic drops-requests',
  ],
  [
    'rejects a new request at once',
    stopped([request(2_001, 150, FAILED), FINISHED]),
    'holds: 1 witnesses; said.finishes(1)',
  ],
  [
    'fails a new one after working on it',
    stopped(request(2_001, 151, FAILED)),
    'violated: weak.drops-requests(1); connection at [2001]; topic drops-requests',
  ],
  ['resets a request that may only have been queued', stopped([request(100), reset(1_000)]), NONE_MET],
  [
    'resets one whose response had begun',
    stopped(reset(1_000, 2_500, { status: 200 })),
    'violated: weak.drops-requests(1); connection at [1000]; topic drops-requests',
  ],
  ['has a client that leaves during its response', stopped(reset(1_000, 2_500, { ...GAVE_UP, status: 200 })), NONE_MET],
  [
    'resets one on a connection that it had served',
    stopped([request(50), request(100, 20, KEPT), reset(1_849, 2_500, KEPT)]),
    'violated: weak.drops-requests(1); connection at [1849]; topic drops-requests',
  ],
  [
    'finishes its work, and resets one that may have waited for a worker on such a connection',
    stopped([FINISHED, request(100, 20, KEPT), reset(1_849, 2_500, KEPT)]),
    'unobservable: unseen.queued-at-stop(1)',
  ],
  [
    'makes its last calls for a request that has queued since before the check',
    stopped([request(-6_000, 8_400), query(2_100, 100), reset(1_000)]),
    'holds: 1 witnesses; said.finishes(1)',
  ],
  [
    'got a response that only the tap of the callee missed',
    stopped([
      FINISHED,
      reset(1_849),
      query(1_860, 20, KEPT),
      query(1_860, 1_000, { ...GAVE_UP, ...KEPT, ...AT_CALLEE }),
    ]),
    'holds: 1 witnesses; said.finishes(1)',
  ],
  [
    'finishes one request, and breaks off the call of another',
    stopped([FINISHED, request(100, 20, KEPT), reset(1_849, 2_500, KEPT), query(1_860, 640, GAVE_UP)]),
    'violated: weak.drops-requests(1); connection at [1849, 1860]; topic drops-requests',
  ],
  [
    'finishes one request, and breaks off the response of another',
    stopped([FINISHED, reset(1_000, 2_500, { status: 200 })]),
    'violated: weak.drops-requests(1); connection at [1000]; topic drops-requests',
  ],
  [
    'resets one that crossed the closing of that connection',
    stopped([request(100, 20, KEPT), reset(1_850, 2_500, KEPT)]),
    NONE_MET,
  ],
  [
    'resets one of another client with the same port',
    stopped([request(100, 20, { ...KEPT, from: 'web' }), reset(1_000, 2_500, KEPT)]),
    NONE_MET,
  ],
  [
    'closes the calls of a request',
    stopped([query(900, 1_500, GAVE_UP), reset(1_000), query(1_000, 1_400, GAVE_UP), query(1_100, 1_400, GAVE_UP)]),
    'violated: weak.drops-requests(1); connection at [1000, 1000]; topic drops-requests',
  ],
  [
    'closes a call that only the callee reports',
    stopped([reset(1_000), query(1_005, 1_400, { ...GAVE_UP, ...AT_CALLEE })]),
    'violated: weak.drops-requests(1); connection at [1000, 1005]; topic drops-requests',
  ],
  [
    'closes a call that only its own tap reports',
    stopped([query(100, 1, AT_CALLEE), reset(1_000), query(1_005, 1_400, GAVE_UP)]),
    'violated: weak.drops-requests(1); connection at [1000, 1005]; topic drops-requests',
  ],
  ['closed one before the signal', stopped([reset(1_000), query(1_005, 900, GAVE_UP)]), NONE_MET],
  ['closes one that began after the request had ended', stopped([reset(1_000), query(2_500, 100, GAVE_UP)]), NONE_MET],
  [
    'closes the call of a job',
    stopped([reset(1_000), poll(1_005, 1_400, GAVE_UP)], 3_000, { normal: [VISITS, POLLS] }),
    NONE_MET,
  ],
  [
    'resets a request whose call goes on',
    stopped([reset(1_000), query(1_005, 1_400), request(1_006, 1_900), request(500, 1_904)]),
    'violated: weak.drops-requests(1); connection at [1000, 1005]; topic drops-requests',
  ],
  [
    'makes a call after its last response, and resets a late request at its exit',
    stopped([FINISHED, reset(2_100, 2_990), query(2_410, 80)]),
    'unobservable: unseen.queued-at-stop(1)',
  ],
  [
    'resets such a request while the call is in flight',
    stopped([FINISHED, reset(2_100, 2_450), query(2_410, 80)]),
    'violated: weak.drops-requests(1); connection at [2100, 2410]; topic drops-requests',
  ],
  [
    'resets one beside another that owns the call',
    stopped([reset(1_000), request(1_005, 1_400), query(1_005, 1_400)]),
    'holds: 1 witnesses; said.finishes(1)',
  ],
  [
    'resets one beside a call of unknown purpose',
    stopped([reset(1_000), query(1_005, 1_400, { command: 'SELECT other' })]),
    NONE_MET,
  ],
  ['may have finished one whose end no tap reported', stopped([reset(1_000, 3_000), query(1_005, 1_400)]), NONE_MET],
  [
    'drops a request of the first half of its grace period',
    stopped(reset(7_000, 12_000, { status: 200 }), 12_000, {}, 137),
    'violated: weak.drops-requests(1); connection at [7000]; topic drops-requests',
  ],
  ['is killed with a later one', stopped(reset(7_001, 12_000, { status: 200 }), 12_000, {}, 137), NONE_MET],
  [
    'ends with that one, and an unknown code',
    stopped(reset(7_001, 12_000, { status: 200 }), 12_000, {}, null),
    NONE_MET,
  ],
  [
    'dies with it before its grace period ends',
    stopped(reset(7_001, 11_999, { status: 200 }), 11_999, {}, 137),
    'violated: weak.drops-requests(1); connection at [7001]; topic drops-requests',
  ],
  [
    'exits by itself with that one',
    stopped(reset(7_001, 12_000, { status: 200 }), 12_000),
    'violated: weak.drops-requests(1); connection at [7001]; topic drops-requests',
  ],
  [
    'failed one before the signal, as it does anyway',
    stopped([request(900), request(1_000, 20, FAILED), FINISHED], 3_000, FLAKY),
    'holds: 1 witnesses; said.finishes(1)',
  ],
  [
    'fails one afterwards, as it does anyway, and rejects new ones',
    stopped(
      [request(1_990, 20, FAILED), FINISHED, every(10, 2_100, 2_300, (atMs) => request(atMs, 1, FAILED))],
      3_000,
      FLAKY,
    ),
    'inconclusive: said.failed-before',
  ],
  [
    'fails more than it does anyway',
    stopped(
      every(1, 1_990, 1_995, (atMs) => request(atMs, 20, FAILED)),
      3_000,
      FLAKY,
    ),
    'violated: weak.drops-requests(5); connection at [1990]; topic drops-requests',
  ],
  [
    'fails one, and breaks another off',
    stopped(
      [
        request(1_990, 20, FAILED),
        reset(1_000, 2_500, { status: 200 }),
        every(1, 1_900, 1_910, (atMs) => request(atMs, 500)),
      ],
      3_000,
      FLAKY,
    ),
    'violated: weak.drops-requests(2); connection at [1000]; topic drops-requests',
  ],
  [
    'closes a call of unknown purpose',
    stopped([reset(1_000), query(1_005, 1_400, { ...GAVE_UP, command: 'SELECT other' })]),
    'violated: weak.drops-requests(1); connection at [1000, 1005]; topic drops-requests',
  ],
  [
    'fails a request only after its exit',
    stopped([FINISHED, request(3_000, 500, FAILED)], 3_000, { faultMs: 4_000 }),
    'holds: 1 witnesses; said.finishes(1)',
  ],
  [
    'resets one beside two, of which one owns the call',
    stopped([request(100), reset(1_000), request(1_005, 1_400), query(1_005, 1_400)]),
    'holds: 1 witnesses; said.finishes(1)',
  ],
])('drops-requests: a service that %s', (_, check, summary) => {
  expect(summaryOf(dropsRequests, check)).toBe(summary);
});

const killed = (traffic: Traffic = [], more: Check = {}, exitCode: number | null = 137): Check =>
  stopped(traffic, 12_000, more, exitCode);
const configured = (fields: Partial<Service>): Check => killed(service('api', fields, 1));
const until = (startMs: number, fields: Partial<Call> = {}) =>
  poll(startMs, 12_000 - startMs, { ...GAVE_UP, ...fields });
const IGNORED = 'violated: weak.ignores-stop(SIGTERM, 10 s); connection at []; topic ignores-stop';
const LINGERS =
  'violated: weak.ignores-stop.lingers(SIGTERM, 10 s); connection at []; kind.ignores-stop.lingers; remedy.ignores-stop.lingers; or said.killed-once(10 s)';
const refused = (startMs: number) => request(startMs, 1, { outcome: 'refused', command: null });
const STOPS = 'holds: 1 witnesses; said.stops(10 s)';
const BUSY = 'inconclusive: said.killed-busy(10 s)';

test.each<Row>([
  ['has not exited', { fault: 'stop', signalMs: 2_000 }, 'inconclusive: said.not-restarted'],
  ['exits at once', stopped([], 2_000), 'holds: 1 witnesses; said.stops(0 ms)'],
  ['is killed', killed(), IGNORED],
  ['refuses requests until it is killed', killed([request(6_999), refused(7_000)]), LINGERS],
  ['refuses one, and serves another', killed([refused(7_000), request(8_000)]), IGNORED],
  ['refuses one only as it is killed', killed(refused(11_500)), IGNORED],
  ['ends after its grace period, with an unknown code', killed([], {}, null), IGNORED],
  ['exits by itself just then', killed([], {}, 0), STOPS],
  ['dies of something else before then', stopped([], 11_900, {}, 137), 'holds: 1 witnesses; said.stops(9.9 s)'],
  ['is meant to get SIGKILL', configured({ stopSignal: 'SIGKILL' }), STOPS],
  ['is meant to get KILL', configured({ stopSignal: 'KILL' }), STOPS],
  ['is meant to get signal 9', configured({ stopSignal: '9' }), STOPS],
  [
    'is meant to get signal 29',
    configured({ stopSignal: '29' }),
    'violated: weak.ignores-stop(29, 10 s); connection at []; topic ignores-stop',
  ],
  ['has a grace period under a second', configured({ graceMs: 999 }), STOPS],
  [
    'has one of a second',
    configured({ graceMs: 1_000 }),
    'violated: weak.ignores-stop(SIGTERM, 1.0 s); connection at []; topic ignores-stop',
  ],
  ['is killed with a request of this trial', killed([reset(-1, 12_000), reset(0, 11_001)]), `${BUSY}; contrary`],
  ['is killed with one that an earlier fault left', killed(reset(-1, 12_000)), BUSY],
  ['finished it a second before', killed(request(0, 11_000)), IGNORED],
  ['is killed with one that came after the signal', killed(reset(2_000, 12_000)), IGNORED],
  ['is killed with one that needs no call', killed(reset(0, 12_000, { command: 'GET /events' })), IGNORED],
  [
    'is killed with a request on one of two connections',
    killed(reset(0, 12_000), { normal: [VISITS, usually((atMs) => poll(atMs + 500, 1, { port: 1 }))] }),
    `${BUSY}; contrary`,
  ],
  ['is killed while a job waits for its call', killed(until(6_999)), `${BUSY}; contrary`],
  ['began that call long after the signal', killed(until(7_000)), IGNORED],
  ['only waits for the next job', killed(until(0, { protocol: 'redis', command: 'BLPOP' })), IGNORED],
  ['only waits for a ping', killed(until(0, { command: 'PING' })), IGNORED],
  ['only waits in a long poll', killed(until(0), { normal: [VISITS, poll(-19_500, 6_000)] }), IGNORED],
])('ignores-stop: a service that %s', (_, check, summary) => {
  expect(summaryOf(ignoresStop, check)).toBe(summary);
});
