/** Orders the items in each column of a project's graph to reduce edge crossings. */
import type { Pair } from './links.ts';

/** An item in a column. Items of the same `family`, such as the replicas of a service, stay adjacent. */
type Item = { id: string; family: string };

const byName = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true });
const meanOf = (numbers: readonly number[]): number => numbers.reduce((sum, one) => sum + one, 0) / numbers.length;

/**
 * Sorts each column with the barycentre heuristic: each `family` of items moves towards the mean position of its
 * neighbours in other columns. Makes three passes over the columns: rightwards, leftwards and rightwards again.
 */
export function withFewCrossings<T extends Item>(columns: readonly (readonly T[])[], pairs: readonly Pair[]): T[][] {
  const sorted = columns.map((column) => column.toSorted((a, b) => byName(a.id, b.id)));
  const columnOf = new Map(sorted.flatMap((column, index) => column.map(({ id }) => [id, index] as const)));
  const positions = new Map<string, number>();
  const recordPositions = (column: readonly T[]): void =>
    column.forEach(({ id }, index) => positions.set(id, index - (column.length - 1) / 2));
  sorted.forEach(recordPositions);
  /** Sorts one column by its neighbours on the left (-1) or right (1). */
  const arrange = (index: number, side: -1 | 1): void => {
    const column = sorted[index] ?? [];
    const isOnSide = (other: string): boolean => Math.sign((columnOf.get(other) ?? index) - index) === side;
    const barycentres = new Map(
      [...Map.groupBy(column, ({ family }) => family)].map(([family, members]) => {
        const ids = members.map(({ id }) => id);
        const neighbours = pairs
          .flatMap(({ from, to }) => (ids.includes(from) ? [to] : ids.includes(to) ? [from] : []))
          .filter(isOnSide);
        return [family, meanOf((neighbours.length > 0 ? neighbours : ids).map((id) => positions.get(id) ?? 0))];
      }),
    );
    const barycentreOf = ({ family }: T): number => barycentres.get(family) ?? 0;
    column.sort((a, b) => barycentreOf(a) - barycentreOf(b) || byName(a.family, b.family) || byName(a.id, b.id));
    recordPositions(column);
  };
  const leftToRight = [...sorted.keys()];
  for (const index of leftToRight) arrange(index, -1);
  for (const index of leftToRight.toReversed()) arrange(index, 1);
  for (const index of leftToRight) arrange(index, -1);
  return sorted;
}
