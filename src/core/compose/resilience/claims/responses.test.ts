/** The claims about the responses that a caller gives under a fault. */
import { expect, test } from 'vitest';
import type { Call, EventOf } from '../recording/events.ts';
import {
  callsOf,
  connection,
  DB,
  every,
  FAILED,
  GAVE_UP,
  poll,
  POLLS,
  query,
  REFUSED,
  request,
  RESET,
  service,
  usually,
  visit,
  VISITS,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { cacheNeeded } from './cache-needed.ts';
import { failsWhenSlow } from './fails-when-slow.ts';
import { healthCheckLies } from './health-check-lies.ts';
import { misleadingStatus } from './misleading-status.ts';
import { summaryOf, type Row } from './result.testing.ts';

/** One request for each status, 100 ms apart. */
const responding = (statuses: number[], startMs = 100) =>
  statuses.map((status, index) => request(startMs + 100 * index, 20, { status }));
const times = (count: number, status: number): number[] => Array.from({ length: count }, () => status);

const slow = (traffic: Traffic, more: Check = {}): Check => ({ fault: 'slow', traffic, ...more });
const FLAKY = { normal: usually((atMs, index) => visit(atMs, 10, {}, index === 0 ? FAILED : {})) };
/** One request in 40 fails without any fault. */
const SELDOM = usually((atMs, index) => visit(atMs, 10, {}, index === 0 ? FAILED : {}), 250);
const SERVED = responding(times(40, 200), 1_000);
const timingOut = (atMs: number, status = 503) => visit(atMs, 150, GAVE_UP, { status });
const proxied = (atMs: number, ofQuery: Partial<Call> = {}, ofRequest: Partial<Call> = {}) => [
  request(atMs, 40, { to: 'web' }),
  visit(atMs + 5, 10, ofQuery, { from: 'web', ...ofRequest }),
];
const timedOut = (atMs: number) => query(atMs, 150, GAVE_UP);

test.each<Row>([
  ['no request ends', slow([]), 'not-applicable: no request has ended'],
  [
    'none fails',
    slow([responding([200, 200]), poll(0, 210)], { normal: [VISITS, POLLS] }),
    'holds: 2 witnesses; said.none-failed(2)',
  ],
  ['no call of a worker fails', slow(poll(0, 210), { normal: POLLS }), 'holds: 1 witnesses; said.none-failed(1)'],
  [
    'one fails',
    slow([responding([200, 200, 503]), query(0, 210)]),
    'inconclusive: said.one-failed(3); awaits fault; contrary',
  ],
  [
    'one fails, and calls time out',
    slow([responding([200, 200, 503]), timedOut(0), timedOut(50)]),
    'violated: weak.fails-when-slow(GET /, 200 ms); operations at [300, 0]; topic timeout',
  ],
  [
    'both fail',
    slow(responding([503, 503])),
    'violated: weak.fails-when-slow(GET /, 200 ms); operations at [100]; topic timeout',
  ],
  [
    'one fails, as in normal operation',
    slow(responding([200, 503]), FLAKY),
    'holds: 2 witnesses; said.some-failed(1, 2, 1, 10)',
  ],
  [
    'twice as many fail as normal',
    slow(responding([...times(16, 200), ...times(4, 503)]), FLAKY),
    'holds: 20 witnesses; said.some-failed(4, 20, 1, 10)',
  ],
  [
    'more than that fail',
    slow(responding([...times(15, 200), ...times(5, 503)]), FLAKY),
    'inconclusive: said.some-failed(5, 20, 1, 10); awaits fault; contrary',
  ],
  [
    'few fail, but each with a call that timed out',
    slow([SERVED, timingOut(0), timingOut(500)], { normal: SELDOM }),
    'violated: weak.fails-when-slow(GET /, 200 ms); operations at [0, 5]; topic timeout',
  ],
  [
    'only one does',
    slow([SERVED, timingOut(0)], { normal: SELDOM }),
    'inconclusive: said.some-failed(1, 41, 1, 40); awaits fault; contrary',
  ],
  [
    'calls also time out without a fault',
    slow([SERVED, timingOut(0), timingOut(500)], { normal: [SELDOM, query(-15_100, 9, GAVE_UP)] }),
    'holds: 42 witnesses; said.some-failed(2, 42, 1, 40)',
  ],
  [
    'the caller falls back after a timeout, and fails as seldom as ever',
    slow([every(200, 0, 4_000, (atMs, index) => timingOut(atMs, index === 0 ? 503 : 200))], { normal: SELDOM }),
    'holds: 20 witnesses; said.some-failed(1, 20, 1, 40)',
  ],
  [
    'a proxy hides the failures',
    slow([every(500, 0, 1_000, (atMs) => proxied(atMs, GAVE_UP, FAILED))], {
      normal: usually((atMs) => proxied(atMs)),
    }),
    'holds: 2 witnesses; said.none-failed(2)',
  ],
  [
    'they do so among requests that overlap',
    slow(
      [
        SERVED,
        [0, 500].map((atMs) => [
          request(atMs, 300),
          timingOut(atMs + 1),
          request(atMs + 7, 151),
          request(atMs + 2, 100),
          request(atMs + 3, Infinity),
        ]),
      ],
      { normal: SELDOM },
    ),
    'violated: weak.fails-when-slow(GET /, 200 ms); operations at [1, 6]; topic timeout',
  ],
])('fails-when-slow: %s', (_, check, summary) => {
  expect(summaryOf(failsWhenSlow, check)).toBe(summary);
});

test.each<Row>([
  ['no request ends', {}, 'not-applicable: no request has ended'],
  ['requests get 503', { traffic: responding([503, 200]) }, 'holds: 2 witnesses'],
  ['they get 408', { traffic: responding([408]) }, 'holds: 1 witnesses'],
  ['they get 429', { traffic: responding([429]) }, 'holds: 1 witnesses'],
  [
    'some get 404',
    { traffic: [request(0, 1, RESET), responding([500, 404, 404])] },
    'violated: weak.misleading-status(GET / (200 → 404)); operations at [200]',
  ],
  [
    'those of one operation get no status',
    {
      normal: [VISITS, usually((atMs) => visit(atMs + 500, 10, {}, { command: 'GET /other' }))],
      traffic: [responding([503]), request(0, Infinity, { command: 'GET /other' })],
    },
    'not-applicable: requests get no status',
  ],
])('misleading-status: %s', (_, check, summary) => {
  expect(summaryOf(misleadingStatus, check)).toBe(summary);
});

const CACHE = { ...DB, to: 'cache' };
const lookup = callsOf({ ...CACHE, protocol: 'redis', command: 'GET' }, 1);
/** Each request sends these commands to the cache. */
const cached = (commands: (string | null)[], source: Traffic = connection(), fields: Partial<Call> = {}): Check => ({
  subject: CACHE,
  normal: [
    source,
    usually((atMs) => [
      request(atMs),
      commands.map((command, index) => lookup(atMs + 2 + 2 * index, 1, { command, ...fields })),
    ]),
  ],
  traffic: [responding([503, 503]), lookup(105, 1, REFUSED), lookup(205, 1, REFUSED)],
});
const NEEDED = 'violated: weak.cache-needed(GET /); operations at [100, 105]';
const NO_CACHE = 'not-applicable: the callee is not used like a cache';
const NO_SOURCE = 'not-applicable: the caller has no other source of data';
const upstream = (command: string) => query(-15_500, 1, { to: 'origin', protocol: 'http', command });

test.each<Row>([
  ['GET and SET', cached(['GET', 'SET', 'PING', null]), NEEDED],
  ['MGET', cached(['MGET']), NEEDED],
  ['any command of Memcached', cached(['mg'], connection(), { protocol: 'memcached' }), NEEDED],
  ['GET in another protocol', cached(['GET'], connection(), { protocol: 'http' }), NO_CACHE],
  ['only writes', cached(['SET']), NO_CACHE],
  ['a counter', cached(['GET', 'INCR']), NO_CACHE],
  ['a hash', cached(['GET', 'HGET']), NO_CACHE],
  ['a bitmap', cached(['GET', 'SETBIT']), NO_CACHE],
  ['GET, beside a service that is read', cached(['GET'], [upstream('POST /log'), upstream('GET /items')]), NEEDED],
  ['GET, beside one that is only written to', cached(['GET'], upstream('POST /log')), NO_SOURCE],
  ['GET, beside the database of another service', cached(['GET'], connection({ from: 'other' })), NO_SOURCE],
  ['GET, on one port of its only store', cached(['GET'], connection({ to: 'cache', port: 1 })), NO_SOURCE],
  [
    'GET, in a job',
    { subject: CACHE, normal: [connection(), usually((atMs) => lookup(atMs))] },
    'not-applicable: no request uses the cache',
  ],
  ['GET, with a fallback', { ...cached(['GET']), traffic: responding([200, 200]) }, 'holds: 2 witnesses'],
])('cache-needed: a caller that sends %s', (_, check, summary) => {
  expect(summaryOf(cacheNeeded, check)).toBe(summary);
});

const health = (results: EventOf<'health'>['results']): Traffic => ({ type: 'health', atMs: 1, trial: 1, results });
const checked = (traffic: Traffic, result = health({ api: true }), more: Check = {}): Check => ({
  traffic: [service('api', { hasHealthCheck: true }, 1), traffic, result],
  faultMs: 10_000,
  ...more,
});
const LATE = responding([503, 503, 503], 6_000);
const open = (...startsMs: number[]) => startsMs.map((atMs) => request(atMs, Infinity));

test.each<Row>([
  ['two requests', checked(LATE.slice(1)), 'not-applicable: the caller gets too few requests'],
  ['failures, and no health check', { traffic: LATE, faultMs: 10_000 }, 'holds: 3 witnesses'],
  [
    'failures, and a check that passes',
    checked([responding(times(9, 200)), LATE]),
    'violated: weak.health-check-lies; caller at [6000, 6100]',
  ],
  [
    'failures, and a check that fails',
    checked([responding([200]), LATE], health({ api: false, db: true })),
    'holds: 3 witnesses',
  ],
  ['failures, and no result yet', checked(LATE, []), 'inconclusive: said.health-unchecked; awaits health'],
  ['failures, and a check that could not be run', checked(LATE, health(null)), 'inconclusive: said.health-unchecked'],
  ['failures under a concurrent fault', checked(LATE, [], { company: ['api'] }), 'inconclusive: said.concurrent'],
  ['failures of half of its requests', checked(responding([200, 200, 503, 503], 6_000)), 'holds: 4 witnesses'],
  [
    'failures that were its last requests, long ago',
    checked(responding([200, 200, 200, 200, 503, 503])),
    'violated: weak.health-check-lies; caller at [500, 600]',
  ],
  ['failures of which one began before the fault', checked(responding([503, 503, 503], -10)), 'holds: 3 witnesses'],
  [
    'failures that began with it',
    checked(responding([503, 503, 503], 0)),
    'violated: weak.health-check-lies; caller at [0, 100]',
  ],
  [
    'requests that hang',
    checked([request(0, 5_000, FAILED), open(6_000, 7_000, 8_000)]),
    'violated: weak.health-check-lies; caller at [6000, 7000]',
  ],
  [
    'requests that wait no longer than those that succeed',
    checked([request(0, 3_500), open(6_000, 7_000, 8_000)]),
    'holds: 4 witnesses',
  ],
])('health-check-lies: a caller with %s', (_, check, summary) => {
  expect(summaryOf(healthCheckLies, check)).toBe(summary);
});
