/** A counter that gives out numbers may skip one. Any other counter may not. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Row } from '#protocol/store-changes.ts';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';
import { gapProbeOf } from './sequences.ts';

const [draw, insert] = [call('UPDATE counters'), call('INSERT tickets')];
const cut = { ...insert, isUnserved: true as const };

/** A `start` of null has no row yet. `numberOf` gives the column of a new row from the counter and from that row's position. */
type Design = {
  start: number | null;
  step?: number;
  beside?: Row;
  numberOf(count: number, nth: number): number | string;
};

function learn({ start, step = 1, beside = {}, numberOf }: Design) {
  const counter = (draws: number) =>
    start === null
      ? inserted('counters', { id: 'ticket', ...beside, value: draws * step })
      : updated('counters', { id: 'ticket', ...beside, value: start }, { value: start + draws * step });
  /** The rows after `draws`, of which those in `stored` have become a ticket. */
  const rows = (draws: number, ...stored: number[]) => [
    counter(draws),
    ...stored.map((nth, index) =>
      inserted('tickets', { id: index + 1, number: numberOf((start ?? 0) + nth * step, index + 1) }),
    ),
  ];
  const notes = new Notes([{ request: 'POST /tickets', appended: [] }]);
  notes.learn(0, { rows: rows(1, 1), calls: [draw, insert] });
  const action = gapProbeOf(notes.experiments.normalOf(0));
  if (action)
    notes.run(
      { write: 0, sent: [0, 0], action },
      { rows: rows(2, 2), statuses: [500, 200], calls: [draw, cut, draw, insert] },
    );
  const kindAfterCut = (status: number) =>
    notes.experiments.judge(
      notes.run(
        { write: 0, sent: [0], action: at('cut-before', insert) },
        { rows: rows(1), statuses: [status], calls: [draw, cut] },
      ),
    ).kind;
  return { notes, rows, kindAfterCut };
}

const start = fc.option(fc.nat(50));
const drawn = fc.constantFrom<Design['numberOf']>(
  (count) => count,
  (count) => `T-${count}`,
  (count) => `2031/${1000 + count}`,
);

test('a failed request may leave a gap, and a successful one may not', () => {
  fc.assert(
    fc.property(fc.record({ start, numberOf: drawn }), (design) => {
      const { kindAfterCut } = learn(design);
      expect([kindAfterCut(500), kindAfterCut(200)]).toEqual([null, 'false-success']);
    }),
  );
});

test.each<[string, Omit<Design, 'start'>]>([
  ['a count that equals the position of the new row', { numberOf: (_, nth) => nth }],
  ['a balance that the new row notes', { step: 100, numberOf: (count) => count }],
  ['the number of a seat, beside a capacity', { beside: { seats: 80 }, numberOf: (count) => count }],
])('a failed request may not leave %s', (_, design) => {
  fc.assert(
    fc.property(start, (first) => {
      expect(learn({ ...design, start: first }).kindAfterCut(500)).toBe('partial-write');
    }),
  );
});

test.each([
  ['whose loser has drawn the first number', [2, 2], [409, 200], [1, 1], null],
  ['in which both draw one number', [1, 1, 1], [200, 200], [2, 1, 2], 'race'],
  ['in which the counter is right and the numbers are equal', [2, 2, 2], [200, 200], [2, 1, 2], 'race'],
])('a race %s', (_, [draws = 0, ...stored], statuses, [drawsInTurn = 0, ...storedInTurn], kind) => {
  fc.assert(
    fc.property(fc.record({ start, numberOf: drawn }), (design) => {
      const { notes, rows } = learn(design);
      const plan = { write: 0, sent: [0, 0] };
      notes.run(plan, { rows: rows(drawsInTurn, ...storedInTurn), statuses: statuses.toSorted() });
      const seen = { rows: rows(draws, ...stored), statuses, calls: [draw, draw, insert, insert] };
      expect(notes.experiments.judge(notes.run({ ...plan, action: at('hold', insert) }, seen)).kind).toBe(kind);
    }),
  );
});

test.each([1, 57])(
  'order %i, which a failed request takes back, is no counter although the next has another id',
  (id) => {
    const [order, line] = [call('INSERT orders'), call('INSERT lines')];
    const rows = (key: number) => [
      inserted('orders', { id: key, version: 1 }),
      inserted('lines', { id: 9, order: key }),
    ];
    const notes = new Notes([{ request: 'POST /orders', appended: [] }]).learn(0, {
      rows: rows(id),
      calls: [order, line],
    });
    const unserved = { ...line, isUnserved: true as const };
    const action = gapProbeOf(notes.experiments.normalOf(0));
    notes.run(
      { write: 0, sent: [0, 0], ...(action && { action }) },
      { rows: rows(id + 1), statuses: [500, 200], calls: [order, unserved, call('DELETE orders'), order, line] },
    );
    const killed = notes.run(
      { write: 0, sent: [0], action: at('kill', line) },
      { rows: rows(id).slice(0, 1), statuses: [502], calls: [order, unserved] },
    );
    expect(notes.experiments.judge(killed).kind).toBe('partial-write');
  },
);
