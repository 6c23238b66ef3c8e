/** Estimates how long the rest of a run takes. Pure. */
import type { Destination } from '../audit/destinations.ts';
import { OVERDUE_MS } from '../claims/earlier-wait.ts';
import { isDatabase, maxOf } from '../facts/calls.ts';
import { DELAY_MS } from '../facts/check-facts.ts';
import { isIdle, nextRequestWithinMs } from '../facts/traffic-pattern.ts';
import type { FaultName } from '../recording/events.ts';
import { FAULTS, MIN_TWICE_DELAY_MS, minimumMs } from './faults.ts';
import { LOSSY_FAULTS, nextJob, type Job } from './schedule.ts';

/** The injection, the healing and the recovery around a fault of a fixed length. */
const AROUND_FAULT_MS = 4_500;
/** The last part of a job that restarts a service, in which another may restart already. */
const RECOVERY_MS = 2_500;
/** The wait for the last writes of an audited check, and their count. */
const COUNT_MS = 1_500;
/** How long a count waits for missing marks before the run goes on. A counter needs the whole time for late writes. */
const MISSING_MARKS_MS = 9_000;
/** The fraction of the lossy faults that lost a write in real applications: in background work, and in requests. */
const LOSS_RATIO = { jobs: 0.6, requests: 0.2 };
/** The time that a worker needs for the jobs that a fault has left, relative to the check. */
const BACKLOG_RATIO = 0.3;

type Knowledge = {
  /** `tookMs` is without the count of the writes. */
  finished: readonly { job: Job; tookMs: number }[];
  memoryBytes: ReadonlyMap<string, number>;
  destinations: readonly Destination[];
  /** Whether jobs are counted in rows without a mark. */
  hasJobTables: boolean;
  /** How long the preparing steps of the writes took before the observation. Each check with writes repeats that. */
  preparationMs: number;
  /** The time that late writes get. */
  arrivalMs: number;
};

/** Nothing tells how long a running service took to start. It mostly loads code, so its memory is a rough measure. */
const LOADED_BYTES_PER_MS = 12_000;
/** The typical times include a start of the first length. Memory beyond the second is taken for data. */
const [SMALL_START_MS, MAX_START_MS] = [3_000, 20_000];
/** For each call of a request: `slow` delays it and then awaits the backlog, and `cut` needs a request to meet it. */
const PER_CALL_MS: Partial<Record<FaultName, number>> = { slow: 2 * DELAY_MS, cut: 250 };

/** How many of a poller's intervals a check takes: one for a call to meet the fault, and one to see the recovery. */
const INTERVALS: Record<FaultName, number> = {
  slow: 0.7,
  hung: 1.5,
  refused: 1.6,
  cut: 1.6,
  restarted: 0.8,
  stop: 0,
  start: 1.2,
  kill: 0,
  twice: 0,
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
  // Most database drivers have no timeout by default, so their hang usually lasts to its end. So does one under writes.
  if (fault === 'hung' && (job.writes === 'audited' || usages.some(({ protocol }) => isDatabase(protocol))))
    return OVERDUE_MS;
  const calls = maxOf(usages.flatMap(({ origins }) => origins.map((origin) => origin.calls)));
  const ofCallsMs = Math.min(maxMs, calls * (PER_CALL_MS[fault] ?? 0)) + AROUND_FAULT_MS;
  return Math.max(typicalMs, ofCallsMs) + (fault === 'restarted' ? 2 : 1) * extraStartMs(job, memoryBytes);
}

/** Each write takes about six times as long as one delayed copy, and the counts. */
function twiceMs({ operations, usages }: Job): number {
  const calls = maxOf(usages.flatMap(({ origins }) => origins.map((origin) => origin.calls)));
  const writes = [...operations].filter((key) => key.startsWith('write ')).length;
  return writes * Math.max(FAULTS.twice.typicalMs, 6 * calls * MIN_TWICE_DELAY_MS + AROUND_FAULT_MS);
}

/** A restart takes as long as its service needs to start, whichever fault causes it. */
const areAlike = (a: Job, b: Job): boolean => a.fault === b.fault || (a.restarts !== null && a.restarts === b.restarts);

/** Finished jobs that are alike replace the typical time, unless they had to wait for something else. */
export function expectedMs(job: Job, knowledge: Knowledge): number {
  const { finished, memoryBytes, destinations, hasJobTables, preparationMs, arrivalMs } = knowledge;
  if (job.fault === 'twice') return twiceMs(job);
  const alike = finished.filter((one) => areAlike(one.job, job) && floorMs(one.job) === 0);
  const typicalMs =
    alike.length === 0
      ? typicalMsOf(job, memoryBytes) + (job.writes ? preparationMs : 0)
      : alike.reduce((sum, { tookMs }) => sum + tookMs, 0) / alike.length;
  const checkMs = Math.max(typicalMs, floorMs(job));
  if (job.writes !== 'audited') return checkMs;
  const isUnmarked = destinations.every(({ counter }) => counter !== null) || (hasJobTables && isOfWorker(job));
  const missingMs = isUnmarked ? arrivalMs : MISSING_MARKS_MS;
  return checkMs * (isOfWorker(job) ? 1 + BACKLOG_RATIO : 1) + COUNT_MS + lossRatio(job) * missingMs;
}

const isOfWorker = ({ subjects, usages }: Job): boolean =>
  usages.some(({ from, parents }) => parents.size === 0 && subjects.some((subject) => subject.from === from));

const lossRatio = (job: Job): number =>
  job.writes === 'audited' && LOSSY_FAULTS.includes(job.fault) ? LOSS_RATIO[isOfWorker(job) ? 'jobs' : 'requests'] : 0;

/**
 * The time until all jobs are done and their late writes are due, found by running the schedule on a virtual clock.
 * `running` maps jobs to their rest. The writes that are missing now are due in `dueMs`.
 */
export function remainingMs(
  waiting: readonly Job[],
  running: ReadonlyMap<Job, number>,
  durationOf: (job: Job) => number,
  { arrivalMs, dueMs }: { arrivalMs: number; dueMs: number },
): number {
  const ended: [Job, number][] = [];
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
    for (const [one, endMs] of endsMs) if (endMs <= nowMs && endsMs.delete(one)) ended.push([one, endMs]);
  }
  // The last job that loses a write decides the end of the run.
  const expectedEndMs = ended.reduce(
    (soFarMs, [job, endMs]) => soFarMs + lossRatio(job) * Math.max(0, endMs + arrivalMs - MISSING_MARKS_MS - soFarMs),
    Math.max(nowMs, dueMs),
  );
  return Math.round(expectedEndMs);
}
