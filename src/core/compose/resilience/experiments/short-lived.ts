/**
 * Many frameworks keep their sessions and their cache in a table. Its rows are left out as Redis keys that expire are: a form's
 * message or a rate limit is no part of what a request was sent for. Pure.
 */
import type { Cell, RowChange } from '#protocol/store-changes.ts';
import { placeOf, TIME, WORD } from './encode.ts';

/** A key, a value and a time, and perhaps a user with an address. */
const COLUMNS_MAX = 6;
const SECRET_LENGTH_MIN = 20;
const RECORD_ID = /^(?:[\da-f-]{36}|[\da-f]{24}|\d+)$/i;
const TIME_LENGTH_MAX = 35;

const isTime = (value: Cell): boolean => String(value).length <= TIME_LENGTH_MAX && TIME.test(String(value));
/** No state, number, time or address. */
const isSerialized = (value: Cell | undefined): boolean =>
  typeof value === 'string' && !WORD.test(value) && !isTime(value) && !/^[\da-f.:-]*$/.test(value);

/** Whether the row is a serialized value with a time, under a name or under one of the request's `cookies`. */
export function isEntry({ key: [name = '', more], before, after }: RowChange, cookies: string): boolean {
  const row = after ?? before ?? {};
  const values = Object.values(row);
  const isNamed = more === undefined && typeof row[name] === 'string' && !RECORD_ID.test(row[name]);
  const isSession = values.some((one) => String(one).length >= SECRET_LENGTH_MIN && cookies.includes(String(one)));
  const hasValue = Object.entries(row).some(([column, value]) => column !== name && isSerialized(value));
  return (isNamed || isSession) && values.length <= COLUMNS_MAX && values.some(isTime) && hasValue;
}

/** The tables of those `entries` in which the reads after a write have replaced a serialized value. */
export function shortLivedAmong(entries: readonly RowChange[], byReads: readonly RowChange[]): string[] {
  const rewritten = byReads.filter(({ before, after }) =>
    Object.entries(before ?? {}).some(
      ([name, from]) => isSerialized(from) && isSerialized(after?.[name]) && from !== after?.[name],
    ),
  );
  return [...new Set(entries.map(placeOf))].filter((place) => rewritten.map(placeOf).includes(place));
}
