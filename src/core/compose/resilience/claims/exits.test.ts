/** The claims about a caller that exits, or stops calling. */
import { expect, test } from 'vitest';
import { HOST } from '../edge.ts';
import type { Call } from '../recording/events.ts';
import {
  DB,
  every,
  exited,
  FAILED,
  poll,
  POLLS,
  query,
  REFUSED,
  request,
  RESET,
  service,
  started,
  usually,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { callerEnds } from './caller-ends.ts';
import { crashes } from './crashes.ts';
import { poolLeak } from './pool-leak.ts';
import { summaryOf, type Row } from './result.testing.ts';

const FAILURES = [100, 200, 300].map((atMs) => query(atMs, 1, REFUSED));
const REVIVED = service('api', { restart: 'always' }, 1);
const onHost = (traffic: Traffic): Check => ({
  subject: { ...DB, from: HOST },
  normal: usually((atMs) => poll(atMs, 1, { from: HOST })),
  traffic: [exited(300, { service: HOST, exitCode: null }), traffic],
});

test.each<Row>([
  ['keeps running', { traffic: FAILURES }, 'holds: 3 witnesses'],
  [
    'exits',
    { traffic: [FAILURES, exited(300)] },
    'violated: weak.caller-ends(1); caller at [200, 300]; topic caller-ends',
  ],
  ['exits, and is restarted', { traffic: [REVIVED, exited(300)] }, 'holds: 1 witnesses'],
  [
    'exits, and is started by hand',
    { traffic: [exited(300), started(400)] },
    'violated: weak.caller-ends(1); caller at []; topic caller-ends',
  ],
  ['closes its port on the host', onHost([]), 'violated: weak.caller-ends.no-code; caller at []; topic caller-ends'],
  ['opens it again', onHost(started(900, HOST)), 'holds: 1 witnesses'],
])('caller-ends: a caller that %s', (_, check, summary) => {
  expect(summaryOf(callerEnds, check)).toBe(summary);
});

test.each<Row>([
  ['keeps running', { traffic: FAILURES }, 'holds: 3 witnesses'],
  ['stays down', { traffic: exited(300) }, 'not-applicable: the caller is not restarted, which `caller-ends` reports'],
  [
    'is restarted',
    { traffic: [REVIVED, FAILURES, exited(300), query(900, 1, REFUSED)] },
    'violated: weak.crashes(1); caller at [200, 300]; topic caller-ends',
  ],
  [
    'is restarted before its code is read',
    { traffic: [REVIVED, exited(300, { exitCode: null })] },
    'violated: weak.crashes.no-code; caller at []; topic caller-ends',
  ],
  [
    'is a worker that is restarted',
    { normal: POLLS, traffic: [REVIVED, exited(300)] },
    'holds: 1 witnesses; said.revived',
  ],
])('crashes: a caller that %s', (_, check, summary) => {
  expect(summaryOf(crashes, check)).toBe(summary);
});

const resets = (count: number, fields: (index: number) => Partial<Call> = () => RESET) =>
  every(100, 100, 100 + 100 * count, (atMs, index) => query(atMs, 100, fields(index)));
const spaced = (count: number, fields: (index: number) => Partial<Call> = () => RESET) =>
  every(200, 100, 100 + 200 * count, (atMs, index) => query(atMs, 10, fields(index)));
const UNSERVED = [request(6_000, 1, FAILED), request(7_000, 1, FAILED)];
const leaking = (traffic: Traffic, more: Check = {}): Check => ({
  traffic: [traffic, UNSERVED],
  afterMs: 35_000,
  ...more,
});
const OTHER_REASON = 'not-applicable: the calls have stopped for another reason, which `no-recovery` reports';

test.each<Row>([
  ['is still under the fault', {}, 'inconclusive: said.recovery-unseen; awaits recovery'],
  ['was only refused', leaking(FAILURES), 'not-applicable: the fault met no open connection'],
  ['calls again after resets', { traffic: [spaced(4), query(5_500)], afterMs: 1_000 }, 'holds: 4 witnesses'],
  [
    'calls again after cuts',
    {
      fault: 'cut',
      traffic: [spaced(4, (index) => ({ isCut: true, callerPort: index % 2 })), query(5_500)],
      afterMs: 1_000,
    },
    'holds: 2 witnesses; said.resets(2)',
  ],
  [
    'survives three resets, and then only pings',
    leaking([spaced(4), query(8_000, 1, { command: 'PING' })]),
    'violated: weak.pool-leak(4); connection at [500, 700, 7000]',
  ],
  [
    'does so on three connections',
    leaking(spaced(4, (index) => ({ ...RESET, callerPort: index % 3 }))),
    'violated: weak.pool-leak(3); connection at [500, 700, 7000]',
  ],
  ['does so on two', leaking(spaced(4, (index) => ({ ...RESET, callerPort: index % 2 }))), OTHER_REASON],
  ['survives only two', leaking(resets(4)), OTHER_REASON],
  [
    'survives only two cuts',
    leaking(
      spaced(3, () => ({ isCut: true })),
      { fault: 'cut' },
    ),
    OTHER_REASON,
  ],
  [
    'leaves three calls hanging',
    leaking(
      [100, 200, 300].map((atMs) => query(atMs, Infinity)),
      { fault: 'hung' },
    ),
    'violated: weak.pool-leak(3); connection at [200, 300, 7000]',
  ],
  ['still tries', leaking([spaced(4), query(8_000, 1, { command: 'PING' }), query(9_000, 1, RESET)]), OTHER_REASON],
  ['gets no request', { traffic: spaced(4), afterMs: 35_000 }, OTHER_REASON],
  ['has not had its time', leaking(spaced(4), { afterMs: 34_999 }), OTHER_REASON],
  [
    'is known to give up after other faults',
    leaking(spaced(4), { known: ['no-recovery'] }),
    'not-applicable: the caller also gives up after other faults',
  ],
  [
    'loses three connections at once, and is then only refused',
    leaking([query(1, 50, RESET), query(2, 50, RESET), query(3, 50, RESET), FAILURES]),
    OTHER_REASON,
  ],
])('pool-leak: a caller that %s', (_, check, summary) => {
  expect(summaryOf(poolLeak, check)).toBe(summary);
});
