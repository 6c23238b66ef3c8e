/**
 * A job has its row whether or not it is ever finished. Where the rows have no marks, only their number in each state
 * tells: once the writes pause, the new rows must be in the states in which those of the learning ended. Pure.
 */
import { STATES, stateOfField } from '#protocol/row-state.ts';
import { maxOf } from '../facts/calls.ts';
import { numberKey, placeKey, type Place } from '../recording/reading.ts';
import type { AuditedRequest, Destination } from './destinations.ts';
import type { Gauge, Ledger, Period } from './ledger.ts';
import type { PinnedDestination } from './pinned.ts';
import { soundsOpen, soundsRunning } from './state-words.ts';

/** Earlier recordings count only two groups of states, under these fields. */
const LEGACY_STATES = new Map([
  ['(in progress)', 'running'],
  ['(waiting)', 'waiting'],
]);

/** `idle` has the gauges as they were once the jobs of the learning had ended. */
export type JobTable = { place: Place; idle: ReadonlyMap<string, Gauge> };

/**
 * `states` is null if the jobs are in progress by the name of their state. `stillMs`: for how long no job had been taken
 * or finished when the table was read, at `readMs`.
 */
export type StuckJobs = { destination: Destination; states: string[] | null } & Record<
  'count' | 'stillMs' | 'readMs',
  number
>;

/** `unfinished` rows are in the abnormal `states`; it is 0 if the normal ones are not known to be final. */
type TableChanges = Record<'added' | 'running' | 'unfinished', number> & { states: string[] };

type StateCount = Gauge & { key: string; state: string };

const stateOf = (field: string | null): string | null => LEGACY_STATES.get(field ?? '') ?? stateOfField(field);

export const countsStates = (field: string | null): boolean => field === STATES || stateOf(field) !== null;

function statesIn(gauges: ReadonlyMap<string, Gauge>, place: Place): StateCount[] {
  return [...gauges].flatMap(([key, gauge]) => {
    const state = placeKey(gauge.place) === placeKey(place) ? stateOf(gauge.field) : null;
    return state === null ? [] : { ...gauge, key, state };
  });
}

const totalKey = (place: Place): string => numberKey({ ...place, field: STATES });

/** The tables whose rows' states are not known write by write. In earlier recordings, that includes those with marks. */
export function jobPlacesOf(requests: readonly AuditedRequest[], { holdings, gauges }: Ledger): Place[] {
  const lacksStates = ({ key, place }: Destination): boolean =>
    holdings.get(key)?.states.size === 0 && statesIn(gauges, place).length > 0;
  const places = requests.flatMap(({ destinations, unmarked }) =>
    [...unmarked, ...destinations.filter(lacksStates)].map(({ place }) => place),
  );
  return [...new Map(places.map((place) => [placeKey(place), place])).values()].filter(({ kind }) => kind === 'table');
}

/** Whether rows of the table were seen to stop waiting or running. */
export const finishesJobs = (place: Place, { gauges }: Ledger): boolean =>
  statesIn(gauges, place).some(({ hasFallen, state }) => hasFallen && soundsOpen(state));

const isPassing = ({ hasFallen, state }: StateCount): boolean => hasFallen || soundsOpen(state);

/** Whether the rows that the run has added are in states that they will keep. */
export const isDrained = (place: Place, { gauges }: Ledger): boolean =>
  !statesIn(gauges, place).some((count) => count.offset > 0 && isPassing(count));

export const jobTablesAmong = (places: readonly Place[], { gauges }: Ledger): JobTable[] =>
  places.flatMap((place) => (statesIn(gauges, place).length > 0 ? { place, idle: new Map(gauges) } : []));

/** The states in which the learning left the table's rows. A defect that has become permanent changes them. */
export function finalStatesOf({ place, idle }: JobTable, request: string): PinnedDestination[] {
  const states = statesIn(idle, place).flatMap(({ offset, state }) => (offset > 0 ? state : []));
  return idle.has(totalKey(place)) ? [{ request, name: totalKey(place), amount: 1, states }] : [];
}

/** How a period changed the table's rows, apart from those in the states that the learning left. */
export function changesIn({ place, idle }: JobTable, period: Period, { periods }: Ledger): TableChanges {
  const growthOf = (key: string): number => {
    const [first, previous] = [idle.get(key), periods[period.index - 1]?.gauges.get(key)];
    const start = (previous?.readMs ?? 0) > (first?.readMs ?? 0) ? previous : first;
    return (period.gauges.get(key)?.offset ?? 0) - (start?.offset ?? 0);
  };
  const sum = (some: readonly StateCount[]): number => some.reduce((total, { key }) => total + growthOf(key), 0);
  // The learning is the control: where it left rows `active`, they may be so for good.
  const { normal = [], other = [] } = Object.groupBy(statesIn(period.gauges, place), ({ key }) =>
    (idle.get(key)?.offset ?? 0) > 0 ? 'normal' : 'other',
  );
  const isFinalKnown = idle.has(totalKey(place)) && normal.length > 0 && !normal.some(isPassing);
  return {
    added: growthOf(totalKey(place)),
    running: sum(other.filter(({ state }) => soundsRunning(state))),
    unfinished: isFinalKnown ? sum(other) : 0,
    states: other.flatMap(({ key, state }) => (growthOf(key) > 0 ? state : [])),
  };
}

/** The unfinished jobs at the end of a period, beyond those that earlier periods left. Null if there are none. */
export function stuckJobsIn(
  table: JobTable,
  period: Period,
  requests: readonly AuditedRequest[],
  ledger: Ledger,
): StuckJobs | null {
  const [{ place }, { added, running, unfinished, states }] = [table, changesIn(table, period, ledger)];
  // Rows beyond those of the acknowledged writes are records of failed writes or attempts, or the library's own.
  const count = Math.max(running, unfinished - Math.max(0, added - rowsDueIn(place, period, requests)));
  if (count <= 0) return null;
  const all = statesIn(period.gauges, place);
  const readMs = maxOf(all.map((one) => one.readMs));
  return {
    destination: { key: totalKey(place), place, counter: { field: STATES }, amount: 1, lagMs: 0, isQueue: true },
    count,
    states: count === running ? null : states,
    readMs,
    stillMs: readMs - maxOf(all.map(({ changedMs }) => changedMs)),
  };
}

function rowsDueIn(place: Place, { writes }: Period, requests: readonly AuditedRequest[]): number {
  return requests.reduce((total, { own, unmarked, isAcknowledged }) => {
    const amount = unmarked.find((one) => placeKey(one.place) === placeKey(place))?.amount ?? 0;
    return total + amount * writes.filter((write) => write.own === own && isAcknowledged(write)).length;
  }, 0);
}
