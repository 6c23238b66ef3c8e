import { expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import { differencesOf, isOtherState } from './differences.ts';
import { Values } from './encode.ts';
import { isNamedAfter } from './places.ts';
import { inserted, updated } from '../experiments.testing.ts';

function compare(expected: RowChange[], seen: RowChange[]) {
  const values = new Values();
  return differencesOf(values.encode(expected), values.encode(seen));
}

test.each([
  ['yes', 1],
  ['last_vote_id', 0],
])('the JSON field %s equals another new id', (field, count) => {
  const rows = (value: number) => [
    ...[1, 2].map((id) => inserted('votes', { id })),
    updated('polls', { id: 9, tally: `{"${field}": 0}` }, { tally: `{"${field}": ${value}}` }),
  ];
  expect(compare(rows(2), rows(1))).toHaveLength(count);
});

test.each([
  ['status', 1, 2, true],
  ['quantity', 1, 2, false],
  ['status', 200, 500, false],
  ['status', 'step1', 'step3', true],
  ['number', 'ORD-0041', 'ORD-0042', false],
])('%s is %s or %s', (name, usual, seen, isState) => {
  const rows = (value: string | number) => [inserted('orders', { id: 70, [name]: value })];
  expect(compare(rows(usual), rows(seen)).map(isOtherState)).toEqual([isState]);
});

test('a new row is a session if the response hands out one of its values', () => {
  const token = 'abcdefghijklmnopqrstuvwxyz';
  const rows = [inserted('sessions', { id: 1, token }), inserted('users', { id: 1, token: token.toUpperCase() })];
  expect(new Values().encode(rows, { issued: [token] }).map(({ isSession }) => isSession)).toEqual([true, undefined]);
});

test.each([
  ['team_id', 'public.teams', true],
  ['companyId', 'Companies', true],
  ['post', 'posts', true],
  ['_id', 'posts', false],
  ['cityId', 'citizens', false],
])('whether %s is named after %s', (column, table, expected) => {
  expect(isNamedAfter(column, table)).toBe(expected);
});

test.each([
  [['number'], 0],
  [[], 2],
])('a number that a rollback has skipped is a new id only if a sequence fills one of %j', (serials, count) => {
  const rows = (number: number) => [
    { ...inserted('events', { id: 'standup', number }), serials },
    inserted('alarms', { id: 7, event_number: number }),
  ];
  expect(compare(rows(1049), rows(1050))).toHaveLength(count);
});
