/**
 * Verdicts on recorded sandbox runs of bench/public-bugs and of real applications: each bug beside its fix.
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { reportText } from '#core/compose/resilience/formats/report-text.ts';
import { findingsOf } from '#core/compose/resilience/result/findings.ts';
import { retestedWrites, withRetests } from '#core/compose/resilience/result/write-retest.ts';
import { writeFindingsOf } from '#core/compose/resilience/result/write-findings.ts';
import { fakePorts, RunningCommand } from '../../app/command-line/command-line.testing.ts';
import { recordingsIn, reportOf } from './recordings.testing.ts';

// Celery acknowledges a task before it runs, so both variants lose it with their worker.
const EARLY_ACK = ['POST /assessments cut: lost-work', 'POST /assessments kill: lost-work'];

// Both variants of `sound-designs` ignore a failure to note a request on purpose, which Orrery cannot know.
const BEST_EFFORT = [
  'POST /metered/debits cut: lost-work',
  'POST /metered/debits cut: partial-write',
  'POST /keys/*/imports cut: lost-work',
  'GET /metered/balance: not tested',
];

const racedInPair = (request: string): string => `${request} pair: race`;
const lostWhenInterrupted = (path: string): string[] =>
  ['cut', 'kill'].map((fault) => `POST /${path} ${fault}: lost-work`);

const CHECKOUT_RACES = [
  ...['createProduct', 'createProductVariants'].map((name) => `admin-api #${name}`),
  ...'addItemToOrder setCustomerForOrder applyCouponCode setOrderShippingMethod transitionOrderToState addPaymentToOrder'
    .split(' ')
    .map((name) => `shop-api #${name}`),
].map((name) => racedInPair(`POST server:3000/${name}`));

