/** What a write does alike in each run, but in another place: under a generated key of a document, or to any free row. Pure. */
import type { Change } from '../../recording/experiment-events.ts';
import { ANY_ROW, columnOf, PAIRED_ROWS_MAX } from '../model/differences.ts';

type Sets<Item> = Map<string, Set<Item>>;

const setsOf = <Item>(entries: [string, Item][]): Sets<Item> =>
  new Map(
    [...Map.groupBy(entries, ([name]) => name)].map(([name, group]) => [name, new Set(group.map(([, item]) => item))]),
  );

const pathOf = (change: Change, parts: string[], depth: number): string =>
  columnOf(change, parts.slice(0, depth).join('.'));

/** By the path of each nested object, its keys. */
const keysIn = (changes: readonly Change[]): Sets<string> =>
  setsOf(
    changes.flatMap((change) =>
      Object.keys(change.cells)
        .map((column) => column.split('.'))
        .flatMap((parts) => parts.map((key, depth): [string, string] => [pathOf(change, parts, depth), key]).slice(1)),
    ),
  );

/** A row is claimed by filling an empty column, or by changing its state. */
const claimsOf = (change: Change): string[] =>
  Object.entries(change.cells).flatMap(([name, { from, wasNull, isLabel }]) =>
    change.op === 'update' && (wasNull || isLabel) ? `${columnOf(change, name)} ${from}` : [],
  );

/** By claim, its rows. */
const rowsIn = (changes: readonly Change[]): Sets<number> =>
  setsOf(changes.flatMap((change) => claimsOf(change).map((claim): [string, number] => [claim, change.key])));

/** The sets in which a later repeat has equally many items, but others. Each is left with those that stayed. */
function steadyPartsOf<Item>([first, ...later]: Sets<Item>[]): Sets<Item> {
  const parts: Sets<Item> = new Map();
  for (const [name, items] of first ?? [])
    for (const laterItems of later.flatMap((sets) => sets.get(name) ?? [])) {
      const steady = [...(parts.get(name) ?? items)].filter((item) => laterItems.has(item));
      if (laterItems.size === items.size && items.size <= PAIRED_ROWS_MAX && steady.length < items.size)
        parts.set(name, new Set(steady));
    }
  return parts;
}

export class Interchangeable {
  readonly #keys: Sets<string>;
  readonly #rows: Sets<number>;

  constructor(repeats: readonly (readonly Change[])[]) {
    [this.#keys, this.#rows] = [steadyPartsOf(repeats.map(keysIn)), steadyPartsOf(repeats.map(rowsIn))];
  }

  /** Numbers the generated keys, as in `owners.(new 1).role`, and takes the identity from a row that was free to choose. */
  unnamed(changes: readonly Change[]): readonly Change[] {
    if (this.#keys.size + this.#rows.size === 0) return changes;
    return changes.map((change) => {
      const isChosen = claimsOf(change).some((claim) => this.#rows.get(claim)?.has(change.key) === false);
      return { ...change, key: isChosen ? ANY_ROW : change.key, cells: this.#numbered(change) };
    });
  }

  #numbered(change: Change): Change['cells'] {
    const seen: Sets<string> = new Map();
    const nameOf = (key: string, depth: number, parts: string[]): string => {
      const path = pathOf(change, parts, depth);
      if (this.#keys.get(path)?.has(key) !== false) return key;
      const keys = (seen.get(path) ?? new Set()).add(key);
      seen.set(path, keys);
      return `(new ${[...keys].indexOf(key) + 1})`;
    };
    return Object.fromEntries(
      Object.entries(change.cells).map(([name, cell]) => [name.split('.').map(nameOf).join('.'), cell]),
    );
  }
}
