/**
 * The decisions of a resilience run, from the observation to the restored project. `step` takes what was seen, and
 * returns the effects to execute and the events to record. The simulator drives it just as `src/main` does. Pure.
 */
import { OrreryError } from '#protocol/errors.ts';
import { lostLoginsOf } from '../claims/no-recovery.ts';
import { connectionKey, edgeFilter, edgeText, HOST, isService } from '../edge.ts';
import type { Normal } from '../facts/normal.ts';
import { isRare } from '../facts/traffic-pattern.ts';
import { operationKey, type Usage } from '../facts/usage.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { RecordedEvent } from '../recording/events.ts';
import { buildReport } from '../result/build-report.ts';
import { countWrites, learn, recount, sampling } from './count-writes.ts';
import { expectedMs, remainingMs } from '../planning/estimate.ts';
import { observe } from './observe.ts';
import type { ResilienceProgress } from './progress.ts';
import { loggedOut, renewLogin } from './renew-login.ts';
import {
  abnormalIn,
  awaitBacklog,
  downIn,
  exclusively,
  repair,
  restore,
  settle,
  withReason,
  type Scope,
} from './repair.ts';
import { Run, type Procedure } from './run.ts';
import { areInConflict, isQuiet, jobOf, jobsOf, nextJob, withWrites, type Job } from '../planning/schedule.ts';
import { startWithoutNames } from './start-order.ts';
import { TrialRun } from './trial.ts';

/** `interrupt`: the user stopped the run, or injected a fault of their own. */
export type Input =
  | RecordedEvent
  | { type: 'effect-ended'; id: number; failure: ResilienceMessage | null }
  | { type: 'login-expiring' }
  | { type: 'memory'; service: string; bytes: number }
  | { type: 'interrupt'; by: 'stop' | 'other-fault' };

export type RunnerOptions = {
  /** Set if the project is taken down after the run, so that it need not be restored. */
  isTemporary?: boolean | undefined;
  /** Runs one trial at a time. */
  isSerial?: boolean | undefined;
  /** Set if the requests can get a new login. */
  renewsLogin?: boolean | undefined;
};

type Running = { procedure: Procedure; startMs: number };
/** Why the remaining checks are not run. `broken` names what Orrery could not repair. */
type Halt = { end: 'complete' | 'stopped' | 'aborted'; note: ResilienceMessage | null; broken?: string[] };

export class Runner {
  readonly #run = new Run();
  readonly #options: RunnerOptions;
  readonly #main = this.#perform();
  readonly #running = new Map<Job, Running>();
  readonly #finished: { job: Job; tookMs: number; calmMs: number }[] = [];
  readonly #memoryBytes = new Map<string, number>();
  #waiting: Job[] = [];
  #addresses = new Map<string, string>();
  #interrupt: Halt | null = null;
  #halt: Halt | null = null;
  /** While set, no job starts. The login is renewed once none is running. */
  #needsLogin = false;
  #loggedInMs = 0;
  isDone = false;

  constructor(options: RunnerOptions = {}) {
    this.#options = options;
  }

  get assessment() {
    return this.#run.assessment;
  }

