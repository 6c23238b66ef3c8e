/**
 * Decides which checks may run at the same time, and in which order. Two faults are injected together only if no
 * operation meets both, so that neither can hide the other. Pure.
 */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { isService, serviceSubject, type ServiceEdge } from '../edge.ts';
import { isBroker } from '../facts/calls.ts';
import type { Normal } from '../facts/normal.ts';
import { hasCalls, isRare } from '../facts/traffic-pattern.ts';
import { operationKey, takesJobs, type Usage } from '../facts/usage.ts';
import { writePath } from '../facts/write-path.ts';
import { SERVICE_FAULTS, type TrafficFault } from '../recording/events.ts';
import { FAULTS } from './faults.ts';
import type { Plan } from './plan.ts';

/** One injection of a fault, with a check for each of its subjects. One restart tests all callers of a service. */
export type Job = {
  fault: TrafficFault;
  subjects: ServiceEdge[];
  /** The connections that the fault touches. */
  usages: Usage[];
  /** The operations that use them, the background work of their callers, and the writes that lead to that work. */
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
  /** Set if it needs the user's write requests. */
  writes?: true;
};

/** More faults at once would slow a small machine, and distort the measurements. Rare traffic costs nothing. */
const MAX_CONCURRENT = 6;

export function jobOf(normal: Normal, fault: TrafficFault, subjects: ServiceEdge[]): Job {
  const [first] = subjects;
  const restarts = first !== undefined && (fault === 'restarted' || isService(first)) ? first.to : null;
  const hit = fault === 'frozen' ? (first?.to ?? null) : restarts;
  const usages =
    hit === null
      ? subjects.flatMap((subject) => normal.usage(subject) ?? [])
      : normal.usages.filter(({ from, to }) => from === hit || to === hit);
  const related = [...usages, ...usages.flatMap((usage) => producersFor(normal, usage))];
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

/** A worker has nothing to do while the producers of its queue fail. Its frequent traffic needs no rare producer. */
function producersFor(normal: Normal, usage: Usage): Usage[] {
  const queues = normal.usages.filter((one) => one.from === usage.from && readsQueue(one)).map(({ to }) => to);
  return normal.usages.filter(({ to, traffic }) => queues.includes(to) && (isRare(usage.traffic) || !isRare(traffic)));
}

function readsQueue(usage: Usage): boolean {
  const { protocol, traffic, roles } = usage;
  if (traffic.flows.includes('pushed')) return true;
  if (![...roles.values()].includes('background')) return false;
  // A scheduler also calls a queue in the background, but only to add to it.
  return isRare(traffic) ? protocol === 'redis' && takesJobs(usage) : protocol === 'redis' || isBroker(protocol);
}

const isSequel = ({ isAlone, isFollowUp }: Job): number => Number(isAlone ?? isFollowUp ?? false);

/** A repeat waits for all first attempts. */
export const inOrder = (jobs: readonly Job[]): Job[] =>
  jobs.toSorted((a, b) => isSequel(a) - isSequel(b) || importance(a) - importance(b));

/**
 * The order of the checks. Those of rare traffic mostly wait, so they begin first and run beside the others. Then
 * come the outages of what requests depend on, and the restarts, which cannot overlap each other and so should overlap
 * the rest. One-way telemetry comes last.
 */
function importance(job: Job): number {
  const { usages, restarts, fault } = job;
  if (restarts === null && isQuiet(job)) return -1;
  if (restarts !== null) return 2;
  if (!usages.some(({ traffic }) => hasCalls(traffic))) return 4;
  if (fault !== 'hung' && fault !== 'refused') return 3;
  return usages.some(({ parents }) => parents.size > 0) ? 0 : 1;
}

export function jobsOf(normal: Normal, { rows, services }: Plan, faults: readonly TrafficFault[]): Job[] {
  // The drivers of data stores are the clients that most often lack a timeout.
  const deepestFirst = rows.toReversed();
  return (Object.keys(FAULTS) as TrafficFault[])
    .filter((fault) => faults.includes(fault))
    .flatMap((fault) => {
      const subjects = SERVICE_FAULTS.some((one) => one === fault)
        ? services.map(serviceSubject)
        : deepestFirst.flatMap(({ usage: { from, to, port }, faults: applying }) =>
            applying.includes(fault) ? { from, to, port } : [],
          );
      const groups =
        fault === 'restarted' ? [...Map.groupBy(subjects, ({ to }) => to).values()] : subjects.map((one) => [one]);
      return groups.map((group) => jobOf(normal, fault, group));
    });
}

/**
 * Marks the jobs that need the user's writes. A write is one operation up to its last worker, however many queues and
 * outboxes lie between: a fault near its start would leave a worker without jobs, and so hide that worker's weak spots.
 */
export function withWrites(normal: Normal, writers: readonly number[], jobs: readonly Job[]): Job[] {
  const paths = writers.map((own) => {
    const usages = writePath(normal, [own]);
    const origins = [...usages].flatMap((usage) => usage.origins.filter(({ from }) => from !== OUTSIDE));
    return { key: `write ${own}`, usages, background: new Set(origins.map(operationKey)) };
  });
  return jobs.map((job) => {
    const keys = paths.flatMap(({ key, usages, background }) =>
      job.usages.some((usage) => usages.has(usage)) || overlap(background, job.operations) ? key : [],
    );
    return keys.length === 0 ? job : { ...job, writes: true, operations: new Set([...job.operations, ...keys]) };
  });
}

const overlap = (a: ReadonlySet<string>, b: ReadonlySet<string>): boolean => [...a].some((item) => b.has(item));

export function areInConflict(a: Job, b: Job): boolean {
  if ((a.isAlone || b.isAlone) && overlap(a.services, b.services)) return true;
  if (b.services.has(a.restarts ?? '') || a.services.has(b.restarts ?? '')) return true;
  const isChain = a.usages.some((one) =>
    b.usages.some((other) => one === other || one.to === other.from || one.from === other.to),
  );
  return overlap(a.operations, b.operations) || (isChain && a.restarts === null && b.restarts === null);
}

export const isQuiet = ({ usages }: Job): boolean => usages.every(({ traffic }) => isRare(traffic));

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
