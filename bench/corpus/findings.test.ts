/**
 * What the score does not see in the corpus's recordings: the texts of findings, their grouping, and retests.
 * @module-tag slow
 */
import path from 'node:path';
import { expect, test } from 'vitest';
import { reportText } from '#core/compose/resilience/formats/report-text.ts';
import { retestedWrites, withRetests } from '#core/compose/resilience/result/write-retest.ts';
import { writeFindingsOf } from '#core/compose/resilience/result/write-findings.ts';
import { fakePorts, RunningCommand } from '#main/app/command-line/command-line.testing.ts';
import { RECORDINGS, replayFile } from './cases.ts';

const fileOf = (name: string): string => path.join(RECORDINGS, `${name}.jsonl.gz`);
const reportOf = (name: string) => replayFile(fileOf(name));

test.each([
  ['double-booking-old', /When: +the first waits before INSERT bookings, after SELECT bookings/],
  ['reported-shop-old', /When: +Orrery lowers .*coupons\.max_uses until only one more fits/],
  ['signup-orphan-old', /Fix: +Make all of these changes in one transaction/],
  ['task-before-commit-old', /Fix: +The job can start before the transaction has committed/],
  ['locks-and-caches-old', /Fix: +Keep the job in a durable queue/],
  ['late-jobs-old', /Fix: .* Retry the job from a durable queue/],
  ['planted-knex-old', /Fix: +A mail or a deletion cannot be rolled back/],
  ['wrong-fixes-old', /both execute INSERT tags before either has committed it\.\n +Fix: +A single statement/],
  ['planted-flask-old', /after SETEX, and the request is delivered again\.\n.*\n +Fix: +Store the request’s id/],
])('the report of %s leads to its fix', (name, text) => {
  expect(reportText(reportOf(name), { width: 300 })).toMatch(text);
});

test.each([
  ['lasting-effects', 6],
  ['locks-and-caches', 10],
  ['late-jobs', 4],
  ['undone-steps', 7],
  ['reported-shop', 6],
])('each fix of %s is confirmed, also where a lock is no part of the outcome', (project, count) => {
  const [old = [], fixed = []] = ['old', 'new'].map((name) => reportOf(`${project}-${name}`).writes);
  const retest = retestedWrites(withRetests(old, fixed));
  expect([retest.fixed.length, retest.unconfirmed]).toEqual([count, []]);
});

test('only Vendure 3.6.1 gives a coupon’s last use to two orders', () => {
  const exceedsLimit = (half: string): boolean =>
    reportText(reportOf(`vendure-checkout-${half}`), { width: 300 }).includes(
      '#addPaymentToOrder both succeed where only one more fits',
    );
  expect(['old', 'new'].map(exceedsLimit)).toEqual([true, false]);
});

test('only Vendure 3.7.2 lets the job of a collection overtake its commit', () => {
  const triggersOf = (half: string) =>
    reportOf(`vendure-collections-${half}`).writes?.flatMap(({ cells }) =>
      cells.flatMap(({ weaknesses }) => weaknesses.map(({ trigger }) => trigger)),
    );
  expect(['old', 'new'].map(triggersOf)).toEqual([[undefined, 'delay'], [undefined]]);
});

test('two writes of Vendure that lose the same job are one finding, whatever it would have done', () => {
  const findings = writeFindingsOf(reportOf('vendure-products-old').writes);
  expect(findings.flatMap(({ kind, writes }) => (kind === 'race' ? [] : writes?.requests.length))).toEqual([2, 2]);
});

test.each([
  ['from another state also a count', 'reported-teams-old', 'DELETE api:8000/documents/*', 'db: teams'],
  ['with other texts loses an update', 'reported-tickets-old', 'POST api:8000/events/*/questions', 'db: tickets_event'],
])('a race that doubles a log row, and %s, is one finding', (_, name, request, place) => {
  const findings = writeFindingsOf(reportOf(name).writes);
  const own = findings.filter(({ writes }) => writes?.requests.includes(request));
  expect(own.map(({ writes }) => writes)).toMatchObject([{ places: [place], faults: ['twice', 'pair'] }]);
});

test('the command of a replayed finding stays in a sandbox', async () => {
  const file = fileOf('double-booking-old');
  const { out } = await new RunningCommand(['resilience', '--replay', file], fakePorts('unused')).ended;
  expect(out).toContain('Check: orrery resilience . --learn-from … --update --write "POST api:8000/bookings"');
});

test('a job in memory is one finding, and no finding names the table of a timer', () => {
  const findings = writeFindingsOf(reportOf('delayed-effects-old').writes);
  expect(findings.flatMap(({ writes }) => writes?.places)).toEqual([
    'redis: lock',
    ...['photos', 'notices', 'letters', 'products'].map((table) => `db: ${table}`),
  ]);
});

test('four defects are four findings, although one also shows at a limit, and one in a shared table', () => {
  const kinds = writeFindingsOf(reportOf('next-teams-old').writes).map(({ kind }) => kind);
  expect(kinds).toEqual(['race', 'race', 'race', 'partial-write']);
});

test('a race with an equal request also states the one with another write', () => {
  const [finding] = writeFindingsOf(reportOf('cancel-or-pay-old').writes);
  expect(finding?.seen.map(({ values }) => values?.['other'])).toContain('POST api:8000/orders/cancel');
});