/** The weak spots, inconclusive checks and untested writes of each recording. */
const EXPECTED: Record<string, string[]> = {
  'double-booking-old': ['POST /bookings twice: race'],
  'double-booking-new': [],
  'next-teams-old': [
    ...['cut', 'kill'].map((fault) => `POST /api/auth/sign-up ${fault}: partial-write`),
    'POST /teams/* #e36451 twice: race',
    ...[
      'POST /api/invitations/*/accept',
      'POST /api/teams/*/coupons',
      'PUT /api/teams/*/seats',
      'POST /api/teams/*/generations',
    ].map(racedInPair),
  ],
  'next-teams-new': [],
  'cancel-or-pay-old': ['payments/notify', 'orders/cancel'].flatMap((path) =>
    ['twice', 'pair'].map((fault) => `POST /${path} ${fault}: race`),
  ),
  // The loser of two signups fails at the unique address, and leaves its organisation too.
  'signup-orphan-old': [
    'POST /signup cut: partial-write',
    'POST /signup twice: race',
    'POST /signup kill: partial-write',
  ],
  'signup-orphan-new': [],
  'task-before-commit-old': [...EARLY_ACK, 'POST /assessments twice: race'],
  // A task that is queued on commit is never queued if the broker or the service fails just then.
  'task-before-commit-new': [
    ...EARLY_ACK,
    'POST /assessments cut: partial-write',
    'POST /assessments kill: partial-write',
  ],
  'dequeued-forever-old': ['POST /exports cut: lost-work', 'POST /exports kill: lost-work'],
  'dequeued-forever-new': [],
  'reorder-deadlock-new': [],
  'invoice-number-new': [],
  'stale-cache-old': ['PUT /products/* pair: race'],
  'stale-cache-new': [],
  'planted-flask-old': [
    'POST /login/magic twice: race',
    'POST /tasks/*/blockers pair: race',
    'POST /parcels cut: partial-write',
    'POST /posts pair: race',
    'POST /hooks/* cut: false-success',
    'POST /hooks/* twice: race',
    'POST /hooks/* #opened twice: repeated-write',
  ],
  'planted-flask-new': [],
  'planted-knex-old': [
    ...['POST /videos', 'PATCH /videos/*', 'POST /documents', 'DELETE /documents/*'].map(racedInPair),
    ...['POST /invoices/*/lines', 'POST /invoices/*/finalize', 'POST /products'].map(racedInPair),
    ...['DELETE /categories/*', 'PATCH /notes/*', 'DELETE /notes/*', 'POST /carts/ada/items'].map(racedInPair),
    'POST /carts/ada/items twice: race',
    'POST /bookings cut: partial-write',
    'POST /refunds cut: partial-write',
    // Its job has no id and no second attempt.
    'POST /refunds cut: repeated-write',
    'POST /refunds cut: lost-work',
    'DELETE /photos/* cut: partial-write',
    'POST /search: not tested',
  ],
  'planted-knex-new': ['POST /search: not tested'],
  'wrong-fixes-old': [
    ...['tags', 'cards', 'rooms', 'payouts'].map((name) => `POST /${name} twice: race`),
    ...['POST /courses/*/enrol', 'POST /posts/*/publish', 'POST /posts/*/*'].map(racedInPair),
  ],
  'wrong-fixes-new': [],
  'lasting-effects-old': [
    ...['links/open', 'recover', 'orders'].map((name) => `POST /${name} twice: race`),
    ...['searches', 'exports'].map((name) => `POST /${name} kill: lost-work`),
    racedInPair('PUT /pages/*'),
  ],
  'lasting-effects-new': [],
  'locks-and-caches-old': [
    ...['backups', 'invoices/*/book', 'signups'].flatMap(lostWhenInterrupted),
    'POST /imports kill: lost-work',
    'POST /orders twice: race',
    ...['PUT /profiles/*', 'POST /profiles/*/likes'].map(racedInPair),
  ],
  'locks-and-caches-new': [],
  'late-jobs-old': [
    ...lostWhenInterrupted('videos'),
    ...['cut', 'kill'].map((fault) => `POST /reminders ${fault}: repeated-write`),
  ],
  'late-jobs-new': [],
  // The job of a photo writes while the report is served, which therefore looks like a write.
  'delayed-effects-old': [
    ...['photos', 'comments', 'invitations'].flatMap(lostWhenInterrupted),
    'POST /comments cut: partial-write',
    'PUT /products/* cut: partial-write',
    'POST /exports kill: lost-work',
    'GET /report: not tested',
  ],
  'delayed-effects-new': ['GET /report: not tested'],
  'written-caches-old': [
    ...['rooms', 'fares', 'plans'].map((path) => `PUT /${path}/* cut: partial-write`),
    ...['PUT /seats/*', 'PUT /rates/*'].map(racedInPair),
  ],
  'written-caches-new': [],
  'sound-designs-old': [
    ...['articles/*/likes', 'visitors', 'vouchers/claim', 'tickets', 'metered/debits'].map(
      (name) => `POST /${name} twice: race`,
    ),
    ...['POST /articles/*/likes', 'POST /sites', 'PATCH /sites/*', 'POST /reports', 'PATCH /reports/*'].map(
      racedInPair,
    ),
    'POST /articles/*/likes cut: partial-write',
    'POST /downloads cut: partial-write',
    ...BEST_EFFORT,
  ],
  'sound-designs-new': BEST_EFFORT,
  // A user's document has a map by its own id.
  'parse-server': [
    ...['users', 'roles'].flatMap((name) =>
      ['cut', 'kill'].map((fault) => `POST parse:1337/parse/${name} ${fault}: partial-write`),
    ),
    ...['twice', 'pair'].map((fault) => `POST parse:1337/parse/installations ${fault}: race`),
  ],
  // The jobs of both are stored after the commit.
  'vendure-products': [
    ...['CreateProduct', 'CreateProductVariants'].flatMap((name) =>
      ['cut: partial-write', 'cut: lost-work', 'twice: race', 'kill: lost-work'].map((result) => `${name} ${result}`),
    ),
    racedInPair('CreateProductVariants'),
  ].map((result) => `POST server:3000/admin-api?languageCode=… #${result}`),
  'undone-steps-old': [
    ...['posts', 'addresses', 'lines'].flatMap((path) =>
      ['cut', 'kill'].map((fault) => `PUT /${path}/* ${fault}: partial-write`),
    ),
    'PUT /teams/* twice: race',
  ],
  'undone-steps-new': [],
  'reported-shop-old': [
    ...['POST /carts/*/checkout', 'POST /webhooks/* #0d7cef', 'GET /orders/*/return'].map(racedInPair),
    'GET /orders/*/return twice: race',
    'POST /orders/*/refund cut: repeated-write',
  ],
  'reported-shop-new': [],
  'reported-teams-old': [
    ...['PATCH /teams/*/settings', 'DELETE /documents/*'].map(racedInPair),
    'DELETE /documents/* twice: race',
    'POST /invitations/*/accept cut: partial-write',
    'DELETE /expenses/* cut: partial-write',
  ],
  // A file that is deleted after the commit can stay.
  'reported-teams-new': ['DELETE /expenses/* cut: lost-work', 'DELETE /expenses/* cut: partial-write'],
  'reported-tickets-old': [
    ...['POST /events/*/questions', 'POST /events/*/orders #voucher'].map(racedInPair),
    'POST /events/*/questions twice: race',
    'POST /events/*/invitations twice: race',
    'POST /events/*/invitations kill: lost-work',
    'POST /events/*/announcements cut: repeated-write',
    'POST /events/*/announcements kill: repeated-write',
  ],
  'enqueue-swallowed': ['POST web:8000/ cut: partial-write'],
  'vendure-3.6.1': CHECKOUT_RACES,
  'vendure-3.6.3': CHECKOUT_RACES,
  // Both give two collections one slug.
  'vendure-3.7.2': ['POST server:3000/admin-api #CreateCollection twice: race'],
  'vendure-3.7.3': ['POST server:3000/admin-api #CreateCollection twice: race'],
};

