/** One job of the schedule: waits for normal traffic, runs its trial, repairs what broke, and counts the writes. Pure. */
import { lostLoginsOf } from '../claims/no-recovery.ts';
import { connectionKey, edgeText, isService } from '../edge.ts';
import type { Normal } from '../facts/normal.ts';
import { isRare } from '../facts/traffic-pattern.ts';
import type { Usage } from '../facts/usage.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { jobOf, type Job } from '../planning/schedule.ts';
import {
  backlogWait,
  DrainMeter,
  finishBacklog,
  hasWorker,
  LAST_WRITES,
  paceWrites,
  yieldToBacklog,
} from './backlog.ts';
import { countOnce, countWrites, sampleCounters, scopeOf } from './count-writes.ts';
import { prepareWrites } from './prepare-writes.ts';
import { loggedOut } from './renew-login.ts';
import { abnormalIn, awaitBacklog, downIn, hasMoved, needsTime, restore, settle, type Addresses } from './repair.ts';
import type { Procedure, Run } from './run.ts';
import { startWithoutNames } from './start-order.ts';
import type { Suspicions } from './suspicions.ts';
import { KILL_OFFSETS_MS, TrialRun } from './trial.ts';
import { sendTwice } from './twice.ts';

/** A recovery that takes longer than the first time is slow. The writes are then counted at the second interval. */
const [SLOW_RECOVERY_MS, RECOUNT_MS] = [15_000, 5_000];
/** The pause between counts while a worker recovers. */
const DRAIN_RECOUNT_MS = 2_000;
/** The pause between counts under `cut`. */
const CUT_RECOUNT_MS = 1_500;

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
  suspicions: Suspicions;
  /** Whether another running job needs the user's writes. */
  sharesWrites: () => boolean;
};

/** `calmMs`: when the job's last fault or repair ended. `tookMs`: the time until its count; null if it needed a repair. */
export type JobEnd = { calmMs: number; tookMs: number | null };

export function* runJob(run: Run, job: Job, context: JobContext): Procedure<JobEnd> {
  if (job.fault === 'twice') {
    yield* run.waitingFor(message('resilience.wait.responses'), sendTwice(run));
    return { calmMs: run.nowMs, tookMs: null };
  }
  const startMs = run.nowMs;
  if (job.writes) {
    // An earlier check may have slowed them for its backlog. This one is compared with the observation.
    paceWrites(run, run.writeIntervalMs);
    yield* run.waitingFor(message('resilience.wait.responses'), prepareWrites(run, [job.fault]));
    yield* run.perform({ type: 'send-writes', requests: run.assessment.audit.writers });
  }
  let abnormal = yield* restore(run, job, yield* settle(run, job, context.calmMs), context.calmMs);
  if (job.fault === 'refused') yield* awaitBacklog(run, job);
  let injecting = inject(run, job, context);
  if (job.fault === 'cut' && job.writes) injecting = run.beside(injecting, (isOver) => sampleCounters(run, isOver));
  const trials = abnormal.length > 0 ? [] : yield* injecting;
  if (run.restarter === job) run.restarter = null;
  const healedMs = run.assessment.healedMs(trials.at(-1) ?? 0) ?? run.nowMs;
  if (trials.length > 0) abnormal = yield* recover(run, job, context, { trials, healedMs });
  if (abnormal.length > 0) context.giveUp(abnormal);
  const tookMs = run.nowMs - startMs;
  if (job.writes === 'audited') yield* finishBacklog(run);
  if (job.writes === 'audited' && trials[0] !== undefined) context.suspicions.watch(run, trials[0], job);
  if (job.writes === 'audited')
    yield* run.waitingFor(() => backlogWait(run) ?? LAST_WRITES, countWrites(run, trials[0] ?? null));
  else if (job.writes && !context.sharesWrites()) run.start({ type: 'send-writes', requests: [] });
  const repairMs = run.timeline.repairs.findLast(({ service }) => job.services.has(service))?.atMs ?? 0;
  return { calmMs: Math.max(healedMs, repairMs), tookMs: repairMs < startMs ? tookMs : null };
}

