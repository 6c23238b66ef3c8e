/**
 * Places, states and counters: correct designs, each beside its broken twin.
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { outcomeOf } from '../baseline/outcome.ts';
import type { FaultName } from '../recording/events.ts';
import type { ProjectModel, Step } from './model.testing.ts';
import { BOOK_ONCE, DB, IGNORES, insert, RETRIES, shop, update, verdictsIn } from './shops.testing.ts';
import { simulate } from './simulate.testing.ts';

const sometimes = (state: string): Partial<Step> => ({ rarely: { every: 5, updates: { table: 'orders', state } } });

const BOOK = insert('entries', {}, { to: 'books' });
const UNPAID = insert('orders', { state: 'unpaid' });
const ATTEMPT = [insert('attempts', { state: 'tried' }), BOOK_ONCE, update('attempts', 'delivered')];
const KEPT = { expiresMs: 5_000 };
const anonymous = (debounceMs: number): Step[] => [
  insert('orders'),
  insert('refreshes', { isAnonymous: true, debounceMs }, { to: 'books', ...IGNORES }),
];
const debounced = (expiresMs: number): ProjectModel =>
  shop([insert('orders'), insert('todo', { isAnonymous: true, debounceMs: 3 })], {
    expiresMs,
    steps: [{ ...DB, command: 'UPDATE todo' }],
  });

test.each<[string, ProjectModel, string, RegExp]>([
  [
    'keeps failed orders as unpaid',
    shop([UNPAID, BOOK, update('orders', 'paid')]),
    'cut api -> books',
    /^passes: .*failed writes stay in db: orders as unpaid/,
  ],
  ['keeps them as paid', shop([UNPAID, update('orders', 'paid'), BOOK]), 'cut api -> books', /^partial-write:/],
  [
    'acknowledges an unpaid order',
    shop([UNPAID, update('orders', 'paid', IGNORES)]),
    'cut api -> db',
    /^lost-work: .* in db: orders as unpaid/,
  ],
  [
    'does so with that field ignored',
    shop([UNPAID, update('orders', 'paid', IGNORES)], undefined, { ignored: ['Orders.Status'] }),
    'cut api -> db',
    /^passes:/,
  ],
  [
    'leaves a second, unpaid order',
    shop([{ ...UNPAID, ...RETRIES }, update('orders', 'paid')]),
    'cut api -> db',
    /^repeated-write:/,
  ],
  [
    'sends some orders to a review',
    shop([UNPAID, update('orders', 'paid', sometimes('review'))]),
    'cut api -> db',
    /^passes:/,
  ],
  [
    'finishes orders after 20 s',
    shop([UNPAID, insert('todo')], {
      acknowledges: 'first',
      steps: [update('orders', 'paid', { takesMs: 20_000, timeoutMs: 30_000 })],
    }),
    'slow api -> db',
    /^passes:/,
  ],
  [
    'loses such slow work to the first fault',
    shop([insert('orders', { state: 'pending' }), insert('todo')], {
      acknowledges: 'first',
      steps: [{ ...DB, command: 'SELECT report', takesMs: 20_000, timeoutMs: 30_000 }, update('orders', 'paid')],
    }),
    'kill worker',
    /^lost-work: \d+ of .* as pending/,
  ],
  [
    'records each attempt',
    shop([insert('todo')], { steps: ATTEMPT }),
    'cut worker -> books',
    /^passes: .*once in books: entries; .*unfinished rows in db: attempts/,
  ],
  [
    'queues a job twice, and books it once',
    shop([insert('todo', { state: 'waiting' }, RETRIES)], KEPT),
    'cut api -> db',
    /^passes: .*further jobs .* in db: todo/,
  ],
  [
    'books it twice',
    shop([insert('todo', { state: 'waiting' }, RETRIES)], { ...KEPT, steps: [BOOK] }),
    'cut api -> db',
    /^repeated-write: .* in books: entries/,
  ],
  [
    'has shards',
    shop([insert('orders', { shards: 3 })]),
    'cut api -> db',
    /^passes: .*once in db: orders_0 \+ orders_1 \+ orders_2/,
  ],
  ['loses writes to its shards', shop([insert('orders', { shards: 3 }, IGNORES)]), 'cut api -> db', /^false-success:/],
  [
    'samples one write in ten',
    shop([insert('orders'), { ...BOOK, cached: 0.9 }]),
    'slow api -> db',
    /^passes: .*once in db: orders$/,
  ],
  [
    'skips one write in five',
    shop([insert('orders'), { ...BOOK, cached: 0.2 }]),
    'slow api -> db',
    /^lost-work: Without any fault, .* never reached books: entries/,
  ],
  [
    'always stores two rows',
    shop([insert('orders'), insert('orders')]),
    'slow api -> db',
    /^passes: .*as often as without a fault in db: orders \(×2\)/,
  ],
  [
    'mostly stores two',
    shop([insert('orders'), BOOK, { ...BOOK, cached: 0.2 }]),
    'slow api -> db',
    /^lost-work: Without any fault, every .* is stored in books: entries, but \d+ of \d+ less often/,
  ],
  ['debounces a job', shop(anonymous(3)), 'cut api -> books', /^passes: .*once in db: orders$/],
  [
    'never finishes such a job after a kill',
    debounced(900_000),
    'kill worker',
    /^lost-work: .* in progress in db: todo/,
  ],
  ['finishes such a job later', debounced(5_000), 'kill worker', /^passes: .*once in db: orders$/],
  ['loses one that it does not debounce', shop(anonymous(0)), 'cut api -> books', /^lost-work: books: refreshes lacks/],
  [
    'retries after 90 s',
    shop([insert('todo')], { retryMs: 90_000 }),
    'cut worker -> books',
    /^lost-work: .*still in db: todo/,
  ],
  [
    'does so within --arrival-timeout',
    shop([insert('todo')], { retryMs: 90_000 }, { arrivalMs: 120_000 }),
    'cut worker -> books',
    /^passes:/,
  ],
  [
    'repeats a job only after the last check',
    shop([insert('todo')], {
      retryMs: 30_000,
      steps: [insert('mails'), { ...DB, to: 'books', command: 'UPDATE totals' }],
    }),
    'cut worker -> books',
    /^repeated-write:/,
  ],
])('a shop that %s', (_, model, check, expected) => {
  const [fault, ...edge] = check.split(' ');
  const { report } = simulate(model, { faults: [fault as FaultName], only: [edge.join(' ')] });
  expect(verdictsIn(report)).toEqual([expect.stringMatching(expected)]);
});

test('a rare state that sounds unfinished gets a warning, and no other verdict', () => {
  const [pending, review] = ['pending', 'review'].map(
    (state) => simulate(shop([UNPAID, update('orders', 'paid', sometimes(state))]), { faults: ['slow'] }).report,
  );
  expect(verdictsIn(pending ?? expect.unreachable())).toEqual([expect.stringMatching(/^passes:/)]);
  expect([pending, review].map((one) => one?.notes.filter(({ text }) => text.endsWith('unlike-most')))).toMatchObject([
    [{ values: { places: 'db: orders', states: 'pending' } }],
    [],
  ]);
});

test('a mark that is found nowhere makes the run inconclusive', () => {
  const { report } = simulate(shop([{ ...DB, command: 'SELECT prices' }]), { faults: ['slow'] });
  expect(outcomeOf(report, null)).toBe('inconclusive');
});
