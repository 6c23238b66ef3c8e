/** The claims about stored writes, and how their counts complete the verdict on the traffic. */
import { expect, test } from 'vitest';
import { AuditedCheck } from '../audit/audited-check.ts';
import { every, factsOf, FRONT, POLLS, usually, visit, type Check } from '../facts/traffic.testing.ts';
import { message } from '../message.ts';
import type { Cell } from './cell.ts';
import { auditEvidence } from './audit-evidence.ts';
import { auditOf, type Counts, type Order } from './audit.testing.ts';
import { inconclusive } from './claim.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import { lostWork } from './lost-work.ts';
import { keyOf, summaryOf } from './result.testing.ts';
import { addEvidence, type Attempt } from './verdict.ts';

type Setting = Counts & { check?: Check; before?: Attempt; trial?: number; testedGapMs?: number };

const POST = { command: 'POST /orders', own: 0 };
const WRITE = { command: 'INSERT orders', write: 'once' } as const;
const ORDERS = usually((atMs) => visit(atMs, 10, WRITE, POST));
const WORKER: Check = { normal: POLLS };
const RETRIED: Check = { fault: 'cut', traffic: visit(0, 10, { ...WRITE, isCut: true }, POST) };

const SEEN = message('resilience.said.recovers');
function attempt(cell: Partial<Cell> = {}, doubt: Attempt['doubt'] = null): Attempt {
  const empty = { weaknesses: [], operations: [], patience: null, recoveredMs: null };
  return {
    cell: { fault: 'refused', state: 'fine', said: [SEEN], ...empty, ...cell },
    doubt,
    needsRestart: false,
    isFollowUp: false,
  };
}

function completed({ check, before = attempt(), trial = 1, testedGapMs = 0, ...counts }: Setting): Attempt {
  const facts = factsOf({ normal: ORDERS, afterMs: 0, isAudited: true, ...check });
  const audit = auditOf(counts);
  for (const destination of audit.destinations) destination.testedGapMs = testedGapMs;
  return addEvidence(before, auditEvidence(audit, new AuditedCheck(facts, audit), trial, before.cell.weaknesses));
}

function summary(setting: Setting): string {
  const { cell, doubt } = completed(setting);
  const found = cell.weaknesses.flatMap(({ said, label, topic }) => [
    keyOf(said),
    label && keyOf(label),
    topic && `topic ${topic}`,
  ]);
  const doubts = [doubt && 'in doubt', doubt?.isContrary && 'contrary', doubt?.isFinal && 'final'];
  return `${cell.state}: ${[...found, ...cell.said.filter((said) => said !== SEEN).map(keyOf), ...doubts].filter(Boolean).join('; ')}`;
}

const ok = (...stored: string[]): Order => ({ status: 201, stored });
const failed = (...stored: string[]): Order => ({ status: 503, stored });
const one = (...orders: Order[]): Counts => ({ tables: ['orders'], orders });
const two = (...orders: Order[]): Counts => ({ tables: ['orders', 'items'], orders });
const WHOLE = ok('orders', 'items');
/** Three acknowledged orders and two failed ones, without marks. */
const counted = (counters: Record<string, number>): Counts => ({
  counters,
  orders: [ok(), ok(), ok(), failed(), failed()],
});