test.each(recordingsIn('writes'))('%s', (name) => {
  const { writes = [] } = reportOf(`writes/${name}`);
  expect(writes).not.toEqual([]);
  const untested = writes.flatMap(({ request, reason }) =>
    reason ? `${request.replace(/api:8000|web:3000/, '')}: not tested` : [],
  );
  const results = writes.flatMap(({ request, cells }) =>
    cells.flatMap(({ fault, state, weaknesses }) =>
      (state === 'unclear' ? ['inconclusive'] : weaknesses.map(({ kind }) => kind)).map(
        (result) => `${request.replace(/api:8000|web:3000/, '')} ${fault}: ${result}`,
      ),
    ),
  );
  expect(new Set([...results, ...untested])).toEqual(new Set(EXPECTED[name]));
});

test.each([
  ['double-booking-old', /When: +the first waits before INSERT bookings, after SELECT bookings/],
  ['reported-shop-old', /When: +Orrery lowers .*coupons\.max_uses until only one more fits/],
  ['signup-orphan-old', /Fix: +Make all of these changes in one transaction/],
  ['task-before-commit-old', /Fix: +The job can start before the transaction has committed/],
  ['locks-and-caches-old', /Fix: +Keep the job in a durable queue/],
  ['late-jobs-old', /Fix: +Keep the job in a durable queue/],
  ['planted-knex-old', /Fix: +A mail or a deletion cannot be rolled back/],
  ['wrong-fixes-old', /both execute INSERT tags before either has committed it\.\n +Fix: +A single statement/],
  ['planted-flask-old', /after SETEX, and the request is delivered again\.\n.*\n +Fix: +Store the request’s id/],
])('the report of %s leads to its fix', (name, text) => {
  expect(reportText(reportOf(`writes/${name}`), { width: 300 })).toMatch(text);
});

