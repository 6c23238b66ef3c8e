/**
 * Collapses repeated operations, so that thousands of writes take only a few rows of a sequence diagram. Items are
 * first split into streams, for example one per client. Each stream is then split into phases, such as before and
 * during a fault. Within a phase, consecutive items with the same key form a group (`Run`), which is drawn as one row.
 */

export type FoldRules<Item> = {
  atMs(item: Item): number;
  /**
   * Returns the item's stream, such as its client. Each stream is collapsed separately, so one client's items never
   * split another client's group.
   */
  streamOf(item: Item): string;
  /** Returns the item's key. Consecutive items of one stream form a group if their keys are equal. */
  keyOf(item: Item): string;
  /** Times at which groups are split, such as the start of a fault. This keeps the diagram's rows in time order. */
  boundariesMs: readonly number[];
  /**
   * A group is not split if it ends within this time after a boundary, because a fault needs a moment to take effect.
   */
  toleranceMs: number;
};

export type Run<Item> = [first: Item, ...rest: Item[]];

/**
 * Maximum number of groups in one phase of a stream. Above this limit, items with the same key are grouped even if they
 * are not consecutive.
 */
const RUNS_PER_PHASE_MAX = 4;

/**
 * Groups similar items, so that each group (`Run`) can be drawn as one diagram row. Every item is in exactly one group.
 * The groups are sorted by start time.
 */
export function foldRuns<Item>(items: readonly Item[], rules: FoldRules<Item>): Run<Item>[] {
  const sorted = items.toSorted((a, b) => rules.atMs(a) - rules.atMs(b));
  return [...Map.groupBy(sorted, (item) => rules.streamOf(item)).values()]
    .flatMap((stream) => phasesOf(stream, rules))
    .flatMap((phase) => {
      const runs = consecutiveRuns(phase, rules);
      if (runs.length <= RUNS_PER_PHASE_MAX) return runs;
      const byKey = Map.groupBy(phase, (item) => rules.keyOf(item));
      return consecutiveRuns([...byKey.values()].flat(), rules);
    })
    .toSorted(([a], [b]) => rules.atMs(a) - rules.atMs(b));
}

/** Splits a stream's items into phases: the periods between consecutive `boundariesMs`. */
function phasesOf<Item>(stream: readonly Item[], rules: FoldRules<Item>): Item[][] {
  const phased = consecutiveRuns(stream, rules).flatMap((run) => {
    const [startMs, endMs] = [rules.atMs(run[0]), rules.atMs(run.at(-1) ?? run[0])];
    // A fault needs a moment to take effect, so do not split a group that ends just after the fault starts.
    const boundariesMs = rules.boundariesMs.filter((atMs) => atMs <= startMs || atMs + rules.toleranceMs <= endMs);
    // Phases are numbered by how many boundaries have passed.
    return run.map((item) => ({ item, phase: boundariesMs.filter((atMs) => atMs <= rules.atMs(item)).length }));
  });
  return [...Map.groupBy(phased, ({ phase }) => phase).values()].map((entries) => entries.map(({ item }) => item));
}

function consecutiveRuns<Item>(items: readonly Item[], rules: FoldRules<Item>): Run<Item>[] {
  const runs: Run<Item>[] = [];
  for (const item of items) {
    const current = runs.at(-1);
    if (current !== undefined && rules.keyOf(current[0]) === rules.keyOf(item)) current.push(item);
    else runs.push([item]);
  }
  return runs;
}
