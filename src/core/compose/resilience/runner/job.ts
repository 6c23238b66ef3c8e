/** One job of the schedule: waits for normal traffic, runs its trial, and repairs what broke. Pure. */
import { lostLoginsOf } from '../claims/no-recovery.ts';
import { connectionKey, edgeText, isService } from '../edge.ts';
import type { Normal } from '../facts/normal.ts';
import { isRare } from '../facts/traffic-pattern.ts';
import type { Usage } from '../facts/usage.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { jobOf, type Job } from '../planning/schedule.ts';
import { prepareWrites } from './prepare-writes.ts';
import { loggedOut } from './renew-login.ts';
import { abnormalIn, awaitBacklog, downIn, hasMoved, restore, settle, type Addresses } from './repair.ts';
import type { Procedure, Run } from './run.ts';
import { startWithoutNames } from './start-order.ts';
import { TrialRun } from './trial.ts';

/** What a job needs from the runner. */
export type JobContext = {
  normal: Normal;
  addresses: Addresses;
  /** Since when no earlier job has disturbed this one's traffic. */
  calmMs: number;
  /** Asks for a new login; null if the requests cannot get one. */
  renewLogin: (() => void) | null;
  /** Ends the run, because the user's requests no longer work. */
  halt: (note: ResilienceMessage) => void;
  /** Ends the run, because these connections could not be repaired. */
  giveUp: (abnormal: readonly Usage[]) => void;
  /** Whether another running job needs the user's writes. */
  sharesWrites: () => boolean;
};

/** `calmMs`: when the job's last fault or repair ended. `tookMs` is null if it needed a repair. */
export type JobEnd = { calmMs: number; tookMs: number | null };

export function* runJob(run: Run, job: Job, context: JobContext): Procedure<JobEnd> {
  const startMs = run.nowMs;
  if (job.writes) {
    yield* run.waitingFor(message('resilience.wait.responses'), prepareWrites(run));
    yield* run.perform({ type: 'send-writes', requests: run.timeline.responses.writers });
  }
  let abnormal = yield* restore(run, job, yield* settle(run, job, context.calmMs), context.calmMs);
  if (job.fault === 'refused') yield* awaitBacklog(run, job);
  const trials = abnormal.length > 0 ? [] : yield* inject(run, job, context);
  if (run.restarter === job) run.restarter = null;
  const healedMs = run.assessment.healedMs(trials.at(-1) ?? 0) ?? run.nowMs;
  if (trials.length > 0) abnormal = yield* recover(run, job, context, { trials, healedMs });
  if (abnormal.length > 0) context.giveUp(abnormal);
  const tookMs = run.nowMs - startMs;
  if (job.writes && !context.sharesWrites()) run.start({ type: 'send-writes', requests: [] });
  const repairMs = run.timeline.repairs.findLast(({ service }) => job.services.has(service))?.atMs ?? 0;
  return { calmMs: Math.max(healedMs, repairMs), tookMs: repairMs < startMs ? tookMs : null };
}

/** The jobs that repeat or complete the checks of one that has ended. */
export function* sequelsOf(run: Run, normal: Normal, job: Job): Procedure<Job[]> {
  const sequels: Job[] = [];
  const doubtful = job.isAlone
    ? []
    : job.subjects.filter((subject) => run.assessment.deservesRepeat(subject, job.fault));
  if (doubtful.length > 0) sequels.push({ ...jobOf(normal, job.fault, doubtful), isAlone: true });
  if (job.fault === 'start' && !job.isAlone) sequels.push(...(yield* startWithoutNames(run, normal, job)));
  return sequels;
}

/** Runs the job's trial, and returns its id. A service that has moved is then restarted again, which is a trial too. */
function* inject(run: Run, job: Job, { addresses }: JobContext): Procedure<number[]> {
  const trial = new TrialRun(run, job);
  const releases = job.subjects.some(isService);
  if (releases) run.restarter = null;
  yield* trial.applyFault();
  const recovery = message('resilience.wait.recovery', { names: job.subjects.map(edgeText).join(', ') });
  yield* run.waitingFor(recovery, trial.watchRecovery());
  if (job.fault !== 'restarted' || !hasMoved(run, addresses, job.restarts ?? '')) return [trial.id];
  // Docker assigns the lowest free address, which is the original one. Otherwise the next service to restart would
  // take it, and receive calls that are meant for this one.
  const isWatched = (subject: Job['subjects'][number]): boolean =>
    run.assessment.cell(subject, job.fault)?.state !== 'weak' &&
    job.usages.some((usage) => connectionKey(usage) === connectionKey(subject) && !isRare(usage.traffic));
  const followUp = new TrialRun(run, job, job.subjects.filter(isWatched), true);
  yield* followUp.applyFault(false);
  run.restarter = null;
  yield* run.waitingFor(recovery, followUp.watchRecovery());
  return [trial.id, followUp.id];
}

/** Repairs what the trial broke, and returns the connections that stay abnormal. */
function* recover(
  run: Run,
  job: Job,
  { normal, renewLogin, halt }: JobContext,
  { trials, healedMs }: { trials: number[]; healedMs: number },
): Procedure<readonly Usage[]> {
  const lostLogins = (): ResilienceMessage | null =>
    lostLoginsOf(
      { timeline: run.timeline, normal, fault: job.fault },
      { startMs: Math.max(healedMs, run.nowMs - 5_000), endMs: run.nowMs },
    );
  const broken = job.subjects.filter(
    (subject) =>
      run.assessment.needsRestart(trials[0] ?? 0, subject) || run.assessment.needsRestart(trials[1] ?? 0, subject),
  );
  // A caller that kept the old address works again now that the service is back there.
  const isStale = (subject: Job['subjects'][number]): boolean =>
    trials.length > 1 &&
    run.assessment.cell(subject, job.fault)?.weaknesses.some(({ topic }) => topic === 'address') === true;
  const callers = broken.filter((subject) => !isStale(subject)).map(({ from }) => from);
  const hasWaited = callers.length > 0 || run.nowMs - healedMs > 30_000;
  const abnormal = hasWaited
    ? abnormalIn(run, job, healedMs)
    : yield* settle(run, job, healedMs, broken.length > 0 ? 15_000 : undefined);
  if (renewLogin && loggedOut(run, normal, healedMs) !== null) {
    run.record({ type: 'trial-failed', trial: trials[0] ?? 0, reason: message('resilience.learn.expired') });
    renewLogin();
    return [];
  }
  const note = abnormal.length > 0 ? lostLogins() : null;
  if (note !== null) {
    halt(note);
    return [];
  }
  if (abnormal.length > 0 && job.restarts === null && broken.length === 0 && downIn(run, job).length === 0)
    run.record({ type: 'trial-failed', trial: trials[0] ?? 0, reason: message('resilience.said.unsettled') });
  return yield* restore(run, job, abnormal, healedMs, callers);
}
