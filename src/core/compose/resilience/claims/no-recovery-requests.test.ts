/** Recoveries in which the calls succeed again, but requests or jobs keep failing. */
import { expect, test } from 'vitest';
import type { Call } from '../recording/events.ts';
import {
  callsOf,
  FAILED,
  FRONT,
  poll,
  POLLS,
  query,
  REFUSED,
  request,
  RESET,
  started,
  usually,
  visit,
} from '../facts/traffic.testing.ts';
import { noRecovery } from './no-recovery.ts';
import { recovering } from './no-recovery.testing.ts';
import { summaryOf, type Row } from './result.testing.ts';

/** Calls succeed, but the last `count` requests fail, and all that are older than 10 s. */
const lasting =
  (count: number, ofRequest: Partial<Call> = FAILED, ofQuery: Partial<Call> = {}) =>
  (atMs: number, index: number) => {
    const fails = index >= 35 - count || index < 25;
    return [visit(atMs, 10, {}, fails ? ofRequest : {}), index === 34 ? query(atMs + 500, 1, ofQuery) : []];
  };
const gateway = callsOf({ ...FRONT, to: 'web', protocol: 'http', command: 'GET /page', status: 200 }, 40);
const proxied = (atMs: number, fields: Partial<Call> = {}) => [
  gateway(atMs, 40, fields),
  request(atMs + 5, 20, { from: 'web', seenBy: 'caller' }),
  query(atMs + 10),
];

test.each<Row>([
  [
    'three requests fail',
    recovering(35_000, lasting(3)),
    'violated: weak.no-recovery.partly(30); operations at [38000, 39000]; remedy.no-recovery.answered',
  ],
  [
    'the callee has lost a script',
    recovering(35_000, lasting(3, FAILED, { errorCode: 'NOSCRIPT' })),
    'violated: weak.no-recovery.answered(30, SELECT items, NOSCRIPT); operations at [38000, 39000]; remedy.no-recovery.script',
  ],
  ['two fail', recovering(35_000, lasting(2)), 'inconclusive: said.unsettled; contrary'],
  [
    'the callee fails too',
    recovering(35_000, lasting(3, FAILED, { status: 500 })),
    'inconclusive: said.unsettled; contrary',
  ],
  [
    'only a service further upstream fails',
    recovering(35_000, (atMs) => proxied(atMs, FAILED), { normal: usually((atMs) => proxied(atMs)) }),
    'inconclusive: said.unsettled; contrary',
  ],
  [
    'every other call of a job fails',
    recovering(35_000, (atMs, index) => poll(atMs, 1, index % 2 === 0 ? RESET : {}), {
      normal: POLLS,
      traffic: poll(1_000, 1, REFUSED),
    }),
    'violated: weak.no-recovery.partly(50); operations at [37000, 39000]; topic no-recovery',
  ],
  [
    'the restart has ended the session',
    recovering(35_000, lasting(10, { status: 401 }), { fault: 'restarted', traffic: started(4_000, 'db') }),
    'inconclusive: note.logged-out(GET / (200 → 401)); contrary',
  ],
])('the calls work again, but %s', (_, check, summary) => {
  expect(summaryOf(noRecovery, check)).toBe(summary);
});
