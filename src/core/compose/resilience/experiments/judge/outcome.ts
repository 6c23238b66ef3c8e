/** What an experiment did: every changed row, and every write that an unreadable service has served. Pure. */
import type { Change, Experiment, ExperimentCall } from '../../recording/experiment-events.ts';
import { compareCounts, differencesOf, type Difference } from '../model/differences.ts';
import { placeOf, placeUsedBy } from '../model/places.ts';
import type { Classified, NormalOutcome } from '../noise/normal-outcome.ts';
import { callKey, isWrite } from '../model/calls.ts';
import { steadyContentsOf, timesServed } from './served-calls.ts';

type Served = {
  store: string;
  table: string;
  count: number;
  /** The further calls that have the generated content of an earlier one, by which their receiver may recognize them. */
  repeats: number;
  /** Empty unless the plain repeats agree on the content. */
  contents: string[];
};
export type Outcome = Classified & { served: Map<string, Served> };

export const NOTHING: Outcome = { changes: [], varying: [], expiring: [], served: new Map() };

/** The tables that only the polls of the idle project have written to. */
function polledIn(normals: readonly NormalOutcome[], { calls }: Experiment): Set<string> {
  const changedPlaces = new Set(normals.flatMap(({ effect }) => effect.map(placeOf)));
  const arePolls = (group: ExperimentCall[]): boolean => group.every((call) => normals[0]?.isPoll(call));
  const byPlace = [...Map.groupBy(calls.filter(isWrite), placeUsedBy)];
  return new Set(byPlace.flatMap(([place, group]) => (!changedPlaces.has(place) && arePolls(group) ? place : [])));
}

/** A worker may make a call in place of the request, or once more. To its receiver, that is the same call. */
function withUsualCallers(
  normals: readonly NormalOutcome[],
  counted: readonly ExperimentCall[],
  calls: readonly ExperimentCall[],
): ExperimentCall[] {
  const isKnown = (call: ExperimentCall): boolean =>
    normals.some(
      (normal) =>
        normal.isPoll(call) ||
        normal.repeats.some((repeat) => repeat.calls.some((made) => callKey(made) === callKey(call))),
    );
  return calls.map((call) => {
    const usual = counted.find(({ to, port, name }) => to === call.to && port === call.port && name === call.name);
    return usual === undefined || usual.from === call.from || isKnown(call) ? call : { ...call, from: usual.from };
  });
}

function servedIn(normals: readonly NormalOutcome[], experiment: Experiment): Outcome['served'] {
  const counted = normals.flatMap((normal) => normal.counted);
  const calls = withUsualCallers(
    normals,
    counted,
    experiment.calls.filter(({ isUnserved }) => !isUnserved),
  );
  const [made, served] = [Map.groupBy(calls, callKey), new Map<string, Served>()];
  for (const [key, [first, ...rest]] of Map.groupBy(counted, callKey)) {
    if (first === undefined) continue;
    const madeCalls = made.get(key) ?? [];
    const count = timesServed(normals, [first, ...rest], madeCalls);
    const repeats = first.write === 'once' ? madeCalls.length - count : 0;
    served.set(key, {
      store: first.to,
      table: first.command ?? '',
      count,
      repeats,
      contents: steadyContentsOf(normals, key, madeCalls),
    });
  }
  const unusual = calls.filter((call) => normals.every((normal) => normal.isUnusualWrite(call)));
  for (const [key, [first, ...rest]] of Map.groupBy(unusual, ({ to, command }) => `${to}: ${command}`))
    if (first)
      served.set(key, {
        store: first.to,
        table: first.command ?? '',
        count: rest.length + 1,
        repeats: 0,
        contents: [],
      });
  return served;
}

/** `volatile` are further columns that vary by themselves. */
export function outcomeOf(normals: readonly NormalOutcome[], experiment: Experiment, volatile?: Set<string>): Outcome {
  const [distinct, polled] = [[...new Set(normals)], polledIn(normals, experiment)];
  const isOwn = (row: Change): boolean => !polled.has(placeOf(row));
  const all = distinct.reduce<Classified>((left, normal) => normal.classify(left, volatile), {
    changes: experiment.changes.filter(isOwn),
    varying: [],
    expiring: experiment.expiring ?? [],
  });
  return { ...all, served: servedIn(distinct, experiment) };
}

function compareCalls(expected: Served | undefined, seen: Served | undefined): Difference[] {
  const [{ store = '', table = '' } = {}, count] = [expected ?? seen, expected?.count ?? 0];
  const isOther = (content: string): boolean => !expected?.contents.includes(content);
  return count === seen?.count && expected?.contents.length && seen.contents.some(isOther)
    ? [{ store, table, type: 'value', op: 'call', expected: count, seen: count }]
    : compareCounts({ store, table }, 'call', count, seen?.count ?? 0);
}

export const compare = (expected: Outcome, seen: Outcome): Difference[] => [
  ...differencesOf(expected.changes, seen.changes),
  ...[...new Set([...expected.served.keys(), ...seen.served.keys()])].flatMap((key) =>
    compareCalls(expected.served.get(key), seen.served.get(key)),
  ),
];
