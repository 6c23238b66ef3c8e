/** What the layout of a large project adds: hubs are set aside, and cards move next to their neighbours. */
import type { Placed } from './layout.ts';
import type { Pair } from './links.ts';

/** A hub is called by at least this many nodes, and by this fraction of all nodes that call anything. */
const HUB_CALLERS = { count: 6, fraction: 0.6 };

/** Finds the hubs, such as a service registry or a trace collector, with their callers. A hub calls at most one node. */
export function hubsOf(calls: readonly Pair[]): Map<string, string[]> {
  const byCaller = Map.groupBy(calls, ({ from }) => from);
  const callersMin = Math.max(HUB_CALLERS.count, HUB_CALLERS.fraction * byCaller.size);
  return new Map(
    [...Map.groupBy(calls, ({ to }) => to)]
      .filter(([callee, incoming]) => incoming.length >= callersMin && (byCaller.get(callee)?.length ?? 0) <= 1)
      .map(([hub, incoming]) => [hub, incoming.map(({ from }) => from)]),
  );
}

const meanOf = (numbers: readonly number[]): number => numbers.reduce((sum, one) => sum + one, 0) / numbers.length;

/** The ascending positions, at least `pitch` apart, that are closest to `desired` (pool adjacent violators). */
function spaced(desired: readonly number[], pitch: number): number[] {
  const pools: number[][] = [];
  for (const [index, position] of desired.entries()) {
    const pool = [position - index * pitch];
    while (pools.length > 0 && meanOf(pools.at(-1) ?? []) > meanOf(pool)) pool.push(...(pools.pop() ?? []));
    pools.push(pool);
  }
  return pools.flatMap((pool) => pool.map(() => meanOf(pool))).map((start, index) => start + index * pitch);
}

/**
 * Moves cards vertically towards the cards that they are linked to, so that edges are short and nearly level. Works
 * outwards from the tallest column, and stays within its height. Hubs go to the bottom. Mutates the cards.
 * @param columns each with its cards from top to bottom; those of a column with a store's frame do not move
 */
export function alignColumns(
  columns: readonly { placed: Placed[]; stores: readonly unknown[] }[],
  calls: readonly Pair[],
  hubs: ReadonlyMap<string, unknown>,
  pitch: number,
): void {
  const sizes = columns.map(({ placed }) => placed.length);
  const tallest = sizes.indexOf(Math.max(...sizes));
  const bottom = Math.max(...columns.flatMap(({ placed }) => placed.map(({ y }) => y)));
  const settled = new Map<string, number>();
  const outwards = [...columns.entries()].sort(([a], [b]) => Math.abs(a - tallest) - Math.abs(b - tallest));
  for (const [index, { placed, stores }] of outwards) {
    const desired = placed.map(({ id, y }, row) => {
      const linked = calls.flatMap(({ from, to }) => settled.get(from === id ? to : to === id ? from : '') ?? []);
      const target = hubs.has(id) ? bottom : linked.length > 0 ? meanOf(linked) : y;
      return { target, min: -bottom + row * pitch, max: bottom - (placed.length - 1 - row) * pitch };
    });
    const positions = spaced(
      desired.map(({ target, min, max }) => Math.max(min, Math.min(max, target))),
      pitch,
    );
    for (const [row, card] of placed.entries()) {
      if (index !== tallest && stores.length === 0) card.y = positions[row] ?? card.y;
      settled.set(card.id, card.y);
    }
  }
}
