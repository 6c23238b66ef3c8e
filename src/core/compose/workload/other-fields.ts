/** Turns the edit of one field into the edit of another field of that record, or of another key of its map. Pure. */
import { isKeyName } from '#protocol/store-reading.ts';
import { isToken } from './body-fields.ts';
import { parseJson } from './json-text.ts';
import type { Captured } from './learned-requests.ts';

type Fields = Record<string, unknown>;

const DEPTH_MAX = 5;
/** Neither a time, an address nor a generated value. */
const PLAIN_TEXT = /^(?:[a-z][a-z ,.-]{0,200})?$/i;
/** The kinds of value that a validation is least likely to refuse come first. */
const TYPES = ['boolean', 'string', 'number'];

function objectsIn(value: unknown, depth = 0): Fields[] {
  if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return [];
  const inner = Object.values(value).flatMap((part) => objectsIn(part, depth + 1));
  return Array.isArray(value) ? inner : [value as Fields, ...inner];
}

const editableIn = (fields: Fields): [string, unknown][] =>
  Object.entries(fields).filter(
    ([name, value]) => TYPES.includes(typeof value) && !isKeyName(name) && !isToken(name) && !name.startsWith('_'),
  );

function otherValueOf(value: unknown): unknown {
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'number') return value + 1;
  // The same length still fits its column.
  return PLAIN_TEXT.test(String(value))
    ? String(value).replace(/.?$/, (last) => (last === 's' ? 'n' : 's'))
    : undefined;
}

/**
 * One request for each field that `request` leaves alone. A text that occurs in a URL names its record, and perhaps a folder
 * that no restore would rename again.
 */
export function otherFields(request: Captured, exchanges: readonly Captured[]): Captured[] {
  const body = parseJson(request.body);
  const records = [request, ...exchanges].flatMap(({ response }) => objectsIn(parseJson(response.body ?? '')));
  const names = new Set(exchanges.flatMap(({ target }) => target.toLowerCase().match(/[^/?&=]+/g) ?? []));
  return objectsIn(body).flatMap((sent) => {
    const edited = new Map(editableIn(sent));
    const alike = records.filter((one) => edited.size > 0 && [...edited.keys()].every((name) => name in one));
    const shown = alike.filter((one) => [...edited].some(([name, value]) => one[name] === value));
    const [others = []] = [...shown, ...alike]
      .map((record) => editableIn(record).filter(([name]) => !(name in sent)))
      .filter(({ length }) => length > 0);
    const kept = Object.fromEntries(Object.entries(sent).filter(([name]) => !edited.has(name)));
    // A record may have many read-only flags, so the kinds take turns.
    return TYPES.flatMap((type) =>
      others
        .filter(([, value]) => typeof value === type && otherValueOf(value) !== undefined)
        .filter(([, value]) => typeof value !== 'string' || !names.has(value.toLowerCase()))
        .map(([name, value], rank) => ({ rank, edit: { ...kept, [name]: otherValueOf(value) } })),
    )
      .toSorted((a, b) => a.rank - b.rank)
      .map(({ edit }) => ({
        ...request,
        body: JSON.stringify(body, (_, part: unknown) => (part === sent ? edit : part)),
      }));
  });
}

/** A request that sets an entry of a map, with another key for it. Null unless one of its keys `isStored` as data. */
export function otherKey(request: Captured, isStored: (name: string) => boolean): Captured | null {
  const body = parseJson(request.body);
  const entries = objectsIn(body).flatMap((map) => Object.keys(map).map((key) => ({ map, key })));
  const { map, key } = entries.find((one) => isStored(one.key)) ?? {};
  if (map === undefined) return null;
  const renamed = Object.entries(map).map(([name, value]) => [name === key ? `${name}2` : name, value]);
  return {
    ...request,
    body: JSON.stringify(body, (_, part: unknown) => (part === map ? Object.fromEntries(renamed) : part)),
  };
}
