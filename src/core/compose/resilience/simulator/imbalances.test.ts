/**
 * Writes that change more than their marked rows: defects, each beside its control.
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { baselineText, compareWithBaseline, readBaseline } from '../baseline/baseline.ts';
import type { FaultName } from '../recording/events.ts';
import { fixesOf, unconfirmedIn, withFixes } from '../result/comparison.ts';
import { findingsOf } from '../result/findings.ts';
import type { ResilienceReport } from '../result/report.ts';
import { joinMessages } from '../texts/texts.ts';
import type { ProjectModel, Step } from './model.testing.ts';
import {
  add,
  atomically,
  DB,
  IGNORES,
  insert,
  prepareCopies,
  RETRIES,
  shop,
  update,
  verdictsIn,
} from './shops.testing.ts';
import { simulate, type SimulationOptions } from './simulate.testing.ts';

/** `check` is a fault and its subject. */
function run(model: ProjectModel, check: string, options: SimulationOptions = {}): ResilienceReport {
  const [fault, ...edge] = check.split(' ');
  return simulate(model, {
    faults: [fault as FaultName],
    only: [edge.join(' ')],
    onEffect: prepareCopies,
    intercept: (inputs) => inputs.map((input) => (input.type === 'round' ? { ...input, hasKey: true } : input)),
    ...options,
  }).report;
}

const CUT = 'cut api -> db';
const TWICE = 'twice api -> db';
const BOOKS = { to: 'books' };
const [ORDER, ORDER_ONCE] = [insert('orders'), insert('orders', { isUnique: true })];
const ITEMS = insert('items', { isAnonymous: true });
const [DEBIT, CREDIT] = [add('accounts', -5, {}, 'a'), add('accounts', 5, {}, 'b')];
const WALLET = add('wallets', -5, { stores: { table: 'wallets', keeps: 1 } });
const RELEASE = add('stock', 2);
const RESERVES = { steps: { to: 'db', table: 'stock', field: 'amount', by: -2 } };
const KEY = insert('keys', { isUnique: true, isAnonymous: true });
const retried = (step: Step): Step => ({ ...step, ...RETRIES });

const DEFECTS: [string, ProjectModel, string, RegExp][] = [
  ['stores its items after the order', shop([ORDER, ITEMS]), CUT, /^partial-write: .*db: orders .* than db: items/],
  [
    'charges before the order',
    shop([insert('charges', { isAnonymous: true }, BOOKS), ORDER]),
    'refused api -> db',
    /^partial-write: .*books: charges .* than db: orders/,
  ],
  ['lowers the stock before the order', shop([add('stock', -1), ORDER]), CUT, /^partial-write: .*db: stock.amount/],
  [
    'retries that, while other writes fail',
    shop([{ ...DB, command: 'SELECT prices' }, retried(add('stock', -1)), retried(ORDER_ONCE)]),
    CUT,
    /^repeated-write: After a retry, db: stock.amount counts/,
  ],
  [
    'retries a debit',
    shop([retried(DEBIT), atomically(CREDIT, ORDER)].map((step) => ({ ...step, ...BOOKS }))),
    'cut api -> books',
    /^repeated-write: The sum of books: accounts.amount changed by -\d/,
  ],
  ['credits after the debit', shop([atomically(ORDER, DEBIT), CREDIT]), CUT, /^partial-write: The sum of db: accounts/],
  [
    'ignores a failed debit of a wallet with a mark',
    shop([ORDER, { ...WALLET, ...IGNORES }]),
    CUT,
    /^lost-work: db: wallets.amount lacks/,
  ],
  [
    'records a key, and never checks it',
    shop([KEY, ORDER]),
    TWICE,
    /^repeated-write: .*once in db: keys, .*db: orders/,
  ],
  [
    'ignores a failed release of what its steps reserved',
    shop([ORDER, { ...RELEASE, ...IGNORES }], undefined, RESERVES),
    CUT,
    /^lost-work: db: stock.amount lacks/,
  ],
  [
    'releases that again for a repeated request',
    shop([atomically(ORDER_ONCE, RELEASE)], undefined, RESERVES),
    TWICE,
    /^repeated-write: .*twice in db: stock.amount/,
  ],
];

test.each(DEFECTS)('a shop that %s', (_, model, check, expected) => {
  const report = run(model, check);
  expect(verdictsIn(report)).toEqual([expect.stringMatching(expected)]);

  // Revision 2 passed each of them.
  const saved = readBaseline(Buffer.from(baselineText(report)), 'base.json');
  for (const entry of Object.values(saved.connections).flatMap(Object.values))
    Object.assign(entry, { state: 'broken', weaknesses: [] });
  const compared = [2, 3].map((revision) => compareWithBaseline({ ...saved, revision }, report));
  expect(compared.map(({ worse, added }) => [worse.length, added.length])).toEqual([
    [0, 1],
    [1, 0],
  ]);
});