/** The jobs that repeat or complete the checks of one that has ended. */
export function* sequelsOf(run: Run, normal: Normal, job: Job): Procedure<Job[]> {
  const sequels: Job[] = [];
  const doubtful = job.isAlone
    ? []
    : job.subjects.filter((subject) => run.assessment.deservesRepeat(subject, job.fault));
  const earlierKills = (job.earlierKills ?? 0) + 1;
  const kills = job.fault === 'kill' && { earlierKills };
  if (doubtful.length > 0) sequels.push({ ...jobOf(normal, job.fault, doubtful), isAlone: true, ...kills });
  // A worker may just have been between two jobs, so one kill is not enough to clear it.
  const isWorker = job.subjects.some(({ from }) => !normal.serves(from));
  const isUnharmed = job.subjects.every((subject) => {
    const cell = run.assessment.cell(subject, job.fault);
    return cell?.state === 'fine' || cell?.said[0]?.text === 'resilience.said.no-write-cut';
  });
  if (kills && isWorker && isUnharmed && doubtful.length === 0 && earlierKills < KILL_OFFSETS_MS.length)
    sequels.push({ ...job, isFollowUp: true, earlierKills });
  if (job.fault === 'start' && !job.isAlone) sequels.push(...(yield* startWithoutNames(run, normal, job)));
  return sequels;
}

/** Runs the job's trial, and returns its id. A service that has moved is then restarted again, which is a trial too. */
function* inject(run: Run, job: Job, { addresses, suspicions }: JobContext): Procedure<number[]> {
  const trial = new TrialRun(run, job);
  const releases = job.subjects.some(isService);
  if (releases) run.restarter = null;
  yield* run.beside(trial.applyFault(), (isOver) => countDuringCut(run, job, trial.id, suspicions, isOver));
  const recovery = message('resilience.wait.recovery', { names: job.subjects.map(edgeText).join(', ') });
  yield* run.beside(
    run.waitingFor(() => (job.writes === 'audited' && backlogWait(run)) || recovery, trial.watchRecovery()),
    (isOver) => countDuringRecovery(run, job, trial.id, suspicions, isOver),
  );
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

/** Under `cut` most writes succeed, so one that stays behind is a suspicion while the fault lasts. */
function* countDuringCut(run: Run, job: Job, trial: number, suspicions: Suspicions, isOver: () => boolean): Procedure {
  const marked = run.assessment.audit.destinations.filter(({ counter }) => counter === null);
  if (job.fault !== 'cut' || job.writes !== 'audited' || marked.length === 0) return;
  while (!suspicions.isShown(trial) && !(yield* run.until(isOver, CUT_RECOUNT_MS))) {
    // The same writes are counted again until they have arrived.
    if (!suspicions.isPending(trial)) suspicions.watch(run, trial, job, run.nowMs);
    yield* run.perform({ type: 'count', scope: scopeOf(marked), sinceMs: Infinity });
  }
}

/** Keeps the writes from outpacing a worker's backlog. If the recovery drags on, those of the fault become a suspicion. */
function* countDuringRecovery(
  run: Run,
  job: Job,
  trial: number,
  suspicions: Suspicions,
  isOver: () => boolean,
): Procedure {
  const healedMs = run.nowMs;
  if (job.writes !== 'audited') return;
  const meter = hasWorker(run) ? new DrainMeter(run) : null;
  while (!(yield* run.until(isOver, meter ? DRAIN_RECOUNT_MS : RECOUNT_MS))) {
    const isSlow = run.nowMs - healedMs >= SLOW_RECOVERY_MS && !job.subjects.some(({ from }) => needsTime(run, from));
    if (isSlow && !meter?.isDraining) suspicions.watch(run, trial, job, healedMs);
    if (isSlow || meter) yield* countOnce(run);
    if (meter) yieldToBacklog(run, meter);
  }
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