test.each<[string, Setting, string]>([
  ['each is stored once', one(ok('orders'), ok('orders'), failed()), 'fine: audit.stored-once-in(2, db: orders)'],
  [
    'one that failed is stored too',
    two(WHOLE, failed('orders', 'items'), failed(), failed()),
    'fine: audit.stored-once-in(1, db: orders, db: items); audit.failed-stored(1, 3)',
  ],
  [
    'two are nowhere',
    two(WHOLE, ok(), ok(), failed()),
    'weak: weak.false-success.audit(2, 3, POST /orders, db: orders, db: items)',
  ],
  [
    'a worker lost them',
    { ...two(WHOLE, ok(), ok()), check: WORKER },
    'weak: weak.lost-work(2, 3, POST /orders, db: orders, db: items, 0, , 60 s); topic lost-work',
  ],
  ['one lacks a part', two(WHOLE, ok('orders')), 'weak: weak.lost-work(1, 2, POST /orders, db: items, 0, , 60 s)'],
  [
    'one is nowhere, and one lacks a part',
    two(ok(), ok('orders')),
    'weak: weak.false-success.audit(1, 2, POST /orders, db: orders, db: items); weak.lost-work(1, 2, POST /orders, db: items, 0, , 60 s)',
  ],
  [
    'some wait in queues',
    one(ok('orders', 'audit'), ok('mail'), ok('outbox', 'failed')),
    'weak: weak.lost-work.waiting(2, 3, POST /orders, db: orders, 2, db: mail, db: outbox, 60 s); kind.lost-work.waiting',
  ],
  [
    'one waits, and one is lost',
    { ...one(ok('mail'), ok()), check: WORKER },
    'weak: weak.lost-work.waiting(2, 2, POST /orders, db: orders, 1, db: mail, 60 s); topic lost-work',
  ],
  [
    'a restart removed earlier ones',
    { ...one(failed()), isWiped: true },
    'weak: weak.lost-work.restart(4, POST /orders, db: orders)',
  ],
  [
    'two are stored twice',
    two(WHOLE, ok('orders', 'orders', 'items'), failed('orders', 'items', 'items')),
    'weak: weak.repeated-write.audit(2, 3, POST /orders, db: orders, db: items); topic repeated-write',
  ],
  [
    'two that failed are stored in part',
    {
      tables: ['orders', 'items', 'stock', 'mail'],
      orders: [
        ok('orders', 'items', 'stock', 'mail'),
        failed('orders', 'items', 'stock'),
        failed('orders', 'items'),
        failed(),
      ],
    },
    'weak: weak.partial-write(2, 3, POST /orders, db: orders, db: items, db: mail, db: stock)',
  ],
  [
    'they are stored in different parts',
    two(failed('items'), failed('orders')),
    'weak: weak.partial-write.mixed(2, 2, POST /orders, db: orders, db: items)',
  ],
  [
    'one is missing, and may yet arrive',
    { ...one(ok()), readMs: 30_000 },
    'unclear: audit.late; in doubt; contrary; final',
  ],
  [
    'one lacks a part that may',
    { ...two(ok('orders')), readMs: 30_000 },
    'unclear: audit.late; in doubt; contrary; final',
  ],
  [
    'one that failed lacks such a part',
    { ...two(failed('orders')), readMs: 30_000 },
    'unclear: audit.late; in doubt; contrary; final',
  ],
  [
    'one is stored twice, and one may yet arrive',
    { ...one(ok('orders', 'orders'), ok()), readMs: 30_000 },
    'weak: weak.repeated-write.audit(1, 2, POST /orders, db: orders); topic repeated-write',
  ],
  ['none was counted', { ...one(), trial: 2 }, 'unclear: audit.uncounted; in doubt; final'],
  ['the last was not read', { ...one(ok()), readMs: 1 }, 'unclear: audit.unread(db: orders); in doubt'],
  ['none met the fault', one({ ...ok('orders'), startMs: 5_001 }), 'unclear: said.no-write-cut; in doubt'],
  ['only one did', one(ok('orders'), { ...ok('orders'), startMs: 5_001 }), 'fine: audit.stored-once-in(2, db: orders)'],
  ['they do not travel on the connection', { ...one(), trial: 2, check: { isAudited: false } }, 'fine: '],
])('marked writes: %s', (_, setting, expected) => {
  expect(summary(setting)).toBe(expected);
});

