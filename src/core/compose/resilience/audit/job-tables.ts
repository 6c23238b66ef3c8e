/**
 * A job has its row whether or not it is ever finished. Where the rows have no marks, only their number tells: once the
 * writes pause, no job may stay in progress. Pure.
 */
import { IN_PROGRESS, WAITING } from '#containers/compose/protocol/job-states.ts';
import type { AuditedRequest, Destination } from './destinations.ts';
import type { Gauge, Ledger, Period } from './ledger.ts';
import { numberKey, type Place } from '../recording/reading.ts';

/** `idle` is its number of jobs in progress once those of the learning had ended. */
export type JobTable = { place: Place; idle: Gauge };

/** `stillMs`: for how long no job had been taken or finished when the table was read, at `readMs`. */
export type StuckJobs = { destination: Destination } & Record<'count' | 'stillMs' | 'readMs', number>;

/** The tables whose rows' states are not known write by write. In earlier recordings, that includes those with marks. */
export function jobPlacesOf(requests: readonly AuditedRequest[], { holdings, gauges }: Ledger): Place[] {
  const lacksStates = ({ key, place }: Destination): boolean =>
    holdings.get(key)?.states.size === 0 && gauges.has(numberKey({ ...place, field: IN_PROGRESS }));
  return requests
    .flatMap(({ destinations, unmarked }) => [
      ...unmarked,
      ...destinations.filter(lacksStates).map(({ place }) => place),
    ])
    .filter(({ kind }) => kind === 'table');
}

export const jobNumbersOf = (place: Place): (Place & { field: string })[] =>
  [IN_PROGRESS, WAITING].map((field) => ({ ...place, field }));

/** Whether rows of the table were seen to stop waiting or running. */
export const finishesJobs = (place: Place, { gauges }: Ledger): boolean =>
  jobNumbersOf(place).some((number) => gauges.get(numberKey(number))?.hasFallen);

/** The control: the tables that have no more jobs in progress than before the run. Elsewhere, "active" may be for good. */
export const drainedAmong = (places: readonly Place[], { gauges }: Ledger): JobTable[] =>
  places.flatMap((place) => {
    const idle = gauges.get(numberKey({ ...place, field: IN_PROGRESS }));
    return idle !== undefined && idle.offset <= 0 ? { place, idle } : [];
  });

/** The jobs in progress at the end of a period, beyond those that earlier periods left. Null if there are none. */
export function stuckJobsIn({ place, idle }: JobTable, period: Period, { periods }: Ledger): StuckJobs | null {
  const key = numberKey({ ...place, field: IN_PROGRESS });
  const [now = idle, waiting = idle] = jobNumbersOf(place).map((number) => period.gauges.get(numberKey(number)));
  const previous = periods[period.index - 1]?.gauges.get(key) ?? idle;
  const count = now.offset - (previous.readMs > idle.readMs ? previous : idle).offset;
  if (count <= 0) return null;
  const destination = { key, place, counter: { field: IN_PROGRESS }, amount: 1, lagMs: 0, isQueue: true };
  return { destination, count, readMs: now.readMs, stillMs: now.readMs - Math.max(now.changedMs, waiting.changedMs) };
}
