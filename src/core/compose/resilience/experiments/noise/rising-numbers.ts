/** Tells a seat that is given back from a version or a count of requests. Each of them rises by one. Pure. */
import type { Cell, RowChange } from '#protocol/store-changes.ts';
import { columnOf } from '../model/differences.ts';
import type { Setting } from './normal-outcome.ts';

/** The columns whose number a request of the smoke test has moved. `raisedBefore`: between the previous write and this one. */
export type Moves = Partial<Record<'lowered' | 'raised' | 'raisedBefore', string[]>>;

/** Redis, and some decimal columns, hold a number as text. */
const numberIn = (cell: Cell | undefined): number => (/^-?\d+(?:\.\d+)?$/.test(String(cell)) ? Number(cell) : NaN);

/** A count begins with a new row that holds a one. */
const moveOf = ({ before, after }: RowChange, name: string): number =>
  before === null ? Number(numberIn(after?.[name]) === 1) : Math.sign(numberIn(after?.[name]) - numberIn(before[name]));

export function movesIn(changes: readonly RowChange[]): { lowered: string[]; raised: string[] } {
  const columnsWith = (sign: number): string[] =>
    changes.flatMap((change) =>
      Object.keys(change.after ?? {}).flatMap((name) => (moveOf(change, name) === sign ? columnOf(change, name) : [])),
    );
  return { lowered: columnsWith(-1), raised: columnsWith(1) };
}

export function numbersOf(steps: readonly (Moves & { name: string })[]): { lowered: string[]; counting: string[] } {
  const all = (kind: keyof Moves): string[] => [...new Set(steps.flatMap((step) => step[kind] ?? []))];
  const isShared = (column: string): boolean =>
    new Set(steps.flatMap(({ name, raised }) => (raised?.includes(column) ? name : []))).size > 1;
  return {
    lowered: all('lowered'),
    counting: [...new Set([...all('raised').filter(isShared), ...all('raisedBefore')])],
  };
}

/**
 * Neither a version nor a count of requests ever falls, and other requests raise them too. A recording without `counting`
 * takes each number that has not fallen for one.
 */
export function meaningOf({ lowered = [], counting }: Setting, column: string): 'stock' | 'count' | 'unknown' {
  if (lowered.includes(column)) return 'stock';
  return counting === undefined || counting.includes(column) ? 'count' : 'unknown';
}
