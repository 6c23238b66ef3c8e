/** Solves the sparse assignment problem: matches rows to columns at the lowest total cost. Pure. */

export type Choice = { column: number; cost: number };

/**
 * Returns each row's column, or -1 if none is left for it.
 *
 * Rows are added one at a time (successive shortest paths). A new row may take the column of another row, which then
 * needs a new one, and so on until a row takes a free column. Dijkstra's algorithm finds the cheapest such chain, the
 * augmenting path. Each column has a potential, an offset to its costs that keeps every step non-negative.
 * @param rows the columns that each row may take, with their costs
 */
export function assign(rows: readonly (readonly Choice[])[], columns: number): Int32Array {
  // Shift each row's costs so that the cheapest is 0, because Dijkstra needs non-negative costs. Subtracting a constant
  // from a row does not change the optimum.
  const choices = rows.map((row) => {
    const cheapest = row.reduce((min, { cost }) => Math.min(min, cost), Infinity);
    return row.map(({ column, cost }) => ({ column, cost: cost - cheapest }));
  });
  const rowOf = new Int32Array(columns).fill(-1);
  const columnOf = new Int32Array(choices.length).fill(-1);
  const potential = new Float64Array(columns);
  const distance = new Float64Array(columns);
  // For each column, 1 plus the row from which the search reached it, or 0 if the search has not reached it.
  const previous = new Int32Array(columns);
  const heap = new MinHeap();
  for (let start = 0; start < choices.length; start += 1) {
    const reached: number[] = [];
    // `settled` holds the columns whose distance is final, and `occupied` those of them that already have a row.
    const occupied: number[] = [];
    const settled = new Set<number>();
    const relax = (row: number, base: number): void => {
      for (const { column, cost } of choices[row] ?? []) {
        // A settled column is never relaxed again, because rounding errors could create a cycle in the path.
        if (settled.has(column)) continue;
        const length = base + cost - (potential[column] ?? 0);
        const wasReached = previous[column] !== 0;
        if (wasReached && length >= (distance[column] ?? 0)) continue;
        if (!wasReached) reached.push(column);
        previous[column] = row + 1;
        distance[column] = length;
        heap.push(column, length);
      }
    };
    relax(start, 0);
    let freeColumn = -1;
    let pathLength = 0;
    for (let next = heap.pop(); next !== null; next = heap.pop()) {
      const { column, length } = next;
      if (settled.has(column) || length > (distance[column] ?? 0)) continue;
      settled.add(column);
      const row = rowOf[column] ?? -1;
      if (row < 0) {
        [freeColumn, pathLength] = [column, length];
        break;
      }
      // Continue the search from the row that would have to give up this column.
      occupied.push(column);
      const currentCost = (choices[row] ?? []).find((choice) => choice.column === column)?.cost ?? 0;
      relax(row, length - currentCost + (potential[column] ?? 0));
    }
    heap.clear();
    if (freeColumn >= 0) {
      for (const column of occupied)
        potential[column] = (potential[column] ?? 0) + (distance[column] ?? 0) - pathLength;
      // Apply the augmenting path. Walk it backwards from the free column, and assign each column to the row from which
      // the search reached it.
      for (let column = freeColumn; ;) {
        const row = (previous[column] ?? 1) - 1;
        const formerColumn = columnOf[row] ?? -1;
        rowOf[column] = row;
        columnOf[row] = column;
        if (row === start) break;
        column = formerColumn;
      }
    }
    for (const column of reached) previous[column] = 0;
  }
  return columnOf;
}

/** A binary heap of columns by path length. It has no decrease-key; the caller skips stale entries. */
class MinHeap {
  #items: { column: number; length: number }[] = [];

  clear(): void {
    this.#items = [];
  }

  push(column: number, length: number): void {
    const items = this.#items;
    let at = items.length;
    const item = { column, length };
    items.push(item);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const parentItem = items[parent] as typeof item;
      if (parentItem.length <= length) break;
      items[at] = parentItem;
      at = parent;
    }
    items[at] = item;
  }

  pop(): { column: number; length: number } | null {
    const items = this.#items;
    const [first] = items;
    const last = items.pop();
    if (first === undefined || last === undefined) return null;
    if (items.length === 0) return first;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= items.length) break;
      if (child + 1 < items.length && (items[child + 1] as typeof last).length < (items[child] as typeof last).length)
        child += 1;
      if ((items[child] as typeof last).length >= last.length) break;
      items[at] = items[child] as typeof last;
      at = child;
    }
    items[at] = last;
    return first;
  }
}
