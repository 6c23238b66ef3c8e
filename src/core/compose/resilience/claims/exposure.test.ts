import { expect, test } from 'vitest';
import type { Call } from '../recording/events.ts';
import {
  callsOf,
  DB,
  every,
  exited,
  factsOf,
  FAILED,
  FRONT,
  GAVE_UP,
  messages,
  poll,
  POLLS,
  query,
  RARE_POLLS,
  REFUSED,
  refusedVisit,
  request,
  RESET,
  started,
  usually,
  visit,
  VISITS,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import { exposure, faultWitnesses, firstUseMs, messagesFlow, patienceMs } from './exposure.ts';
import { summaryOf, type Row } from './result.testing.ts';

const FEW = 'inconclusive: said.few; awaits fault';
const refused = (count: number, stepMs = 10, startMs = 0) =>
  every(stepMs, startMs, startMs + count * stepMs, refusedVisit);
const cut = (count: number) => every(20, 0, 20 * count, (atMs) => visit(atMs, 1, { isCut: true }, FAILED));
const timedOut = (atMs: number) => visit(atMs, 500, GAVE_UP, FAILED);
const hung = (traffic: Traffic, faultMs: number, more: Check = {}): Check => ({
  fault: 'hung',
  traffic,
  faultMs,
  ...more,
});
const TLS = { protocol: 'tls', command: null } as const;
const encrypted = (traffic: Call[][]) => traffic.map(([first, ...rest]) => [first ? { ...first, ...TLS } : [], rest]);
const OTHER = { command: 'GET /other' };
const TWO_PAGES = [VISITS, usually((atMs) => visit(atMs + 500, 10, {}, OTHER))];
const read = callsOf({ ...DB, protocol: 'redis', command: 'BLPOP', callerPort: 7 }, 900);
const READER = { fault: 'hung', normal: usually((atMs) => read(atMs)), faultMs: 36_000, afterMs: 3_000 } as const;

test.each<Row>([
  ['60 requests in 3 s', { traffic: refused(60), faultMs: 3_000 }, 'holds: 60 witnesses'],
  ['60 requests in less', { traffic: refused(60), faultMs: 2_999 }, FEW],
  ['59 requests', { traffic: refused(59), faultMs: 5_504 }, FEW],
  ['one request, 4 s before the reports that are due', { traffic: refused(1), faultMs: 5_505 }, 'holds: 1 witnesses'],
  ['60 requests that may not all be reported', { traffic: refused(60, 10, 3_500), faultMs: 5_004 }, FEW],
  ['60 requests that are', { traffic: refused(60, 10, 3_500), faultMs: 5_005 }, 'holds: 60 witnesses'],
  [
    '60 calls of one request',
    { traffic: [request(0, 900, FAILED), every(10, 1, 600, (atMs) => query(atMs, 1, REFUSED))] },
    FEW,
  ],
  [
    '60 calls of a worker',
    { normal: POLLS, traffic: every(10, 0, 600, (atMs) => poll(atMs, 1, REFUSED)) },
    'holds: 60 witnesses',
  ],
  ['one call of a poller', { normal: RARE_POLLS, traffic: poll(0, 1, REFUSED) }, 'holds: 1 witnesses'],
  ['24 cuts', { fault: 'cut', traffic: cut(24) }, 'holds: 24 witnesses'],
  ['23 cuts among more requests', { fault: 'cut', traffic: [cut(23), visit(900)] }, FEW],
  [
    'no cut, although requests fail',
    { fault: 'cut', traffic: refused(60) },
    'inconclusive: said.silent; awaits fault; unused',
  ],
  [
    'requests that fail without a call',
    { traffic: every(10, 0, 600, (atMs) => request(atMs, 1, FAILED)) },
    'holds: 60 witnesses',
  ],
  [
    'requests that succeed without one',
    { traffic: every(10, 0, 600, (atMs) => request(atMs)), faultMs: 16_999 },
    'inconclusive: said.silent; awaits fault; unused',
  ],
  ['nothing for 17 s', { faultMs: 17_000 }, 'inconclusive: said.silent; unused'],
  [
    'nothing, within the interval of a poller',
    { normal: poll(-15_000), faultMs: 82_999 },
    'inconclusive: said.silent; awaits fault; unused',
  ],
  ['nothing after that', { normal: poll(-15_000), faultMs: 83_000 }, 'inconclusive: said.silent; unused'],
  [
    'fewer calls than got past it',
    { traffic: [refused(1), visit(995), visit(2_000)], faultMs: 9_000 },
    'inconclusive: said.not-in-force',
  ],
  ['as many as got past it', { traffic: [refused(1), query(-5), visit(2_000)], faultMs: 9_000 }, 'holds: 1 witnesses'],
  ['an exit', { traffic: [refused(2), exited(100)], faultMs: 3_000 }, 'holds: 1 witnesses'],
  ['an exit, too soon', { traffic: exited(100), faultMs: 2_999 }, FEW],
  ['an early request that still waits', hung([timedOut(0), visit(705, Infinity)], 33_004), FEW],
  ['one that has waited for 33 s', hung([timedOut(0), visit(705, Infinity)], 33_005), 'holds: 2 witnesses'],
  ['a later one that waits', hung([timedOut(0), visit(706, Infinity)], 9_000), 'holds: 2 witnesses'],
  [
    'an early one of another operation',
    hung([timedOut(0), visit(100, Infinity, {}, OTHER)], 9_000, { normal: TWO_PAGES }),
    FEW,
  ],
  ['one of two operations', { normal: TWO_PAGES, traffic: refused(60), faultMs: 7_504 }, FEW],
  [
    'one of two, for two more intervals',
    { normal: TWO_PAGES, traffic: refused(60), faultMs: 7_505 },
    'holds: 60 witnesses',
  ],
  [
    'one of two, while the other has not ended',
    { normal: TWO_PAGES, traffic: [refused(60), request(5_900, Infinity, OTHER)], faultMs: 6_000 },
    FEW,
  ],
  ['only calls that belong to no request', { traffic: query(0, 1, REFUSED), faultMs: 9_000 }, 'inconclusive: said.few'],
  [
    'a hang of a job',
    hung(poll(4_000, 1_000, GAVE_UP), 20_000, {
      normal: usually((atMs) => poll(atMs, 1, { command: 'SELECT other' })),
    }),
    'holds: 1 witnesses',
  ],
  [
    'requests whose status is encrypted',
    {
      normal: encrypted(VISITS),
      traffic: encrypted(every(1, 0, 1, (atMs) => visit(atMs, 1, REFUSED))),
      faultMs: 9_000,
    },
    'inconclusive: said.opaque',
  ],
  [
    'such requests under a hang',
    hung(encrypted([visit(0, 500, GAVE_UP)]), 9_000, { normal: encrypted(VISITS) }),
    'inconclusive: said.opaque',
  ],
  [
    'such requests under a delay',
    { fault: 'slow', normal: encrypted(VISITS), traffic: encrypted([visit(0, 210)]), faultMs: 12_000 },
    'holds: 1 witnesses',
  ],
  [
    'such requests that are reset',
    { normal: encrypted(VISITS), traffic: encrypted([visit(0, 1, REFUSED, RESET)]), faultMs: 9_000 },
    'holds: 1 witnesses',
  ],
  [
    'a blocking read that reconnects',
    { ...READER, traffic: [read(-3_000), read(37_000, 9, { callerPort: 8 })] },
    'holds: 1 witnesses; said.lets-go',
  ],
  [
    'one that also goes on with its connection',
    { ...READER, traffic: [read(-3_000), read(37_000, 9, { callerPort: 8 }), read(38_000)] },
    'inconclusive: said.silent; unused',
  ],
  [
    'one whose earlier connection is unknown',
    { ...READER, normal: read(-17_001), faultMs: 90_000, traffic: read(91_000, 9, { callerPort: 8 }) },
    'inconclusive: said.silent; unused',
  ],
  [
    'one for less than 36 s',
    { fault: 'hung', normal: READER.normal, faultMs: 35_999 },
    'inconclusive: said.silent; awaits fault; unused',
  ],
  [
    'one call, after two that got past it at its start',
    { traffic: [visit(-5), visit(-5), refused(1, 10, 100)], faultMs: 9_000 },
    'inconclusive: said.not-in-force',
  ],
  [
    'a blocking read beside other commands',
    {
      ...READER,
      normal: [READER.normal, POLLS],
      traffic: [read(-3_000), read(37_000, 9, { callerPort: 8 }), poll(38_000, 1, { callerPort: 7 })],
    },
    'holds: 1 witnesses; said.lets-go',
  ],
  [
    'a refusal of a job whose calls have another name',
    { normal: POLLS, traffic: poll(0, 1, { ...RESET, command: 'SELECT other' }), faultMs: 20_000 },
    'inconclusive: said.few',
  ],
])('a fault that meets %s', (_, check, summary) => {
  expect(summaryOf({ evaluate: exposure }, check)).toBe(summary);
});

/** Of 10 requests, only `count` reach the connection. */
const reaching = (count: number, company: string[], fields: Partial<Call> = REFUSED): Check => ({
  traffic: every(100, 0, 1_000, (atMs, index) =>
    index < count ? visit(atMs, 1, fields, FAILED) : request(atMs, 1, FAILED),
  ),
  faultMs: 10_000,
  company,
});
const page = callsOf({ ...FRONT, to: 'web', protocol: 'http', command: 'GET /page', status: 200 }, 40);
const proxied = (atMs: number, fields: Partial<Call> = {}) => [
  page(atMs),
  request(atMs + 5, 20, { from: 'web', seenBy: 'caller' }),
  query(atMs + 10, 1, fields),
];
/** Of 10 requests, only two get past `web`. */
const behindProxy = (fields: Partial<Call>): Check => ({
  normal: usually((atMs) => proxied(atMs)),
  traffic: every(100, 0, 1_000, (atMs, index) => (index < 2 ? proxied(atMs, fields) : page(atMs))),
  faultMs: 10_000,
  company: ['web'],
});

test.each<Row>([
  ['the caller, and few calls are made', reaching(4, ['api']), 'inconclusive: said.concurrent'],
  ['the caller, and half of them are', reaching(5, ['api']), 'holds: 5 witnesses'],
  ['only the callee', reaching(4, ['db']), 'holds: 4 witnesses'],
  ['a proxy that passes on few requests', behindProxy(REFUSED), 'inconclusive: said.concurrent'],
  ['such a proxy, under a cut', { ...behindProxy({ isCut: true }), fault: 'cut' }, 'holds: 2 witnesses'],
  [
    'nothing, although a proxy passes on few requests',
    { ...behindProxy(REFUSED), company: ['db', 'other'] },
    'holds: 2 witnesses',
  ],
  [
    'the caller, whose cache serves most requests anyway',
    { ...reaching(3, ['api']), normal: usually((atMs, index) => (index % 3 === 0 ? visit(atMs) : request(atMs))) },
    'holds: 3 witnesses',
  ],
])('a concurrent fault that shares %s', (_, check, summary) => {
  expect(summaryOf({ evaluate: exposure }, check)).toBe(summary);
});

const SUBSCRIBER = usually((atMs) => messages('pushed', atMs));
const RARE = usually((atMs) => messages('sent', atMs), 8_000);
const FLOWING = every(1_000, 0, 9_000, (atMs) => messages('pushed', atMs));

test.each<Row>([
  ['stop for 8 s', { normal: SUBSCRIBER, faultMs: 8_000 }, 'holds: 7 witnesses'],
  ['stop for less', { normal: SUBSCRIBER, faultMs: 7_999 }, FEW],
  ['pass a refusal', { normal: SUBSCRIBER, traffic: FLOWING, faultMs: 4_500 }, 'inconclusive: said.not-in-force'],
  ['pass a delay', { fault: 'slow', normal: SUBSCRIBER, traffic: FLOWING, faultMs: 4_500 }, 'holds: 12 witnesses'],
  ['pass a delay for less than 4.5 s', { fault: 'slow', normal: SUBSCRIBER, traffic: FLOWING, faultMs: 4_499 }, FEW],
  ['stop under a delay', { fault: 'slow', normal: SUBSCRIBER, faultMs: 8_000 }, 'inconclusive: said.silent'],
  ['pass a hang for less than 8 s', hung(FLOWING, 7_999, { normal: SUBSCRIBER }), FEW],
  ['pass a hang for 8 s', hung(FLOWING, 8_000, { normal: SUBSCRIBER }), 'holds: 15 witnesses'],
  ['are rare, and not yet due', { normal: RARE, faultMs: 12_999 }, 'inconclusive: said.silent; awaits fault; unused'],
  ['are rare, and overdue', { normal: RARE, faultMs: 13_000 }, 'inconclusive: said.silent; unused'],
  [
    'are rare, and were refused',
    { normal: RARE, traffic: query(100, 1, REFUSED), faultMs: 8_000 },
    'holds: 1 witnesses',
  ],
  [
    'are rare, and were delayed',
    { fault: 'slow', normal: RARE, traffic: messages('sent', 100), faultMs: 30_000 },
    'holds: 3 witnesses',
  ],
])('messages that %s', (_, check, summary) => {
  expect(summaryOf({ evaluate: exposure }, check)).toBe(summary);
});

test.each<Row>([
  [
    'of the callee',
    { fault: 'restarted', traffic: [started(-1, 'db'), started(0, 'db'), started(1)] },
    'holds: 1 witnesses',
  ],
  [
    'of the callee, before the trial',
    { fault: 'restarted', traffic: started(-1, 'db') },
    'inconclusive: said.not-restarted',
  ],
  ['after the signal', { fault: 'stop', signalMs: 100, traffic: started(100) }, 'holds: 1 witnesses'],
  [
    'before the signal',
    { fault: 'start', signalMs: 100, traffic: started(99) },
    'inconclusive: said.not-restarted; awaits fault',
  ],
  ['without a signal', { fault: 'stop', traffic: started(99) }, 'inconclusive: said.not-restarted; awaits fault'],
])('a restart %s', (_, check, summary) => {
  expect(summaryOf({ evaluate: exposure }, check)).toBe(summary);
});

test('messages flow if one arrived within two intervals of the end, and after the transition', () => {
  const flows = (atMs: number, faultMs: number, flow: 'pushed' | 'sent' = 'pushed') =>
    messagesFlow(factsOf({ normal: SUBSCRIBER, traffic: messages(flow, atMs), faultMs }));
  expect([
    flows(6_500, 10_000),
    flows(6_499, 10_000),
    flows(1_500, 2_000),
    flows(1_499, 2_000),
    flows(9_000, 10_000, 'sent'),
  ]).toEqual([true, false, true, false, false]);
});

test('without a call or a request, the traffic that the fault interrupted is its witness', () => {
  const traffic = [query(-3_000), messages('sent', -2_000), messages('pushed', -1_000)];
  expect(faultWitnesses(factsOf({ normal: usually((atMs) => poll(atMs)), traffic }))).toHaveLength(7 + 3);
  expect(faultWitnesses(factsOf({ normal: RARE }))).toHaveLength(2);
});

test('a call that was in flight meets the fault at its start', () => {
  expect(
    [query(-100, 200, RESET), query(100, 1, RESET), []].map((traffic) => firstUseMs(factsOf({ traffic }))),
  ).toEqual([0, 100, null]);
});

test('a caller that is known to lack a timeout is waited for only under a hang', () => {
  const waitsMs = (known: WeaknessKind[]) =>
    (['hung', 'slow', 'refused'] as const).map((fault) => patienceMs(factsOf({ fault, known })));
  expect([waitsMs([]), waitsMs(['no-timeout'])]).toEqual([
    [33_000, 29_000, 33_000],
    [33_000, 8_000, 8_000],
  ]);
});
