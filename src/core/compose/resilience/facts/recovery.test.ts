import { expect, test } from 'vitest';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { Call } from '../recording/events.ts';
import { recoveryOf, type Recovery } from './recovery.ts';
import {
  connection,
  DB,
  every,
  FAILED,
  messages,
  normalOf,
  poll,
  POLLS,
  RARE_POLLS,
  request,
  RESET,
  timelineOf,
  usually,
  visit,
  VISITS,
  type Traffic,
} from './traffic.testing.ts';

/** The recovery in the time from 1 s to `endMs`. */
function recovery(normal: Traffic, traffic: Traffic, endMs = 11_000): Recovery {
  const before = normalOf(normal);
  return recoveryOf(timelineOf([normal, traffic]), before, before.usage(DB) ?? expect.unreachable(), {
    startMs: 1_000,
    endMs,
  });
}

const each = (make: (atMs: number, index: number) => Traffic, startMs = 1_000, endMs = 11_000) =>
  every(500, startMs, endMs, make);
const LACKS_CALLS = { missing: ['calls'], recoveredMs: null, isSteady: false } satisfies Partial<Recovery>;
const PING = { command: 'PING' };
const REPLICA = { to: 'db2' };
const TCP = { protocol: 'tcp', command: null } as const;
const polls = (fields: Partial<Call>) => each((atMs) => poll(atMs, 10, fields));
const usualPolls = (fields: Partial<Call>, stepMs?: number) => usually((atMs) => poll(atMs, 10, fields), stepMs);

test.each<[string, Traffic, Traffic, Partial<Recovery>]>([
  [
    'succeed',
    POLLS,
    [poll(1_000, 1, RESET), each((atMs) => poll(atMs), 3_000)],
    { recoveredMs: 2_010, missing: [], replica: null, isSteady: true },
  ],
  ['last succeeded just long enough ago', POLLS, [poll(1_000), poll(8_000, 250)], { missing: [] }],
  ['did so earlier', POLLS, poll(8_000, 249), LACKS_CALLS],
  ['did so within one and a half of their intervals', usualPolls({}, 4_000), poll(4_000, 250), { missing: [] }],
  ['are rare, and succeeded once', RARE_POLLS, poll(1_000), { recoveredMs: 10, isSteady: true }],
  [
    'are rare, and got another status',
    usualPolls({ status: 200 }, 8_000),
    poll(1_000, 1, { status: 404 }),
    LACKS_CALLS,
  ],
  [
    'are frequent, and get another status',
    usualPolls({ status: 200 }),
    polls({ status: 404 }),
    { missing: [], isSteady: false },
  ],
  ['are only pings', POLLS, polls(PING), LACKS_CALLS],
  ['always were', usualPolls(PING), polls(PING), { isSteady: true }],
  [
    'were of a prepared ping, which has its name now',
    usualPolls({ command: '?' }),
    polls({ command: 'SELECT' }),
    { isSteady: true },
  ],
  [
    'have lost their name',
    POLLS,
    [poll(1_000), each((atMs) => poll(atMs, 10, { command: '?' }), 1_500)],
    { isSteady: true },
  ],
  ['have another name', POLLS, polls({ command: 'SELECT other' }), { missing: [], isSteady: false }],
  ['go to another port of the callee', POLLS, polls({ port: 1 }), LACKS_CALLS],
  ['go to a replica', POLLS, polls(REPLICA), { replica: 'db2', isSteady: true }],
  ['go to one on another port', POLLS, polls({ ...REPLICA, port: 1 }), { replica: 'db2' }],
  ['go to one, and to the callee', POLLS, [polls(REPLICA), polls({})], { replica: null }],
  [
    'go to one, while requests fail',
    VISITS,
    each((atMs) => visit(atMs, 10, REPLICA, FAILED)),
    { replica: 'db2', isSteady: false },
  ],
  ['always went there too', [POLLS, usualPolls(REPLICA)], polls(REPLICA), LACKS_CALLS],
  [
    'go to one that had other work',
    [POLLS, usualPolls({ ...REPLICA, command: 'SELECT reports' })],
    polls(REPLICA),
    { replica: 'db2' },
  ],
  ['go to a third party', POLLS, polls({ to: OUTSIDE }), LACKS_CALLS],
  ['go elsewhere in another protocol', POLLS, polls({ ...REPLICA, protocol: 'mysql' }), LACKS_CALLS],
  ['go elsewhere with another command', POLLS, polls({ ...REPLICA, command: 'SELECT other' }), LACKS_CALLS],
  [
    'have no command, and go to the same port elsewhere',
    usualPolls(TCP),
    polls({ ...TCP, ...REPLICA }),
    { replica: 'db2' },
  ],
  ['have none, and go to another port', usualPolls(TCP), polls({ ...TCP, ...REPLICA, port: 1 }), LACKS_CALLS],
])('calls that %s', (_, normal, traffic, expected) => {
  expect(recovery(normal, traffic)).toMatchObject(expected);
});

