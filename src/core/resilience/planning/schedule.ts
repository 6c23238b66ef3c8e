/**
 * Decides which checks may run at the same time, and in which order. Two faults are injected together only if no
 * operation meets both, so that neither can hide the other. Pure.
 */
import { isService, serviceSubject, type ServiceEdge } from '../edge.ts';
import { isBroker } from '../facts/calls.ts';
import type { Normal } from '../facts/normal.ts';
import { hasCalls, isIdle, isRare, nextRequestWithinMs } from '../facts/traffic-pattern.ts';
import { operationKey, type Usage } from '../facts/usage.ts';
import { SERVICE_FAULTS, type FaultName } from '../recording/events.ts';
import { FAULTS } from './faults.ts';
import type { Plan } from './plan.ts';

/** One injection of a fault, with a check for each of its subjects. One restart tests all callers of a service. */
export type Job = {
  fault: FaultName;
  subjects: ServiceEdge[];
  /** The connections that the fault touches. */
  usages: Usage[];
  /** The operations that use them, and the background work of their callers. */
  operations: ReadonlySet<string>;
  /** The services through which those operations pass. */
  services: ReadonlySet<string>;
  /** The service that it restarts. */
  restarts: string | null;
  /** Set on a repeat, which shares no service with another job. */
  isAlone?: true;
  /** Set if it can only add a weak spot to the check of an earlier job. */
  isFollowUp?: true;
  /** For `start`: dependencies that are stopped, instead of refusing connections. */
  without?: string[];
  /** Set if it needs the user's write requests. `audited`: they are counted, so no other job may share them. */
  writes?: 'sent' | 'audited';
};

/** More faults at once would slow a small machine, and distort the measurements. Rare traffic costs nothing. */
const MAX_CONCURRENT = 6;

export function jobOf(normal: Normal, fault: FaultName, subjects: ServiceEdge[]): Job {
  const [first] = subjects;
  const restarts = first !== undefined && (fault === 'restarted' || isService(first)) ? first.to : null;
  const usages =
    restarts === null
      ? subjects.flatMap((subject) => normal.usage(subject) ?? [])
      : normal.usages.filter(({ from, to }) => from === restarts || to === restarts);
  // A worker has nothing to do while the producers of its queue fail.
  const queues = normal.usages
    .filter((one) => usages.some(({ from }) => from === one.from) && readsQueue(one))
    .map(({ to }) => to);
  const related = [...usages, ...normal.usages.filter(({ to }) => queues.includes(to))];
  // Background calls of one caller may share a thread. A poller's targets are assumed not to, or a run would take hours.
  const jobs = related.flatMap(({ from, traffic, origins }) =>
    !isRare(traffic) && origins.every((one) => one.from === from) ? from : [],
  );
  return {
    fault,
    subjects,
    usages,
    operations: new Set([...related.flatMap(({ origins }) => origins.map(operationKey)), ...jobs]),
    services: new Set(usages.flatMap(({ services }) => [...services])),
    restarts,
  };
}

const readsQueue = ({ protocol, traffic, roles }: Usage): boolean =>
  traffic.flows.includes('pushed') ||
  ((protocol === 'redis' || isBroker(protocol)) && [...roles.values()].includes('background'));

/**
 * First the outages of what requests depend on. Then the restarts, which cannot overlap each other and so should overlap
 * the rest. One-way telemetry comes last.
 */
function importance({ usages, restarts, fault }: Job): number {
  if (restarts !== null) return 2;
  if (!usages.some(({ traffic }) => hasCalls(traffic))) return 4;
  if (fault !== 'hung' && fault !== 'refused') return 3;
  return usages.some(({ parents }) => parents.size > 0) ? 0 : 1;
}

export function jobsOf(normal: Normal, { rows, services, killed = [] }: Plan, faults: readonly FaultName[]): Job[] {
  // The drivers of data stores are the clients that most often lack a timeout.
  const deepestFirst = rows.toReversed();
  return (Object.keys(FAULTS) as FaultName[])
    .filter((fault) => faults.includes(fault))
    .flatMap((fault) => {
      const subjects = SERVICE_FAULTS.some((one) => one === fault)
        ? (fault === 'kill' ? killed : services).map(serviceSubject)
        : deepestFirst.flatMap(({ usage: { from, to, port }, faults: applying }) =>
            applying.includes(fault) ? { from, to, port } : [],
          );
      const groups =
        fault === 'restarted' ? [...Map.groupBy(subjects, ({ to }) => to).values()] : subjects.map((one) => [one]);
      return groups.map((group) => jobOf(normal, fault, group));
    })
    .toSorted((a, b) => importance(a) - importance(b));
}

const overlap = (a: ReadonlySet<string>, b: ReadonlySet<string>): boolean => [...a].some((item) => b.has(item));

export function areInConflict(a: Job, b: Job): boolean {
  if (a.writes === 'audited' && b.writes === 'audited') return true;
  if ((a.isAlone || b.isAlone) && overlap(a.services, b.services)) return true;
  if (b.services.has(a.restarts ?? '') || a.services.has(b.restarts ?? '')) return true;
  const isChain = a.usages.some((one) =>
    b.usages.some((other) => one === other || one.to === other.from || one.from === other.to),
  );
  return overlap(a.operations, b.operations) || (isChain && a.restarts === null && b.restarts === null);
}

const isQuiet = ({ usages }: Job): boolean => usages.every(({ traffic }) => isRare(traffic));

/**
 * The first waiting job that may start beside the running ones. Only one restarts a service at a time, because two
 * containers that are down together may swap their addresses.
 */
export function nextJob(waiting: readonly Job[], running: readonly Job[], isRestarting: boolean): Job | undefined {
  const isFull = running.filter((job) => !isQuiet(job)).length >= MAX_CONCURRENT;
  return waiting.find(
    (job) =>
      !(isRestarting && job.restarts !== null) &&
      (!isFull || isQuiet(job)) &&
      !running.some((other) => areInConflict(job, other)),
  );
}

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
};

export function expectedMs({ fault, subjects, usages }: Job, typicalMs = FAULTS[fault].typicalMs): number {
  const own = usages.filter(
    ({ from, traffic }) => subjects.some((subject) => subject.from === from) && !isIdle(traffic),
  );
  const waitMs = own.reduce(
    (ms, { traffic }) => Math.min(ms, nextRequestWithinMs(traffic)),
    own.length === 0 ? 0 : Infinity,
  );
  return Math.max(typicalMs, INTERVALS[fault] * waitMs);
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
    const active = [...endsMs.keys()];
    const job = nextJob(
      [...left],
      active,
      active.some(({ restarts }) => restarts !== null),
    );
    if (job !== undefined) {
      left.delete(job);
      endsMs.set(job, nowMs + durationOf(job));
      continue;
    }
    nowMs = Math.min(...endsMs.values());
    for (const [one, endMs] of endsMs) if (endMs <= nowMs) endsMs.delete(one);
  }
  return Math.round(nowMs);
}