test.each<[string, Setting, string]>([
  ['has the acknowledged writes', counted({ rows: 3 }), 'fine: audit.totals-match(3, db: rows)'],
  ['has a failed one too', counted({ rows: 4 }), 'fine: audit.totals-match(3, db: rows); audit.failed-stored(1, 2)'],
  [
    'may have a retry among them',
    { ...counted({ rows: 4 }), check: RETRIED },
    'unclear: audit.ahead(db: rows, 4, 3, 2); in doubt',
  ],
  [
    'has none more, despite a retry',
    { ...counted({ rows: 3 }), check: RETRIED },
    'fine: audit.totals-match(3, db: rows)',
  ],
  [
    'has a failed one, whose mark shows it',
    { ...one(ok('orders'), failed('orders')), counters: { 'stock.units': 2 }, check: RETRIED },
    'fine: audit.stored-once-in(1, db: orders, db: stock.units); audit.failed-stored(1, 1)',
  ],
  ['is one above all writes', counted({ rows: 6 }), 'unclear: audit.ahead(db: rows, 6, 3, 2); in doubt'],
  [
    'is so after a retry',
    { ...counted({ rows: 6 }), check: RETRIED },
    'weak: weak.repeated-write.total(POST /orders, db: rows, 1); topic repeated-write',
  ],
  [
    'is two above them',
    counted({ rows: 7 }),
    'weak: weak.repeated-write.total(POST /orders, db: rows, 2); topic repeated-write',
  ],
  [
    'is so, beside a mark that is stored twice',
    { ...one(ok('orders', 'orders')), counters: { 'stock.units': 3 } },
    'weak: weak.repeated-write.audit(1, 1, POST /orders, db: orders, db: stock.units); topic repeated-write',
  ],
  [
    'lacks two writes, as all others do',
    counted({ rows: 1, lines: 1 }),
    'weak: weak.false-success.audit(2, 3, POST /orders, db: rows, db: lines)',
  ],
  [
    'lacks one that a worker had',
    { ...counted({ rows: 2 }), check: WORKER },
    'weak: weak.lost-work.total(POST /orders, db: rows, 1, 3, 60 s); topic lost-work',
  ],
  [
    'lacks one that another has',
    counted({ rows: 3, lines: 2 }),
    'weak: weak.lost-work.total(POST /orders, db: lines, 1, 3, 60 s)',
  ],
  [
    'lacks one that may yet arrive',
    { ...counted({ rows: 3, lines: 2 }), readMs: 30_000 },
    'unclear: audit.late; in doubt; contrary; final',
  ],
  [
    'lacks one whose mark is stored',
    { ...one(ok('orders')), counters: { 'stock.units': 0 } },
    'weak: weak.lost-work.total(POST /orders, db: stock.units, 1, 1, 60 s)',
  ],
  [
    'lacks one whose mark is nowhere',
    { ...one(ok('orders'), ok('orders'), ok()), counters: { 'stock.units': 2 } },
    'weak: weak.false-success.audit(1, 3, POST /orders, db: orders)',
  ],
  [
    'has failed writes that another lacks',
    counted({ lines: 4, rows: 5, items: 3 }),
    'weak: weak.partial-write(2, 2, POST /orders, db: rows, db: items)',
  ],
  [
    'has one that another may yet get',
    { ...counted({ rows: 4, items: 3 }), readMs: 30_000 },
    'unclear: audit.late; in doubt; contrary; final',
  ],
  [
    'is above all writes, unlike another',
    counted({ rows: 7, items: 3 }),
    'weak: weak.repeated-write.total(POST /orders, db: rows, 2); topic repeated-write',
  ],
])('a counter that %s', (_, setting, expected) => {
  expect(summary(setting)).toBe(expected);
});

const FEW = inconclusive(message('resilience.said.few'));
const UNCLEAR = attempt({ state: 'unclear', said: [FEW.reason] }, FEW);
const weak = (...kinds: WeaknessKind[]): Attempt =>
  attempt({ state: 'weak', weaknesses: kinds.map((kind) => ({ kind, said: message(`resilience.kind.${kind}`) })) });

test.each<[string, Setting, string]>([
  [
    'inconclusive, and right counts do not change that',
    { ...one(ok('orders')), before: UNCLEAR },
    'unclear: said.few; in doubt',
  ],
  [
    'inconclusive, and wrong counts decide',
    { ...one(ok()), before: UNCLEAR },
    'weak: weak.false-success.audit(1, 1, POST /orders, db: orders)',
  ],
  [
    'contrary, which a gap in the counts does not replace',
    { ...one(), before: { ...UNCLEAR, doubt: { ...FEW, isContrary: true } } },
    'unclear: said.few; in doubt; contrary',
  ],
  ['a weak spot, which such a gap leaves', { ...one(), before: weak('crashes') }, 'weak: kind.crashes'],
  [
    'a weak spot, which the counts prove',
    { ...one(ok(), ok('orders', 'orders')), before: weak('crashes', 'false-success') },
    'weak: weak.false-success.audit(1, 2, POST /orders, db: orders); weak.repeated-write.audit(1, 2, POST /orders, db: orders); topic repeated-write; kind.crashes',
  ],
])('the verdict on the traffic is %s', (_, setting, expected) => {
  expect(summary(setting)).toBe(expected);
});

