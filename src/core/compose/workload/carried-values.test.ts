import { expect, test } from 'vitest';
import { captured } from './captured.testing.ts';
import { templateOf } from './carried-values.ts';
import type { Noted } from './learned-requests.ts';

const step = (table: string, body: object, reply = {}, id = '1'): Noted => ({
  label: table,
  kind: 'write',
  captured: captured(`POST /${table}`, { type: 'application/json', body: JSON.stringify(body), reply }),
  records: { created: [{ place: table, id }], referenced: [] },
});
const sourcesOf = (body: object, ...earlier: Noted[]): string[] =>
  templateOf(step('bookings', body), earlier, () => true)
    .carried.map(({ source }) => source.label)
    .toSorted();

test.each([
  [{ eventId: 1, guestId: 1 }, ['events', 'guests']],
  [{ event: { id: 1 }, guest: { title: 'Dr', id: '1' } }, ['events', 'guests']],
  [{ data: { event: { connect: { id: 1 } } } }, ['events']],
  [{ eventIds: [7, 1] }, ['events']],
  [{ eventIds: ['7', '1'] }, ['events']],
  [{ note: 'eventId: 1, or later' }, []],
  [{ input: { id: 1 } }, ['guests']],
  [{ event: { seats: 1 }, sizes: [1] }, []],
])('%j names %j', (body, sources) => {
  for (const reply of [{ id: 1 }, { code: 0, data: 1 }])
    expect(sourcesOf(body, step('events', {}, reply), step('guests', {}, reply))).toEqual(sources);
});

test('a long id comes from the step that created its record, and not from the last that mentions it', () => {
  const id = 'cm4x7k2p90001l508h3b2q9zr';
  expect(sourcesOf({ event: id }, step('events', {}, { id }, id), step('refunds', {}, { eventId: id }))).toEqual([
    'events',
  ]);
});
