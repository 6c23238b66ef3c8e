/**
 * Many frameworks keep their sessions and their cache in a table. Its rows are left out as Redis keys that expire are: a form's
 * message or a rate limit is no part of what a request was sent for. Pure.
 */
import type { Cell, RowChange } from '#protocol/store-changes.ts';
import { columnOf } from '../model/differences.ts';
import { SECRET_LENGTH_MIN, TIME, WORD } from '../model/encode.ts';
import { placeOf } from '../model/places.ts';

/** A key, a value and a time, and perhaps a user with an address. */
const COLUMNS_MAX = 6;
const RECORD_ID = /^(?:[\da-f-]{36}|[\da-f]{24}|\d+)$/i;
/** Rails stores only a digest of the cookie. */
const DIGEST = /^\S{0,8}[\da-f]{40,}$/;
/** A quota for a longer period may be business data. */
const WINDOW_MS_MAX = 3_600_000;
const TIME_LENGTH_MAX = 35;

const isTime = (value: Cell): boolean => String(value).length <= TIME_LENGTH_MAX && TIME.test(String(value));
/** No state, number, time or address. */
const isSerialized = (value: Cell | undefined): boolean =>
  typeof value === 'string' && !WORD.test(value) && !isTime(value) && !/^[\da-f.:-]*$/.test(value);

/** In seconds or milliseconds since 1970. */
const endsSoon = (value: Cell, nowMs: number): boolean =>
  isTime(value) && [Number(value), 1_000 * Number(value)].some((ms) => ms > nowMs && ms <= nowMs + WINDOW_MS_MAX);

/** Whether the row is a few values with a time, under a name or under one of the request's `cookies`. */
export function isEntry({ key: [name = '', more], before, after }: RowChange, cookies: string): boolean {
  const row = after ?? before ?? {};
  const texts = Object.values(row).map(String);
  const isNamed = more === undefined && typeof row[name] === 'string' && !RECORD_ID.test(row[name]);
  const isSecret = (text: string): boolean =>
    (text.length >= SECRET_LENGTH_MIN && cookies.includes(text)) || DIGEST.test(text);
  return (isNamed || (cookies !== '' && texts.some(isSecret))) && texts.length <= COLUMNS_MAX && texts.some(isTime);
}

/** The tables of those `entries` in which the reads after a write have replaced a serialized value, or raised a count that expires. */
export function shortLivedAmong(entries: readonly RowChange[], byReads: readonly RowChange[], nowMs: number): string[] {
  const isRewritten = ({ before, after }: RowChange): boolean =>
    Object.entries(before ?? {}).some(([name, from]) => {
      const to = after?.[name];
      if (typeof from !== 'number') return isSerialized(from) && isSerialized(to) && from !== to;
      return !isTime(from) && Number(to) > from && Object.values(after ?? {}).some((cell) => endsSoon(cell, nowMs));
    });
  const rewritten = byReads.filter(isRewritten);
  // A column that only the write changes, such as a key's credits, is its business.
  const columns = new Set(byReads.flatMap(updatedIn));
  return [...Map.groupBy(entries, placeOf)].flatMap(([place, placeRows]) =>
    rewritten.map(placeOf).includes(place) && placeRows.flatMap(updatedIn).every((column) => columns.has(column))
      ? place
      : [],
  );
}

/** Other than times. */
const updatedIn = (row: RowChange): string[] =>
  Object.entries(row.after ?? {}).flatMap(([name, to]) =>
    row.before && row.before[name] !== to && !isTime(to) ? columnOf(row, name) : [],
  );
