/** Estimates how long the rest of a run takes. Pure. */
import { OVERDUE_MS } from '../claims/earlier-wait.ts';
import { isDatabase, maxOf } from '../facts/calls.ts';
import { DELAY_MS } from '../facts/check-facts.ts';
import { isIdle, nextRequestWithinMs } from '../facts/traffic-pattern.ts';
import type { TrafficFault } from '../recording/events.ts';
import { FAULTS, minimumMs } from './faults.ts';
import { nextJob, type Job } from './schedule.ts';

/** The injection, the healing and the recovery around a fault of a fixed length. */
const AROUND_FAULT_MS = 4_500;
/** The last part of a job that restarts a service, in which another may restart already. */
const RECOVERY_MS = 2_500;

type Knowledge = {
  finished: readonly { job: Job; tookMs: number }[];
  memoryBytes: ReadonlyMap<string, number>;
  /** How long the preparing steps of the writes took before the observation. Each check with writes repeats that. */
  preparationMs: number;
};

/** Nothing tells how long a running service took to start. It mostly loads code, so its memory is a rough measure. */
const LOADED_BYTES_PER_MS = 12_000;
/** The typical times include a start of the first length. Memory beyond the second is taken for data. */
const [SMALL_START_MS, MAX_START_MS] = [3_000, 20_000];
/** For each call of a request: `slow` delays it and then awaits the backlog, and `cut` needs a request to meet it. */
const PER_CALL_MS: Partial<Record<TrafficFault, number>> = { slow: 2 * DELAY_MS, cut: 250 };

/** How many of a poller's intervals a check takes: one for a call to meet the fault, and one to see the recovery. */
const INTERVALS: Record<TrafficFault, number> = {
  slow: 0.7,
  hung: 1.5,
  refused: 1.6,
  cut: 1.6,
  frozen: 0,
  restarted: 0.8,
  stop: 0,
  start: 1.2,
};

/** The time that the job's traffic and its fault's length demand, however quickly the project reacts. */
function floorMs({ fault, subjects, usages }: Job): number {
  const own = usages.filter(
    ({ from, traffic }) => subjects.some((subject) => subject.from === from) && !isIdle(traffic),
  );
  // A service's check watches its busiest connection. A restart waits for the slowest caller.
  const waitsMs = own.map(({ traffic }) => nextRequestWithinMs(traffic)).toSorted((a, b) => a - b);
  const waitMs = waitsMs.at(fault === 'restarted' ? -1 : 0) ?? 0;
  const fixedMs = usages.map((usage) => minimumMs(fault, usage)).filter((ms) => ms > 0);
  return Math.max(INTERVALS[fault] * waitMs, ...fixedMs.map((ms) => ms + AROUND_FAULT_MS));
}

/** What a start takes beyond that of a small service. A store's memory is data, which says nothing about its start. */
function extraStartMs({ restarts, usages }: Job, memoryBytes: ReadonlyMap<string, number>): number {
  if (restarts === null || !usages.some(({ from }) => from === restarts)) return 0;
  const loadMs = (memoryBytes.get(restarts) ?? 0) / LOADED_BYTES_PER_MS;
  return Math.max(0, Math.min(loadMs, MAX_START_MS) - SMALL_START_MS);
}

function typicalMsOf(job: Job, memoryBytes: ReadonlyMap<string, number>): number {
  const { fault, usages } = job;
  const { typicalMs, maxMs } = FAULTS[fault];
  // Most database drivers have no timeout by default, so their hang usually lasts to its end.
  if (fault === 'hung' && usages.some(({ protocol }) => isDatabase(protocol))) return OVERDUE_MS;
  const calls = maxOf(usages.flatMap(({ origins }) => origins.map((origin) => origin.calls)));
  const ofCallsMs = Math.min(maxMs, calls * (PER_CALL_MS[fault] ?? 0)) + AROUND_FAULT_MS;
  return Math.max(typicalMs, ofCallsMs) + (fault === 'restarted' ? 2 : 1) * extraStartMs(job, memoryBytes);
}

/** A restart takes as long as its service needs to start, whichever fault causes it. */
const areAlike = (a: Job, b: Job): boolean => a.fault === b.fault || (a.restarts !== null && a.restarts === b.restarts);

/** Finished jobs that are alike replace the typical time, unless they had to wait for something else. */
export function expectedMs(job: Job, knowledge: Knowledge): number {
  const { finished, memoryBytes, preparationMs } = knowledge;
  const alike = finished.filter((one) => areAlike(one.job, job) && floorMs(one.job) === 0);
  const typicalMs =
    alike.length === 0
      ? typicalMsOf(job, memoryBytes) + (job.writes ? preparationMs : 0)
      : alike.reduce((sum, { tookMs }) => sum + tookMs, 0) / alike.length;
  return Math.max(typicalMs, floorMs(job));
}

/** The time until all jobs are done, found by running the schedule on a virtual clock. `running` maps jobs to their rest. */
export function remainingMs(
  waiting: readonly Job[],
  running: ReadonlyMap<Job, number>,
  durationOf: (job: Job) => number,
): number {
  const [left, endsMs] = [new Set(waiting), new Map(running)];
  let nowMs = 0;
  while (left.size > 0 || endsMs.size > 0) {
    const restartsEndMs = [...endsMs]
      .flatMap(([{ restarts }, endMs]) => (restarts === null ? [] : endMs - RECOVERY_MS))
      .filter((endMs) => endMs > nowMs);
    const job = nextJob([...left], [...endsMs.keys()], restartsEndMs.length > 0);
    if (job !== undefined) {
      left.delete(job);
      endsMs.set(job, nowMs + durationOf(job));
      continue;
    }
    nowMs = Math.min(...endsMs.values(), ...restartsEndMs);
    for (const [one, endMs] of endsMs) if (endMs <= nowMs) endsMs.delete(one);
  }
  return Math.round(nowMs);
}
