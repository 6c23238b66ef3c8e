/**
 * What the audit reads from a project's stores. Each copy of a write request carries a *mark*: the run's prefix and a
 * serial number. A reading has names, counts and the states of rows.
 */
import { SERIAL_DIGITS, type FoundMarks } from '#protocol/store-reading.ts';

export { SERIAL_DIGITS };

/** `prefix` consists of lower-case letters and digits. */
export const markOf = (prefix: string, serial: number): string => prefix + String(serial).padStart(SERIAL_DIGITS, '0');

/** Somewhere that data is stored. */
export type Place = {
  /** The service that stores it, or that responds to a `--read` request. */
  store: string;
  /** A table or collection, a pattern of keys such as `order:*`, or a request such as `GET /orders`. */
  name: string;
  kind: 'table' | 'collection' | 'keys' | 'request';
};

export const placeKey = ({ store, name }: Pick<Place, 'store' | 'name'>): string => `${store}: ${name}`;

/**
 * A store, or a part of one, that could not be read. `name` is null for the whole store, and such as `shop.*` for the tables
 * of a database that could not be listed. `cause` is an English phrase without credentials.
 */
export type Unread = { store: string; name: string | null; cause: string };

export type Reading = {
  /** The stores that were read, whether or not they hold a mark. */
  stores: string[];
  marks: (Place & FoundMarks)[];
  /**
   * Numbers that may count writes. A null `field` is the number of rows, documents, keys or elements. Any other is the sum
   * of a numeric column or field, or `value` for Redis strings. Data that expires is left out.
   */
  numbers: (Place & { field: string | null; value: number })[];
  /** The absence of a mark or a number means nothing in these. */
  unread: Unread[];
};

/** What to read: `all`, or only the marks of some places and some numbers, which is much quicker. See `ServerScope`. */
export type ReadingScope =
  | 'all'
  | { marks: Place[]; numbers: (Place & { field: string | null })[]; isInterim?: boolean | undefined };

export const numberKey = (number: Pick<Place, 'store' | 'name'> & { field: string | null }): string =>
  number.field === null ? placeKey(number) : `${placeKey(number)}.${number.field}`;
