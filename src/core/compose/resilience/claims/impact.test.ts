import { expect, test } from 'vitest';
import { callerTiming } from '../facts/caller-timing.ts';
import {
  DB,
  every,
  exited,
  factsOf,
  FAILED,
  GAVE_UP,
  messages,
  poll,
  POLLS,
  query,
  REFUSED,
  refusedVisit,
  request,
  usually,
  visit,
  VISITS,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { impactOf } from './impact.ts';
import { keyOf, type Row } from './result.testing.ts';

function impact(check: Check): string {
  const facts = factsOf(check);
  const { state, said } = impactOf(facts, callerTiming(facts));
  return `${state}: ${said.map(keyOf).join('; ')}`;
}

const OTHER = { command: 'GET /other' };
const TWO_PAGES = { normal: [VISITS, usually((atMs) => visit(atMs + 500, 10, {}, OTHER))] };
const hung = (traffic: Traffic, more: Check = {}): Check => ({ fault: 'hung', traffic, ...more });
const STALLED = [0, 1_000, 2_000].map((atMs) => request(atMs, Infinity));
const SUBSCRIBER = { normal: usually((atMs) => messages('pushed', atMs)) };

test.each<Row>([
  [
    'a refusal fails one of two operations',
    { ...TWO_PAGES, traffic: [refusedVisit(0), request(9, 20, OTHER)] },
    'broken: said.fails(GET /); said.same(GET /other)',
  ],
  [
    'a refusal meets only one of them',
    { ...TWO_PAGES, traffic: request(0) },
    'fine: said.same(GET /); said.not-judged(GET /other)',
  ],
  [
    'a fallback is slower under a refusal',
    { traffic: [request(0, 300), query(1, 1, REFUSED), query(9, 1, REFUSED)] },
    'fine: said.slower(GET /)',
  ],
  [
    'it is slower under a hang',
    hung([request(0, 300), request(9, 20, OTHER)], TWO_PAGES),
    'slower: said.slower(GET /)',
  ],
  ['it is as fast under a hang', hung([request(0), query(1, 9, GAVE_UP)]), 'fine: '],
  [
    'a request fails after two attempts',
    hung([request(0, 900, FAILED), query(1, 400, GAVE_UP), query(450, 400, GAVE_UP)]),
    'broken: said.attempts(2); said.fails(GET /)',
  ],
  ['the call of a job times out', hung(poll(0, 900, GAVE_UP), { normal: POLLS }), 'fine: '],
  [
    'a job that hangs occupies all workers',
    hung(STALLED, { normal: [POLLS, usually((atMs) => request(atMs))] }),
    'broken: said.stalls(api)',
  ],
  [
    'requests stall beside a job that is refused',
    { traffic: STALLED, normal: [POLLS, usually((atMs) => request(atMs))] },
    'fine: said.not-judged(SELECT jobs)',
  ],
  ['requests stall in their own calls', hung(STALLED), 'broken: said.stalls(GET /)'],
  ['the caller exits', { traffic: [request(0), exited(100)] }, 'broken: said.same(GET /)'],
  ['messages stop', SUBSCRIBER, 'broken: said.messages-stop'],
  ['messages continue', { ...SUBSCRIBER, traffic: messages('pushed', 4_000) }, 'fine: said.messages-continue'],
  ['requests fail during a restart', { fault: 'restarted', traffic: refusedVisit(0) }, 'fine: '],
])('%s', (_, check, summary) => {
  expect(impact(check)).toBe(summary);
});

const slow = (traffic: Traffic, more: Check = {}): Check => ({ fault: 'slow', traffic, ...more });
/** A request with three calls in a row, each of which takes `callMs`. */
const three = (atMs: number, callMs: number, requestMs = 3 * callMs + 10) => [
  request(atMs, requestMs),
  every(callMs, atMs + 1, atMs + 3 * callMs, (startMs) => query(startMs, callMs)),
];
const THREE = { normal: usually((atMs) => three(atMs, 100)) };
const HEAVY = { normal: usually((atMs) => [request(atMs, 800), query(atMs + 5)]) };

test.each<Row>([
  ['is not noticed', slow(request(0)), 'fine: said.unnoticed'],
  ['meets no request', slow([]), 'fine: said.unnoticed; said.not-judged(GET /)'],
  ['holds messages back', slow([], SUBSCRIBER), 'fine: said.messages-continue'],
  ['adds its time to a request', slow(visit(0, 210)), 'slower: said.added(GET /, 11.0, 200 ms)'],
  ['adds a little to a quick one', slow(request(0, 60)), 'slower: said.added(GET /, 3.0, 40 ms)'],
  ['adds 100 ms to a slow one', slow(request(0, 900), HEAVY), 'slower: said.added(GET /, 1.1, 100 ms)'],
  ['adds less to it', slow(request(0, 899), HEAVY), 'fine: said.unnoticed'],
  [
    'adds as much to a slow job',
    slow(poll(0, 900), { normal: usually((atMs) => poll(atMs, 800)) }),
    'fine: said.unnoticed',
  ],
  ['stalls a job', slow(poll(0, Infinity), { normal: POLLS }), 'slower: said.added-at-least(SELECT jobs, 5.0 s)'],
  [
    'slows two operations',
    slow([request(0, 220), request(9, 320, OTHER)], TWO_PAGES),
    'slower: said.added(GET /other, 16.0, 300 ms); said.slower(GET /)',
  ],
  [
    'fails one of them',
    slow([request(0, 220, FAILED), request(9, 20, OTHER)], TWO_PAGES),
    'broken: said.fails(GET /); said.same(GET /other)',
  ],
  ['fails some requests', slow([request(0, 220, FAILED), request(1), request(2)]), 'broken: said.fails-partly(GET /)'],
  [
    'meets three calls in a row',
    slow([three(0, 300), query(1_000, Infinity)], THREE),
    'slower: said.added(GET /, 2.9, 600 ms); said.in-a-row(3, 3)',
  ],
  ['meets three calls at once', slow(three(0, 300, 510), THREE), 'slower: said.added(GET /, 1.6, 200 ms)'],
  [
    'meets three calls of two round trips each',
    slow(three(0, 500), THREE),
    'slower: said.added(GET /, 4.9, 1.2 s); said.round-trips(3, 6)',
  ],
  [
    'meets such calls, of which some overlap',
    slow(three(0, 500, 1_110), THREE),
    'slower: said.added(GET /, 3.6, 800 ms); said.in-a-row(3, 4)',
  ],
])('a delay that %s', (_, check, summary) => {
  expect(impact(check)).toBe(summary);
});

/** A publisher of `perS` messages a second, of which `count` arrive in the 12 s since the fault began. */
const publishing = (perS: number, count: number, more: Check = {}): Check => ({
  fault: 'restarted',
  normal: usually((atMs) => messages('sent', atMs, DB, 2 * perS), 2_000),
  traffic: messages('sent', 11_000, DB, count),
  afterMs: 7_000,
  ...more,
});

test.each<Row>([
  ['lacks a third of its messages', publishing(10, 80), 'fine: said.messages-missing(40)'],
  ['lacks fewer', publishing(10, 81), 'fine: '],
  ['lacks three of a few', publishing(0.5, 3), 'fine: said.messages-missing(3)'],
  ['lacks two', publishing(0.5, 4), 'fine: '],
  [
    'lacks them after a refusal',
    publishing(10, 0, { fault: 'refused' }),
    'broken: said.messages-stop; said.messages-missing(120)',
  ],
  ['was stopped itself', publishing(10, 0, { fault: 'stop' }), 'fine: '],
  ['was started itself', publishing(10, 0, { fault: 'start' }), 'fine: '],
  ['sends rarely', publishing(10, 0, { normal: usually((atMs) => messages('sent', atMs, DB, 50), 8_000) }), 'fine: '],
  ['also makes calls', publishing(10, 0, { normal: [POLLS, usually((atMs) => messages('sent', atMs))] }), 'fine: '],
])('a publisher that %s', (_, check, summary) => {
  expect(impact(check)).toBe(summary);
});
