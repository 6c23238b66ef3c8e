/** How long an experiment waits for further changes, counted from its last response. Pure. */
import type { Change, Experiment, ExperimentCall } from '../../recording/experiment-events.ts';
import { isOtherState, STAMP, type Difference } from '../model/differences.ts';
import { placeOf, placeUsedBy, tableOf } from '../model/places.ts';
import type { Judgement } from '../judge/experiments.ts';
import { holdsTime } from '../judge/leftovers.ts';
import { unservedIn, type NormalOutcome } from '../noise/normal-outcome.ts';
import { callKey, isInsert, isWrite } from '../model/calls.ts';
import { hasJobs, meetsJob } from '../noise/steps.ts';
import { comparesReads, endsProcess, isFaulted, isRace, occurrencesOf } from '../model/plans.ts';
import type { Cause } from '../model/write-row.ts';
import { ARRIVAL_MS, RETRY_MS, SETTLE_MS, SUSPICION_MS, SWEEP_MS } from '../model/times.ts';

/** The longest that jobs without a fault are followed. Some projects never fall quiet. */
export const JOBS_MS_MAX = 20_000;
/** How much longer a backoff may be than the one before it. */
export const JITTER = 1.5;
/** Some jobs are retried without end. */
const SLOWDOWN_MAX = 4;

export type Circumstances = {
  /** The user's choice of how long work may be late. */
  arrivalMs: number | undefined;
  /** Whether an earlier experiment has timed out with the same traces, or with the same result at the same connection. */
  hasWaited: boolean;
  /** Whether its cause has been confirmed. That says nothing about a job which is still pending. */
  isKnown: boolean;
  /** The latest that any experiment's outcome has turned right. */
  slowestRecoveryMs: number;
};

/** The time in which a write's jobs normally end. */
export const jobsMs = (normal: NormalOutcome): number => (hasJobs(normal) ? 2 * normal.lateMs + 2 * SETTLE_MS : 0);

/** Whether an acknowledged write's job has not made its last write. On a busy machine, it may only be late. */
function lacksJobs(normalOf: (write: number) => NormalOutcome, { sent, responses, calls }: Experiment): boolean {
  const awaited = sent
    .filter((_, index) => responses[index]?.isAcknowledged)
    .map(normalOf)
    .filter(hasJobs)
    .flatMap((normal) => normal.calls.findLast((call) => call.isJob && isWrite(call)) ?? []);
  return !includesAll(calls, awaited);
}

function includesAll(calls: readonly ExperimentCall[], awaited: readonly ExperimentCall[]): boolean {
  const made = Map.groupBy(calls.filter(isWrite), callKey);
  return [...Map.groupBy(awaited, callKey)].every(([key, { length }]) => (made.get(key)?.length ?? 0) >= length);
}

export const endsWithResponse = (normal: NormalOutcome): boolean =>
  normal.repeats.length > 1 && !hasJobs(normal) && normal.repeats.every(({ lateMs }) => lateMs === 0);

/** Whether these writes are known to end with their responses, and have made each of their usual write calls. */
export function areComplete(normals: readonly NormalOutcome[], calls: readonly ExperimentCall[]): boolean {
  const usual = normals.flatMap((normal) => normal.calls.filter(isWrite));
  return normals.length > 0 && normals.every(endsWithResponse) && includesAll(calls, usual);
}

/** On a busy machine a job outlasts its usual time, so a wait begins anew with each of its writes. */
const progressMs = ({ lateMs }: Experiment, usualMs: number): number => Math.min(lateMs, SLOWDOWN_MAX * usualMs);

/** The usual wait for the write's jobs, counted from their latest write. Only a longer wait counts as a timeout. */
export const jobsEndMs = (normal: NormalOutcome, experiment: Experiment): number =>
  progressMs(experiment, jobsMs(normal)) + jobsMs(normal);

/** For writes that are sent in turn, to learn a right outcome. */
export function referenceMs(normalOf: (write: number) => NormalOutcome, experiment: Experiment): number {
  const usualMs = Math.max(0, ...experiment.sent.map((write) => jobsMs(normalOf(write))));
  return usualMs + (lacksJobs(normalOf, experiment) ? progressMs(experiment, usualMs) + SUSPICION_MS : 0);
}

/** Whether a job calls a service that cannot be read, and to which something else has handed work. */
export const usesBroker = ({ calls, setting }: NormalOutcome): boolean =>
  calls.some(
    (job) =>
      job.isJob &&
      !setting.stores.includes(job.to) &&
      calls.some(({ from, to, isJob }) => to === job.to && (from !== job.from || !isJob)),
  );

/** Whether a service that takes no part in the request does its job. */
const hasWorker = (normal: NormalOutcome): boolean =>
  normal.calls.some(
    (job) =>
      job.isJob &&
      isWrite(job) &&
      !normal.isQueue(job.to) &&
      normal.calls.every(({ from, isJob }) => from !== job.from || isJob),
  );

