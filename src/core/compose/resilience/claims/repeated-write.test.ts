/** What packets show of repeated writes, and whether a cut has met the writes that the audit counts. */
import { expect, test } from 'vitest';
import type { Call } from '../recording/events.ts';
import {
  every,
  POLLS,
  query,
  request,
  SENT,
  usually,
  visit,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { repeatedWrite } from './repeated-write.ts';
import { summaryOf, type Row } from './result.testing.ts';

const CUT = { isCut: true } as const;
const UNSERVED = { isUnserved: true, outcome: 'reset' } as const;
const post = (atMs: number, fields: Partial<Call> = {}, tookMs = 100) =>
  request(atMs, tookMs, { command: 'POST /orders', ...fields });
const insert = (atMs: number, fields: Partial<Call> = {}) =>
  query(atMs, 5, { command: 'INSERT orders', write: 'once', hash: String(atMs), ...fields });
/** A request, and a write every 10 ms. */
const order = (atMs: number, ...writes: Partial<Call>[]) => [
  post(atMs),
  writes.map((fields, index) => insert(atMs + 5 + 10 * index, fields)),
];
const orders = (...writes: Partial<Call>[]) => usually((atMs) => order(atMs, ...writes));
const cut = (traffic: Traffic, normal: Traffic = orders({}), more: Check = {}): Check => ({
  fault: 'cut',
  normal,
  traffic,
  afterMs: 1_500,
  ...more,
});

const TWICE = 'violated: weak.repeated-write(INSERT orders); connection at [0, 5, 15]; topic repeated-write';
const MAYBE = 'inconclusive: said.may-repeat(INSERT orders); contrary';
const SURVIVES = 'inconclusive: said.cut-unseen(POST /orders); final';
const UNSEEN = 'unobservable: unseen.writes';
const HTTP = { protocol: 'http', command: 'POST /charges' } as const;
const REPLICA = { to: 'db2' };
const ALTERNATING = usually((atMs, index) => order(atMs, index % 2 === 0 ? {} : REPLICA));
const committed = (atMs: number, ofCommit: Partial<Call> = {}, ofWrite: Partial<Call> = {}) => [
  insert(atMs, { callerPort: atMs, ...ofWrite }),
  query(atMs + 6, 2, { command: 'COMMIT', callerPort: atMs, ...ofCommit }),
];
const TRANSACTIONS = usually((atMs) => [post(atMs), committed(atMs + 5)]);

test.each<Row>([
  [
    'meets another fault',
    cut([], orders({}), { fault: 'refused' }),
    'not-applicable: packets show repeated writes only under `cut`',
  ],
  [
    'has had no write cut yet',
    { fault: 'cut', normal: orders({}), traffic: order(0, {}) },
    'inconclusive: said.no-write-cut; awaits fault',
  ],
  ['had none cut', cut(order(0, {}), orders({}), { afterMs: 0 }), 'not-applicable: no call was cut'],
  [
    'normally makes no such write',
    { fault: 'cut', normal: orders({ write: 'idempotent' }) },
    'not-applicable: no call was cut',
  ],
  [
    'is still under the fault',
    { fault: 'cut', normal: orders({}), traffic: order(0, CUT) },
    'inconclusive: said.recovery-unseen; awaits recovery',
  ],
  [
    'may have a retry that is not yet reported',
    cut(order(0, CUT), orders({}), { afterMs: 1_499 }),
    'inconclusive: said.recovery-unseen; awaits recovery',
  ],
  ['sends its write again', cut(order(0, CUT, {})), TWICE],
  ['does so, while others send theirs once', cut([order(0, CUT, {}), post(1_000), post(2_000)]), TWICE],
  [
    'does so the moment that it ends',
    cut([post(0), insert(5, CUT), insert(10), post(1_000)]),
    'violated: weak.repeated-write(INSERT orders); connection at [0, 5, 10]; topic repeated-write',
  ],
  [
    'does so after the fault',
    cut([post(4_990), insert(4_995, CUT), insert(5_005)]),
    'violated: weak.repeated-write(INSERT orders); connection at [4990, 4995, 5005]; topic repeated-write',
  ],
  [
    'does so as its second write',
    cut([order(0, {}, CUT, {}), post(1_000)], orders({}, {})),
    'violated: weak.repeated-write(INSERT orders); connection at [0, 15, 25]; topic repeated-write',
  ],
  ['sends it once', cut([order(0, CUT), order(5_500, {})]), SURVIVES],
  ['has it rejected the second time', cut(order(0, CUT, { outcome: 'error' })), SURVIVES],
  ['always sends two', cut(order(0, CUT, {}), orders({}, {})), SURVIVES],
  [
    'sends two in one request of ten',
    cut(
      order(0, CUT, {}),
      usually((atMs, index) => (index === 0 ? order(atMs, {}, {}) : order(atMs, {})), 850),
    ),
    SURVIVES,
  ],
  [
    'seems to do so less often',
    cut(
      order(0, CUT, {}),
      usually((atMs, index) => (index === 0 ? order(atMs, {}, {}) : order(atMs, {})), 400),
    ),
    TWICE,
  ],
  [
    'also reads',
    cut(
      order(0, CUT, {}),
      usually((atMs) => [order(atMs, {}), query(atMs + 50)]),
    ),
    TWICE,
  ],
  ['sends two at once, beside a request without one', cut([post(0), insert(5, CUT), insert(9), post(1_000)]), SURVIVES],
  [
    'sends two that were not cut, beside one without',
    cut([order(0, {}, {}), post(1_000), order(2_000, CUT)]),
    SURVIVES,
  ],
  [
    'makes two writes too many, in requests that were not cut',
    cut([order(0, {}, {}, {}), order(1_000, CUT), request(2_000)]),
    MAYBE,
  ],
  [
    'makes three',
    cut([order(0, {}, {}, {}, {}), order(1_000, CUT)]),
    'violated: weak.repeated-write(INSERT orders); connection at [5, 15]; topic repeated-write',
  ],
  ['may have sent the second for another request', cut([post(0), post(0), insert(5, CUT), insert(15)]), SURVIVES],
  ['sends it again to Redis', cut(order(0, { ...CUT, protocol: 'redis' }, { protocol: 'redis' })), TWICE],
  ['sends it again to Memcached', cut(order(0, { ...CUT, protocol: 'memcached' }, { protocol: 'memcached' })), TWICE],
  [
    'sends it again to a service, perhaps with a key in its body',
    cut(order(0, { ...CUT, ...HTTP }, { ...HTTP, hash: 'a' }), orders(HTTP, { hash: 'a' })),
    'inconclusive: said.sent-twice(POST /charges); contrary; final',
  ],
  [
    'does so with the same body as other requests',
    cut(order(0, { ...CUT, ...HTTP }, { ...HTTP, hash: 'a' }), orders({ ...HTTP, hash: 'a' }, {})),
    'violated: weak.repeated-write(POST /charges); connection at [0, 5, 15]; topic repeated-write',
  ],
  ['sends it again to its other upstream', cut(order(0, CUT, REPLICA), ALTERNATING), TWICE],
  ['sends it there first', cut(order(0, { ...CUT, ...REPLICA }, {}), ALTERNATING), TWICE],
  ['sends it to an upstream that it never used before', cut(order(0, CUT, REPLICA)), TWICE],
  [
    'always writes to both',
    cut([order(0, CUT, REPLICA), post(1_000)], [orders({}, REPLICA), usually((atMs) => visit(atMs + 500))]),
    SURVIVES,
  ],
  ['writes to another port of the callee', cut(order(0, CUT, { port: 1 })), SURVIVES],
  ['is not the sender of the second', cut(order(0, CUT, { ...REPLICA, from: 'other' })), SURVIVES],
  [
    'sends another write twice to the other upstream',
    cut(
      order(0, CUT, { ...REPLICA, command: 'INSERT log' }, { ...REPLICA, command: 'INSERT log' }),
      orders({}, { command: 'INSERT log' }),
    ),
    SURVIVES,
  ],
  ['repeats a transaction whose COMMIT was cut', cut([post(0), committed(5, CUT), committed(15)], TRANSACTIONS), TWICE],
  ['repeats one that was rolled back', cut([post(0), insert(5, CUT), committed(15)], TRANSACTIONS), SURVIVES],
  [
    'repeats one whose write had failed',
    cut([post(0), committed(5, CUT, { outcome: 'error' }), committed(15)], TRANSACTIONS),
    SURVIVES,
  ],
  [
    'repeats one whose COMMIT was not served',
    cut([post(0), committed(5, UNSERVED), committed(15), order(900), committed(905, CUT)], TRANSACTIONS),
    SURVIVES,
  ],
  ['is one of two, with a write too many', cut([post(0), post(0), insert(5, CUT), insert(15), insert(25)]), MAYBE],
  [
    'sends it again beside a request that only reads',
    cut([request(0, 100), order(0, CUT, {})], [orders({}), usually((atMs) => visit(atMs + 500))]),
    TWICE,
  ],
  [
    'sends the same content as the next one',
    cut([order(0, { ...CUT, hash: 'a' }), order(1_000, { hash: 'a' })]),
    SURVIVES,
  ],
])('a request that %s', (_, check, summary) => {
  expect(summaryOf(repeatedWrite, check)).toBe(summary);
});

const SAME = { hash: 'a' };
const DISTINCT = usually((atMs) => insert(atMs));
const equal = (stepMs: number) => usually((atMs) => insert(atMs, SAME), stepMs);
const again = (afterMs: number, fields: Partial<Call> = SAME) => [
  insert(0, SAME),
  insert(1_000, { ...SAME, ...CUT }),
  insert(1_000 + afterMs, fields),
];

test.each<Row>([
  [
    'sends the same content again, which it normally never does',
    cut(again(2_000), [DISTINCT, POLLS, POLLS]),
    'violated: weak.repeated-write(INSERT orders); connection at [1000, 3000]; topic repeated-write',
  ],
  ['sends other content', cut(again(10, {}), DISTINCT), UNSEEN],
  ['sends the same to another callee', cut(again(10, { ...SAME, ...REPLICA }), DISTINCT), UNSEEN],
  ['repeats content that was not cut', cut([insert(0, SAME), insert(10, SAME), insert(900, CUT)], DISTINCT), UNSEEN],
  ['always sends the same, and now in less than half of its interval', cut(again(499), equal(1_000)), MAYBE],
  ['does so in half of it', cut(again(500), equal(1_000)), UNSEEN],
  ['was seen only once, and repeats within 1.5 s', cut(again(1_499), insert(-15_000)), MAYBE],
  ['repeats later', cut(again(1_500), insert(-15_000)), UNSEEN],
])('a job that %s', (_, check, summary) => {
  expect(summaryOf(repeatedWrite, check)).toBe(summary);
});

const audited = (traffic: Traffic, normal: Traffic = orders({})): Check => cut(traffic, normal, { isAudited: true });
const named = (command: string, count: number, fields: Partial<Call> = {}) =>
  every(10, 1_000, 1_000 + 10 * count, (atMs) => insert(atMs, { command, ...fields }));
const BOTH = order(0, CUT, UNSERVED, {});
const DECIDES = 'not-applicable: the audit decides';
const uncut = (names: string): string => `inconclusive: said.uncut(${names}); awaits fault`;
const unmarked = (atMs: number, command: string, fields: Partial<Call> = {}) => query(atMs, 1, { command, ...fields });
/** A command in which the tap sees no write, and that has been cut on one side. */
const cutOnce = (
  command: string,
  fields: Partial<Call> = {},
  traffic: Traffic = unmarked(0, command, { ...fields, ...CUT }),
): Check =>
  audited(
    traffic,
    usually((atMs) => unmarked(atMs, command, fields)),
  );
const withLog = (count: number) =>
  usually((atMs, index) => order(atMs, {}, ...(index < count ? [{ command: 'INSERT log' }] : [])), 850);

test.each<Row>([
  [
    'before and after it is served',
    audited([BOTH, query(900), query(901), query(902), query(903)], [orders({}), POLLS]),
    DECIDES,
  ],
  ['only after', audited(order(0, CUT, {})), uncut('INSERT orders')],
  ['only before', audited(order(0, UNSERVED, {})), uncut('INSERT orders')],
  ['but not a second one of three requests in ten', audited(BOTH, withLog(3)), uncut('INSERT log')],
  ['but not a rarer one', audited(BOTH, withLog(2)), DECIDES],
  ['but not four new ones', audited([BOTH, ['D', 'C', 'B', 'A'].map((name) => named(name, 3))]), uncut('A, B, C')],
  [
    'under the name that it has on a new connection',
    audited([named('?', 9), named('A', 2)], orders({ command: '?' })),
    DECIDES,
  ],
  ['but not one that has shown its name three times', audited(named('A', 3), orders({ command: '?' })), uncut('A')],
  ['on one side, if it is a PostgreSQL procedure', cutOnce('CALL'), DECIDES],
  ['on one side, if it is a MySQL procedure', cutOnce('CALL', { protocol: 'mysql' }), DECIDES],
  ['at least once, if it is a procedure', cutOnce('CALL', {}, []), uncut('CALL')],
  ['on both sides, if it is a script', cutOnce('EVALSHA', { protocol: 'redis' }), uncut('EVALSHA')],
  ['on one side, if it gets no response', cutOnce('publish', { protocol: 'amqp', ...SENT }), DECIDES],
  ['on one side, if it commits nothing', cutOnce('COMMIT'), DECIDES],
  ['on both sides, also at its COMMIT', audited([BOTH, committed(900, CUT)], TRANSACTIONS), uncut('COMMIT')],
  [
    'on both sides, beside a procedure and a COMMIT of reads',
    audited(
      [BOTH, unmarked(900, 'CALL', CUT), unmarked(901, 'COMMIT', CUT)],
      [orders({}), usually((atMs) => [unmarked(atMs + 500, 'CALL'), unmarked(atMs + 600, 'COMMIT')])],
    ),
    DECIDES,
  ],
  [
    'beside a procedure in its transaction',
    audited(
      [BOTH, committed(900, CUT), committed(950, UNSERVED), unmarked(990, 'CALL', CUT)],
      [TRANSACTIONS, usually((atMs) => unmarked(atMs + 500, 'CALL'))],
    ),
    DECIDES,
  ],
  [
    'however many statements have no name',
    audited([], [orders({}), usually((atMs) => unmarked(atMs + 50, '?'), 100)]),
    uncut('INSERT orders'),
  ],
  ['also if it was seen only twice', audited([], [order(-15_000, {}), order(-14_000, {})]), uncut('INSERT orders')],
])('the audit needs a write that is cut %s', (_, check, summary) => {
  expect(summaryOf(repeatedWrite, check)).toBe(summary);
});

test.each([
  ['a list', [], /^violated: weak.repeated-write/],
  ['a queue, whose worker may recognise it', ['LPOP'], /^inconclusive: said.sent-twice/],
])('an entry is pushed twice to %s', (_, polls, summary) => {
  const push = { protocol: 'redis', command: 'RPUSH' } as const;
  const worker = polls.map((command) => usually((atMs) => query(atMs + 500, 1, { ...push, command })));
  const check = cut(order(0, { ...push, ...CUT, hash: 'a' }, { ...push, hash: 'a' }), [orders(push), worker]);
  expect(summaryOf(repeatedWrite, check)).toMatch(summary);
});