test.each<[string, ProjectModel, string, RegExp]>([
  ['stores both in one transaction', shop([atomically(ORDER, ITEMS)]), CUT, /once in db: orders, db: items/],
  [
    'keeps an order without items as a draft',
    shop([insert('orders', { state: 'draft' }), ITEMS, update('orders', 'placed')]),
    CUT,
    /stay in db: orders as draft/,
  ],
  [
    'keeps a charge without an order as open',
    shop([insert('charges', { isAnonymous: true, state: 'open' }), atomically(ORDER, update('charges', 'settled'))]),
    CUT,
    /once in db: orders, db: charges/,
  ],
  [
    'takes its order numbers from a table',
    shop([add('numbers', 1), ORDER]),
    CUT,
    /once in db: orders; db: numbers.amount also counted/,
  ],
  [
    'stores its items in a job',
    shop([atomically(ORDER, insert('todo'))], {
      steps: [insert('items', { isAnonymous: true, isUnique: true }, BOOKS)],
    }),
    CUT,
    /once in db: orders, books: items/,
  ],
  [
    'transfers in one transaction',
    shop([atomically(DEBIT, CREDIT, ORDER)]),
    CUT,
    /the sum of db: accounts.amount is unchanged/,
  ],
  [
    'credits in a job',
    shop([atomically(DEBIT, ORDER, insert('todo'))], { steps: [CREDIT] }),
    'refused worker -> db',
    /the sum of db: accounts.amount is unchanged/,
  ],
  ['debits a wallet with a mark', shop([atomically(ORDER, WALLET)]), CUT, /once in db: orders, db: wallets.amount/],
  ['checks its key', shop([KEY, ORDER_ONCE]), TWICE, /stored once/],
  [
    'releases what its steps reserved',
    shop([atomically(ORDER, RELEASE)], undefined, RESERVES),
    CUT,
    /once in db: orders, db: stock.amount/,
  ],
])('a shop that %s passes', (_, model, check, expected) => {
  expect(verdictsIn(run(model, check))).toEqual([expect.stringMatching(new RegExp(`^passes: .*${expected.source}`))]);
});

test('a number is not judged while steps move it too', () => {
  const model = shop([atomically(ORDER, RELEASE)], undefined, RESERVES);
  const report = run(model, CUT, {
    onEffect: (action, world) => action.type === 'prepare-rounds' && prepareCopies(action, world),
  });
  expect(verdictsIn(report)).toEqual([expect.stringMatching(/^passes: .*in db: orders; not seen: db: stock.amount/)]);
});

test('a weak spot that was counted without a mark is fixed only without one', () => {
  const before = run(shop([ORDER, ITEMS], undefined, { isMarked: false }), CUT);
  const [unmarked, marked] = [false, true].map((isMarked) =>
    withFixes(before, run(shop([atomically(ORDER, ITEMS)], undefined, { isMarked }), CUT)),
  ) as [ResilienceReport, ResilienceReport];
  expect([fixesOf(unmarked).length, fixesOf(marked).length]).toEqual([1, 0]);
  expect(unconfirmedIn(marked)).toMatchObject([{ reason: { text: 'resilience.unconfirmed.marked' } }]);
});

test('the marks of one request do not hide the rows of another in the same table', () => {
  const model = shop([]);
  model.requests.push({ to: 'api', command: 'POST /reorders', everyMs: 200 });
  model.services['api'] = {
    routes: { 'POST /orders': [ORDER], 'POST /reorders': [insert('orders', { isAnonymous: true }, IGNORES)] },
  };
  expect(verdictsIn(run(model, 'refused api -> db'))).toEqual([expect.stringMatching(/^false-success: .*reorders/)]);
});

test('a check reports every write that it found wrong', () => {
  const model = shop([]);
  const names = ['members', 'tags'];
  model.requests = names.map((name) => ({ to: 'api', command: `POST /${name}`, everyMs: 200 }));
  model.services['api'] = {
    routes: Object.fromEntries(names.map((name) => [`POST /${name}`, [insert(name), insert('events', {}, BOOKS)]])),
  };
  const seen = findingsOf(run(model, 'refused api -> books')).map((finding) => joinMessages(finding.seen));
  expect(seen.toSorted()).toEqual(names.map((name) => expect.stringContaining(`failed POST /${name} are stored`)));
});

test.each([
  ['once', 1, /^passes:/],
  ['each time', Infinity, /^partial-write:/],
])('a request that fails %s while a worker is killed', (_, failures, expected) => {
  let [kills, isFailing] = [0, false];
  const model = shop([], { acknowledges: 'after' });
  model.services['api'] = {
    *program(call) {
      yield* call(atomically(ORDER, insert('todo')));
      const fails = isFailing;
      isFailing = false;
      return !fails && (yield* call(insert('watchlist'))) ? null : 500;
    },
  };
  const report = run(model, 'kill worker', {
    onEffect: ({ type }) => type === 'restart' && (isFailing = (kills += 1) <= failures),
  });
  expect(verdictsIn(report)).toEqual([expect.stringMatching(expected)]);
});