/** A job outlives its process only if something was stored, other than a time of last use. */
const mayHaveStoredJob = (normal: NormalOutcome, { changes }: Experiment): boolean =>
  changes.some((change) => change.op !== 'update' || normal.isInQueue(change) || normal.compared([change]).length > 0);

/** Calls to a store may have been rolled back, which its changes show. */
const hasLeftAnything = (normal: NormalOutcome, experiment: Experiment): boolean =>
  mayHaveStoredJob(normal, experiment) ||
  experiment.calls.some((call) => isWrite(call) && !call.isUnserved && !normal.setting.stores.includes(call.to));

/** It may repair the outcome. Its table is not compared if the worker's pace varies. */
const hasQueuedJob = ({ jobTables }: NormalOutcome, { changes }: Experiment): boolean =>
  changes.some((change) => change.op === 'insert' && jobTables.has(placeOf(change)));

/** Sidekiq keeps a failed job in a key of its own, with the time of its retry. That is at least 15 s away. */
const hasScheduledJob = (normal: NormalOutcome, { changes }: Experiment): boolean =>
  changes.some(
    (row) =>
      row.op === 'insert' &&
      normal.isInQueue(row) &&
      holdsTime(row) &&
      normal.effect.every((usual) => placeOf(usual) !== placeOf(row)),
  );

/** Whether a request has succeeded without one of its steps, and has stored something in its place or left a new row's value empty. A job may make up for that step. */
function mayHaveDeferred(normal: NormalOutcome, { responses, calls }: Experiment, all: readonly Difference[]): boolean {
  const usual = new Set(normal.calls.map(callKey));
  // The keys of a busy queue come and go by themselves.
  const isDeliberate = ({ store }: Difference): boolean =>
    !normal.setting.keyStores.includes(store) ||
    calls.some((call) => call.to === store && isWrite(call) && !call.isJob && !usual.has(callKey(call)));
  const isSign = (difference: Difference): boolean =>
    isOtherState(difference) ||
    (difference.op === 'insert' &&
      (difference.type === 'extra' || (difference.column !== undefined && difference.seen?.isEmpty === true))) ||
    (difference.op === 'update' && difference.type === 'extra' && difference.seen?.isLabel === true);
  return (
    responses[0]?.isAcknowledged === true &&
    all.some(({ type, store }) => type === 'missing' && !normal.isQueue(store)) &&
    all.some((difference) => isSign(difference) && isDeliberate(difference))
  );
}

/** Stopped workers have just had their turn, so only a state can still wait for them. No job stores the row of a request that has failed. */
function mayBePending({ beforeWorkers, responses }: Experiment, difference: Difference): boolean {
  const isDangling =
    !responses[0]?.isAcknowledged &&
    difference.column !== undefined &&
    (difference.expected?.masked ?? STAMP) !== STAMP;
  return beforeWorkers ? isOtherState(difference) : difference.type !== 'missing' && !isDangling;
}

/**
 * A broker is not restored, so a kill would bring back a job of the experiment before that is not acknowledged yet. Some workers
 * take seconds for that, as the plain repeats have shown.
 */
export function acknowledgementMs({ calls, counted, repeats }: NormalOutcome): number {
  const sendsMessage = calls.some(({ isJob }) => isJob) && counted.some(({ isJob, isHttp }) => !isJob && !isHttp);
  return sendsMessage ? Math.max(0, ...repeats.slice(0, 2).map(({ waitedMs }) => waitedMs)) : 0;
}

/**
 * Equal for two experiments that have left their work in the same places and states, so that it will go on alike. Every write
 * loses the row of a shared log in the same code, if the fault meets the statement that adds it.
 */
export function tracesOf(experiment: Experiment, causes: readonly Cause[] = []): string {
  const { write, responses, changes, action } = experiment;
  if (action?.isRetried) return `${write} retried ${changes.some(holdsTime)}`;
  const isOwnLog = ({ isShared, places }: Cause): boolean =>
    isShared === true && places[0] === (action && placeUsedBy(action.point));
  if (action && causes.length > 0 && causes.every(isOwnLog))
    return `${action.type} ${callKey(action.point)} ${responses.map(({ isAcknowledged }) => isAcknowledged)}`;
  const places = changes.map(({ op, store, table, cells }) => [
    [op, store, table],
    Object.values(cells).flatMap(({ isLabel, to }) => (isLabel ? to : [])),
  ]);
  // A kill has a wait of its own. What a broker holds shows in no store, so the caller has to be the same.
  const fault = [endsProcess(experiment), action?.point.from];
  return [
    write,
    fault,
    responses.map(({ isAcknowledged }) => isAcknowledged),
    [...new Set(places.map(String))].toSorted(),
  ].join(' ');
}

/**
 * A caller cannot tell a lost response from a lost call, so it retries both after the same backoff. Until then, the outcome looks
 * right. `recovered` has cut the same call before it was served, and has ended right.
 */
