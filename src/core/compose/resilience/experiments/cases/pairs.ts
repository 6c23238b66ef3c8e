/** Chooses the pairs of different writes that are run at once, and names those that could not be. Pure. */
import { isKeyName } from '#protocol/store-reading.ts';
import type { Change, ExperimentCall } from '../../recording/experiment-events.ts';
import { isNamedAfter, placeOf, sharedRowsOf, tableOf } from '../model/places.ts';
import type { ExperimentIndex, Recorded } from '../noise/experiment-index.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import { callKey, isInsert, uses } from '../model/calls.ts';
import { isRace } from '../model/plans.ts';

/** The number of pairs grows with the square of the writes, and each takes seconds. */
const [PAIRS_PER_WRITE, PAIRS_MIN] = [2, 20];

/** A view may read any table, so it counts for less than any call that names one. */
const VIEW_WEIGHT = 0.001;

type Footprint = { write: number; calls: ExperimentCall[]; changes: Change[]; tables: Change[] };

function footprintsOf(experiments: ExperimentIndex, writes: readonly number[]): Footprint[] {
  // A poll falls into the experiments of every write.
  const polls = new Set(experiments.all.flatMap(({ sent, calls }) => (sent.length === 0 ? calls.map(callKey) : [])));
  return writes.map((write) => {
    const normal = experiments.normalOf(write);
    const changes = normal.effect.filter((row) => !normal.isInQueue(row));
    const foreground = normal.calls.filter((call) => !polls.has(callKey(call)));
    const calls = [...new Map(foreground.map((call) => [callKey(call), call])).values()];
    return { write, calls, changes, tables: [...new Map(changes.map((change) => [placeOf(change), change])).values()] };
  });
}

/** How many of the rows that `remover` deletes the write stores a reference to, after it has looked at their table. */
function orphanedBy({ changes, calls }: Footprint, remover: Footprint): number {
  const stored = Map.groupBy(
    changes.flatMap(({ cells }) => Object.entries(cells)),
    ([, { to }]) => to,
  );
  const isReferred = (key: number, table: string): boolean =>
    (stored.get(key) ?? []).some(([name]) => (isKeyName(name) && !/^_?id$/i.test(name)) || isNamedAfter(name, table));
  return remover.changes.filter(
    ({ op, key, table }) => op === 'delete' && isReferred(key, table) && calls.some((call) => uses(call, table)),
  ).length;
}

/**
 * Two writes can race if they change one table, or if each looks at a table that the other changes. The earlier write comes
 * first. Pairs that concern the same rows are tried first, then those that depend most clearly on each other.
 */
export function pairsOf(
  experiments: ExperimentIndex,
  writes: readonly number[],
): { chosen: [number, number][]; leftOut: number } {
  const footprints = footprintsOf(experiments, writes);
  const callers = Map.groupBy(
    footprints.flatMap(({ calls }) => calls),
    callKey,
  );
  // A call that most writes make, such as the lookup of the session's user, says little about any of them.
  const weightOf = (call: ExperimentCall, { store, table }: Change): number => {
    if (call.to !== store || !uses(call, table)) return 0;
    const isNamed = tableOf(call) === table || call.joins?.includes(table);
    const isBlind = isInsert(call) && tableOf(call) === table && !call.readsToo;
    return isNamed && !isBlind ? 1 / (callers.get(callKey(call))?.length ?? 1) : VIEW_WEIGHT;
  };
  const dependenceOf = ({ calls }: Footprint, { tables }: Footprint): number =>
    Math.max(0, ...tables.map((table) => Math.max(0, ...calls.map((call) => weightOf(call, table)))));
  const pairs = footprints
    .flatMap((a, index) => footprints.slice(index + 1).map((b) => [a, b] as const))
    .map(([a, b]) => ({
      pair: [a.write, b.write] as [number, number],
      rows: sharedRowsOf(a.changes, b.changes) + orphanedBy(a, b) + orphanedBy(b, a),
      dependence: dependenceOf(a, b) * dependenceOf(b, a),
      sharesTable: a.tables.some((change) => b.tables.some((counterpart) => placeOf(change) === placeOf(counterpart))),
    }))
    .filter(({ dependence, sharesTable }) => sharesTable || dependence > 0)
    .toSorted(
      (a, b) => b.rows - a.rows || b.dependence - a.dependence || a.pair[1] - a.pair[0] - (b.pair[1] - b.pair[0]),
    );
  const limit = Math.max(PAIRS_MIN, PAIRS_PER_WRITE * writes.length);
  // Many writes of one record must not take all pairs away from the others.
  const best = new Set(writes.map((write) => pairs.find(({ pair }) => pair.includes(write))));
  const chosen = pairs.filter((scored, index) => index < limit || best.has(scored)).map(({ pair }) => pair);
  return { chosen, leftOut: pairs.length - chosen.length };
}

/** A request for a record that does not exist yet may be acknowledged, and leave only a job or the keys of a timer in a queue. */
export function takesEffect(normal: NormalOutcome, changes: readonly Change[]): boolean {
  const isData = (row: Change): boolean => !normal.isInQueue(row);
  return normal.compared(changes).some((row) => isData(row) || !normal.effect.some(isData));
}

/** The pairs that never ran at once, and for which a step of a fresh copy has failed. */
export function unpreparedPairsOf(experiments: ExperimentIndex): { request: string; other: string }[] {
  const pairOf = ({ write, sent }: Recorded): number[] => [...new Set([write, ...sent])].toSorted((a, b) => a - b);
  const nameOf = (write: number): string => experiments.setting.writes[experiments.parentOf(write)]?.request ?? '';
  const pairs = [...Map.groupBy(experiments.all, (experiment) => String(pairOf(experiment))).values()].flatMap(
    (tried) => {
      const unprepared = tried.find(({ action, isInForce }) => action === undefined && !isInForce);
      if (unprepared === undefined || tried.some(isRace)) return [];
      const [first = 0, second = first] = pairOf(unprepared);
      return experiments.untested.has(first) ? [] : { request: nameOf(first), other: nameOf(second) };
    },
  );
  return [...new Map(pairs.map((pair) => [JSON.stringify(pair), pair])).values()];
}