  /** Throws `project-unwell`, `no-traffic` or `bad-usage` if the observation leaves nothing to test. */
  step(inputs: readonly Input[], nowMs: number): Run['outbox'] {
    const run = this.#run;
    run.nowMs = nowMs;
    run.outbox = { effects: [], events: [] };
    for (const input of inputs) {
      if (input.type === 'effect-ended') run.outcomes.set(input.id, input.failure);
      else if (input.type === 'login-expiring') this.#needsLogin = true;
      else if (input.type === 'memory') this.#memoryBytes.set(input.service, input.bytes);
      else if (input.type === 'interrupt')
        this.#interrupt ??= {
          end: input.by === 'stop' ? 'stopped' : 'aborted',
          note: message(`resilience.note.${input.by === 'stop' ? 'stopped' : input.by}`),
        };
      else {
        run.assessment.add(input);
        run.outbox.events.push(input);
      }
    }
    run.isInterrupted = this.#interrupt !== null;
    this.isDone ||= this.#main.next().done === true;
    return run.outbox;
  }

  /** Changes whenever `progress` does, apart from the time remaining. */
  get version(): string {
    return `${this.#run.step} ${this.assessment.version} ${this.#finished.length} ${this.#running.size}`;
  }

  progress(): ResilienceProgress {
    const { step, nowMs, assessment } = this.#run;
    const durationOf = (job: Job): number => expectedMs(job, this.#finished, this.#memoryBytes);
    const rest = new Map(
      [...this.#running].map(([job, { startMs }]) => [job, Math.max(0, durationOf(job) - (nowMs - startMs))]),
    );
    const last = [...this.#running.keys()].at(-1);
    const report = assessment.plan && buildReport(assessment, nowMs);
    return {
      step,
      trial: last === undefined ? null : { fault: last.fault, edge: last.subjects.map(edgeText).join(', ') },
      done: this.#finished.length,
      of: this.#finished.length + this.#running.size + this.#waiting.length,
      leftMs: remainingMs(this.#waiting, rest, durationOf),
      running: [...this.#running.keys()].flatMap(({ fault, subjects }) =>
        subjects.map((subject) => ({ ...subject, fault })),
      ),
      ...(report && { report, warnings: report.notes, requests: report.requests ?? [] }),
    };
  }

  *#perform(): Procedure {
    const run = this.#run;
    const { audit } = run.assessment;
    // The numbers in the stores before the observation show which of them the writes move.
    if (audit.writers.length > 0) yield* run.perform({ type: 'count', scope: 'all', sinceMs: Infinity });
    yield* observe(run);
    const { normal, plan, faults } = run.assessment;
    if (normal === null || plan === null) return;
    this.#requireWork();
    this.#addresses = new Map([...run.timeline.services].map(([service, { addresses }]) => [service, addresses]));
    if (audit.writers.length > 0) yield* learn(run);
    this.#enqueue(normal, jobsOf(normal, plan, faults));
    run.step = 'trying';
    while (this.#interrupt === null && (this.#running.size > 0 || (this.#halt === null && this.#waiting.length > 0))) {
      this.#startJobs(normal);
      const before = this.#running.size;
      for (const [job, { procedure }] of this.#running) if (procedure.next().done) this.#running.delete(job);
      if (this.#needsLogin && this.#running.size === 0 && this.#halt === null) yield* this.#renewLogin(normal);
      if (this.#running.size === before) yield;
    }
    this.#running.clear();
    this.#waiting = [];
    const { end, note, broken } = this.#interrupt ?? this.#halt ?? { end: 'complete', note: null };
    if (note !== null) run.record({ type: 'note', note });
    const leftWorking = yield* this.#leave(normal, broken);
    if (audit.writers.length > 0) yield* recount(run);
    run.record({ type: 'ended', end, leftWorking });
  }

  *#renewLogin(normal: Normal): Procedure {
    this.#needsLogin = false;
    const note = yield* renewLogin(this.#run, normal);
    this.#loggedInMs = this.#run.nowMs;
    if (note !== null) this.#halt = { end: 'complete', note, broken: [] };
  }

  #enqueue(normal: Normal, jobs: readonly Job[]): void {
    this.#waiting.push(...withWrites(normal, this.assessment.audit, jobs));
  }

  #requireWork(): void {
    const { plan, only, project } = this.assessment;
    const { untested = [], rows } = buildReport(this.assessment, this.#run.nowMs);
    const names = (edges: readonly Parameters<typeof edgeText>[0][]): string =>
      [...new Set(edges.map(edgeText))].join(', ');
    const failing = untested.filter(({ reason }) => reason === 'failing');
    if (plan?.rows.length === 0 && failing.length > 0)
      throw new OrreryError('project-unwell', { reason: `requests fail without any fault: ${names(failing)}` });
    const all = [...rows, ...untested];
    if (all.length === 0) throw new OrreryError('no-traffic', { project });
    if (!all.some(edgeFilter(only)))
      throw new OrreryError('bad-usage', { reason: `the connections in use are ${names(all)}` });
  }

  #startJobs(normal: Normal): void {
    const run = this.#run;
    // A restart may end the session of the user's requests, after which nothing can be tested.
    const defersRestarts = run.assessment.workload.requests.some(({ hasCredentials }) => hasCredentials);
    if (this.#options.renewsLogin && this.#running.size === 0)
      this.#needsLogin ||= loggedOut(run, normal, this.#loggedInMs) !== null;
    while (this.#halt === null && !this.#needsLogin && !(this.#options.isSerial && this.#running.size > 0)) {
      const running = [...this.#running.keys()];
      const hasOthers =
        defersRestarts && [...running, ...this.#waiting].some((one) => one.restarts === null && !isQuiet(one));
      const job = nextJob(this.#waiting, running, hasOthers || run.restarter !== null);
      if (job === undefined) return;
      this.#waiting = this.#waiting.filter((other) => other !== job);
      // Connections that turned out to be unused are not tested further.
      const subjects = job.subjects.filter((subject) => !run.assessment.isUnused(subject));
      if (subjects.length === 0) continue;
      job.subjects = subjects;
      if (job.restarts !== null) run.restarter = job;
      this.#running.set(job, { procedure: this.#runJob(normal, job), startMs: run.nowMs });
    }
  }

  *#runJob(normal: Normal, job: Job): Procedure {
    const run = this.#run;
    const startMs = run.nowMs;
    const calmMs = Math.max(
      normal.range.startMs,
      this.#loggedInMs,
      ...this.#finished.flatMap((one) => (areInConflict(one.job, job) ? one.calmMs : [])),
    );
    if (job.writes) yield* run.perform({ type: 'send-writes', requests: run.assessment.audit.writers });
    let abnormal = yield* restore(run, job, yield* settle(run, job, calmMs));
    if (job.fault === 'refused') yield* awaitBacklog(run, job);
    const injecting = job.fault === 'cut' && job.writes ? sampling(run, this.#inject(job)) : this.#inject(job);
    const trials = abnormal.length > 0 ? [] : yield* injecting;
    if (run.restarter === job) run.restarter = null;
    const healedMs = run.assessment.healedMs(trials.at(-1) ?? 0) ?? run.nowMs;
    if (trials.length > 0) abnormal = yield* this.#recover(normal, job, trials, healedMs);
    if (abnormal.length > 0) this.#giveUp(job, abnormal);
    if (job.writes === 'audited') yield* countWrites(run, trials[0] ?? null);
    else if (job.writes && ![...this.#running.keys()].some((other) => other !== job && other.writes))
      run.start({ type: 'send-writes', requests: [] });
    const lastRepairMs = run.timeline.repairs.findLast(({ service }) => job.services.has(service))?.atMs ?? 0;
    this.#finished.push({ job, tookMs: run.nowMs - startMs, calmMs: Math.max(healedMs, lastRepairMs) });
    const doubtful = job.isAlone
      ? []
      : job.subjects.filter((subject) => run.assessment.deservesRepeat(subject, job.fault));
    if (doubtful.length > 0) this.#enqueue(normal, [{ ...jobOf(normal, job.fault, doubtful), isAlone: true }]);
    // A worker may just have been between two jobs, so one kill is not enough to clear it.
    const isWorker = job.subjects.some(({ from }) => !normal.serves(from));
    const hasPassed = job.subjects.every((subject) => run.assessment.cell(subject, job.fault)?.state === 'fine');
    if (job.fault === 'kill' && isWorker && hasPassed && !job.isFollowUp)
      this.#enqueue(normal, [{ ...job, isFollowUp: true }]);
    if (job.fault === 'start' && !job.isAlone) this.#enqueue(normal, yield* startWithoutNames(run, normal, job));
  }

  /** Runs the job's trial, and returns its id. A service that has moved is then restarted again, which is a trial too. */
  *#inject(job: Job): Procedure<number[]> {
    const run = this.#run;
    const trial = new TrialRun(run, job);
    const releases = job.subjects.some(isService);
    if (releases) run.restarter = null;
    yield* trial.applyFault();
    yield* trial.watchRecovery();
    if (job.fault !== 'restarted' || !this.#hasMoved(job.restarts ?? '')) return [trial.id];
    // Docker assigns the lowest free address, which is the original one. Otherwise the next service to restart would
    // take it, and receive calls that are meant for this one.
    const isWatched = (subject: Job['subjects'][number]): boolean =>
      run.assessment.cell(subject, job.fault)?.state !== 'weak' &&
      job.usages.some((usage) => connectionKey(usage) === connectionKey(subject) && !isRare(usage.traffic));
    const followUp = new TrialRun(run, job, job.subjects.filter(isWatched), true);
    yield* followUp.applyFault(false);
    run.restarter = null;
    yield* followUp.watchRecovery();
    return [trial.id, followUp.id];
  }

  /** Repairs what the trial broke, and returns the connections that stay abnormal. */
  *#recover(normal: Normal, job: Job, trials: number[], healedMs: number): Procedure<readonly Usage[]> {
    const run = this.#run;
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
    if (this.#options.renewsLogin && loggedOut(run, normal, healedMs) !== null) {
      run.record({ type: 'trial-failed', trial: trials[0] ?? 0, reason: message('resilience.learn.expired') });
      this.#needsLogin = true;
      return [];
    }
    const note = abnormal.length > 0 ? lostLogins() : null;
    if (note !== null) {
      this.#halt ??= { end: 'complete', note, broken: [] };
      return [];
    }
    if (abnormal.length > 0 && job.restarts === null && broken.length === 0 && downIn(run, job).length === 0)
      run.record({ type: 'trial-failed', trial: trials[0] ?? 0, reason: message('resilience.said.unsettled') });
    return yield* restore(run, job, abnormal, callers);
  }

  #giveUp(job: Job, abnormal: readonly Usage[]): void {
    const counts = {
      done: this.#finished.length + 1,
      of: this.#finished.length + this.#running.size + this.#waiting.length,
    };
    // A failure of the application on the host is a finding, and only the user can restart it.
    this.#halt ??= job.services.has(HOST)
      ? { end: 'complete', note: message('resilience.note.host-down'), broken: [] }
      : { end: 'aborted', note: message('resilience.note.unwell', counts), broken: abnormal.map(connectionKey) };
  }

  #hasMoved(service: string): boolean {
    const [original = '', current = ''] = [
      this.#addresses.get(service),
      this.#run.timeline.services.get(service)?.addresses,
    ];
    return original !== '' && current !== '' && current !== original;
  }

  /** Restores the project, and returns whether it works as before; null if it is taken down anyway. */
  *#leave(normal: Normal, unrepaired?: string[]): Procedure<boolean | null> {
    const run = this.#run;
    [run.step, run.restarter] = ['restoring', null];
    run.start({ type: 'hurry', requests: [] });
    // Heal before and after the effects in flight: a restart may wait for a health check that a fault fails, and an
    // injection may end after the first healing.
    yield* run.perform({ type: 'heal', trial: null });
    yield* run.until(() => !run.hasEffectsInFlight);
    yield* run.perform({ type: 'heal', trial: null });
    if (this.#options.isTemporary) return null;
    const { writers } = run.assessment.audit;
    if (writers.length > 0) yield* run.perform({ type: 'send-writes', requests: writers });
    const moved = (): string[] => [...this.#addresses.keys()].filter((service) => this.#hasMoved(service));
    if (this.#interrupt !== null) yield* repair(run, this, withReason(moved(), 'address'));
    const services = new Set(
      [...run.timeline.services.values()].flatMap(({ service }) =>
        this.#addresses.get(service) === '' && !normal.usages.some(({ from }) => from === service) ? [] : service,
      ),
    );
    const all: Scope = {
      usages: normal.usages,
      services,
      operations: new Set(normal.usages.flatMap(({ origins }) => origins.map(operationKey))),
    };
    const sinceMs =
      this.#interrupt === null
        ? Math.max(normal.range.startMs, ...this.#finished.map(({ calmMs }) => calmMs))
        : run.nowMs;
    if (unrepaired !== undefined) yield* repair(run, this, withReason(downIn(run, all), 'down'));
    const abnormal =
      unrepaired ??
      (yield* exclusively(run, all, function* () {
        return yield* restore(run, all, yield* settle(run, all, sinceMs, 20_000));
      })).map(connectionKey);
    const names = [...new Set([...downIn(run, all), ...abnormal])].join(', ');
    if (moved().length > 0)
      run.record({ type: 'note', note: message('resilience.note.moved', { names: moved().join(', ') }) });
    if (names !== '') run.record({ type: 'note', note: message('resilience.note.left-broken', { names }) });
    return names === '';
  }
}
