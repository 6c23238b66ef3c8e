import { expect, test } from 'vitest';
import {
  every,
  exited,
  FAILED,
  GAVE_UP,
  messages,
  poll,
  POLLS,
  query,
  RARE_POLLS,
  REFUSED,
  request,
  SENT,
  service,
  started,
  usually,
  visit,
  VISITS,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { failsAtStart } from './fails-at-start.ts';
import { summaryOf, type Row } from './result.testing.ts';

/** The service starts at 1 s, and its dependencies are back at 5 s. */
const starting = (traffic: Traffic, more: Check = {}): Check => ({
  fault: 'start',
  signalMs: 1_000,
  traffic: [started(1_000), traffic],
  ...more,
});
const after = (afterMs: number, traffic: Traffic, more: Check = {}): Check => starting(traffic, { afterMs, ...more });
const TRIED = [query(2_000, 1, REFUSED), query(2_100, 1, REFUSED), query(2_200, 1, REFUSED)];
const each = (make: (atMs: number) => Traffic, endMs = 50_000) => every(1_000, 6_000, endMs, make);
const awaits = (...awaited: string[]) => service('api', { awaited }, 1);
const WITH_CACHE = { normal: [VISITS, usually((atMs) => poll(atMs + 500, 1, { to: 'cache' })), service('cache')] };
const WAITS = 'inconclusive: said.silent; awaits fault';
const RECOVERS = 'inconclusive: said.recovery-unseen; awaits recovery';
const UNSEEN = 'inconclusive: said.recovery-unseen; contrary';

test.each<Row>([
  [
    'has not started',
    { fault: 'start', signalMs: 1_000, traffic: [started(999), started(2_000, 'db')] },
    'inconclusive: said.not-restarted; awaits fault',
  ],
  ['has not tried its dependency for 30 s', starting([], { faultMs: 31_000 }), RECOVERS],
  [
    'has not for less',
    starting([query(999, 1, REFUSED), query(2_000), query(2_000, 1, { ...REFUSED, from: 'other' })], {
      faultMs: 30_999,
      normal: [VISITS, poll(-15_000, 1, { from: 'other' })],
    }),
    WAITS,
  ],
  ['first tried it 3 s ago', starting(TRIED), RECOVERS],
  ['first tried it later', starting(TRIED, { faultMs: 4_999 }), WAITS],
  ['tried it before it had a tap', starting(query(2_000, 1, { ...REFUSED, seenBy: 'callee' })), RECOVERS],
  ['tried it where only its own tap sees that', starting([query(-100, 1, { seenBy: 'callee' }), TRIED]), RECOVERS],
  ['sent it a datagram', starting(query(2_000, 0, SENT)), RECOVERS],
  ['exited 3 s ago', starting(exited(2_000)), RECOVERS],
  [
    'stays down',
    after(0, [TRIED, exited(2_300)]),
    'violated: weak.fails-at-start.exit(1); connection at [2000, 2100]; topic fails-at-start',
  ],
  [
    'stays down with an unknown code',
    after(0, exited(2_300, { exitCode: null })),
    'violated: weak.fails-at-start.exit(?); connection at []; topic fails-at-start',
  ],
  [
    'stays down, but Compose awaits what it tried',
    after(0, [awaits('db'), TRIED, exited(2_300)], WITH_CACHE),
    'holds: 1 witnesses; said.awaits-health',
  ],
  [
    'stays down, and Compose awaits only one dependency',
    after(0, [awaits('db'), exited(2_300)], WITH_CACHE),
    'violated: weak.fails-at-start.exit(1); connection at []; topic fails-at-start',
  ],
  [
    'stays down without the names of its upstreams',
    after(0, [awaits('db'), exited(2_300)], { isFollowUp: true }),
    'violated: weak.fails-at-start.name(1); connection at []; topic fails-at-start',
  ],
  ['keeps running without those names', after(0, [], { isFollowUp: true }), 'holds: 1 witnesses'],
  [
    'works again',
    after(3_000, [TRIED, request(5_100, 1, FAILED), request(5_200, 1, GAVE_UP), visit(6_500, 390)]),
    'holds: 7 witnesses; said.works-after(1.9 s)',
  ],
  [
    'works again as a worker',
    after(3_000, [TRIED, poll(6_490), request(7_000)], { normal: POLLS }),
    'holds: 7 witnesses; said.works-after(1.5 s)',
  ],
  [
    'works again, and rarely gets a request',
    after(3_000, [TRIED, query(6_490)], { normal: usually((atMs) => visit(atMs), 8_000) }),
    'holds: 7 witnesses; said.works-after(1.5 s)',
  ],
  [
    'works after its restart policy revived it',
    after(3_000, [exited(2_000), started(5_500), visit(6_500)]),
    'holds: 1 witnesses; said.revived; said.works-after(1.5 s)',
  ],
  ['works, but never met the outage', after(3_000, visit(6_500)), 'inconclusive: said.silent'],
  [
    'calls, but serves nothing yet',
    after(44_999, [TRIED, each((atMs) => [query(atMs), poll(atMs, 1, { to: 'cache' })])], WITH_CACHE),
    RECOVERS,
  ],
  ['calls, but serves nothing after 45 s', after(45_000, [TRIED, each((atMs) => query(atMs))]), UNSEEN],
  ['serves every request without a call', after(45_000, [TRIED, each((atMs) => request(atMs))]), UNSEEN],
  [
    'does so, but gets no more messages',
    after(45_000, [TRIED, each((atMs) => request(atMs))], {
      normal: [VISITS, usually((atMs) => messages('pushed', atMs))],
    }),
    'violated: weak.fails-at-start(45 s); connection at [2000, 49000]; topic fails-at-start',
  ],
  [
    'fails some of its requests',
    after(45_000, [TRIED, request(5_500), each((atMs) => request(atMs, 1, FAILED))]),
    'violated: weak.fails-at-start(45 s); connection at [2000, 49000]; topic fails-at-start',
  ],
  [
    'idles as a worker',
    after(45_000, TRIED, { normal: POLLS }),
    'violated: weak.fails-at-start(45 s); connection at [2000]; topic fails-at-start',
  ],
  ['idles for less than two more of its intervals', after(64_999, TRIED, { normal: RARE_POLLS }), RECOVERS],
  [
    'idles for two more',
    after(65_000, TRIED, { normal: RARE_POLLS }),
    'violated: weak.fails-at-start(65 s); connection at [2000]; topic fails-at-start',
  ],
  [
    'serves a request only long after its first call',
    after(9_000, [TRIED, query(5_500), request(6_000, 1, FAILED), request(7_000, Infinity), visit(12_980)]),
    'holds: 7 witnesses; said.works-after(8.0 s)',
  ],
])('a service that %s', (_, check, summary) => {
  expect(summaryOf(failsAtStart, check)).toBe(summary);
});