test.each([
  ['lasting-effects', 6],
  ['locks-and-caches', 10],
  ['late-jobs', 4],
  ['undone-steps', 7],
  ['reported-shop', 5],
])('each fix of %s is confirmed, also where a lock is no part of the outcome', (project, count) => {
  const [old = [], fixed = []] = ['old', 'new'].map((name) => reportOf(`writes/${project}-${name}`).writes);
  const retest = retestedWrites(withRetests(old, fixed));
  expect([retest.fixed.length, retest.unconfirmed]).toEqual([count, []]);
});

test('a partial write does not hide the acknowledged writes that an outage of the queue has lost', () => {
  expect(findingsOf(reportOf('writes/enqueue-swallowed')).map(({ kind }) => kind)).toEqual([
    'partial-write',
    'lost-work',
  ]);
});

test('only Vendure 3.6.1 gives a coupon’s last use to two orders', () => {
  const exceedsLimit = (version: string): boolean =>
    reportText(reportOf(`writes/vendure-${version}`), { width: 300 }).includes(
      '#addPaymentToOrder both succeed where only one more fits',
    );
  expect(['3.6.1', '3.6.3'].map(exceedsLimit)).toEqual([true, false]);
});

test('only Vendure 3.7.2 lets the job of a collection overtake its commit', () => {
  const triggersOf = (version: string) =>
    reportOf(`writes/vendure-${version}`).writes?.flatMap(({ cells }) =>
      cells.flatMap(({ weaknesses }) => weaknesses.map(({ trigger }) => trigger)),
    );
  expect(['3.7.2', '3.7.3'].map(triggersOf)).toEqual([[undefined, 'delay'], [undefined]]);
});

test('two writes of Vendure that lose the same job are one finding, whatever it would have done', () => {
  const findings = writeFindingsOf(reportOf('writes/vendure-products').writes);
  expect(findings.flatMap(({ kind, writes }) => (kind === 'race' ? [] : writes?.requests.length))).toEqual([2, 2]);
});

test.each([
  ['from another state also a count', 'reported-teams-old', 'DELETE api:8000/documents/*', 'db: teams'],
  ['with other texts loses an update', 'reported-tickets-old', 'POST api:8000/events/*/questions', 'db: tickets_event'],
])('a race that doubles a log row, and %s, is one finding', (_, name, request, place) => {
  const findings = writeFindingsOf(reportOf(`writes/${name}`).writes);
  const own = findings.filter(({ writes }) => writes?.requests.includes(request));
  expect(own.map(({ writes }) => writes)).toMatchObject([{ places: [place], faults: ['twice', 'pair'] }]);
});

test('the command of a replayed finding stays in a sandbox', async () => {
  const file = `${import.meta.dirname}/recordings/writes/double-booking-old.jsonl.gz`;
  const { out } = await new RunningCommand(['resilience', '--replay', file], fakePorts('unused')).ended;
  expect(out).toContain('Check: orrery resilience . --learn-from … --update --write "POST api:8000/bookings"');
});

test('a job in memory is one finding, and no finding names the table of a timer', () => {
  const findings = writeFindingsOf(reportOf('writes/delayed-effects-old').writes);
  expect(findings.flatMap(({ writes }) => writes?.places)).toEqual([
    'redis: lock',
    ...['photos', 'notices', 'letters', 'products'].map((table) => `db: ${table}`),
  ]);
});

test('four defects are four findings, although one also shows at a limit, and one in a shared table', () => {
  const kinds = writeFindingsOf(reportOf('writes/next-teams-old').writes).map(({ kind }) => kind);
  expect(kinds).toEqual(['race', 'race', 'race', 'partial-write']);
});

test('a race with an equal request also states the one with another write', () => {
  const [finding] = writeFindingsOf(reportOf('writes/cancel-or-pay-old').writes);
  expect(finding?.seen.map(({ values }) => values?.['other'])).toContain('POST api:8000/orders/cancel');
});
