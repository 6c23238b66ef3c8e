/** Finds the numbers in the stores that may limit a write, and the value at which only one more fits. Pure. */
import type { Addition, Row, RowChange, TrackedTable } from '#protocol/store-changes.ts';
import { isKeyName } from '#protocol/store-reading.ts';
import type { Experiment } from '../../recording/experiment-events.ts';
import { isSurplus, differencesOf } from '../model/differences.ts';
import { isNamedAfter, placeOf } from '../model/places.ts';
import { ITEMS_MAX, REPEATS_MAX } from '../model/limits.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';

/** Numbers of one row, which are lowered together. */
export type StoredLimit = Pick<RowChange, 'store' | 'table'> & { key: Row; values: Record<string, number> };

/** A larger number is a time, or means that there is no limit. */
const VALUE_MAX = 1e9;
const CODE_LENGTH_MIN = 3;

const keyOf = ({ key, after }: RowChange): Row => Object.fromEntries(key.map((name) => [name, after?.[name] ?? null]));
const identityOf = (row: RowChange): string => JSON.stringify([placeOf(row), keyOf(row)]);

const referencesOf = (tables: readonly TrackedTable[], row: RowChange): Record<string, string> =>
  tables.find((tracked) => placeOf(tracked) === placeOf(row))?.references ?? {};

/** A number refers to a row by a foreign key or by its column's name. A text does so if only one row of another table has it. */
function referredBy(sources: RowChange[], rows: readonly RowChange[], tables: readonly TrackedTable[]): RowChange[] {
  const holders = Map.groupBy(
    rows.flatMap((row) => [...new Set(Object.values(row.after ?? {}))].map((value) => ({ row, value }))),
    ({ value }) => value,
  );
  return sources.flatMap((source) =>
    Object.entries(source.after ?? {}).flatMap(([name, value]) => {
      const holderRows = (holders.get(value) ?? []).map(({ row }) => row);
      if (typeof value === 'string' && value.length >= CODE_LENGTH_MIN)
        return [
          ...Map.groupBy(
            holderRows.filter((row) => placeOf(row) !== placeOf(source)),
            placeOf,
          ).values(),
        ]
          .filter(({ length }) => length === 1)
          .flat();
      const parent = referencesOf(tables, source)[name];
      return holderRows.filter(
        ({ table, key, after }) => after?.[key.join()] === value && (table === parent || isNamedAfter(name, table)),
      );
    }),
  );
}

/** A stock comes alone, because a lower price may be refused. One that repeats can use up needs no help. */
function limitsIn(row: RowChange, tables: readonly TrackedTable[]): StoredLimit[] {
  const { store, table, key, before, after } = row;
  const numbers = Object.entries(before ?? after ?? {}).flatMap(([name, value]) => {
    const isReference = key.includes(name) || isKeyName(name) || name in referencesOf(tables, row);
    const isLarge = typeof value === 'number' && value > REPEATS_MAX && value < VALUE_MAX;
    return isLarge && !isReference ? { name, value, taken: value - Number(after?.[name]) } : [];
  });
  const stocks = numbers.filter(({ value, taken }) => taken > 0 && value / taken > ITEMS_MAX);
  return [...stocks.map((stock) => [stock]), numbers.filter(({ taken }) => taken === 0)]
    .filter(({ length }) => length > 0 && key.length > 0)
    .map((chosen) => ({
      store,
      table,
      key: keyOf(row),
      values: Object.fromEntries(chosen.map(({ name, value }) => [name, value])),
    }));
}

/**
 * The numbers of the rows that each of the write's `repeats` updates or refers to, also through one other row, as through a team
 * to its plan. `rows` are those of the tables that it reads.
 */
export function storedLimitsOf(
  repeats: readonly RowChange[][],
  rows: readonly RowChange[],
  tables: readonly TrackedTable[],
): StoredLimit[] {
  const [first, ...laterRepeats] = repeats.map((changes) => {
    const referred = referredBy(changes, rows, tables);
    const updated = changes.filter(({ before, after }) => before !== null && after !== null);
    return Map.groupBy([...updated, ...referred, ...referredBy([...new Set(referred)], rows, tables)], identityOf);
  });
  return [...(first ?? [])].flatMap(([identity, [row]]) =>
    row && laterRepeats.every((repeat) => repeat.has(identity)) ? limitsIn(row, tables) : [],
  );
}

/** Lowers each of its numbers to `cap`, apart from the fraction. */
export function additionFor({ table, key, values }: StoredLimit, cap: number): Addition {
  const amounts = Object.entries(values).map(([name, value]) => [name, Math.min(0, cap - Math.floor(value))] as const);
  return { table, key, amounts: Object.fromEntries(amounts) };
}

/** How many of two writes in turn have taken effect. A form may refuse with the redirect of a success. */
export function fittingIn(normal: NormalOutcome, { responses, changes }: Experiment): number {
  const [acknowledged, compared] = [responses.filter(({ isAcknowledged }) => isAcknowledged), normal.compared(changes)];
  if (compared.length === 0) return 0;
  const hasTwo = differencesOf(normal.effect, compared).some(
    (difference) => difference.type === 'extra' || isSurplus(difference),
  );
  return Math.min(acknowledged.length, hasTwo ? 2 : 1);
}

/** Yields caps, and receives how many of two requests fit under each. Ends once none is left at which exactly one could. */
export function* capsOf({ values }: StoredLimit): Generator<number, void, number> {
  let [low, high] = [0, Math.floor(Math.max(...Object.values(values)))];
  while (high - low > 1) {
    // Most amounts are far below their limit, hence the geometric mean.
    const cap = Math.max(low + 1, Math.floor(Math.sqrt(low * high)));
    if ((yield cap) === 0) low = cap;
    else high = cap;
  }
}
