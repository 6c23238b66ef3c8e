/**
 * The audit's verdicts on recorded runs of real containers. `e2e/compose/weak-projects/README.md` describes the
 * projects, apart from those that have a comment here.
 */
import { expect, test } from 'vitest';
import { edgeText } from '#core/compose/resilience/edge.ts';
import type { EventOf } from '#core/compose/resilience/recording/events.ts';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import type { Cell } from '#core/compose/resilience/claims/cell.ts';
import { fixesOf, withFixes } from '#core/compose/resilience/result/comparison.ts';
import { checksOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { eventsOf, recordingsIn, reportOf } from './recordings.testing.ts';

const RECEIPTS = ['db: orders', 'db: receipts', 'db: stock.units'];
const laundry = (version: number): string[] => ['db: orders', `db: pgboss_${version}.job`, 'db: washed'];

/** For each recording, its destinations and the result of each check. A number counts the wrong writes. */
const EXPECTED: Record<string, [destinations: string[], ...checks: string[]]> = {
  // web → api → PostgreSQL and a BullMQ queue → worker, with one planted defect or none.
  'receipts-acks-first': [RECEIPTS, 'worker stop: lost-work 11', 'worker kill: lost-work 7'],
  'receipts-dual-write': [['db: orders', 'db: receipts'], 'api → redis refused: partial-write 26'],
  'receipts-enqueue-swallowed': [RECEIPTS, 'api → redis refused: lost-work 28'],
  'receipts-job-not-retried': [RECEIPTS, 'worker → db refused: lost-work 27 in redis: bull:receipts:*'],
  'receipts-job-twice': [RECEIPTS, 'worker → db cut: repeated-write 2'],
  'receipts-key-ignored': [RECEIPTS, 'web → api cut: repeated-write 1'],
  'receipts-redirects-anyway': [RECEIPTS, 'web → api refused: false-success 26'],
  'receipts-none': [
    RECEIPTS,
    'web → api refused: cleared',
    'web → api cut: cleared',
    'worker → db refused: cleared',
    'worker → db cut: cleared',
  ],
  // Python services whose requests have no mark. `outbox` is correct, but what `pay` does with a call cannot be read.
  'counter-commit-ignored': [['db: lines', 'db: orders'], 'api → db cut: false-success 1'],
  'counter-mongo-inc-retry': [['mongo: events.n'], 'api → mongo cut: repeated-write 1'],
  'counter-redis-default-retry': [['cache: votes.value'], 'api → cache cut: repeated-write 1'],
  // The same defect, but each retry of the served write was cut too.
  'counter-retry-was-cut': [['cache: votes.value'], 'api → cache cut: inconclusive'],
  'counter-outbox': [
    ['db: orders', 'db: outbox'],
    'api → db refused: cleared',
    'api → db cut: cleared',
    'api → pay refused: not audited',
    'api → pay cut: not audited',
  ],
  // From here on, the numbers equal a count in the store after the run.
  'celery-default': [['shelf: loaves'], 'worker kill: lost-work 2'],
  'celery-acks-late': [['shelf: loaves'], 'worker kill: repeated-write 3'],
  'celery-idempotent': [['shelf: loaves'], 'worker kill: cleared'],
  'pg-boss-9': [laundry(9), 'worker stop: lost-work 50'],
  'pg-boss-10': [laundry(10), 'worker stop: cleared'],
  'enqueue-after-commit': [laundry(10), 'api kill: partial-write 3'],
  'enqueue-in-transaction': [laundry(10), 'api kill: cleared'],
  'sends-twice': [[...laundry(10), 'mailer: GET /'], 'worker → courier refused: repeated-write 31'],
  // The read shows what `mailer` got, and not what `courier` did.
  'sends-once': [[...laundry(10), 'mailer: GET /'], 'worker → courier refused: not audited'],
  'host-tls-swallowed': [['db: orders'], '(host) → db refused: false-success 28'],
  'host-tls-none': [['db: orders'], '(host) → db refused: cleared'],
  // A worker claims rows by their status. Only in the second does a claim expire.
  'rows-stay-processing': [['db: operations'], 'worker kill: lost-work 27'],
  'rows-are-reclaimed': [['db: operations'], 'worker kill: cleared'],
  // Every tenth order gets no receipt, and the two inserts share no transaction.
  'drops-without-fault': [['db: orders', 'db: receipts'], 'api → db cut: lost-work 3, partial-write 2'],
  // A payment is retried without a key. The read lists only orders, so the packets decide.
  'charges-twice': [['api: GET /orders', 'db: orders'], 'api → pay cut: repeated-write'],
  // `examples/tickets` with its fix. The calls behind the first reads were reported after the learning had ended.
  'reads-reported-late': [['web: GET /bookings?name=…'], 'web → api cut: cleared'],
  // Each order has two items without a mark. The first run left 100 orders and 194 items.
  'items-after-order': [['db: items', 'db: orders'], 'api → db cut: partial-write 3'],
  'items-in-transaction': [['db: items', 'db: orders'], 'api → db cut: cleared'],
  // A transfer between two accounts. In the first run, its debit is retried outside of the transaction, and 47.50 vanished.
  'debit-retried': [['db: accounts.balance', 'db: transfers'], 'api → db cut: repeated-write'],
  'transfer-in-transaction': [['db: accounts.balance', 'db: transfers'], 'api → db cut: cleared'],
};

const AUDITED_KINDS = ['false-success', 'lost-work', 'repeated-write', 'partial-write'] as const;

function resultOf({ state, weaknesses, held = [] }: Cell): string {
  const findings = weaknesses.map(({ kind, said: { values } }) =>
    [kind, values?.count, ...(values?.queues ? ['in', values.queues] : [])].join(' ').trim(),
  );
  if (findings.length > 0) return findings.join(', ');
  if (state === 'unclear') return 'inconclusive';
  return AUDITED_KINDS.every((kind) => held.includes(kind)) ? 'cleared' : 'not audited';
}

const resultsOf = (report: ResilienceReport): string[] =>
  checksOf(report).map(({ edge, cell }) => `${edgeText(edge)} ${cell.fault}: ${resultOf(cell)}`);

test('every recording has an expectation', () => {
  expect(recordingsIn('audit')).toEqual(Object.keys(EXPECTED).toSorted());
});

test.each(Object.keys(EXPECTED))('%s', (name) => {
  const report = reportOf(`audit/${name}`);
  const destinations = report.audit?.requests.flatMap((request) => request.destinations.map((one) => one.name));
  expect([destinations?.toSorted(), ...resultsOf(report)]).toEqual(EXPECTED[name]);
});

test('a control is not cleared without the counts after its fault', () => {
  const events = eventsOf('audit/celery-idempotent');
  const fault = events.findIndex(({ type }) => type === 'trial');
  const uncounted = events.filter(({ type }, index) => index < fault || type !== 'counted');
  expect(resultsOf(replay(uncounted))).toEqual(['worker kill: inconclusive']);
});

test('the places that showed a weak spot confirm its fix, also on a connection that they cannot clear', () => {
  const [before, now] = [reportOf('audit/sends-twice'), reportOf('audit/sends-once')];
  expect(fixesOf(withFixes({ ...before, project: now.project }, now))).toMatchObject([
    { was: { text: 'resilience.kind.repeated-write' } },
  ]);
});

test('a place that a recording never counted is left out, unlike one that could not be read', () => {
  const resultsWithout = (unread: EventOf<'counted'>['unread']): string[] => {
    const events = eventsOf('audit/enqueue-in-transaction');
    for (const event of events.slice(events.findIndex(({ type }) => type === 'learned')))
      if (event.type === 'counted')
        Object.assign(event, { unread, marks: event.marks.filter(({ name }) => name !== 'washed') });
    return resultsOf(replay(events));
  };
  expect(resultsWithout([])).toEqual(['api kill: cleared']);
  expect(resultsWithout([{ store: 'db', name: 'washed', cause: 'it is locked' }])).toEqual(['api kill: inconclusive']);
});
