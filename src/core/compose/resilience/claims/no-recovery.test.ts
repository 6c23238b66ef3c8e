import { expect, test } from 'vitest';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { Call } from '../recording/events.ts';
import {
  callsOf,
  connection,
  DB,
  exited,
  FAILED,
  messages,
  poll,
  POLLS,
  query,
  RARE_POLLS,
  REFUSED,
  refusedVisit,
  request,
  RESET,
  service,
  started,
  usually,
  visit,
  VISITS,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { noRecovery } from './no-recovery.ts';
import { recovering } from './no-recovery.testing.ts';
import { summaryOf, type Row } from './result.testing.ts';

const nothing = (): Traffic => [];
const works = (atMs: number): Traffic => visit(atMs);
const reset = (atMs: number): Traffic => visit(atMs, 1, RESET, FAILED);
const silent = (atMs: number): Traffic => request(atMs, 5, FAILED);
const pushes = (atMs: number): Traffic => messages('pushed', atMs + 100);
const RESTARTED = { fault: 'restarted', traffic: started(4_000, 'db') } as const;
const WORKER = { normal: POLLS, traffic: poll(1_000, 1, REFUSED) };
const SUBSCRIBER = { normal: usually(pushes) };
const PUBLISHER = { normal: usually((atMs) => messages('sent', atMs)) };
const IDLE = { ...RESTARTED, normal: connection() };
const POLLER = { normal: RARE_POLLS };
const SILENT_WORKER =
  'violated: weak.no-recovery.silent(35 s); caller at []; kind.no-recovery.within(35 s); topic no-recovery';
const NO_MESSAGES =
  'violated: weak.no-recovery.subscription(35 s); caller at []; kind.no-recovery.within(35 s); remedy.no-recovery.subscription; topic no-recovery';
const reopened = (atMs: number) => [connection({ isOpen: false }, 1), connection({}, atMs)];

test.each<Row>([
  ['is still under the fault', {}, 'inconclusive: said.recovery-unseen; awaits recovery'],
  ['works again', recovering(4_000, works), 'holds: 4 witnesses; said.back(15 ms)'],
  ['does so after a delay', recovering(4_000, works, { fault: 'slow' }), 'holds: 4 witnesses'],
  ['does so after a hang', recovering(4_000, works, { fault: 'hung' }), 'holds: 4 witnesses'],
  [
    'does so at another replica',
    recovering(4_000, (atMs) => visit(atMs, 10, { to: 'db2' })),
    'holds: 4 witnesses; said.failed-over(db2, 15 ms)',
  ],
  [
    'gets messages again after a hang',
    recovering(4_000, pushes, { ...SUBSCRIBER, fault: 'hung' }),
    'holds: 4 witnesses; said.messages-resume(100 ms)',
  ],
  ['is idle for 4 s', recovering(4_000, nothing, IDLE), 'holds: 1 witnesses; said.idle'],
  ['is idle for less', recovering(3_999, nothing, IDLE), 'inconclusive: said.recovery-unseen; awaits recovery'],
  ['polls rarely, and never failed', { ...POLLER, afterMs: 0, traffic: poll(100) }, 'holds: 3 witnesses'],
  [
    'polls rarely, and failed once',
    { ...POLLER, afterMs: 0, traffic: [poll(100), poll(200, 1, REFUSED)] },
    'inconclusive: said.recovery-unseen; awaits recovery',
  ],
  [
    'polls rarely, and was cut',
    { ...POLLER, afterMs: 0, traffic: poll(100, 1, { isCut: true }) },
    'inconclusive: said.recovery-unseen; awaits recovery',
  ],
  [
    'polls rarely, and was held',
    { ...POLLER, afterMs: 9, traffic: poll(100, 4_901) },
    'inconclusive: said.recovery-unseen; awaits recovery',
  ],
  [
    'polls rarely, and exited',
    { ...POLLER, afterMs: 0, traffic: [poll(100), exited(200)] },
    'inconclusive: said.recovery-unseen; awaits recovery',
  ],
  [
    'polls rarely, and has not since a restart',
    { ...POLLER, ...RESTARTED, afterMs: 0 },
    'inconclusive: said.recovery-unseen; awaits recovery',
  ],
  [
    'polls rarely, and has since',
    { ...POLLER, afterMs: 9_000, traffic: [poll(100, 1, REFUSED), poll(8_000)] },
    'holds: 1 witnesses; said.recovers',
  ],
  [
    'polls rarely, and is silent',
    { ...POLLER, afterMs: 55_000, traffic: poll(100, 1, REFUSED) },
    'inconclusive: said.recovery-unseen',
  ],
  [
    'lost its callee',
    recovering(1_000, reset, { traffic: exited(2_000, { service: 'db' }) }),
    'inconclusive: said.exited(db); contrary',
  ],
  [
    'has exited itself',
    recovering(1_000, nothing, { traffic: exited(2_000) }),
    'inconclusive: said.recovery-unseen; awaits recovery',
  ],
  [
    'keeps failing',
    recovering(35_000, reset),
    'violated: weak.no-recovery(35 s); connection at [38005, 39005]; kind.no-recovery.within(35 s); topic no-recovery',
  ],
  [
    'fails, and then only pings',
    recovering(35_000, silent, { traffic: [query(6_000, 1, RESET), query(7_000, 1, { command: 'PING' })] }),
    'violated: weak.no-recovery(35 s); connection at [6000, 7000]; kind.no-recovery.within(35 s); topic no-recovery',
  ],
  [
    'makes no more calls',
    recovering(35_000, silent),
    'violated: weak.no-recovery.silent(35 s); caller at [38000, 39000]; kind.no-recovery.within(35 s); topic no-recovery',
  ],
  ['makes none as a worker', recovering(35_000, nothing, WORKER), SILENT_WORKER],
  ['makes none after a restart', recovering(35_000, nothing, { ...WORKER, ...RESTARTED }), SILENT_WORKER],
  [
    'reconnects, and only pings',
    recovering(35_000, (atMs) => [silent(atMs), query(atMs + 500, 1, { command: 'PING' })]),
    'violated: weak.no-recovery.connected(35 s); caller at [38000, 39000]; kind.no-recovery.within(35 s); remedy.no-recovery.answered; topic no-recovery',
  ],
  [
    'makes no call for three requests',
    recovering(35_000, (atMs, index) => (index < 3 ? silent(atMs) : [])),
    'violated: weak.no-recovery.silent(35 s); caller at [6000, 7000]; kind.no-recovery.within(35 s); topic no-recovery',
  ],
  [
    'makes none for two',
    recovering(35_000, (atMs, index) => (index < 2 ? silent(atMs) : [])),
    'inconclusive: said.recovery-unseen; contrary',
  ],
  [
    'was already silent during the fault',
    recovering(35_000, nothing, { normal: POLLS }),
    'inconclusive: said.recovery-unseen; contrary',
  ],
  [
    'stops publishing',
    recovering(35_000, nothing, PUBLISHER),
    'violated: weak.no-recovery.publisher(35 s); caller at []; kind.no-recovery.within(35 s); topic no-recovery',
  ],
  [
    'is refused by a callee that still starts',
    recovering(62_000, refusedVisit, { traffic: query(66_900, Infinity) }),
    'inconclusive: said.starting',
  ],
  [
    'is refused by a callee that serves others',
    recovering(62_000, refusedVisit, { traffic: query(6_000, 1, { from: 'other' }) }),
    'violated: weak.no-recovery(62 s); connection at [65005, 66005]; kind.no-recovery.within(62 s); topic no-recovery',
  ],
])('a caller that %s', (_, check, summary) => {
  expect(summaryOf(noRecovery, check)).toBe(summary);
});

const ASTRAY = { outcome: 'unanswered', command: null, isAstray: true } as const;
const astray = (atMs: number): Traffic => visit(atMs, 1, ASTRAY, FAILED);
const outside = (atMs: number, fields: Partial<Call> = REFUSED) => query(atMs, 1, { ...fields, to: OUTSIDE });
const moved = (traffic: Traffic, more: Check = {}): Check => ({
  fault: 'restarted',
  normal: VISITS,
  ...more,
  traffic: [started(4_000, 'db'), service('db', { addresses: 'new' }, 4_500), traffic],
});

test.each<Row>([
  [
    'calls the old address',
    recovering(45_000, astray, RESTARTED),
    'violated: weak.no-recovery.address(45 s); connection at [48005, 49005]; kind.no-recovery.address(45 s); topic address',
  ],
  [
    'waits on an open connection to it',
    recovering(45_000, silent, moved(query(6_000, Infinity, { isAstray: true }))),
    'violated: weak.no-recovery.dead-socket(45 s); connection at [6000]; remedy.no-recovery.dead-socket; topic timeout',
  ],
  [
    'makes no attempt after one that got no response',
    recovering(78_000, nothing, moved(query(3_000, 1, { outcome: 'unanswered', command: null }), SUBSCRIBER)),
    'violated: weak.no-recovery.subscription(78 s); caller at []; kind.no-recovery.within(78 s); remedy.no-recovery.connecting; topic no-recovery',
  ],
  [
    'may still be in that attempt',
    recovering(77_000, nothing, moved(query(3_000, 1, { outcome: 'unanswered', command: null }), SUBSCRIBER)),
    'inconclusive: said.recovery-unseen; awaits recovery',
  ],
  [
    'may still be in it, while a rare job works',
    recovering(
      50_000,
      nothing,
      moved([poll(3_000, 1, { outcome: 'unanswered', command: null }), query(9_000)], { normal: POLLS }),
    ),
    'inconclusive: said.recovery-unseen; awaits recovery',
  ],
  [
    'has failed to recover before, but is reconnecting now',
    recovering(9_000, nothing, {
      ...moved([poll(500, 1, REFUSED), poll(4_500, 1, REFUSED)], { normal: POLLS }),
      known: ['no-recovery'],
    }),
    'inconclusive: said.recovery-unseen; awaits recovery',
  ],
  [
    'has only just got out of it',
    recovering(
      70_000,
      nothing,
      moved([query(3_000, 1, { outcome: 'unanswered', command: null }), reopened(74_000)], SUBSCRIBER),
    ),
    'inconclusive: said.recovery-unseen; awaits recovery',
  ],
  [
    'called it last during the restart',
    recovering(45_000, silent, moved(query(4_900, 1, ASTRAY))),
    'violated: weak.no-recovery.address(45 s); connection at []; kind.no-recovery.address(45 s); topic address',
  ],
  [
    'called it then, and the new one since',
    recovering(45_000, reset, moved(query(4_900, 1, ASTRAY))),
    'violated: weak.no-recovery(45 s); connection at [48005, 49005]; kind.no-recovery.within(45 s); topic no-recovery',
  ],
  [
    'called it afterwards, and was never answered since',
    recovering(45_000, reset, moved(query(5_000, 1, ASTRAY))),
    'violated: weak.no-recovery.address(45 s); connection at [48005, 49005]; kind.no-recovery.address(45 s); topic address',
  ],
  [
    'called it, and has been answered since',
    recovering(45_000, silent, moved([query(6_000, 1, ASTRAY), query(7_000), query(7_100)])),
    'violated: weak.no-recovery.connected(45 s); caller at [48000, 49000]; kind.no-recovery.within(45 s); remedy.no-recovery.answered; topic no-recovery',
  ],
  [
    'was answered, and then called it',
    recovering(45_000, silent, moved([query(6_000), query(7_000, 1, ASTRAY)])),
    'violated: weak.no-recovery.address(45 s); connection at [6000, 7000]; kind.no-recovery.address(45 s); topic address',
  ],
  [
    'calls an address that no container has',
    recovering(45_000, silent, moved(outside(4_500))),
    'violated: weak.no-recovery.address(45 s); connection at []; kind.no-recovery.address(45 s); topic address',
  ],
  [
    'did so only before the new one was known',
    recovering(45_000, silent, moved(outside(4_499))),
    'violated: weak.no-recovery.silent(45 s); caller at [48000, 49000]; kind.no-recovery.within(45 s); topic no-recovery',
  ],
  [
    'calls a third party with success',
    recovering(45_000, silent, moved(outside(6_000, {}))),
    'violated: weak.no-recovery.silent(45 s); caller at [48000, 49000]; kind.no-recovery.within(45 s); topic no-recovery',
  ],
  [
    'always calls a third party on that port',
    recovering(45_000, silent, moved(outside(6_000), { normal: [VISITS, outside(-15_500)] })),
    'violated: weak.no-recovery.silent(45 s); caller at [48000, 49000]; kind.no-recovery.within(45 s); topic no-recovery',
  ],
  [
    'subscribes at the old address',
    recovering(45_000, nothing, moved(query(6_000, 1, ASTRAY), SUBSCRIBER)),
    'violated: weak.no-recovery.address(45 s); connection at [6000]; kind.no-recovery.address(45 s); topic address',
  ],
  [
    'has a stale subscription beside calls that work',
    recovering(45_000, works, moved(query(49_900, 1, ASTRAY), { normal: [VISITS, usually(pushes)] })),
    'violated: weak.no-recovery.resubscribe(45 s); caller at [49005, 49900]; kind.no-recovery.resubscribe; remedy.no-recovery.resubscribe; topic subscription',
  ],
  [
    'reconnected before the restart was seen to end',
    recovering(35_000, nothing, moved(reopened(4_001), SUBSCRIBER)),
    'violated: weak.no-recovery.resubscribe(35 s); caller at []; kind.no-recovery.resubscribe; remedy.no-recovery.resubscribe; topic subscription',
  ],
  ['was connected only before it', recovering(35_000, nothing, moved(reopened(4_000), SUBSCRIBER)), NO_MESSAGES],
])('after a restart, a caller that %s', (_, check, summary) => {
  expect(summaryOf(noRecovery, check)).toBe(summary);
});

const publish = callsOf({ ...DB, from: 'shop', protocol: 'amqp', command: 'publish' });
const SHOP = { ...DB, from: 'shop' };
const beside = (normal: Traffic, traffic: Traffic = []): Check =>
  recovering(35_000, nothing, { normal: [SUBSCRIBER.normal, normal], traffic });
const PRODUCER = usually((atMs) => publish(atMs));
const ack = callsOf({ ...DB, protocol: 'amqp', command: 'get' });

test.each<Row>([
  ['does not reconnect', beside([]), NO_MESSAGES],
  [
    'reconnects, and gets no message',
    beside([], reopened(6_000)),
    'violated: weak.no-recovery.resubscribe(35 s); caller at []; kind.no-recovery.resubscribe; remedy.no-recovery.resubscribe; topic subscription',
  ],
  ['has a producer that has stopped', beside(PRODUCER), 'inconclusive: said.producers-idle'],
  ['has one that fails', beside(PRODUCER, publish(6_000, 1, REFUSED)), 'inconclusive: said.producers-idle'],
  [
    'has one that works again, and one that does not',
    beside(
      [PRODUCER, usually((atMs) => publish(atMs, 1, { from: 'till' }))],
      [publish(6_000, 1, REFUSED), publish(7_000)],
    ),
    NO_MESSAGES,
  ],
  [
    'has one whose messages arrive nowhere',
    beside([PRODUCER, publish(-15_000, 1, { seenBy: 'callee' })], publish(7_000)),
    'inconclusive: said.producers-idle',
  ],
  ['has one that rarely sends', beside(publish(-15_000)), NO_MESSAGES],
  ['has only another subscriber beside it', beside(usually((atMs) => messages('pushed', atMs, SHOP))), NO_MESSAGES],
  [
    'is not the one whose producer has stopped',
    beside([
      usually((atMs) => publish(atMs, 1, { to: 'other' })),
      usually((atMs) => messages('pushed', atMs, { from: 'till', to: 'other', port: 1 })),
    ]),
    NO_MESSAGES,
  ],
  [
    'pulls from a queue whose producer has stopped',
    recovering(35_000, nothing, {
      normal: [usually((atMs) => ack(atMs)), PRODUCER, usually((atMs) => ack(atMs, 1, { to: 'other' }))],
      traffic: ack(1_000, 1, REFUSED),
    }),
    'inconclusive: said.producers-idle',
  ],
  [
    'pulls from a queue without a known producer',
    recovering(35_000, nothing, { normal: usually((atMs) => ack(atMs)), traffic: ack(1_000, 1, REFUSED) }),
    SILENT_WORKER,
  ],
  [
    'is only a client of a database that others use',
    recovering(35_000, nothing, { ...WORKER, normal: [POLLS, usually((atMs) => poll(atMs, 1, SHOP))] }),
    SILENT_WORKER,
  ],
  [
    'gets a message every 8 s beside its calls',
    recovering(51_000, works, { normal: [VISITS, usually(pushes, 8_000)] }),
    'violated: weak.no-recovery.resubscribe(51 s); caller at [54005, 55005]; kind.no-recovery.resubscribe; remedy.no-recovery.resubscribe; topic subscription',
  ],
  [
    'got only one message beside its calls',
    recovering(35_000, works, { normal: [VISITS, pushes(-15_000)] }),
    'inconclusive: said.recovery-unseen; contrary',
  ],
  [
    'gets a message every 8 s, and makes no call',
    recovering(55_000, nothing, { normal: usually(pushes, 8_000), ...RESTARTED }),
    'inconclusive: said.recovery-unseen',
  ],
  [
    'was idle on a broker',
    recovering(35_000, nothing, {
      fault: 'restarted',
      normal: connection({ protocol: 'amqp' }),
      traffic: connection({ protocol: 'amqp', isOpen: false }, 1),
    }),
    NO_MESSAGES,
  ],
])('a subscriber that %s', (_, check, summary) => {
  expect(summaryOf(noRecovery, check)).toBe(summary);
});
