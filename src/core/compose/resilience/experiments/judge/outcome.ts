/** What an experiment did: every changed row, and every write that an unreadable service has served. Pure. */
import type { Change, Experiment, ExperimentCall } from '../../recording/experiment-events.ts';
import { compareCounts, differencesOf, type Difference } from '../model/differences.ts';
import { placeOf, placeUsedBy } from '../model/places.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import { callKey, isWrite } from '../model/calls.ts';
import { timesServed } from './served-calls.ts';

type Served = { store: string; table: string; count: number };
export type Outcome = { changes: Change[]; served: Map<string, Served> };

export const NOTHING: Outcome = { changes: [], served: new Map() };

/** The tables that only the polls of the idle project have written to. */
function polledIn(normals: readonly NormalOutcome[], { calls }: Experiment): Set<string> {
  const own = new Set(normals.flatMap(({ effect }) => effect.map(placeOf)));
  const arePolls = (same: ExperimentCall[]): boolean => same.every((call) => normals[0]?.isPoll(call));
  const byPlace = [...Map.groupBy(calls.filter(isWrite), placeUsedBy)];
  return new Set(byPlace.flatMap(([place, same]) => (!own.has(place) && arePolls(same) ? place : [])));
}

/** `volatile` are further columns that vary by themselves. */
export function outcomeOf(normals: readonly NormalOutcome[], experiment: Experiment, volatile?: Set<string>): Outcome {
  const polled = polledIn(normals, experiment);
  const changes = normals
    .reduce((left, normal) => normal.compared(left, volatile), experiment.changes)
    .filter((row) => !polled.has(placeOf(row)));
  const made = Map.groupBy(
    experiment.calls.filter(({ isUnserved }) => !isUnserved),
    callKey,
  );
  const usual = [...new Set(normals)].flatMap((normal) => normal.counted);
  const served: Outcome['served'] = new Map();
  for (const [key, [first, ...same]] of Map.groupBy(usual, callKey))
    if (first) {
      const count = timesServed(normals, [first, ...same], made.get(key) ?? []);
      served.set(key, { store: first.to, table: first.command ?? '', count });
    }
  const others = [...made.values()].flat().filter((call) => normals.every((normal) => normal.isUnusualWrite(call)));
  for (const [key, [first, ...same]] of Map.groupBy(others, ({ to, command }) => `${to}: ${command}`))
    if (first) served.set(key, { store: first.to, table: first.command ?? '', count: same.length + 1 });
  return { changes, served };
}

export function compare(expected: Outcome, seen: Outcome): Difference[] {
  const countIn = ({ served }: Outcome, key: string): number => served.get(key)?.count ?? 0;
  return [
    ...differencesOf(expected.changes, seen.changes),
    ...[...new Map([...expected.served, ...seen.served])].flatMap(([key, { store, table }]) =>
      compareCounts({ store, table }, 'call', countIn(expected, key), countIn(seen, key)),
    ),
  ];
}
