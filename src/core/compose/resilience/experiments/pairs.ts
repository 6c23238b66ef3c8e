/** Chooses the pairs of different writes that are run at once, and names those that could not be. Pure. */
import type { Change, ExperimentCall } from '../recording/experiment-events.ts';
import { placeOf, rewrittenRowsIn } from './encode.ts';
import type { Experiments, Recorded } from './experiments.ts';
import { callKey } from './normal-outcome.ts';
import { isRace, tableOf, uses } from './points.ts';

/** The number of pairs grows with the square of the writes, and each takes seconds. */
const [PAIRS_PER_WRITE, PAIRS_MIN] = [2, 20];

const sharedBy = (a: Set<string>, b: Set<string>): number => [...a].filter((name) => b.has(name)).length;

/** How sure it is that a write looks at a table: not at all, perhaps through a view, or by its name. */
const [NONE, POSSIBLE, NAMED] = [0, 1, 2];

function viewOf({ calls }: { calls: ExperimentCall[] }, { tables }: { tables: Change[] }): number {
  const levels = tables.flatMap(({ store, table }) =>
    calls
      .filter((call) => call.to === store && uses(call, table))
      .map((call) => (tableOf(call) === table || call.joins?.includes(table) ? NAMED : POSSIBLE)),
  );
  return Math.max(NONE, ...new Set(levels));
}

/**
 * Two writes can race if they change one table, or if each looks at a table that the other changes. The earlier write comes
 * first. Pairs that change the same rows are tried first, and those that only a view may connect last.
 */
export function pairsOf(
  experiments: Experiments,
  writes: readonly number[],
): { chosen: [number, number][]; leftOut: number } {
  // A poll falls into the experiments of every write.
  const polls = new Set(experiments.all.flatMap(({ sent, calls }) => (sent.length === 0 ? calls.map(callKey) : [])));
  const footprints = writes.map((write) => {
    const normal = experiments.normalOf(write);
    const changes = normal.effect.filter(({ store }) => !normal.isQueue(store));
    const calls = normal.calls.filter((call) => !polls.has(callKey(call)));
    const tables = [...new Map(changes.map((change) => [placeOf(change), change])).values()];
    return { write, calls, tables, places: new Set(tables.map(placeOf)), rows: rewrittenRowsIn(changes) };
  });
  const pairs = footprints
    .flatMap((a, index) =>
      footprints.slice(index + 1).map((b) => ({
        pair: [a.write, b.write] as [number, number],
        rows: sharedBy(a.rows, b.rows),
        certainty: sharedBy(a.places, b.places) > 0 ? NAMED : Math.min(viewOf(a, b), viewOf(b, a)),
      })),
    )
    .filter(({ certainty }) => certainty !== NONE)
    .toSorted(
      (a, b) => b.rows - a.rows || b.certainty - a.certainty || a.pair[1] - a.pair[0] - (b.pair[1] - b.pair[0]),
    );
  const chosen = pairs.slice(0, Math.max(PAIRS_MIN, PAIRS_PER_WRITE * writes.length)).map(({ pair }) => pair);
  return { chosen, leftOut: pairs.length - chosen.length };
}

/** The pairs that never ran at once, and for which a step of a fresh copy has failed. */
export function unpreparedPairsOf(experiments: Experiments): { request: string; other: string }[] {
  const pairOf = ({ write, sent }: Recorded): number[] => [...new Set([write, ...sent])].toSorted((a, b) => a - b);
  const nameOf = (write: number): string => experiments.setting.writes[experiments.parentOf(write)]?.request ?? '';
  const pairs = [...Map.groupBy(experiments.all, (one) => String(pairOf(one))).values()].flatMap((tried) => {
    const unprepared = tried.find(({ action, isInForce }) => action === undefined && !isInForce);
    if (unprepared === undefined || tried.some(isRace)) return [];
    const [first = 0, second = first] = pairOf(unprepared);
    return experiments.untested.has(first) ? [] : { request: nameOf(first), other: nameOf(second) };
  });
  return [...new Map(pairs.map((pair) => [JSON.stringify(pair), pair])).values()];
}