const pushed = (...timesMs: number[]) => timesMs.map((atMs) => messages('pushed', atMs));
const PUSHED = usually((atMs) => pushed(atMs));
const RARELY_PUSHED = usually((atMs) => pushed(atMs), 8_000);
const LISTENER = [POLLS, RARELY_PUSHED];
const command = (name: string, fields: Partial<Call> = {}) => [polls({}), poll(1_001, 1, { command: name, ...fields })];
const CLOSED = connection({ isOpen: false }, 1);

test.each<[string, Traffic, Traffic, number | null, number?]>([
  ['gets two messages in the last 4 s', PUSHED, pushed(1_200, 7_000, 8_000), 200],
  ['gets only one', PUSHED, pushed(6_999, 8_000), null],
  ['gets two after the transition', PUSHED, pushed(2_500, 2_600), 1_500, 3_000],
  ['gets one of them during it', PUSHED, pushed(2_499, 2_600), null, 3_000],
  ['gets one of its rare messages', RARELY_PUSHED, pushed(2_500), 1_500, 60_000],
  ['gets its messages later than its responses', [POLLS, PUSHED], [polls({}), pushed(9_000, 10_000)], 8_000],
  ['gets a rare message beside its calls', LISTENER, [polls({}), pushed(2_500)], 10],
  ['gets it during the transition', LISTENER, [polls({}), pushed(2_499)], null],
  ['sends LISTEN again', LISTENER, command('LISTEN'), 10],
  ['sends PSUBSCRIBE again', LISTENER, command('PSUBSCRIBE'), 10],
  ['fails to', LISTENER, command('LISTEN', RESET), null],
  ['sends UNLISTEN', LISTENER, command('UNLISTEN'), null],
  ['is idle, and connected after 2 s', connection({ hasPushed: true }), [], 0, 3_001],
  ['is so sooner', connection({ hasPushed: true }), [], null, 3_000],
  ['is idle, and not connected', connection({ hasPushed: true }), CLOSED, 0],
  ['has had messages, and is not connected', connection(), connection({ hasPushed: true, isOpen: false }, 1), null],
  ['is idle on a broker, and not connected', connection({ protocol: 'amqp' }), CLOSED, null],
  ['waited in a long poll, and is not connected', [connection(), poll(-19_000, Infinity)], CLOSED, null],
  ['waited in one that no connection is known for', poll(-19_000, Infinity), [], null],
  [
    'publishes, and needs no open connection',
    usually((atMs) => poll(atMs, 10, { protocol: 'amqp' })),
    polls({ protocol: 'amqp' }),
    10,
  ],
])('a subscriber that %s', (_, normal, traffic, recoveredMs, endMs) => {
  expect(recovery(normal, traffic, endMs).recoveredMs).toBe(recoveredMs);
});

const taking = (tookMs: number, startMs?: number, endMs?: number) =>
  each((atMs) => request(atMs, tookMs), startMs, endMs);
