/** What packets show of lost writes, without the audit. */
import { expect, test } from 'vitest';
import type { Call } from '../recording/events.ts';
import {
  connection,
  every,
  FAILED,
  query,
  REFUSED,
  request,
  RESET,
  usually,
  visit,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { falseSuccess } from './false-success.ts';
import { summaryOf, type Row } from './result.testing.ts';

const POST = { command: 'POST /orders', status: 201 };
const WRITE = { command: 'INSERT orders', write: 'once' } as const;
const post = (atMs: number, tookMs = 50, fields: Partial<Call> = {}) => request(atMs, tookMs, { ...POST, ...fields });
const insert = (atMs: number, fields: Partial<Call> = {}) => query(atMs, 5, { ...WRITE, ...fields });
const order = (atMs: number, fields: Partial<Call> = {}) => [post(atMs), insert(atMs + 5, fields)];
const ORDERS = usually((atMs) => order(atMs));

/** Two orders succeed although the database refuses them, and then all is well for 35 s. */
const SWALLOWED = [query(-1, 3, RESET), post(0), [0, 10, 20, 60].map((atMs) => query(atMs, 1, REFUSED)), post(100)];
const swallowing = (traffic: Traffic = [], more: Check = {}): Check => ({
  normal: ORDERS,
  traffic: [SWALLOWED, order(6_000), traffic],
  afterMs: 35_000,
  ...more,
});
const LOST = 'violated: weak.false-success(POST /orders, 2, 201); connection at [0, 0, 10]';
const UNSEEN = 'inconclusive: said.write-unseen(POST /orders); final';
const NONE = 'not-applicable: no request that may write here succeeded';
const ARRIVED = 'unobservable: unseen.writes';
const SERVICE = { protocol: 'http' } as const;
const beside = (own: Partial<Call>, other: Partial<Call>) => ({
  normal: usually((atMs) => [
    order(atMs, own),
    query(atMs + 20, 5, { to: 'other', ...other }),
    query(atMs + 30, 5, { to: 'other' }),
  ]),
});
/** Five orders succeed under a hang, and `count` of their writes arrive. */
const hung = (count: number, fields: Partial<Call> = {}, traffic: Traffic = []): Check => ({
  fault: 'hung',
  normal: ORDERS,
  traffic: [
    every(100, 0, 500, (atMs, index) => [
      post(atMs),
      index < count ? query(atMs + 5, Infinity, { ...WRITE, ...fields }) : [],
    ]),
    post(900, 9, FAILED),
    traffic,
  ],
  afterMs: 35_000,
});

test.each<Row>([
  ['is audited', swallowing([], { isAudited: true }), 'not-applicable: the audit decides'],
  [
    'is only delayed',
    swallowing([], { fault: 'slow' }),
    'not-applicable: packets show lost writes only under an outage',
  ],
  ['fails its requests', { normal: ORDERS, traffic: post(0, 9, FAILED) }, NONE],
  ['writes for a GET', { normal: usually((atMs) => visit(atMs, 5, WRITE)), traffic: request(0) }, NONE],
  [
    'only reads for a POST, beside a job that writes',
    swallowing([], { normal: usually((atMs) => [post(atMs), query(atMs + 5), insert(atMs + 500)]) }),
    NONE,
  ],
  ['gets a write past the fault', swallowing(order(200)), 'not-applicable: the fault was not in force'],
  ['gets only a read past it, and a write that began earlier', swallowing([query(200), insert(-2)]), LOST],
  [
    'acknowledges orders that never arrive',
    swallowing([post(-10), post(200, 9, FAILED), post(4_990), insert(4_995, REFUSED), request(300)], {
      normal: [ORDERS, usually((atMs) => visit(atMs + 500, 5, WRITE))],
    }),
    LOST,
  ],
  [
    'may still send them',
    swallowing([], { afterMs: 34_999 }),
    'inconclusive: said.writes-unsure; awaits recovery; contrary',
  ],
  ['is still under the fault', { normal: ORDERS, traffic: SWALLOWED }, UNSEEN],
  [
    'writes for four orders in five',
    swallowing([], {
      normal: usually((atMs, index) => (index % 5 === 0 ? [post(atMs), query(atMs + 5)] : order(atMs)), 850),
    }),
    LOST,
  ],
  [
    'writes for fewer',
    swallowing([], {
      normal: usually((atMs, index) => (index % 3 === 0 ? [post(atMs), query(atMs + 5)] : order(atMs))),
    }),
    UNSEEN,
  ],
  ['writes to a service, and only reads elsewhere', swallowing([], beside(SERVICE, {})), LOST],
  ['writes to a service, and elsewhere', swallowing([], beside(SERVICE, WRITE)), UNSEEN],
  ['writes to a database, and elsewhere', swallowing([], beside({}, WRITE)), LOST],
  [
    'writes to a service, behind a proxy that forwards the order',
    swallowing([], {
      normal: [
        beside(SERVICE, {}).normal,
        usually((atMs) => [post(atMs + 500, 50, { to: 'web' }), insert(atMs + 505, { from: 'web' })]),
      ],
    }),
    LOST,
  ],
  ['keeps them somewhere new', swallowing(insert(30, { to: 'spool' })), UNSEEN],
  ['sends a batch afterwards', swallowing(insert(30_000, { command: 'COPY orders', to: 'spool' })), UNSEEN],
  [
    'fails to keep them, or only reads there',
    swallowing([insert(30, { to: 'spool', ...REFUSED }), query(40, 1, { to: 'spool' })]),
    LOST,
  ],
  ['makes one up later', swallowing(insert(38_499)), UNSEEN],
  ['has a last write whose request is not yet reported', swallowing(insert(38_500)), LOST],
  [
    'makes one up, beside requests that failed or ended earlier',
    swallowing([insert(7_000), post(8_000, 9, FAILED)]),
    UNSEEN,
  ],
  [
    'later fails a write, reads, and writes in a job',
    swallowing([insert(7_000, RESET), query(8_000), insert(9_000, { command: 'INSERT log' })], {
      normal: [ORDERS, usually((atMs) => insert(atMs + 500, { command: 'INSERT log' }))],
    }),
    LOST,
  ],
  ['finishes an order that began under the fault', swallowing([post(4_990), insert(5_010)]), LOST],
  ['gets four writes in five to a hung callee', hung(4), ARRIVED],
  ['gets fewer there', hung(3, {}, [query(50, Infinity), insert(60, RESET), query(5_000, Infinity, WRITE)]), UNSEEN],
  ['gets them to another replica', hung(4, { to: 'db2' }), ARRIVED],
  ['gets them to another port', hung(4, { port: 1 }), UNSEEN],
  ['is not the one whose writes arrive', hung(4, { from: 'other' }), UNSEEN],
  ['gets a write past it at its very start', swallowing(insert(0)), 'not-applicable: the fault was not in force'],
  ['gets them there at the end of the hang', hung(3, {}, query(4_999, Infinity, WRITE)), ARRIVED],
  [
    'writes to a service and elsewhere, and has an idle connection',
    swallowing([], { normal: [beside(SERVICE, WRITE).normal, connection({ to: 'idle' })] }),
    UNSEEN,
  ],
])('a caller that %s', (_, check, summary) => {
  expect(summaryOf(falseSuccess, check)).toBe(summary);
});

/** An order in a transaction, and the calls that follow its COMMIT. */
function transaction(
  atMs: number,
  ofCommit: Partial<Call> = {},
  ofRequest: Partial<Call> = {},
  ...later: Partial<Call>[]
): Traffic {
  const calls = [WRITE, { command: 'COMMIT', ...ofCommit }, ...later];
  return [
    post(atMs, 100, ofRequest),
    calls.map((fields, index) => query(atMs + 5 + 10 * index, 5, { callerPort: atMs, ...fields })),
  ];
}
const cutting = (make: (atMs: number) => Traffic, more: Check = {}): Check => ({
  fault: 'cut',
  normal: usually((atMs) => transaction(atMs)),
  traffic: [make(0), make(1_000)],
  afterMs: 2_000,
  ...more,
});
const IGNORED = 'violated: weak.false-success.commit(POST /orders, 2, 201); connection at [0, 15]';
const UNCUT = 'not-applicable: no call was cut';

test.each<Row>([
  ['succeeds after a failed COMMIT', cutting((atMs) => transaction(atMs, RESET)), IGNORED],
  ['does so after a ROLLBACK', cutting((atMs) => transaction(atMs, RESET, {}, { command: 'ROLLBACK' })), IGNORED],
  [
    'does so only once',
    cutting((atMs) => transaction(atMs, RESET, atMs === 0 ? {} : FAILED)),
    'inconclusive: said.writes-unsure',
  ],
  [
    'does so once, and fails between',
    cutting((atMs) => [transaction(atMs, RESET), transaction(atMs + 200, RESET, FAILED), transaction(atMs + 400)]),
    IGNORED,
  ],
  [
    'does so while the fault lasts',
    { fault: 'cut', normal: ORDERS, traffic: [transaction(0, RESET), transaction(1_000, RESET)] },
    UNCUT,
  ],
  [
    'does so for a GET',
    cutting((atMs) => transaction(atMs, RESET, { command: 'GET /' }), {
      normal: usually((atMs) => transaction(atMs, {}, { command: 'GET /' })),
    }),
    UNCUT,
  ],
  ['fails after it', cutting((atMs) => transaction(atMs, RESET, FAILED)), UNCUT],
  ['checks whether it arrived', cutting((atMs) => transaction(atMs, RESET, {}, { command: 'SELECT orders' })), UNCUT],
  [
    'fails to check that',
    cutting((atMs) => transaction(atMs, RESET, {}, { command: 'SELECT orders', ...RESET })),
    UNCUT,
  ],
  ['may have failed in another request', cutting((atMs) => [transaction(atMs, RESET), post(atMs, 100, FAILED)]), UNCUT],
])('under cuts, a caller that %s', (_, check, summary) => {
  expect(summaryOf(falseSuccess, check)).toBe(summary);
});

const CUT = { isCut: true } as const;
const cutOnce = (traffic: Traffic, normal: Traffic = ORDERS): Check => ({
  fault: 'cut',
  normal,
  traffic,
  afterMs: 2_000,
});
const SURVIVES = 'inconclusive: said.cut-unseen(POST /orders); final';
const NO_WRITE = 'not-applicable: the connection carries no write';
const TWO_PAGES = [ORDERS, usually((atMs) => visit(atMs + 500))];

test.each<Row>([
  ['succeeds', cutOnce(order(0, CUT)), SURVIVES],
  ['succeeds, although its write was not served', cutOnce(order(0, { isUnserved: true })), SURVIVES],
  ['fails', cutOnce([post(0, 50, FAILED), insert(5, CUT), order(100)]), ARRIVED],
  ['has not ended', cutOnce([post(0, Infinity), insert(5, CUT)]), ARRIVED],
  ['may be either of two, of which one fails', cutOnce([post(0), post(5, 50, FAILED), insert(5, CUT)]), ARRIVED],
  [
    'is one of two that were both cut, of which one fails',
    cutOnce([post(0), post(1, 50, FAILED), insert(5, CUT), insert(6, CUT)]),
    SURVIVES,
  ],
  [
    'is one of three, and the two that fail account for both cuts',
    cutOnce([post(0), post(1, 90, FAILED), post(2, 10, FAILED), insert(5, CUT), insert(20, CUT)]),
    ARRIVED,
  ],
  [
    'succeeds, beside one that failed before the cut and one that began after it',
    cutOnce([post(0, 4, FAILED), post(1), insert(5, CUT), post(6, 9, FAILED)]),
    SURVIVES,
  ],
  ['was only reading', cutOnce([post(0), query(5, 5, CUT)], TWO_PAGES), ARRIVED],
  ['is a GET', cutOnce([request(0), insert(5, CUT)], TWO_PAGES), ARRIVED],
  [
    'belongs to a job that writes',
    cutOnce(
      [post(0), insert(5, { ...CUT, command: 'INSERT log' })],
      [ORDERS, usually((atMs) => insert(atMs + 500, { command: 'INSERT log' }))],
    ),
    ARRIVED,
  ],
  [
    'is a POST that only reads',
    cutOnce(
      query(5, 5, CUT),
      usually((atMs) => [post(atMs), query(atMs + 5)]),
    ),
    NO_WRITE,
  ],
  [
    'is a GET that may write',
    cutOnce(
      query(5, 5, CUT),
      usually((atMs) => visit(atMs, 5, WRITE)),
    ),
    NO_WRITE,
  ],
  [
    'does not exist, and a job writes',
    cutOnce(
      query(5, 5, CUT),
      usually((atMs) => insert(atMs)),
    ),
    ARRIVED,
  ],
  [
    'does not exist, and a job only may',
    cutOnce(
      query(5, 5, CUT),
      usually((atMs) => query(atMs, 5, { command: 'CALL' })),
    ),
    NO_WRITE,
  ],
])('the request of a call that was cut %s', (_, check, summary) => {
  expect(summaryOf(falseSuccess, check)).toBe(summary);
});
