import { expect, test } from 'vitest';
import { inserted, Notes, updated } from '../experiments.testing.ts';
import { amountsMovedAgain, isDueOnce } from './second-transitions.ts';

test.each([
  ['the amount of its record', { amount: '12.50', state: 'open' }, 12.5, '', true],
  ['an amount that it names', { amount: '12.50', state: 'open' }, 12.5, '{"amount":12.5}', false],
  ['an amount that it names in a form', { amount: 12, state: 'open' }, 12, 'a=b&sum=12', false],
  ['an amount that equals an id of the request', { amount: 12, state: 'open' }, 12, '{"userId": 12}', true],
  ['the price of another period', { amount: 9, state: 'open', until: '2027-01-01' }, -9, '', false],
  ['a fee', { amount: 80, state: 'open' }, -5, '', false],
  ['what is only an id of its record', { user_id: 5, state: 'open' }, -5, '', false],
  ['one credit', { priority: 1, state: 'open' }, -1, '', false],
  ['a price, and only fills a name', { amount: 5, state: null }, -5, '', false],
])('a repeat that moves %s', (_, record, by, body, isWrong) => {
  const after = (times: number) => [
    updated('orders', { id: 7, ...record }, { state: 'closed', ...('until' in record && { until: '2027-02-01' }) }),
    updated('users', { id: 1, credit: 100.1 }, { credit: 100.1 + times * by }),
  ];
  const notes = new Notes([{ request: 'POST /orders/*/close', appended: [] }]).learn(0, { rows: after(1) });
  const inTurn = notes.run({ write: 0, sent: [0, 0] }, { rows: after(2) });
  const moved = amountsMovedAgain(notes.experiments.normalOf(0), inTurn);
  expect(
    moved.map((one) => isDueOnce(one, { rows: after(1), request: body, steps: [] }, Date.parse('2027-01-02'))),
  ).toEqual([isWrong]);
});

const booked = { lowered: ['db: shows.n'], changed: ['db: bookings', 'db: shows'] };
const read = { lowered: ['db: shows.n'], changed: ['db: messages', 'db: shows'] };

test.each([
  ['a seat that a booking has taken', booked, false, '', true],
  ['that seat, and names a one', booked, false, '{"seats":1}', true],
  ['that seat, and adds a log entry', booked, true, '{"user_id":1}', true],
  ['that seat, and records the one that it names', booked, true, '{"seats":1}', false],
  ['a version', { lowered: [] }, false, '', false],
  ['a count of unread messages, beside a further message', read, true, '', false],
])('a repeat that adds one to %s', (_, step, addsRows, request, isWrong) => {
  const after = (times: number) => [
    updated('bookings', { id: 7, state: 'open' }, { state: 'closed' }),
    updated('shows', { id: 1, n: 5 }, { n: 5 + times }),
    ...Array.from({ length: addsRows ? times : 0 }, (_row, id) => inserted('messages', { id })),
  ];
  const numbers = { lowered: step.lowered, counting: ['db: shows.n'] };
  const notes = new Notes([{ request: 'POST /bookings/*/close', appended: [] }], numbers);
  const normal = notes.learn(0, { rows: after(1) }).experiments.normalOf(0);
  const moved = amountsMovedAgain(normal, notes.run({ write: 0, sent: [0, 0] }, { rows: after(2) }));
  expect(
    moved.some((one) => isDueOnce(one, { rows: after(1), request, steps: [step] }, Date.parse('2027-01-02'))),
  ).toBe(isWrong);
});