const QUICK = taking(20);
const usualVisits = (tookMs: number, failing = 0) =>
  usually((atMs, index) => visit(atMs, tookMs - 10, {}, index < failing ? RESET : {}));
const failure = (atMs: number) => request(atMs, 1, FAILED);
const read = (atMs: number, tookMs: number) => poll(atMs, tookMs, { protocol: 'redis', command: 'BLPOP' });

test.each<[string, Traffic, Traffic, boolean, number?]>([
  ['has succeeded for long enough', VISITS, QUICK, true, 3_750],
  ['has not', VISITS, QUICK, false, 3_749],
  ['is slow, and has for twice its latency', usualVisits(1_500), QUICK, true, 4_750],
  ['is slow, and has not', usualVisits(1_500), QUICK, false, 4_749],
  ['has no request', VISITS, [], false],
  ['is rare', usually((atMs) => visit(atMs), 8_000), [], true],
  ['mostly failed before', usualVisits(20, 6), [], true],
  ['failed half of the time', usualVisits(20, 5), [], false],
  ['failed only before its first success', VISITS, [each(failure, 1_000, 8_000), taking(20, 8_000)], true],
  ['relapsed over 6 s ago', VISITS, [QUICK, failure(4_249)], true],
  ['relapsed since', VISITS, [QUICK, failure(4_250)], false],
  ['fails as often as before', usualVisits(20, 1), [QUICK, each(failure, 4_500, 8_000), failure(10_000)], true],
  ['has a request that waits five times as long as normal, and 2 s', VISITS, [QUICK, request(8_900, Infinity)], true],
  ['has one that waits for longer', VISITS, [QUICK, request(8_899, Infinity)], false],
  [
    'has one that waits half as long again as a success took',
    VISITS,
    [QUICK, request(1_001, 4_000), request(5_000, Infinity)],
    true,
  ],
  ['has one that waits for longer still', VISITS, [QUICK, request(1_001, 4_000), request(4_999, Infinity)], false],
  [
    'has had a failure that took long',
    VISITS,
    [request(1_000, 4_000, FAILED), taking(20, 1_500), request(8_000, Infinity)],
    false,
  ],
  ['has been slow for 8 s', VISITS, taking(300, 3_000), false],
  ['has been slow for longer', VISITS, taking(300, 2_999), true],
  ['is slower only within the tolerance', VISITS, taking(160, 3_000), true],
  ['takes longer than the whole span, and succeeds', VISITS, taking(5_000), true],
  ['takes so long, and succeeds no more', VISITS, [taking(5_000, 1_000, 3_000), request(10_000, Infinity)], false],
  ['takes so long, and fails once', VISITS, [request(1_000, 9_000, FAILED), taking(5_000, 1_500)], false],
  [
    'is quick again, although an old request failed late',
    VISITS,
    [request(1_000, 9_000, FAILED), taking(20, 1_500)],
    true,
  ],
  [
    'is a blocking read, which may take any time',
    usually((atMs) => read(atMs, 10)),
    each((atMs) => read(atMs, 400), 5_000),
    true,
  ],
])('an operation that %s', (_, normal, traffic, isNormal, endMs) => {
  expect(recovery(normal, traffic, endMs).abnormal).toHaveLength(isNormal ? 0 : 1);
});

const visits = (count: number) => every(100, 1_100, 1_100 + 100 * count, (atMs) => visit(atMs));

test.each<[string, Traffic, number, boolean]>([
  ['ten requests have succeeded', visits(10), 2_500, true],
  ['not with nine', visits(9), 2_500, false],
  ['not before one that hangs would be reported', visits(10), 2_499, false],
  ['not while one waits', [request(1_000, Infinity), visits(10)], 2_500, false],
  ['not after a failure', [request(1_000, 1, FAILED), visits(10)], 2_500, false],
])('a recovery ends early: %s', (_, traffic, endMs, isSteady) => {
  expect(recovery(VISITS, traffic, endMs).isSteady).toBe(isSteady);
});