export function backoffMs(
  normal: NormalOutcome,
  experiment: Experiment,
  recovered: Experiment,
  longMs = ARRIVAL_MS,
): number {
  if (occurrencesOf(experiment) > occurrencesOf(experiment, normal.calls)) return 0;
  // A sweep may have come early by chance, so a row that the recovery has taken away is awaited.
  const isWaiting = (row: Change): boolean =>
    row.op === 'insert' &&
    recovered.calls.some((call) => call.isJob && isWrite(call) && !isInsert(call) && tableOf(call) === row.table) &&
    [...normal.effect, ...recovered.changes].every((change) => placeOf(change) !== placeOf(row));
  return experiment.changes.some(isWaiting) ? longMs : Math.min(longMs, JITTER * recovered.lateMs);
}

export function patienceMs(
  normal: NormalOutcome,
  experiment: Experiment,
  { kind, damage, differences, remarks, doubt }: Judgement,
  { arrivalMs, hasWaited, isKnown, slowestRecoveryMs }: Circumstances,
): number {
  const usualMs = jobsMs(normal);
  const isKill = endsProcess(experiment);
  const longMs = arrivalMs ?? ARRIVAL_MS;
  const settledMs = Math.max(SETTLE_MS, jobsEndMs(normal, experiment));
  const briefMs = Math.max(settledMs, Math.min(SUSPICION_MS, JITTER * slowestRecoveryMs));
  if (experiment.action?.isRetried && !experiment.responses[1]?.isAcknowledged && (kind ?? doubt)) {
    // A lock may expire, and a job may yet be given up. Nothing can tell how old one is that holds no time.
    const mayEnd = doubt ?? damage?.trigger?.startsWith('left-') ?? experiment.responses[0]?.isAcknowledged;
    return hasWaited || !mayEnd ? briefMs : experiment.changes.some(holdsTime) ? longMs : (arrivalMs ?? RETRY_MS);
  }
  if (isRace(experiment))
    return kind === null ? usualMs : settledMs + (lacksJobs(() => normal, experiment) ? SUSPICION_MS : 0);
  const mayRetryCache = experiment.action?.expiresMs !== undefined && kind !== null;
  // Some applications clear a cache once more after a delay. That must not fall into the next experiment.
  if (comparesReads(experiment) && !mayRetryCache) return (kind ?? doubt) ? settledMs + SUSPICION_MS : usualMs;
  if (kind !== null && !hasWaited && mayHaveDeferred(normal, experiment, [...differences, ...remarks])) return longMs;
  if (mayRetryCache) return hasWaited || isKnown ? settledMs + SUSPICION_MS : (arrivalMs ?? RETRY_MS);
  if (kind === 'repeated-write') return Math.max(usualMs, SETTLE_MS);
  if (kind !== null) {
    const hasTraces = [...differences, ...remarks].some((difference) => mayBePending(experiment, difference));
    // A repeat must not confirm a loss that its job has yet to repair.
    if (hasQueuedJob(normal, experiment)) return hasWaited ? Math.max(briefMs, JITTER * slowestRecoveryMs) : longMs;
    if (hasWaited) return briefMs;
    // A sweep may complete or undo what a row in another state records.
    if (differences.some(isOtherState)) return longMs;
    if (hasJobs(normal) && (hasTraces || usesBroker(normal) || (isKill && mayHaveStoredJob(normal, experiment))))
      return longMs;
    // A sweep may queue a job that its request could not.
    const mayRetry =
      meetsJob(normal, experiment) || (hasJobs(normal) && unservedIn(normal, experiment).some(({ isJob }) => isJob));
    const retryMs = hasWorker(normal) && mayHaveStoredJob(normal, experiment) ? SWEEP_MS : RETRY_MS;
    return isKnown ? briefMs : (arrivalMs ?? Math.max(briefMs, mayRetry ? retryMs : SUSPICION_MS));
  }
  if (!hasJobs(normal)) return 0;
  if (!experiment.responses.some(({ isAcknowledged }) => isAcknowledged))
    return hasLeftAnything(normal, experiment) ? usualMs : 0;
  // A job that has not ended will run again, and may then repeat its work.
  const last = normal.calls.findLast((call) => call.isJob && isWrite(call));
  const hasLeftRow = remarks.some((row) => !normal.isInQueue(row));
  const isPending = unservedIn(normal, experiment).some(
    (call) => call === last || (call.isJob && isFaulted(experiment, call) && (isKill || hasLeftRow)),
  );
  // A fault may have started the job a second time. That run must not end in the next experiment.
  const rerunMs = experiment.action ? progressMs(experiment, usualMs) + usualMs / 2 : 0;
  if (!isPending) return Math.max(rerunMs, experiment.sent.length > 1 ? usualMs : 0);
  if (hasWaited || experiment.action === undefined) return briefMs;
  return isKill || hasScheduledJob(normal, experiment) ? longMs : Math.max(briefMs, RETRY_MS);
}