test('counts rule out only the kinds that they could have shown, and did not', () => {
  const ruledOut = (setting: Setting) =>
    Object.keys(
      completed({ ...setting, before: attempt({ ruledOut: { crashes: SEEN } }) }).cell.ruledOut ?? {},
    ).toSorted();
  expect(ruledOut(one(ok('orders')))).toEqual([
    'crashes',
    'false-success',
    'lost-work',
    'partial-write',
    'repeated-write',
  ]);
  expect(ruledOut(one(ok()))).toEqual(['crashes', 'lost-work', 'partial-write', 'repeated-write']);
  expect(ruledOut({ ...one(ok('orders')), check: { isAudited: false } })).toEqual(['crashes']);
});

test('a proof lists the writes, with the calls around the wrong ones', () => {
  const counts = { ...one(ok('orders'), ok(), failed()), counters: { 'stock.units': 1 } };
  const [{ proof, evidence } = expect.unreachable()] = completed(counts).cell.weaknesses;
  const steps = [
    {
      type: 'call',
      from: FRONT.from,
      to: 'api',
      name: 'POST /orders',
      atMs: 50,
      endMs: 60,
      outcome: 'answered',
      status: 201,
    },
  ];
  expect(evidence).toEqual({ steps, faultMs: 5_000, watchedMs: 70 });
  expect(proof).toEqual({
    request: 'POST /orders',
    faultMs: 5_000,
    destinations: [{ store: 'db', name: 'orders', copies: 1 }],
    writes: [
      { mark: 'mark00004', atMs: 40, endMs: 50, status: 201, isAcknowledged: true, stored: [1] },
      { mark: 'mark00005', atMs: 50, endMs: 60, status: 201, isAcknowledged: true, stored: [0], steps },
      { mark: 'mark00006', atMs: 60, endMs: 70, status: 503, isAcknowledged: false, stored: [0] },
    ],
    totals: [{ store: 'db', name: 'stock.units', stored: 1, acknowledged: 2, failed: 1 }],
  });
});

test('a proof of many writes has every wrong one, a sample of the others, and a limited number of diagrams', () => {
  const orders = every(1, 0, 500, (index) => (index % 2 === 1 && index < 420 ? ok() : ok('orders')));
  const writes = completed(one(...orders)).cell.weaknesses[0]?.proof?.writes ?? [];
  expect([writes.length, writes.filter(({ steps }) => steps).length]).toEqual([250 + 210, 200]);
});

test('a total has no single write to show', () => {
  const settings = [
    counted({ rows: 2 }),
    counted({ rows: 3, lines: 2 }),
    counted({ rows: 4, lines: 3 }),
    { ...one(failed()), isWiped: true },
  ];
  const weaknesses = settings.flatMap((setting) => completed(setting).cell.weaknesses);
  expect(weaknesses.map(({ kind, evidence }) => [kind, evidence])).toEqual(
    ['false-success', 'lost-work', 'partial-write', 'lost-work'].map((kind) => [kind, undefined]),
  );
});

test('the kinds that the counts clear are added to those that held', () => {
  const { held } = completed({ ...one(ok()), before: attempt({ held: ['crashes'] }) }).cell;
  expect(held?.toSorted()).toEqual(['crashes', 'lost-work', 'partial-write', 'repeated-write']);
  expect(completed({ ...one(ok('orders', 'orders'), ok()), readMs: 30_000 }).cell.held).toEqual([]);
});

test('after an audited stop, the check waits until the last calls are reported', () => {
  const stop: Check = { fault: 'stop', signalMs: 100, isAudited: true, afterMs: 1_499 };
  const others: Check[] = [
    { ...stop, afterMs: 1_500 },
    { ...stop, isAudited: false },
    { isAudited: true, afterMs: 0 },
  ];
  expect(summaryOf(lostWork, stop)).toBe('inconclusive: said.recovery-unseen; awaits recovery');
  expect(new Set(others.map((check) => summaryOf(lostWork, check)))).toEqual(
    new Set(['not-applicable: the audit decides']),
  );
});

test.each([
  [50, 2, 'unclear: audit.may-coalesce(db: rows); in doubt; contrary; final'],
  [50, 0, 'weak: weak.lost-work.total(POST /orders, db: rows, 3, 3, 60 s)'],
  [5, 2, 'weak: weak.lost-work.total(POST /orders, db: rows, 1, 3, 60 s)'],
])(
  'a row count that was tested with writes %i ms apart has %i of three that were 10 ms apart',
  (testedGapMs, rows, expected) => {
    expect(summary({ ...one(ok('orders'), ok('orders'), ok('orders')), counters: { rows }, testedGapMs })).toBe(
      expected,
    );
  },
);
